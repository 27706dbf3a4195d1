// Goal: commands that start together in a new clone install once. Method: a copy of the launcher, with a script in place of npm.
import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { programFolder } from '#server/config/program-folder.ts';

/** Its npm installs only once the file `go` exists. */
function newClone() {
  const root = testFolder();
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  };
  for (const file of ['launch.mjs', 'run-program.mjs', 'node/process/script-end.mjs'])
    cpSync(join(programFolder, 'server', file), join(root, 'server', file));
  write('package-lock.json', JSON.stringify({ packages: { 'node_modules/one': { version: '1.0.0' } } }));
  write('server/build/build.ts', '');
  write('program.mjs', 'console.log("ran")');
  write(
    'bin/npm',
    `#!/bin/sh
    echo ci >> installs
    while [ -e bin/npm ] && [ ! -e go ]; do sleep 0.05; done
    mkdir node_modules && cp package-lock.json node_modules/.package-lock.json`,
  );
  const env = { ...process.env, PATH: [join(root, 'bin'), process.env['PATH']].join(delimiter) };
  const installs = join(root, 'installs');
  return {
    write,
    launch: (...flags: string[]) =>
      promisify(execFile)(process.execPath, [...flags, 'server/launch.mjs', 'program.mjs'], { env, cwd: root }),
    locks: () => readdirSync(join(root, '.cache')).filter((name) => name.startsWith('install.lock')),
    installs: () => (existsSync(installs) ? readFileSync(installs, 'utf8') : ''),
  };
}

/** Stops a command from the moment that it asks whether a lock's process runs, until the file `resume` exists. */
const pauseAtLock = `
  import { existsSync, writeSync } from 'node:fs';
  const { kill } = process;
  process.kill = (...all) => {
    writeSync(1, 'paused ');
    while (existsSync('bin/npm') && !existsSync('resume')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    process.kill = kill;
    return process.kill(...all);
  };`;

const idOfEndedProcess = (): string => String(spawnSync(process.execPath, ['--version']).pid);

describeOn('Unix', 'the launcher in a new clone', () => {
  test('a second command waits for the installation of the first', async () => {
    const { write, launch, installs } = newClone();
    const first = launch();
    await expect.poll(installs).toBe('ci\n');
    const second = launch();
    await new Promise((resolve) => second.child.stderr?.once('data', resolve));
    write('go', '');
    expect(await first).toMatchObject({ stdout: 'ran\n' });
    expect(await second).toEqual({ stdout: 'ran\n', stderr: expect.stringMatching(/^Waiting for another command/) });
    expect(installs()).toBe('ci\n');
  });

  test('a command that was killed while it installed keeps nobody waiting', async () => {
    const { write, launch } = newClone();
    write('.cache/install.lock', idOfEndedProcess());
    write('go', '');
    expect(await launch()).toEqual({ stdout: 'ran\n', stderr: expect.stringMatching(/^Installing/) });
  });

  test('of two commands that find the lock of a killed one, only one installs', async () => {
    const { write, launch, installs, locks } = newClone();
    write('.cache/install.lock', idOfEndedProcess());
    write('pause.mjs', pauseAtLock);
    const slow = launch('--import=./pause.mjs');
    await once(slow.child.stdout ?? expect.unreachable(), 'data');
    const quick = launch();
    await expect.poll(installs).toBe('ci\n');
    write('resume', '');
    const [said] = await once(slow.child.stderr ?? expect.unreachable(), 'data');
    write('go', '');
    await Promise.allSettled([quick, slow]);
    expect(said).toMatch(/^Waiting for another command/);
    expect(await Promise.all([quick, slow])).toMatchObject([{ stdout: 'ran\n' }, { stdout: 'paused ran\n' }]);
    expect([installs(), locks()]).toEqual(['ci\n', []]);
  });
});
