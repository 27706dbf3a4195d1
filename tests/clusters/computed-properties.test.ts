// Goal: a computed property that is added to a graph gets the right value for every entity, while clients write and the leader changes. Method: three real
// nodes in one process; each value is compared with the aggregate that the database computes from the list.
import { expect, test } from 'vitest';
import type { GraphStore } from '#server/graph/store-port.ts';
import { at, schemaWith, type Data, type ServedSchema } from '#server/gateway/testing/test-gateway.ts';
import { ChangingCluster } from '#tests/support/cluster/changing-cluster.ts';
import { gatewayOf } from '#tests/support/cluster/gateway-of-node.ts';
import { waitFor } from '#tests/support/wait.ts';

const boundMs = 120_000;

const library = (fields: string): ServedSchema =>
  schemaWith(`
    type Tool @entity { reviews: [Review!]! @association(type: "reviewedin", inverse: "about") ${fields} }
    type Review @entity { stars: Int! @index tool: Tool @association(type: "about", inverse: "reviewedin") }`);
const plain = library('');
const rated = library('rating: Float @computed(avg: "reviews.stars") @index n: Int! @computed(count: "reviews")');

type RatedTool = {
  readonly rating: number | null;
  readonly n: number;
  readonly reviewsAggregate: { readonly count: number; readonly avg: { readonly stars: number | null } };
};

class Library {
  readonly #changing: ChangingCluster;

  constructor(changing: ChangingCluster) {
    this.#changing = changing;
  }

  /** Sends it to the leader. Fails with the code of the first error. */
  async ask(served: ServedSchema, text: string): Promise<Data> {
    const { data, errors: [error] = [] } = await gatewayOf(await this.#changing.cluster.leader(), served)(
      undefined,
      text,
    );
    if (error !== undefined) throw new Error(`${String(error.extensions['code'])}: ${error.message}`);
    return JSON.parse(JSON.stringify(data)) as Data;
  }

  /** Returns the ids of what is created. */
  async batch(operations: readonly string[]): Promise<readonly string[]> {
    const ids: string[] = [];
    for (let from = 0; from < operations.length; from += 100) {
      const some = operations.slice(from, from + 100).map((each) => `{ ${each} }`);
      const answer = await this.ask(plain, `mutation { batch(input: { operations: [${some.join()}] }) { ids } }`);
      ids.push(...(at(answer, 'batch', 'ids') as readonly string[]));
    }
    return ids;
  }

  /** The best first. Null: the property is not computed yet. */
  async ratedTools(): Promise<readonly RatedTool[] | null> {
    const tools =
      'tools(first: 1000, orderBy: { rating: DESC }) { nodes { rating n reviewsAggregate { count avg { stars } } } }';
    try {
      return at(
        await this.ask(rated, `query @read(consistency: LINEARIZABLE) { ${tools} }`),
        'tools',
        'nodes',
      ) as readonly RatedTool[];
    } catch (error) {
      if (String(error).includes('DATABASE_BEHIND')) return null;
      throw error;
    }
  }

  async expectTrueRatings(tools: number): Promise<void> {
    const found = await waitFor('the ratings', () => this.ratedTools(), boundMs);
    expect(found).toHaveLength(tools);
    expect(found.map(({ rating, n }) => [rating, n])).toEqual(
      found.map(({ reviewsAggregate: { avg, count } }) => [avg.stars, count]),
    );
    const ratings = found.map(({ rating }) => rating ?? 0);
    expect(ratings).toEqual(ratings.toSorted((left, right) => right - left));
  }
}

const times = (length: number, make: (nth: number) => string): string[] =>
  Array.from({ length }, (_, nth) => make(nth));
const review = (tool: string | undefined, nth: number): string =>
  `createReview: { tool: "${tool}", stars: ${1 + (nth % 5)} }`;

