import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { MemoryBudget } from '../memory/memory-budget.ts';
import { serveGateway } from '../testing/served-gateway.ts';
import { IdleConnections } from './idle-connections.ts';
import { headersMax } from './public-port.ts';

test('beyond the bound, the oldest connection is closed that no budget counts', () => {
  const connections = new IdleConnections(() => 3);
  const [busy, upgraded, idle] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const memory = new MemoryBudget(Infinity).open('ada');
  memory.resize('request', 1);
  for (const socket of [busy, upgraded, idle]) connections.add(socket);
  connections.onAdmitted(busy, memory);
  connections.remove(upgraded);
  const add = (count: number): boolean[] => {
    for (let nth = 0; nth < count; nth++) connections.add(new PassThrough());
    return [busy, upgraded, idle].map(({ destroyed }) => destroyed);
  };
  expect([add(1), add(1), add(9)]).toEqual([
    [false, false, false],
    [false, false, true],
    [false, false, true],
  ]);
  memory.release();
  expect(add(3)).toEqual([true, false, true]);
});

test('a request with too many headers is refused, and not served without some', async () => {
  const gateway = await serveGateway();
  onTestFinished(() => gateway.close());
  const statusWith = async (count: number): Promise<number> => {
    // The client adds `host` and `connection`.
    const headers = Object.fromEntries(Array.from({ length: count - 2 }, (_, nth) => [`x-${nth}`, '1']));
    return (await gateway.fetch('/health/live', { headers })).status;
  };
  expect(await Promise.all([headersMax, headersMax + 1, 1_000].map(statusWith))).toEqual([200, 431, 431]);
});
