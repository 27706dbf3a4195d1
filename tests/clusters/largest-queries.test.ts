/**
 * Goal: no query that the limits allow stops a node or blocks it. Method: the largest query for each field of the schema, at a node with an
 * empty cache, with and without its database, over each protocol. While the query runs, `/health/live` must be answered.
 */
import { createClient as createEvents } from 'graphql-sse';
import { createClient } from 'graphql-ws';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { GraphError } from '#server/graph/errors.ts';
import { largestQueries } from '#server/gateway/testing/largest-queries.ts';
import { gatewayConfig, serveGateway, type ServedGateway } from '#server/gateway/testing/served-gateway.ts';
import { schema } from '#server/gateway/testing/test-gateway.ts';

const { queryDepthMax, operationCostMax } = gatewayConfig.limits;
const queries = largestQueries(schema, { depthMax: queryDepthMax, costMax: operationCostMax });
const people = 24;
const errorBytesMax = 1024 * 1024;
/** CPU time, since the machine may be busy with other things. */
const healthMsMax = 1_000;

let gateway: ServedGateway;
let ids: readonly string[];

/** Everybody is a friend of everybody, and likes every status. So each level of a query has many times as many objects as the one above. */
beforeAll(async () => {
  gateway = await serveGateway({ limits: { ...gatewayConfig.limits, requestBodyBytesMax: 4 * 1024 * 1024 } });
  const all = Array.from({ length: people }, (_, nth) => nth);
  const add = (from: number, type: string, to: number) => ({
    addAssociation: { from: `#${from}`, type, to: `#${to}` },
  });
  const operations = [
    ...all.map((nth) => ({ createEntity: { type: 'User', properties: { handle: `p${nth}`, name: `Person ${nth}` } } })),
    ...all.map((nth) => ({ createEntity: { type: 'Status', properties: { text: `Status ${nth}` } } })),
    ...all.map((nth) => add(nth, 'posted', people + nth)),
    ...all.flatMap((nth) => all.slice(nth + 1).map((other) => add(nth, 'friend', other))),
    ...all.flatMap((nth) => all.map((other) => add(nth, 'likes', people + other))),
  ];
  const mutation = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  const { data, errors } = (await gateway.post(mutation, { variables: { operations } })).json();
  expect(errors).toBeUndefined();
  ids = (data as { readonly batch: { readonly ids: readonly string[] } }).batch.ids;
});
afterAll(() => gateway.close());

type Result = Readonly<Record<string, unknown>>;
type Variables = Readonly<Record<string, unknown>>;

/** The query is sent in one of these ways. The answer may have several parts. */
const ways: readonly ((query: string, variables: Variables) => Promise<readonly Result[]>)[] = [
  async (query, variables) => [{ ...(await gateway.post(query, { variables })).json() }],
  async (query, variables) => {
    const client = createEvents({ url: `${gateway.url}/graphql`, singleConnection: false });
    return whole(client.iterate({ query, variables }));
  },
  async (query, variables) => {
    const url = `${gateway.url.replace('http', 'ws')}/graphql`;
    const client = createClient({ url, webSocketImpl: WebSocket, retryAttempts: 0 });
    const parts = await whole(client.iterate({ query: deferred(query), variables }));
    await client.dispose();
    return parts;
  },
];

async function whole(results: AsyncIterable<unknown>): Promise<readonly Result[]> {
  const parts: Result[] = [];
  for await (const part of results) parts.push(part as Result);
  return parts;
}

/** Defers everything but the `__typename` at the end. */
function deferred(query: string): string {
  return query.replace('{', '{ ... @defer {').replace(/__typename\s*\}\s*$/, '} __typename }');
}

/** The longest that `/health/live` waits until `done` settles, in milliseconds of this process. */
async function longestWaitMs(done: Promise<unknown>): Promise<number> {
  const over = new AbortController();
  const end = (): void => over.abort();
  done.then(end, end);
  let longest = 0;
  while (!over.signal.aborted) {
    const before = process.cpuUsage();
    expect((await gateway.fetch('/health/live')).status).toBe(200);
    const { user, system } = process.cpuUsage(before);
    longest = Math.max(longest, (user + system) / 1_000);
  }
  return longest;
}

test('there is a query for all parts of the graph', () => {
  const fields = queries.map(({ field }) => field);
  expect(fields).toEqual(
    expect.arrayContaining(['Query.user', 'User.friends', 'Status.likedBy', 'Query.associations']),
  );
});

describe.each([
  ['that has its database', Number.POSITIVE_INFINITY],
  ['whose database stops answering', 6],
  ['without its database', 0],
])('a node %s lives, and has time for others, while it answers the largest query', (_how, fillsMax) => {
  beforeEach(() => {
    let fills = 0;
    gateway.service.forget();
    gateway.service.state.beforeFill = () => {
      if (++fills > fillsMax) throw new GraphError('DATABASE_UNAVAILABLE', 'the database is away');
    };
  });

  test.each(queries.map((query, nth) => ({ ...query, nth })))('for $field', async ({ text, nth }) => {
    const [one, other, present] = ids;
    const given = Object.entries({ one, other, present }).filter(([name]) => text.includes(`$${name}`));
    const answered = (ways[nth % ways.length] ?? expect.fail())(text, Object.fromEntries(given));
    expect(await longestWaitMs(answered)).toBeLessThan(healthMsMax);
    const parts = await answered;
    const pieces = parts.flatMap((part) => [part, ...(Array.isArray(part['incremental']) ? part['incremental'] : [])]);
    const errors = pieces.map(({ errors: own = [] }: Result) => own);
    expect(JSON.stringify(errors).length).toBeLessThan(errorBytesMax);
    expect(parts.some(({ data }) => data !== undefined)).toBe(true);
  });
});
