// Goal: five nodes on three machines start as docs/operating.md says, survive the loss of a machine, and continue with a restored backup.
// Method: the commands of that page, with a loopback address in place of each machine's. Only Linux answers on loopback addresses other than 127.0.0.1.
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ownProgram } from '#server/config/program-folder.ts';
import { askUntilAnswered } from '#tests/support/cluster/cluster-process.ts';
import { codeBlocks } from '#tests/support/docs-blocks.ts';
import { describeWithService, privateDatabase } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';

const root = resolve(import.meta.dirname, '../..');
const startBoundMs = 90_000;
const blocksOf = (chapter: string) => codeBlocks(join(root, 'docs/operating.md'), { chapter, language: 'sh' });
const [settings, ...machines] = blocksOf('Plain machines');
const [backup, restore] = blocksOf('Backup and restore');
const token = 'a-token-of-this-test';
const network = `127.${(process.pid >> 7) & 127 || 1}.${process.pid & 127}`;

const onLinux =
  process.platform === 'linux' ? await privateDatabase() : ({ kind: 'none', reason: 'addresses of Linux' } as const);

describeWithService('five nodes on three machines', onLinux, (service) => {
  const folder = mkdtempSync(join(tmpdir(), 'instaface-machines-'));
  const running: ChildProcess[] = [];
  const headers = { authorization: `Bearer ${token}` };
  const databaseUrl = service.freshUrl();
  const nodesUser = `nodes_${process.pid}`;
  const urls = [1, 2, 3].map((machine) => `http://${network}.${machine}:4000`);

  function here(text: string): string {
    const nodesUrl = Object.assign(new URL(databaseUrl), { username: nodesUser, password: 'password' });
    return text
      .replaceAll(/mysql:\S+/g, nodesUrl.href)
      .replaceAll(/10\.0\.0\.(\d)/g, `${network}.$1`)
      .replaceAll('npm run instaface --', `node ${ownProgram}`);
  }

  /** Runs a command with the settings of the nodes. Returns what it printed. */
  function operate(text: string): string {
    const env = { ...process.env, INSTAFACE_TOKEN: token };
    const command = `set -a && . ./cluster.env && set +a && ${here(text)}`;
    const { status, stdout, stderr } = spawnSync('bash', ['-c', command], { cwd: folder, encoding: 'utf8', env });
    if (status !== 0) throw new Error(stderr);
    return stdout;
  }

  /** Starts the shell of one machine, in a separate process group. It ends when its nodes have ended. */
  function startMachine(text: string): ChildProcess {
    const machine = spawn('bash', ['-c', `${here(text)}\nwait`], { cwd: folder, detached: true, stdio: 'ignore' });
    running.push(machine);
    return machine;
  }

  async function query(...statements: readonly string[]): Promise<void> {
    const connection = await createConnection(Object.assign(new URL(service.url), { pathname: '' }).href);
    for (const statement of statements) await connection.query(statement);
    await connection.end();
  }

  beforeAll(async () => {
    const schema = new URL(databaseUrl).pathname.slice(1);
    await query(`create user ${nodesUser} identified by 'password'`, `grant all on ${schema}.* to ${nodesUser}`);
    writeFileSync(join(folder, 'cluster-secret'), 'a secret of this test alone');
    writeFileSync(join(folder, 'tokens'), `operate ${token}\n`);
    expect(spawnSync('bash', ['-c', here(settings?.text ?? '')], { cwd: folder }).status).toBe(0);
  });
  afterAll(async () => {
    await Promise.all(running.map(stopMachine));
    await query(`drop user ${nodesUser}`);
    rmSync(folder, { recursive: true, force: true });
  });

  test('form one cluster, which survives the loss of a machine', { timeout: 3 * startBoundMs }, async () => {
    expect(machines).toHaveLength(3);
    const [first] = await startAll();
    await create('ada');
    await stopMachine(first);
    expect(await nameOf('ada')).toBe('ada');
  });

  test('continue with a restored backup', { timeout: 3 * startBoundMs }, async () => {
    expect(operate(backup?.text ?? 'false')).toMatch(/^backup\.db: the graph of cluster \S+ up to commit \d+, .*\n$/);
    await create('bob');
    await Promise.all(running.map(stopMachine));
    await query(`drop database ${new URL(databaseUrl).pathname.slice(1)}`);
    expect(operate(restore?.text ?? 'false')).toContain('up to commit');
    await startAll();
    // The backup has the first one, and the log of the nodes the second one.
    expect([await nameOf('ada'), await nameOf('bob')]).toEqual(['ada', 'bob']);
  });

  async function startAll(): Promise<readonly ChildProcess[]> {
    const started = machines.map(({ text }) => startMachine(text));
    for (const url of urls) {
      const isReady = async (): Promise<boolean> => (await fetch(`${url}/health/ready`)).ok;
      await waitFor(`${url} to be ready`, isReady, startBoundMs);
    }
    return started;
  }

  async function create(name: string): Promise<void> {
    // With a key, because it is sent again until it is answered.
    const text = 'mutation ($input: CreateUserInput!) { createUser(input: $input) { user { id } } }';
    const input = { handle: name, name, idempotencyKey: randomUUID() };
    await askUntilAnswered(urls[2] ?? '', text, { input }, { headers });
  }

  async function nameOf(handle: string): Promise<string | undefined> {
    const find = 'query ($handle: String!) @read(consistency: LINEARIZABLE) { user(handle: $handle) { name } }';
    const { user } = await askUntilAnswered<{ user: { name: string } | null }>(
      urls[2] ?? '',
      find,
      { handle },
      { headers },
    );
    return user?.name;
  }
});

async function stopMachine(machine: ChildProcess | undefined): Promise<void> {
  if (machine?.pid === undefined || machine.exitCode !== null || machine.signalCode !== null) return;
  const gone = new Promise((ended) => {
    machine.once('exit', ended);
  });
  process.kill(-machine.pid, 'SIGTERM');
  await gone;
}
