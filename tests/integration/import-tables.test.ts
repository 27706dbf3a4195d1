// Goal: what `import` and `export` do with the types of an app loses nothing, and changes nothing without a word. Method: small files, and graphs in
// the memory of this process.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { exportTable } from '#server/import-export/transfer/export-table.ts';
import { importFile, tryImport, type FileImportOptions } from '#server/import-export/transfer/import-file.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';

const schema = `
  type Person @entity(key: "key", plural: "people") {
    key: String!
    joined: DateTime
    boss: Person @association(type: "ledby", inverse: "leads")
    likes: [Post!]! @association(type: "likes", inverse: "likedby")
    follows: [Person!]! @association(type: "follows", inverse: "followedby", properties: "Following")
  }
  type Following { since: DateTime, seenAt: DateTime, code: String @constraint(maxLength: 20) }
  enum Kind { A B @was(name: "OLD") }
  type Author @entity(key: "slug") {
    slug: String! @constraint(maxLength: 9)
    kind: Kind
    age: Int @constraint(min: 0)
    mail: String @unique
  }
  type Post @entity(key: "key") {
    key: String!
    title: String
    price: Float
    creator: Person @association(type: "createdby", inverse: "created")
    note: Note @association(type: "notedin")
  }
  type Note @entity { text: String }
  type Plot @entity(key: "code") { code: String! near: [Plot!]! }
  type Barn @entity { near: [Plot!]! }
  type Bed @entity(key: "code") { code: String! plot: Plot! next: Bed }
  type Harvest @entity { plot: Plot! @association(type: "grownon", inverse: "yields", onDelete: CASCADE) }`;

const folder = testFolder();
let files = 0;

async function newGraph() {
  const graph = await startPatiently({ schema, social: false, memory: true, port: 0 });
  onTestFinished(() => graph.stop());
  const notices: string[] = [];
  const target = { urls: [graph.url], onProgress: () => {}, onNotice: (text: string) => void notices.push(text) };
  const newFile = (text = ''): string => {
    const file = join(folder, `${++files}.txt`);
    writeFileSync(file, text);
    return file;
  };
  return {
    graph,
    notices,
    put: (text: string, options: Partial<FileImportOptions> = {}) =>
      importFile({ ...target, file: newFile(text), ...options }),
    dryRun: (text: string, options: Partial<FileImportOptions>) =>
      tryImport({ ...target, file: newFile(text), ...options }),
    exported: async (table?: { readonly type: string } | { readonly edge: string }): Promise<string> => {
      const file = newFile();
      await (table === undefined ? exportGraph({ ...target, file }) : exportTable({ ...target, file, ...table }));
      return readFileSync(file, 'utf8');
    },
  };
}

test('only rows that give an entity other values count as changed', async () => {
  const { put } = await newGraph();
  const counts = async (rows: string) => (await put(`key,title\n${rows}`, { type: 'Post' })).summary;
  expect(await counts('a,Sea\nb,Rain\n')).toMatchObject({ peopleCreated: 2, peopleChanged: 0 });
  expect(await counts('a,Sea\nb,Rain\n')).toMatchObject({ people: 2, peopleCreated: 0, peopleChanged: 0 });
  expect(await counts('a,Sea\nb,Snow\nc,Sun\n')).toMatchObject({ people: 3, peopleCreated: 1, peopleChanged: 1 });
});

test('a refused value is named by its line and its column', async () => {
  const { put } = await newGraph();
  await expect(put(`key,TITLE\na,short\nb,${'x'.repeat(9_000)}\n`, { type: 'Post' })).rejects.toThrow(
    /line 3: title .* \(column "TITLE"\)/,
  );
});

