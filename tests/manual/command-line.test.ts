// Goal: every command of docs/reference/command-line.md works as written, with and without accounts. Method: a cluster from the package on its default
// ports. Placeholders get values, and options in brackets are given.
import { expect, test } from 'vitest';
import { commands } from './examples.ts';
import { newMachine, stepMsMax, type Machine } from './machine.ts';
import { startMariadb } from './mariadb.ts';
import { describePage, pageAt, type Page } from './page.ts';

const movingData = pageAt('docs/moving-data.md');
const types = `type Photo @entity(key: "url") {
  url: String!, caption: String, takenAt: DateTime
  owner: User @association(type: "ownedby", inverse: "owns")
  tags: [User!]! @association(type: "tags", inverse: "taggedin")
}`;

/** Runs the examples of the page, which leave out the name of the program. */
function commandsOf(page: Page, machine: Machine, used = new Set<string>()) {
  const line = (text: string): string => {
    used.add(text.split(' ')[0] ?? '');
    return `instaface ${text.replaceAll(/[[\]]/g, '')}`;
  };
  return {
    line,
    plain: (text: string) => machine.run(line(text)),
    example: (part: string, values: Readonly<Record<string, string>> = {}, input = '') =>
      machine.run(line(page.take(part, values)), input),
  };
}

