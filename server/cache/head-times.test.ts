// Goal: the table returns a list's last time or nothing, and holds what fits. Method: a Map beside it, while it grows and replaces lists.
import { expect, test } from 'vitest';
import type { EntityId } from '#server/graph/identifiers.ts';
import { mix } from '#server/graph/mix.ts';
import { HeadTimes } from './head-times.ts';

test.each([0, 128, 5_000, 2 ** 20])('a table of %i bytes never returns a wrong time', (bytesMax) => {
  const [heads, model] = [new HeadTimes(bytesMax), new Map<string, number>()];
  let [known, wrong] = [0, 0];
  for (let step = 0; step < 50_000; step++) {
    const drawn = (limit: number, salt: number): number => (mix(3 * step + salt) >>> 0) % limit;
    // Half of the ids have the same low bits as others.
    const [from, type] = [(1 + drawn(300, 0) + drawn(2, 1) * 2 ** 40) as EntityId, `type${drawn(20, 2)}`];
    const [key, time] = [`${from} ${type}`, heads.get(from, type)];
    if (time !== undefined) known += 1;
    if (time !== undefined && time !== model.get(key)) wrong += 1;
    if (step % 5 > 0) heads.set(from, type, step);
    else heads.forget(from, type);
    model.set(key, step % 5 > 0 ? step : Number.NaN);
  }
  expect({ wrong, isUsed: known > 0 }).toEqual({ wrong: 0, isUsed: bytesMax > 0 });
  expect(heads.bytes).toBeLessThanOrEqual(bytesMax);
});

test('it takes no memory until a time is asked for, and keeps nearly all lists while it grows', () => {
  const heads = new HeadTimes(2 ** 20);
  const ids = Array.from({ length: 10_000 }, (_, nth) => (nth + 1) as EntityId);
  for (const id of ids) heads.set(id, 'likes', id);
  expect(heads.bytes).toBe(0);
  for (const id of ids) if (heads.get(id, 'likes') === undefined) heads.set(id, 'likes', id);
  expect(ids.filter((id) => heads.get(id, 'likes') === id).length).toBeGreaterThan(9_000);
});
