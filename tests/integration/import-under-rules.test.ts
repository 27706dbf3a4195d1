// Goal: no commit of an import shows what the whole file hides. Method: an outsider reads after each batch, in a graph of this process.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { newFolder } from '#tests/functions/app-with-functions.ts';
import { importFile, type FileImportOptions } from '#server/import-export/transfer/import-file.ts';
import { seedGraph } from '#server/import-export/transfer/seed-graph.ts';

const schema = `
  type Person @entity(key: "key", plural: "people") @subject @access(read: ["everybody"], write: ["everybody"]) {
    key: String! @constraint(maxLength: 5)
    blocked: [Person!]! @association(type: "blocks", inverse: "blockedby")
  }
  type Post @entity(key: "key") @was(name: "Article")
    @deny(read: ["author.blocked"])
    @deny(read: ["everybody"], where: { successors: { some: {} } }) @access(read: ["everybody"], write: ["everybody"]) {
    key: String! @constraint(maxLength: 5)
    author: Person @association(type: "writtenby", inverse: "wrote") @was(name: "madeby")
    replaces: Post @association(type: "replaces", inverse: "replacedby")
    successors: [Post!]! @association(type: "replacedby", inverse: "replaces")
    next: Post @association(type: "precedes")
  }`;

const many = (prefix: string, length = 600): string[] => Array.from({ length }, (_, nth) => `${prefix}${nth}`);

function exportOf(keys: Readonly<Record<string, readonly string[]>>, edges: readonly string[]): string {
  const entities = Object.entries(keys).flatMap(([type, ids]) =>
    ids.map((id) => ({ kind: 'entity', id, type, properties: { key: id } })),
  );
  const associations = edges
    .map((edge) => edge.split(' '))
    .map(([from, type, to]) => ({ kind: 'association', from, type, to, time: '2020-01-01T00:00:00Z', properties: {} }));
  const end = { kind: 'end', entities: entities.length, associations: associations.length };
  const lines = [{ kind: 'graph', version: 1, cluster: 'other', index: '1' }, ...entities, ...associations, end];
  return lines.map((line) => JSON.stringify(line)).join('\n');
}

const people = exportOf({ Person: ['eve', 'ada', 'bob'] }, ['ada blocks eve']);

async function watchedGraph(env: Readonly<Record<string, string>> = {}) {
  const graph = await startPatiently({ schema, social: false, memory: true, port: 0, env });
  onTestFinished(() => graph.stop());
  const keysFor = async (client: Pick<typeof graph, 'query'>, list = 'posts'): Promise<string[]> => {
    const query = `query @read(consistency: LINEARIZABLE) { eve: person(key: "eve") { key } all: ${list}(first: 1000) { nodes { key } } }`;
    const { eve, all } = await client.query<{ eve: unknown; all: { nodes: { key: string }[] } }>(query);
    return eve === null && client !== graph ? [] : all.nodes.map(({ key }) => key).toReversed();
  };
  const seenByEve = new Set<string>();
  const batches = { left: Infinity };
  const { fetch } = globalThis;
  const spy = vi.spyOn(globalThis, 'fetch').mockImplementation(async (url, request) => {
    const response = await fetch(url, request);
    if (typeof request?.body !== 'string' || !request.body.includes('mutation Import')) return response;
    for (const key of await keysFor(graph.as('eve'))) seenByEve.add(key);
    const errors = [{ message: 'interrupted', extensions: { code: 'FORBIDDEN' } }];
    return --batches.left === 0 ? Response.json({ errors }) : response;
  });
  onTestFinished(() => spy.mockRestore());
  const file = join(newFolder(), 'graph.txt');
  const put = async (text: string, options: Partial<FileImportOptions> = {}) => {
    writeFileSync(file, text);
    return (await importFile({ file, urls: [graph.url], onProgress: () => {}, ...options })).summary;
  };
  const seed = (content: object) => {
    writeFileSync(file, JSON.stringify(content));
    return seedGraph({ file, urls: [graph.url] });
  };
  return { put, seed, seenByEve, batches, stored: (list?: string) => keysFor(graph, list) };
}

