// Goal: an app finds its articles by any of their words, the most relevant first, and learns nothing about hidden ones.
import { describe, expect, test } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { appWith, change, codeOf, newFolder } from '#tests/functions/app-with-functions.ts';
import { encodeIndexCursor } from '#server/graph/opaque-text.ts';
import type { EntityId } from '#server/graph/identifiers.ts';

const long = '@constraint(maxLength: 262144)';
const schemaWith = (
  body: string,
  title = '@search(weight: 3)',
): string => `extend type User @subject @access(read: ["everybody"])
  type Article @entity @access(read: ["everybody"], where: { isDraft: { eq: false } }) {
    title: String! ${title}
    body: String ${body}
    topic: Int @index
    isDraft: Boolean! @index @default(value: false)
  }`;
const filler = (length: number): string => Array.from({ length }, (_, nth) => `w${nth}`).join(' ');

async function create(graph: Graph, input: object): Promise<string> {
  const text = '($input: CreateArticleInput!) { it: createArticle(input: $input) { article { id } } }';
  return (await change<{ it: { article: { id: string } } }>(graph, text, { input })).it.article.id;
}

const update = (graph: Graph, input: object) =>
  change(graph, '($input: UpdateArticleInput!) { updateArticle(input: $input) { __typename } }', { input });

async function search(graph: Pick<Graph, 'query'>, text: string, more = 'orderBy: RELEVANCE') {
  const query = `{ it: searchArticles(text: "${text}", ${more}) { totalCount edges { cursor node { title } } } }`;
  const { it } = await graph.query<{
    it: { totalCount: number; edges: { cursor: string; node: { title: string } }[] };
  }>(query);
  return {
    count: it.totalCount,
    titles: it.edges.map(({ node }) => node.title),
    cursors: it.edges.map(({ cursor }) => cursor),
  };
}

test('the last word of a long article is found, also if the article is older than @search', async () => {
  const data = newFolder();
  const before = (await appWith(schemaWith(long, '@search'), {}, { data })).graph;
  const id = await create(before, { title: 'Old', body: `${filler(30_000)} Albatross` });
  await before.stop();
  const { graph } = await appWith(schemaWith(`${long} @search`, '@search'), {}, { data });
  const titles = async (text: string, more?: string) => (await search(graph, text, more)).titles;
  await expect.poll(() => titles('old albatross'), { timeout: 40_000 }).toEqual(['Old']);
  await update(graph, { id, title: 'Albatross' });
  for (const text of ['albatross', 'alba w29999', 'albatros w1', 'albatorss'])
    expect(await titles(text, '')).toEqual(['Albatross']);
  await update(graph, { id, body: `${'長'.repeat(1_998)}山田太郎${'長'.repeat(9_000)}終点` });
  expect([await titles('w29999'), await titles('山田太郎 終点')]).toEqual([[], ['Albatross']]);
  await update(graph, { id, body: null });
  expect(await titles('終点')).toEqual([]);
});

test.each(['0', '101', '1.5'])('a weight of %s is refused', async (weight) => {
  await expect(appWith(schemaWith(`@search(weight: ${weight})`), {})).rejects.toThrow(/weight/);
});

describe.each([
  ['short', '@search'],
  ['long', `${long} @search`],
])('with %s texts', (_, body) => {
  const articles = [
    { title: 'Bird', body: `sea ${filler(80)}`, topic: 1 },
    { title: 'Twice', body: `bird sea sea sea sea bird ${filler(80)}` },
    { title: 'Once', body: `bird ${filler(80)}`, topic: 1 },
    { title: 'Begins', body: `birdsong ${filler(80)}` },
    { title: 'Wordy', body: `${filler(900)} bird` },
    { title: 'Blackbird', topic: 1 },
    { title: 'Bard' },
  ];
  const start = async (): Promise<Graph> => {
    const { graph } = await appWith(schemaWith(body), {});
    for (const article of articles) await create(graph, article);
    return graph;
  };

  test('the best matches come first, and cursors hold while other articles are written', async () => {
    const graph = await start();
    const { titles, cursors, count } = await search(graph, 'bird');
    expect([titles, count]).toEqual([articles.map(({ title }) => title), articles.length]);
    await create(graph, { title: 'Other', body: filler(1_000) });
    for (const [nth, cursor] of cursors.entries()) {
      const page = await search(graph, 'bird', `orderBy: RELEVANCE, first: 2, after: "${cursor}"`);
      expect(page.cursors).toEqual(cursors.slice(nth + 1, nth + 3));
    }
    const filtered = await search(graph, 'bird', 'orderBy: RELEVANCE, where: { topic: { eq: 1 } }');
    expect(filtered.titles).toEqual(['Bird', 'Once', 'Blackbird']);
    expect(await search(graph, '?')).toMatchObject({ count: 0, titles: [] });

    const madeUp = ['1 2 3 4', '1 2 x 1', '-1 2 3 1', '1 2 3 1 1'].map((value) =>
      encodeIndexCursor({ value, id: 1 as EntityId, order: 'relevance' }),
    );
    for (const cursor of [...madeUp, 'x', (await search(graph, 'bird', '')).cursors[0]])
      expect(await codeOf(search(graph, 'bird', `orderBy: RELEVANCE, after: "${cursor}"`))).toBe('BAD_INPUT');
    expect(await codeOf(search(graph, 'bird', `after: "${cursors[0]}"`))).toBe('BAD_INPUT');
  });

  test('a hidden article changes no order and no cursor, and a live query follows changes', async () => {
    const graph = await start();
    await change(graph, '{ createUser(input: { handle: "ada", name: "Ada" }) { __typename } }');
    const ada = graph.as('ada');
    const searches = (client: Pick<Graph, 'query'>) =>
      Promise.all(['bird', 'sea bird'].map((text) => search(client, text)));
    const before = await searches(ada);
    const id = await create(graph, { title: 'Sea bird', body: 'sea bird '.repeat(50), isDraft: true });
    expect(await searches(graph)).not.toEqual(before);
    expect(await searches(ada)).toEqual(before);

    const query =
      'query @live { searchArticles(text: "bird", orderBy: RELEVANCE, where: { isDraft: { eq: false } }, first: 1) { nodes { title } } }';
    const live = (await graph.subscribe(query))[Symbol.asyncIterator]();
    const best = (title: string) => ({ value: { data: { searchArticles: { nodes: [{ title }] } } } });
    expect(await live.next()).toMatchObject(best('Bird'));
    await update(graph, { id, isDraft: false });
    expect(await live.next()).toMatchObject(best('Sea bird'));
    await update(graph, { id, body: filler(500) });
    expect(await live.next()).toMatchObject(best('Bird'));
  });
});
