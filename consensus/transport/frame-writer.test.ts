import { Writable } from 'node:stream';
import { expect, it } from 'vitest';
import { FrameReader, decodePayload, type Frame } from './frame.ts';
import { FlushQueue, FrameWriter } from './frame-writer.ts';

const head = { kind: 'message', channel: 'raft', correlation: 0 } as const;
const frameBytesMax = 1_000_000;

/**
 * Keeps the buffers that it was given, without reading them, until `takeAll` is called. A socket does the same if its
 * peer does not read.
 */
class HoldingSocket extends Writable {
  readonly #taken: Buffer[] = [];
  #take: (() => void) | null = null;
  #isOpen = false;

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#take = () => {
      this.#taken.push(Buffer.from(chunk));
      done();
    };
    if (this.#isOpen) this.#take();
  }

  async takeAll(): Promise<Buffer> {
    this.#isOpen = true;
    this.#take?.();
    await new Promise<void>((resolve) => this.end(resolve));
    return Buffer.concat(this.#taken);
  }
}

function writerTo(socket: Writable, sendBufferBytesMax = 100_000_000) {
  const queue = new FlushQueue();
  return { queue, writer: new FrameWriter({ socket, queue, frameBytesMax, sendBufferBytesMax }) };
}

it('data that a slow peer has not read yet is not changed by later writes', async () => {
  const socket = new HoldingSocket();
  const { queue, writer } = writerTo(socket);
  const sent: string[] = [];
  // Frames within one tick, over several ticks, and larger than the buffer for one tick.
  for (let tick = 0; tick < 200; tick++) {
    for (let frame = 0; frame < tick % 4; frame++) {
      const text = `${tick}/${frame} `.repeat(tick % 50 === 7 ? 20_000 : 1 + ((tick * 7) % 300));
      expect(writer.write(head, text)).toBe('queued');
      sent.push(text);
    }
    queue.flush();
  }
  const received: unknown[] = [];
  const reader = new FrameReader({ frameBytesMax, onFrame: (frame: Frame) => received.push(decodePayload(frame)) });
  reader.push(await socket.takeAll());
  expect(received).toEqual(sent);
});

it('data for a slow peer is bounded, whether it waits in the writer or in the socket', () => {
  const { queue, writer } = writerTo(new HoldingSocket(), 10_000);
  const body = new Uint8Array(4_000);
  const outcomes = [0, 1, 2, 3].map(() => {
    const outcome = writer.write(head, body);
    queue.flush();
    return outcome;
  });
  expect(outcomes).toEqual(['queued', 'queued', 'queued', 'full']);
  const gathered = writerTo(new HoldingSocket(), 10_000).writer;
  expect([0, 1, 2, 3].map(() => gathered.write(head, body))).toEqual(outcomes);
});
