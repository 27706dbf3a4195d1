// Goal: the table of plans says all that a plan holds, in few words. Method: its text, without a browser.
import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it } from 'vitest';
import type { PlanOfList } from '#schema/response-report.ts';
import { ListPlans } from './list-plans.tsx';

const plan: PlanOfList = {
  field: 'projects.nodes.issues',
  line: 3,
  wanted: 'page',
  times: 4,
  tried: ['head', 'query'],
  rules: [{ how: 'checked for each entry', times: 4, entries: 1200 }],
  sources: [
    { from: 'memory', detail: 'an index', times: 3 },
    { from: 'database', detail: 'it does not fit', times: 1 },
  ],
  steps: 80,
};

function shown(plans: readonly PlanOfList[], leftOut?: number): string {
  const markup = renderToStaticMarkup(createElement(ListPlans, { plans, leftOut }));
  return markup
    .replace(/<[^>]+>/g, ' ')
    .replace(/\s+/g, ' ')
    .trim();
}

it('counts only the ways and sources that some of the reads took', () => {
  expect(shown([plan])).toMatch(
    /\.issues line 3 page × 4 head, query checked 1.200 entries one by one an index × 3 database: it does not fit × 1 80$/,
  );
});

it('tells a list that needed no source from one that failed', () => {
  expect(shown([{ ...plan, sources: [], steps: 0 }])).toMatch(/nothing had to be read –$/);
  expect(shown([{ ...plan, sources: [], steps: 0, failures: 4 }])).toMatch(/one by one failed –$/);
});

it('says that there was no list, or that plans are left out', () => {
  expect(shown([])).toBe('This operation read no list.');
  expect(shown([plan], 2)).toContain('2 more plans are left out');
});
