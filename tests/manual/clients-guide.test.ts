// Goal: the components and functions of the guide compile, and do what it says. Method: they are the page of the marketplace of docs/rules.md,
// in a real browser.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { holdOperation } from '#tests/e2e/chromium.ts';
import { batchIds } from './embedded-app.ts';
import { buildGuideApp, serveGuideApp } from './guide-app.ts';
import { newMachine, stepMsMax } from './machine.ts';
import { describePage, testMsMax } from './page.ts';
import { marketplace } from './rules-app.ts';

const patiently = { timeout: stepMsMax };
const signUp = `mutation { signUp(input: { handle: "ada" }, password: "correct horse battery") { token expiresAt renewal name person { id } } }`;

/** The files of the page, each with a part of its example. */
const examples = {
  'graph.ts': 'import.meta.env',
  'sell.ts': 'function sell',
  'errors.ts': 'function messageFor',
  'title.tsx': 'function ListingTitle',
  'listings.tsx': 'function AllListings',
  'conversation.tsx': 'function Conversation',
  'favourite.tsx': 'function FavouriteButton',
  'offline.tsx': 'function OfflineBanner',
  'newest.ts': 'function newestListings',
};

const main = `import { createElement } from 'react';
  import { createRoot } from 'react-dom/client';
  import * as app from './examples.ts';
  const root = createRoot(document.querySelector('main')!);
  Object.assign(window, { app, show: (component: never, props: object) => root.render(createElement(component, props)) });`;

