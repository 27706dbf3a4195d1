// Goal: the types and operations of the manual work as written. Method: for each page, one node from the package, with the types of the page.
import { expect, test } from 'vitest';
import { newMachine } from './machine.ts';
import { describePage } from './page.ts';

describePage('docs/reference/computed.md', (page) => {
  test('finds a tool by its computed properties', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Tool'));
    await machine.up();
    for (const [name, ratings] of Object.entries({ Saw: [5, 4, 3], Drill: [5] })) {
      const tool = await machine.create('Tool', { name });
      for (const stars of ratings) await machine.create('Review', { tool, stars });
    }
    expect(await machine.data(page.take('tools(where'))).toEqual({ tools: { nodes: [{ name: 'Saw', rating: 4 }] } });
  });
});
