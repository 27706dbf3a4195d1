// Goal: faults of every kind that this machine supports cause no lost, duplicated or reordered mutations. Method: the
// same command that is used for long runs, for some seconds. It prints its seed and checks the run itself.
import { spawn } from 'node:child_process';
import { expect, test } from 'vitest';

const seconds = 24;

test('a short round of faults passes every check', { timeout: 300_000 }, async () => {
  const program = ['--disable-warning=ExperimentalWarning', 'tests/faults/run.ts'];
  const child = spawn(process.execPath, [...program, '--seconds', String(seconds), '--every', '3']);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()));
  const code = await new Promise<number | null>((resolve) => {
    child.on('close', resolve);
  });
  console.log(output);
  expect(code, output).toBe(0);
});
