/**
 * Gives a thread its own descriptors for listening sockets of another thread. Node has no `dup`, so a process that ends at once sends them back.
 * `postMessage` can move a server, but its descriptor is then inherited by every later child process, which keeps the port open after the node.
 */
import { spawn } from 'node:child_process';
import type { Server } from 'node:net';

/** After standard input, output, error and the channel. */
const firstDescriptor = 4;
const copyMsMax = 30_000;

/** It accepts no connection, since it only wraps the descriptors. */
const program = `
  const { Socket } = require('node:net');
  for (let nth = 0; nth < Number(process.argv[1]); nth++)
    process.send(nth, new Socket({ fd: ${firstDescriptor} + nth, readable: false, writable: false })._handle);
  process.on('message', () => process.exit());`;

/** The descriptor of a server that listens. Node has no public way to it. */
export function descriptorOf(server: Server): number {
  return (server as Server & { readonly _handle: { readonly fd: number } })._handle.fd;
}

/** Calls `take` with a handle for `Server.listen` for each descriptor, and its position. The descriptors must stay open until this resolves. */
export function copyListeners(descriptors: readonly number[], take: (handle: unknown, nth: number) => void) {
  return new Promise<void>((resolve, reject) => {
    const child = spawn(process.execPath, ['--eval', program, String(descriptors.length)], {
      stdio: ['ignore', 'ignore', 'ignore', 'ipc', ...descriptors],
      env: {},
      timeout: copyMsMax,
    });
    let taken = 0;
    child.on('message', (nth, handle) => {
      take(handle, Number(nth));
      if (++taken === descriptors.length) child.send('done');
    });
    child.on('error', reject);
    child.on('exit', () => (taken === descriptors.length ? resolve() : reject(new Error('a listener was not copied'))));
  });
}
