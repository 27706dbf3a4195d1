import { expect, test } from 'vitest';
import { planOf, wholeLengths, type ListFacts } from './plan.ts';

const long: ListFacts = { wanted: 'all', names: null, length: Infinity, work: 'conditions', isDense: false };

test.each(Object.keys(wholeLengths) as ListFacts['work'][])('a list is read whole up to the length for %s', (work) => {
  expect(planOf({ ...long, work, length: wholeLengths[work] })[0]).toBe('all');
  expect(planOf({ ...long, work, length: wholeLengths[work] + 1 })[0]).toBe('query');
});

test('a page begins at the head only if most entries pass, and has the other source as its fallback', () => {
  expect(planOf({ ...long, wanted: 'head', isDense: true })).toEqual(['head', 'query']);
  expect(planOf({ ...long, wanted: 'head' })).toEqual(['query', 'head']);
  expect(planOf({ ...long, isDense: true })).toEqual(['query', 'all']);
});

test('named entries come first, but a set of the client comes before the lists that lead back from it', () => {
  const inSet = { ...long, work: 'set', length: 100 } as const;
  expect(planOf({ ...long, names: 'lists' })[0]).toBe('named');
  expect(planOf({ ...inSet, names: 'entries' })[0]).toBe('named');
  expect(planOf({ ...inSet, names: 'lists' })[0]).toBe('all');
});