describePage('docs/reference/command-line.md', (page) => {
  const used = new Set<string>();

  test.each(['', '--accounts'])('operates a cluster and moves its data: up %s', async (accounts) => {
    const machine = await newMachine();
    const { line, plain, example } = commandsOf(page, machine, used);
    machine.write('instaface.graphql', `${types} ${accounts && 'extend type Photo @access(read: ["everybody"])'}`);
    await machine.run(`${page.take('instaface schema >')} ${accounts}`);
    expect(machine.read('schema.graphql').includes('signIn(')).toBe(accounts !== '');
    expect(await plain(`schema ${accounts}`)).toBe(machine.read('schema.graphql'));
    expect(await plain(`types ${accounts}`)).toContain('instaface.types.ts is written');
    const up = await machine.up(line(`${movingData.take('up --no-demo')} --no-bot ${accounts}`));

    machine.write('seed.json', movingData.take('"User": ['));
    await example('seed FILE', { FILE: 'seed.json' });
    machine.write('friends.txt', 'ada bob\nbob cy\n');
    await example('import FILE --dry-run', { FILE: 'friends.txt' });
    const counts = 'query @read(consistency: LINEARIZABLE) { users { totalCount } photos { totalCount } }';
    const people = (totalCount: number) => ({ users: { totalCount }, photos: { totalCount: 2 } });
    expect(await machine.data(counts)).toEqual(people(2));
    await example('import FILE', { FILE: 'friends.txt' });
    await example('export FILE.csv', { FILE: 'friends' });
    expect(machine.read('friends.csv').trim().split('\n')).toHaveLength(3);
    await example('export FILE', { FILE: 'graph.jsonl' });
    expect(machine.read('graph.jsonl')).toContain('photos.example/2');
    if (accounts !== '') {
      const account = page.take('account NAME', { NAME: 'ada' });
      await machine.run(line(account.replace(/ \[.*/, '')), 'correct horse battery\n');
      for (const option of account.match(/--[\w-]+/g) ?? []) await plain(`account ada ${option}`);
    }
    await example('backup FILE', { FILE: 'backup.db' });
    const url = `http://127.0.0.1:4000 ${accounts}`;
    expect(await example('check [--data', { DIR: '.instaface', URL: url })).toContain('can be used');
    await example('bot [--rate', { N: '5' });

    const state = () => expect.poll(() => plain('status --json'), { timeout: stepMsMax });
    await example('transfer ID', { ID: 'n2' });
    await state().toContain('"leader":{"id":"n2"}');
    expect(await example('unplug ID', { ID: 'n3' })).toContain('n3');
    expect(await example('plug ID', { ID: 'n3' })).toContain('n3');
    expect(await example('cut A B', { A: 'n1', B: 'n3' })).toContain('n3');
    expect(await example('join A B', { A: 'n1', B: 'n3' })).toContain('n3');
    await example('add ID', { ID: 'n4', 'HOST:PORT': '127.0.0.1:4103', URL: 'http://127.0.0.1:4003' });
    await example('promote ID', { ID: 'n4' });
    await state().toContain('"n4"');
    await example('remove ID', { ID: 'n4' });
    await state().not.toContain('"n4"');
    await up.stop();

    await example('restore FILE', { FILE: 'backup.db' });
    await machine.run('rm -r .instaface/n?/log');
    await example('recover [--members');
    await machine.up(line(`up --no-demo --no-bot ${accounts}`));
    expect(await machine.data(counts)).toEqual(people(3));
    if (accounts !== '')
      await machine.data('mutation { signIn(name: "ada", password: "correct horse battery") { token } }');
  });

  test('writes an app, and purges a type once no node declares it', async () => {
    const machine = await newMachine();
    const { example, plain } = commandsOf(page, machine, used);
    expect(await plain('init')).toContain('wrote  Dockerfile');
    expect(await plain('test')).toMatch(/ pass 1\n/);
    // `failed-deployments.test.ts` has servers for the rest.
    await machine.run('echo KEY: private >> secrets/app.env');
    await expect(example('deploy [--wait', { 'SERVER…': 'root@server' })).rejects.toThrow('No server was changed');
    // Without accounts, a client needs no token.
    const schema = machine.read('instaface.graphql').replace(/^(extend schema.*) @accounts/m, '$1');
    machine.write('instaface.graphql', schema);
    machine.write('old.graphql', `${schema} type Draft @entity { text: String }`);
    const peers = '--peers n1=127.0.0.1:4100,n2=127.0.0.1:4101';
    machine.env['INSTAFACE_CLUSTER_SECRET_FILE'] = 'secrets/cluster-secret';
    const start = (nth: number, file: string) =>
      machine.start(`instaface node --id n${nth + 1} --port 400${nth} --peer-port 410${nth} --schema ${file} ${peers}`);
    const until = (command: () => Promise<unknown>) =>
      expect.poll(() => command().catch(String), { timeout: stepMsMax });
    machine.env['INSTAFACE_GATEWAY_THREADS'] = '1';
    const [first, second] = [start(0, 'old.graphql'), start(1, 'old.graphql')];
    await until(() => machine.create('Draft', { idempotencyKey: 'draft' })).not.toContain('Error');
    const purge = () => example('purge TYPE', { 'TYPE[.PROPERTY]': 'Draft' });
    await first.stop();
    start(0, 'instaface.graphql');
    await until(() => plain('status')).toContain('the schema of n2 differs');
    await until(purge).toContain('SCHEMA_DIFFERS');
    await second.stop();
    start(1, 'instaface.graphql');
    await expect(plain('purge Draft')).rejects.toThrow('add --yes');
    await until(purge).toContain('none is left');
    expect(await machine.data('{ undeclared { entities(type: "Draft") { nodes { id } } } }')).toEqual({
      undeclared: { entities: { nodes: [] } },
    });
  });

  test('runs a migration', async () => {
    const machine = await newMachine();
    const { example, line, plain } = commandsOf(page, machine, used);
    machine.write('instaface.graphql', types);
    machine.write(
      'instaface.functions.mjs',
      `export const migrations = { look: 'Photo', fail: 'Photo' };
      export async function look() {}
      export async function fail() { throw new Error('out of film'); }`,
    );
    await machine.up(line('up --nodes 1 --no-demo --no-bot'));
    await machine.create('Photo', { url: 'a' });
    expect(await example('migrate NAME', { 'NAME [--page N]': 'look --page 5' })).toContain('look is complete');
    await expect(plain('migrate fail')).rejects.toThrow('the cluster keeps trying: out of film');
    await expect(plain('migrate other')).rejects.toThrow('it has look, fail');
    await plain('export graph.jsonl');
    expect(machine.read('graph.jsonl')).not.toContain('migration ');
  });

  test('starts with every option of up, and a node by itself', async () => {
    const machine = await newMachine();
    const { line, plain } = commandsOf(page, machine, used);
    machine.write(
      'shop.graphql',
      'type Customer @entity(key: "mail") @subject @access(read: ["self"], write: ["self"]) { mail: String! }',
    );
    const values = {
      DIR: 'shop',
      FOLDER: 'dist',
      URL: 'sqlite:shop.db',
      PATH: 'shop.graphql',
      LIST: 'https://shop.example',
      WHO: 'all',
      PAGE: '/account',
    };
    const up = await machine.up(line(page.take('up [--nodes', values)));
    expect(await machine.data('{ customers { totalCount } }')).toEqual({ customers: { totalCount: 0 } });
    await up.stop();

    const redis = machine.start('redis-server --save ""');
    await redis.prints('Ready to accept connections');
    machine.env['REDIS_URL'] = 'redis://127.0.0.1';
    await plain(page.take('config [NAME', { 'NAME=VALUE …': 'queryDepthMax=2' }));
    const node = page.take('node --id', { 'host:port,…': '127.0.0.1:4100' });
    await plain(node.replace('node', 'doctor'));
    machine.start(line(node));
    await expect
      .poll(() => machine.ask('{ users { nodes { friends { totalCount } } } }'), { timeout: stepMsMax })
      .toMatchObject({ errors: [{ extensions: { code: 'LIMIT_EXCEEDED' } }] });
  });

  test('finds a deletion in the archive, and undoes it from a backup', async () => {
    const machine = await newMachine();
    const { plain } = commandsOf(page, machine, used);
    await machine.up('instaface up --nodes 1 --no-demo --no-bot');
    await plain('backup before.db');
    const id = await machine.create('User', { handle: 'ada', name: 'Ada' });
    await machine.data(`mutation { deleteUser(input: { id: "${id}" }) { deletedId } }`);
    await expect.poll(() => plain('commits --deleted-ids'), { timeout: stepMsMax }).toBe(`${id} User\n`);
    machine.write('ids.txt', id);
    const created = Number.parseInt(await plain(`commits --entity ${id}`), 10);
    await plain(`undelete before.db --until ${created} --ids ids.txt`);
    expect(await machine.data('{ user(handle: "ada") { id } }')).toEqual({ user: { id } });
  });

  test('the tests above have run every command', () => {
    expect([...used].toSorted()).toEqual(commands.toSorted());
  });

  test('names commands of other programs, and parts of commands', () => {
    page.notRun('the beginning of a command', 'npm run instaface -- COMMAND', 'check --data', 'check --url');
    page.runBy('tests/processes/own-schema.test.ts', 'npm --prefix');
  });
});

describePage('docs/moving-data.md', (page) => {
  test('seeds, imports tables, and copies the graph to a second cluster', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Photo @entity'));
    machine.write('seed.json', page.take('"User": ['));
    machine.write('photos.csv', page.take('Taken At'));
    machine.write('tags.csv', page.take('from,to\n'));
    await machine.up();
    await machine.up('instaface up --nodes 1 --no-demo --no-bot --data other --port 4200 --peer-port 4300');
    for (const part of ['seed seed', 'seed seed', 'import photos', 'import tags', 'export graph', 'import graph.jsonl'])
      await machine.run(page.take(part));

    expect(machine.read('table.csv').trim().split('\n')).toHaveLength(5);
    const query = `query @read(consistency: LINEARIZABLE) {
      photos { totalCount }
      photo(url: "https://photos.example/3") { takenAt owner { handle } tags { nodes { handle } } }
    }`;
    expect(await machine.data(query, {}, { url: 'http://127.0.0.1:4200' })).toEqual({
      photos: { totalCount: 4 },
      photo: { takenAt: '2026-02-01T00:00:00.000Z', owner: { handle: 'ada' }, tags: { nodes: [{ handle: 'bob' }] } },
    });
  });

  test('imports from other systems', async () => {
    const machine = await newMachine();
    await Promise.all([machine.up(), startMariadb(machine)]);
    await machine.run('mysql', "create database app; use app; create table friends as select 'me' a, 'mysql' b");
    const node = (id: string, name: string) => ({ type: 'node', id, labels: ['User'], properties: { name } });
    const friendship = { type: 'relationship', id: '0', label: 'KNOWS', start: { id: '1' }, end: { id: '2' } };
    const neo4j = [node('1', 'neo'), node('2', 'trinity'), friendship].map((line) => JSON.stringify(line)).join('\n');
    // By a part of the command: the files that it reads, and the name of somebody whom it imports.
    const sources: Readonly<Record<string, readonly [Readonly<Record<string, string | Buffer>>, string]>> = {
      'import graph.json': [{ 'graph.json': neo4j }, 'trinity'],
      'cat header.csv': [{ 'header.csv': 'personId:ID,name\n', 'nodes.csv': 'p1,Morpheus\n' }, 'Morpheus'],
      'mysql -B -e': [{}, 'mysql'],
      '.links[]': [
        { 'graph.json': '{ "nodes": [{ "id": "j1", "name": "Jay" }], "links": [{ "source": "j1", "target": "me" }] }' },
        'Jay',
      ],
      // Facebook writes each byte of UTF-8 as a character.
      friends_v2: [
        { 'your_friends.json': '{ "friends_v2": [{ "name": "Zo\\u00c3\\u00ab", "timestamp": 1600000000 }] }' },
        'Zoë',
      ],
      'follower.js': [
        { 'follower.js': 'window.YTD.follower.part0 = [\n{ "follower": { "accountId": "4711" } }]' },
        'Person 4711',
      ],
      'Connections.csv': [
        {
          'Connections.csv':
            'Notes:\n"Some mail addresses are missing."\n\nFirst Name,Last Name,URL,Connected On\nLin,Ked,https://www.linkedin.com/in/lin,05 Jan 2024\n',
        },
        'Lin Ked',
      ],
      'contacts.csv': [
        { 'contacts.csv': 'First Name,Last Name,E-mail 1 - Value\nGoo,Gle,goo@example.org\nNo,Mail,\n' },
        'Goo Gle',
      ],
      'windows-1252': [{ FILE: Buffer.from('me René\n', 'latin1') }, 'René'],
    };
    const names = async () => JSON.stringify(await machine.data('{ users(first: 100) { nodes { name } } }'));
    const run = (command: string) => machine.run(command.replace(/(^|\| )import /, '$1instaface import '));
    for (const [part, [files, name]] of Object.entries(sources)) {
      for (const [file, text] of Object.entries(files)) machine.write(file, text);
      await run(page.take(part));
      await expect.poll(names).toContain(`"${name}"`);
    }
    // Without a PostgreSQL server: what `psql --csv` prints.
    await run(page.take('psql --csv').replace(/^psql .*'/, "printf 'from,to\\nme,postgres\\n'"));
    await machine.run(page.take('npx instaface import -'), 'me piped\n');
    await expect.poll(names).toMatch(/"piped".*"postgres"/);
  });

  test('names a command of another program, and parts of commands', () => {
    page.notRun('a command of Neo4j', 'CALL apoc');
    page.notRun('the beginning of a command', 'import -', 'mysql -B');
  });
});
