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
