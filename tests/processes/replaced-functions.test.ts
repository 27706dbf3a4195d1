// Goal: `up` replaces every kind of function without a restart, and loses nothing. Method: each function tells the
// version in a file that it imports.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect } from '#server/client/client.ts';
import { CommandProcess } from '#tests/support/command-process.ts';
import { askForData } from '#tests/support/cluster/cluster-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';

const schema = `
type Note @entity { text: String! stamp: Int links: [Note!]! @association(type: "links") }
extend type Query { asked: Int! @async(live: true)  slow: Int! @async }
extend type Mutation { write: Note!  queue: Boolean  crash: Boolean @async }`;

const first = `
import { existsSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { version } from './version.ts';
const note = (client, text) =>
  client.execute('mutation ($text: String!) { createNote(input: { text: $text }) { __typename } }', { text: text + version });
async function held(name) {
  console.log(name, 'has begun');
  while (!existsSync(new URL('released', import.meta.url))) await setTimeout(20);
  return version;
}
export const write = (_, graph) => graph.createNote({ text: 'mutation ' + version });
export const queue = (_, graph) => void graph.later(job, {});
export const job = async (_, client) => { await held('job'); await note(client, 'job '); };
export const asked = async () => version;
export const slow = async () => held('call');
export const crash = async () => process.kill(process.pid, 'SIGKILL');`;

const second = `${first}
export const Note = (now, _, graph) => void graph.operator.updateNote({ id: now.id, stamp: version + 100 * now.links.count });
export const routes = { hook: { method: 'GET', path: '/api/hook' } };
export const hook = async () => new Response('route ' + version);
export const schedule = { tick: '*/2 * * * * *' };
export const tick = async (_, client) => note(client, 'schedule ');
export const migrations = { move: 'Note' };
export const move = async (_, client) => note(client, 'migration ');`;

const loadingUntilSave = `const fs = await import('node:fs');
fs.writeFileSync(new URL('loading', import.meta.url), '');
while (fs.readFileSync(import.meta.filename, 'utf8').includes('loading'));`;

const versioned = (version: number | string) => ({ 'version.ts': `export const version: number = ${version};` });
const patiently = { timeout: 60_000, interval: 200 };

test.for([
  { nodes: 1, threads: 1 },
  { nodes: 3, threads: 0 },
])('$nodes nodes with $threads gateway threads', { timeout: 480_000 }, async ({ nodes, threads }) => {
  const cwd = testFolder();
  const write = (files: Readonly<Record<string, string>>): void => {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  };
  write({ 'instaface.graphql': schema, 'instaface.functions.ts': first, ...versioned(1) });
  const ports = await freePorts(2 * nodes);
  const words = ['up', '--no-social', '--watch', '--nodes', nodes, '--port', ports[0], '--peer-port', ports[nodes]];
  const up = new CommandProcess(words.map(String), { cwd, env: { INSTAFACE_GATEWAY_THREADS: String(threads) } });
  const save = (files: Readonly<Record<string, string>>, outcome = 'All nodes use'): Promise<string> => {
    write(files);
    return up.says(outcome, up.output.length);
  };
  await up.says('ready');
  const urls = ports.slice(0, nodes).map((port) => `http://127.0.0.1:${port}`);
  const [url = ''] = urls;
  const pidOf = () => Number(readFileSync(join(cwd, '.instaface', 'n1', 'node.pid'), 'utf8'));
  const pid = pidOf();
  const ending = new AbortController();
  onTestFinished(() => ending.abort());
  /** Returns a function that gives the latest answer as JSON. */
  const follow = (query: string) => {
    let latest = '';
    void (async () => {
      for await (const data of connect([url]).live(query, {}, ending.signal)) latest = JSON.stringify(data);
    })().catch((error: unknown) => (latest = String(error)));
    return () => latest;
  };
  const notes = follow('{ notes(first: 1000) { nodes { text } } }');
  const asked = follow('{ asked }');
  await expect.poll(asked, patiently).toBe('{"asked":1}');
  const logs = async () =>
    JSON.stringify(await Promise.all(urls.map((each) => askForData(each, '{ declared { functionLog { text } } }'))));
  const expectVersion = async (version: number): Promise<void> => {
    await expect.poll(asked, patiently).toBe(`{"asked":${version}}`);
    for (const each of urls) {
      const note = { text: `mutation ${version}`, stamp: version };
      expect(await askForData(each, 'mutation { write { text stamp } }')).toEqual({ write: note });
      expect(await askForData(each, '{ asked }')).toEqual({ asked: version });
      expect(await (await fetch(`${each}/api/hook`)).text()).toBe(`route ${version}`);
    }
  };

  // A job and a call run across the replacement, and end in their version.
  const { write: note } = await askForData<{ write: { id: string } }>(url, 'mutation { queue write { id } }');
  const slow = connect([url]).query('{ slow }');
  for (const name of ['job', 'call']) await expect.poll(logs, patiently).toContain(`${name} has begun`);
  await save({ 'instaface.functions.ts': second, ...versioned(2) });
  expect(await askForData(url, '{ asked }')).toEqual({ asked: 2 });
  write({ released: '' });
  expect(await slow).toEqual({ slow: 1 });
  await expectVersion(2);
  await askForData(url, 'mutation { queue startMigration(name: "move") { done } }');
  for (const text of ['job 1', 'job 2', 'schedule 2', 'migration 2'])
    await expect.poll(notes, patiently).toContain(text);
  const link = `mutation { updateNote(input: { id: "${note.id}", links: { connect: ["${note.id}"] } }) { note { stamp } } }`;
  expect(await askForData(url, link)).toEqual({ updateNote: { note: { stamp: 102 } } });

  // Even a new process gets the former version, while the files have errors or are gone.
  expect(await save(versioned('3 +;'), 'nodes cannot use it')).toContain('version.ts:1');
  rmSync(join(cwd, 'version.ts'));
  await save({}, 'Cannot find module');
  await expect(askForData(url, 'mutation { crash }')).rejects.toThrow('crash has failed');
  await expectVersion(2);

  // The installation of a missing package needs no further save.
  await save(versioned("5; import 'late'"), "Cannot find package 'late'");
  mkdirSync(join(cwd, 'node_modules/late'), { recursive: true });
  await save({ 'node_modules/late/index.js': '', 'package.json': '{ "type": "module" }' });
  await expect.poll(notes, patiently).toContain('schedule 5');

  // The last save comes while the one before still loads.
  write(versioned(`3; ${loadingUntilSave}`));
  await waitFor('the load', () => existsSync(join(cwd, 'loading')));
  write(versioned(4));
  await expect.poll(notes, patiently).toContain('schedule 4');

  await save({ 'instaface.functions.ts': first }, 'All nodes use instaface.functions.ts');
  expect((await fetch(`${url}/api/hook`, { headers: { accept: 'application/json' } })).status).toBe(404);
  const scheduled = '{ jobs(where: { schedule: { eq: "tick" } }) { totalCount } }';
  await expect.poll(() => askForData(url, scheduled), patiently).toEqual({ jobs: { totalCount: 0 } });
  expect(await logs()).toContain('call has begun');
  expect(pidOf()).toBe(pid);
  if (nodes === 1) return;

  // The digests tell what each node runs.
  const partly = versioned(`5; if (process.pid === ${pid}) throw new Error('not here')`);
  expect(await save(partly, 'functions of n1 differ')).toContain('Only n2, n3 could load it');
  await save(versioned(6), 'Solved: the functions');
});
