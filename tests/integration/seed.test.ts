// Goal: `seed` writes what people and other programs put into a JSON file, once, however often it runs. Method: files in many forms, and a
// graph in memory with the types of an app.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { seedGraph, type SeedSummary } from '#server/import-export/transfer/seed-graph.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { keyOfPicture, filePath } from '#server/modules/files/stored-files.ts';

const schema = `
  type Neighbour @entity(key: "email") {
    email: String!
    name: String!
    joined: DateTime
    tools: [Tool!]! @association(type: "has", inverse: "of")
    friends: [Neighbour!]! @association(type: "knows", inverse: "knows", properties: "Friendship")
  }
  type Friendship { since: DateTime }
  type Tool @entity(key: "code") {
    code: String!
    name: String!
    price: Float
    isFragile: Boolean
    kind: Kind
    tags: [String!]
    owner: Neighbour! @association(type: "of", inverse: "has")
  }
  enum Kind { HAND POWER }
  type Loan @entity {
    from: DateTime!
    note: String
    tool: Tool! @association(type: "lends", inverse: "lentin")
    borrower: Neighbour! @association(type: "lentto", inverse: "borrows")
  }
  extend type Tool { loans: [Loan!]! @association(type: "lentin", inverse: "lends") }
  extend type Neighbour { loans: [Loan!]! @association(type: "borrows", inverse: "lentto") }
  extend type Neighbour { toolCount: Int! @computed(count: "tools") }
  type Report @entity { text: String! about: Thing @association(type: "about", inverse: "reportedin") }
  union Thing = Tool | Neighbour
  type Ride @entity {
    to: String!
    seats: Int! @default(value: 4)
    note: String
    driver: Neighbour @association(type: "drivenby", inverse: "drives")
    riders: [Neighbour!]! @association(type: "carries", inverse: "ridesin")
    stops: [Stop!]! @association(type: "stopsat", inverse: "stopof")
    back: Ride @association(type: "returnsby")
  }
  type Stop @entity { name: String! ride: Ride! @association(type: "stopof", inverse: "stopsat") }`;

const folder = testFolder();
let graph: Graph;

beforeAll(async () => {
  graph = await startPatiently({ schema, social: false, memory: true, port: 0 });
});
afterAll(() => graph.stop());

async function seed(content: unknown, { name = 'seed.json', type = '', into = graph } = {}): Promise<SeedSummary> {
  const file = join(folder, name);
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content, null, 2));
  return seedGraph({ file, urls: [into.url], ...(type === '' ? {} : { type }) });
}

/** What `seed` reports, without the file. */
async function refusal(content: unknown, options = {}): Promise<string> {
  const error: unknown = await seed(content, options).catch((thrown: unknown) => thrown);
  return error instanceof Error ? error.message.replace(folder, '') : `no error: ${JSON.stringify(error)}`;
}

/** A neighbour of their own for each form, so that forms do not see each other's entities. */
const ada = (form: string) => ({ email: `ada@${form}`, name: 'Ada' });
const loans = `query ($email: String!) { neighbour(email: $email) { name joined
  tools(first: 9) { totalCount nodes { code name price isFragile kind tags loans(first: 9) { totalCount } } }
  loans(first: 9) { totalCount nodes { from note tool { code owner { email } } } } } }`;