describePage('docs/clients.md', (page) => {
  let folder: string;

  beforeAll(async () => {
    folder = await buildGuideApp({
      ...marketplace,
      'web/main.tsx': main,
      'web/examples.ts': Object.keys(examples)
        .map((name) => `export * from './${name}';`)
        .join('\n'),
      ...Object.fromEntries(Object.entries(examples).map(([name, part]) => [`web/${name}`, page.take(part)])),
    });
  }, testMsMax);

  /** A tab in which Ada has signed up. `write` acts as an operator. */
  async function open() {
    const { graph, onNewDevice } = await serveGuideApp(folder);
    const tab = await onNewDevice();
    const me = await tab.evaluate<string>(`app.graph.signInWith('${signUp}').then(({ person }) => person.id)`);
    const write = (...operations: readonly object[]) => batchIds(graph, ...operations);
    const show = (component: string, props = {}) => tab.evaluate(`show(app.${component}, ${JSON.stringify(props)})`);
    return { graph, me, show, tab, write };
  }

  test('writes, reads, words its errors, and follows a listing', async () => {
    const { me, show, tab, write } = await open();
    const id = await tab.evaluate<string>(`app.sell('Bike', '${me}')`);
    expect(await tab.evaluate('app.countListings()')).toBe(1);
    expect(await tab.evaluate('app.newestListings()')).toEqual([{ id, title: 'Bike' }]);
    const [bob] = await write({ createPerson: { handle: 'bob' } });
    expect(await tab.evaluate(`app.sell('B', '${me}').catch(app.messageFor)`)).toBe('Please check the title.');
    expect(await tab.evaluate(`app.sell('Bike', '${bob}').catch(app.messageFor)`)).toBe('You may not do that.');

    await show('ListingTitle', { id });
    await tab.getByText('Bike, by ada').waitFor();
    await write({ updateListing: { id, title: 'Red bike' } });
    await tab.getByText('Red bike, by ada').waitFor();
    await write({ deleteListing: { id } });
    await tab.getByText('This listing is gone.').waitFor();
    await tab.reload();
    expect(await tab.evaluate('app.graph.session.name')).toBe('ada');
  });

  test('loads more listings at the end of the list, and shows a new one', async () => {
    const { me, show, tab, write } = await open();
    const titles = Array.from({ length: 46 }, (_, nth) => `Thing ${nth}`);
    const listings = titles.map((title) => ({ createListing: { title, seller: me } }));
    await write(...listings.slice(0, 45));
    await show('AllListings');
    const shown = () => tab.getByText('Thing').allTextContents();
    for (const count of [20, 40]) {
      await expect.poll(shown, patiently).toHaveLength(count);
      await tab.evaluate('scrollTo(0, document.body.scrollHeight)');
    }
    await expect.poll(shown, patiently).toHaveLength(45);
    await write(...listings.slice(45));
    await expect.poll(shown, patiently).toEqual(titles.toReversed());
  });

  test('opens a chat at a message, and goes on in both directions', async () => {
    const { graph, me, show, tab, write } = await open();
    const [chat] = await write({ createChat: { participants: [me] } });
    const texts = Array.from({ length: 30 }, (_, nth) => `Message ${nth}`);
    for (const text of texts) await write({ createMessage: { text, sender: me, chat } });
    const newest = await graph.query<{ chat: { messages: { pageInfo: { endCursor: string } } } }>(
      `{ chat(id: "${chat}") { messages(first: 16) { pageInfo { endCursor } } } }`,
    );
    await show('Conversation', { chat, from: newest.chat.messages.pageInfo.endCursor });
    const shown = () => tab.locator('section p').allTextContents();
    await expect.poll(shown, patiently).toEqual(texts.slice(5, 25));
    await tab.getByRole('button', { name: 'Older' }).click();
    await expect.poll(shown, patiently).toEqual(texts.slice(0, 25));
    await tab.getByRole('button', { name: 'Newer' }).click();
    await expect.poll(shown, patiently).toEqual(texts);
  });

  test('shows a favourite before it is saved, and takes back a change that fails', async () => {
    const { me, show, tab, write } = await open();
    const [id] = await write({ createListing: { title: 'Bike', seller: me } });
    await show('FavouriteButton', { id, me });
    const button = (name: string, disabled: boolean) => tab.getByRole('button', { name, disabled });
    const { held, release } = await holdOperation(tab, 'updateListing', 'request');
    await button('♡ Save', false).click();
    await held;
    await button('♥ Saved', true).waitFor();
    release();
    await button('♥ Saved', false).waitFor();

    await write({ updatePerson: { id: me, isBanned: true } });
    await button('♥ Saved', false).click();
    await tab.getByRole('alert').waitFor();
    await button('♥ Saved', false).waitFor();
  });

  test('says that it is offline once its node is gone', async () => {
    const { graph, show, tab } = await open();
    await show('OfflineBanner');
    await tab.evaluate("app.graph.live('{ me { id } }').next()");
    expect(await tab.getByRole('status').count()).toBe(0);
    await graph.stop();
    await tab.getByText('You are offline.').waitFor();
  });

  test('allows the origin of Vite, and keeps a session in an asynchronous storage', async () => {
    const machine = await newMachine();
    for (const [name, text] of Object.entries(marketplace)) machine.write(name, text);
    await machine.up(`${page.take('--allowed-origins').trim()} --nodes 1`);
    const preflight = "curl -si -X OPTIONS 127.0.0.1:4000/graphql -H 'origin: http://localhost:5173'";
    expect(await machine.run(preflight)).toMatch(/^access-control-allow-origin: http:\/\/localhost:5173/im);

    // Files stand in for the storage of a phone.
    const storage = 'node_modules/@react-native-async-storage/async-storage';
    mkdirSync(join(machine.folder, storage), { recursive: true });
    machine.write(
      `${storage}/index.js`,
      `const { readFile, rm, writeFile } = require('node:fs/promises');
      module.exports = { getItem: (key) => readFile(key, 'utf8').catch(() => null), setItem: writeFile, removeItem: rm };`,
    );
    const connecting = page.take('AsyncStorage', { 'https://example.org': 'http://127.0.0.1:4000' });
    machine.write('first.ts', `${connecting} await graph.signInWith('${signUp}');`);
    machine.write(
      'next.ts',
      `${connecting} console.log(graph.isSessionKnown, await graph.query('{ me { handle } }'));`,
    );
    expect(await machine.run('node first.ts && node next.ts')).toBe("false { me: { handle: 'ada' } }\n");
  });
});
