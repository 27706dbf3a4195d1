/**
 * The hit rate of the cache compared with what is possible, with memory for a tenth of the graph. The load is TAO's mix of
 * reads with keys drawn by Zipf 0.8, measured over the second half of the trace. For comparison, with the same trace and
 * sizes:
 * - plain LRU;
 * - a static cache that knows every key's frequency in advance, by frequency and by frequency per byte. No online cache can
 *   beat this on such a load.
 */
import { seededRandom } from '#consensus/core/testing/network.ts';
import { GraphCache } from '#server/cache/graph-cache.ts';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { indexShare } from '#server/graph/limits.ts';
import { atLeast, type BenchRow } from './support/row.ts';
import { ZipfRanks } from './support/zipf-ranks.ts';

const people = 20_000;
const reads = 2_000_000;
const exponent = 0.8;
const share = 0.1;
const horizon = 0 as LogIndex;
/**
 * The table of reads in TAO (Bronson et al., 2013). Time ranges are left out, because the database answers them here.
 */
const mix = [
  { kind: 'list', percent: 40.8 },
  { kind: 'entity', percent: 28.8 },
  { kind: 'association', percent: 15.7 },
  { kind: 'count', percent: 11.7 },
] as const;
/** Number of other people to whom single edges of one person are queried. */
const othersPerPerson = 4;

interface Item {
  readonly key: CacheKey;
  readonly value: CacheValue;
  readonly bytes: number;
}

export async function run(): Promise<BenchRow[]> {
  const random = seededRandom(1);
  const items = itemsOf(random);
  const bytesMax = share * items.reduce((sum, item) => sum + item.bytes, 0);
  const trace = traceOf(random);
  const own = ownHitRate(items, trace, bytesMax);
  const lru = lruHitRate(items, trace, bytesMax);
  const frequencies = frequenciesOf(trace, items.length);
  const perfect = perfectHitRate(items, trace, bytesMax, (item) => frequencies[item] ?? 0);
  const perByte = perfectHitRate(
    items,
    trace,
    bytesMax,
    (item) => (frequencies[item] ?? 0) / (items[item]?.bytes ?? 1),
  );
  const others = `LRU ${lru.toFixed(2)}, perfect frequency ${perfect.toFixed(2)}, and per byte ${perByte.toFixed(2)}`;
  return [
    {
      name: 'hit rate against perfect frequency',
      measured: own / perfect,
      unit: '×',
      target: atLeast({ goal: 0.9, bound: 0.9 }),
      note: `hits ${own.toFixed(2)} of ${reads.toLocaleString('en')} reads in ${Math.round(bytesMax / 1024)} KiB; ${others}`,
    },
  ];
}

/**
 * The entity, list and count of each person, and some single edges, nearly all absent. No item can answer for another.
 */
function itemsOf(random: () => number): Item[] {
  const items: Item[] = [];
  const scale = new GraphCache({ bytesMax: Number.MAX_SAFE_INTEGER, horizon });
  const add = (key: CacheKey, value: CacheValue): void => {
    const before = scale.stats().bytes;
    scale.fill(key, value, horizon);
    items.push({ key, value, bytes: scale.stats().bytes - before });
  };
  for (let number = 1; number <= people; number++) {
    const from = number as EntityId;
    // Few people have many friends. A page shows 20, and the cached part of a list is as long as the longest query for
    // it.
    const length = Math.min(200, Math.ceil(10 / (random() + 0.02)));
    const edges = Array.from({ length }, (_, nth) => ({
      from,
      type: 'friend',
      to: (1 + Math.floor(random() * people)) as EntityId,
      time: 1_700_000_000_000 - nth,
      properties: {},
      version: 1 as LogIndex,
    }));
    add({ kind: 'list', from, type: 'friend', length }, { kind: 'list', prefix: { edges, complete: false } });
    const properties = {
      handle: `person${number}`,
      name: `Person ${number}`,
      bio: 'x'.repeat(Math.floor(random() * 200)),
    };
    const times = { createdAt: 1_700_000_000_000, updatedAt: 1_700_000_000_000, version: 1 as LogIndex };
    const entity = { id: from, type: 'User', properties, ...times, deletingKey: null };
    add({ kind: 'entity', id: from }, { kind: 'entity', entity });
    for (let other = 1; other <= othersPerPerson; other++) {
      const to = (people + other) as EntityId;
      add({ kind: 'association', from, type: 'likes', to }, { kind: 'association', association: null });
    }
    add({ kind: 'count', from, type: 'follows' }, { kind: 'count', count: length });
  }
  return items;
}

