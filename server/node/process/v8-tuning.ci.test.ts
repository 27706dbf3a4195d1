import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

/** Runs one long query and then many short ones, and returns by how many MiB the short ones have grown the old generation. */
function oldGarbageMib(tuning: string): number {
  const program = `
    import { getHeapSpaceStatistics } from 'node:v8';
    import { allocateYoung } from ${JSON.stringify(import.meta.resolve('./v8-tuning.ts'))};
    ${tuning};
    const oldBytes = () => getHeapSpaceStatistics().find((each) => each.space_name === 'old_space').space_used_size;
    const entries = (length) => Array.from({ length }, (_, to) => ({ to, from: length }));
    const long = entries(2_000_000);
    for (let nth = 0; nth < 2; nth++) gc({ type: 'minor' });
    const before = oldBytes();
    for (let nth = 0; nth < 10_000; nth++) globalThis.short = entries(100);
    console.log((oldBytes() - before) / 2 ** 20, long.length);`;
  const flags = [
    '--expose-gc',
    '--min-semi-space-size=16',
    '--max-semi-space-size=16',
    '--initial-old-space-size=1024',
  ];
  const printed = execFileSync(process.execPath, [...flags, '--input-type=module', '--eval', program]);
  return Number.parseFloat(printed.toString());
}

test('short queries leave no garbage in the old generation after a long one', () => {
  expect(oldGarbageMib('allocateYoung()')).toBeLessThan(2);
  expect(oldGarbageMib(''), 'V8 no longer needs the flag').toBeGreaterThan(10);
}, 60_000);

test('the heap of a thread slows the growth of heaps, and its buffers do not', () => {
  const program = `
    import v8 from 'node:v8';
    import { once } from 'node:events';
    import { syncBuiltinESMExports } from 'node:module';
    import { setTimeout as pause } from 'node:timers/promises';
    import { Worker } from 'node:worker_threads';
    let flag;
    v8.setFlagsFromString = (given) => (flag = given);
    syncBuiltinESMExports();
    const { paceCollections } = await import(${JSON.stringify(import.meta.resolve('./v8-tuning.ts'))});
    const paces = [];
    globalThis.setInterval = (pace) => (paces.push(pace), { unref() {} });
    paceCollections(2 ** 32);
    const hold = (value) => {
      const code = 'globalThis.held = ' + value + '; require("worker_threads").parentPort.on("message", () => {}).postMessage(0)';
      return once(new Worker(code, { eval: true, execArgv: [] }), 'message');
    };
    await hold('Buffer.alloc(600 * 2 ** 20, 1)');
    paces[0]();
    console.log(flag);
    await hold('Array.from({ length: 40 }, () => new Array(2 ** 20).fill(0.5))');
    for (; flag.endsWith('=200'); paces[0]()) await pause(50);
    console.log(flag);
    process.exit();`;
  const printed = execFileSync(process.execPath, ['--input-type=module', '--eval', program], { timeout: 50_000 });
  expect(printed.toString().match(/\d+/g)).toEqual(['200', '100']);
}, 60_000);