test.each<readonly [form: string, content: unknown]>([
  [
    'lists',
    {
      Neighbour: [{ ...ada('lists'), joined: '2026-01-05' }],
      Tool: [
        { code: 'lists', name: 'Drill', price: '12,5', isFragile: 'yes', kind: 'POWER', tags: 'a', owner: 'ada@lists' },
      ],
      Loan: [{ from: '5 January 2026', tool: 'lists', borrower: 'ada@lists' }],
    },
  ],
  [
    'above',
    {
      $schema: 'https://example.org/seed.json',
      loans: { first: { from: '2026-01-05T00:00:00Z', tool: 'drill', borrower: 'ada' } },
      tools: {
        drill: {
          code: 'above',
          name: 'Drill',
          price: 12.5,
          is_fragile: true,
          kind: 'POWER',
          tags: ['a'],
          owner: 'ada',
        },
      },
      neighbours: { ada: { ...ada('above'), joined: 1_767_571_200_000 } },
    },
  ],
  [
    'nested',
    {
      Neighbour: {
        ...ada('nested'),
        joined: '2026-01-05',
        tools: [{ code: 'nested', name: 'Drill', price: 12.5, isFragile: true, kind: 'POWER', tags: ['a'] }],
        loans: [{ from: '2026-01-05', tool: { code: 'nested' } }],
      },
    },
  ],
  [
    'prisma',
    {
      neighbour: [
        {
          ...ada('prisma'),
          joined: '2026-01-05',
          tools: {
            create: { code: 'prisma', name: 'Drill', price: 12.5, isFragile: true, kind: 'POWER', tags: ['a'] },
          },
          loans: { create: [{ from: '2026-01-05', tool: { connect: { id: 'prisma' } } }] },
        },
      ],
    },
  ],
  [
    'tables',
    {
      'public.neighbours': [{ id: 7, ...ada('tables'), joined: '2026-01-05 00:00:00+00', created_at: '2026-01-05' }],
      'public.tools': [
        {
          id: 7,
          code: 'tables',
          name: 'Drill',
          price: '12.50',
          is_fragile: 1,
          kind: 'POWER',
          tags: ['a'],
          owner_id: 7,
        },
      ],
      'public.loans': [{ id: 7, from: '2026-01-05', note: null, tool_id: 7, borrower_id: 7 }],
    },
  ],
  [
    'firestore',
    {
      __collections__: {
        neighbours: {
          u1: {
            ...ada('firestore'),
            joined: { __datatype__: 'timestamp', value: { _seconds: 1_767_571_200, _nanoseconds: 0 } },
            __collections__: {},
          },
        },
        tools: {
          t1: {
            code: 'firestore',
            name: 'Drill',
            price: 12.5,
            isFragile: true,
            kind: 'POWER',
            tags: ['a'],
            owner: { __datatype__: 'documentReference', value: 'neighbours/u1' },
            __collections__: {},
          },
        },
        loans: { l1: { from: '2026-01-05', tool: 't1', borrower: 'u1' } },
      },
    },
  ],
  [
    'lines',
    [
      { type: 'Neighbour', ...ada('lines'), joined: '2026-01-05' },
      {
        type: 'Tool',
        code: 'lines',
        name: 'Drill',
        price: 12.5,
        isFragile: true,
        kind: 'POWER',
        tags: ['a'],
        owner: 'ada@lines',
      },
      { type: 'Loan', from: '2026-01-05', tool: 'lines', borrower: 'ada@lines' },
    ]
      .map((each) => JSON.stringify(each))
      .join('\n'),
  ],
])('entities as %s are written once, with their associations', async (form, content) => {
  expect(await seed(content)).toMatchObject({ created: 3, present: 0 });
  const written = await graph.query(loans, { email: `ada@${form}` });
  const tool = {
    code: form,
    name: 'Drill',
    price: 12.5,
    isFragile: true,
    kind: 'POWER',
    tags: ['a'],
    loans: { totalCount: 1 },
  };
  const day = '2026-01-05T00:00:00.000Z';
  const loan = { from: day, note: null, tool: { code: form, owner: { email: `ada@${form}` } } };
  const all = { tools: { totalCount: 1, nodes: [tool] }, loans: { totalCount: 1, nodes: [loan] } };
  expect(written).toEqual({ neighbour: { name: 'Ada', joined: day, ...all } });
  expect(await seed(content)).toMatchObject({ created: 0, present: 3 });
  expect(await graph.query(loans, { email: `ada@${form}` })).toEqual(written);
});

