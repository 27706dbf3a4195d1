// Goal: an edge of a long list is found without a scan. Method: the reads of the list are counted. `edge-lists.test.ts` adds random changes.
import { expect, test } from 'vitest';
import { idsPerEntryMax } from '#server/graph/identifiers.ts';
import { EdgeFinder, scansPerBuild } from './edge-finder.ts';
import { edgesHeldMax } from './edge-lists.ts';

test.each([1, idsPerEntryMax, 2 ** 32])(
  'a look-up reads a few edges of the longest list, with ids %i apart',
  (step) => {
    const ends = Array.from({ length: edgesHeldMax }, (_, nth) => (nth + 1) * step);
    const finder = new EdgeFinder(1);
    for (const edges of [ends.slice(0, 1_000), ends])
      for (let nth = 0; nth < 2 * scansPerBuild; nth++) expect(finder.offsetOf(edges, 0)).toBe(-1);
    let reads = 0;
    const counted = new Proxy(ends, {
      get: (target, name) => {
        reads += Number(name !== 'length');
        return Reflect.get(target, name);
      },
    });
    for (let nth = 0; nth < ends.length; nth += 100) {
      reads = 0;
      expect(finder.offsetOf(counted, (nth + 1) * step)).toBe(nth);
      expect(finder.offsetOf(counted, (nth + 1 + ends.length) * step)).toBe(-1);
      expect(reads).toBeLessThan(100);
    }
  },
);
