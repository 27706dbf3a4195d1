import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { serveGateway } from '../testing/served-gateway.ts';
import { SlowConsumers, behindMsMax, takenBytes } from './slow-consumers.ts';

test('a consumer is cut off when it has taken nothing for long, and forgiven when it takes something', () => {
  let now = 0;
  const consumers = new SlowConsumers(() => now);
  const behind = new Set(['slow', 'slowish']);
  const cut: string[] = [];
  for (const name of ['slow', 'slowish', 'quick'])
    consumers.watch({ isBehind: () => behind.has(name), taken: () => 0, cutOff: () => cut.push(name) });
  consumers.sweep();
  now = behindMsMax - 1;
  behind.delete('slowish');
  consumers.sweep();
  expect(cut).toEqual([]);
  behind.add('slowish');
  now = behindMsMax;
  consumers.sweep();
  consumers.sweep();
  expect(cut).toEqual(['slow']);
});

test('one that left is not looked at any more', () => {
  let now = 0;
  const consumers = new SlowConsumers(() => now);
  const consumer = { isBehind: () => true, taken: () => 0, cutOff: () => expect.unreachable() };
  consumers.watch(consumer);
  consumers.sweep();
  consumers.forget(consumer);
  now = 2 * behindMsMax;
  consumers.sweep();
});

test('one that reads a large answer slowly gets the time that it needs', () => {
  let now = 0;
  let taken = 0;
  const consumers = new SlowConsumers(() => now);
  const cutOff = vi.fn();
  consumers.watch({ isBehind: () => true, taken: () => taken, cutOff });
  for (; taken < 10; taken += 1, now += behindMsMax) consumers.sweep();
  expect(cutOff).not.toHaveBeenCalled();
  consumers.sweep();
  now += behindMsMax;
  consumers.sweep();
  expect(cutOff).toHaveBeenCalledOnce();
});

test('what a client takes is counted before a large write is complete', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const reader = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [sender] = (await once(server, 'connection')) as [Socket];
  onTestFinished(() => {
    for (const socket of [reader, sender]) socket.destroy();
    server.close();
  });
  sender.on('error', () => {});
  const bytes = 64 * 1024 * 1024;
  sender.write(Buffer.alloc(bytes));
  const before = takenBytes(sender);
  reader.on('data', () => takenBytes(sender) > before && reader.pause());
  await expect.poll(() => reader.isPaused()).toBe(true);
  expect([sender.writableLength, takenBytes(sender) < bytes]).toEqual([bytes, true]);
});

test('who stops reading an answer over HTTP is disconnected', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const gateway = await serveGateway();
  onTestFinished(() => gateway.close());
  gateway.service.showCluster({ ...gateway.service.cluster, id: 'x'.repeat(24 * 1024 * 1024) });
  const client = connect(gateway.port, '127.0.0.1');
  client.on('error', () => {});
  client.write('GET /graphql?query={cluster{id}} HTTP/1.1\r\nhost: localhost\r\n\r\n');
  await once(client, 'readable');
  const warnings = (): readonly string[] =>
    gateway.log.lines.filter(({ level }) => level === 'warn').map(({ message }) => message);
  const cutOff = (): void => {
    vi.advanceTimersByTime(behindMsMax);
    expect(warnings()).toEqual(['a client that did not read its answer was disconnected']);
  };
  await vi.waitFor(cutOff, { timeout: 30_000 });
  // An empty line between two requests has no meaning. It cannot be written once the connection is closed.
  const disconnected = (): void => {
    client.write('\r\n');
    expect(client.destroyed).toBe(true);
  };
  await vi.waitFor(disconnected, { timeout: 30_000 });
});
