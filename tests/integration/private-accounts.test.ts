// Goal: conditions, «everybody», denials and the rules of associations and properties hold in lists, counts, conditions, changes and
// subscriptions. Method: the recipe of the manual in a node in this process, so that SQLite applies the rules.
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';

const manual = readFileSync(new URL('../../docs/reference/rules.md', import.meta.url), 'utf8');
const [, recipe = ''] = /## Private accounts.*?```graphql\n(.*?)```/s.exec(manual) ?? [];

/** Ada is public, and has blocked Eve. Bob is private, and has approved Ada. Each of the three has an article and a draft. Nobody is «visitor». */
async function startWithPeople(more = '') {
  const graph = await startPatiently({ memory: true, social: false, schema: recipe + more });
  onTestFinished(() => graph.stop());
  const write = async (operations: readonly object[], subject?: string): Promise<readonly string[]> => {
    const text = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
    const client = subject === undefined ? graph : graph.as(subject);
    return (await client.mutate<{ batch: { ids: string[] } }>(text, { operations })).batch.ids;
  };
  const people = ['ada', 'bob', 'eve'];
  const ids = await write(people.map((handle) => ({ createPerson: { handle, isPrivate: handle === 'bob' } })));
  const [ada = '', bob = '', eve = ''] = ids;
  const articles = await write(
    ids.flatMap((author, nth) => [
      { createArticle: { title: `${people[nth]} news`, author } },
      { createArticle: { title: `${people[nth]} draft`, isDraft: true, author } },
    ]),
  );
  await write([edge('add', ada, 'Person.blocked', eve), edge('add', bob, 'Person.approved', ada)]);
  /** The code of the error, or «done». */
  const outcome = (subject: string, ...operations: readonly object[]): Promise<unknown> =>
    write(operations, subject).then(
      () => 'done',
      (error: { readonly code?: string }) => error.code,
    );
  return { graph, write, outcome, ada, bob, eve, articles };
}

function edge(act: 'add' | 'remove', from: string, type: string, to: string): object {
  return { [`${act}Association`]: { from, type, to } };
}

const listed = (...titles: readonly string[]) => ({
  totalCount: titles.length,
  nodes: titles.map((title) => ({ title })),
});

test('each person reads, counts and finds what the recipe says', async () => {
  const { graph } = await startWithPeople();
  const readable = {
    ada: ['bob news', 'ada draft', 'ada news'],
    bob: ['eve news', 'bob draft', 'bob news', 'ada news'],
    eve: ['eve draft', 'eve news'],
    visitor: ['eve news', 'ada news'],
  };
  for (const [subject, titles] of Object.entries(readable)) {
    const published = titles.filter((title) => title.endsWith('news'));
    const answer = await graph.as(subject).query(`{
      articles { totalCount nodes { title } }
      published: articles(where: { isDraft: { eq: false } }) { totalCount nodes { title } }
      searchArticles(text: "news") { totalCount }
      articlesAggregate { count }
      people(where: { articles: { some: { isDraft: { eq: false } } } }) { totalCount }
    }`);
    expect(answer, subject).toEqual({
      articles: listed(...titles),
      published: listed(...published),
      searchArticles: { totalCount: published.length },
      articlesAggregate: { count: titles.length },
      people: { totalCount: published.length },
    });
  }
});

test('a page is full and the count is exact behind thousands of hidden articles', async () => {
  const { graph, write, bob } = await startWithPeople();
  for (let nth = 0; nth < 12; nth += 1)
    await write(
      Array.from({ length: 250 }, () => ({ createArticle: { title: 'bob draft', isDraft: true, author: bob } })),
    );
  const lists = `{ articles { totalCount nodes { title } } person(handle: "bob") { articles { totalCount nodes { title } } } }`;
  expect(await graph.as('ada').query(lists)).toEqual({
    articles: listed('bob news', 'ada draft', 'ada news'),
    person: { articles: listed('bob news') },
  });
  expect(await graph.as('bob').query('{ articles { totalCount } }')).toEqual({ articles: { totalCount: 3_004 } });
});

test('a hidden association is missing in both directions, and in counts and conditions', async () => {
  const { graph } = await startWithPeople();
  const text = `{
    ada: person(handle: "ada") { blocked { totalCount nodes { handle } } }
    eve: person(handle: "eve") { blockedBy { totalCount nodes { handle } } }
    blocking: people(where: { blocked: { some: {} } }) { totalCount nodes { handle } }
    free: people(where: { blockedBy: { none: {} } }) { totalCount }
  }`;
  const people = (...handles: readonly string[]) => ({
    totalCount: handles.length,
    nodes: handles.map((handle) => ({ handle })),
  });
  expect(await graph.as('ada').query(text)).toEqual({
    ada: { blocked: people('eve') },
    eve: { blockedBy: people('ada') },
    blocking: people('ada'),
    free: { totalCount: 2 },
  });
  for (const subject of ['eve', 'bob', 'visitor'])
    expect(await graph.as(subject).query(text), subject).toEqual({
      ada: { blocked: people() },
      eve: { blockedBy: people() },
      blocking: people(),
      free: { totalCount: 3 },
    });
});

