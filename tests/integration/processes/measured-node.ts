// A node alone in its process, which answers each message with the bytes that it holds after a garbage collection.
// Start it with `--expose-gc`. Its argument is the JSON of the options of `start()`.
import { setMaxIdleHTTPParsers } from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { getHeapSpaceStatistics } from 'node:v8';
import { start, type StartOptions } from '#server/embedded/start.ts';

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

// Node would keep up to 1,000 of them for later connections.
setMaxIdleHTTPParsers(1);
const graph = await start(JSON.parse(process.argv[2] ?? '{}') as StartOptions);
process.on('message', () => void heldBytes().then((bytes) => process.send?.(bytes)));
// The parent process may end first.
process.on('disconnect', () => process.exit(0));
process.send?.(graph.url);
