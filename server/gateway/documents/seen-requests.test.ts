import { expect, test } from 'vitest';
import { mix } from '#server/graph/mix.ts';
import { SeenRequests } from './seen-requests.ts';

/** Of 1,000 requests, how many are recognised after 10,000 others. */
function recognisedBy(seen: SeenRequests): number {
  const hashes = Array.from({ length: 11_000 }, (_, nth) => mix(nth + 1));
  expect(hashes.filter((hash) => seen.ask(hash))).toEqual([]);
  return hashes.slice(0, 1_000).filter((hash) => seen.ask(hash)).length;
}

test('a small cache forgets the requests whose responses it would have evicted by now', () => {
  const [small, large] = [new SeenRequests(), new SeenRequests()];
  small.resize(2_000);
  large.resize(1_000_000);
  expect(recognisedBy(small)).toBeLessThan(50);
  expect(recognisedBy(large)).toBeGreaterThan(800);
});

test.for([2_000, 1_000_000])('a request is still recognised after a resize to %i entries', (entries) => {
  const seen = new SeenRequests();
  seen.resize(10_000);
  const hashes = Array.from({ length: 10 }, (_, nth) => mix(nth + 1));
  for (const hash of hashes) seen.ask(hash);
  seen.resize(entries);
  expect(hashes.filter((hash) => seen.ask(hash))).toEqual(hashes);
});