test('ratings are computed beside changes of their lists, and the next leader goes on', async () => {
  /** Called when the database has answered with a part of a list, before the leader gets it. */
  let onPart: ((isContinued: boolean) => Promise<void>) | null = null;
  const wrapStore = (store: GraphStore): GraphStore => {
    const read = store.read.bind(store);
    store.read = async (request) => {
      const answer = await read(request);
      const long = request.queries.find((query, nth) => query.kind === 'page' && isCut(answer.results[nth]));
      if (long?.kind === 'page') await onPart?.(long.after !== null);
      return answer;
    };
    return store;
  };
  const changing = await ChangingCluster.start(plain.declarations, { wrapStore, limits: { memoryIndexes: 0 } });
  const library = new Library(changing);
  const tools = await library.batch(times(250, () => 'createTool: {}'));
  const popular = tools[100];
  await library.batch(times(300, (nth) => review(tools[(nth * 7) % 200], nth)));
  const reviews = await library.batch(times(3_500, (nth) => review(popular, nth)));

  const parts: { readonly isContinued: boolean; readonly go: () => void }[] = [];
  onPart = (isContinued) => new Promise((go) => parts.push({ isContinued, go }));
  await changing.restartWith(rated.declarations, ['n1', 'n2']);
  expect(parts).toEqual([]);
  const restarted = changing.restartWith(rated.declarations, ['n3']);
  for (let turn = 0; turn < 3; turn++) {
    const part = await waitFor('a part of the long list', () => parts.shift() ?? null, boundMs);
    expect(part.isContinued).toBe(turn > 0);
    // These are before, within and after the part. The leader has them in memory, and the part lacks the changes.
    const some = reviews.filter((_, nth) => nth % 100 === turn);
    await library.batch([
      ...some.map((id, nth) =>
        nth % 2 === 0 ? `deleteReview: { id: "${id}" }` : `updateReview: { id: "${id}", stars: 9 }`,
      ),
      ...[popular, tools[0], tools[249]].map((tool) => review(tool, turn)),
    ]);
    if (turn === 2) {
      onPart = null;
      await restarted;
      const leader = await changing.cluster.leader();
      const stopped = changing.cluster.stopNode(leader.nodeId);
      part.go();
      await stopped;
    } else part.go();
  }
  await library.expectTrueRatings(tools.length);
});

function isCut(result: Awaited<ReturnType<GraphStore['read']>>['results'][number] | undefined): boolean {
  return result?.kind === 'page' && !result.complete;
}

test('ratings are computed again after a leader without them has changed reviews', async () => {
  const changing = await ChangingCluster.start(rated.declarations);
  const library = new Library(changing);
  const tools = await library.batch(times(3, () => 'createTool: {}'));
  const reviews = await library.batch(times(6, (nth) => review(tools[nth % 3], nth)));
  await library.expectTrueRatings(3);

  await changing.restartWith(plain.declarations);
  await library.batch([review(tools[1], 4), ...[0, 3].map((nth) => `deleteReview: { id: "${reviews[nth]}" }`)]);
  await changing.restartWith(rated.declarations);
  await library.expectTrueRatings(3);
});

test('reviews of the same tool share entries of the log', async () => {
  const changing = await ChangingCluster.start(rated.declarations);
  const library = new Library(changing);
  const [tool] = await library.batch(['createTool: {}']);
  await library.expectTrueRatings(1);
  const leader = await changing.cluster.leader();
  const execute = gatewayOf(leader, rated);
  const create = `mutation { createReview(input: { tool: "${tool}", stars: 4 }) { commit { index } } }`;
  const answers = await Promise.all(times(50, () => create).map((text) => execute(undefined, text)));
  expect(new Set(answers.map((answer) => JSON.stringify(answer.data))).size).toBeLessThan(25);
  for (const node of changing.cluster.running) {
    const { data } = await gatewayOf(node, rated)(
      undefined,
      `query @read(consistency: LINEARIZABLE) { tool(id: "${tool}") { n } }`,
    );
    expect(data).toEqual({ tool: { n: 50 } });
  }
});

test('the first query after a restart with a shortened log has the ratings', async () => {
  const changing = await ChangingCluster.start(rated.declarations, { limits: { retainedEntries: 10 } });
  const { cluster } = changing;
  const library = new Library(changing);
  const [tool] = await library.batch(['createTool: {}']);
  await library.expectTrueRatings(1);
  const recorded = (await cluster.leader()).health().appliedIndex;
  const isShortened = async (): Promise<boolean> => {
    await library.batch([review(tool, 3)]);
    return cluster.running.every((node) => node.report().firstIndex > recorded);
  };
  await waitFor('the logs to be shortened', isShortened, boundMs);
  await Promise.all(cluster.ids.map((id) => cluster.stopNode(id)));
  const restartAndAsk = async (id: string) =>
    gatewayOf(await cluster.startNode(id), rated)(undefined, `{ tool(id: "${tool}") { rating } }`);
  for (const answer of await Promise.all(cluster.ids.map(restartAndAsk)))
    expect(answer, String(answer.errors)).toMatchObject({ data: { tool: { rating: 4 } } });
});
