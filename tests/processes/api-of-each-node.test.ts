// Goal: every node, leader or not, behaves as GraphQL clients expect, also if its address has a query string. Method: real processes.
import { serverAudits } from 'graphql-http';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import {
  ask,
  askForData,
  startSteadyCluster,
  type Answer,
  type TestCluster,
} from '#tests/support/cluster/cluster-process.ts';
import { waitFor } from '#tests/support/wait.ts';

const ids = ['n1', 'n2', 'n3'];
const ways = { 'the plain address': '/graphql', 'the address with a query string': '/graphql?any=1' };
const eachNodeAndWay = ids.flatMap((id) => Object.entries(ways).map(([way, path]) => [id, way, path] as const));

let cluster: TestCluster;
beforeAll(async () => {
  // A restarted node reads the retained log into its memory. So none is retained here, and nothing is preloaded.
  cluster = await startSteadyCluster({
    nodes: ids.length,
    env: { INSTAFACE_RETAINED_ENTRIES: '0', INSTAFACE_PRELOAD_PERCENT: '0' },
  });
});
afterAll(() => cluster?.stop());

describe.each(eachNodeAndWay)('%s, %s', (id, way, path) => {
  const send = (query: string, variables: Readonly<Record<string, unknown>> = {}): Promise<Response> =>
    fetch(`${cluster.node(id).url}${path}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ query, variables }),
    });

  test('passes every audit of GraphQL over HTTP', async () => {
    const url = `${cluster.node(id).url}${path}`;
    const failed: string[] = [];
    const audits = serverAudits({ url, fetchFn: fetch });
    for (const audit of audits) {
      const result = await audit.fn();
      if (result.status !== 'ok') failed.push(`${result.status} ${result.name}: ${result.reason}`);
    }
    expect(audits.length).toBeGreaterThan(50);
    expect(failed).toEqual([]);
  });

  test.each(['first', 'last'])(
    'if the %s of two mutations fails, the other one still returns its commit',
    async (which) => {
      const handle = `${id}.${way.replaceAll(' ', '.')}.${which}`;
      const failing = `failing: createUser(input: { handle: "taken", name: "T" }) { user { id } commit { index } }`;
      const other = `other: createUser(input: { handle: "${handle}", name: "O" }) { user { id handle } commit { index leader } }`;
      const leader = await cluster.leader();
      await ask(leader.url, 'mutation { createUser(input: { handle: "taken", name: "T" }) { commit { index } } }');

      const response = await send(`mutation { ${which === 'first' ? `${failing} ${other}` : `${other} ${failing}`} }`);
      const { data, errors } = (await response.json()) as Answer<TwoMutations>;

      expect(response.status).toBe(200);
      expect(errors?.map(({ path: at, extensions }) => [at, extensions?.['code']])).toEqual([
        [['failing'], 'CONFLICT'],
      ]);
      expect(data).toEqual({
        failing: null,
        other: {
          user: { id: expect.any(String), handle },
          commit: { index: expect.any(String), leader: leader.options.id },
        },
      });
      const atLeast = data?.other?.commit.index ?? '';
      for (const node of cluster.nodes) {
        const query = `query ($handle: String) @read(atLeast: "${atLeast}") { user(handle: $handle) { id } }`;
        expect(await askForData(node.url, query, { handle })).toEqual({ user: { id: data?.other?.user.id } });
      }
    },
  );
});

interface TwoMutations {
  readonly failing: null;
  readonly other: { readonly user: { readonly id: string }; readonly commit: { readonly index: string } } | null;
}

test.each(Object.entries(ways))(
  'a cut-off node returns the 19 of 20 friends that it has in memory, by %s',
  async (_way, path) => {
    const leader = await cluster.leader();
    const names = Array.from({ length: 20 }, (_, nth) => `friend.${nth}`);
    const users = ['middle', ...names].map((name) => ({
      createEntity: { type: 'User', properties: { name, handle: `${name}${path.length}` } },
    }));
    const friendships = names.map((_, nth) => ({
      addAssociation: { from: '#0', type: 'friend', to: `#${nth + 1}` },
    }));
    const { batch } = await askForData<{ batch: { ids: readonly (string | null)[]; commit: { index: string } } }>(
      leader.url,
      'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids commit { index } } }',
      { operations: [...users, ...friendships] },
    );
    // The associations of a batch have no ids.
    const [middle, ...friends] = batch.ids.filter((id) => id !== null);
    const missing = friends[7];
    const [node] = await cluster.followers();
    if (!node || missing === undefined) throw new Error('a follower and twenty friends are needed');
    await waitFor(
      'the log of the follower to begin after them',
      async () => {
        await ask(leader.url, 'mutation { createUser(input: { handle: "next", name: "N" }) { commit { index } } }');
        type Cluster = { cluster: { nodes: readonly { id: string; firstIndex: string }[] } };
        const seen = await askForData<Cluster>(leader.url, '{ cluster { nodes { id firstIndex } } }');
        const its = seen.cluster.nodes.find(({ id }) => id === node.options.id);
        return Number(its?.firstIndex) > Number(batch.commit.index);
      },
      30_000,
    );
    // Its memory is empty after the start, and then holds what clients requested.
    await node.stop(10_000);
    node.start();
    await cluster.waitUntilReady();
    const warm = `query ($middle: ID, $ids: [ID!]!) @read(atLeast: "${batch.commit.index}") {
    user(id: $middle) { friends(first: 20) { edges { cursor } } } nodes(ids: $ids) { id ... on User { name } } }`;
    await askForData(node.url, warm, { middle, ids: friends.filter((id) => id !== missing) });
    const plug = (plugged: boolean): Promise<unknown> =>
      askForData(
        node.url,
        'mutation ($id: ID!, $plugged: Boolean!) { setPlugged(node: $id, plugged: $plugged) { plugged } }',
        {
          id: node.options.id,
          plugged,
        },
      );
    onTestFinished(async () => {
      await plug(true);
      await cluster.waitUntilReady();
    });
    await plug(false);
    await waitFor('the node to know no leader', async () => (await node.health(1_000))?.['leader'] === null);

    const response = await fetch(`${node.url}${path}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({
        query:
          'query ($id: ID) @read(consistency: LOCAL) { user(id: $id) { friends(first: 20) { nodes { id name } } } }',
        variables: { id: middle },
      }),
    });
    const { data, errors } = (await response.json()) as Answer<{ user: { friends: { nodes: readonly unknown[] } } }>;

    const nodes = data?.user.friends.nodes ?? [];
    const expected = friends.map((id, nth) => (id === missing ? null : { id, name: names[nth] }));
    expect(nodes).toHaveLength(20);
    expect(nodes).toEqual(expect.arrayContaining(expected));
    const nth = nodes.indexOf(null);
    expect(errors?.map(({ path: at, extensions }) => [at, extensions?.['code']])).toEqual([
      [['user', 'friends', 'nodes', nth], 'NO_LEADER'],
    ]);
  },
);
