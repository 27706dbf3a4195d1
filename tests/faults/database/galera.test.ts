// Goal: when the primary of three database servers is killed, frozen or cut off, the cluster goes on by itself, and nothing is lost or wrong.
// Method: the command of `fail-primaries.ts`, which checks its own run.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { isolationMissing } from '../isolation.ts';

test('the leader finds another server of a Galera cluster', { timeout: 600_000 }, async ({ signal, skip }) => {
  const missing = isolationMissing();
  skip(missing !== null, `a private network ${missing}`);
  const command = ['--disable-warning=ExperimentalWarning', 'tests/faults/run.ts', '--database', 'galera'];
  const { stderr } = await promisify(execFile)(process.execPath, command, { signal });
  console.log(stderr);
  expect(stderr).toContain('on every node and every server, each once');
});
