import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { compiledFolder, ownProgram } from '../config/program-folder.ts';

/** Starts a node with these additional variables, and returns what it has printed when it serves. */
async function startNode(variables: NodeJS.ProcessEnv): Promise<string> {
  const data = mkdtempSync(join(tmpdir(), 'instaface-'));
  onTestFinished(() => rmSync(data, { recursive: true, force: true }));
  const flags = ['--id', 'n1', '--port', '0', '--peer-port', '0', '--peers', 'n1=127.0.0.1:1', '--data', data];
  const args = ['--disable-warning=ExperimentalWarning', ownProgram, 'node', ...flags];
  const node = spawn(process.execPath, args, {
    env: { ...process.env, DATABASE_URL: `sqlite:${join(data, 'graph.db')}`, ...variables },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  onTestFinished(() => void node.kill('SIGKILL'));
  let said = '';
  await new Promise<void>((resolve, reject) => {
    const take = (text: Buffer): void => {
      said += text.toString();
      if (said.includes('"listening"')) resolve();
    };
    node.stdout.on('data', take);
    node.stderr.on('data', take);
    node.on('exit', () => reject(new Error(said)));
  });
  return said;
}

test('a node that serves has left what it compiled to the next start, before anybody can kill it', async () => {
  rmSync(compiledFolder, { recursive: true, force: true, maxRetries: 5 });
  await startNode({ NODE_COMPILE_CACHE: undefined });
  await expect
    .poll(() => existsSync(compiledFolder) && readdirSync(compiledFolder).length, { timeout: 10_000 })
    .toBeGreaterThan(0);
});

test('a node logs variables that are no settings, such as misspelt ones', async () => {
  const said = await startNode({ INSTAFACE_TICKMS: '30' });
  expect(said).toContain('"code":"UNKNOWN_VARIABLES","variables":["INSTAFACE_TICKMS"]');
});

test.each([
  [2, 'an unknown command', ['stauts']],
  [2, 'an unknown option', ['status', '--jsno']],
  [2, 'a value that is not allowed', ['up', '--nodes', '0']],
  [2, 'a missing argument', ['import']],
  [2, 'no command', []],
  [0, 'a question for help', ['up', '--help']],
])('the exit code is %i after %s', (code, _what, words) => {
  expect(spawnSync(process.execPath, [ownProgram, ...words]).status).toBe(code);
});
