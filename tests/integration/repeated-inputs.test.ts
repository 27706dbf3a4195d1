// Goal: a small request cannot make a node handle one large value thousands of times.
import { expect, test } from 'vitest';
import { appWith, change, codeOf } from '#tests/functions/app-with-functions.ts';

const schema = 'type Doc @entity { title: String @index, body: String @constraint(maxLength: 250000), extra: JSON }';
const text = 'x'.repeat(200_000);
const aliased = (count: number, field: string): string =>
  Array.from({ length: count }, (_, nth) => `a${nth}: ${field}`).join(' ');
const among = (count: number): string => `where: { title: { in: [${'$text '.repeat(count)}] } }`;

async function withDocs(length: number) {
  const { graph } = await appWith(schema, '');
  const operations = Array.from({ length }, () => ({ createDoc: { title: 'a' } }));
  await change(graph, '($input: BatchInput!) { batch(input: $input) { __typename } }', { input: { operations } });
  return graph;
}

test('a mutation with where counts its values once for each entity', async () => {
  const graph = await withDocs(200);
  const update =
    '($set: DocChanges!) { updateDocs(input: { where: { title: { eq: "a" } }, set: $set }) { __typename } }';
  for (const set of [{ body: text }, { extra: Array.from({ length: 2_500 }, () => ({})) }])
    await expect(change(graph, update, { set })).rejects.toThrow('change fewer entities at once');
  await change(graph, update, { set: { body: text.slice(0, 15_000) } });
});

test('a variable counts each time that a field uses it, also with its default', async () => {
  const graph = await withDocs(1);
  const count = `{ docs(${among(50)}) { totalCount } }`;
  const deletion = `($text: String!) { deleteDocs(input: { ${among(50)} }) { __typename } }`;
  expect(await codeOf(graph.query(`query ($text: String!) ${count}`, { text }))).toBe('TOO_LARGE');
  expect(await codeOf(graph.query(`query ($text: String! = "${text}") ${count}`))).toBe('TOO_LARGE');
  expect(await codeOf(change(graph, deletion, { text }))).toBe('TOO_LARGE');
});

test('the arguments of all fields count as memory of the answer', async () => {
  const graph = await withDocs(1);
  const ask = (fields: number) =>
    graph.query(`query ($text: String!) { ${aliased(fields, `docs(${among(10)}) { totalCount }`)} }`, { text });
  expect(await ask(1)).toEqual({ a0: { totalCount: 0 } });
  expect(await codeOf(ask(20))).toBe('LIMIT_EXCEEDED');
});

test('the mutations of one document may each write the same long text', async () => {
  const creations = aliased(90, 'createDoc(input: { body: $text }) { __typename }');
  expect(await change(await withDocs(1), `($text: String) { ${creations} }`, { text })).toHaveProperty('a89');
});
