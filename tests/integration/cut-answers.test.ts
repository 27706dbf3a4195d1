// Goal: an answer is whole, or it says that it is not. Method: data just past each size.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';

const schema = `
  type Note @entity { text: String! @search  title: String @search }
  type Page @entity { text: String! @search  title: String @search(weight: 2) }
  type Run @entity { day: Int @index  place: String @index }`;

let graph: Graph;

beforeAll(async () => {
  graph = await startPatiently({ schema, social: false, memory: true, port: 0 });
});
afterAll(() => graph.stop());

async function create(type: string, inputs: readonly object[]): Promise<void> {
  const operations = inputs.map((input) => ({ [`create${type}`]: input }));
  await graph.mutate('mutation ($input: BatchInput!) { batch(input: $input) { ids } }', { input: { operations } });
}

async function ask<Value>(field: string) {
  const response = await fetch(new URL('/graphql', graph.url), {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ query: `query @read(consistency: LINEARIZABLE) { it: ${field} }` }),
  });
  const { data, errors, extensions } = (await response.json()) as {
    data: { it: Value };
    errors?: unknown;
    extensions: { instaface: { partial?: readonly string[] } };
  };
  expect(errors).toBeUndefined();
  return { ...data.it, partial: extensions.instaface.partial ?? [] };
}

const times = <Item>(length: number, item: (nth: number) => Item) => Array.from({ length }, (_, nth) => item(nth));

test.each(['Note', 'Page'])('all words of a search for a %s count, or it is partial', async (type) => {
  const words = times(15, (nth) => `word${nth}`).join(' ');
  await create(
    type,
    ['38', '42', '42'].map((title) => ({ text: `${words} more`, title })),
  );
  const search = (text: string, after: string | null = null) =>
    ask<{ pageInfo: { endCursor: string } }>(
      `search${type}s(text: "${text}", first: 1, after: ${JSON.stringify(after)} ${type === 'Page' ? 'orderBy: RELEVANCE' : ''}) {
        totalCount nodes { title } pageInfo { endCursor hasNextPage } }`,
    );
  const first = await search(`${words} 42`);
  const found = { totalCount: 2, nodes: [{ title: '42' }], partial: [] };
  expect(first).toMatchObject(found);
  expect(await search(`${words} 42`, first.pageInfo.endCursor)).toMatchObject({
    ...found,
    pageInfo: { hasNextPage: false },
  });
  for (const text of [`${words} more 42`, `more${' '.repeat(1_000)}42`])
    expect(await search(text)).toMatchObject({ totalCount: 3, partial: [`search${type}s`] });
});

test.each(['Note', 'Page'])('a %s is found by its last words and their parts', async (type) => {
  const letters = times(3_000, (nth) => String.fromCodePoint(0x4e00 + nth)).join('');
  await create(type, [{ text: `${letters}神戸`, title: 'Rosenquarz' }]);
  for (const text of ['神戸', 'rosen', 'quarz'])
    expect(await ask(`search${type}s(text: "${text}") { totalCount nodes { title } }`)).toMatchObject({
      totalCount: 1,
      nodes: [{ title: 'Rosenquarz' }],
    });
});

test('groups are counted and skipped, and the default length says that it cuts them', async () => {
  await create(
    'Run',
    times(31, (day) => ({ day })),
  );
  const groups = (days: number, more = '') =>
    ask(
      `runsAggregate(where: { day: { gte: 0, lt: ${days} } }) { groupCount(by: [day]) groups(by: [day] ${more}) { sum { day } } }`,
    );
  const sums = times(31, (day) => ({ sum: { day } }));
  expect(await groups(20)).toEqual({ groupCount: 20, groups: sums.slice(0, 20), partial: [] });
  expect(await groups(31)).toEqual({ groupCount: 31, groups: sums.slice(0, 20), partial: ['groups'] });
  expect(await groups(31, 'skip: 20')).toEqual({ groupCount: 31, groups: sums.slice(20), partial: [] });
  for (const skip of [-1, 9_981])
    await expect(graph.query(`{ runsAggregate { groups(by: [day], skip: ${skip}) { count } } }`)).rejects.toThrow(
      'from 0 to 9980',
    );
});

test('the refusal of a grouping says what can be grouped', async () => {
  const hint = 'grouped by properties with @index: day, place';
  await expect(graph.query('{ runsAggregate { groupCount(by: [runner]) } }')).rejects.toThrow(hint);
  await expect(
    graph.query('query ($by: [RunAggregateKey!]!) { runsAggregate { groupCount(by: $by) } }', { by: ['runner'] }),
  ).rejects.toThrow(hint);
});

test('a comparison with more of a string than an index holds is partial', async () => {
  await create('Run', [{ place: `${'山'.repeat(90)}b` }]);
  const runs = (condition: string) => ask(`runs(where: { place: { ${condition} } }) { totalCount }`);
  expect(await runs(`gt: "${'山'.repeat(80)}"`)).toEqual({ totalCount: 1, partial: [] });
  expect(await runs(`eq: "${'山'.repeat(90)}a"`)).toEqual({ totalCount: 0, partial: [] });
  expect(await runs(`gt: "${'山'.repeat(90)}a"`)).toMatchObject({ partial: ['where'] });
});
