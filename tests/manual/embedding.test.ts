// Goal: the programs of the manual work as written. Method: each one is a file in the folder of an app, which Node runs.
import { expect, test } from 'vitest';
import { newMachine, stepMsMax } from './machine.ts';
import { describePage } from './page.ts';
import { compile } from './steps.ts';

describePage('docs/reference/embedding.md', (page) => {
  test('runs a graph in a program, and continues with a cluster', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', 'type Note @entity { text: String }');
    machine.write('program.ts', page.take("data: 'data'"));

    await compile(machine);
    await machine.run('node program.ts');
    await machine.up(page.take('up --nodes 1'));
    await machine.create('Note', { text: 'kept' });
    await machine.run(page.take('add n2'));
    const atSecond = () => machine.data('{ notes { nodes { text } } }', {}, { url: 'http://127.0.0.1:4001' });
    await expect.poll(atSecond, { timeout: stepMsMax }).toEqual({ notes: { nodes: [{ text: 'kept' }] } });
  });
});
