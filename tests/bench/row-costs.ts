// Looks for queries that cost far more than their neighbours. It crosses kinds of lists, rules, conditions and selections, without cached answers.
// It prints the worst by CPU time for a returned row, and all that ask SQL. Its data is mostly public, and its lists are long. `cliffs` is about private data.
// BENCH_CASES: a regular expression. Only the cases whose names match it run, and all of them are printed. BENCH_SECONDS: of each case in each pass.
import { seededRandom } from '#consensus/core/testing/network.ts';
import { askForData, type Answer } from '#tests/support/cluster/cluster-process.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { association, entity, headersOf, readMsMax, startApp, upTo, writeAll } from './support/app-graph.ts';
import { crossedQueries, edgeOf, rules, types } from './support/crossed-queries.ts';
import { secondsOf } from './support/parameters.ts';
import { pidsOf, usedMs } from './support/request-time.ts';
import { atMost, type BenchRow } from './support/row.ts';

/** Posts of each type. */
const size = 5_000;
const printedMax = 25;
/** A case is repeated for so long in each pass. The cheapest pass counts, since the first one also builds indexes and compiles code. */
const passes = { count: 3, ms: 1_000 * secondsOf(0.008) };
/** A shorter answer, such as a count, may cost as much as a page. */
const rowsMin = 20;
const chosen = process.env['BENCH_CASES'];

interface Cost {
  readonly microseconds: number;
  readonly rows: number;
  readonly asksSql: boolean;
}

export async function run(): Promise<readonly BenchRow[]> {
  const costs = await measure();
  const perRow = ({ microseconds, rows }: Cost): number => microseconds / Math.max(rows, rowsMin);
  return [...costs]
    .sort(([, one], [, other]) => perRow(other) - perRow(one))
    .filter(([, { asksSql }], nth) => nth < printedMax || asksSql || chosen !== undefined)
    .map(([name, cost]) => ({
      name,
      measured: perRow(cost),
      unit: 'µs for a row',
      target: atMost({ goal: 50, bound: 3_500 }),
      note: `${Math.round(cost.microseconds)} µs for ${cost.rows} rows${cost.asksSql ? ' with SQL' : ''}`,
    }));
}

async function measure(): Promise<ReadonlyMap<string, Cost>> {
  const env = { INSTAFACE_RESPONSE_CACHE: '0', INSTAFACE_PRELOAD_PERCENT: '100' };
  const cluster = await startApp({ types, nodes: 1, databaseUrl: null, env });
  const posts = new KeepAlivePost({ headers: headersOf('person0') });
  try {
    const [[url = ''], pids] = [cluster.urls, pidsOf(cluster, null)];
    const cases = [...crossedQueries(await writeGraph(url))].filter(({ name }) => new RegExp(chosen ?? '').test(name));
    const costs = new Map<string, Cost>();
    for (let pass = 0; pass < passes.count; pass++)
      for (const { name, query } of cases) {
        const before = pass === passes.count - 1 ? await statementsOf(url) : null;
        const cost = await costOf(name, pids, () => posts.send(`${url}/graphql`, JSON.stringify({ query }), readMsMax));
        const microseconds = Math.min(cost.microseconds, costs.get(name)?.microseconds ?? Infinity);
        costs.set(name, { ...cost, microseconds, asksSql: before !== null && (await statementsOf(url)) > before });
      }
    return costs;
  } finally {
    posts.close();
    await cluster.stop();
  }
}

/** An operator asks, because the answers for a person hide such figures. */
async function statementsOf(url: string): Promise<number> {
  const query = '{ cluster { nodes { cache { databaseFetches } } } }';
  const { cluster } = await askForData<{ cluster: { nodes: { cache: { databaseFetches: number } }[] } }>(url, query);
  return cluster.nodes[0]?.cache.databaseFetches ?? 0;
}

async function costOf(
  name: string,
  pids: readonly number[],
  send: () => Promise<unknown>,
): Promise<Omit<Cost, 'asksSql'>> {
  const [beforeMs, endMs] = [usedMs(pids), performance.now() + passes.ms];
  for (let requests = 1; ; requests++) {
    const { data, errors } = (await send()) as Answer<unknown>;
    if (errors !== undefined) throw new Error(`${name}: ${JSON.stringify(errors)}`);
    if (performance.now() < endMs) continue;
    return {
      microseconds: (1_000 * (usedMs(pids) - beforeMs)) / requests,
      rows: JSON.stringify(data).split('"row":').length - 1,
    };
  }
}

/** The first person is the reader. The first club has half of all posts. */
async function writeGraph(url: string): Promise<Record<'person' | 'club', string>> {
  const random = seededRandom(1);
  const below = (count: number): number => Math.floor(random() * count);
  const people = await writeAll(
    url,
    upTo(size / 10).map((nth) => entity('Person', { login: `person${nth}`, isPrivate: nth % 4 === 3 })),
  );
  const clubs = await writeAll(
    url,
    upTo(20).map((nth) => entity('Club', { name: `Club ${nth}` })),
  );
  const [[person = ''], [club = '']] = [people, clubs];
  await writeAll(url, [
    ...people.slice(1, 41).map((other) => association(person, 'follows', other)),
    ...people.slice(39, 43).map((other) => association(other, 'blocks', person)),
    ...people.flatMap((member, nth) => upTo(4).map((more) => association(clubs[(nth + more) % 20], 'members', member))),
  ]);
  for (const type of Object.keys(rules)) {
    const post = (nth: number): object => {
      const text = upTo(nth % 20 === 0 ? 80 : 4)
        .map(() => `w${below(1 + below(40))}x`)
        .join(' ');
      return entity(type, { text, topic: `topic${below(5)}`, score: below(1_000), isDraft: below(5) === 0 });
    };
    const operations = upTo(size).map(post);
    const edges = (await writeAll(url, operations)).flatMap((id) => [
      association(id, edgeOf(type, 'by'), people[below(people.length)]),
      association(id, edgeOf(type, 'in'), clubs[below(2) * below(clubs.length)]),
      association(id, edgeOf(type, 'likedby'), below(20) === 0 ? person : people[below(people.length)]),
    ]);
    await writeAll(url, edges);
  }
  return { person, club };
}
