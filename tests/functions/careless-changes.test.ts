// Goal: no careless change of an app starts, each refusal can be accepted, and no harmless change is refused.
// Method: one app stores its data. `check` at its node, `check` at its database and a start must agree on each edit.
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { compareSchema } from '#server/checks/changes/compare-schema.ts';
import { withDatabase } from '#server/checks/changes/database-graph.ts';
import type { SchemaFinding } from '#server/checks/changes/schema-finding.ts';
import { checkCommand } from '#server/command-line/check-command.ts';
import { defaultDatabase } from '#server/config/service-url.ts';
import type { Graph, StartOptions } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { refuses } from '#server/graph/schema-change/findings.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { change, newFolder } from './app-with-functions.ts';
import { fewerInCi } from '#tests/support/tiers.ts';

const first = `extend schema @strict @accounts @noSocial
  enum State { OPEN PAID LOST }
  type Line { amount: Int }
  type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
    handle: String!
    zip: String
    age: String
    fax: String
    name: String
    fullName: String
    isVerified: Boolean
    code: Int @access(read: ["self"])
    orders: [Order!]! @association(of: "buyer")
  }
  type Item @entity @access(read: ["everybody"]) {
    title: String!
    stock: Int! @default(value: 0)
    currency: String @default(value: "EUR")
    madeAt: Int
    likeIt: [Item!]!
    manual: File @intended(who: "everybody", may: ["download it"])
  }
  type Order @entity @access(read: ["buyer"], write: ["buyer"]) {
    buyer: Person! @association(onDelete: CASCADE)
    state: State
    items: [Item!]! @association(properties: "Line")
  }
  type Loan @entity @access(read: ["holder"]) @access(create: ["holder"], where: { rate: { gte: 5 } })
    @access(update: ["holder"], after: { rate: { gte: 5 } }) {
    holder: Person! @association(onDelete: CASCADE) @access(remove: [])
    rate: Int! @index
  }
  type Memo @entity @access(read: ["everybody"]) { text: String, day: Int }
  extend type Mutation { greet: String! @access(call: []) }`;
const functions = 'export const greet = () => "hello"; export function Memo() {}';
const env = { INSTAFACE_CLUSTER_SECRET: '5f0c9a7e31d84b62a1c7e9f04d3b8a56' };

const operations = [
  { createPerson: { handle: 'ada', zip: '01067', age: '36', name: 'Ada', fullName: 'Ada', isVerified: true, code: 7 } },
  { createItem: { title: 'Pen', stock: 70, madeAt: 1_700_000_000 } },
  { createItem: { title: 'Pen' } },
  { createOrder: { buyer: '#0', state: 'PAID', items: [{ id: '#1', amount: 2 }, { id: '#2' }] } },
  { createOrder: { buyer: '#0', state: 'PAID' } },
  { createMemo: { text: 'Milk' } },
  { createItem: { title: 'Ink', currency: 'EUR', likeIt: ['#1', '#2'] } },
  { createLoan: { holder: '#0', rate: 5 } },
];

/** Replacements in the schema and in the functions. The key `functions` replaces their file, and null removes it. */
type Edits = Readonly<Record<string, string | null>>;

function appIn(folder: string, edits: Edits, more = ''): string {
  const { functions: code = functions, ...replaced } = edits;
  const edited = (text: string) =>
    Object.entries(replaced).reduce((each, [before, after]) => each.replaceAll(before, after ?? ''), text);
  for (const before of Object.keys(replaced)) expect(first).toContain(before);
  writeFileSync(join(folder, 'instaface.graphql'), `${edited(first)}\n${more}`);
  if (code !== null) writeFileSync(join(folder, 'instaface.functions.ts'), edited(code));
  return join(folder, 'instaface.graphql');
}

const root = newFolder();
const stored = join(root, 'data');
const running: { graph?: Graph } = {};

