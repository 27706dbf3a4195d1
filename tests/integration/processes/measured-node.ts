// A node alone in its process, which answers each message with the bytes that it holds after a garbage collection.
// After the message `{ holdsFrom: 100 }`, its database answers no read with that many parameters.
// Start it with `--expose-gc`. Its argument is the JSON of the options of `start()`.
import { setMaxIdleHTTPParsers } from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { getHeapSpaceStatistics } from 'node:v8';
import { start, type StartOptions } from '#server/embedded/start.ts';
import { MemoryEngine } from '#server/store/sqlite/sqlite-engine.ts';

/** Objects, and the contents of buffers. Machine code is left out: it grows with what has run, whatever clients send. */
async function heldBytes(): Promise<number> {
  // Weak references and buffers are released a turn after a collection.
  for (let round = 0; round < 3; round++) {
    await nextTurn();
    globalThis.gc?.();
  }
  const spaces = getHeapSpaceStatistics().filter(({ space_name: name }) => !/code|trusted/.test(name));
  return spaces.reduce((sum, { space_used_size: used }) => sum + used, process.memoryUsage().external);
}

/** Says `holding` at once, and `held` at each such read. */
function holdReads(parametersMin: number): void {
  const read = Reflect.get(MemoryEngine.prototype, 'read');
  const held: unknown[] = [];
  MemoryEngine.prototype.read = function (reads) {
    if (reads.flat().flatMap(({ parameters }) => parameters).length < parametersMin) return read.call(this, reads);
    process.send?.('held');
    return new Promise((resolve) => held.push([reads, resolve]));
  };
  process.send?.('holding');
}

// Node would keep up to 1,000 of them for later connections.
setMaxIdleHTTPParsers(1);
const graph = await start(JSON.parse(process.argv[2] ?? '{}') as StartOptions);
process.on('message', (message: 'measure' | { readonly holdsFrom: number }) => {
  if (message === 'measure') void heldBytes().then((bytes) => process.send?.(bytes));
  else holdReads(message.holdsFrom);
});
// The parent process may end first.
process.on('disconnect', () => process.exit(0));
process.send?.(graph.url);