test('a denial wins over a grant, and a protected property keeps its value', async () => {
  const { outcome, write, ada, bob, eve, articles } = await startWithPeople(
    'extend type Article @deny(delete: ["everybody"], where: { isDraft: { eq: false } })',
  );
  expect(await outcome('eve', edge('add', eve, 'Person.following', bob))).toBe('done');
  expect(await outcome('eve', edge('add', eve, 'Person.following', ada))).toBe('FORBIDDEN');
  expect(await outcome('eve', edge('add', ada, 'Person.followers', eve))).toBe('FORBIDDEN');
  expect(await outcome('ada', { deleteArticle: { id: articles[0] } })).toBe('FORBIDDEN');
  expect(await outcome('ada', { deleteArticle: { id: articles[1] } })).toBe('done');
  expect(await outcome('eve', { updatePerson: { id: eve, isVerified: true } })).toBe('FORBIDDEN');
  expect(await outcome('cyd', { createPerson: { handle: 'cyd', isVerified: true } })).toBe('FORBIDDEN');
  expect(await outcome('cyd', { createPerson: { handle: 'cyd', isVerified: false } })).toBe('done');
  await write([{ updatePerson: { id: eve, isVerified: true } }]);
  expect(await outcome('eve', { updatePerson: { id: eve, isVerified: true, isPrivate: true } })).toBe('done');
  expect(await outcome('eve', { updatePerson: { id: eve, isVerified: false } })).toBe('FORBIDDEN');
});

test('a feed has what its owner may read and has not muted, and is empty for others', async () => {
  const { graph, write, ada, bob, eve } = await startWithPeople();
  await write([edge('add', ada, 'Person.following', eve), edge('add', ada, 'Person.following', bob)]);
  const homeFor = (subject: string) =>
    graph.as(subject).query('{ person(handle: "ada") { home { totalCount nodes { title } } } }');
  expect([await homeFor('ada'), await homeFor('bob')]).toEqual([
    { person: { home: listed('bob news') } },
    { person: { home: listed() } },
  ]);
  await write([edge('add', ada, 'Person.muted', bob)]);
  expect(await homeFor('ada')).toEqual({ person: { home: listed() } });
});

test('a live query follows a block and a change of privacy', async () => {
  const { graph, write, ada, eve } = await startWithPeople();
  const changes = [[edge('remove', ada, 'Person.blocked', eve)], [{ updatePerson: { id: ada, isPrivate: true } }]];
  const counts: number[] = [];
  for await (const { articles } of graph
    .as('eve')
    .live<{ articles: { totalCount: number } }>('{ articles { totalCount } }')) {
    counts.push(articles.totalCount);
    const next = changes.shift();
    if (next === undefined) break;
    await write(next);
  }
  expect(counts).toEqual([2, 3, 2]);
});

test('subscribers learn of a block only if it is theirs, and of the removal of a public article unless they are blocked', async () => {
  const { graph, write, ada, bob, eve, articles } = await startWithPeople();
  const { cluster } = await graph.query<{ cluster: { commitIndex: string } }>('{ cluster { commitIndex } }');
  await write([edge('add', ada, 'Person.muted', bob), { deleteArticle: { id: articles[0] } }]);
  await write([edge('add', ada, 'Person.following', bob)]);
  const from = `fromCommit: "${Number(cluster.commitIndex) + 1}"`;
  const typesFor = async (subject: string): Promise<readonly string[]> => {
    const text = `subscription { change: associationsChanged(from: ["${ada}", "${eve}"], ${from}) { type } }`;
    const types: string[] = [];
    for await (const { change } of graph.as(subject).live<{ change: { type: string } }>(text)) {
      if (change.type === 'Person.following') break;
      types.push(change.type);
    }
    return types;
  };
  expect([await typesFor('ada'), await typesFor('bob'), await typesFor('eve')]).toEqual([
    ['Person.muted', 'Person.articles'],
    ['Person.articles'],
    [],
  ]);
});

test('entities of several types that share an association or a list each follow their own rule', async () => {
  const { graph, write, ada, bob, articles } = await startWithPeople(`
    interface Kept { keeper: Person @association(type: "keptby", inverse: "keeps") }
    type Note implements Kept @entity @access(read: ["keeper"]) { text: String }
    type Link implements Kept @entity @access(read: ["everybody"]) @deny(read: ["keeper"]) { url: String }
    union Pinned = Note | Link | Article
    type Board @entity @access(read: ["everybody"]) { pinned: [Pinned!]! @association(type: "pins", inverse: "pinnedon") }`);
  const kept = await write([ada, bob].flatMap((keeper) => [{ createNote: { keeper } }, { createLink: { keeper } }]));
  const [board = ''] = await write([{ createBoard: { pinned: [...kept, ...articles] } }]);
  for (let nth = 0; nth < 5; nth += 1)
    await write(
      Array.from({ length: 250 }, (_, at) => [
        { createNote: { keeper: bob } },
        edge('add', board, 'pins', `#${2 * at}`),
      ]).flat(),
    );
  const text = `{ notes { totalCount } links { totalCount } board(id: "${board}") { pinned { totalCount nodes { __typename } } }
    own: notes(where: { keeper: { id: { eq: "${ada}" } } }) { totalCount } }`;
  expect(await graph.as('ada').query(text)).toMatchObject({
    notes: { totalCount: 1 },
    own: { totalCount: 1 },
    links: { totalCount: 1 },
    board: { pinned: { totalCount: 5, nodes: { length: 5 } } },
  });
  expect(await graph.query(text)).toMatchObject({ own: { totalCount: 1 } });
});
