// Goal: an edge of a long list is found without a scan. Method: the reads of the list are counted. `edge-lists.test.ts` adds random changes.
import { expect, test } from 'vitest';
import { idsPerEntryMax } from '#server/graph/identifiers.ts';
import { findEdge, finderWordsFor, scansPerBuild } from './edge-finder.ts';
import { edgesHeldMax } from './edge-lists.ts';
import { PackedEdges, widths, wordsFor } from './packed-edges.ts';

test.each([1, idsPerEntryMax, 2 ** 32])(
  'a look-up reads a few edges of the longest list, with ids %i apart',
  (step) => {
    const ends = Array.from({ length: edgesHeldMax }, (_, nth) => (nth + 1) * step);
    const width = widths.wide;
    const end = wordsFor(ends.length, width) + finderWordsFor(ends.length);
    const words = new Int32Array(end);
    for (const count of [1_000, ends.length]) {
      const edges = PackedEdges.begin(words, 0, { count, width });
      for (const [nth, to] of ends.entries()) edges.set(nth, { to, time: nth, version: 1, tag: 0, own: 0 });
      for (let nth = 0; nth < 2 * scansPerBuild; nth++) expect(findEdge(edges, end, 0)).toBe(-1);
    }
    let reads = 0;
    const counted = new (class extends PackedEdges {
      override to(nth: number): number {
        reads += 1;
        return super.to(nth);
      }
      override scan(to: number, oldest: number): number {
        reads += this.count - oldest;
        return super.scan(to, oldest);
      }
    })(words, 0);
    for (let nth = 0; nth < ends.length; nth += 100) {
      reads = 0;
      expect(findEdge(counted, end, (nth + 1) * step)).toBe(nth);
      expect(findEdge(counted, end, (nth + 1 + ends.length) * step)).toBe(-1);
      expect(reads).toBeLessThan(100);
    }
  },
);
