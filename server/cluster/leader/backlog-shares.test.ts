import { expect, test } from 'vitest';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { BacklogShares } from './backlog-shares.ts';

test('only the client that has filled half of the backlog waits, until the database has its rows', () => {
  const retention = { fullness: 0.4, materialized: 0 as LogIndex };
  const shares = new BacklogShares(retention);
  const admitted = () => ['ada', 'bob', 'cid'].filter((client) => shares.hasRoomFor(client));
  shares.add({ index: 1 as LogIndex, client: 'ada', rows: 1_000 });
  shares.add({ index: 2 as LogIndex, client: 'bob', rows: 10 });
  expect(admitted()).toEqual(['ada', 'bob', 'cid']);
  retention.fullness = 0.6;
  expect(admitted()).toEqual(['bob', 'cid']);
  retention.materialized = 1 as LogIndex;
  expect(admitted()).toEqual(['ada', 'cid']);
});
