// Goal: the small server holds 700 visitors with 10 live queries each. A node that is full says so to its clients and
// to its operator, also from a gateway thread. Method: a node in a process of its own, behind a trusted proxy.
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { degradedIn, healthAt } from '#server/client/node-health.ts';
import { askForData, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';

async function nodeWith(env: Readonly<Record<string, string>>) {
  const cluster = await startSteadyCluster({
    nodes: 1,
    env: { INSTAFACE_TRUSTED_NETWORK: '1', INSTAFACE_TRUSTED_PROXIES: '127.0.0.1', ...env },
  });
  onTestFinished(() => cluster.stop());
  return cluster.leader();
}

/** Opens 10 live queries as the client library does, and leaves them open. Resolves to the first refusal, if there is one. */
async function visit(url: string, nth: number): Promise<string | undefined> {
  const headers = { 'x-forwarded-for': `198.51.${nth >> 8}.${nth & 255}` };
  const socket = new WebSocket(`${url}/graphql`, 'graphql-transport-ws', { headers });
  onTestFinished(() => socket.terminate());
  const ask = async (message: object): Promise<string> => {
    socket.send(JSON.stringify(message));
    return String((await once(socket, 'message'))[0]);
  };
  await once(socket, 'open');
  await ask({ type: 'connection_init', payload: {} });
  for (let id = 1; id <= 10; id++) {
    const query = `query Page${id}($first: Int) { statuses(first: $first) { nodes { id text author { name } } } }`;
    const extensions = { instaface: { live: true, atLeast: '1', fromCommit: '2' } };
    const answer = await ask({
      id: `${id}`,
      type: 'subscribe',
      payload: { query, variables: { first: 20 }, extensions },
    });
    if (answer.includes('"errors"') || answer.includes('"error"')) return answer;
  }
  return undefined;
}

test('the small server holds 700 visitors with 10 live queries each', async () => {
  const { url } = await nodeWith({
    INSTAFACE_MEMORY_BYTES: '384MiB',
    INSTAFACE_CACHE_BYTES_MAX: '64MiB',
    INSTAFACE_GATEWAY_THREADS: '0',
  });
  const operations = [
    { createUser: { handle: 'ada', name: 'Ada' } },
    ...Array.from({ length: 20 }, () => ({ createStatus: { author: '#0', text: 'Hello' } })),
  ];
  await askForData(
    url,
    'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }',
    { operations },
  );
  for (let nth = 0; nth < 700; nth++) expect(await visit(url, nth), `visitor ${nth}`).toBeUndefined();
});

test.each(['0', '1'])('a full node with %s gateway threads tells a newcomer and its operator', async (threads) => {
  const node = await nodeWith({ INSTAFACE_IN_FLIGHT_BYTES_MAX: '16MiB', INSTAFACE_GATEWAY_THREADS: threads });
  const degraded = async () => degradedIn(await healthAt(node.url, 30_000)).join();
  expect(await degraded()).toBe('');
  let refusal: string | undefined;
  for (let nth = 0; refusal === undefined && nth < 400; nth++) refusal = await visit(node.url, nth);
  expect(refusal).toMatch(/this node has no memory left.*"reason":"NODE_FULL"/);
  await expect.poll(degraded).toContain('INSTAFACE_IN_FLIGHT_BYTES_MAX');
  await expect.poll(() => node.lastLines(50)).toContain('has turned clients away');
});
