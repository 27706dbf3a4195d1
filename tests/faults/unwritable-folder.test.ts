// Goal: on a full or read-only disk, each command reports the problem and what to do, and no data is lost. Method: a separate small file
// system, which needs root on Linux. Without root, the folder is made read-only.
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { CommandProcess, nodeArguments, startUp, upArguments } from '#tests/support/command-process.ts';
import { fill, mayMount, mountSmall } from '#tests/support/services/small-disk.ts';
import { waitFor } from '#tests/support/wait.ts';
import { Acknowledged } from './acknowledged.ts';

/** On a machine that is busy with other tests. */
const endMsMax = 60_000;

/** On a machine that is busy with other tests; alone each takes some seconds. */
const testMsMax = 300_000;

function newFolder(): string {
  const folder = testFolder();
  onTestFinished(() => {
    if (mayMount) execFileSync('umount', ['--lazy', join(folder, 'data')], { stdio: 'ignore' });
  });
  const data = join(folder, 'data');
  mkdirSync(data);
  if (mayMount) mountSmall(data);
  return data;
}

function setWritable(folder: string, isWritable: boolean): void {
  if (mayMount) {
    execFileSync('mount', ['-o', `remount,${isWritable ? 'rw' : 'ro'}`, folder]);
    return;
  }
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }))
    chmodSync(join(folder, name), isWritable ? 0o700 : 0o500);
  chmodSync(folder, isWritable ? 0o700 : 0o500);
}

test(
  'commands refuse an unwritable folder and say what to do, and its data stays complete',
  { timeout: testMsMax },
  async () => {
    const data = newFolder();
    const first = await startUp(data);
    const people = new Acknowledged();
    await people.add(first.url);
    first.up.signal('SIGTERM');
    await first.up.ended;
    setWritable(data, false);
    const starts = [
      await upArguments(data),
      await upArguments(data, ['--fresh']),
      await nodeArguments(join(data, 'n1')),
    ];
    for (const { args } of starts) {
      const { code, output } = await new CommandProcess(args).ended;
      expect({ code, output }).toEqual({
        code: 1,
        output: expect.stringMatching(/^FOLDER_REFUSED: .* cannot be written: .*--data/),
      });
    }
    setWritable(data, true);
    const next = await startUp(data);
    expect(await people.missingAt(next.url)).toEqual([]);
  },
);

test.runIf(mayMount)(
  'a cluster reports a full disk, starts on it, and continues when there is space again',
  { timeout: testMsMax },
  async () => {
    const data = newFolder();
    const first = await startUp(data);
    const people = new Acknowledged();
    await people.add(first.url);
    fill(data);
    await waitFor('the report', () => first.up.output.includes('the disk is full'), endMsMax);
    await expect(people.renameLast(first.url)).rejects.toThrow('disk is full');
    first.up.signal('SIGTERM');
    await first.up.ended;
    fill(data);
    await new CommandProcess(first.args).says(/^ready$/m);
    expect(await people.missingAt(first.url)).toEqual([]);
    rmSync(join(data, 'ballast'));
    await waitFor('a mutation', () => people.add(first.url).then(() => true), endMsMax);
  },
);
