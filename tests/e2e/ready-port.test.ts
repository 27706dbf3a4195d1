// Goal: the nginx file of `init` leads to ready nodes, and sends no POST twice. Method: nginx in front of three gateways, each with a graph of
// its own in memory, which shows where each mutation has run.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { openPublicPort } from '#server/gateway/http-server.ts';
import { gatewayConfig, serveGateway } from '#server/gateway/testing/served-gateway.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { findNginx, type NginxProgram, startProxy } from '#tests/support/services/nginx.ts';
import { describeWithService } from '#tests/support/services/services.ts';

const patiently = { timeout: 30_000 };

describeWithService('the ready port behind nginx', findNginx(), (nginx: NginxProgram) => {
  async function serve() {
    const nodes = await Promise.all([startNode(), startNode(), startNode()]);
    const urls = { nodes: nodes.map(({ url }) => url), readyUrls: nodes.map(({ readyUrl }) => readyUrl) };
    const proxy = await startProxy(nginx, { ...urls, tls: false });
    onTestFinished(proxy.stop);
    const commits = () => nodes.map(({ service }) => service.state.appliedIndex);
    /** Which nodes take some of 30 mutations. */
    const used = async (): Promise<readonly boolean[]> => {
      const before = commits();
      for (let count = 0; count < 30; count += 1) expect(await mutate(proxy.url)).toBe(200);
      return commits().map((index, nth) => index !== before[nth]);
    };
    return { nodes, url: proxy.url, used, total: () => commits().reduce((sum: number, index) => sum + index, 0) };
  }

  test('only ready nodes get requests, unless none is ready', async () => {
    const { nodes, used } = await serve();
    expect(await used()).toEqual([true, true, true]);
    nodes[0].service.failing.ready = 'warming up';
    await expect.poll(used, patiently).toEqual([false, true, true]);
    for (const { service } of nodes) service.failing.ready = 'no leader is known';
    await expect.poll(used, patiently).toEqual([true, true, true]);
    delete nodes[0].service.failing.ready;
    await expect.poll(used, patiently).toEqual([true, false, false]);
  });

  test('each mutation runs once while nodes stop', async () => {
    const { nodes, url, total } = await serve();
    const [before, statuses, stopped] = [total(), new Array<number>(), new AbortController()];
    const clients = Array.from({ length: 16 }, async () => {
      while (!stopped.signal.aborted) statuses.push(await mutate(url));
    });
    await expect.poll(() => statuses.length, patiently).toBeGreaterThan(100);
    for (const node of nodes.slice(1)) await node.close();
    stopped.abort();
    await Promise.all(clients);
    expect(new Set(statuses)).toEqual(new Set([200]));
    expect(total() - before).toBe(statuses.length);
  });

  test('a POST whose node crashes goes to no other node', async () => {
    let received = 0;
    const crashing = createServer(({ socket }) => {
      received += 1;
      socket.destroy();
    });
    const [port] = await freePorts(1);
    await once(crashing.listen(port, '127.0.0.1'), 'listening');
    onTestFinished(() => void crashing.close());
    const proxy = await startProxy(nginx, { nodes: [`http://127.0.0.1:${port}`], tls: false });
    onTestFinished(proxy.stop);
    expect([await mutate(proxy.url), received]).toEqual([502, 1]);
  });

  test.each(['application/json', 'application/graphql-response+json'])(
    'a long answer in %s is compressed',
    async (accept) => {
      const { url } = await serve();
      const response = await fetch(`${url}/graphql?query={__schema{types{name}}}`, { headers: { accept } });
      expect(response.headers.get('content-encoding')).toBe('gzip');
      expect(await response.text()).toContain('PageInfo');
    },
  );

  test('the logs keep no signature, even if no node answers', async () => {
    const [port] = await freePorts(1);
    const proxy = await startProxy(nginx, { nodes: [`http://127.0.0.1:${port}`], tls: false });
    onTestFinished(proxy.stop);
    await fetch(`${proxy.url}/pictures/private?signature=secret`);
    await expect.poll(proxy.logs, patiently).toContain('/pictures/private" 502');
    expect(proxy.logs()).not.toContain('secret');
  });

  test('a node does not start if its ready port is taken', async () => {
    const { port: readyPort, log } = await startNode();
    const options = { config: { ...gatewayConfig, readyPort }, log, node: 'n2', waiting: () => ({ reason: '' }) };
    await expect(openPublicPort(options)).rejects.toMatchObject({ code: 'EADDRINUSE' });
  });
});

async function startNode() {
  const [readyPort] = await freePorts(1);
  const gateway = await serveGateway({ readyPort, trustedNetwork: true });
  onTestFinished(gateway.close);
  return { ...gateway, readyUrl: `http://127.0.0.1:${readyPort}` };
}

async function mutate(url: string): Promise<number> {
  const query = 'mutation ($handle: String!) { createUser(input: { handle: $handle, name: "Ada" }) { user { id } } }';
  const body = JSON.stringify({ query, variables: { handle: `u${randomUUID().slice(-12)}` } });
  const response = await fetch(`${url}/graphql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
  });
  await response.text();
  return response.status;
}
