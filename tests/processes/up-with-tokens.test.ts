/**
 * Goal: `up` and the commands beside it work if clients need tokens. Its demo graph and its bot get a separate token, which appears on no command line. Method:
 * start it as a user would, with a file of tokens and nothing else.
 */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { CommandProcess } from '#tests/support/command-process.ts';
import { ask, askForData } from '#tests/support/cluster/cluster-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';

const startMsMax = 90_000;

test('the demo graph and the bot of `up` need no INSTAFACE_TOKEN', async () => {
  const folder = testFolder();
  const token = randomBytes(20).toString('hex');
  const tokenFile = join(folder, 'tokens');
  writeFileSync(tokenFile, `operate ${token}\n`, { mode: 0o600 });
  const [port, peerPort] = await freePorts(2);
  const where = ['--port', String(port), '--peer-port', String(peerPort), '--data', join(folder, 'data')];
  const up = new CommandProcess(['up', '--nodes', '1', ...where], { env: { INSTAFACE_TOKEN_FILE: tokenFile } });
  expect(await up.says('The bot sends')).toContain('The demo graph was created.');
  const url = `http://127.0.0.1:${port}`;
  const headers = { authorization: `Bearer ${token}` };
  const acts = async (): Promise<boolean> => {
    const { data } = await ask<{ bot: { committed: unknown } | null }>(url, '{ bot { committed } }', {}, { headers });
    return Number(data?.bot?.committed ?? 0) > 0;
  };
  await waitFor('the bot to write', acts, startMsMax);
  expect((await ask(url, '{ __typename }')).errors?.[0]?.extensions).toMatchObject({ reason: 'TOKEN_MISSING' });

  const { stdout: commandLines } = spawnSync('ps', ['-ww', '-eo', 'args='], { encoding: 'utf8' });
  const ofBot = commandLines.split('\n').find((line) => line.includes(`bot --url ${url}`));
  expect(ofBot).toMatch(/ bot --url \S+ --rate 5 --seed \d+ --quiet$/);
});

const diaries = `
  type Member @entity(key: "name") @access(read: ["everybody"], write: ["self"]) { name: String! @subject, mail: String! @access(read: ["self"]) }
  type Diary @entity @access(read: ["owner"], write: ["owner"]) { text: String!, owner: Member! @association(type: "keptby", inverse: "keeps") }`;

test('commands operate a cluster of `up --accounts` by its folder', { timeout: 4 * startMsMax }, async () => {
  const app = testFolder();
  writeFileSync(join(app, 'instaface.graphql'), diaries);
  const [port, peerPort] = await freePorts(2);
  const flags = ['--accounts', '--no-social', '--data', 'data'];
  const where = ['--nodes', '1', '--port', String(port), '--peer-port', String(peerPort)];
  await new CommandProcess(['up', ...flags, ...where], { cwd: app }).says(/^ready$/m);
  const url = `http://127.0.0.1:${port}`;
  const run = async (line: string, { input = '', token = '' } = {}) => {
    const options = { cwd: app, env: { INSTAFACE_TOKEN: token }, input };
    const { code, stdout, stderr } = await new CommandProcess(line.split(' '), options).ended;
    return { status: code, text: stdout + stderr };
  };
  const ends = (status: number, text: string) => ({ status, text: expect.stringContaining(text) });

  const seed = { Member: [{ name: 'ada', mail: 'ada@example.org' }], Diary: [{ text: 'Dear diary', owner: 'ada' }] };
  expect(await run('seed - --data data', { input: JSON.stringify(seed) })).toEqual(ends(0, '2 entities created'));
  const members = 'name,mail\nbob,bob@example.org\n';
  expect(await run('import - --type Member --data data', { input: members })).toEqual(ends(0, '1 Member (1 new)'));
  expect(await run('account bob --data data')).toEqual(ends(1, 'No password was given'));
  expect(await run('account bob --data data', { input: 'a phrase of his own\n' })).toEqual(ends(0, 'is changed'));
  expect(await run('transfer n1 --data typo')).toEqual(ends(1, 'is not the data folder'));
  expect(await run(`check ${flags.join(' ')} --url ${url}`)).toEqual(ends(0, 'It fits everything that is stored'));
  expect(await run('backup graph.db --data data --json')).toEqual(ends(0, '"attention":null'));
  expect(await run('export graph.jsonl --data data --json')).toEqual(ends(0, '"attention":[]'));
  const whole = readFileSync(join(app, 'graph.jsonl'), 'utf8');
  for (const text of ['Dear diary', 'ada@example.org', 'bob@example.org']) expect(whole).toContain(text);

  // Without the folder, a command is a visitor.
  expect(await run(`export graph.jsonl --url ${url}`)).toEqual(ends(1, 'rules hide data of Member, Diary'));
  expect(readFileSync(join(app, 'graph.jsonl'), 'utf8')).toBe(whole);
  expect(await run(`check --accounts --no-social --url ${url}`)).toEqual(ends(1, 'only operators read all of it'));
  expect(await run(`account bob --operator --url ${url}`)).toEqual(ends(1, 'in --data'));

  const signIn = 'mutation { signIn(name: "bob", password: "a phrase of his own") { token } }';
  const { token } = (await askForData<{ signIn: { token: string } }>(url, signIn)).signIn;
  const ofBob = await run('export - --data data', { token });
  expect(ofBob).toEqual(ends(0, 'Attention: The file lacks what rules hide from this token, of Member, Diary'));
  expect(ofBob.text).not.toContain('Dear diary');
});

test('`up --accounts` refuses a schema in which nobody could have an account', async () => {
  const [port, peerPort] = await freePorts(2);
  const where = ['--nodes', '1', '--port', String(port), '--peer-port', String(peerPort)];
  const app = testFolder();
  writeFileSync(join(app, 'instaface.graphql'), 'type Note @entity { text: String }');
  const up = new CommandProcess(['up', '--accounts', '--no-social', ...where], { cwd: app });
  expect(await up.ended).toMatchObject({ code: 1, stderr: expect.stringContaining('@subject') });
});
