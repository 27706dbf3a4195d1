// Goal: a client that disconnects before its answer is ready leaves nothing in memory. Thousands do so when they time out while a cluster
// has no leader. Method: count the responses that the process still holds after a garbage collection.
import { request as httpRequest, ServerResponse } from 'node:http';
import { queryObjects } from 'node:v8';
import { expect, onTestFinished, test, vi } from 'vitest';
import { GraphError } from '#server/graph/errors.ts';
import { serveGateway } from '../testing/served-gateway.ts';

const clients = 20;
const waitBound = { timeout: 30_000 };
const query = 'mutation { createUser(input: { handle: "ada", name: "Ada" }) { commit { index } } }';

test.each(['/graphql', '/graphql?'])('an answer that nobody waits for is not kept, at %s', async (path) => {
  const gateway = await serveGateway();
  onTestFinished(() => gateway.close());
  const failures: (() => void)[] = [];
  gateway.service.mutate = () =>
    new Promise((_resolve, reject) => {
      failures.push(() => reject(new GraphError('NO_LEADER', 'there is none')));
    });
  const before = queryObjects(ServerResponse, { format: 'count' });
  for (let nth = 0; nth < clients; nth += 1) {
    const headers = { 'content-type': 'application/json', accept: 'application/json' };
    const asked = httpRequest({ port: gateway.port, host: '127.0.0.1', path, method: 'POST', headers, agent: false });
    asked.on('error', () => {});
    asked.end(JSON.stringify({ query }));
    await vi.waitFor(() => expect(failures.length).toBe(nth + 1), waitBound);
    const closed = new Promise((resolve) => asked.once('close', resolve));
    asked.destroy();
    await closed;
  }
  // Once these requests are answered, the node has noticed that the clients have disconnected.
  for (const path of ['/health/live', '/health/live']) expect((await gateway.fetch(path)).status).toBe(200);
  for (const fail of failures) fail();
  failures.length = 0;
  await vi.waitFor(
    () => expect(queryObjects(ServerResponse, { format: 'count' }) - before).toBeLessThan(clients / 4),
    waitBound,
  );
});
