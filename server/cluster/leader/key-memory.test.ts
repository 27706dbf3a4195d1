// Goal: a command takes effect once, whatever the clocks of leaders and clients say. Method: three nodes that remember little, a table that
// holds the rest, clocks set at random, and a plain model that knows when each command was first done.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { v7 } from 'uuid';
import { GraphCache } from '#server/cache/graph-cache.ts';
import type { LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import type { LogPayload, RecordedMutation } from '#server/graph/payload/log-payload.ts';
import { LoggedEntry, decodePayload } from '#server/graph/payload/decode-payload.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { Expiry } from './key-expiry.ts';
import { KeyMemory } from './key-memory.ts';
import { Batch } from './batch.ts';
import { Deduplicator, SentKey } from './deduplicator.ts';

const minute = 60_000;
const hour = 60 * minute;
const day = 24 * hour;
const firstDay = Date.UTC(2026, 11, 20);
const self = 'n1' as NodeId;

/** The same key in every run. The filters take a few new keys for used ones, and which ones depends on their random bits. */
function keyAt(msecs: number): string {
  return v7({ msecs, random: Buffer.alloc(16, msecs % 251) });
}

type Became = 'done' | 'replayed' | 'refused';

interface Command {
  readonly key: string;
  doneAtMs: number | null;
}

/** A node with little memory of the log: five entries, and at most ten keys beyond them. */
class Node {
  readonly cache: GraphCache;
  readonly keys: KeyMemory;
  readonly expiry: Expiry;
  readonly deduplicator: Deduplicator;

  constructor(clock: { nowMs(): number; monotonicMs(): number }, horizon: LogIndex) {
    this.cache = new GraphCache({ bytesMax: 1_000_000, horizon });
    this.keys = new KeyMemory({ self, cache: this.cache, clock, idempotencyKeyMs: day, recentKeysMax: 10 });
    this.expiry = new Expiry({ self, keys: this.keys, idempotencyKeyMs: day });
    // The test itself answers for the table.
    this.deduplicator = new Deduplicator({
      cache: this.cache,
      keys: this.keys,
      storeReads: { read: () => expect.unreachable() },
    });
  }

  apply(entry: LoggedEntry): void {
    this.cache.apply(entry);
    this.keys.onApplied(entry);
    this.expiry.onApplied(entry);
    this.cache.tail.trim({ entriesMax: 5, bytesMax: 1_000_000, keepAfter: entry.index });
  }
}

class Cluster {
  /** True time since the beginning. */
  passedMs = 0;
  readonly offsets = [0, 0, 0];
  readonly commands: Command[] = [];
  looksAtTable = 0;
  readonly #log: LoggedEntry[] = [];
  readonly #table = new Map<string, RecordedMutation>();
  readonly #nodes = [0, 1, 2].map((node) => this.#start(node, 0));

  /** The node starts again with the newest `entries` of the log. */
  restart(node: number, entries: number): void {
    this.#nodes[node] = this.#start(node, Math.max(0, this.#log.length - entries));
  }

  mutate(leader: number, command: Command): Became {
    const node = this.#node(leader);
    const request = { idempotencyKey: command.key, hash: command.key, command: { operations: [] } };
    const key = new SentKey(command.key);
    let decision = node.deduplicator.check(key);
    if (decision === 'ask-table') {
      this.looksAtTable += 1;
      key.table = { asOfIndex: this.#log.length as LogIndex, records: this.#table };
      decision = node.deduplicator.check(key);
    }
    if (decision === 'expired' || decision === 'too-far-ahead') return 'refused';
    if (decision !== 'new') return 'replayed';
    const head = { ...node.keys.now, index: (this.#log.length + 1) as LogIndex, leader: self };
    const batch = new Batch({ ...head, declarations: socialDeclarations, commandsMax: 9, bytesMax: 9_999 });
    batch.add(request, node.cache);
    this.#append(batch.encode());
    const own = node.expiry.next({ ...node.keys.now, index: (this.#log.length + 1) as LogIndex, leader: self });
    if (own !== null) this.#append(own);
    return 'done';
  }

  #append(data: Uint8Array): void {
    const index = (this.#log.length + 1) as LogIndex;
    const entry = new LoggedEntry({ index, term: 1 as Term, data });
    this.#log.push(entry);
    this.#materialize(decodePayload(data, index), index);
    for (const node of this.#nodes) node.apply(entry);
  }

  #materialize(payload: LogPayload, index: LogIndex): void {
    const { time, leader } = payload;
    if (payload.kind === 'expiry') {
      for (const [key, recorded] of this.#table) if (recorded.time < payload.before) this.#table.delete(key);
    } else
      for (const { key, hash, outcome } of payload.records)
        this.#table.set(key, { key, hash, outcome, index, time, leader, term: 1 as Term });
  }

  #node(position: number): Node {
    const node = this.#nodes[position];
    if (node === undefined) throw new Error(`there is no node ${position}`);
    return node;
  }

  #start(position: number, horizon: number): Node {
    const startedMs = this.passedMs;
    const clock = {
      nowMs: () => firstDay + this.passedMs + (this.offsets[position] ?? 0),
      monotonicMs: () => this.passedMs - startedMs,
    };
    const node = new Node(clock, horizon as LogIndex);
    for (const entry of this.#log.slice(horizon)) node.apply(entry);
    return node;
  }
}

type Step =
  | { readonly kind: 'first'; readonly node: number; readonly offset: number; readonly isText: boolean }
  | { readonly kind: 'again'; readonly node: number; readonly back: number }
  | { readonly kind: 'pass'; readonly ms: number }
  | { readonly kind: 'set'; readonly node: number; readonly offset: number }
  | { readonly kind: 'set-all'; readonly offset: number }
  | { readonly kind: 'restart'; readonly node: number; readonly entries: number };

/** The clocks of nodes and clients are wrong by at most `offMsMax`. */
function stepsWith(offMsMax: number): fc.Arbitrary<Step[]> {
  const node = fc.nat({ max: 2 });
  const offset = fc.oneof(
    fc.constant(0),
    fc.integer({ min: -2 * minute, max: 2 * minute }),
    fc.integer({ min: -offMsMax, max: offMsMax }),
  );
  const isText = fc.boolean();
  const step = fc.oneof<fc.WeightedArbitrary<Step>[]>(
    { weight: 8, arbitrary: fc.record({ kind: fc.constant('first'), node, offset, isText }) },
    { weight: 8, arbitrary: fc.record({ kind: fc.constant('again'), node, back: fc.nat({ max: 40 }) }) },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('pass'), ms: fc.nat({ max: 9 * hour }) }) },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('pass'), ms: fc.nat({ max: minute }) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('set'), node, offset }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('set-all'), offset }) },
    {
      weight: 1,
      arbitrary: fc.record({ kind: fc.constant('restart'), node, entries: fc.integer({ min: 2, max: 8 }) }),
    },
  );
  return fc.array(step, { minLength: 20, maxLength: 300, size: 'max' });
}

