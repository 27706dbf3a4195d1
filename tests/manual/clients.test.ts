// Goal: the programs of the manual work as written. Method: each one is a file in the folder of an app, which Node runs.
import { expect, test } from 'vitest';
import { waitFor } from '#tests/support/wait.ts';
import { newMachine, stepMsMax } from './machine.ts';
import { describePage } from './page.ts';

describePage('docs/reference/clients.md', (page) => {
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
    const origins = page.take('--allowed-origins');
    await machine.up(`${origins} --no-demo --no-bot --no-restart`);
    const author = await machine.create('User', { handle: 'ada', name: 'Ada' });
    const preflight = "curl -si -X OPTIONS 127.0.0.1:4000/graphql -H 'origin: http://localhost:5173'";
    expect(await machine.run(preflight)).toMatch(/^access-control-allow-origin: http:\/\/localhost:5173/im);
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

    page.runBy('tests/e2e/client-libraries/outside-app.ts', 'useLive(');
    page.runBy('tests/e2e/client-libraries/outside-app.ts', 'useLiveList(');
    page.runBy('tests/e2e/client-libraries/outside-app.ts', 'useOptimistic(');
    page.runBy('tests/e2e/client-libraries/documented-clients.ts', 'ApolloLink');
    const edges = page.take('edges { node', { '…': 'name' });
    expect(await machine.data(`{ users { ${edges} } }`, {}, { url: 'http://127.0.0.1:4002' })).toEqual({
      users: { edges: [{ node: { name: 'Ada' } }] },
    });
  });
});
