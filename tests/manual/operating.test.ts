// Goal: the commands of docs/operating.md and docs/backups.md work as written. Method: one machine has the addresses
// of all three machines and of the database server, and a terminal for each.
import { execSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { certificateWarning } from '#server/config/credentials/peer-certificates.ts';
import { ownVersion } from '#server/config/program-folder.ts';
import { readConfig } from '#server/config/read-config.ts';
import { environmentOutsideNpm, sharedPackage } from '#tests/support/installed-package.ts';
import { formerRelease, readFixture } from '#tests/support/stored-data/data-fixture.ts';
import { unpackProgram } from '#tests/support/stored-data/program-copy.ts';
import { waitFor } from '#tests/support/wait.ts';
import { newMachine, stepMsMax, type Machine } from './machine.ts';
import { startMariadb } from './mariadb.ts';
import { describePage, pageAt } from './page.ts';

const backups = pageAt('docs/backups.md');
const handles = 'query @read(consistency: LINEARIZABLE) { users { nodes { handle } } }';
const people = (...all: readonly string[]) => ({ users: { nodes: all.map((handle) => ({ handle })) } });

/** A command of the first machine, as it is on another one. */
const onMachine = (nth: number, text: string) => text.replaceAll(/(?<=\bn|10\.0\.0\.)1\b/g, String(nth));

const functions = `
  export const welcomeLater = (input, graph) => (graph.later(welcome, input), true);
  export async function welcome({ handle }, client) {
    await client.execute('mutation ($handle: String!) { createUser(input: { handle: $handle, name: "x" }) { __typename } }', { handle });
  }`;

async function areReady(machine: Machine, ...addresses: readonly string[]): Promise<void> {
  for (const address of addresses)
    await waitFor(`${address} to be ready`, () => machine.run(`curl -sf ${address}/health/ready`), stepMsMax);
}

describePage('docs/operating.md', (page) => {
  /** `blocks`: the commands that start each node. */
  async function prepareMachines() {
    const machine = await newMachine();
    await machine.run('for last in 1 2 3 9; do ip address add 10.0.0.$last/32 dev lo; done');
    await startMariadb(machine);
    await machine.run('mysql', page.take('create user'));
    const random = page.take('openssl rand -hex 16');
    const token = (await machine.run(random)).trim();
    await machine.run(`${random} > cluster-secret && echo operate ${token} > tokens`);
    machine.env['INSTAFACE_TOKEN'] = token;
    const [settings = '', first = ''] = page.takeAll('Plain machines', 'sh');
    const blocks = [1, 2, 3].map((nth) => onMachine(nth, first));
    await machine.run(settings);
    return { blocks, first, machine, token };
  }

  test('three nodes on three machines survive the loss of a machine, the database, a disk and the majority', async () => {
    const { blocks, first, machine, token } = await prepareMachines();
    const operate = (command: string) => machine.run(`set -a && . ./cluster.env && set +a && ${command}`);
    const flags = / node (--id n1 .*)/.exec(first)?.[1];
    await operate(`npx instaface doctor ${flags}`);

    const start = (block = '') => machine.start(block);
    const third = { url: 'http://10.0.0.3:4000', token };
    const create = (handle: string) =>
      waitFor(
        'a leader',
        () => machine.create('User', { handle, name: handle, idempotencyKey: handle }, third),
        stepMsMax,
      );
    const stored = () => waitFor('an answer', () => machine.data(handles, {}, third), stepMsMax);
    let machines = blocks.map(start);
    const stopAll = () => Promise.all(machines.map((terminal) => terminal.stop('SIGTERM')));
    await areReady(machine, '10.0.0.1:4000', '10.0.0.2:4000', '10.0.0.3:4000');
    await create('ada');
    expect(await operate(backups.take('backup backup.db --url'))).toMatch(
      /^backup\.db: the graph of cluster \S+ up to commit/,
    );
    await machines[0]?.stop('SIGKILL');
    await create('bob');

    await stopAll();
    await machine.run('mysql', 'drop database instaface');
    await operate(backups.take('restore backups --yes', { backups: 'backup.db' }));
    await machine.run('rm -r data/n2');
    machines = blocks.map(start);
    // The backup has the first person, and the log of the nodes the second one.
    expect(await stored()).toEqual(people('bob', 'ada'));
    await areReady(machine, '10.0.0.1:4000');
    for (const part of ['remove n2', 'add n2']) {
      const example = page.take(`npx instaface ${part}`);
      await machine.run(`${example} --url http://10.0.0.1:4000`);
    }
    await areReady(machine, '10.0.0.2:4000');

    await stopAll();
    await machine.run('rm -r data/n[12] && for node in data/*; do mv $node/log $node.log; done');
    // Without a terminal, it cannot ask for confirmation.
    await operate(`${backups.take('recover --data data')} --yes`);
    machines = blocks.slice(2).map(start);
    await create('cy');
    expect(await stored()).toEqual(people('cy', 'bob', 'ada'));
  });

  test('the machines are upgraded from the former release, and jobs run after each step', async () => {
    const { blocks, machine, token } = await prepareMachines();
    const [{ program }, { file }] = [unpackProgram(readFixture(formerRelease).program), await sharedPackage()];
    machine.write(
      'instaface.graphql',
      'extend type Mutation { welcomeLater(handle: String!): Boolean @access(call: ["everybody"]) }',
    );
    machine.write('instaface.functions.mjs', functions);
    await machine.run(
      'for nth in 1 2 3; do mkdir $nth && cp cluster* tokens instaface.* $nth && echo {} > $nth/package.json; done',
    );
    const start = (nth: number, command = 'npx instaface') =>
      machine.start(`cd ${nth}\n${blocks[nth - 1]?.replace('npx instaface', command)}`);
    const formerNodes = [1, 2, 3].map((nth) => start(nth, `node ${program}`));
    await areReady(machine, '10.0.0.1:4000', '10.0.0.2:4000', '10.0.0.3:4000');
    const at = (nth: number) => ({ url: `http://10.0.0.${nth}:4000`, token });
    const runJob = async (nth: number, handle: string): Promise<void> => {
      await machine.data(`mutation { welcomeLater(handle: "${handle}") }`, {}, at(nth));
      const read = () => machine.data(`{ user(handle: "${handle}") { handle } }`, {}, at(nth));
      await expect.poll(read, { timeout: stepMsMax }).toEqual({ user: { handle } });
    };

    for (const nth of [1, 2, 3]) {
      await formerNodes[nth - 1]?.stop('SIGTERM');
      // The machine has no way to the registry.
      const outside = { cwd: join(machine.folder, String(nth)), env: environmentOutsideNpm };
      execSync(`cp ${file} . && ${page.take('npm install ./instaface')}`, outside);
      await runJob((nth % 3) + 1, `installed${nth}`);
      start(nth);
      await machine.run(onMachine(nth, page.take('--retry-connrefused')));
      await runJob(nth, `started${nth}`);
    }
    const versions = () => machine.data('{ cluster { nodes { version } } }', {}, at(1));
    await expect
      .poll(versions, { timeout: stepMsMax })
      .toEqual({ cluster: { nodes: blocks.map(() => ({ version: ownVersion() })) } });
  });

  test('makes certificates with which two nodes accept each other, and warn 14 days before their end', async () => {
    const machine = await newMachine();
    await machine.run('for last in 1 2; do ip address add 10.0.0.$last/32 dev lo; done');
    const authority = page.take('-out ca.crt');
    await machine.run(`${authority} mv ca.crt old.crt\n${page.take('n1.csr', { 'CA ca.crt': 'CA old.crt' })}`);
    // The second node has a certificate of a new authority.
    await machine.run(`${authority}${page.take('n1.csr', { n1: 'n2', '10.0.0.1': '10.0.0.2' })} mv ca.crt new.crt`);
    await machine.run(page.take('cat new.crt'));
    for (const nth of [1, 2]) {
      const files = `INSTAFACE_TLS_CERT_FILE=n${nth}.crt INSTAFACE_TLS_KEY_FILE=n${nth}.key INSTAFACE_TLS_CA_FILE=ca.crt`;
      const peers = `--peer-host 10.0.0.${nth} --peers n1=10.0.0.1:4100,n2=10.0.0.2:4100`;
      machine.start(`${files} instaface node --id n${nth} --port 400${nth} ${peers}`);
    }
    await areReady(machine, '127.0.0.1:4001', '127.0.0.1:4002');
    await machine.create('User', { handle: 'ada', name: 'Ada' }, { url: 'http://127.0.0.1:4001' });

    const files = { CERT: 'n1.crt', KEY: 'n1.key', CA: 'ca.crt' };
    const env = Object.entries(files).map(([kind, name]) => [`INSTAFACE_TLS_${kind}_FILE`, join(machine.folder, name)]);
    const { peerTls } = readConfig({ flags: { id: 'n1' }, env: Object.fromEntries(env) });
    const warningAfter = (days: number) => certificateWarning(peerTls, Date.now() + days * 86_400_000);
    expect([warningAfter(365 - 14.1), warningAfter(365 - 13.9)]).toEqual([null, expect.stringContaining('13 days')]);
  });

  test('leaves the proxy to a test with nginx', () => {
    for (const part of ['listen 8443', 'location /graph/']) page.runBy('tests/support/services/nginx.ts', part);

    page.notRun(
      'the test of README.md installs the package in this way',
      'npm pack',
      'npm init -y',
      'npm install FILE',
    );
  });
});

describePage('docs/backups.md', (page) => {
  test('a deleted person is found, restored into a copy, and brought back', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'extend schema @accounts');
    await machine.up('instaface up --no-demo --no-bot --nodes 1');
    await machine.run('instaface backup monday.db');
    const password = 'password: "seven green kettles"';
    const { signUp } = await machine.data<{ signUp: { token: string } }>(
      `mutation { signUp(input: { handle: "ada", name: "Ada" }, ${password}) { token } }`,
    );
    const people = '{ users { nodes { id handle createdAt } } }';
    const before = await machine.data<{ users: { nodes: { id: string }[] } }>(people, {}, signUp);
    await machine.data(`mutation { deleteAccount(${password}) }`, {}, signUp);

    const line = /^(\d+) {2}\S+Z {2}.*deleted User \(1\)\n$/;
    expect(page.take('deleted User')).toMatch(line);
    const [, commit = ''] = await waitFor(
      'the deletion',
      async () => line.exec(await machine.run(page.take('commits --deletions'))),
      stepMsMax,
    );
    const until = { 1041: String(Number(commit) - 1) };
    const copy = await machine.up(page.take('1041 --data copy', until));
    expect(await machine.data(people, {}, { url: 'http://127.0.0.1:5000' })).toEqual(before);
    await copy.stop();
    expect(copy.stdout).toContain('The bot stays off');
    expect(copy.stdout).not.toContain('The bot sends');
    await machine.run(page.take('on-hold'));

    await machine.run(page.take('--deleted-ids', { 1042: commit }));
    expect(await machine.run(page.take('undelete monday.db', until))).toBe('1 of 1 entities are in the graph.\n');
    await expect(machine.data(people, {}, signUp)).rejects.toThrow('UNAUTHENTICATED');
    const { signIn } = await machine.data<{ signIn: { token: string } }>(
      `mutation { signIn(name: "ada", ${password}) { token } }`,
    );
    expect(await machine.data(people, {}, signIn)).toEqual(before);
  });

  test('a lost database comes back from the daily backup and the archive', async () => {
    const machine = await newMachine();
    machine.env['INSTAFACE_RETAINED_ENTRIES'] = '0';
    const first = await machine.up();
    await machine.start(page.take('--daily')).prints(/up to commit/);
    for (const handle of ['ada', 'bob']) await machine.create('User', { handle, name: handle });
    await first.stop();
    await machine.run(`rm .instaface/graph.db && ${page.take('restore backups')}`);
    await machine.up();
    expect(await machine.data(handles)).toEqual(people('bob', 'ada'));
  });

  test('makes another cluster of a backup, while the original runs', async () => {
    const machine = await newMachine();
    await machine.up();
    await machine.create('User', { handle: 'ada', name: 'Ada' });
    await machine.run(`instaface ${page.take('backup - | gzip')}`);
    await machine.run(
      `gunzip < backup.db.gz | instaface ${page.take('restore -')} --data piped --database sqlite:piped/graph.db`,
    );
    await machine.run(page.take('sqlite3 '));
    await machine.up(page.take('--recover --data copy'));
    expect(await machine.data(handles, {}, { url: 'http://127.0.0.1:5000' })).toEqual(people('ada'));
  });
});
