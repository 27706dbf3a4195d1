/**
 * The memory that a million items of each kind take in the cache, as measured for the whole process, compared with the
 * cache's own estimate.
 */
import { randomBytes, randomUUID } from 'node:crypto';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { GraphCache } from '#server/cache/graph-cache.ts';
import { bytesTakenFromRegions } from '#server/cache/regions.ts';
import { Tail } from '#server/cache/tail.ts';
import type { Effect, CommandRecord } from '#server/graph/payload/log-payload.ts';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { logged } from '#server/graph/testing/logged.ts';
import { atMost, type BenchRow, type Target } from './support/row.ts';

const million = 1_000_000;
/** The size of the imported real graph: 88,234 friendships between 4,039 people. */
const friendsPerPerson = 44;
const horizon = 0 as LogIndex;
const id = (number: number): EntityId => (2 ** 33 + number * 4096) as EntityId;

export async function run(): Promise<BenchRow[]> {
  setFlagsFromString('--expose-gc');
  const collect: unknown = runInNewContext('gc');
  if (typeof collect !== 'function') throw new Error('no garbage collector to call');
  const memory = (): number => {
    collect();
    collect();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external + bytesTakenFromRegions();
  };
  return [
    ...rows('an edge, both ends', atMost({ goal: 64, bound: 45 }), memory, fillEdges),
    ...rows('an edge, both ends, written by the log', atMost({ goal: 64, bound: 45 }), memory, applyEdges),
    ...rows('a count', atMost({ goal: 40, bound: 35 }), memory, (cache) => {
      for (let number = 0; number < million; number++) {
        cache.fill({ kind: 'count', from: id(number), type: 'friend' }, { kind: 'count', count: number % 50 }, horizon);
      }
    }),
    ...rows('an absent edge', atMost({ goal: 32, bound: 35 }), memory, (cache) => {
      for (let number = 0; number < million; number++) {
        const key = { kind: 'association', from: id(number % 5_000), type: 'likes', to: id(number) } as const;
        cache.fill(key, { kind: 'association', association: null }, horizon);
      }
    }),
    ...rows('an absent entity', atMost({ goal: 32, bound: 35 }), memory, (cache) => {
      for (let number = 0; number < million; number++) {
        cache.fill({ kind: 'entity', id: id(number) }, { kind: 'entity', entity: null }, horizon);
      }
    }),
    tailRow(memory),
  ];
}

/**
 * A million likes in the tail, including their bytes in the log. Nodes whose database is unavailable hold mainly such
 * entries.
 */
function tailRow(memory: () => number): BenchRow {
  const likesPerEntry = 100;
  const tail = new Tail(horizon);
  const before = memory();
  for (let index = 1 as LogIndex; index <= million / likesPerEntry; index = (index + 1) as LogIndex) {
    const records = Array.from({ length: likesPerEntry }, (_, nth) => likeRecord(index, nth));
    const payload = { kind: 'mutations', time: index, leader: 'n1' as never, records } as const;
    tail.append(logged({ index, term: 1 as never, payload }));
  }
  const measured = (memory() - before) / million;
  const note = `the tail believes ${(tail.bytes / million).toFixed(1)}`;
  return { name: 'a like in the tail', measured, unit: 'bytes', target: atMost({ goal: 200, bound: 250 }), note };
}

function likeRecord(index: LogIndex, nth: number): CommandRecord {
  const from = id(nth * 977);
  const to = id(index);
  const put = (association: Pick<Association, 'from' | 'type' | 'to'>): Effect => ({
    kind: 'association-put',
    association: { ...association, time: index, properties: {}, version: index },
  });
  return {
    key: randomUUID(),
    hash: randomBytes(32).toString('base64url'),
    outcome: { kind: 'done', results: [{ id: null, changed: true }] },
    effects: [
      put({ from, type: 'likes', to }),
      put({ from: to, type: 'likedby', to: from }),
      { kind: 'count-put', from, type: 'likes', count: index },
      { kind: 'count-put', from: to, type: 'likedby', count: nth },
    ],
  };
}

function rows(name: string, target: Target, memory: () => number, fill: (cache: GraphCache) => void): BenchRow[] {
  const cache = new GraphCache({ bytesMax: Number.MAX_SAFE_INTEGER, horizon });
  const before = memory();
  fill(cache);
  const measured = (memory() - before) / million;
  const believed = cache.stats().bytes / million;
  const note = `the cache believes ${believed.toFixed(1)}`;
  return [{ name, measured, unit: 'bytes', target, note }];
}

/** A million friendships are two million edges in lists. */
function fillEdges(cache: GraphCache): void {
  const people = (2 * million) / friendsPerPerson;
  for (let number = 0; number < people; number++) {
    const from = id(number);
    const edges = Array.from({ length: friendsPerPerson }, (_, nth) => {
      const version = (2 ** 21 + nth) as LogIndex;
      return { from, type: 'friend', to: id(number + nth), time: 1.7e12 - nth, properties: {}, version };
    });
    const key = { kind: 'list', from, type: 'friend', length: friendsPerPerson } as const;
    cache.fill(key, { kind: 'list', prefix: { edges, complete: true } }, horizon);
  }
}

/** Built edge by edge from empty lists, like an import. The tail is trimmed, because it is measured separately. */
function applyEdges(cache: GraphCache): void {
  const people = Math.round((2 * million) / friendsPerPerson);
  for (let number = 0; number < people; number++) {
    const key = { kind: 'list', from: id(number), type: 'friend', length: 1 } as const;
    cache.fill(key, { kind: 'list', prefix: { edges: [], complete: true } }, horizon);
  }
  for (let round = 0; round < friendsPerPerson; round++) {
    const index = (cache.appliedIndex + 1) as LogIndex;
    const effects = Array.from({ length: people }, (_, number) => {
      const to = id((number + round) % people);
      const association = {
        from: id(number),
        type: 'friend',
        to,
        time: 1.7e12 + round,
        properties: {},
        version: index,
      };
      return { kind: 'association-put', association } as const;
    });
    const record = { key: `${index}`, hash: '', outcome: { kind: 'done', results: [] }, effects } as const;
    const payload = { kind: 'mutations', time: index, leader: 'n1' as never, records: [record] } as const;
    cache.apply(logged({ index, term: 1 as never, payload }));
    cache.tail.trim({ keepAfter: index, bytesMax: 0, entriesMax: 0 });
  }
}
