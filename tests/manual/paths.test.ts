// Goal: the types and operations of the manual work as written. Method: for each page, one node from the package, with the types of the page.
import { expect, test } from 'vitest';
import { newMachine } from './machine.ts';
import { describePage } from './page.ts';

describePage('docs/reference/paths.md', (page) => {
  test('reads a feed, notices and suggestions', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Person'));
    await machine.up();
    const cyd = await machine.create('Person', { name: 'cyd' });
    const bob = await machine.create('Person', { name: 'bob', following: [cyd] });
    const ada = await machine.create('Person', { name: 'ada', following: [bob], followers: [cyd] });
    const first = await machine.create('Post', { text: 'Hi', author: ada });
    await machine.create('Post', { text: 'Hello', author: cyd, replyOf: first, boostedBy: [bob] });
    const edges = [
      { path: 'following.boosts', from: { name: 'bob' }, node: { text: 'Hello' } },
      { path: 'posts', from: { name: 'ada' }, node: { text: 'Hi' } },
    ];
    expect(await machine.data(page.take('home(first: 20)'))).toMatchObject({
      person: { home: { isCut: false, edges } },
    });
    expect(await machine.data(page.take('query ($seen'), { seen: null })).toEqual({
      person: { notices: { countBefore: 2 }, suggestions: { edges: [{ pathCount: 1, node: { name: 'cyd' } }] } },
    });
    const roots = await machine.data(`{ posts { nodes { thread(where: { replyOf: null }) { nodes { text } } } } }`);
    expect(roots).toEqual({ posts: { nodes: [0, 1].map(() => ({ thread: { nodes: [{ text: 'Hi' }] } })) } });
  });
});
