// Goal: only an operator who asks gets plans, on every route, and no cache stands in for the execution. Method: a gateway over a node in memory,
// with the tokens of two people and an operator.
import { createClient } from 'graphql-ws';
import { describe, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { GraphError } from '#server/graph/errors.ts';
import { plansMax } from '../context/explain-lists.ts';
import { serveGateway, type Answered, type ServedGateway } from '../testing/served-gateway.ts';
import { credentials, servePeople, tokenOf } from '../testing/served-people.ts';

const query = '{ users { nodes { handle statuses { nodes { text } } } } }';
const extensions = { instaface: { plans: true } };
const [operator, person] = [tokenOf('root'), tokenOf('ada')];
const operatorAsPerson = `as:ada;by=${operator}`;

interface Sent {
  readonly query: string;
  readonly extensions?: Readonly<Record<string, unknown>>;
}

const bearer = (token: string) => ({ authorization: `Bearer ${token}` });

function socketOf({ port }: ServedGateway, token: string) {
  const url = `ws://127.0.0.1:${port}/graphql`;
  const client = createClient({ url, webSocketImpl: WebSocket, connectionParams: { token }, retryAttempts: 0 });
  onTestFinished(async () => client.dispose());
  return client;
}

async function overSocket(gateway: ServedGateway, token: string, sent: Sent): Promise<Answered> {
  const results = socketOf(gateway, token).iterate(sent);
  const { value } = await results.next();
  await results.return?.();
  return value;
}

const routes = {
  POST: async (gateway, token, sent) => (await gateway.post(sent.query, sent, bearer(token))).json(),
  async GET(gateway, token, sent) {
    const search = new URLSearchParams({ query: sent.query, extensions: JSON.stringify(sent.extensions ?? {}) });
    return (await gateway.fetch(`/graphql?${search.toString()}`, { headers: bearer(token) })).json();
  },
  async 'server-sent events'(gateway, token, sent) {
    const { text } = await gateway.post(sent.query, sent, { ...bearer(token), accept: 'text/event-stream' });
    return JSON.parse(/^data: (.+)$/m.exec(text)?.[1] ?? '');
  },
  WebSocket: overSocket,
  'a live query': (gateway, token, sent) => overSocket(gateway, token, { ...sent, query: `query @live ${sent.query}` }),
} satisfies Record<string, (gateway: ServedGateway, token: string, sent: Sent) => Promise<Answered>>;

describe.each(Object.entries(routes))('by %s', (_name, send) => {
  /** The third answer would come from the cache. */
  async function third(gateway: ServedGateway, token: string, sent: Sent) {
    for (let nth = 0; nth < 2; nth++) await send(gateway, token, sent);
    const answer = await send(gateway, token, sent);
    expect(answer.errors).toBeUndefined();
    return { data: answer.data, report: answer.extensions?.instaface };
  }

  test('an operator gets plans only by asking, and then never from the cache', async () => {
    const gateway = await servePeople();
    const plain = await third(gateway, operator, { query });
    expect(plain.report).not.toHaveProperty('plans');
    const asked = await third(gateway, operator, { query, extensions });
    expect(asked.data).toEqual(plain.data);
    expect(asked.report).toMatchObject({
      runs: 1,
      plans: [
        { field: 'users', times: 1, rules: [{ how: 'none' }] },
        { field: 'users.nodes.statuses', times: 2, rules: [{ how: 'none' }] },
      ],
    });
  });

  test('a person gets no plans, and an operator who views as that person does', async () => {
    const gateway = await servePeople();
    const own = await third(gateway, person, { query, extensions });
    expect(own.report).toMatchObject({ hidesFigures: true });
    expect(JSON.stringify(own.report)).not.toMatch(/plans|misses"/);
    const viewed = await third(gateway, operatorAsPerson, { query, extensions });
    expect(viewed.data).toEqual(own.data);
    expect(viewed.report).toMatchObject({ runs: 1, plans: [{ field: 'users' }, { times: 2 }] });
    expect(viewed.report).not.toHaveProperty('hidesFigures');
    expect((await send(gateway, person, { query, extensions })).extensions?.instaface).not.toHaveProperty('plans');
    expect((await third(gateway, operatorAsPerson, { query })).report).toMatchObject({ hidesFigures: true });
  });
});

test('a person cannot pass for an operator who views as a person', async () => {
  const gateway = await servePeople();
  for (const token of ['as:ada', `as:ada;by=${person}`, `as:ada;by=as:bob;by=${operator}`]) {
    const { status, text } = await gateway.post(query, { extensions }, bearer(token));
    expect([status, text.includes('plans')]).toEqual([401, false]);
  }
});

test('a live query with plans ends when its sender is no longer an operator', async () => {
  const gateway = await servePeople();
  const results = socketOf(gateway, operatorAsPerson).iterate({ query: `query @live ${query}`, extensions });
  expect((await results.next()).value).toHaveProperty('extensions.instaface.plans');
  gateway.renewCredentials(credentials({ ada: 'write', root: 'write' }));
  await expect(results.next()).rejects.toMatchObject({ code: 4403 });
});

test('it also ends if no rules tell an operator from other clients', async () => {
  const gateway = await serveGateway(credentials({ root: 'operate' }));
  onTestFinished(() => gateway.close());
  const results = socketOf(gateway, operator).iterate({ query: `query @live ${query}`, extensions });
  expect((await results.next()).value).toHaveProperty('extensions.instaface.plans');
  gateway.renewCredentials(credentials({ root: 'write' }));
  await expect(results.next()).rejects.toMatchObject({ code: 4403 });
});

test('an answer lists a bounded number of plans, and says how many it leaves out', async () => {
  const gateway = await servePeople();
  const reportFor = async (lists: number) => {
    const fields = Array.from({ length: lists }, (_, nth) => `u${nth}: users { totalCount }`);
    return (await routes.POST(gateway, operator, { query: `{ ${fields.join(' ')} }`, extensions })).extensions
      ?.instaface;
  };
  const [full, cut] = [await reportFor(plansMax), await reportFor(plansMax + 2)];
  expect(full).toHaveProperty('plans.length', plansMax);
  expect(full).not.toHaveProperty('plansLeftOut');
  expect(cut).toMatchObject({ plans: { length: plansMax }, plansLeftOut: 2 });
  const none = await routes.POST(gateway, operator, { query: '{ __typename }', extensions });
  expect(none).toHaveProperty('extensions.instaface.plans', []);
});

test('lists that wait beside each other keep their own sources, and the answer still has its misses', async () => {
  const gateway = await servePeople();
  gateway.service.forget();
  const lists = '{ users { nodes { ...Own } } }\nfragment Own on User { statuses { totalCount nodes { text } } }';
  const answer = await routes.POST(gateway, operator, { query: lists, extensions });
  const loaded = (detail: string) => [{ from: 'loaded', detail, times: 2 }];
  expect(answer.extensions?.instaface['plans']).toMatchObject([
    { field: 'users', line: 1, wanted: 'page', sources: [{ from: 'database', detail: 'this node has no indexes' }] },
    { field: 'User.statuses', line: 2, wanted: 'count', sources: loaded('the count is not in the cache') },
    { field: 'User.statuses', line: 2, wanted: 'page', sources: loaded('this part of the list is not in the cache') },
  ]);
  expect(answer).toHaveProperty('extensions.instaface.misses.0.field', 'users.nodes');
});

test('a plan says that its list has failed', async () => {
  const gateway = await servePeople();
  gateway.service.failing.openRead = new GraphError('NO_LEADER', 'there is no leader');
  const answer = await routes.POST(gateway, operator, { query, extensions });
  expect(answer.extensions?.instaface['plans']).toMatchObject([{ field: 'users', times: 1, failures: 1, sources: [] }]);
});

test('the option must be true or false', async () => {
  const gateway = await servePeople();
  const { errors } = await routes.POST(gateway, operator, { query, extensions: { instaface: { plans: 'yes' } } });
  expect(errors).toMatchObject([{ message: /plans must be true or false/, extensions: { code: 'BAD_INPUT' } }]);
});
