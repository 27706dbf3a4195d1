import { createConnection, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { Address } from './sockets.ts';
import { n1, n2, openTestLinks, until, untilOpen } from './testing/test-links.ts';

const tickMs = 5;

/** A proxy that forwards data to the address at a steady slow rate, and data from it without delay. */
async function slowProxy(to: Address, bytesPerTick: number): Promise<Address> {
  const server = createServer((near) => {
    const far = createConnection(to);
    const timer = setInterval(() => {
      const chunk: unknown = near.read(Math.min(bytesPerTick, near.readableLength));
      if (chunk instanceof Uint8Array) far.write(chunk);
    }, tickMs);
    // Without this listener the socket reads no data until `read` is called.
    near.on('readable', () => {});
    far.pipe(near);
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      socket.on('error', () => {});
      socket.on('close', () => {
        clearInterval(timer);
        other.destroy();
      });
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', () => resolve()));
  onTestFinished(() => void server.close());
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the proxy has no port');
  return { host: '127.0.0.1', port: address.port };
}

it.each([
  ['one frame', 1, 400_000],
  ['many frames', 40, 10_000],
])(
  'data that takes longer than the ping timeout arrives, and the connection stays open: %s',
  async (_what, count, length) => {
    const limits = { pingIntervalMs: 50, silentPingsMax: 3 };
    const b = await openTestLinks(n2, { limits });
    let arrived = 0;
    b.onMessage('raft', () => (arrived += 1));
    const a = await openTestLinks(n1, { limits, peers: new Map([[n2, await slowProxy(b.address(), 2_000)]]) });
    await untilOpen(a, n2);
    // Takes 200 ticks, which is one second.
    for (let sent = 0; sent < count; sent++) a.send(n2, 'raft', new Uint8Array(length));
    const isGivenUp = (): boolean => [a, b].some(({ logged }) => logged.some(({ code }) => code === 'SILENT'));
    await until(() => arrived === count || isGivenUp(), 'everything arrived or a connection was closed');
    expect(arrived).toBe(count);
  },
);
