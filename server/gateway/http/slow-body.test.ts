import { request } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { createLogger } from '#server/observability/logger.ts';
import { allowSlowBody, PublicPort } from './public-port.ts';

test('a body that may be slow outlasts the timeout of requests, but not its own', async () => {
  const log = createLogger({ level: 'silent', node: 'n1', cluster: 'test' });
  const timeouts = { headersTimeout: 0, requestTimeout: 0, connectionsCheckingInterval: 10 };
  const port: PublicPort = await PublicPort.open(
    { listen: { host: '127.0.0.1', port: 0 }, isShared: false, log, timeouts },
    {
      onUpgrade: () => undefined,
      onRequest: ({ request: received, response }) => {
        allowSlowBody(received, Number(received.headers['x-ms']));
        port.server.requestTimeout = 1;
        received.resume().on('end', () => response.end());
      },
    },
  );
  onTestFinished(() => void port.server.close());
  const send = (ms: number, { ends }: { readonly ends: boolean }) =>
    new Promise((resolve, reject) => {
      port.server.requestTimeout = 0;
      const options = { host: '127.0.0.1', port: port.number, method: 'POST', agent: false, headers: { 'x-ms': ms } };
      const sent = request(options, (answer) => resolve(answer.resume().statusCode)).on('error', reject);
      sent.write('begun');
      if (ends) port.server.once('clientError', () => sent.end());
    });
  expect(await send(600_000, { ends: true })).toBe(200);
  await expect(send(50, { ends: false })).rejects.toMatchObject({ code: 'ECONNRESET' });
});
