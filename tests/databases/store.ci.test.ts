/**
 * Requirements for every database: it knows its owner, rejects writes of others, returns each read with its log index, and answers pages at
 * constant cost.
 */
import { expect, it } from 'vitest';
import type { CacheValue } from '#server/graph/cache-key.ts';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { GraphStore, StoreRead } from '#server/graph/store-port.ts';
import { countPut, entryWith, expiryEntry, friendPut, userPut } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryStore, withStore } from '#tests/support/services/test-databases.ts';

const first = claimOf(1);
const indexesWanted = 8;

await describeEveryStore('a store', (databases) => {
  it('creates its tables, and finds its data when it is opened again', async () => {
    const url = databases.freshUrl();
    await withStore(url, async (store) => {
      expect(await store.claim(first)).toEqual({ ...first, index: 0, term: 0 });
      await store.materialize({ ...first, after: at(0), entries: [entryWith(1, [friendPut(1, 2, 5)])] });
    });
    await withStore(url, async (store) => {
      await store.open();
      expect(await store.claim(claimOf(2, 'n2'))).toEqual({ ...claimOf(2, 'n2'), index: 1, term: 1 });
      expect(await friendsOf(store, 1)).toEqual([2]);
    });
  });

  it('refuses a cluster to which it does not belong', async () => {
    const url = databases.freshUrl();
    await withStore(url, async (store) => {
      await store.claim(first);
      const stranger = store.claim({ ...claimOf(9), cluster: 'another' });
      await expect(stranger).rejects.toMatchObject({
        kind: 'foreign-cluster',
        message: expect.stringMatching(/belongs to cluster test-cluster/),
      });
      expect((await store.claim(first)).cluster).toBe('test-cluster');
    });
  });

  it('refuses writes and claims of a former owner', async () => {
    const url = databases.freshUrl();
    await withStore(url, async (old) => {
      await old.claim(first);
      await old.materialize({ ...first, after: at(0), entries: [entryWith(1, [friendPut(1, 2, 1)])] });
      await withStore(url, async (next) => {
        const second = claimOf(2, 'n2');
        expect((await next.claim(second)).index).toBe(1);
        const late = { ...first, after: at(1), entries: [entryWith(2, [friendPut(1, 3, 2)])] };
        await expect(untilReconnected(() => old.materialize(late))).rejects.toMatchObject({ kind: 'fenced' });
        await expect(old.claim(first)).rejects.toMatchObject({ kind: 'fenced' });
        await next.materialize({ ...second, after: at(1), entries: [entryWith(2, [friendPut(1, 4, 2)], { term: 2 })] });
        expect(await friendsOf(next, 1)).toEqual([4, 2]);
      });
    });
  });

  it('lets only one of two simultaneous claimants write', async () => {
    const url = databases.freshUrl();
    await withStore(url, (one) =>
      withStore(url, async (other) => {
        const claims = [claimOf(5, 'n1'), claimOf(6, 'n2')] as const;
        await Promise.allSettled([one.claim(claims[0]), other.claim(claims[1])]);
        // A claimant claims again if the other one ended its session.
        expect((await untilReconnected(() => other.claim(claims[1]))).epoch).toBe(6);
        await expect(untilReconnected(() => one.claim(claims[0]))).rejects.toMatchObject({ kind: 'fenced' });
        await other.materialize({ ...claims[1], after: at(0), entries: [entryWith(1, [])] });
      }),
    );
  });

  it('skips entries that it already has, and writes the rest', async () => {
    await withStore(databases.freshUrl(), async (store) => {
      await store.claim(first);
      const entries = [1, 2, 3].map((index) => entryWith(index, [userPut(index, { handle: `h${index}`, name: '' })]));
      await store.materialize({ ...first, after: at(0), entries: entries.slice(0, 2) });
      await store.materialize({ ...first, after: at(0), entries });
      const { asOfIndex, results } = await store.read({
        ...nothing,
        queries: [{ kind: 'count-of-type', type: 'User' }],
      });
      expect({ asOfIndex, results }).toEqual({ asOfIndex: 3, results: [{ kind: 'number', value: 3 }] });
      // The database is behind the index that the caller expects: it was reset to an earlier state.
      const ahead = store.materialize({ ...first, after: at(7), entries: [entryWith(8, [])] });
      await expect(ahead).rejects.toMatchObject({ kind: 'fenced', message: expect.stringMatching(/is at 3/) });
    });
  });

  it('rolls back a write that fails halfway, and accepts the next one', async () => {
    await withStore(databases.freshUrl(), async (store) => {
      await store.claim(first);
      // NaN is not a valid time: every database refuses the row.
      const entries = [entryWith(1, [userPut(7, { handle: 'a', name: 'A' }), friendPut(1, 2, Number.NaN)])];
      await expect(store.materialize({ ...first, after: at(0), entries })).rejects.toThrow();
      await store.materialize({ ...first, after: at(0), entries: [entryWith(1, [friendPut(1, 3, 5)])] });
      expect(await friendsOf(store, 1)).toEqual([3]);
      const { values } = await store.read({ ...nothing, keys: [{ kind: 'entity', id: 7 as EntityId }] });
      expect(values).toEqual([{ kind: 'entity', entity: null }]);
    });
  });

  it('reads all keys in one statement, up to a limit', async () => {
    await withStore(databases.freshUrl(), async (store) => {
      await store.claim(first);
      const lists = (count: number): StoreRead => ({
        ...nothing,
        keys: Array.from({ length: count }, (_, from) => ({ kind: 'list', from: id(from), type: 'friend', length: 5 })),
      });
      // A server first counts many lists, and then reads the short ones in one branch.
      for (const [count, inSqlite, onServer] of [
        [0, 1, 1],
        [7, 1, 1],
        [20, 1, 2],
        [250, 1, 2],
        [700, 3, 2],
      ] as const) {
        const before = store.statements;
        expect((await store.read(lists(count))).values).toHaveLength(count);
        expect(store.statements - before).toBe(store.kind === 'sqlite' ? inSqlite : onServer);
      }
    });
  });

  it('does not count lists of a type that were short so far, and still reads a long one right', async () => {
    await withStore(databases.freshUrl(), async (store) => {
      await store.claim(first);
      // The last one has so many edges that its newest ones are beyond any limit.
      const counts = [...Array.from({ length: 60 }, (_, from) => from % 7), 3_000];
      const ends = counts.map((length) => Array.from({ length }, (_, nth) => 100 + length - nth));
      const effects = ends.flatMap((all, from) => [
        ...all.map((to) => friendPut(from, to, to)),
        countPut(from, all.length),
      ]);
      await store.materialize({ ...first, after: at(0), entries: [entryWith(1, effects)] });
      const statementsFor = async (owners: number): Promise<number> => {
        const [lists, before] = [ends.slice(0, owners), store.statements];
        const keysOf = (type: string) =>
          lists.map((_, from) => ({ kind: 'list', from: id(from), type, length: 5 }) as const);
        const { values } = await store.read({ ...nothing, keys: ['friend', 'enemy'].flatMap(keysOf) });
        const expected = [...lists, ...lists.map(() => [])].map((all) => ({
          prefix: { edges: all.slice(0, 5).map((to) => ({ to })), complete: all.length <= 5 },
        }));
        expect(values).toMatchObject(expected);
        return store.statements - before;
      };
      const statements: number[] = [];
      for (const owners of [60, 60, 61, 61]) statements.push(await statementsFor(owners));
      expect(statements).toEqual(store.kind === 'sqlite' ? [1, 1, 1, 1] : [2, 1, 3, 2]);
    });
  });

  it('pages through ten thousand edges once and in order, although many have the same time', async () => {
    await withStore(databases.freshUrl(), async (store) => {
      await store.claim(first);
      const edges = Array.from({ length: 10_000 }, (_, to) => friendPut(1, to + 10, Math.floor(to / 700)));
      await store.materialize({ ...first, after: at(0), entries: [entryWith(1, [...edges, countPut(1, 10_000)])] });
      const met: Association[] = [];
      for (let complete = false; !complete;) {
        const after = met.at(-1) ?? null;
        const query = {
          kind: 'page',
          from: id(1),
          type: 'friend',
          after,
          since: null,
          until: null,
          length: 333,
        } as const;
        const [page] = (await store.read({ ...nothing, queries: [query] })).results;
        if (page?.kind !== 'page') throw new Error('a page answers a page');
        met.push(...page.edges);
        complete = page.complete;
      }
      expect(met.map(({ to }) => to)).toEqual(Array.from({ length: 10_000 }, (_, position) => 10_009 - position));
    });
  });

  it('returns each read with the log index at which it is true, even during writes', async () => {
    await withStore(databases.freshUrl(), async (store) => {
      await store.claim(first);
      const readers = [new Set<number>(), new Set<number>()] as const;
      const goesOn = () => readers.some((asOfIndexes) => asOfIndexes.size < indexesWanted);
      const people = Array.from({ length: 320 }, (_, from) => id(from + 2));
      const lists = people.map((from) => ({ kind: 'list', from, type: 'friend', length: 1 }) as const);
      const writing = async () => {
        for (let index = 1; goesOn(); index++) {
          const effects = [friendPut(1, index + 1, index), countPut(1, index), friendPut(index + 1, 1, index)];
          await store.materialize({ ...first, after: at(index - 1), entries: [entryWith(index, effects)] });
        }
      };
      const reading = async (asOfIndexes: Set<number>) => {
        while (goesOn()) {
          const key = { from: id(1), type: 'friend' };
          const keys = [{ kind: 'count', ...key } as const, { kind: 'list', ...key, length: 50 } as const, ...lists];
          const { asOfIndex, values } = await store.read({ ...nothing, keys });
          const [count, list, ...back] = values;
          expect(count).toEqual({ kind: 'count', count: asOfIndex });
          expect(edgesIn(list)).toBe(Math.min(asOfIndex, 50));
          expect(back.filter((value) => edgesIn(value) === 1)).toHaveLength(Math.min(asOfIndex, people.length));
          asOfIndexes.add(asOfIndex);
        }
      };
      await Promise.all([reading(readers[0]), reading(readers[1]), writing()]);
    });
  });

  it('forgets expired mutations at once, although their rows are deleted in batches', async () => {
    await withStore(databases.freshUrl(), async (store) => {
      await store.claim(first);
      const outcome = { kind: 'done', results: [] } as const;
      const records = Array.from({ length: 4_500 }, (_, number) => ({
        key: `old-${number}`,
        hash: 'h',
        outcome,
        effects: [],
      }));
      const bulk = {
        ...entryWith(1, []),
        payload: { kind: 'mutations', time: 100, leader: first.owner, records } as const,
      };
      await store.materialize({ ...first, after: at(0), entries: [bulk, entryWith(2, [], { time: 300 })] });
      const mutations = ['old-0', 'old-4499', 'key-2'];
      expect((await store.read({ ...nothing, mutations })).mutations.map((found) => found?.key ?? null)).toEqual(
        mutations,
      );
      await store.materialize({ ...first, after: at(2), entries: [expiryEntry(3, 300)] });
      for (let index = 4; index < 8; index++) {
        const { mutations: found } = await store.read({ ...nothing, mutations });
        expect(found.map((mutation) => mutation?.key ?? null)).toEqual([null, null, 'key-2']);
        await store.materialize({ ...first, after: at(index - 1), entries: [entryWith(index, [], { time: 400 })] });
      }
    });
  });

  it('finds people by the beginnings of words in their names and handles', async () => {
    await withStore(databases.freshUrl(), async (store) => {
      await store.claim(first);
      const people = ['José Ann Lee', 'joann', 'Ann_Lee', '100%', 'a_b', 'ÅSA öberg', '李小龙'];
      const effects = people.map((name, position) => userPut(position + 1, { handle: `h${position + 1}`, name }));
      await store.materialize({ ...first, after: at(0), entries: [entryWith(1, effects)] });
      const search = async (text: string) => {
        const [result] = (
          await store.read({ ...nothing, queries: [{ kind: 'search', type: 'User', text, length: 10 }] })
        ).results;
        return result?.kind === 'ids' ? [...result.ids].sort((a, b) => a - b) : null;
      };
      expect(await search('JO')).toEqual([1, 2]);
      expect(await search('lee an')).toEqual([1, 3]);
      expect(await search('h3')).toEqual([3]);
      expect(await search('asa Öb')).toEqual([6]);
      expect(await search('李')).toEqual([7]);
      expect(await search('%')).toEqual([]);
      expect(await search('100%')).toEqual([4]);
      expect(await search('')).toEqual([]);
    });
  });

  it('returns random entities, and over many queries all of them', async () => {
    await withStore(databases.freshUrl(), async (store) => {
      await store.claim(first);
      const effects = Array.from({ length: 40 }, (_, position) =>
        userPut(position + 1, { handle: `h${position}`, name: '' }),
      );
      await store.materialize({ ...first, after: at(0), entries: [entryWith(1, effects)] });
      const random = async (seed: number, length: number) => {
        const [result] = (await store.read({ ...nothing, queries: [{ kind: 'random', type: 'User', seed, length }] }))
          .results;
        if (result?.kind !== 'ids') throw new Error('ids answer a random query');
        return result.ids;
      };
      expect(new Set(await random(0.99, 100)).size).toBe(40);
      expect(await random(0.5, 7)).toHaveLength(7);
      expect(await random(0.5, 7)).toEqual(await random(0.5, 7));
      const met = new Set<number>();
      for (let step = 0; step < 200; step++) for (const found of await random(step / 200, 3)) met.add(found);
      expect(met.size).toBe(40);
    });
  });

  it('stores long and unusual keys, names and properties unchanged', async () => {
    await withStore(databases.freshUrl(), async (store) => {
      await store.claim(first);
      const properties = { handle: `x'"\\;--?😀`, name: '\u0000\n`?`', text: 'é'.repeat(8_192) };
      const keys = ['k', 'K', 'é', 'e\u0301', '😀'.repeat(255), 'x'.repeat(512)];
      const effects = keys.map(
        (key, position) => ({ kind: 'key-put', type: 'User', key, id: id(position + 1) }) as const,
      );
      await store.materialize({
        ...first,
        after: at(0),
        entries: [entryWith(1, [userPut(1, properties), ...effects])],
      });
      const wanted = keys.map((key) => ({ kind: 'unique', type: 'User', key }) as const);
      const { values } = await store.read({ ...nothing, keys: [...wanted, { kind: 'entity', id: id(1) }] });
      expect(values.slice(0, -1)).toEqual(keys.map((_, position) => ({ kind: 'unique', id: position + 1 })));
      expect(values.at(-1)).toMatchObject({ entity: { properties } });
    });
  });
});

function edgesIn(value: CacheValue | undefined): number {
  return value?.kind === 'list' ? value.prefix.edges.length : -1;
}

const nothing: StoreRead = { keys: [], queries: [], mutations: [] };

function at(index: number): LogIndex {
  return index as LogIndex;
}

function id(number: number): EntityId {
  return number as EntityId;
}

async function friendsOf(store: GraphStore, from: number): Promise<readonly number[]> {
  const { values } = await store.read({
    ...nothing,
    keys: [{ kind: 'list', from: id(from), type: 'friend', length: 10 }],
  });
  const [list] = values;
  return list?.kind === 'list' ? list.prefix.edges.map(({ to }) => to) : [];
}

/** A session that another owner ended fails once. The next call connects again. */
async function untilReconnected<Result>(act: () => Promise<Result>): Promise<Result> {
  try {
    return await act();
  } catch (error) {
    if (error instanceof Error && 'kind' in error && error.kind === 'unavailable') return act();
    throw error;
  }
}
