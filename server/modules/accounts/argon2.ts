/** Computes argon2id hashes outside of the thread that asks. Node has the function from 24.7 on; before, a thread runs it as WebAssembly. */
import crypto from 'node:crypto';
import { on } from 'node:events';
import { extname } from 'node:path';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';

export interface Argon2Input {
  /** Not empty. */
  readonly message: Uint8Array;
  readonly nonce: Uint8Array;
  /** In KiB. */
  readonly memory: number;
  readonly passes: number;
  readonly parallelism: number;
  readonly tagLength: number;
}

/** A source file, or a compiled one if this file is compiled. */
const threadFile = new URL(`argon2-thread${extname(import.meta.url)}`, import.meta.url);

export function argon2id(input: Argon2Input): Promise<Buffer> {
  return typeof crypto.argon2 === 'function' ? promisify(crypto.argon2)('argon2id', input) : argon2idInThread(input);
}

/** Each hash has a thread of its own, which gives its memory back when it ends. */
export async function argon2idInThread(input: Argon2Input): Promise<Buffer> {
  const thread = new Worker(threadFile, { workerData: input, execArgv: [], name: 'argon2' });
  // With `--watch`, Node sends messages of its own.
  for await (const [tag] of on(thread, 'message', { close: ['exit'] }))
    if (tag instanceof Uint8Array) return Buffer.from(tag);
  throw new Error('the thread has ended without a hash');
}
