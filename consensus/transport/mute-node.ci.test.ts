import { randomBytes } from 'node:crypto';
import { createServer, type Socket } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { NodeId } from '../core/types.ts';
import { FrameReader, frameOf } from './frame.ts';
import { Handshake } from './handshake.ts';
import type { Address } from './sockets.ts';
import { isOpen, n1, n2, openTestLinks, until, untilOpen } from './testing/test-links.ts';

/** A node that completes the handshake and then stops reading, like one that is suspended or has lost its network. */
async function muteNode(self: NodeId): Promise<Address> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    const settings = { self, clusterId: 'cluster-a', secret: 'the secret' };
    const handshake = new Handshake({ ...settings, nonce: randomBytes(32), channelBinding: Buffer.alloc(0) }, null);
    const reader = new FrameReader({
      frameBytesMax: 4_096,
      onFrame: (frame) => {
        const step = handshake.receive(frame.kind, frame.bytes.subarray(frame.start, frame.end));
        const head = { channel: 'raft', correlation: 0 } as const;
        if (step.send !== undefined) socket.write(frameOf({ kind: step.send.kind, ...head }, step.send.body));
        if (step.peer === undefined) return;
        reader.stop();
        socket.pause();
      },
    });
    socket.on('data', (chunk: Buffer) => reader.push(chunk));
    socket.on('error', () => {});
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', () => resolve()));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the mute node has no port');
  return { host: '127.0.0.1', port: address.port };
}

/**
 * Excludes garbage that V8 has already freed. V8 frees array buffers on another thread, which can be delayed on a busy
 * machine.
 */
function arrayBufferBytes(): number {
  setFlagsFromString('--expose-gc');
  const collect: unknown = runInNewContext('gc');
  if (typeof collect === 'function') collect();
  return process.memoryUsage().arrayBuffers;
}

describe('a peer that does not read', () => {
  it('has its messages dropped at the limit instead of filling the memory', async () => {
    const frameBytes = 100_000;
    const sendBufferBytesMax = 1_000_000;
    const links = await openTestLinks(n1, {
      peers: new Map([[n2, await muteNode(n2)]]),
      // Missing answers to pings would end the connection on a slow machine.
      limits: { sendBufferBytesMax, pingIntervalMs: 60_000 },
    });
    await untilOpen(links, n2);
    const before = arrayBufferBytes();
    let taken = 0;
    let dropped = 0;
    for (let tick = 0; tick < 300; tick += 1) {
      for (let count = 0; count < 10; count += 1) {
        if (links.send(n2, 'raft', new Uint8Array(frameBytes))) taken += 1;
        else dropped += 1;
      }
      await new Promise((resolve) => setImmediate(resolve));
    }
    // On loopback the kernel buffers a few megabytes. 300 MB were sent.
    expect(taken * frameBytes).toBeLessThan(30_000_000);
    expect(dropped).toBeGreaterThan(2_000);
    await until(() => arrayBufferBytes() - before < 60_000_000, 'the dropped messages are not in memory');
    expect(isOpen(links, n2)).toBe(true);
  });

  it('is disconnected after too many pings without an answer', async () => {
    const gone: NodeId[] = [];
    const links = await openTestLinks(n1, {
      peers: new Map([[n2, await muteNode(n2)]]),
      limits: { pingIntervalMs: 20, silentPingsMax: 3 },
    });
    links.onClosed((peer) => gone.push(peer));
    await until(() => gone.includes(n2), 'the mute node was disconnected');
    expect(links.logged.some((line) => line.code === 'SILENT')).toBe(true);
  });
});
