// A rating is added to 100,000 tools with 900,000 reviews, on three nodes. Measures how long it takes to compute, what it adds to a review, how fast
// the best tools are found, and whether other clients notice a sum over all reviews.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect, type Client } from '#server/client/client.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { idsPerEntryMax } from '#server/graph/identifiers.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import { indexValue } from '#server/graph/query/property-indexes.ts';
import { ask } from '#tests/support/cluster/cluster-process.ts';
import { coolDown, startForgetfulCluster } from '#tests/support/cluster/cold-cluster.ts';
import { entriesNeeded, id, numbers, people, runAll } from '#tests/support/graphs/long-list.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { measureLoad } from '#tests/support/load/measured-load.ts';
import { median, quantile } from '#tests/support/load/statistics.ts';
import { waitFor } from '#tests/support/wait.ts';
import { onEachDatabase } from './support/on-each-database.ts';
import { roundsOf, secondsOf } from './support/parameters.ts';
import { atLeast, atMost, type BenchRow } from './support/row.ts';

const tools = 100_000;
const timeoutMs = 60_000;
const computingMsMax = 1_200_000;

/** Notes are like reviews, and nothing is computed from them. */
const types = (computed: string): string => `
type Tool @entity {
  name: String
  reviews: [Review!]! @association(type: "reviewedin", inverse: "about")
  notes: [Note!]! @association(type: "notedin", inverse: "on")
  ${computed}
}
type Review @entity { stars: Int! @index tool: Tool! @association(type: "about", inverse: "reviewedin") }
type Note @entity { stars: Int! @index tool: Tool! @association(type: "on", inverse: "notedin") }`;
const best = '{ tools(first: 10, orderBy: { rating: DESC }) { nodes { name rating } } }';

export function run(): Promise<readonly BenchRow[]> {
  return onEachDatabase(async (database, databaseUrl) => {
    const rows = await measure(databaseUrl);
    return rows.map((row) => ({ ...row, name: `${database}: ${row.name}` }));
  });
}

async function measure(databaseUrl: string | null): Promise<readonly BenchRow[]> {
  const folder = testFolder();
  const schema = join(folder, 'instaface.graphql');
  writeFileSync(schema, types(''));
  const env = { INSTAFACE_SCHEMA: schema, INSTAFACE_SOCIAL: '0' };
  const cluster = await startForgetfulCluster({ ...(databaseUrl === null ? {} : { databaseUrl }), env });
  const posts = new KeepAlivePost();
  try {
    await fillLog(connect(cluster.urls, { timeoutMs, patienceMs: timeoutMs }));
    await coolDown(cluster, async () => {
      await writeTools(databaseUrl ?? `sqlite:${join(cluster.folder, 'graph.db')}`);
      writeFileSync(schema, types('rating: Float @computed(avg: "reviews.stars") @index'));
    });
    const library = new Library(posts, (await cluster.leader()).url);
    return [
      ...(await library.computing()),
      await library.sorting(),
      ...(await library.writing()),
      await library.summing(),
    ];
  } finally {
    posts.close();
    await cluster.stop();
  }
}

class Library {
  readonly #posts: KeepAlivePost;
  readonly #url: string;
  #requests = 0;

  constructor(posts: KeepAlivePost, url: string) {
    this.#posts = posts;
    this.#url = url;
  }

