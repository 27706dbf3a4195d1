// Goal: a change of the schema opens no stored data. Method: one data folder is started with one schema after the other.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkCommand } from '#server/command-line/check-command.ts';
import type { SchemaFinding } from '#server/checks/changes/schema-finding.ts';
import { compareSchema } from '#server/checks/changes/compare-schema.ts';
import { withDatabase } from '#server/checks/changes/database-graph.ts';
import { defaultDatabase } from '#server/config/service-url.ts';
import { refuses } from '#server/graph/schema-change/findings.ts';
import { emptyStoredSchema, recordRuleInputs, recordTypes } from '#server/graph/stored-schema.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { change, codeOf, newFolder } from './app-with-functions.ts';

const person = (fields = ''): string =>
  `type Person @entity(key: "name", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) { name: String! ${fields} }`;

function storedApp() {
  const folder = newFolder();
  const data = join(folder, 'data');
  let graph: Graph | undefined;
  onTestFinished(() => graph?.stop());
  return {
    async restart(schema: string): Promise<Graph> {
      await graph?.stop();
      return (graph = await startPatiently({ data, schema, social: false, port: 0 }));
    },
    /** The findings of `check`, which are the same before and after the node stops. */
    async check(text: string): Promise<readonly string[]> {
      const schema = join(folder, 'next.graphql');
      writeFileSync(schema, text);
      const command = { flags: { schema, social: '0' }, json: true };
      const running = await checkCommand({ ...command, data: null, urls: [graph?.url ?? ''] });
      await graph?.stop();
      const [found, ofStopped] = [running, await checkCommand({ ...command, data, urls: null })].map((result) =>
        (JSON.parse(result.text) as { findings: SchemaFinding[] }).findings
          .filter(({ code }) => /^(VALUES|RULE|RIGHTS)/.test(code))
          .map(({ code, subject }) => `${code} ${subject}`),
      );
      expect(ofStopped).toEqual(found);
      return found ?? [];
    },
  };
}

async function batch(client: Pick<Graph, 'mutate'>, ...operations: readonly object[]): Promise<readonly string[]> {
  const text = '($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  return (await change<{ batch: { ids: string[] } }>(client, text, { operations })).batch.ids;
}

test('numbers that have become Booleans are filtered, grouped and denied as they are read', async () => {
  const app = storedApp();
  const schema = (type: string, rule = '') =>
    `${person()} type Run @entity @access(read: ["everybody"]) ${rule} { secret: ${type} @index }`;
  await batch(await app.restart(schema('Int')), ...[0, 1, 7, -1].map((secret) => ({ createRun: { secret } })));
  const flags = schema('Boolean', '@deny(read: ["everybody"], where: { secret: { eq: true } })');
  const graph = await app.restart(`${flags} extend schema @abandon(data: "Run.secret as Int")`);
  const query = `{ runs(where: { secret: { eq: true } }) { nodes { secret } }
    runsAggregate { groups(by: [secret]) { keys { secret } count } } }`;
  const [secret, open] = [{ secret: true }, { secret: false }];
  await expect
    .poll(() => graph.query(query), { timeout: 30_000 })
    .toEqual({
      runs: { nodes: [secret, secret, secret] },
      runsAggregate: {
        groups: [
          { keys: secret, count: 3 },
          { keys: open, count: 1 },
        ],
      },
    });
  expect(await graph.as('eve').query('{ runs { nodes { secret } } }')).toEqual({ runs: { nodes: [open] } });
});

