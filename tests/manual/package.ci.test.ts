// Goal: the package runs outside the clone as README.md says: from a file, and on the first Node 26.
// Method: npm installs it, and versions of Node, in empty folders.
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { environmentOutsideNpm, installPackage, sharedPackage } from '#tests/support/installed-package.ts';
import { waitFor } from '#tests/support/wait.ts';
import { root } from './examples.ts';
import { newMachine, stepMsMax, systemPath, type Machine } from './machine.ts';
import { describePage } from './page.ts';
import { servesPages } from './serves-pages.ts';

/** Returns the path of the program. */
function installNode(machine: Machine, version: string): string {
  const [folder, name] = [join(machine.folder, 'old'), `node-linux-${process.arch}`];
  installPackage(folder, `${name}@${version}`);
  return join(folder, 'node_modules', name, 'bin', 'node');
}

type Lists = Record<'friends' | 'likes', { readonly nodes: readonly unknown[] }>;

describePage('README.md', (page) => {
  test('the demo graph answers the query, a follower takes the mutation, and the subscription sees a failover', async () => {
    const machine = await newMachine();
    await machine.up('instaface up --no-bot');
    // The order of the demo's friendships and likes varies.
    const { user } = await machine.data<{ user: Lists }>(page.take('user(handle:').replaceAll(/\(first: \d\)/g, ''));
    const { friends, likes }: Lists = JSON.parse(page.take('"totalCount": 7')).user;
    expect(user.friends).toEqual({ ...friends, nodes: expect.arrayContaining([...friends.nodes]) });
    expect(user.likes.nodes).toEqual(expect.arrayContaining([...likes.nodes]));

    await machine.run('instaface transfer n1');
    expect(JSON.parse(await machine.run(page.take('upsertUser')))).toMatchObject({
      data: { upsertUser: { commit: { leader: 'n1' } } },
      extensions: { instaface: { role: 'FOLLOWER' } },
    });

    const states = machine.follow(page.take('subscription'), {}, { url: 'http://127.0.0.1:4001' });
    await states.prints('"leader":{"id":"n1"}');
    await machine.run('instaface unplug n1');
    await states.prints(/"leader":\{"id":"n[23]"\}/);
    page.notRun('`tests/e2e/compose.test.ts` starts these containers', 'docker compose up');
  });

  test('creates and starts the app, runs its client, and stops at Ctrl-C', async () => {
    const machine = await newMachine({ installed: false });
    const { file } = await sharedPackage();
    copyFileSync(file, join(machine.folder, basename(file)));
    const commands = page.take('npx instaface init').trim().split('\n');
    // The machine has no network, and npm needs the registry.
    execFileSync('bash', ['-ec', commands.slice(0, -1).join('\n')], {
      cwd: machine.folder,
      env: { ...environmentOutsideNpm, PATH: systemPath },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const withoutComments = machine.read('instaface.graphql').replaceAll(/^ *[#"].*\n/gm, '');
    expect(withoutComments).toBe(page.take('type Note'));

    const up = await machine.up(commands.at(-1));
    await servesPages(machine);
    const signUp = 'mutation { signUp(input: { handle: "bob" }, password: "correct horse battery") { token } }';
    const { signUp: bob } = await machine.data<{ signUp: { token: string } }>(signUp);
    await machine.data('mutation { addNote(text: "Only for Bob") { id } }', {}, bob);
    machine.write('app.mjs', page.take("from 'instaface/client'"));
    const app = machine.start(page.take('node app.mjs', { node: process.execPath }));
    await app.prints("[ { text: 'Buy milk' } ]");
    const signIn = 'mutation { signIn(name: "ada", password: "a long enough phrase") { token } }';
    const { signIn: ada } = await machine.data<{ signIn: { token: string } }>(signIn);
    await machine.data('mutation { addNote(text: "Call Bob") { id } }', {}, ada);
    await app.prints("[ { text: 'Call Bob' }, { text: 'Buy milk' } ]");

    const pids = await machine.run('cat .instaface/n?/node.pid | xargs');
    expect(pids).toMatch(/^\d+\n$/);
    await up.stop();
    expect(await machine.run(`for pid in ${pids.trim()}; do [ ! -e /proc/$pid ] || echo $pid; done`)).toBe('');
    expect(await machine.run('npm test')).toMatch(/ pass 1\n/);
    page.notRun('scripts of a clone: `npm start` is `up`, and CI runs the others', 'npm test', 'npm pack');
  });

  test('says on an older Node what it needs', async () => {
    const machine = await newMachine();
    const old = installNode(machine, '24.0.0');
    const needed = /needs Node 26 or newer, and this is v24\.0\.0: install it from nodejs\.org/;
    await expect(machine.run(`${old} node_modules/.bin/instaface up`)).rejects.toThrow(needed);
    machine.write('embed.js', "import { start } from 'instaface'; await start({ memory: true });");
    await expect(machine.run(`${old} embed.js`)).rejects.toThrow(needed);
  });

  test('installs without a warning in at most 110 MB, and keeps its graphql beside that of an app', async () => {
    const machine = await newMachine({ installed: false });
    installPackage(machine.folder, 'graphql@16');
    const words = ['install', '--no-fund', (await sharedPackage()).file];
    const installed = spawnSync('npm', words, { cwd: machine.folder, env: environmentOutsideNpm, encoding: 'utf8' });
    expect(installed).toMatchObject({ status: 0, stderr: '' });
    const [bytes] = (await machine.run(`du -sb ${(await sharedPackage()).app}/node_modules`)).split('\t');
    expect(Number(bytes)).toBeLessThan(110_000_000);
    await machine.up('npx instaface up --nodes 1 --no-demo --no-bot');
    const states = machine.follow('subscription { cluster { leader { id } } }');
    await states.prints('"leader":{"id":"n1"}');
    expect(await machine.run(`curl -s 'http://127.0.0.1:4000/graphql?query=%7Bnone%7D'`)).toContain(
      'Cannot query field',
    );
  });

  test('runs a node and a graph on the oldest Node for the program, beside a node on a newer one', async () => {
    const machine = await newMachine();
    const old = installNode(machine, '26.0.0');
    // In a clone, the build runs first, from its sources.
    execFileSync(old, [join(root, 'server', 'build', 'build.ts'), 'program'], { stdio: 'pipe' });
    const flags = '--accounts --peers n1=127.0.0.1:4101,n2=127.0.0.1:4102';
    machine.env['INSTAFACE_CLUSTER_SECRET'] = 'a secret of this test alone, of some length';
    const urls = [`INSTAFACE_GATEWAY_THREADS=1 ${old} node_modules/instaface/dist/instaface.js`, 'instaface'].map(
      (program, index) => {
        machine.start(`${program} node --id n${index + 1} --port 400${index + 1} --peer-port 410${index + 1} ${flags}`);
        return `http://127.0.0.1:400${index + 1}`;
      },
    );
    for (const url of urls)
      await waitFor(`${url} to be ready`, () => machine.run(`curl -sf ${url}/health/ready`), stepMsMax);
    for (const [index, url] of urls.entries()) {
      const [name, password] = [`person${index}`, 'password: "correct horse"'];
      await machine.data(
        `mutation { signUp(input: { handle: "${name}", name: "A" }, ${password}) { name } }`,
        {},
        { url },
      );
      const signIn = `mutation { signIn(name: "${name}", ${password}) { name } }`;
      for (const other of urls) expect(await machine.data(signIn, {}, { url: other })).toEqual({ signIn: { name } });
    }

    machine.write(
      'embed.js',
      `import { start } from 'instaface';
      import { connect } from 'instaface/client';
      const graph = await start({ memory: true, port: 4000 });
      const client = connect('http://127.0.0.1:4000');
      const query = '{ users { totalCount } }';
      console.log((await graph.execute(query)).data.users.totalCount, (await client.query(query)).users.totalCount);
      client.close();
      await graph.stop();`,
    );
    expect(await machine.run(`${old} embed.js`)).toBe('0 0\n');

    await machine.run('instaface init');
    expect(await machine.run(`${old} node_modules/instaface/dist/instaface.js test`)).toMatch(/ pass 1\n/);
  });
});
