// Goal: the recipes with functions keep their promises. Method: an embedded graph for each, with its blocks as written.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { writeTypes } from '#server/command-line/check-command.ts';
import { ownSchemaOf } from '#server/config/own-schema.ts';
import { change, codeOf, countOnlyProcessorTime } from '#tests/functions/app-with-functions.ts';
import { batch, startApp } from './embedded-app.ts';
import { root } from './examples.ts';
import { Page } from './page.ts';
import { addQueryLibrary } from './query-types.ts';

const page = new Page('docs/recipes.md');

async function startRecipe(chapter: string, base = { types: page.take('type Person @entity'), functions: '' }) {
  countOnlyProcessorTime();
  const [types, ...documents] = page.takeAll(chapter, 'graphql');
  const functions = page.take('import type { Functions') + base.functions + page.takeAll(chapter, 'ts').join('');
  const { folder, graph, operator, person } = await startApp(base.types + types, functions);
  // Afterwards, since all CPU time of this process counts against the limit of a function.
  onTestFinished(() => checkTypes(folder), 300_000);
  return { graph, operator, documents, ada: await person('ada'), bob: await person('bob'), cleo: await person('cleo') };
}

async function checkTypes(folder: string): Promise<void> {
  addQueryLibrary(folder);
  const own = ownSchemaOf({
    flags: { schema: join(folder, 'instaface.graphql'), accounts: '1', social: '0' },
    env: {},
  });
  await writeTypes({ ...own, workingFolder: folder }, { queries: true });
  const compilerOptions = {
    strict: true,
    skipLibCheck: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    lib: ['es2022'],
    types: [],
  };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  expect(spawnSync(join(root, 'node_modules/.bin/tsc'), ['-p', folder], { encoding: 'utf8' })).toMatchObject({
    stdout: '',
    status: 0,
  });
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

test('the fields of a named fragment have their types in a job', { timeout: 300_000 }, async () => {
  const job = `import type { JobClient } from './instaface.types.ts';
    export async function greet(_: unknown, client: JobClient) {
      const { me } = await client.query('{ me { ...Name } } fragment Name on Person { handle }');
      me?.handle satisfies string | undefined;
      // @ts-expect-error: it was not selected.
      me?.id;
      // @ts-expect-error: there is no such field.
      await client.query('{ me { ...Name } } fragment Name on Person { hadnle }');
    }`;
  const { folder } = await startApp(page.take('type Person @entity'));
  writeFileSync(join(folder, 'job.mts'), job);
  await checkTypes(folder);
});

test('a like stores one notice, which only the author reads, and which goes with its post', async () => {
  const { ada, bob, cleo } = await startRecipe('Stored notices');
  const post = await batch(ada, { createPost: { text: 'hello', author: ada.id } });
  for (const person of [ada, bob, bob, cleo])
    await change(person, '($post: ID!) { like(post: $post) { id } }', { post });
  const query = '{ notices { totalCount } me { notices { nodes { actor { handle } } } } }';
  const nodes = ['cleo', 'bob'].map((handle) => ({ actor: { handle } }));
  expect(await ada.query(query)).toEqual({ notices: { totalCount: 2 }, me: { notices: { nodes } } });
  expect(await bob.query(query)).toMatchObject({ notices: { totalCount: 0 } });
  await change(ada, `{ deleteNotices(input: { where: { actor: { id: { eq: "${bob.id}" } } } }) { count } }`);
  await change(bob, '($post: ID!) { like(post: $post) { id } }', { post });
  expect(await ada.query(query)).toMatchObject({ notices: { totalCount: 1 } });
  await change(ada, '($post: ID!) { deletePost(input: { id: $post }) { __typename } }', { post });
  expect(await ada.query(query)).toMatchObject({ notices: { totalCount: 0 } });
});

test('a moderator hides a reported post, and the audit log keeps that', async () => {
  const [withoutPost = ''] = page.take('type Person @entity').split('type Post');
  const { ada, bob, cleo, graph } = await startRecipe('Moderation: reports, hiding and an audit log', {
    types: withoutPost,
    functions: '',
  });
  await batch(graph, { updatePerson: { id: ada.id, isModerator: true } });
  const counts = (list: string) =>
    Promise.all(
      [ada, bob, cleo, graph.as(null)].map(
        async (who) =>
          (await who.query<{ list: { totalCount: number } }>(`{ list: ${list} { totalCount } }`)).list.totalCount,
      ),
    );
  const post = await batch(bob, { createPost: { text: 'Spam', author: bob.id } });
  const createReport = { post, reason: 'Spam', reporter: cleo.id };
  await expect(batch(cleo, { createReport: { ...createReport, post: undefined } })).rejects.toThrow('post');
  const report = await batch(cleo, { createReport });
  expect(await codeOf(batch(cleo, { createReport }))).toBe('CONFLICT');
  expect(await counts('reports')).toEqual([1, 0, 1, 0]);

  const setHidden = (who: typeof ada, isHidden: boolean) =>
    change(who, `{ setHidden(post: "${post}", isHidden: ${isHidden}) { id } }`);
  expect(await codeOf(setHidden(cleo, true))).toBe('FORBIDDEN');
  await setHidden(ada, true);
  expect(await counts('posts')).toEqual([1, 1, 0, 0]);
  expect(await cleo.query('{ reports { nodes { post { id } } } }')).toEqual({ reports: { nodes: [{ post: null }] } });
  expect(await codeOf(batch(bob, { updatePost: { id: post, isHidden: false } }))).toBe('FORBIDDEN');
  await batch(ada, { deleteReport: { id: report } });
  await setHidden(ada, false);
  expect(await counts('posts')).toEqual([1, 1, 1, 1]);

  await batch(bob, { deletePost: { id: post } });
  expect(await counts('auditEntries')).toEqual([2, 0, 0, 0]);
  type Log = { auditEntries: { nodes: [{ id: string }] } };
  const { nodes } = (await ada.query<Log>('{ auditEntries { nodes { id action text moderator { handle } } } }'))
    .auditEntries;
  expect(nodes).toMatchObject(
    ['show', 'hide'].map((action) => ({ action, text: 'Spam', moderator: { handle: 'ada' } })),
  );
  const { id } = nodes[0];
  for (const operation of [{ deleteAuditEntry: { id } }, { updateAuditEntry: { id, moderator: null } }])
    expect(await codeOf(batch(ada, operation))).toBe('FORBIDDEN');
});

test('the inbox follows messages, marks and participants', async () => {
  const {
    ada,
    bob,
    cleo,
    documents: [query = '', mark = ''],
  } = await startRecipe('Chat inbox with unread counts');
  type Inbox = { inbox: { unread: number; chat: { messages: { nodes: { text: string }[]; pageInfo: object } } }[] };
  const rows = ({ inbox }: Inbox) => inbox.map(({ chat, unread }) => `${chat.messages.nodes[0]?.text} ${unread}`);
  const live = ada.live<Inbox>(query);
  await shows(live, rows, '');
  const open = (who: typeof ada) => batch(who, { createChat: { participants: [who.id, ada.id] } });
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
  await batch(ada, { updateChat: { id: two, participants: { disconnect: [ada.id] } } });
  await shows(live, rows, 'c 1');
});

test('the nearest places are found among many, across the date line and at a pole', async () => {
  const {
    ada,
    graph,
    documents: [query = ''],
  } = await startRecipe('Nearby places by geo distance');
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
  const { ada, bob, graph } = await startRecipe('Rate limit for an action');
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

test('a search finds books by the present names of their authors', async () => {
  const { graph, operator } = await startRecipe('Search by a related name');
  const [ann, bo] = [
    await operator.create('Author', { name: 'Ann' }),
    await operator.create('Author', { name: 'Boris' }),
  ];
  const books = Array.from({ length: 20 }, () => ({ createBook: { title: 'Tides', authors: [ann] } }));
  for (let nth = 0; nth < 3; nth++) await operator.batch(...books);
  const shared = await operator.create('Book', { title: 'Dunes', authors: [ann] });
  await operator.update('Book', { id: shared, authors: { connect: [bo] } });
  const found = async (text: string) =>
    (
      await graph
        .as(null)
        .query<{ all: { totalCount: number } }>(`{ all: searchBooks(text: "${text}") { totalCount } }`)
    ).all.totalCount;
  expect([await found('ann'), await found('dunes boris')]).toEqual([61, 1]);
  await operator.update('Author', { id: ann, name: 'Ursula' });
  await expect.poll(() => found('ursula')).toBe(61);
  await operator.delete('Author', bo);
  expect([await found('ann'), await found('boris')]).toEqual([0, 0]);
});

test('each person gets their own books and pages by month', async () => {
  const { operator, ada, bob } = await startRecipe('Totals by month');
  const novel = await operator.create('Novel', { pages: 100 });
  for (const day of ['2025-12-31', '2026-01-05', '2026-01-20', '2026-02-01', null])
    for (const each of [ada, bob])
      await each.create('Reading', { novel, reader: each.id, finishedAt: day && `${day}T12:00:00Z` });
  const groups = [
    { keys: { month: '2026-01' }, count: 2, sum: { pages: 200 } },
    { keys: { month: '2026-02' }, count: 1, sum: { pages: 100 } },
  ];
  expect(await ada.query(page.take('readingsAggregate'))).toEqual({ readingsAggregate: { groups } });
});
