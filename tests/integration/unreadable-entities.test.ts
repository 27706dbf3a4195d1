// Goal: a schema is refused exactly if a field would fail for stored entities, and the advised order works. Method:
// `check` at a running node, `check` at its database and a start must agree on each edit of an app without rules.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { SchemaFinding } from '#server/checks/changes/schema-finding.ts';
import { compareSchema } from '#server/checks/changes/compare-schema.ts';
import { withDatabase } from '#server/checks/changes/database-graph.ts';
import { Fills } from '#server/cluster/read-view/fills.ts';
import { checkCommand } from '#server/command-line/check-command.ts';
import { defaultDatabase } from '#server/config/service-url.ts';
import { refuses } from '#server/graph/schema-change/findings.ts';
import { needsStoredData } from '#server/graph/schema-change/judge-change.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { change, newFolder } from '#tests/functions/app-with-functions.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { fewerInCi } from '#tests/support/tiers.ts';

const first = `enum Mood { CALM WILD SAD }
  type Tie { since: Int }
  union Topic = Club | Person
  type Club @entity { title: String }
  type Person @entity(key: "handle", plural: "people") {
    handle: String!
    name: String
    age: String
    code: String
    essay: String @constraint(maxLength: 20000)
    tags: [String!]
    mood: Mood
    moods: [Mood!]
    home: Club
    knows: [Person!]! @association(properties: "Tie")
    topics: [Topic!]!
    visits: [Topic!]! @association(type: "visits")
  }`;

const known = Array.from({ length: 70 }, (_, nth) => nth + 3);
const operations = [
  { createClub: {} },
  {
    createPerson: {
      handle: 'ada',
      age: '36',
      code: 'x',
      essay: 'long '.repeat(99),
      tags: ['a'],
      mood: 'WILD',
      moods: ['WILD'],
      topics: ['#0'],
      visits: ['#0'],
    },
  },
  { createPerson: { handle: 'bob', name: 'Bob', home: '#0' } },
  // Only the oldest association of a long list lacks its value.
  ...known.map((nth) => ({ createPerson: { handle: `p${nth}`, name: 'P', home: '#0' } })),
  { addAssociation: { from: '#1', type: 'Person.knows', to: '#2', time: '2020-01-01T00:00:00Z' } },
  ...known.map((nth) => ({
    addAssociation: { from: '#1', type: 'Person.knows', to: `#${nth}`, properties: { since: 1 } },
  })),
];

type Edits = Readonly<Record<string, string>>;

function edited(edits: Edits, schema = first): string {
  return Object.entries(edits).reduce((text, [before, after]) => {
    expect(text).toContain(before);
    return text.replaceAll(before, after);
  }, schema);
}

async function storedApp() {
  const folder = newFolder();
  const [data, file] = [join(folder, 'data'), join(folder, 'next.graphql')];
  const start = (text: string) => {
    writeFileSync(file, text);
    return startPatiently({ data, schema: file, social: false, port: 0 });
  };
  let [graph, running] = [await start(first), first];
  onTestFinished(() => graph.stop());
  const batch = '($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  await change(graph, batch, { operations });
  const { person } = await graph.query<{ person: { id: string } }>('{ person(handle: "ada") { id } }');
  const check = async (text: string, source: { data: string | null; urls: string[] | null }) => {
    writeFileSync(file, text);
    const result = await checkCommand({ flags: { schema: file, social: '0' }, json: true, ...source });
    return { ...(JSON.parse(result.text) as { errors: string[]; findings: SchemaFinding[] }), usable: result.usable };
  };
  return {
    ada: person.id,
    data,
    graph: () => graph,
    check: (text: string) => check(text, { data: null, urls: [graph.url] }),
    /** Whether the field can be read of all people. */
    reads: async (field: string) =>
      (await graph.execute(`{ people(first: 100) { nodes { ${field} } } }`)).errors === undefined,
    async restart(text: string) {
      await graph.stop();
      graph = await start((running = text));
    },
    /** Returns the findings. If they refuse the schema, the former one runs again. */
    async deploy(text: string) {
      const atNode = await this.check(text);
      await graph.stop();
      const { errors, findings, usable } = await check(text, { data, urls: null });
      expect([atNode.errors, usable]).toEqual([errors, errors.length === 0]);
      const message: unknown = expect.stringContaining(errors.join('\n'));
      if (!usable) await expect(start(text)).rejects.toMatchObject({ code: 'SCHEMA_CONTRADICTION', message });
      await this.restart(usable ? text : running);
      return { findings, usable };
    },
  };
}