describe('a value that is refused', () => {
  const type = 'Author';
  const count = '{ authors { totalCount } }';
  /** Two batches. The row e900 is in the first one, in line 902. */
  const table = (title: string, valueOf: (nth: number) => string): string =>
    [`slug\t${title}`, ...Array.from({ length: 1_006 }, (_, nth) => `e${nth}\t${valueOf(nth)}`)].join('\n');

  test('by its declaration is found before anything is written, also in a dry run', async () => {
    const { graph, put, dryRun } = await newGraph();
    const kinds = table('kind', (nth) => (nth === 900 ? 'C' : 'A'));
    for (const [text, options, cause] of [
      [kinds, { type }, 'line 902: kind must be one of A, B, not "C"'],
      ['slug,Age\na,1\nb,-1\n', { type }, 'line 3: age must be at least 0, not -1 (column "Age")'],
      ['slug,age\na,1\nb,1.5\n', { type }, 'line 3: age must be Int, not 1.5'],
      ['slug,age\nmuch-too-long,1\n', { type }, 'line 2: slug must have at most 9 characters, not 13'],
      [
        `from,to,code\na,b,${'x'.repeat(21)}\n`,
        { edge: 'follows' },
        'line 2: code must have at most 20 characters, not 21',
      ],
    ] as const)
      for (const run of [dryRun, put])
        await expect(run(text, options)).rejects.toThrow(`${cause}. Nothing was imported`);
    expect(await graph.query(count)).toEqual({ authors: { totalCount: 0 } });
    expect(await dryRun(kinds, { type, skipErrors: true })).toMatchObject({ linesLeftOut: 1 });
    expect((await put(kinds, { type, skipErrors: true })).summary).toMatchObject({ people: 1_005, linesLeftOut: 1 });
    await put('slug,kind\nformer,OLD\n', { type });
    expect(await graph.query('{ author(slug: "former") { kind } }')).toEqual({ author: { kind: 'B' } });
  });

  test('by the cluster alone ends with what was written, and the corrected file adds the rest', async () => {
    const { graph, put } = await newGraph();
    await put('slug,mail\nfirst,taken\n', { type });
    await expect(put('slug,mail\nsecond,taken\n', { type })).rejects.toThrow(/line 2: .* This run wrote nothing\.$/);
    const mails = table('mail', (nth) => (nth === 900 ? 'taken' : `m${nth}`));
    await expect(put(mails, { type })).rejects.toThrow(
      /line 902: .* This run wrote 6 entities and 0 associations from among the lines 1002 to 1007, and they stay\.$/,
    );
    expect(await graph.query(count)).toEqual({ authors: { totalCount: 7 } });
    await put(mails.replace('taken', 'free'), { type });
    expect(await graph.query(count)).toEqual({ authors: { totalCount: 1_007 } });
  });
});

test('a file without rows, or with a seed, is refused as what it is', async () => {
  const { put } = await newGraph();
  for (const text of ['slug,kind\n', ''])
    await expect(put(text, { type: 'Author' })).rejects.toThrow('holds no entities');
  for (const text of ['{"Author":[{"slug":"a"}]}', '{"Author":[\n{"slug":"a"}]}', '{"Author":{"a":{"kind":"A"}}}'])
    await expect(put(text, { type: 'Author' })).rejects.toThrow('a seed needs --format seed');
});

test('`--edge` takes a field, with its type if several types have it', async () => {
  const { put, exported } = await newGraph();
  await expect(put('a b\n', { edge: 'near' })).rejects.toThrow('Name one of Plot.near, Barn.near');
  await put('a b\n', { type: 'Plot', edge: 'near' });
  expect(await exported({ edge: 'Plot.near' })).toMatch(/^a,b,/m);
  await put('ada bob\n', { edge: 'boss' });
  expect(await exported({ edge: 'Person.boss' })).toMatch(/^ada,bob,/m);
});

