/**
 * Goal: `up` and the commands beside it work if clients need tokens. Its demo graph and its bot get a separate token, which appears on no command line. Method:
 * start it as a user would, with a file of tokens and nothing else.
 */
import { spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ownProgram } from '#server/config/program-folder.ts';
import { ask, askForData } from '#tests/support/cluster/cluster-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';

const startMsMax = 90_000;

test('the demo graph and the bot of `up` need no INSTAFACE_TOKEN', { timeout: 2 * startMsMax }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'up-'));
  const token = randomBytes(20).toString('hex');
  const tokenFile = join(folder, 'tokens');
  writeFileSync(tokenFile, `operate ${token}\n`, { mode: 0o600 });
  const [port, peerPort] = await freePorts(2);
  const where = ['--port', String(port), '--peer-port', String(peerPort), '--data', join(folder, 'data')];
  const { INSTAFACE_TOKEN: _none, ...env } = process.env;
  const up = spawn(process.execPath, [ownProgram, 'up', '--nodes', '1', ...where], {
    env: { ...env, INSTAFACE_TOKEN_FILE: tokenFile },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [up.stdout, up.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()));
  const ended = new Promise((resolve) => up.once('close', resolve));
  onTestFinished(async () => {
    up.kill('SIGTERM');
    await ended;
    rmSync(folder, { recursive: true, force: true });
  });

  await waitFor('the bot to start', () => output.includes('The bot sends') || up.exitCode !== null, startMsMax);
  expect(output).toContain('The demo graph was created.');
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
  type Member @entity(key: "name") @access(write: ["self"]) { name: String! @subject, mail: String! @access(read: ["self"]) }
  type Diary @entity @access(read: ["owner"], write: ["owner"]) { text: String!, owner: Member! @association(type: "keptby", inverse: "keeps") }`;

test('commands operate a cluster of `up --accounts` by its folder', { timeout: 4 * startMsMax }, async () => {
  const app = mkdtempSync(join(tmpdir(), 'up-'));
  writeFileSync(join(app, 'instaface.graphql'), diaries);
  const [port, peerPort] = await freePorts(2);
  const { INSTAFACE_TOKEN: _none, ...env } = process.env;
  const flags = ['--accounts', '--no-social', '--data', 'data'];
  const where = ['--nodes', '1', '--port', String(port), '--peer-port', String(peerPort)];
  const up = spawn(process.execPath, [ownProgram, 'up', ...flags, ...where], { cwd: app, env });
  let output = '';
  for (const stream of [up.stdout, up.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()));
  const ended = new Promise((resolve) => up.once('close', resolve));
  onTestFinished(async () => {
    up.kill('SIGTERM');
    await ended;
    rmSync(app, { recursive: true, force: true });
  });
  await waitFor('the node', () => /^ready$/m.test(output) || up.exitCode !== null, startMsMax);
  const url = `http://127.0.0.1:${port}`;
  const run = (line: string, { input = '', token = '' } = {}) => {
    const options = { cwd: app, env: { ...env, INSTAFACE_TOKEN: token }, input, encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync(process.execPath, [ownProgram, ...line.split(' ')], options);
    return { status, text: stdout + stderr };
  };
  const ends = (status: number, text: string) => ({ status, text: expect.stringContaining(text) });

  const seed = { Member: [{ name: 'ada', mail: 'ada@example.org' }], Diary: [{ text: 'Dear diary', owner: 'ada' }] };
  expect(run('seed - --data data', { input: JSON.stringify(seed) })).toEqual(ends(0, '2 entities created'));
  const members = 'name,mail\nbob,bob@example.org\n';
  expect(run('import - --type Member --data data', { input: members })).toEqual(ends(0, '1 Member (1 new)'));
  expect(run('account bob --data data')).toEqual(ends(1, 'No password was given'));
  expect(run('account bob --data data', { input: 'a phrase of his own\n' })).toEqual(ends(0, 'is changed'));
  expect(run('transfer n1 --data typo')).toEqual(ends(1, 'is not the data folder'));
  expect(run(`check ${flags.join(' ')} --url ${url}`)).toEqual(ends(0, 'It fits everything that is stored'));
  expect(run('backup graph.db --data data --json')).toEqual(ends(0, '"attention":null'));
  expect(run('export graph.jsonl --data data --json')).toEqual(ends(0, '"attention":[]'));
  const whole = readFileSync(join(app, 'graph.jsonl'), 'utf8');
  for (const text of ['Dear diary', 'ada@example.org', 'bob@example.org']) expect(whole).toContain(text);

  // Without the folder, a command is a visitor.
  expect(run(`export graph.jsonl --url ${url}`)).toEqual(ends(1, 'rules hide data of Member, Diary'));
  expect(readFileSync(join(app, 'graph.jsonl'), 'utf8')).toBe(whole);
  expect(run(`check --accounts --no-social --url ${url}`)).toEqual(ends(1, 'rules hide some of Member, Diary'));
  expect(run(`account bob --operator --url ${url}`)).toEqual(ends(1, 'in --data'));

  const signIn = 'mutation { signIn(name: "bob", password: "a phrase of his own") { token } }';
  const { token } = (await askForData<{ signIn: { token: string } }>(url, signIn)).signIn;
  const ofBob = run('export - --data data', { token });
  expect(ofBob).toEqual(ends(0, 'Attention: The file lacks what rules hide from this token, of Member, Diary'));
  expect(ofBob.text).not.toContain('Dear diary');
});

test('`up --accounts` refuses a schema in which nobody could have an account', { timeout: startMsMax }, () => {
  const app = mkdtempSync(join(tmpdir(), 'up-'));
  onTestFinished(() => rmSync(app, { recursive: true }));
  writeFileSync(join(app, 'instaface.graphql'), 'type Note @entity { text: String }');
  const options = { cwd: app, encoding: 'utf8', timeout: startMsMax } as const;
  expect(spawnSync(process.execPath, [ownProgram, 'up', '--accounts', '--no-social'], options)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('@subject'),
  });
});
