// Goal: a strict app hides removed and imported properties, the commands say so, and `purge` leaves nothing of them.
// Method: graphs in this process, and a search through all tables of the database.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { checkCommand } from '#server/command-line/check-command.ts';
import { purgeCommand } from '#server/command-line/purge-command.ts';
import { appWith, codeOf } from '#tests/functions/app-with-functions.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { importFile } from '#server/import-export/transfer/import-file.ts';
import { credentialsProperty } from '#server/graph/entity.ts';
import { fileUse } from '#server/modules/files/stored-files.ts';

const timeout = 180_000;
const schemaOf = (ofPerson = '', ofTie = '') => `extend schema @strict
  type Tie { rank: Int ${ofTie} }
  type Person @entity(key: "handle", plural: "people") @was(name: "Member") @subject @access(read: ["everybody"], write: ["self"]) {
    handle: String!
    name: String @was(name: "title")
    knows: [Person!]! @association(type: "knows", inverse: "knownby", properties: "Tie")
    ${ofPerson}
  }`;

function tablesWith(file: string, text: string): readonly string[] {
  using database = new DatabaseSync(file, { readOnly: true });
  const tables = database
    .prepare("select name from sqlite_master where type = 'table' order by name")
    .all()
    .map(({ name }) => String(name));
  return tables.filter((name) => JSON.stringify(database.prepare(`select * from ${name}`).all()).includes(text));
}

test('removed properties are hidden, listed by check, and purged from all tables', { timeout }, async () => {
  const folder = testFolder();
  const [data, schema] = [join(folder, 'data'), join(folder, 'instaface.graphql')];
  const start = async (text: string) => {
    writeFileSync(schema, text);
    const started = await startPatiently({ data, schema, social: false, port: 0 });
    onTestFinished(() => started.stop());
    return started;
  };
  const former = await start(
    schemaOf(
      'email: String @unique @index essay: String @search @constraint(maxLength: 20000) photo: Picture',
      'note: String @index',
    ),
  );
  // One list is longer than a page of the purge.
  const numbers = Array.from({ length: 300 }, (_, nth) => nth + 1);
  const photo = await former.sendPicture(new Blob(['GIF89a'], { type: 'image/gif' }));
  const tie = (from: number, to: number) => ({
    addAssociation: { from: `#${from}`, type: 'knows', to: `#${to}`, properties: { rank: 1, note: 'secret' } },
  });
  const operations = [
    { createPerson: { handle: 'ada', name: 'Ada', photo, essay: 'secret '.repeat(100) } },
    ...numbers.map((nth) => ({ createPerson: { handle: `p${nth}`, email: `secret${nth}` } })),
    ...numbers.flatMap((nth) => [tie(0, nth), tie(nth, 0)]),
  ];
  await former.mutate('mutation ($input: BatchInput!) { batch(input: $input) { ids } }', { input: { operations } });
  const copies = () => tablesWith(join(data, 'graph.db'), 'secret');
  await expect
    .poll(copies, { timeout: 30_000 })
    .toEqual(['association', 'association_value', 'counted_word', 'entity', 'entity_key', 'entity_value']);
  expect(tablesWith(join(data, 'graph.db'), fileUse.type)).toContain('association');
  await former.stop();

  const graph = await start(schemaOf());
  const target = { urls: [graph.url], json: true };
  const all =
    '{ people(first: 1000) { nodes { updatedAt properties knows(first: 2) { edges { time properties { rank } } } } } }';
  const visible = await graph.as(null).query(all);
  expect(JSON.stringify(visible)).not.toMatch(/secret|photo/);
  const hidden = async () => {
    const { text } = await checkCommand({ ...target, flags: { schema, social: '0' }, data: null });
    const { findings }: { findings: { code: string; subject: string; message: string }[] } = JSON.parse(text);
    return findings.flatMap(({ code, subject, message }) =>
      code === 'VALUES_HIDDEN' ? `${subject}: ${/declare (.*), so/.exec(message)?.[1]}` : [],
    );
  };
  expect(await hidden()).toEqual(['Person: email, essay, photo', 'knownby: note']);

  const purge = (name: string) => purgeCommand(name, { ...target, json: false, yes: true });
  for (const name of [
    'Person.name',
    'Person.title',
    'Person.',
    `Person.${credentialsProperty}`,
    'knows.rank',
    'knownby.rank',
    'Nobody.email',
    '__Text.text',
  ])
    expect(await codeOf(purge(name)), name).toBe('BAD_INPUT');
  const page = (more: string) => `mutation { purgeProperty(type: "Person", property: "email" ${more}) { count } }`;
  for (const more of ['first: 0', 'first: 1001', 'after: "x"'])
    expect(await codeOf(graph.mutate(page(more))), more).toBe('BAD_INPUT');
  expect(await codeOf(graph.as('ada').mutate(page('')))).toBe('FORBIDDEN');
  const counts = { 'Person.email': 300, 'Member.essay': 1, 'Person.photo': 1, 'knows.note': 600, 'knownby.note': 0 };
  for (const [name, count] of Object.entries(counts))
    expect(await purge(name)).toBe(`${name}: ${count} deleted, none is left`);
  expect(await graph.query(all)).toEqual(visible);
  expect(await hidden()).toEqual([]);
  await expect.poll(copies, { timeout: 30_000 }).toEqual([]);
  expect(tablesWith(join(data, 'graph.db'), fileUse.type)).not.toContain('association');
});

test('an import names its undeclared columns, and functions do not get them', { timeout }, async () => {
  const { graph, folder } = await appWith(
    `${schemaOf()} extend type Mutation { look(asOperator: Boolean!): String @access(call: ["everybody"]) }`,
    `export function look({ asOperator }, graph) {
      const seen = asOperator ? graph.operator : graph;
      const ada = seen.person({ handle: 'ada' });
      return JSON.stringify([ada.hash, ada.knows.propertiesOf(seen.person({ handle: 'bob' }))]);
    }`,
    { memory: true, social: false, port: 0 },
  );
  const notices: string[] = [];
  const put = async (name: string, text: string, options: { readonly edge?: string }) => {
    const file = join(folder, name);
    writeFileSync(file, text);
    await importFile({
      file,
      urls: [graph.url],
      type: 'Person',
      ...options,
      onProgress: () => {},
      onNotice: (each) => notices.push(each),
    });
  };
  await put(
    'people.csv',
    'handle,name,hash,created_at\nada,Ada,secret,2020-01-01T00:00:00Z\nbob,Bob,secret,2020-01-01T00:00:00Z',
    {},
  );
  await put('ties.csv', 'from,to,rank,note\nada,bob,1,secret', { edge: 'knows' });
  expect(notices.flatMap((each) => /only operators read .*: (.*)\. /.exec(each)?.[1] ?? [])).toEqual([
    'Person.hash',
    'knows.note',
  ]);
  expect(await graph.as('ada').mutate('mutation { own: look(asOperator: false) all: look(asOperator: true) }')).toEqual(
    {
      own: '[null,{"rank":1}]',
      all: expect.stringContaining('secret'),
    },
  );
});