test('a second seed gives entities with a key the values of the file, and their one owner too', async () => {
  await seed({ Neighbour: [ada('old'), ada('new')], Tool: [{ code: 'moved', name: 'Saw', owner: 'ada@old' }] });
  expect(await seed({ Tool: [{ code: 'moved', name: 'Old saw', owner: 'ada@new' }] })).toMatchObject({ created: 0 });
  const { tool } = await graph.query('{ tool(code: "moved") { name owner { email } } }');
  expect(tool).toEqual({ name: 'Old saw', owner: { email: 'ada@new' } });
});

test('equal entities without a key are as many as in the file', async () => {
  const loan = { from: '2026-02-01', borrower: 'ada@twins', tool: 'twins' };
  const others = { Neighbour: [ada('twins')], Tool: [{ code: 'twins', name: 'Saw', owner: 'ada@twins' }] };
  expect(await seed({ ...others, Loan: [loan, loan] })).toMatchObject({ created: 4 });
  expect(await seed({ ...others, Loan: [loan, loan, loan] })).toMatchObject({ created: 1, present: 4 });
});

test('associations may have properties, lead to several types, and join entities in a circle', async () => {
  const friends = (name: string) => [{ id: name, since: '2020-05-01' }];
  const report = { text: 'lost', about: 'b@circle' };
  const circle = {
    Neighbour: [
      { ...ada('circle'), friends: friends('b@circle') },
      { email: 'b@circle', name: 'Bob', friends: { 'ada@circle': { since: '2020-05-01' } } },
    ],
    Report: [report, { text: 'broken', about: { type: 'Tool', code: 'circle', name: 'Saw', owner: 'b@circle' } }],
  };
  expect(await seed(circle)).toMatchObject({ created: 5 });
  expect(await seed(circle)).toMatchObject({ created: 0, present: 5 });
  const document = `{ neighbour(email: "ada@circle") { friends(first: 9) { edges { node { name } properties { since } } } }
    reports(first: 9) { nodes { text about { ... on Neighbour { name } ... on Tool { code } } } } }`;
  expect(await graph.query(document)).toEqual({
    neighbour: { friends: { edges: [{ node: { name: 'Bob' }, properties: { since: '2020-05-01T00:00:00.000Z' } }] } },
    reports: {
      nodes: expect.arrayContaining([
        { text: 'lost', about: { name: 'Bob' } },
        { text: 'broken', about: { code: 'circle' } },
      ]),
    },
  });
});

test('a seed may need several commits', async () => {
  const tools = Array.from({ length: 1_200 }, (_, nth) => ({ code: `many-${nth}`, name: 'Nail', owner: 'ada@many' }));
  const file = { Tool: tools, Neighbour: [ada('many')] };
  expect(await seed(file)).toMatchObject({ created: 1_201, present: 0 });
  expect(await seed(file)).toMatchObject({ created: 0, present: 1_201 });
});

