// Goal: a read notices a database that is away, or holds less than it did, and long reads hold up no others. Method: a store that answers what the test says.
import { expect, test } from 'vitest';
import type { Demand } from '#server/cache/demand.ts';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { StatementTooLarge, StoreError, type GraphStore } from '#server/graph/store-port.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { StoreReads } from './store-reads.ts';

class Bench {
  alarms = 0;
  readonly reads: StoreReads;
  readonly clock = new ManualClock();

  constructor(options: { readonly read: GraphStore['read']; readonly materialized: () => LogIndex }) {
    const { read, materialized } = options;
    const unused = (): Promise<never> => Promise.reject(new Error('only reads are asked for'));
    const calls = { open: unused, claim: unused, materialize: unused, close: unused, read };
    const store = { kind: 'test', statements: 0, ...calls };
    this.reads = new StoreReads({
      store,
      clock: this.clock,
      log: { warn: () => undefined },
      timeoutMs: 100,
      materialized,
    });
    this.reads.whenInDoubt(() => {
      this.alarms += 1;
    });
    this.reads.onState({ kind: 'ready' });
  }

  async readOnce(): Promise<void> {
    const answer = this.reads.read({ keys: [{ kind: 'entity', id: 4096 as never }], queries: [], mutations: [] });
    const settled = Promise.allSettled([answer]);
    await this.clock.advance(1);
    await settled;
  }
}

/**
 * How often a read that is true at `asOfIndex` raises the alarm. The database was known to be at `known` when it was asked, and at `later` when
 * it answered.
 */
async function alarms(at: {
  readonly known: number;
  readonly asOfIndex: number;
  readonly later: number;
}): Promise<number> {
  let materialized = at.known as LogIndex;
  const bench: Bench = new Bench({
    read: async () => {
      materialized = at.later as LogIndex;
      // The log after this index is kept until the answer has been brought forward.
      expect(bench.reads.readFrom).toBe(at.known);
      return {
        asOfIndex: at.asOfIndex as LogIndex,
        values: [{ kind: 'entity', entity: null }],
        results: [],
        mutations: [],
      };
    },
    materialized: () => materialized,
  });
  await bench.readOnce();
  expect(bench.reads.readFrom).toBe(Number.POSITIVE_INFINITY);
  return bench.alarms;
}

test('an answer at an index below what the database held when it was asked means that it went back', async () => {
  expect(await alarms({ known: 7, asOfIndex: 5, later: 7 })).toBe(1);
});

test('an answer at an index below what was written while the answer came means nothing', async () => {
  expect(await alarms({ known: 5, asOfIndex: 5, later: 9 })).toBe(0);
});

test.each(['refused', 'unavailable'] as const)('a read that is %s raises it too, whatever is wrong', async (kind) => {
  const read = () => Promise.reject(new StoreError(kind, 'the test said so'));
  const bench = new Bench({ read, materialized: () => 7 as LogIndex });
  await bench.readOnce();
  expect(bench.alarms).toBe(1);
});

test('a statement that is too large is the mistake of its query, and raises no alarm', async () => {
  const bench = new Bench({
    read: () => Promise.reject(new StatementTooLarge('too deep')),
    materialized: () => 7 as LogIndex,
  });
  const answers = Promise.allSettled([
    bench.reads.read({ keys: [], queries: [{ kind: 'count-of-type', type: 'User' }], mutations: [] }),
  ]);
  await bench.clock.advance(1);
  expect(await answers).toMatchObject([{ reason: { code: 'TOO_LARGE' } }]);
  expect(bench.alarms).toBe(0);
});

test.each([
  ['answers other reads', false, 0],
  ['hangs', true, 1],
])('a query times out, and the database %s', async (_what, hangs, expected) => {
  const bench: Bench = new Bench({
    read: async ({ queries }) => {
      if (!hangs && queries.length === 0)
        return { asOfIndex: 7 as LogIndex, values: [], results: [], mutations: [null] };
      bench.clock.pause(100);
      throw new StoreError('unavailable', 'no answer in time');
    },
    materialized: () => 7 as LogIndex,
  });
  const answers = Promise.allSettled([
    bench.reads.read({ keys: [], queries: [{ kind: 'count-of-type', type: 'User' }], mutations: [] }),
  ]);
  await bench.clock.advance(1);
  expect(await answers).toMatchObject([{ reason: { code: 'DATABASE_UNAVAILABLE' } }]);
  expect(bench.alarms).toBe(expected);
});

