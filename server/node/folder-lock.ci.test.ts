// Goal: only one process at a time uses a data folder, whichever path leads there, and the lock is freed when the process ends. Method: a
// second process holds the lock.
import { spawn, type ChildProcess } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { lockFolder } from './folder-lock.ts';

const lockModule = new URL('folder-lock.ts', import.meta.url).href;

/** Starts a process that prints a line once it holds what the test needs, and then keeps running. */
async function startHolder(args: readonly string[]): Promise<ChildProcess> {
  const child = spawn(process.execPath, ['--disable-warning=ExperimentalWarning', ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  await new Promise<void>((resolve, reject) => {
    child.stdout?.once('data', () => resolve());
    child.once('exit', (code) => reject(new Error(`the holder ended with ${code}`)));
  });
  return child;
}

const holding = (folder: string, then = ''): readonly string[] => [
  '--input-type=module',
  '--eval',
  `import { lockFolder } from ${JSON.stringify(lockModule)};
  const lock = await lockFolder(${JSON.stringify(folder)}, 'node'); ${then}
  console.log('held'); setInterval(() => {}, 1e6);`,
];

async function killed(child: ChildProcess): Promise<void> {
  const gone = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGKILL');
  await gone;
}

test('a folder that another process uses is refused by any path, and free when that process is killed', async () => {
  const folder = join(testFolder(), 'data');
  const link = `${folder}-link`;
  symlinkSync(folder, link);
  const holder = await startHolder(holding(folder));
  for (const path of [folder, link, join(folder, '..', 'data')]) {
    await expect(lockFolder(path, 'up')).rejects.toMatchObject({
      code: 'FOLDER_IN_USE',
      message: expect.stringContaining(`process ${holder.pid} (instaface node)`),
    });
  }
  await killed(holder);
  const lock = await lockFolder(link, 'up');
  await expect(lockFolder(folder, 'node'), 'the same process').rejects.toMatchObject({ code: 'FOLDER_IN_USE' });
  lock.release();
  (await lockFolder(folder, 'node')).release();
});

test('whoever starts while the holder ends waits for it', async () => {
  const folder = testFolder();
  const holder = await startHolder(holding(folder, 'lock.noteEnding();'));
  const next = lockFolder(folder, 'up');
  await killed(holder);
  (await next).release();
});

test('a folder that was emptied under its lock is locked anew, unless somebody else was first', async () => {
  const folder = join(testFolder(), 'n1');
  const lock = await lockFolder(folder, 'node');
  rmSync(folder, { recursive: true });
  lock.renew();
  await expect(lockFolder(folder, 'node')).rejects.toMatchObject({ code: 'FOLDER_IN_USE' });
  rmSync(folder, { recursive: true });
  await startHolder(holding(folder));
  expect(() => lock.renew()).toThrow(/is in use by process/);
});

describeOn('Unix', 'the permissions of a data folder', () => {
  test('a folder that cannot be written is refused with what to do', async () => {
    const data = testFolder();
    writeFileSync(join(data, 'file'), '');
    await expect(lockFolder(join(data, 'file'), 'up')).rejects.toMatchObject({
      code: 'FOLDER_REFUSED',
      message: expect.stringContaining('there is a file at this path'),
    });
    // Root can write despite the permissions.
    if (process.getuid?.() === 0) return;
    const closed = join(data, 'closed');
    mkdirSync(closed);
    chmodSync(closed, 0o500);
    await expect(lockFolder(closed, 'up')).rejects.toMatchObject({ code: 'FOLDER_REFUSED' });
    expect(existsSync(join(closed, 'folder.lock'))).toBe(false);
  });
});
