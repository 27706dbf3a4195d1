// Loaded into a server before its program (`--import`). Answers `allocatedBytesOf`.
import { createServer } from 'node:net';
import { isMainThread } from 'node:worker_threads';
import { allocatedBytes, allocationSocketOf } from './allocation.ts';

if (isMainThread)
  createServer((socket) => socket.end(String(allocatedBytes())))
    .listen(allocationSocketOf(process.pid))
    .unref();
