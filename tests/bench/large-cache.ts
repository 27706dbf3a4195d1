/**
 * One cache with 8 GiB of graph: the memory of the process, and the pauses. Then each value is rewritten ten times with other sizes. `BENCH_GIB` chooses
 * another size. The graph is that of a microblog: people with a handle, follows and posts, and posts with an author and likes.
 */
import { spawnSync } from 'node:child_process';
import { PerformanceObserver } from 'node:perf_hooks';
import { setImmediate } from 'node:timers/promises';
import type { CacheRecords } from '#server/cache/cache-records.ts';
import { plainRecords } from '#server/cache/testing/plain-records.ts';
import type { Association, Properties } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { mix } from '#server/graph/mix.ts';
import { atMost, type BenchRow } from './support/row.ts';

const gibibyte = 2 ** 30;
const graphBytes = Number(process.env['BENCH_GIB'] ?? 8) * gibibyte;
const rewrites = 10;
const postsPerPerson = 10;
const peoplePerStep = 10;
const pause = atMost({ goal: 50, bound: 50 });
const now = Date.UTC(2027, 0);
const version = (2 ** 24) as LogIndex;
const idOf = (number: number): EntityId => (2 ** 30 + number * 513) as EntityId;

/** One text in 16 needs two bytes for each character. */
const texts = Array.from({ length: 4_096 }, (_, length) =>
  Array.from({ length }, (_each, nth) => (nth === 0 && length % 16 === 0 ? '☺' : 'some words '[nth % 11])).join(''),
);
const edges = Array.from({ length: 12_000 }, (_, nth): Association => {
  return { from: idOf(0), type: 'follows', to: idOf(nth), time: now - nth * 1_000, properties: {}, version };
});

interface Worst {
  /** The memory of the process for each byte that the cache counts, after a round. */
  ratio: number;
  collectionMs: number;
  /** The CPU time of a step. It includes collections, and a busy machine does not lengthen it. */
  stepMs: number;
}

export async function run(): Promise<BenchRow[]> {
  // Nothing is evicted, so every value is rewritten.
  const records = plainRecords(2 * graphBytes);
  let worst: Worst = { ratio: 0, collectionMs: 0, stepMs: 0 };
  const observer = new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) worst.collectionMs = Math.max(worst.collectionMs, duration);
  });
  observer.observe({ entryTypes: ['gc'] });
  const write = async (round: number, isDone: (people: number) => boolean): Promise<number> => {
    let people = 0;
    while (!isDone(people)) {
      const beganMs = cpuMs();
      for (let nth = 0; nth < peoplePerStep; nth++) putPerson(records, people++, round);
      await setImmediate();
      worst.stepMs = Math.max(worst.stepMs, cpuMs() - beganMs);
    }
    worst.ratio = Math.max(worst.ratio, process.memoryUsage.rss() / records.eviction.bytes);
    const seconds = Math.round(cpuMs() / 1_000);
    process.stderr.write(`round ${round}, after ${seconds} s of CPU time: ${JSON.stringify(worst)}\n`);
    return people;
  };
  const people = await write(0, () => records.eviction.bytes >= graphBytes);
  const filled = rowsOf('filled', worst, records);
  worst = { ratio: 0, collectionMs: 0, stepMs: 0 };
  for (let round = 1; round <= rewrites; round++) await write(round, (written) => written === people);
  observer.disconnect();
  const beganMs = cpuMs();
  spawnSync(process.execPath, ['--version']);
  const forked = { name: 'starting a child process, in CPU time', measured: cpuMs() - beganMs, unit: 'ms' };
  return [...filled, ...rowsOf('rewritten ten times', worst, records), { ...forked, target: pause }];
}

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

/** In odd rounds texts are longer and lists are shorter. So memory must pass between size classes, and between entities and lists. */
function putPerson(records: CacheRecords, person: number, round: number): void {
  const [textScale, listScale] = round % 2 === 0 ? [1, 1] : [1.4, 0.6];
  let draws = mix(person) + mix(round + 1);
  /** At least 1, with a long tail. */
  const size = (usual: number, max: number): number => {
    const share = ((mix(draws++) >>> 0) + 1) / 2 ** 32;
    return Math.min(max, Math.ceil(usual * (share ** -0.6 - 0.9)));
  };
  const text = (usual: number): string => texts[size(usual * textScale, texts.length - 1)] ?? '';
  const putList = (from: EntityId, type: string, length: number): void => {
    const prefix = { edges: edges.slice(0, length), complete: true };
    records.put({ kind: 'list', from, type, length }, { kind: 'list', prefix });
  };
  const putEntity = (id: EntityId, type: string, properties: Properties): void => {
    const entity = { id, type, properties, createdAt: now, updatedAt: now + round, version, deletingKey: null };
    records.put({ kind: 'entity', id }, { kind: 'entity', entity });
  };
  const first = person * (1 + postsPerPerson);
  const [id, handle] = [idOf(first), `person-${person}`];
  putEntity(id, 'User', { handle, bio: text(100) });
  records.put({ kind: 'unique', type: 'User', key: handle }, { kind: 'unique', id });
  for (const type of ['follows', 'followedBy', 'likes']) {
    const count = size(45 * listScale, edges.length);
    putList(id, type, count);
    records.put({ kind: 'count', from: id, type }, { kind: 'count', count });
  }
  putList(id, 'posts', postsPerPerson + (round % 3));
  for (let post = first + 1; post <= first + postsPerPerson; post++) {
    putEntity(idOf(post), 'Post', { text: text(300), language: 'en' });
    putList(idOf(post), 'author', 1 + (round % 2));
    putList(idOf(post), 'likedBy', size(7 * listScale, edges.length));
  }
  records.eviction.makeSpace();
}

function rowsOf(when: string, { ratio, collectionMs, stepMs }: Worst, { eviction, table }: CacheRecords): BenchRow[] {
  const gib = (bytes: number): string => `${(bytes / gibibyte).toFixed(2)} GiB`;
  const { rss, heapUsed } = process.memoryUsage();
  const peak = process.resourceUsage().maxRSS * 1_024;
  const note = `${table.size} records in ${gib(eviction.bytes)}; process ${gib(rss)}, at most ${gib(peak)}; heap ${gib(heapUsed)}`;
  const memory = atMost({ goal: 1.3, bound: 1.3 });
  return [
    { name: `${when}: memory of the process ÷ counted bytes`, measured: ratio, unit: '', target: memory, note },
    { name: `${when}: longest garbage collection`, measured: collectionMs, unit: 'ms', target: pause },
    { name: `${when}: longest step of 400 values, in CPU time`, measured: stepMs, unit: 'ms', target: pause },
  ];
}