const itemsPerPerson = 3 + othersPerPerson;
const slotOfKind = { list: 0, entity: 1, association: 2, count: 2 + othersPerPerson };

/** The items in the order in which they are read. */
function traceOf(random: () => number): Uint32Array {
  const ranks = new ZipfRanks(people, exponent);
  const total = mix.reduce((percent, row) => percent + row.percent, 0);
  return Uint32Array.from({ length: reads }, () => {
    const person = ranks.draw(random);
    let left = random() * total;
    const kind = mix.find((row) => (left -= row.percent) < 0)?.kind ?? 'list';
    const other = kind === 'association' ? Math.floor(random() * othersPerPerson) : 0;
    return person * itemsPerPerson + slotOfKind[kind] + other;
  });
}

function ownHitRate(items: readonly Item[], trace: Uint32Array, bytesMax: number): number {
  // The values also get the memory of the indexes.
  const cache = new GraphCache({ bytesMax: bytesMax / (1 + indexShare), horizon });
  return hitRate(trace, (number) => {
    const item = items[number];
    if (item === undefined) throw new Error(`no item ${number}`);
    if (isHit(cache, item.key)) return true;
    cache.fill(item.key, item.value, horizon);
    return false;
  });
}

function isHit(cache: GraphCache, key: CacheKey): boolean {
  switch (key.kind) {
    case 'entity':
      return cache.entity(key.id) !== undefined;
    case 'unique':
      return cache.unique(key.type, key.key) !== undefined;
    case 'association':
      return cache.association(key.from, key.type, key.to) !== undefined;
    case 'count':
      return cache.count(key.from, key.type) !== undefined;
    case 'list':
      return cache.list(key.from, key.type, 1) !== undefined;
  }
}

function lruHitRate(items: readonly Item[], trace: Uint32Array, bytesMax: number): number {
  const held = new Map<number, number>();
  let bytes = 0;
  return hitRate(trace, (number) => {
    const present = held.get(number);
    if (present !== undefined) {
      held.delete(number);
      held.set(number, present);
      return true;
    }
    const size = items[number]?.bytes ?? 0;
    held.set(number, size);
    bytes += size;
    for (const [oldest, freed] of held) {
      if (bytes <= bytesMax) break;
      held.delete(oldest);
      bytes -= freed;
    }
    return false;
  });
}

function perfectHitRate(
  items: readonly Item[],
  trace: Uint32Array,
  bytesMax: number,
  worth: (item: number) => number,
): number {
  const order = Uint32Array.from(items.keys()).sort((left, right) => worth(right) - worth(left));
  const held = new Set<number>();
  let bytes = 0;
  for (const item of order) {
    bytes += items[item]?.bytes ?? 0;
    if (bytes > bytesMax) break;
    held.add(item);
  }
  return hitRate(trace, (item) => held.has(item));
}

function frequenciesOf(trace: Uint32Array, items: number): Uint32Array {
  const frequencies = new Uint32Array(items);
  for (const item of trace) frequencies[item] = (frequencies[item] ?? 0) + 1;
  return frequencies;
}

/** Over the second half. */
function hitRate(trace: Uint32Array, read: (item: number) => boolean): number {
  let hits = 0;
  trace.forEach((item, nth) => {
    if (read(item) && nth >= trace.length / 2) hits += 1;
  });
  return hits / (trace.length / 2);
}