function run(steps: readonly Step[], check: (became: Became, command: Command, passedMs: number) => void): void {
  const cluster = new Cluster();
  const send = (leader: number, command: Command | undefined): void => {
    if (command === undefined) return;
    const became = cluster.mutate(leader, command);
    check(became, command, cluster.passedMs);
    if (became === 'done') command.doneAtMs = cluster.passedMs;
  };
  for (const step of steps) {
    if (step.kind === 'pass') cluster.passedMs += step.ms;
    else if (step.kind === 'set') cluster.offsets[step.node] = step.offset;
    else if (step.kind === 'set-all') cluster.offsets.fill(step.offset);
    else if (step.kind === 'restart') cluster.restart(step.node, step.entries);
    else if (step.kind === 'again') send(step.node, cluster.commands.at(-1 - step.back));
    else {
      const madeAt = v7({ msecs: firstDay + cluster.passedMs + step.offset });
      const command = { key: step.isText ? `order ${madeAt}` : madeAt, doneAtMs: null };
      cluster.commands.push(command);
      send(step.node, command);
    }
  }
}

describe('a command', () => {
  test('takes effect once in the lifetime of its key, whatever clocks say', async () => {
    await fc.assert(
      fc.property(stepsWith(9 * day), (steps) => {
        run(steps, (became, { doneAtMs }, passedMs) => {
          if (doneAtMs !== null && passedMs - doneAtMs < day) expect(became).toBe('replayed');
        });
      }),
      { numRuns: scaled(150) },
    );
  });

  test('is never refused at first, and never done again by a UUIDv7 that is long expired, where clocks are hours off', async () => {
    await fc.assert(
      fc.property(stepsWith(8 * hour), (steps) => {
        run(steps, (became, { doneAtMs, key }, passedMs) => {
          if (doneAtMs === null) expect(became).toBe('done');
          else if (passedMs - doneAtMs > 3 * day && !key.startsWith('order')) expect(became).not.toBe('done');
        });
      }),
      { numRuns: scaled(150) },
    );
  });

  test('costs no look at the table where clocks are right, though one client is hours ahead', () => {
    const cluster = new Cluster();
    const send = (offset: number): Became => {
      cluster.passedMs += 2 * minute;
      return cluster.mutate(0, { key: keyAt(firstDay + cluster.passedMs + offset), doneAtMs: null });
    };
    for (let nth = 0; nth < 100; nth++) expect(send(nth % 10 === 5 ? 5 * hour : 0)).toBe('done');
    expect(cluster.looksAtTable).toBe(0);
  });

  test('costs no look at the table in the first minute of a log either, of which little is in memory', () => {
    const cluster = new Cluster();
    for (let nth = 0; nth < 10; nth++) {
      cluster.passedMs += 100;
      const key = nth % 2 === 0 ? keyAt(firstDay + cluster.passedMs) : `order-${nth}`;
      expect(cluster.mutate(0, { key, doneAtMs: null })).toBe('done');
    }
    expect(cluster.looksAtTable).toBe(0);
  });

  test('is looked up in the table if it may be in the part of the log that a snapshot replaced', () => {
    const clock = new ManualClock();
    const node = new Node(clock, 0 as LogIndex);
    const decisionOf = (key: string): unknown => node.deduplicator.check(new SentKey(key));
    expect(decisionOf('order-2')).toBe('new');
    const batch = new Batch({
      ...node.keys.now,
      index: 1 as LogIndex,
      leader: self,
      declarations: socialDeclarations,
      commandsMax: 9,
      bytesMax: 9_999,
    });
    batch.add({ idempotencyKey: 'order-1', hash: 'order-1', command: { operations: [] } }, node.cache);
    node.apply(new LoggedEntry({ index: 1 as LogIndex, term: 1 as Term, data: batch.encode() }));
    // The next entry, with order-2, never arrives here.
    node.cache.clear(2 as LogIndex);
    node.keys.onRestart();
    expect([decisionOf('order-1'), decisionOf('order-2')]).toEqual(['ask-table', 'ask-table']);
  });
});