describe('a table of associations', () => {
  const likes = '{ person(key: "11") { joined likes { nodes { key } } } }';

  test.each([
    ['Person.id|Post.id|joined\n11|71|2024-05-05\n', {}],
    ['post_id,person_id,joined\n71,11,2024-05-05\n', {}],
    ['{"post":71,"person":11,"joined":"2024-05-05"}\n', {}],
    ['id,what,joined\n11,71,2024-05-05\n', { from: '1', to: '2' }],
    ['from,to\n71,11\n', { from: '2', to: '1' }],
  ])('%j with %j leaves its ends as they are', async (text, ends) => {
    const { graph, put } = await newGraph();
    await put('id,joined\n11,2020-01-01\n', { type: 'Person' });
    await put(text, { edge: 'likes', ...ends });
    expect(await graph.query(likes)).toEqual({
      person: { joined: '2020-01-01T00:00:00.000Z', likes: { nodes: [{ key: '71' }] } },
    });
  });

  test('is refused if its ends are not known, and named if it is taken for entities', async () => {
    const { dryRun, put } = await newGraph();
    const text = 'id,what\n11,71\n11,72\n';
    await expect(put(text, { edge: 'likes' })).rejects.toThrow(
      /name the two ends with --from and --to.* Nothing was imported/,
    );
    expect((await dryRun(text, { type: 'Person' })).doubts).toEqual([
      expect.stringMatching(/^1 lines name the same Person/),
    ]);
    await expect(put('Person.id|Person.id\n1|2\n', { type: 'Person' })).rejects.toThrow(/name their type with --edge/);
  });

  const time = '2024-05-05T10:20:30.400+0000';
  test.each([
    `from,to,since,Seen At,code\n1,2,2020-01-01,${time},7\n`,
    `{"from":1,"to":2,"since":"2020-01-01","seen_at":"${time}","code":7}\n`,
    `<gexf><graph><edges><edge source="1" target="2" since="2020-01-01" seenAt="${time}" code="7"/></edges></graph></gexf>`,
  ])('%j gives declared properties their types', async (text) => {
    const { graph, put } = await newGraph();
    await put(text, { edge: 'follows' });
    const properties = { since: '2020-01-01T00:00:00.000Z', seenAt: '2024-05-05T10:20:30.400Z', code: '7' };
    expect(
      await graph.query('{ person(key: "1") { follows { edges { properties { since seenAt code } } } } }'),
    ).toEqual({
      person: { follows: { edges: [{ properties }] } },
    });
  });
});

describe('a foreign key', () => {
  const creators = '{ posts { nodes { key creator { key } properties } } }';
  const post = (key: string, creator: string | null) => ({
    key,
    creator: creator && { key: creator },
    properties: { key },
  });

  test.each([
    'id,creator\n71,007\n72,\n',
    'creator_id,id\n007,71\nNULL,72\n',
    '{"id":71,"creatorId":"007"}\n{"id":72,"creatorId":null}\n',
    '<gexf><graph><nodes><node id="71" creator="007"/><node id="72"/></nodes></graph></gexf>',
  ])('in %j becomes the association', async (text) => {
    const { graph, put } = await newGraph();
    await put('key,joined\n007,\n', { type: 'Person' });
    expect((await put(text, { type: 'Post' })).summary).toMatchObject({ people: 2, friendships: 1 });
    expect(await graph.query(creators)).toEqual({ posts: { nodes: [post('72', null), post('71', '007')] } });
  });

  test('may name a later row, and replaces the association at each import', async () => {
    const { graph, put } = await newGraph();
    for (const boss of ['bob', 'eve', 'bob']) {
      await put(`id,boss\nada,${boss}\nbob,\neve,bob\n`, { type: 'Person' });
      expect(await graph.query('{ person(key: "ada") { boss { key } } }')).toEqual({ person: { boss: { key: boss } } });
    }
  });

  test('creates no entity: one that is missing is refused before anything is sent, or left out', async () => {
    const { graph, put } = await newGraph();
    const text = 'id,creator\n71,nobody\n';
    await expect(put(text, { type: 'Post' })).rejects.toThrow(
      /line 2: creator: there is no Person nobody. Nothing was imported/,
    );
    expect(await graph.query(creators)).toEqual({ posts: { nodes: [] } });
    expect((await put(text, { type: 'Post', skipErrors: true })).summary).toMatchObject({
      friendships: 0,
      linesLeftOut: 1,
    });
    expect(await graph.query('{ people { totalCount } posts { totalCount } }')).toEqual({
      people: { totalCount: 0 },
      posts: { totalCount: 1 },
    });
  });

  test('is refused if no entity without a key has that id, and a column for a list is named', async () => {
    const { dryRun, put } = await newGraph();
    await expect(put('id,note\n71,3\n', { type: 'Post' })).rejects.toThrow(/note: there is no Note 3/);
    expect((await dryRun('id,likes\nada,71\n', { type: 'Person' })).doubts).toEqual([
      expect.stringContaining('with --edge likes'),
    ]);
  });
});