const owner = { email: 'ada@wrong', name: 'Ada' };
test.each<readonly [content: unknown, message: RegExp]>([
  ['{\n "Tool": [\n  { "code": "a", }\n ]\n}', /^\/seed\.json, line 3, column \d+: no JSON: a comma stands before "}"/],
  [{ Tols: [] }, /^\/seed\.json, line 1: there is no type Tols\. The nodes have Neighbour, Tool, Loan, Report/],
  [[{ code: 'a' }], /^\/seed\.json, line 2: of which type is it\? write/],
  [{ Tool: [{ code: 'a', nmae: 'Saw' }] }, /^\/seed\.json, line 3: Tool has no field nmae\. It has code, name, price/],
  [{ Tool: [{ code: 'a', price: 'cheap' }] }, /line 3: price: "cheap" is no number\. Nothing was written/],
  [{ Loan: [{ from: '01/02/2026' }] }, /line 3: from: "01\/02\/2026" is no time that can be read: write it like/],
  [
    { Tool: [{ code: 'a', name: 'Saw', owner: 'nobody' }] },
    /line 3: neither the file nor the graph has a Neighbour nobody/,
  ],
  ['{"Tool": [],\n"//": 1, "//": 2,\n"Tool": []}', /line 3: Tool occurs twice in the object that begins in line 1/],
  [{ Tool: [{ code: 'a', isFragile: true, is_fragile: false }] }, /line 3: isFragile and is_fragile both stand for/],
  ['{"Tool": [{"code": "a", "price": 812345678901234567}]}', /line 1: price: .* has more digits than a number keeps/],
  [{ Tool: [{ code: 'a', price: '1,250' }] }, /line 3: price: "1,250" may have thousands or decimals/],
  [{ Neighbour: [owner, owner] }, /line 7: Neighbour ada@wrong occurs twice, first in line 3/],
  [
    { Neighbour: [{ email: 'x@wrong' }] },
    /line 3: name is required; correct it, and start again\. This run wrote nothing\.$/,
  ],
  [
    { Neighbour: [owner], Tool: [{ code: 'a', name: 'Saw' }] },
    /line 9: owner is required: a Tool needs a Neighbour; correct it, and start again\. This run wrote nothing\.$/,
  ],
  [
    { Neighbour: [owner], Tool: [{ code: 'a', name: 'Saw', owner: 'ada@wrong', kind: 'SMALL' }] },
    /line 9: kind must be one of HAND, POWER, not "SMALL"\. Nothing was written/,
  ],
  [{ Ride: [{ to: 'Half', seats: 1.5 }] }, /line 3: seats must be Int, not 1\.5\. Nothing was written/],
  [
    { Ride: [{ to: 'Far', back: { $existing: '123', createdAt: '2026-01-05T00:00:00.000Z' } }] },
    /^\/seed\.json, line 5: \$existing: "123" is no id/,
  ],
  [
    { Neighbour: [{ ...owner, friends: [{ id: 'b', since: '2020-01-01', Since: '2021-01-01' }] }] },
    /line 7: since and Since both stand for since/,
  ],
])('%j is refused with line and field', async (content, message) => {
  expect(await refusal(content)).toMatch(message);
  expect(await graph.query('{ neighbour(email: "ada@wrong") { name } }')).toEqual({ neighbour: null });
});

test('a seed that is no JSON has the code of a bad file', async () => {
  await expect(seed('{ "Ride": [')).rejects.toMatchObject({ code: 'BAD_FILE' });
});

test('a seed that the cluster refuses after a commit says what it has written', async () => {
  const people = Array.from({ length: 1_000 }, (_, nth) => ({ email: `${nth}@partly`, name: 'Part' }));
  expect(await refusal(JSON.stringify({ Neighbour: [...people, { email: 'last@partly' }] }))).toMatch(
    /name is required; .* This run wrote 1000 entities and 0 associations from line 1, and they stay\.$/,
  );
});

