import { fork } from 'node:child_process';
import { once } from 'node:events';
import { WebSocket } from 'ws';
import { elapse } from '#tests/support/elapse.ts';
import { quantile } from '#tests/support/load/statistics.ts';

/**
 * The 99th percentile in milliseconds from sending to the receipt by each watcher, through a process that only forwards
 * data.
 */
export async function echoP99(options: {
  readonly watchers: number;
  readonly bytes: number;
  readonly perSecond: number;
  readonly seconds: number;
}): Promise<number> {
  const child = fork(new URL('web-socket-echo.ts', import.meta.url));
  try {
    const [port] = (await once(child, 'message')) as [number];
    const sockets = await Promise.all(
      Array.from({ length: options.watchers + 1 }, async () => {
        const socket = new WebSocket(`ws://127.0.0.1:${port}`);
        await once(socket, 'open');
        return socket;
      }),
    );
    const latenciesMs: number[] = [];
    for (const socket of sockets)
      socket.on('message', (data: Buffer) => {
        const { sentAtMs } = JSON.parse(data.toString()) as { readonly sentAtMs: number };
        latenciesMs.push(performance.now() - sentAtMs);
      });
    const [sender] = sockets;
    const fill = 'x'.repeat(Math.max(0, options.bytes - JSON.stringify({ sentAtMs: 100_000.123, fill: '' }).length));
    let due = 0;
    let last = performance.now();
    const pace = setInterval(() => {
      const now = performance.now();
      due += ((now - last) / 1_000) * options.perSecond;
      last = now;
      for (; due >= 1; due -= 1) sender?.send(JSON.stringify({ sentAtMs: performance.now(), fill }));
    }, 1);
    await elapse(options.seconds * 1_000);
    clearInterval(pace);
    for (const socket of sockets) socket.terminate();
    return quantile(latenciesMs, 0.99);
  } finally {
    child.disconnect();
  }
}
