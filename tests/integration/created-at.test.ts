// Goal: an app that moves here keeps the dates of its posts, and people cannot set them. Method: the same posts arrive
// in each format, out of order, and everything that depends on their times is read.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { change, codeOf, newFolder } from '#tests/functions/app-with-functions.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { exportTable } from '#server/import-export/transfer/export-table.ts';
import { importFile } from '#server/import-export/transfer/import-file.ts';
import { seedGraph } from '#server/import-export/transfer/seed-graph.ts';

const schema = `
  type Writer @entity(key: "login") {
    login: String!
    posts: [Post!]! @association(type: "wrote", inverse: "by")
    likes: [Post!]! @association(type: "likes")
    feed: [Post!]! @through(paths: ["posts"])
  }
  type Post @entity(key: "slug") { slug: String! author: Writer @association(type: "by", inverse: "wrote") }`;

const post = (slug: string, day: string) => ({ slug, createdAt: new Date(day).toISOString() });
const [late, middle, early] = [post('late', '2021-03-04'), post('middle', '1971-05-04'), post('early', '1962-05-04')];
const nodes = [late, middle, early];
const rows = [middle, late, early].map(({ slug, createdAt }) => ({ slug, author: 'ada', created_at: createdAt }));
const table = ['slug,author_id,Created At', ...rows.map((row) => Object.values(row).join())].join('\n');
const lines = rows.map((row) => JSON.stringify(row)).join('\n');
const posts = '{ nodes { slug createdAt } }';

async function newGraph(more = '', env = {}): Promise<Graph> {
  const graph = await startPatiently({ schema: schema + more, memory: true, social: false, port: 0, env });
  onTestFinished(() => graph.stop());
  return graph;
}

async function withAda(more = '', env = {}): Promise<Graph> {
  const graph = await newGraph(more, env);
  await change(graph, '{ createWriter(input: { login: "ada" }) { __typename } }');
  return graph;
}

function fileFor(graph: Graph, name: string, text = '') {
  const file = join(newFolder(), name);
  writeFileSync(file, text);
  return { file, urls: [graph.url ?? ''], onProgress: () => {} };
}

const byTime = `{
  sorted: posts(first: 9, orderBy: { createdAt: DESC }) ${posts}
  old: posts(first: 9, where: { createdAt: { lt: "1970-01-01T00:00:00Z" } }) ${posts}
  writer(login: "ada") { posts(first: 9) { edges { time } } feed(first: 9) ${posts} } }`;
const edges = nodes.map(({ createdAt }) => ({ time: createdAt }));
const dated = { sorted: { nodes }, old: { nodes: [early] }, writer: { posts: { edges }, feed: { nodes } } };

const ways = Object.entries<(graph: Graph) => Promise<unknown>>({
  'a seed': (graph) => seedGraph(fileFor(graph, 'posts.json', JSON.stringify(rows))),
  'a table': (graph) => importFile({ ...fileFor(graph, 'posts.csv', table), type: 'Post' }),
  'JSON lines': (graph) => importFile({ ...fileFor(graph, 'posts.jsonl', lines), type: 'Post', allowExposure: true }),
});

test.each(ways)('%s gives new posts their times and their order', async (_, write) => {
  const graph = await withAda();
  await write(graph);
  expect(await graph.query(byTime)).toEqual(dated);
  expect(await graph.query(`{ posts(first: 9) ${posts} }`)).toEqual({ posts: { nodes } });
});

test.each(ways)('%s corrects the times of posts that are there', async (_, write) => {
  const graph = await withAda();
  const Post = nodes.map(({ slug }) => ({ slug, author: slug === 'late' ? 'bob' : 'ada' }));
  await seedGraph(fileFor(graph, 'seed.json', JSON.stringify({ Writer: [{ login: 'bob' }], Post })));
  expect(await graph.query(byTime)).toMatchObject({ old: { nodes: [] } });
  await write(graph);
  expect(await graph.query(byTime)).toEqual(dated);
});

test('a list of a seed gets the times of its entities, and exports carry all times', async () => {
  const [graph, copy, ofTable] = [await newGraph(), await newGraph(), await newGraph()];
  await seedGraph(fileFor(graph, 'seed.json', JSON.stringify({ Writer: [{ login: 'ada', likes: rows }] })));
  const [whole, csv] = [fileFor(graph, 'graph.jsonl'), { ...fileFor(graph, 'posts.csv'), type: 'Post' }];
  await exportGraph(whole);
  await importFile({ ...whole, urls: [copy.url ?? ''] });
  expect(await copy.query(byTime)).toEqual(dated);
  expect(await copy.query('{ writer(login: "ada") { likes(first: 9) { edges { time } } } }')).toEqual({
    writer: { likes: { edges } },
  });
  await exportTable(csv);
  await importFile({ ...csv, urls: [ofTable.url ?? ''] });
  expect(await ofTable.query(`{ posts(first: 9) ${posts} }`)).toEqual({ posts: { nodes } });
});

test('people cannot set the time, and their files are written without it', async () => {
  const [token, file] = ['t'.repeat(20), join(newFolder(), 'tokens')];
  writeFileSync(file, `write ${token} ada`);
  const rules =
    'extend type Writer @subject @access(read: ["everybody"]) extend type Post @access(read: ["everybody"], write: ["everybody"])';
  const graph = await withAda(rules, { INSTAFACE_TOKEN_FILE: file });
  vi.stubEnv('INSTAFACE_TOKEN', token);
  onTestFinished(() => void vi.unstubAllEnvs());
  const onNotice = vi.fn<(text: string) => void>();
  await importFile({ ...fileFor(graph, 'posts.csv', 'slug,createdAt\na,1962-05-04'), type: 'Post', onNotice });
  expect(onNotice).toHaveBeenCalledWith(expect.stringContaining('only operators may set createdAt'));
  expect(await seedGraph(fileFor(graph, 'posts.json', JSON.stringify([early])))).toMatchObject({
    created: 1,
    leftOut: ['createdAt'],
  });
  expect(await graph.query(byTime)).toMatchObject({ old: { nodes: [] } });

  const {
    post: { id },
  } = await graph.query<{ post: { id: string } }>('{ post(slug: "a") { id } }');
  const time = `createdAt: "${early.createdAt}"`;
  for (const mutation of [
    `createEntity(input: { type: "Post", properties: { slug: "b" }, ${time} })`,
    `updateEntity(input: { id: "${id}", properties: {}, ${time} })`,
    `batch(input: { allowIncomplete: true, operations: [{ createEntity: { type: "Post", properties: { slug: "c" }, ${time} } }] })`,
  ]) {
    await expect(change(graph.as('ada'), `{ ${mutation} { __typename } }`)).rejects.toMatchObject({
      code: 'FORBIDDEN',
      message: expect.stringContaining('createdAt'),
    });
    expect(await codeOf(change(graph, `{ ${mutation} { __typename } }`))).toBe('done');
  }
});
