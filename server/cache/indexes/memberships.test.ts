import { expect, test } from 'vitest';
import type { EntityId } from '#server/graph/identifiers.ts';
import { Memberships } from './memberships.ts';

const ids = Array.from({ length: 40 }, (_, nth) => (nth + 1) as EntityId);

test('each entity keeps its own indexes, whether it has few or many', () => {
  const memberships = new Memberships<number>();
  const setAll = (isMember: (id: number, index: number) => boolean): void => {
    for (const index of ids) for (const id of ids) memberships.set(id, index, isMember(id, index));
    for (const id of ids) {
      const wanted = ids.filter((index) => isMember(id, index));
      expect([...memberships.of(id)].sort((one, other) => one - other)).toEqual(wanted);
      expect(ids.filter((index) => memberships.has(id, index))).toEqual(wanted);
    }
  };
  setAll((id, index) => index <= id);
  setAll((id, index) => index % id === 0);
  expect(memberships.bytes).toBeGreaterThan(0);
  setAll(() => false);
  expect(memberships.bytes).toBe(0);
});

test('entities with the same indexes share their array', () => {
  const memberships = new Memberships<string>();
  for (const index of ['by score', 'by kind']) for (const id of ids) memberships.set(id, index, true);
  expect(new Set(ids.map((id) => memberships.of(id))).size).toBe(1);
});
