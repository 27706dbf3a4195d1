// Goal: any values survive an export and an import, as CSV and as JSON lines. Method: random entities, with texts made of
// the pieces that readers of tables give a meaning to, are exported, deleted and imported.
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { change, codeOf, newFolder } from '#tests/functions/app-with-functions.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { exportTable } from '#server/import-export/transfer/export-table.ts';
import { importFile } from '#server/import-export/transfer/import-file.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';

const long = 'String @constraint(maxLength: 200000)';
const schemaWith = (fields: string): string => `type Post @entity(key: "slug") {
  slug: String! title: String tags: [String!] sizes: [Float!] flags: [Boolean!] meta: JSON
  interval: Int score: Float isDraft: Boolean at: DateTime ${fields} }`;

const words =
  String.raw`a é 😀 " ' , ; | # % = - -> {} {"a":1} [1] NULL NA null \N \n #REF! 007 1.0 1E+5 true <a@b> １`.split(' ');
const text = fc.string({
  unit: fc.constantFrom(...words, ' ', '\t', '\n', '\r', '\r\n', '\u00A0', '\uFEFF', '\u2028', '```'),
  maxLength: 4,
});
const number = fc.double({ noNaN: true, noDefaultInfinity: true });
const post = fc.record(
  {
    slug: fc.array(fc.constantFrom(...words), { minLength: 1, maxLength: 2 }).map((parts) => parts.join(' ')),
    title: text,
    body: fc.tuple(text, fc.constantFrom(1, 2_000)).map(([part, times]) => part.repeat(times)),
    tags: fc.array(text),
    sizes: fc.array(number),
    flags: fc.array(fc.boolean()),
    meta: fc.oneof(text, number, fc.boolean(), fc.array(fc.option(text)), fc.record({ a: text })),
    interval: fc.integer(),
    score: number,
    isDraft: fc.boolean(),
    at: fc
      .date({ min: new Date('0001-01-01'), max: new Date('9999-01-01'), noInvalidDate: true })
      .map((date) => date.toISOString()),
  },
  { requiredKeys: ['slug'] },
);

/** The lines by which the table is recognised have only a number as a key. */
const afterNumbers = [
  { slug: '007' },
  { slug: 'long', body: '\n'.repeat(2_000) },
  ...[...words.filter((word) => word !== '007'), '-1.0'].map((slug) => ({ slug })),
];

async function replacePosts(graph: Graph, posts: readonly object[]): Promise<void> {
  await change(graph, '{ deletePosts(input: { all: true }) { count } }');
  const create = '($input: CreatePostInput!) { createPost(input: $input) { __typename } }';
  await Promise.all(posts.map((input) => change(graph, create, { input })));
}

async function storedPosts(graph: Graph): Promise<ReadonlyMap<string, unknown>> {
  const { posts } = await graph.query<{
    posts: { nodes: { slug: string; properties: unknown }[] };
  }>('{ posts(first: 100) { nodes { slug properties } } }');
  return new Map(posts.nodes.map(({ slug, properties }) => [slug, JSON.parse(JSON.stringify(properties))]));
}

async function expectSameAfterImport(graph: Graph): Promise<void> {
  const folder = newFolder();
  const lines = { file: join(folder, 'graph.jsonl'), urls: [graph.url ?? ''], onProgress: () => {} };
  const table = { ...lines, file: join(folder, 'posts.csv'), type: 'Post' };
  const before = await storedPosts(graph);
  await exportGraph(lines);
  await exportTable(table);
  // The first import changes the entities, and the others create them.
  for (const [nth, options] of [table, table, lines].entries()) {
    if (nth > 0) await replacePosts(graph, []);
    await importFile(options);
    expect(await storedPosts(graph)).toEqual(before);
  }
}

test('any values of declared properties come back', async () => {
  const graph = await startPatiently({ schema: schemaWith(`body: ${long}`), memory: true, social: false, port: 0 });
  onTestFinished(() => graph.stop());
  const posts = fc.uniqueArray(post, { selector: ({ slug }) => slug, minLength: 1, maxLength: 40, size: 'max' });
  await fc.assert(
    fc.property(posts, async (drawn) => {
      await replacePosts(graph, drawn);
      await expectSameAfterImport(graph);
    }),
    {
      numRuns: scaled(7),
      endOnFailure: true,
      examples: [[words.map((word) => ({ slug: `${word} b` }))], [afterNumbers]],
    },
  );
});

test('the texts of long properties that were removed come back, and only imports write them', async () => {
  const options = { data: join(newFolder(), 'data'), social: false, port: 0 };
  const first = await startPatiently({
    ...options,
    schema: schemaWith(`body: ${long} notes: ${long} @access(read: [])`),
  });
  onTestFinished(() => first.stop());
  const body = ' A line, "quoted"\r\n'.repeat(2_000);
  await replacePosts(first, [
    { slug: 'a', body, notes: body },
    { slug: 'b', body: '語'.repeat(8_000) },
  ]);
  await first.stop();
  const rest = `extend type Post @access(read: [], write: ["everybody"])
    extend schema @abandon(data: "Post.body") @abandon(data: "Post.notes")`;
  const graph = await startPatiently({ ...options, schema: `${schemaWith('login: String @unique @subject')} ${rest}` });
  onTestFinished(() => graph.stop());
  await expectSameAfterImport(graph);
  const operations = [{ createEntity: { type: 'Post', properties: { slug: 'c', login: 'eve', body } } }];
  const batch = '($input: BatchInput!) { batch(input: $input) { ids } }';
  expect(await codeOf(change(graph, batch, { input: { operations } }))).toBe('BAD_INPUT');
  expect(await codeOf(change(graph.as('eve'), batch, { input: { operations, allowIncomplete: true } }))).toBe(
    'BAD_INPUT',
  );
});
