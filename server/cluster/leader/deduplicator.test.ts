// Goal: a client finds its own mutation under a key, even if only the table still knows it, and never that of another client.
import { expect, test } from 'vitest';
import { GraphCache } from '#server/cache/graph-cache.ts';
import type { LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import type { RecordedMutation } from '#server/graph/payload/log-payload.ts';
import { logged } from '#server/graph/testing/logged.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import type { StoreReads } from './store-reads.ts';
import { Deduplicator, SentKey } from './deduplicator.ts';
import { KeyMemory } from './key-memory.ts';

const horizon = 100 as LogIndex;

/** The clients of records by key; null: the mutation came without one. */
type Clients = Readonly<Record<string, string | null>>;

const outcomeOf = (client: string | null): RecordedMutation['outcome'] => ({
  kind: 'done',
  results: [],
  ...(client === null ? {} : { client }),
});

/** A leader whose memory begins after the mutations in the table. */
function leaderWith(table: Clients) {
  const clock = new ManualClock();
  const cache = new GraphCache({ bytesMax: 1_000_000, horizon });
  const keys = new KeyMemory({ self: 'n1' as NodeId, cache, clock, idempotencyKeyMs: 86_400_000, recentKeysMax: 10 });
  const asked: (readonly string[])[] = [];
  const recorded = (key: string): RecordedMutation | null => {
    const client = table[key];
    if (client === undefined) return null;
    const position = { index: 7 as LogIndex, term: 1 as Term, leader: 'n1' as NodeId, time: clock.nowMs() };
    return { key, hash: 'h', outcome: outcomeOf(client), ...position };
  };
  const read: StoreReads['read'] = async ({ mutations }) => {
    asked.push(mutations);
    return { asOfIndex: horizon, values: [], results: [], statements: 1, mutations: mutations.map(recorded) };
  };
  const deduplicator = new Deduplicator({ cache, keys, storeReads: { read } });
  const find = async (client?: string): Promise<string> => {
    const key = new SentKey('order', client);
    let decision = deduplicator.check(key);
    for (; decision === 'ask-table'; decision = deduplicator.check(key)) await deduplicator.askTable(key);
    return typeof decision === 'string' ? `${decision} ${key.name}` : `recorded ${decision.key}`;
  };
  return { asked, cache, find };
}

test.each<[string, Clients, string]>([
  ['a new key', {}, 'new order'],
  ['its own key', { order: 'ada' }, 'recorded order'],
  ['a key that came without a client', { order: null }, 'recorded order'],
  ["another client's key", { order: 'bob' }, 'new order (ada)'],
  ["a key of its own beside another client's", { order: 'bob', 'order (ada)': 'ada' }, 'recorded order (ada)'],
  ['a key of its own, where the other one has expired', { 'order (ada)': 'ada' }, 'recorded order (ada)'],
])('%s', async (_what, table, expected) => {
  const { asked, find } = leaderWith(table);
  expect(await find('ada')).toBe(expected);
  expect(asked).toEqual([['order (ada)', 'order']]);
});

test('what was committed while the table was asked counts more than its answer', async () => {
  const { cache, find } = leaderWith({});
  const found = find('ada');
  const record = { key: 'order', hash: 'h', outcome: outcomeOf('bob'), effects: [] };
  const payload = { kind: 'mutations', time: 1, leader: 'n1' as NodeId, records: [record] } as const;
  cache.apply(logged({ index: (horizon + 1) as LogIndex, term: 1 as Term, payload }));
  expect(await found).toBe('new order (ada)');
  expect(await find('bob')).toBe('recorded order');
});

test('a mutation that comes without a client is found under the key as it is', async () => {
  const { asked, find } = leaderWith({ order: 'bob' });
  expect(await find()).toBe('recorded order');
  expect(asked).toEqual([['order']]);
});