beforeAll(async () => {
  mkdirSync(join(root, 'app'));
  const start = (edits: Edits, options: StartOptions = { data: stored }) =>
    startPatiently({ schema: appIn(join(root, 'app'), edits), env, ...options });
  // The items are older than the default of their currency.
  const older = await start({ ' @default(value: "EUR")': '' });
  const manual = await older.sendFile(new File(['Switch it on.'], 'manual.txt'));
  await change(older, '($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }', {
    operations: [...operations, { createItem: { title: 'Lamp', currency: 'EUR', manual } }],
  });
  await older.stop();
  await (await start({})).stop();
  cpSync(stored, join(root, 'running'), { recursive: true });
  const token = 'a-token-of-an-operator-for-this-test';
  vi.stubEnv('INSTAFACE_TOKEN', token);
  writeFileSync(join(root, 'tokens'), `operate ${token}\n`);
  const tokens = { INSTAFACE_TOKEN_FILE: join(root, 'tokens') };
  running.graph = await start({}, { data: join(root, 'running'), port: 0, env: { ...env, ...tokens } });
}, 120_000);

afterAll(async () => {
  vi.unstubAllEnvs();
  await running.graph?.stop();
});

/** Returns the refusals. */
async function deploy(edits: Edits, more = ''): Promise<readonly SchemaFinding[]> {
  const folder = newFolder();
  const [schema, data] = [appIn(folder, edits, more), join(folder, 'data')];
  cpSync(stored, data, { recursive: true });
  const check = async (source: { data: string | null; urls: string[] | null }) => {
    const { text } = await checkCommand({ flags: { schema }, json: true, ...source });
    return JSON.parse(text) as { usable: boolean; errors: string[]; findings: SchemaFinding[] };
  };
  const { errors, findings, usable } = await check({ data, urls: null });
  expect(await check({ data: null, urls: [running.graph?.url ?? ''] })).toMatchObject({ errors, findings, usable });
  const started = startPatiently({ schema, data, env });
  if (usable) await (await started).stop();
  else await expect(started).rejects.toThrow(errors.join('\n'));
  expect(errors).toHaveLength(findings.filter(refuses).length);
  return findings.filter(refuses);
}

