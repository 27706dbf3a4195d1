import { expect, test } from 'vitest';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { reversed, type IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { edgeTime, indexValue, listOrder } from '#server/graph/query/property-indexes.ts';
import type { GraphReader } from '../context/reader.ts';
import { queryAnyLeader } from './former-leader.ts';

const from = 5_000 as EntityId;
const edges = Array.from({ length: 1_300 }, (_, nth): Association => {
  return { from, type: 'has', to: (nth + 1) as EntityId, time: -(nth + 1), properties: {}, version: 1 as LogIndex };
});

/** Answers as a leader of 0.4.0, by descending ids. Every 300th entity meets the conditions. */
const reader: GraphReader = {
  entity: () => null,
  unique: () => null,
  association: () => null,
  count: () => edges.length,
  list: () => ({ edges, complete: true }),
  query: (query) => {
    if (query.kind !== 'indexed' || query.order !== null) return { kind: 'index-missing', property: edgeTime.name };
    const ids = query.where.flatMap((each) => (each.kind === 'ids' ? each.ids : []));
    return { kind: 'ids', ids: ids.filter((id) => id % 300 === 0).sort((one, other) => other - one) };
  },
};

test('a filtered list keeps its order under a leader that cannot sort by time', async () => {
  const within = { from, association: 'has' };
  const first: IndexedQuery = {
    kind: 'indexed',
    type: 'Note',
    within,
    where: [],
    order: listOrder,
    after: null,
    length: 3,
  };
  const next = { ...first, after: { value: indexValue(edgeTime, -900), id: 900 as EntityId } };
  expect(await queryAnyLeader(reader, first)).toEqual({ kind: 'ids', ids: [300, 600, 900] });
  expect(await queryAnyLeader(reader, next)).toEqual({ kind: 'ids', ids: [1_200] });
  expect(await queryAnyLeader(reader, reversed(next))).toEqual({ kind: 'ids', ids: [600, 300] });
});
