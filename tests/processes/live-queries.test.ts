// Goal: the last answer of a live query equals that of a new query, at every node, even if that node or the leader was killed. Method:
// clients of graphql-ws at each of three nodes, random changes of a small graph, and `kill -9`. LIVE_SEED repeats the changes.
import { createClient, type Client } from 'graphql-ws';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { RandomChanges, type Send } from '#server/gateway/testing/random-changes.ts';
import { drawer } from '#server/gateway/testing/answer-comparison.ts';
import { ask, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { waitFor } from '#tests/support/wait.ts';

const seed = Number(process.env['LIVE_SEED'] ?? Date.now() % 2 ** 31);
console.log(`LIVE_SEED=${seed}`);
const changesPerRound = 150;

const fields =
  'handle name friends(first: 3) { totalCount nodes { name } } statuses(first: 2) { nodes { text likedBy { totalCount } } }';
const queries = [
  ...['x', 'y', 'ab', 'x1'].map((handle) => `user(handle: "${handle}") { ${fields} }`),
  'users(first: 3) { totalCount nodes { name bio } }',
  'search(text: "x") { handle }',
  'mostConnected(first: 2) { name }',
];

let cluster: TestCluster;
const clients: Client[] = [];
beforeAll(async () => {
  cluster = await startSteadyCluster();
});
afterAll(async () => {
  for (const client of clients) await client.dispose();
  await cluster?.stop();
});

/** Follows the query at the node, like an app that connects again whenever its connection breaks. */
function follow(client: Client, query: string): { readonly last: () => unknown } {
  let last: unknown;
  const onData = { next: ({ data }: { readonly data?: unknown }) => void (last = data), complete: () => {} };
  client.subscribe({ query: `query @live { ${query} }` }, { ...onData, error: (error) => void (last = error) });
  return { last: () => last };
}

test('every client of a live query ends up with the current answer', async () => {
  const followed = cluster.nodes.flatMap(({ url }) => {
    const socketUrl = `${url.replace('http', 'ws')}/graphql`;
    const retry = { retryAttempts: 1_000, retryWait: () => new Promise<void>((resolve) => setTimeout(resolve, 100)) };
    const client = createClient({ url: socketUrl, webSocketImpl: WebSocket, shouldRetry: () => true, ...retry });
    clients.push(client);
    return queries.map((query) => ({ url, query, ...follow(client, query) }));
  });
  const draw = drawer(seed);
  const graph = new RandomChanges(draw);
  const send: Send = async (text, variables) => {
    const { data } = await ask(cluster.urls[draw(3)] ?? '', text, variables).catch(() => ({ data: null }));
    return (Object.values(data ?? {})[0] ?? null) as Awaited<ReturnType<Send>>;
  };
  const checkAnswers = async (): Promise<void> => {
    const headers = { 'instaface-at-least': String(graph.commit) };
    for (const { url, query, last } of followed) {
      const isPresent = async (): Promise<boolean> => {
        const { data } = await ask(url, `{ ${query} }`, {}, { headers });
        expect(last()).toEqual(data);
        return true;
      };
      await waitFor(`the live answer at ${url} to be that of ${query}`, isPresent, 30_000);
    }
  };
  const change = async (): Promise<void> => {
    for (let nth = 0; nth < changesPerRound; nth++) await graph.next(send);
  };
  await change();
  await checkAnswers();
  const leader = await cluster.leader();
  const changing = change();
  const killed = leader.kill();
  await changing;
  await killed;
  leader.start();
  await cluster.waitUntilReady();
  await change();
  await checkAnswers();
});