const careless: readonly (readonly [string, Edits, refusal: string, said: string])[] = [
  ['a property is renamed', { stock: 'supply' }, 'WAS_MISSING Item.stock', 'give it @was(name: "stock")'],
  ['@was is misspelt', { 'stock: Int!': 'supply: Int! @was(name: "stok")' }, 'WAS_MISSING Item.stock', '"stock"'],
  ['a type is renamed', { Memo: 'Notice' }, 'WAS_MISSING Memo', 'if Notice should keep the data'],
  [
    'a type is renamed with its fields',
    { Memo: 'Notice', 'text: String, day: Int': 'body: String, on: Int' },
    'WAS_MISSING Memo',
    'if Notice should keep the data',
  ],
  ['a list is renamed', { items: 'goods' }, 'WAS_MISSING Order.items', 'give it @was(name: "items")'],
  ['a property of associations is renamed', { amount: 'pieces' }, 'WAS_MISSING Line.amount', '@was(name: "amount")'],
  ['a value is renamed', { PAID: 'SETTLED' }, 'ENTITIES_UNREADABLE Order.state', 'give it @was(name: "PAID")'],
  [
    'a list loses its of',
    { '(of: "buyer")': ' @access(read: ["self"])' },
    'WAS_MISSING Person.orders',
    '(of: "buyer")',
  ],
  ['a default changes', { EUR: 'USD' }, 'DEFAULT_CHANGED Item.currency', '"USD" instead of "EUR"'],
  ['a postal code becomes a number', { 'zip: String': 'zip: Int' }, 'ENTITIES_UNREADABLE Person.zip', 'Person "ada"'],
  ['seconds become a time', { 'madeAt: Int': 'madeAt: DateTime' }, 'ENTITIES_UNREADABLE Item.madeAt', '1 stored'],
  ['duplicates become unique', { 'title: String!': 'title: String! @unique' }, 'KEY_CONFLICTS Item.title', '"Pen"'],
  [
    'duplicates become a combination',
    { 'Order @entity': 'Order @entity @unique(fields: ["buyer", "state"])' },
    'KEY_CONFLICTS Order(buyer, state)',
    'the same buyer and state',
  ],
  ['a list becomes single', { 'likeIt: [Item!]!': 'likeIt: Item' }, 'ENTRIES_HIDDEN Item.likeIt', 'only the newest'],
  [
    'what people have set is trusted',
    { 'isVerified: Boolean': 'isVerified: Boolean @access(write: [])' },
    'VALUES_UNCHECKED Person.isVerified',
    'Person "ada"',
  ],
  [
    'a written number becomes computed',
    { 'stock: Int! @default(value: 0)': 'stock: Int! @computed(count: "parts") parts: [Item!]!' },
    'VALUES_HIDDEN Item.stock',
    'computed now',
  ],
  [
    'a list becomes symmetric',
    { 'likeIt: [Item!]!': '$& @association(of: "likeIt")' },
    'ENTRIES_HIDDEN Item.likeIt',
    'only one of their ends',
  ],
  [
    'a unique property comes with a default',
    { 'madeAt: Int': '$& sku: String! @unique @default(value: "x")' },
    'KEY_CONFLICTS Item.sku',
    '"x"',
  ],
  [
    'public files become private',
    { 'manual: File': 'manual: PrivateFile' },
    'ENTITIES_UNREADABLE Item.manual',
    'could still download',
  ],
  ['a limit of new entities is gone', { ', where: { rate: { gte: 5 } }': '' }, 'RIGHTS_GAINED create Loan', 'wider'],
  ['a limit of updates is gone', { ', after: { rate: { gte: 5 } }': '' }, 'RIGHTS_GAINED update Loan', 'wider'],
  ['accounts are dropped', { '@accounts': '' }, 'ACCOUNTS_DROPPED @accounts', 'every client is an operator'],
  [
    'the functions vanish',
    { 'extend type Mutation { greet: String! @access(call: []) }': '', functions: null },
    'FUNCTIONS_MISSING functions',
    'leave an empty file',
  ],
  [
    'a rule is gone',
    { 'code: Int @access(read: ["self"])': 'code: Int' },
    'RIGHTS_GAINED read Person.code',
    'restore the former rule, which granted it to self',
  ],
];

test.for(fewerInCi(3, careless))('refused until it is accepted: %s', async ([, edits, refusal, said]) => {
  const refusals = await deploy(edits);
  expect(refusals.map(({ code, subject }) => `${code} ${subject}`)).toEqual([refusal]);
  const { message = '', advice = '' } = refusals[0] ?? {};
  expect(`${message} ${advice}`).toContain(said);
  expect(await deploy(edits, /extend schema @(open|abandon)\(.*\)/.exec(advice)?.[0])).toEqual([]);
});

const harmless: readonly (readonly [string, Edits])[] = [
  ['nothing changes', {}],
  ['fields are added', { 'fax: String': 'fax: String bio: String visits: Int! @default(value: 0) pick: Item' }],
  ['a type is added', { 'type Memo': 'type Shop @entity @access(read: ["everybody"]) { text: String! } type Memo' }],
  ['an index and a search are added', { 'title: String!': 'title: String! @index @search' }],
  ['a property without values is replaced', { fax: 'mobile' }],
  ['a property that a migration has replaced is dropped', { '  name: String': '' }],
  [
    'a type is dropped',
    {
      'type Memo @entity @access(read: ["everybody"]) { text: String, day: Int }': '',
      functions: 'export const greet = () => "";',
    },
  ],
  [
    'things are renamed with @was',
    { 'stock: Int!': 'supply: Int! @was(name: "stock")', 'PAID LOST': 'DONE @was(name: "PAID") LOST' },
  ],
  ['rules are tightened', { '["everybody"]': '["signedIn"]', 'zip: String': 'zip: String @access(read: ["self"])' }],
  ['limits of new values are tightened', { 'gte: 5': 'gte: 6' }],
  ['values are reordered, added and dropped', { 'OPEN PAID LOST': 'PAID NEW OPEN' }],
  ['values are converted without a loss', { 'age: String': 'age: Int', 'stock: Int': 'stock: Float' }],
  ['a default changes where all have a value', { 'value: 0': 'value: 1' }],
  ['a property becomes required with a default', { 'fax: String': 'fax: String! @default(value: "")' }],
  ['distinct values become unique', { 'zip: String': 'zip: String @unique' }],
  ['a constraint is tighter', { 'title: String!': 'title: String! @constraint(maxLength: 2)' }],
  ['the functions are emptied', { 'extend type Mutation { greet: String! @access(call: []) }': '', functions: '' }],
];

