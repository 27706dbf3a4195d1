// Goal: the types and operations of the manual work as written. Method: for each page, one node from the package, with the types of the page.
import { expect, test } from 'vitest';
import { startApp } from './embedded-app.ts';
import { newMachine } from './machine.ts';
import { describePage, Page } from './page.ts';

describePage('docs/reference/paths.md', (page) => {
  test('reads a feed, notices and suggestions', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Person @entity'));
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

  test('finds what the readers of a book have also finished', async () => {
    const machine = await newMachine();
    machine.write('instaface.graphql', page.take('type Reading @entity'));
    await machine.up();
    const books = new Map<string, string>();
    for (const title of ['Emma', 'Ivanhoe', 'Kim', 'Walden']) books.set(title, await machine.create('Book', { title }));
    for (const shelf of [
      { Emma: 'FINISHED', Ivanhoe: 'FINISHED', Walden: 'WANTED' },
      { Emma: 'FINISHED', Ivanhoe: 'FINISHED', Kim: 'FINISHED' },
      { Emma: 'WANTED', Walden: 'FINISHED' },
    ]) {
      const reader = await machine.create('Reader', {});
      for (const [title, status] of Object.entries(shelf))
        await machine.create('Reading', { status, reader, book: books.get(title) });
    }
    expect(await machine.data(page.take('alsoRead(orderBy'))).toEqual({
      book: { alsoRead: { nodes: [{ title: 'Ivanhoe' }, { title: 'Kim' }] } },
    });
  });

  test('muting boosts is secret, and keeps the posts that arrive in another way', async () => {
    const { person } = await startApp(
      new Page('docs/recipes.md').take('type Person @entity') + page.take('mutedBoosters: ['),
    );
    const [ada, bob, friend, stranger] = [
      await person('ada'),
      await person('bob'),
      await person('cleo'),
      await person('dan'),
    ];
    const post = (who: typeof ada, text: string) => who.create('Post', { text, author: who.id });
    const home = async () => (await ada.query<{ me: { home: object } }>('{ me { home { nodes { text } } } }')).me.home;
    await ada.updateSelf({ following: { connect: [bob.id, friend.id] } });
    await bob.updateSelf({
      boosts: { connect: [await post(friend, 'of a friend'), await post(stranger, 'of a stranger')] },
    });
    await post(bob, 'of Bob');
    await ada.updateSelf({ mutedBoosters: { connect: [bob.id] } });
    expect(await home()).toEqual({ nodes: [{ text: 'of Bob' }, { text: 'of a friend' }] });
    for (const list of ['mutedBoosters', 'boosters', 'home'])
      expect(await bob.query(`{ person(handle: "ada") { ${list} { nodes { id } } } }`)).toEqual({
        person: { [list]: { nodes: [] } },
      });
    await ada.updateSelf({ mutedBoosters: { disconnect: [bob.id] } });
    expect(await home()).toEqual({ nodes: expect.arrayContaining([{ text: 'of a stranger' }]) });
  });
});
