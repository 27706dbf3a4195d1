// Goal: a graph does not affect the process of the program that runs it. Method: a program that uses the compiled package, as apps do, in a
// process without any of our options.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { programFolder } from '#server/config/program-folder.ts';

const library = pathToFileURL(join(programFolder, 'dist', 'library.js')).href;

/** Runs the program to its end, which it must reach by itself. Returns what it printed, its warnings included. */
function run(program: string): string {
  const folder = testFolder();
  writeFileSync(join(folder, 'program.mjs'), `import { start } from ${JSON.stringify(library)};\n${program}`);
  // An option of the process, as programs have them, which its threads cannot take over.
  const command = `${JSON.stringify(process.execPath)} --max-old-space-size=400 --expose-gc program.mjs 2>&1`;
  const env = { ...process.env, NODE_OPTIONS: '', NODE_NO_WARNINGS: '' };
  const { status, stdout } = spawnSync(command, { cwd: folder, encoding: 'utf8', shell: true, env, timeout: 50_000 });
  expect(status, stdout).toBe(0);
  return stdout;
}

test.each(['{ memory: true }', "{ data: 'data', port: 0 }"])(
  'with %s it handles no signal, prints nothing, and leaves nothing open',
  (options) => {
    const printed = run(`
      const listeners = () => process.eventNames().map((name) => [String(name), process.listenerCount(name)]);
      const before = JSON.stringify(listeners());
      const graph = await start({ ...${options}, env: { INSTAFACE_MUTATION_DEADLINE_MS: '30000' } });
      const { data } = await graph.execute('mutation { createUser(input: { handle: "a", name: "A" }) { user { name } } }');
      const { errors } = await graph.execute('{ users { totalCount } }');
      const during = JSON.stringify(listeners());
      await graph.stop();
      process.stdout.write(JSON.stringify([data.createUser.user.name, errors ?? null, during === before]));`);
    expect(printed).toBe('["A",null,true]');
  },
);

test.each(['--watch main.mjs', '--input-type=module -e import("./main.mjs")'])(
  'with `node %s` functions and jobs run, and the log has the error of a job',
  async (words) => {
    const cwd = testFolder();
    const files = {
      'instaface.graphql': 'type Note @entity { text: String }',
      'instaface.functions.mjs': `export async function tell() { throw new Error('the mailbox is full'); }`,
      'main.mjs': `import { start } from ${JSON.stringify(library)};
        // Otherwise each copy of the program would start the next one.
        if (process.env.HAS_STARTED) process.exit(1);
        process.env.HAS_STARTED = '1';
        const graph = await start({ memory: true, social: false, log: console.log });
        await graph.mutate('mutation { createJob(input: { function: "tell", at: "2020-01-01T00:00:00Z" }) { __typename } }');`,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    const child = spawn(process.execPath, words.split(' '), { cwd });
    const ended = once(child, 'exit');
    onTestFinished(async () => {
      child.kill();
      await ended;
    });
    let printed = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (printed += part));
    await expect.poll(() => printed, { timeout: 50_000 }).toMatch(/Error/);
    expect(printed).toMatch(/"message":"the mailbox is full".*instaface\.functions\.mjs:1/);
  },
);
