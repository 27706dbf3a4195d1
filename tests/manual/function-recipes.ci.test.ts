// Goal: the recipes for an inbox, places and limits keep their promises. Method: an embedded graph for each, with its blocks as written.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { typesCommand } from '#server/command-line/check-command.ts';
import { appWith, change, codeOf, countOnlyProcessorTime } from '#server/embedded/testing/app-with-functions.ts';
import { root } from './examples.ts';
import { Page } from './page.ts';

const page = new Page('docs/recipes.md');

async function startRecipe(chapter: string) {
  countOnlyProcessorTime();
  const [types, ...documents] = page.takeAll(chapter, 'graphql');
  const functions = page.take('import type { Functions') + page.takeAll(chapter, 'ts').join('');
  const options = { memory: true, accounts: true, social: false };
  const { folder, graph, lines } = await appWith(page.take('type Person @entity') + types, functions, options);
  expect(lines.filter((line) => line.includes('SCHEMA_WARNING'))).toEqual([]);
  await typesCommand({ schema: join(folder, 'instaface.graphql'), accounts: '1', social: '0' });
  const compilerOptions = { strict: true, noEmit: true, allowImportingTsExtensions: true, lib: ['es2022'], types: [] };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  expect(spawnSync(join(root, 'node_modules/.bin/tsc'), ['-p', folder], { encoding: 'utf8' })).toMatchObject({
    stdout: '',
    status: 0,
  });
  const person = async (handle: string) => ({
    ...graph.as(handle),
    id: await batch(graph, { createPerson: { handle } }),
  });
  return { graph, documents, ada: await person('ada'), bob: await person('bob'), cleo: await person('cleo') };
}

/** Resolves to the first id. */
async function batch(who: Parameters<typeof change>[0], ...operations: readonly object[]): Promise<string> {
  const text = '($input: BatchInput!) { batch(input: $input) { ids } }';
  return (await change<{ batch: { ids: [string] } }>(who, text, { input: { operations } })).batch.ids[0];
}

/** Takes answers until one is as expected. */
async function shows<Data>(
  answers: AsyncIterator<Data>,
  summary: (data: Data) => unknown[],
  expected: string,
): Promise<Data> {
  for (;;) {
    const { value } = await answers.next();
    if (summary(value).join() === expected) return value;
  }
}

test('the inbox follows messages, marks and members', async () => {
  const {
    ada,
    bob,
    cleo,
    documents: [query = '', mark = ''],
  } = await startRecipe('An inbox');
  type Inbox = { inbox: { unread: number; chat: { messages: { nodes: { text: string }[]; pageInfo: object } } }[] };
  const rows = ({ inbox }: Inbox) => inbox.map(({ chat, unread }) => `${chat.messages.nodes[0]?.text} ${unread}`);
  const live = ada.live<Inbox>(query);
  await shows(live, rows, '');
  const open = (who: typeof ada) => batch(who, { createChat: { members: [who.id, ada.id] } });
  const say = (who: typeof ada, chat: string, text: string) =>
    batch(who, { createMessage: { chat, text, sender: who.id } });
  const [one, two] = [await open(bob), await open(cleo)];
  await say(bob, one, 'a');
  await shows(live, rows, 'a 1,undefined 0');
  await say(cleo, two, 'b');
  const { inbox } = await shows(live, rows, 'b 1,a 1');
  await say(bob, one, 'c');
  await shows(live, rows, 'c 2,b 1');
  await ada.mutate(mark, { me: ada.id, chat: one, ...inbox[1]?.chat.messages.pageInfo });
  await shows(live, rows, 'c 1,b 1');
  await say(ada, two, 'd');
  await shows(live, rows, 'd 1,c 1');
  expect(rows(await bob.query<Inbox>(query))).toEqual(['c 0']);
  expect(await codeOf(say(cleo, one, 'e'))).toBe('NOT_FOUND');
  expect(await codeOf(batch(cleo, { updatePerson: { id: cleo.id, chats: { connect: [one] } } }))).toBe('NOT_FOUND');
  await batch(ada, { updateChat: { id: two, members: { disconnect: [ada.id] } } });
  await shows(live, rows, 'c 1');
});

test('the nearest places are found among many, across the date line and at a pole', async () => {
  const {
    ada,
    graph,
    documents: [query = ''],
  } = await startRecipe('What is nearby');
  type Nearby = { nearby: { metres: number; place: { name: string } }[] };
  const rows = ({ nearby }: Nearby) => nearby.map(({ metres, place }) => `${place.name} ${Math.round(metres)}`);
  const place = (name: string, lat: number, lon: number) => ({ createPlace: { name, lat, lon, author: ada.id } });
  const around = async (lat: number, lon: number) => rows(await ada.query<Nearby>(query, { lat, lon }));
  const oldest = await batch(ada, place('oldest', 50.0001, 8));
  for (let nth = 0; nth < 3; nth++) await batch(graph, ...Array.from({ length: 400 }, () => place('crowd', 49.999, 8)));
  const live = graph.as(null).live<Nearby>(query, { lat: 50, lon: 8, first: 2 });
  await shows(live, rows, 'oldest 11,crowd 111');
  const added = await batch(ada, place('new', 50, 8.001));
  await shows(live, rows, 'oldest 11,new 71');
  await batch(ada, { updatePlace: { id: oldest, lat: 51 } });
  await shows(live, rows, 'new 71,crowd 111');
  await batch(ada, { deletePlace: { id: added } });
  await shows(live, rows, 'crowd 111,crowd 111');

  await batch(
    ada,
    place('east', 0, 179.99),
    place('west', 0, -179.999),
    place('corner', 0.017, 179.983),
    place('pole', 89.999, 180),
  );
  expect(await around(0, 179.999)).toEqual(['west 222', 'east 1001']);
  expect(await around(0, -180)).toEqual(['west 111', 'east 1112']);
  expect(await around(89.999, 0)).toEqual(['pole 222']);
  expect(await codeOf(around(91, 0))).toBe('BAD_INPUT');
});

test('neither a batch nor a deletion gives a sixth post, but time does', async () => {
  const { ada, bob, graph } = await startRecipe('At most five posts an hour');
  const post = (who: typeof ada, length = 1) =>
    batch(who, ...Array.from({ length }, () => ({ createPost: { text: 'Hi', author: who.id } })));
  await expect(post(ada, 6)).rejects.toMatchObject({ code: 'REFUSED', reason: 'TOO_OFTEN' });
  const id = await post(ada, 5);
  await batch(ada, { updatePost: { id, text: 'Edited' } });
  await batch(ada, { deletePost: { id } });
  type Quotas = { quotas: { nodes: [{ id: string; times: string[] }] } };
  const [quota] = (await graph.query<Quotas>('{ quotas { nodes { id times } } }')).quotas.nodes;
  await codeOf(batch(ada, { deleteQuota: { id: quota.id } }));
  await codeOf(batch(ada, { removeAssociation: { from: ada.id, type: 'Quota.person.inverse', to: quota.id } }));
  expect(await codeOf(post(ada))).toBe('REFUSED');
  const atOnce = await Promise.all(Array.from({ length: 8 }, () => codeOf(post(bob))));
  expect(atOnce.filter((code) => code === 'done')).toHaveLength(5);
  await batch(graph, {
    updateQuota: { id: quota.id, times: quota.times.with(0, new Date(Date.now() - 3_601_000).toISOString()) },
  });
  expect([await codeOf(post(ada)), await codeOf(post(ada))]).toEqual(['done', 'REFUSED']);
});
