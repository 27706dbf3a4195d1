import { expect, test } from 'vitest';
import { GraphCache } from '#server/cache/graph-cache.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { pinnedBytesMax, PinnedValues } from './pinned-values.ts';

test('one operation loads only so much, and is told to ask for less', () => {
  const index = 0 as LogIndex;
  const pinned = new PinnedValues(new GraphCache({ bytesMax: 1_000_000, horizon: index }));
  const bio = 'x'.repeat(8_000);
  const hold = (id: number): void => {
    const common = { type: 'User', properties: { bio }, createdAt: 0, updatedAt: 0, version: index, deletingKey: null };
    const entity = { ...common, id: id as EntityId };
    pinned.pin({ kind: 'entity', id: entity.id }, { kind: 'entity', entity }, index);
  };
  const fitting = Math.floor(pinnedBytesMax / 8_100);
  for (let id = 1; id <= fitting; id++) hold(id);
  expect(() => {
    for (let id = 1; id <= fitting / 10; id++) hold(fitting + id);
  }).toThrow(expect.objectContaining({ code: 'TOO_LARGE' }) as Error);
});
