// Goal: every node offers queries and mutations for the types that an app declares in its schema file. Method: the types of a photo and
// club app on a real cluster of three nodes, written and read through followers, and a client that is generated from the schema.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { runCommand } from '#tests/support/command-process.ts';
import { importGraph } from '#tests/support/graphs/import-graph.ts';
import { ask, askForData, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { waitFor } from '#tests/support/wait.ts';

const root = resolve(import.meta.dirname, '../..');
const types = `
type Person @entity(key: "email", plural: "people") {
  email: String!
  name: String!
  follows: [Person!]! @association(type: "follows", inverse: "followedby")
  followers: [Person!]! @association(type: "followedby", inverse: "follows")
}
type Photo @entity(key: "url") {
  url: String!
  caption: String
  owner: Person @association(type: "ownedby", inverse: "owns")
  comments: [Comment!]! @association(type: "has", inverse: "on")
}
type Comment @entity {
  text: String!
  photo: Photo! @association(type: "on", inverse: "has", onDelete: CASCADE)
  replyTo: Comment @association(type: "replyto", inverse: "replies")
  replies: [Comment!]! @association(type: "replies", inverse: "replyto")
}
`;

let folder: string;
let cluster: TestCluster;
let followers: readonly string[];

beforeAll(async () => {
  folder = testFolder();
  const file = join(folder, 'instaface.graphql');
  writeFileSync(file, types);
  cluster = await startSteadyCluster({ env: { INSTAFACE_SCHEMA: file, INSTAFACE_SOCIAL: '0' } });
  const leader = await cluster.leader();
  followers = cluster.urls.filter((url) => url !== leader.url);
});
afterAll(() => cluster?.stop());

/** Sends a mutation to one follower. It returns the id of the entity. */
async function write(mutation: string, input: object, at = 0): Promise<string> {
  const [, act = '', type = ''] = /^(create|update)(\w+)$/.exec(mutation) ?? [];
  const field = type.toLowerCase();
  const query = `mutation ($input: ${act === 'create' ? 'Create' : 'Update'}${type}Input!) { ${mutation}(input: $input) { ${field} { id } } }`;
  const data = await askForData<Record<string, Record<string, { id: string }>>>(followers[at] ?? '', query, { input });
  return data[mutation]?.[field]?.id ?? '';
}

function read(selection: string, at = 1): Promise<unknown> {
  return askForData(followers[at] ?? '', `query @read(consistency: LINEARIZABLE) { ${selection} }`);
}

test('an entity that one follower writes can be read at another, with associations', async () => {
  const ada = await write('createPerson', { email: 'ada@example.com', name: 'Ada' });
  const bob = await write('createPerson', { email: 'bob@example.com', name: 'Bob', follows: [ada] }, 1);
  const photo = await write('createPhoto', { url: 'sea', caption: 'The sea', owner: ada });
  const comment = await write('createComment', { text: 'Nice', photo });
  await write('createComment', { text: 'Thanks', photo, replyTo: comment }, 1);
  await write('updatePhoto', { id: photo, caption: null, owner: bob });
  const seen = `photo(url: "sea") { caption owner { name } comments { totalCount nodes { text replyTo { text } } } }`;
  expect(await read(`${seen} person(email: "ada@example.com") { followers { nodes { name } } }`)).toEqual({
    photo: {
      caption: null,
      owner: { name: 'Bob' },
      comments: {
        totalCount: 2,
        nodes: [
          { text: 'Thanks', replyTo: { text: 'Nice' } },
          { text: 'Nice', replyTo: null },
        ],
      },
    },
    person: { followers: { nodes: [{ name: 'Bob' }] } },
  });
  const typo = 'mutation { createPhoto(input: { url: "b", captoin: "x" }) { commit { index } } }';
  const { errors } = await ask(followers[0] ?? '', typo);
  expect(errors?.[0]?.message).toContain('Did you mean "caption"?');
  expect(errors?.[0]?.extensions?.['code']).toBe('BAD_INPUT');
});

test('deleting a photo also deletes its comments, however many, and an import restores them', async () => {
  const photo = await write('createPhoto', { url: 'fair' });
  const operations = Array.from({ length: 300 }, (_, nth) => [
    { createEntity: { type: 'Comment', properties: { text: `comment ${nth}` } } },
    { addAssociation: { from: `#${2 * nth}`, type: 'on', to: photo } },
  ]).flat();
  const batch = 'mutation ($input: BatchInput!) { batch(input: $input) { commit { index } } }';
  const alone = await ask(followers[0] ?? '', batch, { input: { operations: operations.slice(0, 1) } });
  expect(alone.errors?.[0]?.extensions?.['code']).toBe('BAD_INPUT');
  await askForData(followers[0] ?? '', batch, { input: { operations } });
  expect(await read('photo(url: "fair") { comments(first: 1) { totalCount nodes { photo { url } } } }')).toEqual({
    photo: { comments: { totalCount: 300, nodes: [{ photo: { url: 'fair' } }] } },
  });

  const file = join(folder, 'graph.jsonl');
  const onProgress = (): void => {};
  await exportGraph({ file, urls: cluster.urls, onProgress });
  const remove = 'mutation ($id: ID!) { deletePhoto(input: { id: $id }) { deletedId } }';
  const isGone = async (): Promise<boolean> => {
    const data = await askForData<{ comments: { nodes: readonly { text: string }[] } }>(
      followers[1] ?? '',
      '{ comments(first: 1000) { nodes { text } } }',
    );
    return !data.comments.nodes.some((comment) => comment?.text.startsWith('comment '));
  };
  await askForData(followers[0] ?? '', remove, { id: photo });
  await waitFor('the comments to go', isGone);
  const others = await askForData<{ photos: { nodes: readonly { id: string }[] } }>(
    followers[0] ?? '',
    '{ photos { nodes { id } } }',
  );
  for (const { id } of others.photos.nodes) await askForData(followers[0] ?? '', remove, { id });
  const everybody = await askForData<{ people: { nodes: readonly { id: string }[] } }>(
    followers[0] ?? '',
    '{ people { nodes { id } } }',
  );
  const leave = 'mutation ($id: ID!) { deletePerson(input: { id: $id }) { deletedId } }';
  for (const { id } of everybody.people.nodes) await askForData(followers[0] ?? '', leave, { id });

  await importGraph({ file, urls: cluster.urls, onProgress });
  expect(await read('photo(url: "fair") { comments(first: 1) { totalCount } }')).toEqual({
    photo: { comments: { totalCount: 300 } },
  });
});

test('a client that is generated from the schema refuses what the server refuses', async () => {
  const run = (command: string, ...args: readonly string[]) =>
    spawnSync(process.execPath, [join(root, 'node_modules', command), ...args], { cwd: root, encoding: 'utf8' });
  const printed = await runCommand(['schema', '--schema', join(folder, 'instaface.graphql'), '--no-social']);
  writeFileSync(join(folder, 'schema.graphql'), printed);
  const client = join(folder, 'client.ts');
  const config = { schema: join(folder, 'schema.graphql'), generates: { [client]: { plugins: ['typescript'] } } };
  writeFileSync(join(folder, 'codegen.json'), JSON.stringify(config));
  const generated = run('@graphql-codegen/cli/esm/bin.js', '--config', join(folder, 'codegen.json'));
  expect([generated.status, generated.stderr]).toEqual([0, expect.any(String)]);
  const uses = [
    `import type { CreatePhotoInput } from './client.ts';`,
    `export const right: CreatePhotoInput = { url: 'a', owner: 'id' };`,
    `export const missing: CreatePhotoInput = { caption: 'x' };`,
    `export const unknown: CreatePhotoInput = { url: 'a', captoin: 'x' };`,
  ];
  writeFileSync(join(folder, 'use.ts'), uses.join('\n'));
  const flags = ['--noEmit', '--strict', '--ignoreConfig', '--allowImportingTsExtensions', '--types', ''];
  const { stdout } = run('typescript/bin/tsc', ...flags, join(folder, 'use.ts'));
  expect([...stdout.matchAll(/use\.ts\((\d+),/g)].map(([, line]) => line)).toEqual(['3', '4']);
});