const toPeople = { 'Topic = Club | Person': 'Topic = Person' };

/** The edits, the field, what `@abandon` must state, and a selection that then fails for Ada. */
const refusedEdits: readonly (readonly [string, Edits, string, string, string])[] = [
  [
    'a property becomes required',
    { 'name: String': 'name: String!' },
    'Person.name',
    'Person.name as required',
    'name',
  ],
  [
    'an association becomes required',
    { 'home: Club': 'home: Club!' },
    'Person.home',
    'Person.home as required',
    'home { id }',
  ],
  [
    'a property of associations becomes required',
    { 'since: Int': 'since: Int!' },
    'Tie.since',
    'Person.knows.since as required',
    'knows(first: 100) { edges { properties { since } } }',
  ],
  ['a text becomes a number', { 'code: String': 'code: Int' }, 'Person.code', 'Person.code as String', 'code'],
  ['a text becomes an enum', { 'code: String': 'code: Mood' }, 'Person.code', 'Person.code as String', 'code'],
  ['a text becomes a list', { 'code: String': 'code: [String!]' }, 'Person.code', 'Person.code as String', 'code'],
  ['a list becomes a text', { 'tags: [String!]': 'tags: String' }, 'Person.tags', 'Person.tags as a list', 'tags'],
  [
    'a long text becomes a time',
    { 'essay: String @constraint(maxLength: 20000)': 'essay: DateTime' },
    'Person.essay',
    'Person.essay as String',
    'essay',
  ],
  ['an enum loses a value', { 'WILD ': '', 'moods: [Mood!]': '' }, 'Person.mood', 'Person.mood.WILD', 'mood'],
  ['the enum of a list loses one', { 'WILD ': '', 'mood: Mood': '' }, 'Person.moods', 'Person.moods.WILD', 'moods'],
  [
    'a list loses a type',
    { 'topics: [Topic!]!': 'topics: [Person!]!' },
    'Person.topics',
    'Person.topics to Club',
    'topics { nodes { ... on Person { id } } }',
  ],
];

test.for(fewerInCi(3, refusedEdits))('refused: %s', async ([, edits, subject, data, field]) => {
  const [app, next] = [await storedApp(), edited(edits)];
  const acceptance = `extend schema @abandon(data: "${data}")`;
  const { findings, usable } = await app.deploy(next);
  expect(usable).toBe(false);
  expect(findings.filter(refuses)).toEqual([
    {
      code: 'ENTITIES_UNREADABLE',
      severity: 'refusal',
      subject,
      message: expect.stringContaining(`1 stored entity: ${app.ada}`),
      advice: expect.stringContaining(acceptance),
      entities: [app.ada],
    },
  ]);
  expect(await app.reads(field)).toBe(true);
  expect((await app.deploy(`${next} ${acceptance}`)).usable).toBe(true);
  expect(await app.reads(field)).toBe(false);
  // The schema that the cluster runs starts without `@abandon`, and so does one with another change.
  expect((await app.deploy(next)).usable).toBe(true);
  expect((await app.deploy(edited({ 'title: String': 'title: String size: Int' }, next))).usable).toBe(true);
});

test('an association without an inverse is refused if it leads to a former type', async () => {
  const app = await storedApp();
  const { findings } = await app.deploy(edited(toPeople));
  expect(findings.map(({ subject, entities }) => [subject, entities])).toEqual([
    ['Person.topics', [app.ada]],
    ['Person.visits', [app.ada]],
  ]);
});

const acceptedEdits: readonly (readonly [string, Edits, string])[] = [
  ['a required property has a default', { 'name: String': 'name: String! @default(value: "")' }, 'name'],
  ['a constraint is tighter', { 'name: String': 'name: String @constraint(maxLength: 1)' }, 'name'],
  ['values can be converted', { 'age: String': 'age: Int', 'since: Int': 'since: Boolean' }, 'age'],
  ['an enum loses a value that nothing has', { ' SAD': '' }, 'mood moods'],
  ['a value is renamed', { WILD: 'LOUD @was(name: "WILD")' }, 'mood moods'],
  ['a long text has a lower limit', { 'essay: String @constraint(maxLength: 20000)': 'essay: ID' }, 'essay'],
  [
    'a list loses a type that nothing leads to',
    { 'Topic = Club | Person': 'Topic = Club' },
    'topics { nodes { __typename } }',
  ],
  [
    'a new type has required fields',
    { 'type Club': 'type Pet @entity { name: String! owner: Person! } type Club' },
    'id',
  ],
];