test('all values of a column decide together, also for a declared property', async () => {
  const { graph, dryRun, put } = await newGraph();
  await put('id;price\na;1.250\nb;12,50\nc;1.250,75\n', { type: 'Post' });
  expect(await graph.query('{ posts { nodes { price } } }')).toEqual({
    posts: { nodes: [{ price: 1250.75 }, { price: 12.5 }, { price: 1250 }] },
  });
  await expect(put('id;price\nd;1.250\ne;12,50\nf;0.5\n', { type: 'Post' })).rejects.toThrow(
    /line 2: "1.250" may have thousands or decimals/,
  );
  expect((await dryRun('id;price\na;1.250\n', { type: 'Post' })).doubts).toEqual([
    expect.stringContaining('is read with decimals'),
  ]);
  await expect(put('id,joined\na,02/01/2024\n', { type: 'Person' })).rejects.toThrow(
    /line 2: "02\/01\/2024" is no time/,
  );
  await put('id,joined\na,02/01/2024\nb,13/01/2024\n', { type: 'Person' });
  expect(await graph.query('{ person(key: "a") { joined } }')).toEqual({
    person: { joined: '2024-01-02T00:00:00.000Z' },
  });
});

test.each([
  ['Total;40;92,75', 3, /^line 5: Total has the sums of the rows above it, and is left out$/],
  ['Summe:;;92,75\nSchluss;1;2', 4, /^line 5: Summe: has the sums/],
  ['Total;3;', 4, /^line 5: Total counts as an entity/],
  ['Everybody;40;92,75', 4, /^line 5: Everybody counts as an entity/],
  ['zoe;40;3', 4, /^$/],
])('below three people, %j is told from a person', async (last, people, notice) => {
  const { graph, dryRun, put } = await newGraph();
  const text = `id;posts;hours\nines;12;30,5\ntom;7;18\nkarl;21;44,25\n${last}\n`;
  expect((await dryRun(text, { type: 'Person' })).doubts.join()).toMatch(notice);
  await put(text, { type: 'Person' });
  expect(await graph.query('{ people { totalCount } }')).toEqual({ people: { totalCount: people } });
});

