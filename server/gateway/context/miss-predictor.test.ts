import { Kind, type FieldNode } from 'graphql';
import { expect, test } from 'vitest';
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { MissPredictor } from './miss-predictor.ts';

const newField = (): FieldNode => ({ kind: Kind.FIELD, name: { kind: Kind.NAME, value: 'post' } });
const listOf = (id: number, type: string, length = 1): CacheKey => ({
  kind: 'list',
  from: id as EntityId,
  type,
  length,
});

/** Each operation misses the entity with its number, and then what `later` says. Returns what the last one has loaded ahead. */
function run(field: FieldNode, operations: number, later: (id: number) => readonly CacheKey[]): readonly CacheKey[] {
  let keys: readonly CacheKey[] = [];
  for (let id = 1; id <= operations; id++) {
    const predictor = new MissPredictor();
    keys = predictor.after(field, { kind: 'entity', id: id as EntityId });
    for (const key of later(id)) predictor.after(newField(), key);
  }
  return keys;
}

test('what is usually missed of the same entity comes with the first miss, but only the head of a long list', () => {
  const later = (id: number) => [
    listOf(id, 'author'),
    listOf(id, 'comments', 10_001),
    listOf(id + 1_000, 'ofAnother'),
    { kind: 'association', from: id as EntityId, type: 'likes', to: 7 as EntityId } as const,
    ...(id % 16 === 0 ? [listOf(id, 'rare'), listOf(id, 'rare', 4), listOf(id, 'rare', 16)] : []),
  ];
  expect(run(newField(), 20, later)).toEqual([
    listOf(20, 'author'),
    listOf(20, 'comments', 33),
    listOf(20, 'likes', 12),
  ]);
});

test('each field has its own pattern, and forgets what is no longer missed', () => {
  const field = newField();
  expect(run(field, 20, (id) => [listOf(id, 'author')])).toHaveLength(1);
  expect(run(newField(), 20, () => [])).toEqual([]);
  expect(run(field, 600, () => [])).toEqual([]);
});
