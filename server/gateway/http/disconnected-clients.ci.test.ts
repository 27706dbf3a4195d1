// Goal: a client that disconnects before its answer is ready leaves nothing in memory. Thousands do so when they time out while a cluster
// has no leader. Method: count the responses that the process still holds after a garbage collection.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { request as httpRequest } from 'node:http';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, onTestFinished, test, vi } from 'vitest';
import { GraphError } from '#server/graph/errors.ts';
import { serveGateway } from '../testing/served-gateway.ts';

const clients = 20;
const waitBound = { timeout: 30_000 };
const query = 'mutation { createUser(input: { handle: "ada", name: "Ada" }) { commit { index } } }';

/** The responses that servers of this process begin until the test ends. */
function watchResponses(): readonly WeakRef<object>[] {
  const responses: WeakRef<object>[] = [];
  const note = (message: unknown): void => void responses.push(new WeakRef((message as { response: object }).response));
  subscribe('http.server.request.start', note);
  onTestFinished(() => void unsubscribe('http.server.request.start', note));
  return responses;
}

function countHeld(responses: readonly WeakRef<object>[]): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  return responses.filter((response) => response.deref() !== undefined).length;
}

test.each(['/graphql', '/graphql?'])('an answer that nobody waits for is not kept, at %s', async (path) => {
  const gateway = await serveGateway();
  onTestFinished(() => gateway.close());
  const failures: (() => void)[] = [];
  gateway.service.mutate = () =>
    new Promise((_resolve, reject) => {
      failures.push(() => reject(new GraphError('NO_LEADER', 'there is none')));
    });
  const responses = watchResponses();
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
  expect(countHeld(responses)).toBeGreaterThanOrEqual(clients);
  for (const fail of failures) fail();
  failures.length = 0;
  await vi.waitFor(() => expect(countHeld(responses)).toBeLessThan(clients / 4), waitBound);
});
