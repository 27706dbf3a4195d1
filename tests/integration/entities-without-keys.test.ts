// Goal: `seed` and `import` write each entity without a key once, and lose none that resembles another.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { exportTable } from '#server/import-export/transfer/export-table.ts';
import { importFile, type FileImportOptions } from '#server/import-export/transfer/import-file.ts';
import { seedGraph } from '#server/import-export/transfer/seed-graph.ts';

const schema = `
  type Person @entity(key: "handle", plural: "people") { handle: String! @index }
  type Post @entity {
    text: String!
    author: Person! @association(type: "by", inverse: "wrote")
    parent: Post @association(type: "answers", inverse: "answeredby")
  }
  type Vote @entity @unique(fields: ["person", "round"]) {
    round: Int! @default(value: 1) @was(name: "turn")
    text: String!
    person: Person! @association(type: "castby", inverse: "cast")
    post: Post @association(type: "for", inverse: "votes")
  }`;

const folder = testFolder();
let files = 0;

function newFile(text: string): string {
  const file = join(folder, `${++files}.txt`);
  writeFileSync(file, text);
  return file;
}

async function newGraph() {
  const graph = await startPatiently({ schema, social: false, memory: true, port: 0 });
  onTestFinished(() => graph.stop());
  const target = { urls: [graph.url], onProgress: () => {} };
  const put = (text: string, options: Partial<FileImportOptions>) =>
    importFile({ ...target, file: newFile(text), ...options });
  await put('handle\nada\nbob\n', { type: 'Person' });
  return {
    graph,
    target,
    put,
    import: (type: string, rows: readonly object[]) => put(rows.map((row) => JSON.stringify(row)).join('\n'), { type }),
    seed: (type: string, rows: readonly object[]) =>
      seedGraph({ ...target, file: newFile(JSON.stringify({ [type]: rows })) }),
    all: async (list: string, fields = 'text') =>
      (
        await graph.query<{ all: { nodes: object[] } }>(`{ all: ${list} { nodes { ${fields} } } }`)
      ).all.nodes.toReversed(),
  };
}

describe.each(['seed', 'import'] as const)('%s', (command) => {
  test('tells equal rows apart by their times, ends and number', async () => {
    const { [command]: write, all } = await newGraph();
    const post = { text: 'rent', author: 'ada' };
    const [january = {}, february = {}] = ['01', '02'].map((month) => ({
      ...post,
      createdAt: `2024-${month}-01T09:00:00Z`,
    }));
    const counts = [];
    for (const rows of [
      [january],
      [january],
      [february],
      [post, january],
      [post, post, post],
      [{ ...post, author: 'bob' }],
    ]) {
      await write('Post', rows);
      counts.push((await all('posts')).length);
    }
    expect(counts).toEqual([1, 1, 2, 2, 3, 4]);
  });

  test('finds an entity by its unique combination', async () => {
    const { [command]: write, all } = await newGraph();
    await write('Vote', [
      { person: 'ada', text: 'no' },
      { person: 'ada', round: 2, text: 'no' },
    ]);
    await write('Vote', [
      { person: 'ada', round: 2, text: 'maybe' },
      { person: 'ada', text: 'yes' },
      { person: 'bob', text: 'no' },
    ]);
    expect(await all('votes')).toEqual([{ text: 'yes' }, { text: 'maybe' }, { text: 'no' }]);
  });
});

test('the column id names a row, in its own table and in later ones', async () => {
  const { put, all } = await newGraph();
  await put('id,text,author_id,parent_id\n8,answer,bob,7\n7,question,ada,\n', { type: 'Post' });
  await put('id,text\n7,edited\n', { type: 'Post' });
  await put('person,text,post_id\nada,yes,8\n', { type: 'Vote' });
  expect(await all('posts')).toHaveLength(2);
  expect(await all('votes', 'post { parent { text } }')).toEqual([{ post: { parent: { text: 'edited' } } }]);
  await expect(put('from,to\n9,7\n', { edge: 'answers' })).rejects.toThrow(/line 2: .* does not exist/);
});

test('a column of ids may have the decimals that pandas gives it, unless it has other names too', async () => {
  const { put, all } = await newGraph();
  await put('id,text,author,parent_id\n11,who?,ada,\n12,me,bob,11.0\n13,me too,ada,12.0\n', { type: 'Post' });
  await put('handle\nv\n1.0\n', { type: 'Person' });
  await put('text,author\na,v\nb,1.0\n', { type: 'Post' });
  expect(await all('posts', 'parent { text } author { handle }')).toMatchObject([
    { parent: null },
    { parent: { text: 'who?' } },
    { parent: { text: 'me' } },
    { author: { handle: 'v' } },
    { author: { handle: '1.0' } },
  ]);
});

test('a table that was exported finds its entities again', async () => {
  const { put, all, target } = await newGraph();
  await put('hello,ada\nhello,bob\n', { type: 'Post', columns: ['text', 'author'] });
  const file = newFile('');
  await exportTable({ ...target, file, type: 'Post' });
  await importFile({ ...target, file, type: 'Post' });
  expect(await all('posts', 'properties')).toEqual([
    { properties: { text: 'hello' } },
    { properties: { text: 'hello' } },
  ]);
});

test('batches of equal rows are all written, and only once', async () => {
  const { put, graph } = await newGraph();
  for (const count of [2_000, 2_001]) {
    await put(`text\n${'the same\n'.repeat(count)}`, { type: 'Post', allowIncomplete: true });
    expect(await graph.query('{ posts { totalCount } }')).toEqual({ posts: { totalCount: count } });
  }
});

test('required associations can follow, also if their entities are too large for one commit', async () => {
  const { put, all } = await newGraph();
  const rows = (value: string): string => Array.from({ length: 700 }, (_, nth) => `p${nth},${value}\n`).join('');
  await put(`id,text\n${rows('x'.repeat(7_000))}`, { type: 'Post', allowIncomplete: true });
  await put(`from,to\n${rows('ada')}`, { edge: 'by' });
  await put(`id,author\n${rows('bob')}`, { type: 'Post' });
  expect(await all('posts(first: 1000, where: { author: { handle: { eq: "bob" } } })', 'id')).toHaveLength(700);
});
