// Goal: a client of one node receives the events of another node that is cut off from the rest. Method: real processes, GraphQL over
// WebSocket.
import { createClient } from 'graphql-ws';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { askForData, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { waitFor } from '#tests/support/wait.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startSteadyCluster();
});
afterAll(() => cluster?.stop());

interface SentEvent {
  readonly source: string;
  readonly sequence: string;
  readonly previous: string | null;
  readonly role?: string;
  readonly to?: string;
  readonly connected?: boolean;
  readonly granted?: boolean;
}

const subscription = `subscription { clusterEvents(kinds: [ROLE, VOTE, LINK], after: []) {
  source incarnation sequence previous term ... on RoleEvent { role } ... on VoteEvent { granted } ... on LinkEvent { to connected } } }`;

/** Collects the events that a node delivers. */
function watch(url: string): readonly SentEvent[] {
  const received: SentEvent[] = [];
  const client = createClient({
    url: `${url.replace('http', 'ws')}/graphql`,
    webSocketImpl: WebSocket,
    retryAttempts: 0,
  });
  onTestFinished(() => client.dispose());
  client.subscribe<{ clusterEvents: SentEvent }>(
    { query: subscription },
    {
      next: ({ data }) => {
        if (data) received.push(data.clusterEvents);
      },
      error: (error) =>
        void received.push({ source: `failed: ${JSON.stringify(error)}`, sequence: '0', previous: null }),
      complete: () => undefined,
    },
  );
  return received;
}

test('clients of every node see a leader unplugged and replaced, in the same order and without gaps', async () => {
  const leader = await cluster.leader();
  const former = leader.options.id;
  const stories = cluster.urls.map(watch);
  const setPlugged = 'mutation ($node: ID!, $plugged: Boolean!) { setPlugged(node: $node, plugged: $plugged) { id } }';
  await askForData(leader.url, setPlugged, { node: former, plugged: false });
  const isUnplugged = ({ source, to, connected }: SentEvent): boolean =>
    source === former && to === former && connected === false;
  const isNextLeader = ({ source, role }: SentEvent): boolean => source !== former && role === 'LEADER';
  await waitFor(
    'everybody to hear of it',
    () =>
      stories.every(
        (received) => received.some(isUnplugged) && received.slice(received.findIndex(isUnplugged)).some(isNextLeader),
      ),
    20_000,
  );
  for (const received of stories) {
    const last = new Map<string, string>();
    for (const { source, sequence, previous } of received) {
      expect([source, previous]).toEqual([source, last.get(source) ?? null]);
      expect(Number(sequence)).toBeGreaterThan(Number(previous));
      last.set(source, sequence);
    }
    expect([...last.keys()].sort()).toEqual(['n1', 'n2', 'n3']);
  }
  // All nodes report the same events of each source, as far as each has reported any.
  for (const { options } of cluster.nodes) {
    const [first = [], ...others] = stories.map((received) => received.filter(({ source }) => source === options.id));
    for (const other of others) {
      const length = Math.min(first.length, other.length);
      expect(other.slice(0, length)).toEqual(first.slice(0, length));
    }
  }
  await askForData(leader.url, setPlugged, { node: former, plugged: true });
});