const saw = (code: string, more: object = {}) => ({ code, name: 'Saw', ...more });
test.each<readonly [code: string, content: object, note: string, ownerOfTool: object]>([
  [
    'listed',
    { Neighbour: [ada('c1'), { ...ada('c2'), tools: [saw('listed', { owner: 'ada@c1' })] }] },
    'the Tool listed has two values for owner: the Neighbour ada@c1 is left out for the Neighbour ada@c2',
    { email: 'ada@c2' },
  ],
  [
    'shared',
    { Neighbour: ['c1', 'c2'].map((form) => ({ ...ada(form), tools: ['shared'] })), Tool: [saw('shared')] },
    'the Tool shared has two values for owner: the Neighbour ada@c1 is left out for the Neighbour ada@c2',
    { email: 'ada@c2' },
  ],
  [
    'column',
    { Neighbour: [ada('c1'), ada('c2')], Tool: [saw('column', { owner: 'ada@c1', ownerId: 'ada@c2' })] },
    'the Tool column has two values for owner: the Neighbour ada@c1 is left out for the Neighbour ada@c2',
    { email: 'ada@c2' },
  ],
  [
    'times',
    { Tool: [saw('times', { owner: { ...ada('c3'), createdAt: '2026-01-05', created_at: '2026-01-06' } })] },
    'the Neighbour ada@c3 has two values for createdAt: "2026-01-05T00:00:00.000Z" is left out for "2026-01-06T00:00:00.000Z"',
    { createdAt: '2026-01-06T00:00:00.000Z' },
  ],
  [
    'further',
    { Tool: [saw('further', { owner: { ...ada('c4'), properties: { name: 'Bea' } } })] },
    'the Neighbour ada@c4 has two values for name: "Bea" is left out for "Ada"',
    { name: 'Ada' },
  ],
  [
    'repeated',
    { Neighbour: [ada('c5')], Tool: [saw('repeated', { owner: { ...ada('c5'), name: 'Bea' } })] },
    'the Neighbour ada@c5 has two values for name: "Ada" is left out for "Bea"',
    { name: 'Bea' },
  ],
  [
    'ends',
    {
      Neighbour: [
        { ...ada('c6'), friends: [{ id: 'ada@c7', since: '2020-01-01' }], tools: [saw('ends')] },
        { ...ada('c7'), friends: [{ id: 'ada@c6', since: '2021-01-01' }] },
      ],
    },
    'the association of the Neighbour ada@c7 with the Neighbour ada@c6 has two values for since: "2020-01-01T00:00:00.000Z" is left out for "2021-01-01T00:00:00.000Z"',
    { friends: { edges: [{ properties: { since: '2021-01-01T00:00:00.000Z' } }] } },
  ],
])('of two values, one is written and the other is named: %s', async (code, content, note, ownerOfTool) => {
  expect(await seed(`\n${JSON.stringify(content)}`)).toMatchObject({ doubts: [`line 2: ${note}`], timesLeftOut: [1] });
  const document = `query ($code: String!) { tool(code: $code) {
    owner { email name createdAt friends { edges { properties { since } } } } } }`;
  expect(await graph.query(document, { code })).toMatchObject({ tool: { owner: ownerOfTool } });
});

test('what a file states twice with the same value is no conflict', async () => {
  const times = { createdAt: '2026-01-05', created_at: '2026-01-05T00:00:00Z' };
  const tool = saw('same', { owner: ada('same'), ownerId: 'ada@same', properties: { name: 'Saw' }, ...times });
  expect(await seed({ Neighbour: [{ ...ada('same'), tools: [tool] }] })).toMatchObject({ doubts: [], leftOut: [] });
});

test('two entities cannot have the same end of a one-to-one association', async () => {
  const types = `type Desk @entity(key: "code") { code: String! lamp: Lamp @association(type: "litby", inverse: "lights") }
    type Lamp @entity(key: "code") { code: String! desk: Desk @association(type: "lights", inverse: "litby") }`;
  const into = await startPatiently({ schema: types, social: false, memory: true, port: 0 });
  onTestFinished(() => into.stop());
  const file = { Desk: ['a', 'b'].map((code) => ({ code, lamp: 'l' })), Lamp: [{ code: 'l', id: 1, _id: 2 }] };
  expect(await seed(file, { into })).toMatchObject({
    doubts: ['line 3: the Lamp l has two values for desk: the Desk a is left out for the Desk b'],
    leftOut: ['_id', 'desk'],
  });
  expect(await into.query('{ lamp(code: "l") { desk { code } } }')).toEqual({ lamp: { desk: { code: 'b' } } });
});

test.each([
  ['gz', gzipSync],
  ['zst', zstdCompressSync],
])('a seed that ends in .%s is decompressed', async (ending, pack) => {
  const file = join(folder, `neighbours.json.${ending}`);
  writeFileSync(file, pack(JSON.stringify([ada(ending)])));
  expect(await seedGraph({ file, urls: [graph.url] })).toMatchObject({ created: 1 });
  expect(await refusal({}, { name: `plain.json.${ending}` })).toMatch(/^\/plain\.json\.\w+: the \w+ data is damaged/);
});

