// Goal: chunks, pages and tables are split and joined rightly. Method: the comparisons with a model again, with bounds that few rows exceed.
import './id-map.ci.test.ts';
import './random-rows.ci.test.ts';