test.for(fewerInCi(3, acceptedEdits))('accepted: %s', async ([, edits, field]) => {
  const app = await storedApp();
  expect((await app.deploy(edited(edits))).usable).toBe(true);
  expect(await app.reads(field)).toBe(true);
});

test('a field becomes required in the advised order: optional, migrate, required', async () => {
  const app = await storedApp();
  const withFields = (mark: string) =>
    edited({ 'title: String': `title: String city: String${mark} chair: Person${mark}` });
  const { findings } = await app.deploy(withFields('!'));
  const advice: unknown = expect.stringMatching(/optional first, then migrate .* then make it required/);
  expect(findings).toMatchObject([
    { subject: 'Club.chair', advice },
    { subject: 'Club.city', advice },
  ]);
  expect((await app.deploy(withFields(''))).usable).toBe(true);
  expect((await app.deploy(withFields('!'))).usable).toBe(false);
  const variables = { id: findings[0]?.entities?.[0], chair: app.ada };
  const update =
    '($id: ID!, $chair: ID!) { updateClub(input: { id: $id, city: "Rome", chair: $chair }) { commit { index } } }';
  await change(app.graph(), update, variables);
  expect(await app.deploy(withFields('!'))).toEqual({ findings: [], usable: true });
  expect(await app.graph().query('{ clubs { nodes { city chair { handle } } } }')).toEqual({
    clubs: { nodes: [{ city: 'Rome', chair: { handle: 'ada' } }] },
  });
});

test('a required property cannot lose the default that older entities read', async () => {
  const app = await storedApp();
  await app.restart(edited({ 'name: String': 'name: String! @default(value: "")' }));
  const { findings } = await app.deploy(edited({ 'name: String': 'name: String!' }));
  expect(findings).toMatchObject([{ code: 'ENTITIES_UNREADABLE', subject: 'Person.name' }]);
});

test('a new optional property is refused if its name has values of another type', async () => {
  const app = await storedApp();
  await app.restart(edited({ 'code: String': '' }));
  const { findings, usable } = await app.deploy(edited({ 'code: String': 'code: Int' }));
  expect([usable, findings]).toMatchObject([false, [{ code: 'ENTITIES_UNREADABLE', subject: 'Person.code' }]]);
  const update = '($id: ID!) { updateEntity(input: { id: $id, properties: { height: "tall" } }) { __typename } }';
  await change(app.graph(), update, { id: app.ada });
  expect((await app.deploy(edited({ 'code: String': 'height: Int' }))).usable).toBe(false);
});

test('a node reads entities only after a suspect change', async () => {
  const app = await storedApp();
  const asked = vi.spyOn(Fills.prototype, 'query');
  onTestFinished(() => asked.mockRestore());
  const listed = () =>
    asked.mock.calls.flatMap(([queries]) => queries.filter(({ kind }) => kind === 'entities-of-type'));
  const harmless = edited({
    'code: String': 'code: String @constraint(maxLength: 5) @index',
    'since: Int': 'since: Float',
    SAD: 'SAD GLAD',
    'type Club': 'type Pet @entity { name: String! } type Club',
  });
  await app.restart(harmless);
  expect(listed()).toEqual([]);
  await app.restart(edited({ 'age: String': 'age: Int' }, harmless));
  expect(listed()).toMatchObject([{ type: 'Person' }]);
});

test('without the former declarations, as in stored data of 0.8.0, nothing is refused for a field', async () => {
  const app = await storedApp();
  await app.graph().stop();
  const schema = readNodeSchema(
    { social: false },
    edited({ 'name: String': 'name: String!', 'code: String': 'code: Int' }),
  );
  await withDatabase(defaultDatabase(app.data), async (graph) => {
    const record = { ...graph.record, ruleInputs: { running: [], subject: null, inputs: [] } };
    expect(needsStoredData(schema.declarations, record)).toBe(false);
    expect(await compareSchema(schema, { ...graph, record })).toMatchObject(
      ['RIGHTS_UNKNOWN', 'VALUES_MISSING', 'VALUES_REFUSED'].map((code) => ({ code, severity: 'note' })),
    );
  });
});