test('properties that a type does not declare stand apart from the others', async () => {
  const content = { Neighbour: [{ email: 'far@example.org', name: 'Far', properties: { shoeSize: 42 } }] };
  expect(await seed(content)).toMatchObject({ created: 1 });
  expect(await seed(content)).toMatchObject({ created: 0, present: 1 });
  const { neighbour } = await graph.query<{ neighbour: unknown }>(
    '{ neighbour(email: "far@example.org") { properties } }',
  );
  expect(neighbour).toEqual({ properties: { email: 'far@example.org', name: 'Far', shoeSize: 42 } });
});

test('the values of computed properties in a file are left out, and named', async () => {
  expect(await seed({ Neighbour: [{ ...ada('computed'), toolCount: 7 }] })).toMatchObject({
    created: 1,
    leftOut: ['toolCount'],
  });
  expect(await graph.query('{ neighbour(email: "ada@computed") { toolCount } }')).toEqual({
    neighbour: { toolCount: 0 },
  });
});

test('all values of a property decide together what one means, and long numbers keep their digits', async () => {
  const tool = (code: string, price: string) => ({
    code,
    name: 'Saw',
    price,
    owner: { ...ada('values'), joined: '02/01/2026' },
  });
  const later = { ...ada('later'), joined: '13/01/2026' };
  const text = JSON.stringify({
    Tool: [tool('812345678901234567', '1.250'), tool('bell', '12,50')],
    Neighbour: [later],
  });
  expect(await seed(text.replace(/"(812345678901234567)"/, '$1'))).toMatchObject({ created: 4, doubts: [] });
  expect(await graph.query('{ tool(code: "812345678901234567") { price owner { joined } } }')).toEqual({
    tool: { price: 1250, owner: { joined: '2026-01-02T00:00:00.000Z' } },
  });
  expect(await seed({ Tool: [{ code: 'bell', price: '1.250' }] })).toMatchObject({
    doubts: [expect.stringMatching(/^price: "1.250" in line 3 is read with decimals/)],
  });
});

test('an entity without a key is another one if it has further values or single associations', async () => {
  const rides = [{ note: 'early' }, { driver: ada('fewer') }, { seats: 2 }, { properties: { toll: 3 } }, {}];
  for (const ride of rides) expect(await seed({ Ride: [{ to: 'Fewer', ...ride }] })).toMatchObject({ present: 0 });
  expect(
    await seed({ Ride: [...rides, { note: 'late' }].map((ride) => ({ to: 'Fewer', seats: 4, ...ride })) }),
  ).toMatchObject({ created: 1 });
});

test('equal entities without a key keep their lists, also in another order and with further entries', async () => {
  const people = ['ines', 'tom', 'uma'].map((name) => ({ email: `${name}@rides`, name }));
  const ride = (riders: readonly string[], stop: string) => ({
    to: 'Airport',
    riders: riders.map((name) => `${name}@rides`),
    stops: [{ name: stop }],
  });
  const rides = async (): Promise<readonly string[]> => {
    type Names = { readonly nodes: readonly { readonly name: string }[] };
    const { rides } = await graph.query<{ rides: { nodes: readonly { to: string; riders: Names; stops: Names }[] } }>(
      '{ rides { nodes { to riders { nodes { name } } stops { nodes { name } } } } }',
    );
    const own = rides.nodes.filter(({ to }) => to === 'Airport');
    return own.map(({ riders, stops }) =>
      [...riders.nodes, ...stops.nodes]
        .map(({ name }) => name)
        .toSorted()
        .join(' '),
    );
  };
  const first = [ride(['ines'], 'A'), ride(['tom'], 'A'), ride([], 'B'), ride([], 'C')];
  await seed({ Neighbour: people, Ride: first });
  for (const again of [first, first.toReversed()]) {
    expect(await seed({ Neighbour: people, Ride: again })).toMatchObject({ created: 0 });
    expect(await rides()).toEqual(['C', 'B', 'A tom', 'A ines']);
  }
  expect(await seed({ Neighbour: people, Ride: [ride(['tom', 'uma'], 'A')] })).toMatchObject({ created: 0 });
  expect(await rides()).toEqual(['C', 'B', 'A tom uma', 'A ines']);
});

