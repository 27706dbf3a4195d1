// Scales the properties that state no number of runs. The default of fast-check is 100.
import { configureGlobal } from 'fast-check';
import { scaled } from '#consensus/collections/testing/scale.ts';

configureGlobal({ numRuns: scaled(100) });
