// Goal: the programs of the manual work as written. Method: each one is a file in the folder of an app, which Node runs.
import { expect, test } from 'vitest';
import { newMachine, stepMsMax } from './machine.ts';
import { root } from './examples.ts';
import { checkApp, newMarket } from './market.ts';
import { describePage, pageAt } from './page.ts';
import { compile } from './steps.ts';

describePage('docs/reference/embedding.md', (page) => {
  test('runs a graph in a program, and continues with a cluster', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'type Note @entity { text: String! }');
    machine.write('program.ts', pageAt('docs/testing.md').take("data: 'data'"));

    await compile(machine);
    await machine.run('node program.ts');
    await machine.up(page.take('up --nodes 1'));
    await machine.run(page.take('add n2'));
    const atSecond = () => machine.data('{ notes { nodes { text } } }', {}, { url: 'http://127.0.0.1:4001' });
    await expect.poll(atSecond, { timeout: stepMsMax }).toEqual({ notes: { nodes: [{ text: 'Kept on disk' }] } });
  });
});

describePage('docs/testing.md', (page) => {
  test('its tests compile and pass', async () => {
    const machine = await newMarket({ hasJobs: true });
    machine.write('first.test.mts', page.take('a person can be created'));
    const parts = ['const mails', 'import { after', 'function seed', 'const makeOffer', 'const confirm'];
    const shared = [...parts, 'function jobsDone', 'const makeDue'].map((part) => page.take(part));
    machine.write('market.test.mts', shared.join('\n'));
    await checkApp(machine);
    expect(await machine.run('instaface test --test-reporter tap')).toContain('\n# pass 5\n# fail 0\n');

    // The digest selects the title, and sorts by the price.
    const schema = machine.read('instaface.graphql');
    machine.write(
      'instaface.graphql',
      schema.replace('title: String!', 'name: String!').replace('cents: Int! @index', 'price: Int! @index'),
    );
    const errors = await machine.run(
      `instaface types && ! node ${root}/node_modules/typescript/bin/tsc --typeRoots ${root}/node_modules/@types`,
    );
    expect(errors).toContain(`'the schema has no field': "title"`);
    expect(await machine.run('! instaface check')).toMatch(
      /functions\.mts:\d+: this operation will fail: Field "cents"/,
    );
  });
});