  async computing(): Promise<readonly BenchRow[]> {
    const isDone = async (): Promise<boolean> => (await ask(this.#url, best, {}, { timeoutMs })).errors === undefined;
    const { ms, othersMs } = await this.#beside(waitFor('the ratings', isDone, computingMsMax), () =>
      this.#add('Review'),
    );
    const longestMs = Math.max(...othersMs);
    return [
      {
        name: `computing the ratings of ${tools.toLocaleString('en')} tools`,
        measured: ms / 1_000,
        unit: 's',
        target: atMost({ goal: 200, bound: 400 }),
      },
      {
        name: 'the longest wait for a review meanwhile',
        measured: longestMs,
        unit: 'ms',
        target: atMost({ goal: 1_000, bound: 1_000 }),
        note: `${othersMs.length} reviews, median ${median(othersMs).toFixed(1)} ms, p99 ${quantile(othersMs, 0.99).toFixed(0)} ms`,
      },
    ];
  }

  async sorting(): Promise<BenchRow> {
    const [sortedMs, newestMs]: [number[], number[]] = [[], []];
    for (let round = 0; round < roundsOf(300); round++) {
      sortedMs.push(await timeOf(this.#send(best)));
      newestMs.push(await timeOf(this.#send('{ tools(first: 10) { nodes { name rating } } }')));
    }
    const [sorted, newest] = [median(sortedMs), median(newestMs)];
    return {
      name: 'the 10 best tools, against the 10 newest',
      measured: sorted / newest,
      unit: '×',
      target: atMost({ goal: 3, bound: 2.1 }),
      note: `${sorted.toFixed(2)} ms against ${newest.toFixed(2)} ms`,
    };
  }

  async writing(): Promise<readonly BenchRow[]> {
    const rows: BenchRow[] = [];
    for (const among of [tools, 1]) {
      const rateOf = async (type: 'Review' | 'Note'): Promise<number> => {
        const send = () => this.#add(type, among);
        const load = { inFlight: 32, warmUpMs: 300, measureMs: secondsOf(2) * 1_000, pids: new Map(), send };
        return (await measureLoad(load)).perSecond;
      };
      const rates: (readonly [number, number])[] = [];
      for (let round = 0; round < 4; round++) rates.push([await rateOf('Review'), await rateOf('Note')]);
      rows.push({
        name: `reviews of ${among === 1 ? 'the same tool' : 'any tools'} a second, against notes, which change no rating`,
        measured: median(rates.map(([reviews, notes]) => reviews / notes)),
        unit: '×',
        target: atLeast({ goal: 0.65, bound: 0.45 }),
        note: `${Math.round(median(rates.map(([reviews]) => reviews)))}/s`,
      });
    }
    return rows;
  }

  /** The review is of a tool that is probably not in memory, so it needs the database too. */
  async summing(): Promise<BenchRow> {
    const sum = this.#send('{ reviewsAggregate { avg { stars } } }');
    const { ms, othersMs } = await this.#beside(sum, () => Promise.all([this.#add('Review'), this.#send(best)]));
    const longestMs = Math.max(...othersMs);
    return {
      name: 'the longest wait for a review and the best tools, beside the average of all reviews',
      measured: longestMs,
      unit: 'ms',
      target: atMost({ goal: 1_000, bound: 300 }),
      note: `the average took ${ms.toFixed(0)} ms`,
    };
  }

  /** Repeats `other` until `work` is done. */
  async #beside(work: Promise<unknown>, other: () => Promise<unknown>) {
    const over = new AbortController();
    const othersMs: number[] = [];
    const repeat = async (): Promise<void> => {
      while (!over.signal.aborted) othersMs.push(await timeOf(other()));
    };
    const [ms] = await Promise.all([timeOf(work).finally(() => over.abort()), repeat()]);
    return { ms, othersMs };
  }

  #add(type: 'Review' | 'Note', among = tools): Promise<unknown> {
    const offset = 10 * ((this.#requests * 7_919) % among);
    const tool = (Math.floor(offset / 1_000) + 1) * idsPerEntryMax + idsPerEntryMax / 2 + (offset % 1_000);
    const query = `mutation ($input: Create${type}Input!) { create${type}(input: $input) { commit { index } } }`;
    return this.#send(query, {
      input: { tool: encodeGlobalId('Tool', tool as EntityId), stars: 1 + (this.#requests % 5) },
    });
  }

  /** Each request differs from all others, so that no answer is kept. */
  async #send(query: string, variables = {}): Promise<void> {
    const body = JSON.stringify({ query, variables, extensions: { request: this.#requests++ } });
    const answer = JSON.stringify(await this.#posts.send(`${this.#url}/graphql`, body, timeoutMs));
    if (answer.includes('"errors"')) throw new Error(`${query}: ${answer}`);
  }
}

async function timeOf(work: Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work;
  return performance.now() - startMs;
}

/** The log gets as many entries as the ids of the tools refer to. */
async function fillLog(client: Client): Promise<void> {
  for (let nth = 0; nth < entriesNeeded; nth += 1)
    await client.mutate('mutation { createTool(input: {}) { commit { index } } }');
}

/** Writes directly into the tables while no node runs. Every tenth entity is a tool, and the nine after it are its reviews. */
async function writeTools(databaseUrl: string): Promise<void> {
  const [isTool, isReview] = ['p.n % 10 = 0', 'p.n % 10 > 0'];
  const tool = `${id} - p.n % 10`;
  const stars = '1 + (p.n * p.n + e.n) % 11 % 5';
  const property = { name: 'stars', kind: 'Int', list: false, required: true, defaultValue: undefined } as const;
  const values = [1, 2, 3, 4, 5].map((each) => `when ${each} then '${indexValue(property, each)}'`).join(' ');
  const insert = (table: string, row: string, where: string): string =>
    `insert into ${table} ${numbers} select ${row} from ${people} where ${where} order by e.n, p.n`;
  const rest = `e.n, e.n, e.n + 1, null, ${id}`;
  await runAll(databaseUrl, [
    insert('entity', `${id}, 'Tool', '{"name":"saw"}', ${rest}`, isTool),
    insert('entity', `${id}, 'Review', concat('{"stars":', ${stars}, '}'), ${rest}`, isReview),
    insert('entity_value', `'Review', 'stars', case ${stars} ${values} end, ${id}`, isReview),
    insert('association', `${id}, 'about', ${tool}, e.n, '{}', e.n + 1`, isReview),
    insert('association', `${tool}, 'reviewedin', ${id}, e.n, '{}', e.n + 1`, isReview),
    insert('association_count', `${id}, 'about', 1`, isReview),
    insert('association_count', `${id}, 'reviewedin', 9`, isTool),
    `update entity_type_count set count = count + ${tools} where type = 'Tool'`,
    `insert into entity_type_count values ('Review', ${9 * tools})`,
  ]);
}