describe('an export', () => {
  test('as a table has no formula, and its texts come back as they were', async () => {
    const [first, second] = [await newGraph(), await newGraph()];
    const titles = ['=1+1\n+2', '\n=1', ' @x', '＝1', "'=1", "'tis", '-'];
    for (const [nth, title] of titles.entries())
      await first.graph.mutate('mutation ($input: CreateEntityInput!) { createEntity(input: $input) { __typename } }', {
        input: { type: 'Post', properties: { key: `=${nth}`, title, '+tag': 'a' } },
      });
    const table = await first.exported({ type: 'Post' });
    for (const start of ['=1+1\n', '\n=1', ' @x', '＝1', "'=1", '+tag']) expect(table).toContain(`"'${start}`);
    await second.put(table, { type: 'Post' });
    const posts = '{ posts { nodes { properties } } }';
    expect(await second.graph.query(posts)).toEqual(await first.graph.query(posts));
  });

  test('has each association under the name that a field declares, and either name can be imported', async () => {
    const { graph, put, exported } = await newGraph();
    await put('id,boss\nada,bob\nbob,\n', { type: 'Person' });
    await put('ada 71\n', { edge: 'likes' });
    const text = await exported();
    expect(text.match(/(?<="kind":"association".*"type":")\w+/g)?.toSorted()).toEqual(['ledby', 'likes']);
    expect(await exported({ edge: 'likes' })).toMatch(/^ada,71,/m);
    // As 0.2.1 wrote it.
    const reversed = text.replace(/"from":("[^"]+"),"type":"ledby","to":("[^"]+")/, '"from":$2,"type":"leads","to":$1');
    expect(reversed).toContain('"leads"');
    const ada = '{ person(key: "ada") { boss { key } likes { nodes { key } } } }';
    for (const file of [text, reversed]) {
      const copy = await newGraph();
      await copy.put(file);
      expect(await copy.graph.query(ada)).toEqual(await graph.query(ada));
    }
  });

  const counts = '{ plots { totalCount } harvests { totalCount } notes { totalCount } }';
  /** Creates so many plots, each with a harvest. */
  const harvests = (first: number, count = 1): string => {
    const pair = (_: unknown, nth: number) =>
      `{ createPlot: { code: "p${first + nth}" } } { createHarvest: { plot: "#${2 * nth}" } }`;
    return `mutation { batch(input: { operations: [${Array.from({ length: count }, pair).join(' ')}] }) { ids } }`;
  };

  test.each([false, true])('whose keys are partly taken changes nothing (--skip-errors: %s)', async (skipErrors) => {
    const [first, second] = [await newGraph(), await newGraph()];
    // More than one batch.
    for (let nth = 0; nth < 1_100; nth += 100) await first.graph.mutate(harvests(nth, 100));
    await second.graph.mutate(harvests(1_099));
    const before = await second.graph.query(counts);
    await expect(second.put(await first.exported(), { skipErrors })).rejects.toMatchObject({
      code: 'CONFLICT',
      message: expect.stringMatching(/the graph has a Plot with the code p1099 already.* Nothing was imported/),
    });
    expect(await second.graph.query(counts)).toEqual(before);
  });

  test('does not double the entities without a key that its own cluster still has', async () => {
    const { graph, put, exported } = await newGraph();
    const { createNote } = await graph.mutate<{ createNote: { note: { id: string } } }>(
      'mutation { createNote(input: { text: "a" }) { note { id } } }',
    );
    const text = await exported();
    await expect(put(text, { skipErrors: true })).rejects.toThrow(/line 2: the graph still has the Note /);
    await graph.mutate('mutation ($id: ID!) { deleteNote(input: { id: $id }) { deletedId } }', createNote.note);
    await put(text);
    expect(await graph.query(counts)).toMatchObject({ notes: { totalCount: 1 } });
  });

  test('with a type that the schema lacks is refused as a whole, and one that was imported is not again', async () => {
    const [first, second] = [await newGraph(), await newGraph()];
    await first.graph.mutate(harvests(0));
    const text = await first.exported();
    await expect(second.put(text.replace('"grownon"', '"sownon"'))).rejects.toThrow(
      /no association type sownon. Nothing was/,
    );
    await expect(second.put(text.replace('"Plot"', '"Field"'))).rejects.toThrow(/no entity type Field. Nothing was/);
    await second.put(text);
    expect((await second.put(text)).summary).toMatchObject({ linesReplayed: 3 });
    expect(await second.graph.query(counts)).toEqual(await first.graph.query(counts));
  });
});

describe('an entity without its required association', () => {
  async function withPlot() {
    const { graph, put } = await newGraph();
    await put('code\np', { type: 'Plot' });
    const codes = async (list: string) =>
      (await graph.query<{ all: { nodes: { code: string }[] } }>(`{ all: ${list} { nodes { code } } }`)).all.nodes
        .map(({ code }) => code)
        .toSorted();
    return { put, codes };
  }

  test('is refused if the column is missing, or if only an edge names it', async () => {
    const { put, codes } = await withPlot();
    await expect(put('code\na', { type: 'Bed' })).rejects.toThrow('line 2: plot is empty, but a new Bed requires it');
    await expect(put('from,to\na,b', { edge: 'Bed.next' })).rejects.toThrow('does not exist');
    expect(await put('code\na', { type: 'Bed', skipErrors: true })).toMatchObject({ summary: { linesLeftOut: 1 } });
    expect(await codes('beds')).toEqual([]);
    await put('code\na', { type: 'Bed', allowIncomplete: true });
    await put('from,to\na,p', { edge: 'Bed.plot' });
    expect(await codes('beds(where: { plot: {} })')).toEqual(['a']);
  });

  test.each([false, true])('is left out and counted with --skip-errors (exposure: %s)', async (allowExposure) => {
    const { put, codes } = await withPlot();
    const options = { skipErrors: true, allowExposure };
    const beds = await put('code,plot,next\na,p,b\nb,,a\nc,gone,a\nd,p,', { ...options, type: 'Bed' });
    expect(beds.summary).toMatchObject({ peopleCreated: 2, linesLeftOut: 3 });
    expect(await codes('beds')).toEqual(['a', 'd']);
  });
});