test('entities without a key that lead to each other are found again', async () => {
  const file = {
    Ride: [
      { id: 1, to: 'There', back: 2 },
      { id: 2, to: 'Back', back: 1 },
    ],
  };
  expect(await seed(file)).toMatchObject({ created: 2 });
  expect(await seed(file)).toMatchObject({ created: 0 });
});

test('an entity of the graph is named by its id, and left out if its time differs', async () => {
  await seed({ Ride: [{ to: 'Home' }] });
  type Latest = { rides: { nodes: [{ id: string; createdAt: string; back: unknown }] } };
  const latest = async () =>
    (await graph.query<Latest>('{ rides(first: 1) { nodes { id createdAt back { to } } } }')).rides.nodes[0];
  const { id: $existing, createdAt } = await latest();
  for (const created of [1, 0])
    expect(await seed({ Ride: [{ to: 'Away', back: { $existing, createdAt } }] })).toMatchObject({ created });
  expect((await latest()).back).toEqual({ to: 'Home' });
  const gone = { $existing, createdAt: '2020-01-01T00:00:00.000Z' };
  expect(await seed({ Ride: [{ to: 'Far', back: gone }] })).toMatchObject({ leftOut: ['$existing'] });
  expect((await latest()).back).toBeNull();
  const renamed = { $existing, createdAt, to: 'Other' };
  expect(await seed({ Ride: [{ to: 'Away', back: renamed }] })).toMatchObject({ leftOut: ['to'] });
  await expect(seed({ Ride: [{ to: 'Far', back: { $existing } }] })).rejects.toThrow('with createdAt beside it');
});

test('pictures are sent if they fit their addresses', async () => {
  const gif = 'R0lGODlhAQABAAAAACwAAAAAAQABAAACAkQBADs=';
  const [address, url] = [filePath(keyOfPicture(Buffer.from(gif, 'base64'))), `data:image/gif;base64,${gif}`];
  await seed({ $files: { [address]: url } });
  expect((await fetch(new URL(`/${address}`, graph.url ?? ''))).status).toBe(200);
  for (const $files of [{ [address]: 'nothing' }, { [filePath('A'.repeat(43))]: url }])
    await expect(seed({ $files })).rejects.toThrow('has no data URL that fits');
});

test('single associations are replaced in any number, also those that were lists', async () => {
  const data = testFolder();
  const startWith = async (type: string): Promise<Graph> => {
    const types = `extend type User { mentor: ${type} @association(type: "learnsfrom", inverse: "teaches")
      pupils: [User!]! @association(type: "teaches", inverse: "learnsfrom") }
      extend schema @abandon(data: "learnsfrom as a list")`;
    const started = await startPatiently({ schema: types, data, port: 0 });
    onTestFinished(() => started.stop());
    return started;
  };
  const mentors = ['ann', 'bob', 'cyd'].map((handle) => ({ handle, name: handle }));
  const pupilsOf = (mentor: unknown) =>
    Array.from({ length: 400 }, (_, nth) => ({ handle: `p${nth}`, name: 'Pupil', mentor }));
  const before = await startWith('[User!]!');
  await seed({ users: [...mentors, ...pupilsOf(['ann', 'bob'])] }, { into: before });
  await before.stop();
  const after = await startWith('User');
  await seed({ users: pupilsOf('cyd') }, { into: after });
  for (const [handle, totalCount] of Object.entries({ ann: 0, bob: 0, cyd: 400 }))
    expect(await after.execute(`{ user(handle: "${handle}") { pupils { totalCount } } }`)).toMatchObject({
      data: { user: { pupils: { totalCount } } },
    });
});