test('removed properties stay protected over restarts, until they are declared again', async () => {
  const app = storedApp();
  const fields = 'mobile: String @was(name: "phone") @access(read: ["self"]) rank: Int @access(write: []) city: String';
  let graph = await app.restart(person(fields));
  const [id] = await batch(graph, { createPerson: { name: 'ada', mobile: '555', rank: 1, city: 'Graz' } });
  const query = '{ person(name: "ada") { properties } }';
  const open = { name: 'ada' };
  expect(await app.check(person())).toEqual([
    'VALUES_HIDDEN Person.mobile',
    'VALUES_HIDDEN Person.rank',
    'VALUES_HIDDEN Person.city',
  ]);
  for (const schema of [
    `${person('mobile: String')} extend schema @abandon(data: "Person.phone") @abandon(data: "Person.city")`,
    person(),
  ]) {
    graph = await app.restart(schema);
    expect(await graph.as('eve').query(query)).toEqual({ person: { properties: open } });
    const raw = '{ undeclared(all: true) { entities(type: "Person") { nodes { properties } } } }';
    expect(await graph.as(null).query(raw)).toEqual({ undeclared: { entities: { nodes: [{ properties: open }] } } });
    expect(await graph.query(query)).toEqual({
      person: { properties: { ...open, phone: '555', rank: 1, city: 'Graz' } },
    });
  }
  const write = (properties: object) => codeOf(batch(graph.as('ada'), { updateEntity: { id, properties } }));
  expect(await write({ phone: '555' })).toBe('FORBIDDEN');
  expect(await write({ rank: 2 })).toBe('FORBIDDEN');
  const next = person('phone: String rank: Int @access(write: [])');
  expect(await app.check(next)).toEqual([
    'RIGHTS_GAINED read Person.phone',
    'RIGHTS_WIDENED read Person.rank',
    'VALUES_HIDDEN Person',
  ]);
  const refusal = await app.restart(next).then(String, String);
  graph = await app.restart(`${next} ${refusal.match(/extend schema @(open|abandon)\(.*\)/g)?.join(' ')}`);
  expect(await graph.as(null).query('{ person(name: "ada") { phone } }')).toEqual({ person: { phone: '555' } });
});

test('removed associations and types stay hidden, also at an end that stays', async () => {
  const app = storedApp();
  const mutedBy = 'mutedBy: [Person!]! @association(type: "mutedby", inverse: "mutes")';
  const muted = 'muted: [Person!]! @association(type: "mutes", inverse: "mutedby") @access(read: ["self"])';
  let graph = await app.restart(`${person(muted + mutedBy)} type Note @entity @access(read: []) { text: String }`);
  const [eve] = await batch(graph, { createPerson: { name: 'eve' } }, { createNote: { text: 'secret' } });
  const [ada] = await batch(graph, { createPerson: { name: 'ada', muted: [eve] } });
  const query = `{ undeclared(all: true) {
    notes: entities(type: "Note") { items: nodes { id } }
    there: associations(from: "${ada}", type: "mutes") { items: edges { to } }
    back: associations(from: "${eve}", type: "mutedby") { items: edges { to } } } }`;
  const lengths = async (client: Pick<Graph, 'query'>) => {
    const { undeclared } = await client.query<{ undeclared: Record<string, { items: unknown[] }> }>(query);
    return Object.values(undeclared).map(({ items }) => items.length);
  };
  for (const schema of [person(mutedBy), person()]) {
    graph = await app.restart(schema);
    expect(await lengths(graph.as('eve'))).toEqual([0, 0, 0]);
    expect(await lengths(graph)).toEqual([1, 1, 1]);
  }
  graph = await app.restart(person(`${mutedBy} @access(read: ["everybody"])`));
  expect(await lengths(graph.as('eve'))).toEqual([0, 1, 1]);
});

