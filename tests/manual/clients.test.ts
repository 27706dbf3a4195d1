// Goal: the programs of the manual work as written. Method: each one is a file in the folder of an app, which Node runs.
import { expect, test } from 'vitest';
import * as clientExports from '#server/client/client.ts';
import { waitFor } from '#tests/support/wait.ts';
import { startApp } from './embedded-app.ts';
import { read } from './examples.ts';
import { newMachine, stepMsMax } from './machine.ts';
import { describePage } from './page.ts';

/** The names that a file of the client exports, types included. */
function exportsOf(file: string): readonly string[] {
  const text = read(`server/client/${file}`);
  const lists = text.match(/(?<=^export (?:type )?\{)[^}]*/gm) ?? [];
  return [
    ...(text.match(/(?<=^export (?:async )?(?:function|class|const|interface|type) )\w+/gm) ?? []),
    ...lists.flatMap((list) => list.match(/\w+(?=,|\s*$)/g) ?? []),
    ...(text.match(/(?<=^export \* from '\.\/)[^']*/gm) ?? []).flatMap(exportsOf),
  ];
}

/** The public members of a class or an interface. */
function membersOf(file: string, name: string): readonly string[] {
  const [body = ''] = new RegExp(`^export (class|interface) ${name}\\b[^]*?^\\}`, 'm').exec(read(file)) ?? [];
  const members = body.match(/(?<=^ {2}(?:readonly |async |get )?)(?!constructor)\w+(?=\??[:(<]| =)/gm) ?? [];
  expect(members, name).not.toEqual([]);
  return members;
}

test('the reference names every export, option and member of the client', () => {
  const exported = [...exportsOf('client.ts'), ...exportsOf('react.ts')];
  expect(exported).toEqual(expect.arrayContaining([...Object.keys(clientExports), 'useLive', 'ListEdge']));
  const named = (prefix: string, file: string, ...types: readonly string[]) =>
    types.flatMap((type) => membersOf(file, type)).map((member) => prefix + member);
  const names = [
    ...exported,
    ...named('graph.', 'server/client/client.ts', 'Client'),
    ...named('', 'server/client/client-options.ts', 'ClientOptions'),
    ...named('', 'server/client/documents.ts', 'Operation'),
    ...named('error.', 'server/client/operations.ts', 'GraphError'),
    ...named('', 'server/client/uploads.ts', 'FileOptions'),
    ...named('', 'server/client/live-list.ts', 'LiveListOptions', 'LiveList'),
    ...named('link.', 'server/client/mailed-links.ts', 'AccountLink'),
    ...named('link.', 'schema/account-links.ts', 'LinkDescription'),
  ];
  expect(names).toEqual(expect.arrayContaining(['graph.token', 'graph.session', 'graph.mutate', 'patienceMs']));
  const text = read('docs/reference/clients.md');
  expect(names.filter((name) => !new RegExp(`\`${name}[\`(]`).test(text))).toEqual([]);
});

describePage('docs/reference/clients.md', (page) => {
  test('its query gives a visitor the possible types that Apollo Client needs', async () => {
    const query = page.take('possibleTypes { name }');
    const { graph } = await startApp(
      `type Person @entity(key: "handle") @subject @access(read: ["everybody"]) { handle: String! }`,
    );
    const { __schema } = await graph.as(null).query<{ __schema: { types: readonly object[] } }>(query);
    expect(__schema.types).toContainEqual({
      name: 'Entity',
      possibleTypes: expect.arrayContaining([{ name: 'Person' }]) as unknown,
    });
  });

  test('writes the types of queries only on request, and then keeps them current', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'type Tool @entity { name: String }');
    expect(await machine.run('instaface types && ls')).not.toContain('queries');
    await machine.run(`instaface ${page.take('types --queries')}`);
    machine.write('instaface.graphql', 'type Shed @entity { name: String }');
    await machine.run('instaface types');
    expect(machine.read('instaface.queries.d.ts')).toContain('"createShed"');
  });

  test('the program writes once and shows every change, though its node is cut off and the next one is killed', async () => {
    const machine = await newMachine();
    await machine.up('npx instaface up --no-demo --no-bot --no-restart');
    const author = await machine.create('User', { handle: 'ada', name: 'Ada' });
    expect(await machine.data(page.take('{ cluster {'))).toEqual({
      cluster: { nodes: [1, 2, 3].map((nth) => ({ id: `n${nth}`, publicUrl: `http://127.0.0.1:${3999 + nth}` })) },
    });

    machine.write('client.js', page.take('import { connect }'));
    const client = machine.start('node client.js');
    await client.prints('Hello');
    const post = async (text: string): Promise<void> => {
      const input = { author, text, idempotencyKey: text };
      await waitFor('a leader', () => machine.create('Status', input, { url: 'http://127.0.0.1:4002' }), stepMsMax);
      await client.prints(text);
    };
    await machine.run('instaface unplug n1');
    await post('Cut');
    await machine.run('instaface plug n1 && kill -9 $(cat .instaface/n2/node.pid)');
    await post('Killed');
    expect(client.stdout.trim().split('\n').at(-1)).toBe("[ { text: 'Killed' }, { text: 'Cut' }, { text: 'Hello' } ]");
    expect(client.stderr).toBe('');

    page.runBy('tests/e2e/client-libraries/outside-app.ts', 'useLiveList(');
    page.runBy('tests/e2e/client-libraries/documented-clients.ts', 'ApolloLink');
    const edges = page.take('edges { node', { '…': 'name' });
    expect(await machine.data(`{ users { ${edges} } }`, {}, { url: 'http://127.0.0.1:4002' })).toEqual({
      users: { edges: [{ node: { name: 'Ada' } }] },
    });
  });
});
