import type { Writable } from 'node:stream';
import { gatheredTicks, type Payload } from './links.ts';
import { type FrameHead, encodeFrame } from './frame.ts';

/** Frames are collected in a buffer of this size, so that a thousand small messages need one write call. */
const slabBytes = 64 * 1024;

/**
 * `queued`: the frame will be sent in order. `full`: the buffer for this peer is full. `too-large`: the frame exceeds
 * the limit of every peer.
 */
export type WriteOutcome = 'queued' | 'full' | 'too-large';

/** Calls `flush` of every writer with new data, a few ticks of the event loop after the first data. */
export class FlushQueue {
  #writers: FrameWriter[] = [];

  add(writer: FrameWriter): void {
    if (this.#writers.push(writer) === 1) this.#flushAfter(gatheredTicks);
  }

  flush(): void {
    const writers = this.#writers;
    this.#writers = [];
    for (const writer of writers) writer.flush();
  }

  #flushAfter(ticks: number): void {
    setImmediate(() => (ticks === 1 ? this.flush() : this.#flushAfter(ticks - 1)));
  }
}

interface FrameWriterOptions {
  readonly socket: Writable;
  readonly queue: FlushQueue;
  readonly frameBytesMax: number;
  readonly sendBufferBytesMax: number;
}

/**
 * The sending half of one connection. It encodes and collects frames, and refuses them when too much data is waiting
 * for the peer.
 */
export class FrameWriter {
  readonly #options: FrameWriterOptions;
  /** Not shared with other writers, so `sendBufferBytesMax` covers all memory that a slow peer can hold. */
  #slab: Buffer = Buffer.alloc(0);
  #begin = 0;
  #end = 0;
  #inQueue = false;

  constructor(options: FrameWriterOptions) {
    this.#options = options;
  }

  write(head: FrameHead, payload: Payload): WriteOutcome {
    if (this.#waitingBytes() >= this.#options.sendBufferBytesMax) return 'full';
    const frame = encodeFrame(head, payload);
    return frame.length > this.#options.frameBytesMax ? 'too-large' : this.writeFrame(frame);
  }

  /** Queues a frame that is already encoded. The caller may reuse the buffer. */
  writeFrame(frame: Buffer): WriteOutcome {
    if (this.#waitingBytes() >= this.#options.sendBufferBytesMax) return 'full';
    this.#append(frame);
    return 'queued';
  }

  flush(): void {
    this.#inQueue = false;
    if (this.#begin === this.#end) return;
    const batch = this.#slab.subarray(this.#begin, this.#end);
    this.#begin = this.#end;
    if (this.#options.socket.writable) this.#options.socket.write(batch);
  }

  #waitingBytes(): number {
    return this.#options.socket.writableLength + this.#end - this.#begin;
  }

  #append(frame: Buffer): void {
    if (this.#end + frame.length > this.#slab.length) {
      this.flush();
      this.#slab = Buffer.allocUnsafeSlow(Math.max(slabBytes, frame.length));
      this.#begin = 0;
      this.#end = 0;
    }
    frame.copy(this.#slab, this.#end);
    this.#end += frame.length;
    if (this.#inQueue) return;
    this.#inQueue = true;
    this.#options.queue.add(this);
  }
}
