import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startPatiently } from './testing/start-patiently.ts';

test('traces follow the option env, and not the variables of the program', async () => {
  const received: object[] = [];
  const collector = createServer((request, response) => {
    const { url, headers } = request;
    void text(request).then((body) => {
      received.push({ url, ofGraph: headers['of-graph'], ofProgram: headers['of-program'], body });
      response.end('{}');
    });
  });
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    collector.close().closeAllConnections();
  });
  const origin = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`;
  vi.stubEnv('OTEL_EXPORTER_OTLP_TRACES_ENDPOINT', `${origin}/program`);
  vi.stubEnv('OTEL_EXPORTER_OTLP_TRACES_HEADERS', 'of-program=1');
  const env = {
    OTEL_EXPORTER_OTLP_ENDPOINT: origin,
    OTEL_EXPORTER_OTLP_HEADERS: 'of-graph=1',
    OTEL_SERVICE_NAME: 'shop',
  };
  const graph = await startPatiently({ memory: true, env });
  await graph.query('{ users { totalCount } }');
  await graph.stop();
  await expect
    .poll(() => received[0], { timeout: 20_000 })
    .toEqual({ url: '/v1/traces', ofGraph: '1', body: expect.stringContaining('"shop"') as unknown });
  expect(process.env['OTEL_EXPORTER_OTLP_TRACES_HEADERS']).toBe('of-program=1');
});
