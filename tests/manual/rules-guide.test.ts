// Goal: each rule of the guide allows and refuses what the guide says. Method: all its examples are one app, in one graph of this process.
// Ada sells, Bob buys, Eve is a stranger, and Max moderates.
import { openAsBlob, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect, sessionFields } from '#server/client/client.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { batch, batchMutation } from './embedded-app.ts';
import { root } from './examples.ts';
import { newMachine } from './machine.ts';
import { describePage, testMsMax } from './page.ts';
import { functionParts, marketplace, schemaParts } from './rules-app.ts';

const forbidden = { code: 'FORBIDDEN' };

describePage('docs/rules.md', (page) => {
  let graph: Graph;
  let [ada, bob, eve, max] = ['', '', '', ''];

  const write = (who: string, operation: object) => batch(graph.as(who), operation);
  const refuses = (who: string, operation: object, error = forbidden) =>
    expect(write(who, operation)).rejects.toMatchObject(error);
  /** Those who can read the entity. */
  const readers = async (field: string, id: string): Promise<string> => {
    const found: string[] = [];
    for (const who of ['ada', 'bob', 'eve', 'max', null])
      if ((await graph.as(who).query(`{ it: ${field}(id: "${id}") { id } }`))['it']) found.push(who ?? 'visitor');
    return found.join(' ');
  };
  const newListing = (more = {}) => write('ada', { createListing: { title: 'Bike', seller: ada, ...more } });
  const newChat = () => write('ada', { createChat: { participants: [ada, bob] } });

  beforeAll(async () => {
    const folder = testFolder();
    for (const [name, text] of Object.entries(marketplace)) writeFileSync(join(folder, name), text);
    const schema = join(folder, 'instaface.graphql');
    graph = await startPatiently({ schema, memory: true, port: 0 });
    const arrive = (handle: string) => write(handle, { createPerson: { handle } });
    [ada, bob, eve, max] = await Promise.all([arrive('ada'), arrive('bob'), arrive('eve'), arrive('max')]);
    await batch(graph, { updatePerson: { id: max, isModerator: true } });
    return () => graph.stop();
  }, testMsMax);

  test('only the owner reads and writes a saved search', async () => {
    const id = await write('ada', { createSavedSearch: { text: 'bike', owner: ada } });
    expect(await readers('savedSearch', id)).toBe('ada');
    expect(await graph.as('bob').query('{ all: savedSearches { totalCount } }')).toEqual({ all: { totalCount: 0 } });
    await refuses('bob', { createSavedSearch: { text: 'bike', owner: ada } });
  });

  test('everybody reads a review, and nobody edits it', async () => {
    const id = await write('bob', { createReview: { text: 'Good', author: bob } });
    expect(await readers('review', id)).toBe('ada bob eve max visitor');
    await refuses('bob', { updateReview: { id, text: 'Bad' } });
    await refuses('ada', { deleteReview: { id } });
    await write('bob', { deleteReview: { id } });
  });

  test('a phone number is private, and people cannot set their credits or their role', async () => {
    await write('ada', { updatePerson: { id: ada, phone: '123' } });
    const phone = '{ person(handle: "ada") { phone } }';
    expect(await graph.as('ada').query(phone)).toEqual({ person: { phone: '123' } });
    expect(await graph.as('bob').query(phone)).toEqual({ person: { phone: null } });
    await refuses('ada', { updatePerson: { id: ada, credits: 9 } });
    await refuses('ada', { updatePerson: { id: ada, isModerator: true } });
  });

  test('a draft is public once its seller has published it, and moderators delete it', async () => {
    const id = await newListing({ isDraft: true });
    expect(await readers('listing', id)).toBe('ada max');
    const publish = `mutation { publish(listing: "${id}") { id } }`;
    for (const who of ['max', null]) await expect(graph.as(who).mutate(publish)).rejects.toMatchObject(forbidden);
    await graph.as('ada').mutate(publish);
    expect(await readers('listing', id)).toBe('ada bob eve max visitor');
    await refuses('bob', { deleteListing: { id } });
    await write('max', { deleteListing: { id } });
  });

  test('people add only themselves as fans, which nobody else sees', async () => {
    const id = await newListing();
    await write('bob', { updateListing: { id, fans: { connect: [bob] } } });
    await refuses('bob', { updateListing: { id, fans: { connect: [eve] } } });
    const fans = `{ listing(id: "${id}") { fans { totalCount } } }`;
    expect(await graph.as('bob').query(fans)).toHaveProperty('listing.fans.totalCount', 1);
    expect(await graph.as('ada').query(fans)).toHaveProperty('listing.fans.totalCount', 0);
  });

  test('participants read a chat, write as themselves, bring others in, and leave', async () => {
    const chat = await newChat();
    const message = await write('bob', { createMessage: { text: 'Hi', sender: bob, chat } });
    expect(await readers('message', message)).toBe('ada bob');
    await refuses('bob', { createMessage: { text: 'Hi', sender: ada, chat } });
    await refuses('eve', { createMessage: { text: 'Hi', sender: eve, chat } }, { code: 'NOT_FOUND' });
    const addEve = { updateChat: { id: chat, participants: { connect: [eve] } } };
    await refuses('eve', addEve, { code: 'NOT_FOUND' });
    await write('bob', addEve);
    await write('bob', { updateChat: { id: chat, participants: { disconnect: [bob] } } });
    expect(await readers('message', message)).toBe('ada eve');
  });

  test('only operators read a hidden listing', async () => {
    const id = await newListing();
    await refuses('ada', { updateListing: { id, isHidden: true } });
    await batch(graph, { updateListing: { id, isHidden: true } });
    expect(await readers('listing', id)).toBe('');
  });

  test('a moderator bans a person, who then only reads', async () => {
    const id = await write('sam', { createPerson: { handle: 'sam' } });
    const ban = `mutation { ban: setBanned(person: "${id}", isBanned: true) { isBanned } }`;
    await expect(graph.as('eve').mutate(ban)).rejects.toMatchObject(forbidden);
    expect(await graph.as('max').mutate(ban)).toEqual({ ban: { isBanned: true } });
    await refuses('sam', { createReview: { text: 'Spam', author: id } });
    expect(await graph.as('sam').query('{ me { handle } }')).toEqual({ me: { handle: 'sam' } });
    await graph.as('max').mutate(ban.replace('true', 'false'));
    await write('sam', { createReview: { text: 'Sorry', author: id } });
  });

  test('a block hides listings in both directions and stops messages, but not for a moderator', async () => {
    const [listing, chat] = [await newListing(), await newChat()];
    const ofBob = await write('bob', { createListing: { title: 'Lamp', seller: bob } });
    await write('ada', { updatePerson: { id: ada, blocked: { connect: [bob, max] } } });
    expect(await readers('listing', listing)).toBe('ada eve max visitor');
    expect(await readers('listing', ofBob)).toBe('bob eve max visitor');
    await refuses('bob', { createMessage: { text: 'Hi', sender: bob, chat } });
    await write('max', { deleteListing: { id: listing } });
    await write('ada', { updatePerson: { id: ada, blocked: { disconnect: [bob, max] } } });
  });

  test('members post in a group, its admins delete posts, and a page can ask who is one', async () => {
    const group = await write('ada', { createGroup: { name: 'Choir', admins: [ada], members: [bob] } });
    await write('ada', { createPost: { text: 'Hello', author: ada, group } });
    const id = await write('bob', { createPost: { text: 'Hello', author: bob, group } });
    expect(await readers('post', id)).toBe('ada bob');
    await refuses('bob', { createPost: { text: 'Hi', author: ada, group } });
    await write('ada', { deletePost: { id } });
    const rightsOf = (who: string) => graph.as(who).query(page.take('rights(id:'), { id: group });
    expect(await rightsOf('ada')).toEqual({ declared: { rights: { update: true, delete: true, isAdmin: true } } });
    expect(await rightsOf('bob')).toEqual({ declared: { rights: { update: false, delete: false, isAdmin: false } } });
  });

  test('the seller decides an offer once, and changes nothing else', async () => {
    const offer = { cents: 100, buyer: bob, listing: await newListing() };
    await refuses('bob', { createOffer: { ...offer, state: 'ACCEPTED' } });
    const id = await write('bob', { createOffer: offer });
    await refuses('bob', { updateOffer: { id, state: 'ACCEPTED' } });
    for (const more of [{ cents: 900 }, { buyer: eve }, { listing: await newListing() }])
      await refuses('ada', { updateOffer: { id, state: 'ACCEPTED', ...more } });
    await write('ada', { updateOffer: { id, state: 'ACCEPTED' } });
    await refuses('ada', { updateOffer: { id, state: 'DECLINED' } });
    await refuses('bob', { deleteOffer: { id } });
  });

  test('an upload needs a confirmed email address', async () => {
    const client = connect([new URL(graph.url ?? '').origin]);
    const password = 'correct horse battery';
    await client.signInWith(
      `mutation { signUp(input: { handle: "ida" }, password: "${password}") { ${sessionFields} } }`,
    );
    const picture = await openAsBlob(join(root, 'web/pictures/person.png'));
    await expect(client.sendPicture(picture)).rejects.toMatchObject(forbidden);
    await graph.mutate('mutation { setAccount(name: "ida", email: "ida@example.org") }');
    await client.signIn('ida', password);
    await client.sendPicture(picture);
  });

  test('`check` warns of nothing, and `why` explains a refusal', async () => {
    for (const part of [...schemaParts, ...functionParts]) page.take(part.trim());
    const machine = await newMachine();
    for (const [name, text] of Object.entries(marketplace)) machine.write(name, text);
    const checked = await machine.run(`${page.take('npx instaface check').trim()} 2>&1`);
    expect(checked).not.toMatch(/instaface\.graphql:\d+: /);
    expect(checked).toContain(page.take('a visitor can'));

    const operations = [
      { createPerson: { handle: 'ada' } },
      { createPerson: { handle: 'bob' } },
      { createSavedSearch: { text: 'bike', owner: '#0' } },
    ];
    machine.write(
      'why.ts',
      `import { start } from 'instaface';
      const graph = await start({ memory: true });
      const savedSearch = (await graph.mutate('${batchMutation}', ${JSON.stringify({ operations })})).batch.ids[2];
      ${page.take('graph.why')}
      await graph.stop();`,
    );
    const withoutId = (text: string): string => text.replace(/SavedSearch \w+/, 'SavedSearch');
    expect(withoutId(await machine.run('node why.ts'))).toBe(withoutId(page.take('may not read')));
  });
});