test('a query that the database refuses fails alone', async () => {
  const bench = new Bench({
    read: async ({ queries }) => {
      if (queries.some((query) => 'type' in query && query.type === 'Bad')) throw new StoreError('refused', 'too deep');
      return {
        asOfIndex: 7 as LogIndex,
        values: [],
        results: queries.map(() => ({ kind: 'number', value: 1 })),
        mutations: [],
      };
    },
    materialized: () => 7 as LogIndex,
  });
  const ask = (type: string) =>
    bench.reads.read({ keys: [], queries: [{ kind: 'count-of-type', type }], mutations: [] });
  const answers = Promise.allSettled(['Good', 'Bad', 'Good'].map(ask));
  await bench.clock.advance(1);
  expect((await answers).map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
});

/** Counts that end when the test says so. The count of a type is the length of its name. */
function withHeldCounts() {
  const database = { index: 7 as LogIndex, sent: [] as string[][], answer: (): void => undefined };
  const { reads, clock } = new Bench({
    read: async ({ queries }) => {
      const [asOfIndex, types] = [database.index, queries.map((query) => ('type' in query ? query.type : ''))];
      database.sent.push(types);
      await new Promise<void>((resolve) => (database.answer = resolve));
      const results = types.map(({ length }) => ({ kind: 'number', value: length }) as const);
      return { asOfIndex, values: [], results, mutations: [] };
    },
    materialized: () => database.index,
  });
  const count = (...types: string[]) =>
    reads.read({ keys: [], queries: types.map((type) => ({ kind: 'count-of-type', type })), mutations: [] });
  const countFor = (type: string, demand: Demand) =>
    reads.read({ keys: [], queries: [{ kind: 'count-of-type', type }], mutations: [] }, demand);
  return { database, clock, count, countFor };
}

test('a query that several callers have is sent once', async () => {
  const { database, clock, count } = withHeldCounts();
  const answers = Promise.all([count('A', 'BB'), count('CCC', 'A'), count('A', 'BB')]);
  await clock.advance(1);
  database.answer();
  const counts = (await answers).map(({ results }) => results.map((each) => 'value' in each && each.value).join());
  expect(counts).toEqual(['1,2', '3,1', '1,2']);
  expect(database.sent).toEqual([['A', 'BB', 'CCC']]);
});

test('a read waits while each turn of the event loop brings another caller, but only for 20 ms', async () => {
  const { database, clock, count } = withHeldCounts();
  const ask = (nth: number): void => {
    if (nth < 9) clock.soon(() => (clock.pause(5), ask(nth + 1)));
    void count(`T${nth}`);
  };
  ask(0);
  await clock.settle();
  expect(database.sent).toEqual([['T0', 'T1', 'T2', 'T3', 'T4']]);
});

test('a query that runs is shared only until the database has a later commit', async () => {
  const { database, clock, count } = withHeldCounts();
  const answers = [count('A')];
  await clock.advance(1);
  for (const index of [7, 8, 9]) {
    database.index = index as LogIndex;
    answers.push(count('A'));
  }
  database.answer();
  await clock.advance(1);
  database.answer();
  expect((await Promise.all(answers)).map(({ asOfIndex }) => asOfIndex)).toEqual([7, 7, 9, 9]);
  expect(database.sent).toEqual([['A'], ['A']]);
});

test('clients go before a preload, but only three times in a row', async () => {
  const { database, clock, count, countFor } = withHeldCounts();
  void countFor('preload', { deadline: Infinity, isBackground: true });
  for (const type of 'ABCDE') {
    void count(type);
    database.answer();
    await clock.advance(1);
  }
  expect(database.sent).toEqual([['A'], ['B'], ['C'], ['preload'], ['D', 'E']]);
});

test('a query is dropped once all of its callers have given up', async () => {
  const { database, clock, count, countFor } = withHeldCounts();
  void count('A');
  await clock.advance(1);
  const soon = { deadline: clock.monotonicMs() + 5 };
  const dropped = Promise.allSettled([countFor('B', soon)]);
  void Promise.all([countFor('C', soon), count('C')]);
  await clock.advance(10);
  database.answer();
  await clock.advance(1);
  expect(database.sent).toEqual([['A'], ['C']]);
  expect(await dropped).toMatchObject([{ reason: { code: 'DEADLINE_EXCEEDED' } }]);
});

/** Sums are long reads. They end when the test says so. */
function withLongReads() {
  const long: { readonly queries: readonly StoreQuery[]; readonly end: (error?: Error) => void }[] = [];
  const bench = new Bench({
    read: async ({ queries, isShort }) => {
      if (isShort !== true)
        await new Promise<void>((resolve, reject) =>
          long.push({ queries, end: (error) => (error ? reject(error) : resolve()) }),
        );
      const results = queries.map(({ kind }) =>
        kind === 'groups' && isShort === true
          ? ({ kind: 'too-many', checked: 0 } as const)
          : ({ kind: 'number', value: 1 } as const),
      );
      return { asOfIndex: 7 as LogIndex, values: [], results, mutations: [] };
    },
    materialized: () => 7 as LogIndex,
  });
  /** Resolves to the kind of the result, or the code of the error. */
  const ask = (query: StoreQuery): Promise<unknown> =>
    bench.reads.read({ keys: [], queries: [query], mutations: [] }).then(
      ({ results }) => results[0]?.kind,
      (error: { readonly code: string }) => error.code,
    );
  const sum = (of: string) => ask({ kind: 'groups', type: 'Tool', within: null, where: [], by: [], of, length: 1 });
  return { bench, long, ask, sum };
}

test('a long read holds up no other query, and those who wait for the same one share it', async () => {
  const { bench, long, ask, sum } = withLongReads();
  const sums = [sum('price'), sum('weight'), sum('price')];
  await bench.clock.advance(1);
  const count = ask({ kind: 'count-of-type', type: 'Tool' });
  await bench.clock.advance(1);
  expect(await count).toBe('number');
  for (const position of [0, 1]) {
    long[position]?.end();
    await bench.clock.advance(1);
  }
  expect(await Promise.all(sums)).toEqual(['number', 'number', 'number']);
  expect(long.map(({ queries }) => queries)).toMatchObject([[{ of: 'price' }], [{ of: 'weight' }]]);
});

test('a long read that runs out of time raises no alarm, and those who have waited as long are not read', async () => {
  const { bench, long, sum } = withLongReads();
  const sums = [sum('price'), sum('weight')];
  await bench.clock.advance(1);
  await bench.clock.advance(150);
  long[0]?.end(new StoreError('unavailable', 'no answer in 100 ms'));
  await bench.clock.advance(1);
  expect(await Promise.all(sums)).toEqual(['DEADLINE_EXCEEDED', 'OVERLOADED']);
  expect([bench.alarms, long.length]).toEqual([0, 1]);
});

test('the query of a client is read before most of those that another has sent earlier', async () => {
  const read: StoreQuery[] = [];
  const bench = new Bench({
    read: async ({ queries }) => {
      read.push(...queries);
      const results = queries.map(() => ({ kind: 'number', value: 0 }) as const);
      return { asOfIndex: 1 as LogIndex, values: [], results, mutations: [] };
    },
    materialized: () => 1 as LogIndex,
  });
  const count = (client: string, type: string) =>
    bench.reads.read(
      { keys: [], queries: [{ kind: 'count-of-type', type }], mutations: [] },
      { client, deadline: Infinity },
    );
  const all = Promise.all([...Array.from({ length: 2_000 }, (_, nth) => count('ada', `T${nth}`)), count('bob', 'Own')]);
  while (read.length < 2_001) await bench.clock.advance(1);
  await all;
  expect(read.slice(0, 65)).toContainEqual({ kind: 'count-of-type', type: 'Own' });
});
