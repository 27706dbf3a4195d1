// Goal: benchmarks do not rot although no test runs them, and only a broken bound fails one. No speed is measured here.
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { names } from './support/benchmarks.ts';
import { jsonOf, lineOf, summaryOf } from './support/report.ts';
import { atLeast, atMost, type BenchRow } from './support/row.ts';

const root = join(import.meta.dirname, '..', '..');
const node = (...words: readonly string[]) => spawnSync(process.execPath, words, { cwd: root, encoding: 'utf8' });

test('every benchmark loads in plain Node', () => {
  const program = `import { load, names } from '#tests/bench/support/benchmarks.ts';
    for (const name of names) await load(name);`;
  const { status, stderr } = node('--input-type=module', '--eval', program);
  expect(status, stderr).toBe(0);
});

test('the pages name every benchmark, and no other', () => {
  const paths = execFileSync('git', ['ls-files', '*.md'], { cwd: root, encoding: 'utf8' }).trim().split('\n');
  const named = paths.flatMap((path) => {
    const text = readFileSync(join(root, path), 'utf8');
    const inLastColumn = path === 'tests/README.md' ? text.matchAll(/\| `([a-z-]+)` +\|$/gm) : [];
    return [...text.matchAll(/bench\s+--\s+([a-z][a-z-]*)/g), ...inLastColumn].map(([, name]) => name);
  });
  expect(new Set(named)).toEqual(new Set(names));
});

test('the command runs nothing if a name is removed or unknown, and says what to use', () => {
  const { status, stdout, stderr } = node('tests/bench/run.ts', 'log', 'soak', 'nonsense');
  expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  expect(stderr).toMatch(/soak was removed.*test:faults.*\n.*no benchmark nonsense.*\n.*peers/);
});

test('the command runs nothing if a flag is unknown', () => {
  const { status, stdout, stderr } = node('tests/bench/run.ts', 'log', '--help');
  expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  expect(stderr).toMatch(/^The only flag is --json.\nThe benchmarks are: /);
});

const pause = atMost({ goal: 30, bound: 100 });
const rate = atLeast({ goal: 30, bound: 100 });

test.each([
  { target: pause, measured: 30, result: '(goal at most 30: met; bound 100: kept)', exitCode: 0 },
  { target: pause, measured: 100, result: '(goal at most 30: MISSED; bound 100: kept)', exitCode: 0 },
  { target: pause, measured: 101, result: '(goal at most 30: MISSED; bound 100: BROKEN)', exitCode: 1 },
  { target: pause, measured: Number.NaN, result: '(goal at most 30: MISSED; bound 100: BROKEN)', exitCode: 1 },
  { target: rate, measured: 100, result: '(goal at least 30: met; bound 100: kept)', exitCode: 0 },
  { target: rate, measured: 99, result: '(goal at least 30: met; bound 100: BROKEN)', exitCode: 1 },
  { target: rate, measured: 29, result: '(goal at least 30: MISSED; bound 100: BROKEN)', exitCode: 1 },
])('$measured is reported as $result', ({ target, measured, result, exitCode }) => {
  const row: BenchRow = { name: 'a figure', measured, unit: 'ms', target };
  expect(lineOf('some', row)).toBe(`some: a figure: ${measured} ms ${result}`);
  expect(summaryOf([row]).exitCode).toBe(exitCode);
  expect(JSON.parse(jsonOf('some', row))).toMatchObject({ goal: 30, bound: 100, ok: exitCode === 0 });
});