test('the rows of Supabase may be numbered, and have lists and JSON as strings', async () => {
  const into = await startPatiently({
    schema: 'type Item @entity { tags: [String!] meta: JSON }',
    social: false,
    memory: true,
    port: 0,
  });
  onTestFinished(() => into.stop());
  const rows = [
    { idx: 0, id: 7, tags: '["sea","boat"]', meta: '{"a": 1}' },
    { tags: 'a;b', meta: '{}' },
  ];
  expect(await seed(rows, { name: 'items_rows.json', into })).toMatchObject({ created: 2, leftOut: ['idx'] });
  expect(await into.query('{ items(first: 9) { nodes { tags meta } } }')).toEqual({
    items: {
      nodes: [
        { tags: ['a;b'], meta: '{}' },
        { tags: ['sea', 'boat'], meta: { a: 1 } },
      ],
    },
  });
});

test('a type or field may be called comment, and what is left out is counted', async () => {
  const types = `type Post @entity(key: "slug") { slug: String! comment: String } type Comment @entity { text: String! post: Post! }`;
  const into = await startPatiently({ schema: types, social: false, memory: true, port: 0 });
  onTestFinished(() => into.stop());
  const file = {
    comment: 'a note',
    Post: [{ slug: 'a', comment: 'data', _comment: 'a note', type: 'essay' }],
    Comment: [{ text: 'well', comment: 'a note', post: { id: 'a', '//': 'a note' } }],
  };
  expect(await seed(file, { into })).toMatchObject({
    created: 2,
    leftOut: ['comment', 'type', '_comment', '//'],
    timesLeftOut: [2, 1, 1, 1],
  });
  expect(await into.query('{ comments { nodes { text post { comment } } } }')).toEqual({
    comments: { nodes: [{ text: 'well', post: { comment: 'data' } }] },
  });
  const ofFirestore = { meta: { version: 1 }, __collections__: { comment: { c1: { text: 'so', post: 'a' } } } };
  expect(await seed(ofFirestore, { into })).toMatchObject({ created: 1, leftOut: ['meta'] });
});

test('lists and circles may be longer than a commit', async () => {
  const emails = Array.from({ length: 1_100 }, (_, nth) => `${nth}@long`);
  const Ride = Array.from({ length: 400 }, (_, id) => ({ id, to: `Ring ${id}`, back: (id + 1) % 400 }));
  await seed({
    Neighbour: emails.map((email) => ({ email, name: 'Rider' })),
    Ride: [...Ride, { to: 'Full', riders: emails }],
  });
  const last = { to: 'Ring 399', back: { to: 'Ring 0' } };
  expect(await graph.query('{ rides(first: 2) { nodes { to back { to } riders { totalCount } } } }')).toMatchObject({
    rides: { nodes: [{ to: 'Full', riders: { totalCount: 1_100 } }, last] },
  });
});

test('the file in which the page of 0.6.0 saved the data of a person is written once', async () => {
  const into = await startPatiently({ memory: true, port: 0 });
  onTestFinished(() => into.stop());
  const createdAt = '2026-01-05T00:00:00.000Z';
  const file = {
    User: [{ handle: 'ada', name: 'Ada', bio: null, properties: {}, '// friends': ['bob'], likes: ['s1'] }],
    Status: [{ id: 's1', text: 'Hello', properties: {}, author: 'ada', createdAt }],
    $files: {},
  };
  for (const created of [2, 0]) expect(await seed(file, { into })).toMatchObject({ created, leftOut: ['// friends'] });
  expect(
    await into.query('{ statuses { nodes { text createdAt author { handle } likedBy { totalCount } } } }'),
  ).toEqual({
    statuses: { nodes: [{ text: 'Hello', createdAt, author: { handle: 'ada' }, likedBy: { totalCount: 1 } }] },
  });
});
