// Goal: the URL holds the complete view of a page. Method: random parameters are written into a URL and read back.
import { defaultParseSearch, defaultStringifySearch } from '@tanstack/react-router';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { PERSON_VIEWS, personSearchOf, clusterSearchOf, type PersonSearchParams } from './page-search.ts';

const runs = { numRuns: scaled(1_000) };
/** Includes words that could be read as a number, a boolean or JSON. */
const word = fc.oneof(
  fc.string({ minLength: 1, maxLength: 20, size: 'max' }),
  fc.constantFrom('12', '1e3', 'true', 'null', '"n1"', '[1]'),
);
const index = fc.integer({ min: 1, max: 2 ** 41 });

const clusterSearch = fc.record({ sel: word }, { requiredKeys: [] });

const drawing = fc.record(
  {
    hops: fc.constant(1 as const),
    sel: word,
    pin: word,
    hide: word,
    zoom: fc.constantFrom(1.5, 2.25, 8),
    mid: word,
    as: fc.constant('list' as const),
  },
  { requiredKeys: [] },
);

const personSearch = fc
  .tuple(fc.constantFrom(...PERSON_VIEWS), fc.record({ at: index }, { requiredKeys: [] }), drawing)
  .map(([view, at, ego]): PersonSearchParams => {
    if (view === 'timeline') return at;
    return { view, ...at, ...(view === 'graph' ? ego : {}) };
  });

it('holds all of a page of the cluster', async () => {
  await fc.assert(
    fc.property(clusterSearch, (search) => {
      expect(clusterSearchOf(defaultParseSearch(defaultStringifySearch(search)))).toEqual(search);
    }),
    runs,
  );
});

it('holds all of a page of a person', async () => {
  await fc.assert(
    fc.property(personSearch, (search) => {
      expect(personSearchOf(defaultParseSearch(defaultStringifySearch(search)))).toEqual(search);
    }),
    runs,
  );
});
