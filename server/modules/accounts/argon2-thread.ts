/** The thread that computes one hash where Node has no argon2 (`argon2.ts`). */
import { parentPort, workerData } from 'node:worker_threads';
import { argon2id } from 'hash-wasm';
import type { Argon2Input } from './argon2.ts';

const { memory, message, nonce, parallelism, passes, tagLength } = workerData as Argon2Input;
const tag = await argon2id({
  password: message,
  salt: nonce,
  memorySize: memory,
  iterations: passes,
  parallelism,
  hashLength: tagLength,
  outputType: 'binary',
});
parentPort?.postMessage(tag, []);