test('an export shows nothing in between, keeps its order, and goes on after an interruption', async () => {
  const { put, seenByEve, batches, stored } = await watchedGraph();
  const keys = { Post: [...many('p'), 'open'], Person: ['eve', 'bob', 'ada'] };
  const text = exportOf(keys, [...many('ada wrote p'), 'open writtenby bob', 'p0 precedes open', 'eve blockedby ada']);
  batches.left = 2;
  await expect(put(text)).rejects.toThrow('interrupted');
  expect(await put(text)).toMatchObject({ entities: 604, associations: 603 });
  expect([...seenByEve]).toEqual(['open']);
  expect({ Post: await stored(), Person: await stored('people') }).toEqual(keys);
  expect(await put(text)).toMatchObject({ linesReplayed: 604 + 603 });
});

test('a row is hidden by its foreign key, or by that of a later row, also in a large circle of rows', async () => {
  const { put, seenByEve, stored } = await watchedGraph();
  await put(people);
  const circle = many('p').map((key, nth) => `${key},ada,,p${(nth + 1) % 600}`);
  await put(['key,author,replaces,next', 'old,bob,,', ...circle, 'new,bob,old,'].join('\n'), { type: 'Post' });
  expect([...seenByEve]).toEqual(['new']);
  expect(await stored()).toHaveLength(602);
});

test('a seed of several commits writes a list before what it hides', async () => {
  const { seed, seenByEve, stored } = await watchedGraph();
  const Post = [...many('p').map((key) => ({ key, author: 'ada' })), { key: 'open' }];
  await seed({ Person: [{ key: 'eve' }, { key: 'ada', blocked: ['eve'] }], Post });
  expect([...seenByEve]).toEqual(['open']);
  expect(await stored()).toHaveLength(601);
});

test('what a skipped line would hide is left out too', async () => {
  const { put, stored } = await watchedGraph();
  const keys = { Post: ['a', 'b'], Person: ['too-long', 'bob'] };
  const text = exportOf(keys, ['a writtenby too-long', 'b writtenby bob', 'bob blocks too-long']);
  expect(await put(text, { skipErrors: true })).toMatchObject({ entities: 2, associations: 1, linesLeftOut: 4 });
  const table = 'key,author,replaces,next\nc,nobody,,\nd,bob,,none\ne,bob,,\ntoo-long,bob,e,\nf,bob,,';
  expect(await put(table, { type: 'Post', skipErrors: true })).toMatchObject({ peopleCreated: 2, linesLeftOut: 4 });
  expect(await stored()).toEqual(['b', 'd', 'f']);
});

test('what no commit can hold is only imported with --allow-exposure', async () => {
  const { put, seenByEve, stored } = await watchedGraph();
  await put(people);
  const table = ['key,replaces', ...many('p').map((key, nth) => `${key},p${(nth + 1) % 600}`)].join('\n');
  await expect(put(table, { type: 'Post' })).rejects.toThrow(/line 2: .* 1200 entities and .* --allow-exposure/);
  expect(await stored()).toEqual([]);
  await put(table, { type: 'Post', allowExposure: true });
  expect(seenByEve.size).toBe(600);
});

test('without the token of an operator, an export is only imported with --allow-exposure', async () => {
  const [token, file] = ['t'.repeat(20), join(newFolder(), 'tokens')];
  writeFileSync(file, `write ${token} ada`);
  const { put, stored } = await watchedGraph({ INSTAFACE_TOKEN_FILE: file });
  vi.stubEnv('INSTAFACE_TOKEN', token);
  onTestFinished(() => void vi.unstubAllEnvs());
  const text = exportOf({ Person: ['ada'], Post: ['a'] }, ['a writtenby ada']);
  await expect(put(text)).rejects.toThrow(/Only operators .* --allow-exposure/);
  expect([await stored(), await stored('people')]).toEqual([[], []]);
  expect(await put(text, { allowExposure: true })).toMatchObject({ entities: 2, associations: 1 });
  // A table needs no flag: each row is written together with its foreign keys.
  await put('key,author\nb,ada', { type: 'Post' });
  expect(await stored()).toEqual(['a', 'b']);
});
