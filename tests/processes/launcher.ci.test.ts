// Goal: commands that start together in a new clone install once. Method: a copy of the launcher, with a script in place of npm.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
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
  for (const file of ['launch.mjs', 'run-program.mjs', 'build/file-lock.ts'])
    cpSync(join(programFolder, 'server', file), join(root, 'server', file));
  write('package.json', '{ "type": "module" }');
  write('package-lock.json', JSON.stringify({ packages: { 'node_modules/one': { version: '1.0.0' } } }));
  write('server/build/build.ts', '');
  write('program.mjs', 'console.log("ran")');
  write(
    'bin/npm',
    `#!/bin/sh
    echo ci >> installs
    while [ -e bin/npm ] && [ ! -e go ]; do sleep 0.05; done
    mkdir -p node_modules && cp package-lock.json node_modules/.package-lock.json`,
  );
  const env = { ...process.env, PATH: [join(root, 'bin'), process.env['PATH']].join(delimiter) };
  const installs = join(root, 'installs');
  return {
    write,
    launch: () => promisify(execFile)(process.execPath, ['server/launch.mjs', 'program.mjs'], { env, cwd: root }),
    installs: () => (existsSync(installs) ? readFileSync(installs, 'utf8') : ''),
  };
}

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

  test('of two commands that have waited for a killed one, only one installs', async () => {
    const { write, launch, installs } = newClone();
    const killed = launch();
    await expect.poll(installs).toBe('ci\n');
    const waiting = [launch(), launch()];
    await Promise.all(waiting.map(({ child }) => once(child.stderr ?? expect.unreachable(), 'data')));
    killed.catch(() => undefined);
    killed.child.kill('SIGKILL');
    await expect.poll(installs).toBe('ci\nci\n');
    write('go', '');
    expect(await Promise.all(waiting)).toMatchObject([{ stdout: 'ran\n' }, { stdout: 'ran\n' }]);
    expect(installs()).toBe('ci\nci\n');
  });
});
