// Goal: an app keeps its types in a file next to it, outside the checkout. Method: the commands and the file of the manual, in an empty
// folder, with real processes: start, write, restart, check, export; then types in place of the built-in ones.
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterEach, beforeAll, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { ask, askForData } from '#tests/support/cluster/cluster-process.ts';
import { codeBlocks } from '#tests/support/docs-blocks.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';
import { writeBatch } from '#tests/support/load/write-batch.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

const root = resolve(import.meta.dirname, '../..');
const page = join(root, 'docs/reference/types.md');
const [photos] = codeBlocks(page, { chapter: 'Declare', language: 'graphql' });
const [start] = codeBlocks(join(root, 'docs/reference/command-line.md'), { chapter: 'In a clone', language: 'sh' });
const boundMs = 120_000;
const env = { ...process.env, ...steadyEnv };

let app: string;
let url: string;
let appFolder: string;
let running: { readonly up: ChildProcess; readonly ended: Promise<unknown> } | null = null;

beforeAll(async () => {
  app = testFolder();
  writeFileSync(join(app, 'instaface.graphql'), photos?.text ?? '');
  const [port, peerPort] = await freePorts(2);
  url = `http://127.0.0.1:${port}`;
  appFolder = `--nodes 1 --port ${port} --peer-port ${peerPort} --no-bot`;
});
afterEach(stop);

/** The command of the page, from the folder of the app. */
async function up(options: string): Promise<string> {
  const command = (start?.text ?? '').trim().replace('../instaface', root);
  const process = spawn('bash', ['-c', `exec ${command} ${appFolder} ${options}`], { cwd: app, stdio: 'pipe', env });
  let output = '';
  for (const stream of [process.stdout, process.stderr])
    stream.on('data', (text: Buffer) => (output += text.toString()));
  running = { up: process, ended: new Promise((done) => process.once('close', done)) };
  await waitFor('the cluster to start', () => /^ready$/m.test(output) || process.exitCode !== null, boundMs);
  return output;
}

async function stop(): Promise<void> {
  running?.up.kill('SIGTERM');
  await running?.ended;
  running = null;
}

function instaface(...args: readonly string[]) {
  const npm = ['--silent', '--prefix', root, 'run', 'instaface', '--', ...args];
  return spawnSync('npm', npm, { cwd: app, encoding: 'utf8', timeout: boundMs });
}

const create = 'mutation ($input: CreateEntityInput!) { createEntity(input: $input) { entity { id } } }';
const photo = (properties: object) => ({ input: { type: 'Photo', properties: { caption: 'x', ...properties } } });
const find = `query @read(consistency: LINEARIZABLE) { entity(type: "Photo", key: "a") { ... on Photo { url audience owner { handle } } } }`;
const found = { entity: { url: 'a', audience: 'FRIENDS', owner: null } };

test('types of a file are served, kept over a restart, and exported', { timeout: 4 * boundMs }, async () => {
  const data = `--data ${join(app, 'data')} --no-demo`;
  expect(await up(data)).toContain('The types of instaface.graphql are added.');
  await askForData(url, create, photo({ url: 'a', audience: 'FRIENDS' }));
  expect(await askForData(url, find)).toEqual(found);
  const refused = await ask(url, create, photo({ url: 'b', audience: 'NOBODY' }));
  expect(refused.errors?.[0]?.message).toBe('audience must be one of ALL, FRIENDS, not "NOBODY"');
  const kind = '{ __type(name: "Audience") { enumValues { name } } }';
  expect(await askForData(url, kind)).toEqual({ __type: { enumValues: [{ name: 'ALL' }, { name: 'FRIENDS' }] } });

  await writeBatch(url, [
    { createEntity: { type: 'User', properties: { handle: 'ada', name: 'Ada' } } },
    { createEntity: { type: 'Photo', properties: { url: 'b', caption: 'x' } } },
    { addAssociation: { from: '#0', type: 'User.photos', to: '#1' } },
  ]);
  const next = `type Photo @entity(key: "url") { url: String! width: Int!
    owner: User @association(properties: "Owning") }
    type Owning { since: Int! }
    extend type User { photos: [Photo!]! @association(of: "owner", properties: "Owning") }`;
  writeFileSync(join(app, 'next.graphql'), next);
  const served = instaface('check', '--schema', 'next.graphql', '--url', url);
  expect(served.status).toBe(1);
  expect(served.stdout).toMatch(
    /^ENTITIES_UNREADABLE Photo\.width: .* 2 stored[^]*^ENTITIES_UNREADABLE Owning\.since: .* 1 stored/m,
  );
  expect(instaface('export', join(app, 'graph.jsonl'), '--url', url).status).toBe(0);
  expect(readFileSync(join(app, 'graph.jsonl'), 'utf8')).toContain('"Photo"');
  await stop();

  const stopped = instaface('check', '--json', '--schema', 'next.graphql', '--data', join(app, 'data'));
  expect(JSON.parse(stopped.stdout)).toMatchObject({
    usable: false,
    findings: [{ subject: 'Photo.width' }, { subject: 'Owning.since' }, { severity: 'note' }, { severity: 'note' }],
  });
  expect(await up(`${data} --schema next.graphql`)).toContain('ENTITIES_UNREADABLE Photo.width');
  await stop();
  await up(data);
  expect(await askForData(url, find)).toEqual(found);
});

test('a wrong file is refused with all of its errors, by `check` and by `up`', async () => {
  const wrong = 'type Photo @entity(key: "name") {\n  url: Sting\n  owner: User! @association(type: "ownedby")\n}\n';
  writeFileSync(join(app, 'wrong.graphql'), wrong);
  const errors = [1, 2, 3].map((line) => expect.stringMatching(`wrong.graphql:${line}: `));
  const { status, stdout } = instaface('check', '--schema', 'wrong.graphql');
  expect([status, stdout.trim().split('\n').slice(0, -1)]).toEqual([1, errors]);
  const output = await up(`--schema wrong.graphql --data ${join(app, 'never')}`);
  expect(output.split('\n').filter((line) => line.includes('wrong.graphql:'))).toEqual(errors);
});

test('the types of an app can take the place of users and statuses', async () => {
  const shop = 'type User @entity(key: "email") { email: String! }';
  writeFileSync(join(app, 'shop.graphql'), shop);
  const { stdout } = instaface('schema', '--schema', 'shop.graphql', '--no-social');
  expect(stdout).toMatch(/^type User implements Node & Entity @entity\(key: "email"\) {$/m);
  expect(stdout).not.toMatch(/type Status |postStatus|friendPath/);
  await up(`--schema shop.graphql --no-social --data ${join(app, 'shop')}`);
  await askForData(url, create, { input: { type: 'User', properties: { email: 'ada@shop.example' } } });
  const all = '{ entities(type: "User") { totalCount nodes { ... on User { email } } } }';
  await waitFor('the database to have it', async () => {
    const { entities } = await askForData<{ entities: { totalCount: number } }>(url, all);
    return entities.totalCount === 1;
  });
});
