// Goal: a node accepts requests once it can answer them, and after a bounded wait in any case. Method: simulated health reports.
import { expect, test } from 'vitest';
import type { NodeId } from '#server/graph/identifiers.ts';
import { untilCaughtUp, untilDatabaseAnswers, untilIndexesAreBuilt } from './until-serving.ts';

const leader = 'n1' as NodeId;
const never = new AbortController().signal;
const long = 60_000;
const behind = { ready: false, leader, reasons: ['catching up'] };
const away = { available: false };

test('it waits as long as the node is behind', async () => {
  let looks = 0;
  await untilCaughtUp(() => ({ ...behind, ready: ++looks > 3 }), never, { catchUpMs: long, leaderMs: 0 });
  expect(looks).toBe(4);
});

test('it waits for a cold node to catch up, but not to warm up', async () => {
  let looks = 0;
  const reasons = () => (++looks > 3 ? ['warming up'] : ['catching up', 'warming up']);
  await untilCaughtUp(() => ({ ...behind, reasons: reasons(), warming: true }), never);
  expect(looks).toBe(4);
});

test('a node that knows no leader is not waited for as long', () =>
  untilCaughtUp(() => ({ ...behind, leader: null }), never, { catchUpMs: long, leaderMs: 30 }));

test('nor one that does not catch up', () => untilCaughtUp(() => behind, never, { catchUpMs: 30, leaderMs: long }));

test('nor one that needs an operator', () =>
  untilCaughtUp(() => ({ ...behind, code: 'DATABASE_REFUSED' }), never, {
    catchUpMs: long,
    leaderMs: long,
  }));

test('a node that is stopped meanwhile is not waited for', () =>
  untilCaughtUp(() => behind, AbortSignal.abort(), { catchUpMs: long, leaderMs: long }));

test('it waits for the database', async () => {
  let looks = 0;
  await untilDatabaseAnswers(() => ({ available: ++looks > 3 }), never, long);
  expect(looks).toBe(4);
});

test('it does not wait for a database that is in trouble, nor for ever, nor when the node is stopped', async () => {
  await untilDatabaseAnswers(() => ({ ...away, trouble: 'connection refused' }), never, long);
  await untilDatabaseAnswers(() => away, never, 30);
  await untilDatabaseAnswers(() => away, AbortSignal.abort(), long);
});

test('it does not wait for ever for indexes', () => untilIndexesAreBuilt({ isBuildingIndexes: true }, never, 30));