test.for(fewerInCi(3, harmless))('starts: %s', async ([, edits]) => {
  expect(await deploy(edits)).toEqual([]);
});

test('accounts that an option has turned on are missed too', async () => {
  const folder = newFolder();
  const options = { schema: appIn(folder, { '@accounts': '' }), data: join(folder, 'data'), env };
  await (await startPatiently({ ...options, accounts: true })).stop();
  await expect(startPatiently(options)).rejects.toThrow('ACCOUNTS_DROPPED');
});

test('in stored data of 0.9.0, whose record does not tell, the credentials of a person show the accounts', async () => {
  const folder = newFolder();
  const [schema, data] = [appIn(folder, {}), join(folder, 'data')];
  const graph = await startPatiently({ schema, data, env, port: 0 });
  await change(graph.as(null), '{ signUp(input: { handle: "bob" }, password: "a long enough phrase") { token } }');
  await graph.stop();
  const withoutAccounts = readNodeSchema({ social: false, functions: '' }, first);
  const findings = await withDatabase(defaultDatabase(data), ({ record, values }) => {
    const { running: digests = [], subject = null, inputs = [], rules } = record.ruleInputs ?? {};
    const ruleInputs = { running: digests, subject, inputs, ...(rules && { rules }) };
    return compareSchema(withoutAccounts, { record: { ...record, ruleInputs }, values });
  });
  expect(findings).toMatchObject([{ code: 'ACCOUNTS_DROPPED', message: expect.stringContaining('Person "bob"') }]);
});

test('two files of functions are refused, and so is the trigger of a renamed type', async () => {
  const folder = newFolder();
  const schema = appIn(folder, { 'Memo @entity': 'Notice @entity @was(name: "Memo")' });
  await expect(startPatiently({ schema, memory: true, env })).rejects.toThrow('rename its function too');
  writeFileSync(join(folder, 'instaface.functions.js'), '');
  await expect(startPatiently({ schema, memory: true, env })).rejects.toThrow('both exist');
});

test('dropping all rules is one refusal, and one line accepts it', async () => {
  const folder = newFolder();
  const types = (rules: string) =>
    `extend schema @noSocial type Person @entity(key: "handle") ${rules} { handle: String! }`;
  const start = (schema: string) => startPatiently({ schema, data: join(folder, 'data') });
  await (await start(types('@subject @access(read: ["self"], write: ["self"])'))).stop();
  const lines = (await start(types('')).then(String, String)).match(/extend schema @open\(.*\)/g);
  expect(lines).toHaveLength(1);
  await (await start(`${types('')} ${lines?.[0]}`)).stop();
});

test('a wider rule of a function names those who can call it', async () => {
  const findingsAfter = async (rule: string) => {
    const flags = { schema: appIn(newFolder(), { '@access(call: [])': rule }) };
    return (await checkCommand({ flags, json: false, data: null, urls: [running.graph?.url ?? ''] })).text;
  };
  expect(await findingsAfter('@access(call: ["everybody"])')).toContain('People who are signed in can now call greet');
  expect(await findingsAfter('@access(call: ["everybody"]) @visitors')).toContain('Visitors can now call greet');
});
