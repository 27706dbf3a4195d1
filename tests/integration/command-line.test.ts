import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { CommandProcess, type CommandOptions } from '#tests/support/command-process.ts';
import { copyProgram } from '#tests/support/stored-data/program-copy.ts';

/** Starts a node with these additional variables, and returns what it has printed when it serves. */
function startNode(variables: NodeJS.ProcessEnv, options: CommandOptions = {}): Promise<string> {
  const data = testFolder();
  const flags = ['--id', 'n1', '--port', '0', '--peer-port', '0', '--peers', 'n1=127.0.0.1:1', '--data', data];
  const env = { DATABASE_URL: `sqlite:${join(data, 'graph.db')}`, ...variables };
  return new CommandProcess(['node', ...flags], { ...options, env }).says('"listening"');
}

test('a node that serves has left what it compiled to the next start, before anybody can kill it', async () => {
  // No other process writes to the cache of a copy.
  const { folder, program } = copyProgram({});
  const compiledFolder = join(folder, '.cache', 'compiled');
  await startNode({ NODE_COMPILE_CACHE: undefined }, { program });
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
  [2, 'an empty argument', ['types', '--schema', '']],
  [2, 'an empty value', ['commits', '--entity=']],
  [2, 'no command', []],
  [0, 'a question for help', ['up', '--help']],
])('the exit code is %i after %s', async (code, _what, words) => {
  expect((await new CommandProcess(words).ended).code).toBe(code);
});