test('a denial through an inverse that was declared later includes the older associations', async () => {
  const app = storedApp();
  const post = (rule = '') =>
    `type Post @entity @access(read: ["everybody"]) ${rule} { author: Person @association(type: "by", inverse: "wrote") }`;
  let graph = await app.restart(person('blocked: [Person!]! @association(type: "blocks")') + post());
  const blocked = await batch(graph, ...Array.from({ length: 120 }, (_, n) => ({ createPerson: { name: `p${n}` } })));
  await batch(
    graph,
    { createPerson: { name: 'ada', blocked } },
    ...blocked.slice(1).map((author) => ({ createPost: { author } })),
  );
  await batch(graph, { deletePerson: { id: blocked[0] } });
  graph = await app.restart(
    person(`blocked: [Person!]! @association(type: "blocks", inverse: "blockedby")
      blockers: [Person!]! @association(type: "blockedby", inverse: "blocks")`) +
      post('@deny(read: ["author.blockers"])'),
  );
  const count = (name: string) => graph.as(name).query('{ posts { totalCount } }');
  expect(await count('ada')).toEqual({ posts: { totalCount: 0 } });
  await expect.poll(() => count('p1'), { timeout: 20_000 }).toEqual({ posts: { totalCount: 119 } });
  expect(await count('ada')).toEqual({ posts: { totalCount: 0 } });
});

test('a condition on a text is the same as the recorded one, also with two negations', async () => {
  const app = storedApp();
  const schema = (where: string, more = '') => `${person()}
    type Doc @entity @access(create: ["everybody"], where: ${where}) ${more} { title: String @index }`;
  const where = '{ title: { contains: "draft" } }';
  await batch(await app.restart(schema(where)), { createDoc: { title: 'final' } });
  expect(await app.check(schema(`{ not: { not: ${where} } }`))).toEqual([]);
  await batch(await app.restart(schema(where)), { createPerson: { name: 'ada' } });
  expect(await app.check(schema(where, '@access(create: ["signedIn"])'))).toEqual(['RIGHTS_WIDENED create Doc']);
});

test('after a schema of 0.9.0 that was not strict, what people could write or now gain is refused', async () => {
  const data = join(newFolder(), 'data');
  const schema = (rules: string, fields = '') =>
    `${person(fields)} type Doc @entity @access(read: ["everybody"], ${rules}, delete: ["owner"]) { owner: Person @access(add: [], remove: []) editor: Person }`;
  const [former, next] = [
    schema('create: ["editor"], update: ["editor"]'),
    schema('write: ["editor"]', 'badge: String @access(write: [])'),
  ];
  const graph = await startPatiently({ data, schema: former, social: false });
  const bob = { createEntity: { type: 'Person', properties: { name: 'bob', badge: 'gold' } } };
  await batch(graph, { createPerson: { name: 'ada' } }, bob, { createDoc: { owner: '#0', editor: '#1' } });
  await graph.stop();
  const { declarations } = readNodeSchema({ social: false }, former);
  const rules = declarations.rules && { ...declarations.rules, isStrict: false };
  const findings = await withDatabase(defaultDatabase(data), ({ values }) => {
    const record = recordRuleInputs(
      recordTypes(emptyStoredSchema, declarations),
      { ...declarations, ...(rules && { rules }) },
      true,
    );
    return compareSchema(readNodeSchema({ social: false }, next), { record, values });
  });
  expect(findings.filter(refuses)).toMatchObject([
    { subject: 'delete Doc', message: expect.stringMatching(/^Person "bob" can now delete .* write adds/) },
    { code: 'VALUES_UNCHECKED', subject: 'Person.badge' },
  ]);
});

test('a grant may be added beside one that inherits a denial', async () => {
  const app = storedApp();
  const schema = (more = '') => `${person()}
    type Club @entity @access(read: ["members"]) @deny(read: ["banned"]) { members: [Person!]! banned: [Person!]! }
    type Doc @entity @access(read: ["mayRead(club)" ${more}]) { club: Club author: Person }`;
  const operations = [
    { createPerson: { name: 'ada' } },
    { createClub: {} },
    { createDoc: { author: '#0', club: '#1' } },
  ];
  await batch(await app.restart(schema()), ...operations);
  expect(await app.check(schema('"author"'))).toEqual(['RIGHTS_WIDENED read Doc']);
});
