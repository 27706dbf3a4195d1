// Goal: files of other programs are imported with the meaning that they have there, and an exported table can be imported unchanged.
// Method: the command line, with a node that declares additional types.
import { execFile, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { DiskMap } from '#server/import-export/transfer/disk-map.ts';
import { importFile } from '#server/import-export/transfer/import-file.ts';
import type { ImportOptions } from '#server/import-export/transfer/import-source.ts';
import { askForData, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { runCommand } from '#tests/support/command-process.ts';

const types = `type Photo @entity(key: "url") { url: String! caption: String! width: Int takenAt: DateTime
    people: [User!]! @association(type: "shows", inverse: "shownin") }
  extend type User { photos: [Photo!]! @association(type: "shownin", inverse: "shows") }
  type Film @entity(key: "code") { code: String! title: String! source: String }
  type Series @entity(key: "name") { name: String! }
  type Review @entity(key: "code") { code: String! text: String place: Place! @association(type: "about", inverse: "reviewed_in") }
  type Place @entity(key: "name") { name: String! reviews: [Review!]! @association(type: "reviewed_in", inverse: "about") }`;
const folder = testFolder();
let cluster: TestCluster;

beforeAll(async () => {
  const schema = join(folder, 'types.graphql');
  writeFileSync(schema, types);
  cluster = await startSteadyCluster({ nodes: 1, env: { INSTAFACE_SCHEMA: schema } });
});
afterAll(() => cluster?.stop());

function write(name: string, content: string): string {
  const file = join(folder, name);
  writeFileSync(file, content);
  return file;
}

/** Runs the program and returns the summary. */
async function instaface(
  command: 'import' | 'export',
  file: string,
  ...flags: string[]
): Promise<Record<string, unknown>> {
  const stdout = await runCommand([command, file, ...flags, '--url', cluster.urls.join(','), '--json']);
  return JSON.parse(stdout) as Record<string, unknown>;
}

const ask = <Data>(query: string): Promise<Data> => askForData<Data>(cluster.urls[0] ?? '', query);

test('tables of people and of friendships, as Gephi writes them, are joined to one graph', async () => {
  const edges = write(
    'edges.csv',
    'Source,Target,Type,Id,Label,Weight,date\nada,zoë k,Undirected,0,work,0.5,2024-12-31\n',
  );
  const nodes = write('nodes.csv', 'Id;Label;Age\nada;Ada Lovelace;36\nzoë k;Zoë;\n');
  expect(await instaface('import', edges)).toMatchObject({ people: 2, peopleCreated: 2, friendships: 1 });
  expect(await instaface('import', nodes)).toMatchObject({ people: 2, peopleCreated: 0, peopleChanged: 2 });
  const { user } = await ask<{ user: unknown }>(
    '{ user(handle: "ada") { name properties friends(first: 5) { edges { time properties node { handle name } } } } }',
  );
  expect(user).toEqual({
    name: 'Ada Lovelace',
    properties: { handle: 'ada', name: 'Ada Lovelace', Age: 36 },
    friends: {
      edges: [
        {
          time: '2024-12-31T00:00:00.000Z',
          properties: { label: 'work', weight: 0.5 },
          node: { handle: 'zoë.k', name: 'Zoë' },
        },
      ],
    },
  });
});

test('entities and associations of declared types are imported, with values of the declared types', async () => {
  const photos = write('photos.csv', 'id,caption,width,takenAt\nsea.jpg,007,640,2024-12-31\nsky.jpg,Sky,,\n');
  expect(await instaface('import', photos, '--type', 'Photo')).toMatchObject({ peopleCreated: 2 });
  // The left column names photos, the right one people, so equal names are different entities.
  const shown = write('shown.txt', '% bip unweighted\nsea.jpg ada\nsea.jpg sea.jpg\n');
  expect(await instaface('import', shown, '--edge', 'shows')).toMatchObject({ peopleCreated: 1, friendships: 2 });
  const { photo } = await ask<{ photo: unknown }>(
    '{ photo(url: "sea.jpg") { caption width takenAt people(first: 5) { nodes { handle } } } }',
  );
  expect(photo).toEqual({
    caption: '007',
    width: 640,
    takenAt: '2024-12-31T00:00:00.000Z',
    people: { nodes: expect.arrayContaining([{ handle: 'ada' }, { handle: 'sea.jpg' }]) },
  });
  await expect(instaface('import', shown, '--edge', 'likess')).rejects.toThrow(/There is no association type likess/);
  await expect(instaface('import', write('pairs.txt', 'a b\n'), '--type', 'Photo')).rejects.toThrow(
    /name their type with --edge/,
  );
});

test('entities lack a required association only with --allow-incomplete, until a later file has it', async () => {
  const options = { urls: cluster.urls, onProgress: () => {} };
  const file = write('reviews.csv', 'code,text\nr1,Long\n');
  await expect(importFile({ ...options, file, type: 'Review' })).rejects.toThrow('--allow-incomplete');
  await instaface('import', file, '--type', 'Review', '--allow-incomplete');
  await expect(ask('{ review(code: "r1") { place { name } } }')).rejects.toThrow(/place/);
  await importFile({ ...options, file: write('about.txt', 'r1 7\n'), edge: 'about' });
  expect(await ask('{ review(code: "r1") { place { name } } }')).toEqual({ review: { place: { name: '7' } } });
});

test('an empty cell of a required association is refused for a new entity, and keeps that of an old one', async () => {
  const options = { urls: cluster.urls, type: 'Review', onProgress: () => {} };
  const importRows = (rows: string, skipErrors = false) => {
    const file = write('cells.csv', `code,text,place\n${rows}\n`);
    return importFile({ ...options, file, skipErrors });
  };
  await importFile({ ...options, type: 'Place', file: write('places.csv', 'name,size\nInn,1\n') });
  const read = (code: string) => ask(`{ review(code: "${code}") { text place { name } } }`);
  for (const rows of ['c1,A,Inn\nc2,B,', 'c1,A,Inn\nc2,B," "'])
    await expect(importRows(rows)).rejects.toThrow('line 3: place is empty, but a new Review requires it');
  await expect(importRows('c1,A,')).rejects.toThrow('line 2: place is empty');
  expect(await read('c1')).toEqual({ review: null });
  await importRows('c1,A,Inn');
  await importRows('c1,New,\nc2,B,Inn');
  expect(await read('c1')).toEqual({ review: { text: 'New', place: { name: 'Inn' } } });
  await importRows('c3,C,', true);
  expect(await read('c3')).toEqual({ review: null });
});

test('a table with long texts is sent in requests that a node takes', async () => {
  const caption = 'é'.repeat(5_000);
  const rows = Array.from({ length: 1_000 }, (_, nth) => `long-${nth},${caption}\n`);
  const long = write('long.csv', `url,caption\n${rows.join('')}`);
  expect(await instaface('import', long, '--type', 'Photo')).toMatchObject({ peopleCreated: 1_000, linesLeftOut: 0 });
  expect(await ask('{ photo(url: "long-999") { caption } }')).toEqual({ photo: { caption } });
});

test('a table of a declared type has a column with the name of its key, and can be exported and imported again', async () => {
  const films = write('films.csv', 'title,source,code\nThe Sea,festival,1\n"Rain, again",cinema,2\n');
  expect(await instaface('import', films, '--type', 'Film')).toMatchObject({ people: 2, peopleCreated: 2 });
  const exported = join(folder, 'exported-films.csv');
  await instaface('export', exported, '--type', 'Film');
  expect(readFileSync(exported, 'utf8')).toMatch(/^\uFEFFcode,title,source,createdAt\n/);
  expect(await instaface('import', exported, '--type', 'Film')).toMatchObject({ people: 2, peopleCreated: 0 });
  expect(await instaface('import', exported, '--type', 'Film', '--dry-run')).toMatchObject({ entities: 2 });
  expect(await ask('{ film(code: "2") { title source } }')).toEqual({
    film: { title: 'Rain, again', source: 'cinema' },
  });
});

test('a table that was imported before takes effect again after another one', async () => {
  const [first, second] = ['The Sea', 'The Ocean'].map((title) => write(`${title}.csv`, `code,title\n1,${title}\n`));
  for (const table of [first, second, first, second]) await instaface('import', table ?? '', '--type', 'Film');
  expect(await ask('{ film(code: "1") { title } }')).toEqual({ film: { title: 'The Ocean' } });
});

test('a table of a type without entities has only the names of its columns', async () => {
  const empty = join(folder, 'empty.csv');
  expect(await instaface('export', empty, '--type', 'Series')).toMatchObject({ entities: 0 });
  expect(readFileSync(empty, 'utf8')).toBe('\uFEFFname,createdAt\n');
});

test('people whose names stand for the same handle are one person', async () => {
  const names = write('spaces.csv', 'from,to\nGrace Hopper,Howard\nGrace  Hopper,Jean\nGrace.Hopper,Kay\n');
  expect(await instaface('import', names)).toMatchObject({ people: 4, peopleCreated: 4, friendships: 3 });
  const { user } = await ask<{ user: unknown }>(
    '{ user(handle: "Grace.Hopper") { friends(first: 1) { totalCount } } }',
  );
  expect(user).toEqual({ friends: { totalCount: 3 } });
});

test('--skip-errors imports all valid lines, and saves the others for correction', async () => {
  const long = 'x'.repeat(70);
  const file = write('errors.csv', `from,to\nann,ben\n#REF!,ben\n${long},ann\nben,cid\n`);
  await expect(instaface('import', file)).rejects.toThrow(/errors\.csv, line 3: #REF! is an error of a spreadsheet/);
  const summary = await instaface('import', file, '--skip-errors');
  expect(summary).toMatchObject({ people: 3, friendships: 2, linesLeftOut: 2, leftOutFile: `${file}.left-out` });
  const left = readFileSync(`${file}.left-out`, 'utf8');
  expect(left).toMatch(/^from,to\n# line 3: #REF! .*\n#REF!,ben\n# line 4: handle .*\n/);
  const corrected = write('corrected.csv', left.replaceAll(long, 'dan').replace('#REF!,', 'eve,'));
  expect(await instaface('import', corrected)).toMatchObject({ peopleCreated: 2, friendships: 2 });
});

test('two imports at once, which name the same new people, both succeed', async () => {
  const pairs = Array.from({ length: 3_000 }, (_, nth) => `m${nth} m${nth + 1}`);
  const files = [pairs, pairs.toReversed()].map((lines, nth) => write(`meeting${nth}.txt`, lines.join('\n')));
  const table = write('meeting.csv', `handle,bio\n${pairs.map((_, nth) => `m${nth},number ${nth}\n`).join('')}`);
  const summaries = await Promise.all([...files, table].map((file) => instaface('import', file, '--skip-errors')));
  expect(summaries.map(({ linesLeftOut }) => linesLeftOut)).toEqual([0, 0, 0]);
  expect(summaries.reduce((sum, { peopleCreated }) => sum + Number(peopleCreated), 0)).toBe(3_001);
  expect(await ask('{ user(handle: "m7") { bio friends(first: 1) { totalCount } } }')).toEqual({
    user: { bio: 'number 7', friends: { totalCount: 2 } },
  });
});

test('an import from a pipe continues where it was interrupted', async () => {
  const edges = Array.from(
    { length: 25_000 },
    (_, nth) => `${1_000_000 + (nth % 250)} ${1_000_000 + Math.floor(nth / 250) + 300}`,
  );
  const pipe = join(folder, 'pipe');
  await promisify(execFile)('mkfifo', [pipe]);
  const run = async (onProgress: ImportOptions['onProgress']): Promise<Awaited<ReturnType<typeof importFile>>> => {
    const writer = spawn('bash', ['-c', 'cat > "$0"', pipe], { stdio: ['pipe', 'ignore', 'ignore'] });
    writer.stdin.end(edges.join('\n'));
    return await importFile({ file: pipe, urls: cluster.urls, onProgress });
  };
  const stop: ImportOptions['onProgress'] = ({ stage, done }) => {
    if (stage === 'friendships' && done > 15_000) throw new Error('interrupted');
  };
  await expect(run(stop)).rejects.toThrow('interrupted');
  const { summary } = await run(() => {});
  expect(summary).toMatchObject({ friendships: 25_000, linesDoneBefore: 10_000 });
  const { user } = await ask<{ user: unknown }>('{ user(handle: "1000000") { friends(first: 1) { totalCount } } }');
  expect(user).toEqual({ friends: { totalCount: 100 } });
});

test('what a file does not say about a friendship stays', async () => {
  const [first, second, third] = [
    'from,to,date,note\ngil,hal,2020-01-01,met\n',
    'from,to,weight\ngil,hal,2\ngil,ivy,3\n',
    'from,to,date\nhal,gil,2021-01-01\n',
  ].map((content, nth) => write(`said-${nth}.csv`, content));
  const friendship = async (): Promise<unknown> => {
    const { user } = await ask<{ user: { friends: { edges: readonly unknown[] } } }>(
      '{ user(handle: "hal") { friends(first: 5) { edges { time properties } } } }',
    );
    return user.friends.edges;
  };
  await instaface('import', first ?? '');
  expect(await instaface('import', second ?? '')).toMatchObject({ friendships: 2, peopleCreated: 1 });
  expect(await friendship()).toEqual([{ time: '2020-01-01T00:00:00.000Z', properties: { note: 'met', weight: 2 } }]);
  await instaface('import', third ?? '');
  expect(await friendship()).toEqual([{ time: '2021-01-01T00:00:00.000Z', properties: { note: 'met', weight: 2 } }]);
});

test('people who were deleted since an import are created again by the next one', async () => {
  const file = write('deleted.txt', 'del1 del2\n');
  await instaface('import', file);
  for (const handle of ['del1', 'del2']) {
    const { user } = await ask<{ user: { id: string } }>(`{ user(handle: "${handle}") { id } }`);
    await ask(`mutation { deleteEntity(input: { id: "${user.id}" }) { deletedId } }`);
  }
  expect(await instaface('import', file)).toMatchObject({ peopleCreated: 2, friendships: 1 });
  expect(await ask('{ user(handle: "del2") { friends(first: 5) { nodes { handle } } } }')).toEqual({
    user: { friends: { nodes: [{ handle: 'del1' }] } },
  });
});

test('an interrupted import begins again if options, file or cluster are others, and otherwise goes on', async () => {
  const rows = Array.from({ length: 12_000 }, (_, nth) => `o${nth % 120} p${Math.floor(nth / 120)} q${nth % 7}`);
  const file = write('options.txt', `${rows.join('\n')}\n`);
  const options = { file, urls: cluster.urls, columns: ['from', 'to', 'label'] };
  const stop: ImportOptions['onProgress'] = ({ stage, done }) => {
    if (stage === 'friendships' && done > 11_000) throw new Error('interrupted');
  };
  await expect(importFile({ ...options, onProgress: stop })).rejects.toThrow('interrupted');
  const notes = readFileSync(`${file}.progress`);
  const goOn = async (change: Partial<Parameters<typeof importFile>[0]> = {}) => {
    const { summary } = await importFile({ ...options, onProgress: () => {}, ...change });
    writeFileSync(`${file}.progress`, notes);
    return summary;
  };
  expect(await goOn({ columns: ['from', '-', 'to'] })).toMatchObject({ linesDoneBefore: 0, friendships: 840 });
  expect(await goOn()).toMatchObject({ linesDoneBefore: 10_000, friendships: 12_000 });
  const map = new DiskMap(`${file}.progress`);
  map.set('progress', JSON.stringify({ ...JSON.parse(map.get('progress') ?? ''), cluster: 'another' }));
  map.close();
  expect(await goOn()).toMatchObject({ linesDoneBefore: 0 });
  writeFileSync(file, rows.toReversed().join('\n'));
  expect(await goOn()).toMatchObject({ linesDoneBefore: 0, friendships: 12_000 });
  expect(await ask('{ user(handle: "o0") { friends(first: 1) { totalCount } } }')).toEqual({
    user: { friends: { totalCount: 100 + 7 } },
  });
});

test('an import can read standard input, and a dry run imports nothing', async () => {
  const input = 'Friends 2024\n\nnew1;new2\nnew2;new3\n';
  const said = await runCommand(['import', '-', '--dry-run', '--url', cluster.urls.join(',')], { input });
  expect(said).toMatch(
    /^-: edges separated by semicolons; columns: from, to; line 1 left out; .*\nwould import 3 entities and 2 /,
  );
  expect(said).toContain('line 3: new1 — new2');
  expect(await ask('{ user(handle: "new1") { id } }')).toEqual({ user: null });
});

test('tables that were exported as CSV can be imported unchanged, and contain no formulas', async () => {
  const people = write('people.csv', 'handle,name,bio\n@home,=1+1,"two\nlines, +1"\nzed,-5,"=HYPERLINK(""x"")"\n');
  await instaface('import', people);
  await instaface('import', write('pair.csv', 'from,to,time,note\n@home,zed,2020-01-02,=2\n'));
  mkdirSync(join(folder, 'out'));
  const [users, friends] = [join(folder, 'out', 'users.csv'), join(folder, 'out', 'friends.csv')];
  await instaface('export', users, '--type', 'User');
  await instaface('export', friends);
  expect(readFileSync(users, 'utf8')).toMatch(/^\uFEFFhandle,name.*\n/);
  const written = readFileSync(users, 'utf8');
  expect(written.split('\n').find((line) => line.includes('home'))).toMatch(/^"?'@home"?,"?'=1\+1"?,"two$/);
  expect(written.split('\n').filter((line) => /(^|,)"?[=+@-]/.test(line))).toEqual([]);
  expect(readFileSync(friends, 'utf8')).toMatch(/\n("?'@home"?,zed|zed,"?'@home"?),2020-01-02T00:00:00\.000Z,/);
  const query =
    '{ user(handle: "@home") { properties friends(first: 2) { edges { time properties node { handle name bio } } } } }';
  const before = await ask(query);
  expect(await instaface('import', users)).toMatchObject({ peopleCreated: 0 });
  expect(await instaface('import', friends)).toMatchObject({ peopleCreated: 0 });
  expect(await ask(query)).toEqual(before);
  expect(existsSync(`${users}.progress`)).toBe(false);
  await expect(instaface('export', join(folder, 'x.jsonl'), '--type', 'User')).rejects.toThrow(/name a \.csv file/);
});
