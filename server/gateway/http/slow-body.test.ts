import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createLogger } from '#server/observability/logger.ts';
import { allowSlowBody, bodyPaceMin, PublicPort } from './public-port.ts';

test.each([
  ['ends', 200],
  ['stalls', 408],
])('a slow body outlasts the timeout of requests, and if it then %s, it gets %i', async (end, status) => {
  const log = createLogger({ level: 'silent', node: 'n1', cluster: 'test' });
  const timeouts = { headersTimeout: 0, requestTimeout: 0, connectionsCheckingInterval: 10 };
  const arrived = Promise.withResolvers<IncomingMessage>();
  const port: PublicPort = await PublicPort.open(
    { listen: { host: '127.0.0.1', port: 0 }, isShared: false, log, timeouts },
    {
      onUpgrade: () => undefined,
      onRequest: (exchange) => {
        allowSlowBody(exchange);
        port.server.requestTimeout = 1;
        arrived.resolve(exchange.request.resume().on('end', () => exchange.response.end()));
      },
    },
  );
  onTestFinished(() => port.close());
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const sent = request({ host: '127.0.0.1', port: port.number, method: 'POST', agent: false });
  const answered = once(sent, 'response');
  sent.write('begun');
  const [received] = await Promise.all([arrived.promise, once(port.server, 'clientError')]);
  const sendAndWait = async (bytes: number): Promise<void> => {
    sent.write(Buffer.alloc(bytes));
    await once(received, 'data');
    vi.advanceTimersByTime(bodyPaceMin.withinMs / 2);
  };
  for (let round = 0; round < 100; round++) await sendAndWait(bodyPaceMin.bytes);
  if (end === 'ends') sent.end();
  else for (let round = 0; round < 2; round++) await sendAndWait(1);
  expect(await answered).toMatchObject([{ statusCode: status }]);
});
