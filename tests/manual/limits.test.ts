// Goal: the limits that the manual states are those of the product. Method: each figure is read from its page, where `#` stands in the tables
// below. Most are tried at the limit and one beyond it. Those that a test near the code tries are compared with the constant that it uses.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeJwt } from 'jose';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { checkMsMax } from '#server/cluster/leader/deletion-checks.ts';
import { checkedEntriesMax } from '#server/graph/deletion/remaining-graph.ts';
import { pinnedBytesMax } from '#server/cluster/read-view/pinned-values.ts';
import { readConfig } from '#server/config/read-config.ts';
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { start, type Graph } from '#server/embedded/start.ts';
import { AccountLimits } from '#server/modules/accounts/account-limits.ts';
import * as documents from '#server/gateway/documents/document-limits.ts';
import * as inputs from '#server/gateway/documents/input-limits.ts';
import { answerBytesMax, errorsMax } from '#server/gateway/execution/program-run.ts';
import { bodyPaceMin } from '#server/gateway/http/public-port.ts';
import { rateLimitsOfModules } from '#server/gateway/clients/rate-limit.ts';
import { newClientCounts } from '#server/gateway/clients/client-counts.ts';
import { pathBounds } from '#server/modules/social/friend-path.ts';
import { changedAccount, type Account } from '#server/modules/accounts/account.ts';
import { functionMsMax } from '#server/functions/time-limit.ts';
import * as stored from '#server/graph/limits.ts';
import { wordCandidatesMax } from '#server/graph/query/word-search.ts';
import { widthMax } from '#server/graph/through-fields.ts';
import { picturePixelsMax } from '#server/modules/files/picture-sizes.ts';
import { defaultFileBytesMax } from '#server/modules/files/file-limits.ts';
import { pictureBytesMax } from '#server/modules/files/stored-files.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';
import { root } from './examples.ts';
import type { Variables } from './machine.ts';

const types = `
  extend type User @subject @access(read: ["everybody"], write: ["self"]) { clubs: [Club!]! @association(type: "in", inverse: "has"), led: [Club!]! @association(type: "leads", inverse: "ledby") }
  type Club @entity @access(read: ["everybody"]) { admin: User @association(type: "ledby", inverse: "leads") }
  type Letter @entity @access(read: ["reader"]) { reader: User @association(type: "readby") }
  type Box @entity @access(read: ["everybody"], where: { beads: { none: { isRed: { eq: true } } } }) {
    beads: [Bead!]! @association(type: "holds", inverse: "heldby")
  }
  type Bead @entity @access(read: ["everybody"]) { isRed: Boolean @index, box: Box @association(type: "heldby", inverse: "holds") }
  type Note @entity @access(read: ["everybody"]) { code: String @unique, words: String @search, batch: Int @index }
  type Grain @entity @access(read: ["everybody"]) { kind: String @index @search }
  type Shelf @entity(plural: "shelves") @access(read: ["everybody"]) {
    a: String @index, b: Int @index, c: Int @index, d: Int @index, e: Int @index
    above: Shelf @association(type: "below", inverse: "above")
  }
  extend type Mutation { run(code: String!, padding: [String!]): [Note!] @access(call: ["everybody"]) }`;
const functions = `
  export const run = ({ code }, graph) => new Function('graph', 'hold', code)(graph, hold) ?? [];
  export async function hold() { console.log('a job has begun'); await new Promise((done) => setTimeout(done, 50_000)); }`;

const folder = testFolder();
const log: string[] = [];
let graph: Graph;

beforeAll(async () => {
  writeFileSync(join(folder, 'instaface.graphql'), types);
  writeFileSync(join(folder, 'instaface.functions.mjs'), functions);
  const env = {
    ...steadyEnv,
    INSTAFACE_ACCOUNTS: '1',
    INSTAFACE_CLUSTER_SECRET: 'a secret of this test alone, of some length',
  };
  graph = await start({
    schema: join(folder, 'instaface.graphql'),
    memory: true,
    port: 0,
    env,
    log: (line) => log.push(line),
  });
});
afterAll(() => graph.stop());

function figureOf(page: string, phrase: string): number {
  const text = readFileSync(join(root, 'docs', 'reference', `${page}.md`), 'utf8').replaceAll(/\s+/g, ' ');
  const pattern = phrase
    .replaceAll(/[|.()*]/g, '\\$&')
    .replace('#', '(\\d+(?:,\\d{3})*)')
    .replaceAll('…', '[^|]*?');
  const [, figure = ''] = new RegExp(pattern).exec(text) ?? expect.fail(`${page}.md does not say: ${phrase}`);
  return Number(figure.replaceAll(',', ''));
}

const times = <Item>(length: number, item: (nth: number) => Item): Item[] =>
  Array.from({ length }, (_, nth) => item(nth));
const letters = (length: number): string => 'abcdefghijklmnopqrstuvwxyz'.repeat(9).slice(0, length);
const logged = (text: string): number => log.filter((line) => line.includes(text)).length;
const run = (code: string, padding?: readonly string[]) =>
  graph.mutate('mutation ($code: String!, $padding: [String!]) { run(code: $code, padding: $padding) { id } }', {
    code,
    padding,
  });

/** Returns the ids. */
async function write(operations: readonly Variables[]): Promise<readonly string[]> {
  const ids: string[] = [];
  const mutation = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  for (let first = 0; first < operations.length; first += 500) {
    const variables = { operations: operations.slice(first, first + 500) };
    ids.push(...(await graph.mutate<{ batch: { ids: string[] } }>(mutation, variables)).batch.ids);
  }
  return ids;
}

/** The `totalCount` of a list; throws if there is none. */
async function countOf(list: string): Promise<number> {
  const { all } = await graph.query<{ all: { totalCount: number | null } }>(`{ all: ${list} { totalCount } }`);
  return all.totalCount ?? expect.fail('no count');
}

async function fillGrains(count: number): Promise<void> {
  await write(times(count - (await countOf('grains')), () => ({ createGrain: { kind: 'rye' } })));
}

async function finds(words: string, text: string): Promise<void> {
  const [id] = await write([{ createNote: { words } }]);
  const found = await countOf(`searchNotes(text: "${text}")`);
  await write([{ deleteNote: { id } }]);
  expect(found, 'not found').toBe(1);
}

/** A mutation with this number of tokens. */
function withTokens(count: number): string {
  const frame =
    'mutation { createEntity ( input : { type : "Note" properties : { a : [ LIST ] } } ) { entity { id } } }';
  const left = count - frame.split(' ').length + 1;
  return frame.replace('LIST', '[[]]'.repeat(Math.floor(left / 4)) + ' 0'.repeat(left % 4));
}

/** The search text has a short word that the note lacks, and longer ones that it has. */
function missesShortestOf(count: number): Promise<void> {
  const words = times(count - 1, (nth) => `word${nth}`).join(' ');
  return expect(finds(words, `${words} no`)).rejects.toThrow('not found');
}

async function readsPathOf(steps: number): Promise<unknown> {
  const text = `type Person @entity(key: "name") @subject @access(read: ["boss${'.boss'.repeat(steps - 1)}"]) {
    name: String!, boss: Person @association(type: "reportsto")
  }`;
  return readDeclarations({ text });
}

async function changesBoxOf(count: number): Promise<void> {
  const [box] = await write([{ createBox: {} }]);
  await write(times(count, () => ({ createBead: { box } })));
  // A query has no such limit.
  expect((await graph.execute(`{ box(id: "${box}") { id } }`, {}, { subject: 'visitor' })).data).toEqual({
    box: { id: box },
  });
  await graph.as('visitor').mutate(`mutation { updateBox(input: { id: "${box}" }) { box { id } } }`);
}

async function checksGrains(count: number): Promise<void> {
  await fillGrains(count);
  await graph.query('{ grains(where: { not: { kind: { eq: "rye" } } }) { nodes { id } } }');
}

function sortsBy(count: number): Promise<number> {
  const [first, ...others] = Array.from(letters(count), (name) => `{ ${name}: ASC }`);
  return countOf(`shelves(orderBy: ${first}, thenBy: [${others.join()}])`);
}

async function signsUpWith(length: number): Promise<void> {
  const password = times(length, (nth) => `k${nth * 7}`)
    .join('')
    .slice(0, length);
  await graph.mutate(
    `mutation { signUp(input: { handle: "p${length}", name: "P" }, password: "${password}") { name } }`,
  );
}

async function hasPageOf(length: number): Promise<void> {
  expect(await graph.query('{ grains { nodes { id } } }'), 'length').toHaveProperty('grains.nodes.length', length);
}

async function deletesNotes(count: number): Promise<void> {
  await write(times(count, () => ({ createNote: { batch: count } })));
  await graph.mutate(`mutation { deleteNotes(input: { where: { batch: { eq: ${count} } } }) { count } }`);
}

async function logsLines(count: number): Promise<void> {
  await run(`for (let i = 0; i < ${count}; i++) console.log('line of ${count}:', i)`);
  // On a busy machine, the function may run again.
  const lines = new Set(log.join('').match(new RegExp(`line of ${count}: \\d+`, 'g')));
  expect(lines.size, 'left out').toBe(count);
}

function attemptsOf(address: 'same' | 'any', name: 'same' | 'any'): (count: number) => void {
  return (count) => {
    const limits = new AccountLimits({
      rateLimit: rateLimitsOfModules(newClientCounts()),
      limits: { signUpsPerHourMax: 0 },
    });
    for (const any of times(count, String))
      limits.countAttempt({ address: { same: '', any }[address], name: { same: '', any }[name] });
  };
}

function addPasskeys(count: number): void {
  let account: Account = changedAccount(null, { password: 'a hash' }, 0);
  for (const id of times(count, String))
    account = changedAccount(account, { newPasskey: { id, publicKey: id, site: 'localhost' } }, 0);
}

function configure(env: Readonly<Record<string, string>>, file = ''): void {
  writeFileSync(join(folder, 'file'), file);
  readConfig({ flags: {}, env: { INSTAFACE_NODE_ID: 'n1', ...env } });
}
const tokens = { INSTAFACE_TOKEN_FILE: join(folder, 'file') };
const jwt = { INSTAFACE_JWT_SECRET_FILE: join(folder, 'file'), INSTAFACE_JWT_ISSUER: 'a', INSTAFACE_JWT_AUDIENCE: 'b' };
const withAccounts = {
  INSTAFACE_ACCOUNTS: '1',
  INSTAFACE_HOST: '0.0.0.0',
  INSTAFACE_PUBLIC_URL: 'https://graph.example',
};

/** The page, the phrase, something that goes up to the figure, and its error beyond it. With -1, the figure is a minimum. */
const tried: readonly (readonly [string, string, (figure: number) => unknown, string, -1?])[] = [
  ['limits', '`User.handle` | #,', (n) => write([{ createStatus: { text: 'x'.repeat(n) } }]), 'must have at most'],
  [
    'limits',
    '# and 64 characters',
    (n) => write([{ createUser: { handle: `long${n}`, name: 'x'.repeat(n) } }]),
    'must have at most',
  ],
  [
    'limits',
    '200 and # characters',
    (n) => write([{ createUser: { handle: 'x'.repeat(n), name: 'X' } }]),
    'must have at most',
  ],
  ['limits', 'a string | # characters', (n) => write([{ createNote: { words: 'x'.repeat(n) } }]), 'must have at most'],
  ['limits', '`@unique` | # characters', (n) => write([{ createNote: { code: 'x'.repeat(n) } }]), '512'],
  ['limits', 'only the # longest words', missesShortestOf, 'resolved'],
  ['queries', 'words have at least # letters', (n) => finds(letters(n), letters(n).slice(-3)), 'not found', -1],
  ['queries', 'and their parts #', (n) => finds(letters(9), letters(9).slice(-n)), 'not found', -1],
  ['queries', 'words of less than #', (n) => finds(letters(n), `${letters(n - 1)}z`), 'not found', -1],
  ['queries', 'or more than # letters', (n) => finds(letters(n), `${letters(n - 1)}a`), 'not found'],
  [
    'limits',
    '`totalCount` is null beyond #',
    (n) => fillGrains(n).then(() => countOf('searchGrains(text: "rye")')),
    'no count',
  ],
  ['limits', 'no index narrows | # entities', checksGrains, 'LIMIT_EXCEEDED'],
  ['limits', 'with `where` changes | #', deletesNotes, 'LIMIT_EXCEEDED'],
  ['limits', '`first`, `last` | …; # if left out', hasPageOf, 'length'],
  [
    'limits',
    'conditions in `where` | #',
    (n) => countOf(`notes(where: { or: [${times(n - 1, (nth) => `{ batch: { eq: ${nth} } }`).join()}] })`),
    '100',
  ],
  [
    'limits',
    'values of `in` | #',
    (n) => countOf(`notes(where: { batch: { in: [${times(n, String).join()}] } })`),
    'at most',
  ],
  [
    'limits',
    '`startsWith`, … | #',
    (n) => countOf(`shelves(where: { a: { startsWith: "${letters(n)}" } })`),
    'at most',
  ],
  ['limits', '`contains` | #', (n) => countOf(`shelves(where: { a: { contains: "${letters(n)}" } })`), 'at most'],
  ['limits', 'orders of a list | #', sortsBy, 'at most'],
  [
    'limits',
    '# associations away',
    (n) => countOf(`shelves(where: ${'{ above: '.repeat(n)}{ a: { eq: "a" } }${' }'.repeat(n)})`),
    'away',
  ],
  ['limits', 'a password | # to', signsUpWith, 'BAD_INPUT', -1],
  ['limits', 'a password | … to #', signsUpWith, 'BAD_INPUT'],
  ['limits', 'lines of a document | #', (n) => graph.mutate(withTokens(n)), 'tokens'],
  ['limits', 'a path of a rule | #', readsPathOf, 'at most'],
  ['limits', 'mutation checks the newest #', changesBoxOf, 'LIMIT_EXCEEDED'],
  ['limits', 'and a result | #', (n) => run(`return Array(${n}).fill(graph.createNote({}))`), 'has failed'],
  ['limits', '# lines of log', logsLines, 'left out'],
  ['limits', 'account from one IP address | # at once, then one every 30 s', attemptsOf('same', 'same'), 'in 30 s'],
  ['limits', 'attempts from one IP address | # at once, then one every 5 s', attemptsOf('same', 'any'), 'in 5 s'],
  ['limits', 'with one account | # at once, then one every 3 s', attemptsOf('any', 'same'), 'in 3 s'],
  ['limits', 'passkeys of an account | #', addPasskeys, 'at most'],
  [
    'accounts',
    'fewer than # characters',
    (n) => configure({ ...withAccounts, INSTAFACE_CLUSTER_SECRET: `0123456789${letters(n - 10)}` }),
    'SECRET',
    -1,
  ],
  ['configuration', 'name of the node: 1 to #', (n) => configure({ INSTAFACE_NODE_ID: letters(n) }), 'allowed'],
  [
    'configuration',
    'all nodes, at least # characters',
    (n) => configure({ INSTAFACE_CLUSTER_SECRET: letters(n) }),
    'SECRET',
    -1,
  ],
  ['configuration', 'a secret of at least # bytes', (n) => configure(jwt, letters(n)), 'SECRET', -1],
  ['configuration', 'A token has at least #', (n) => configure(tokens, `read ${letters(n)}`), 'too short', -1],
  ['configuration', 'name has up to #', (n) => configure(tokens, `read ${letters(20)} ${letters(n)}`), 'name'],
];

test.for(tried)('%s: %s', { timeout: 180_000 }, async ([page, phrase, attempt, error, step = 1]) => {
  const figure = figureOf(page, phrase);
  await attempt(figure);
  const beyond = async (): Promise<unknown> => attempt(figure + step);
  await expect(
    beyond().then(
      () => '',
      ({ code, message }) => `${code} ${message}`,
    ),
  ).resolves.toContain(error);
});

test('a count under rules has no limit, even if the rule has no inverse', async () => {
  const [reader] = await write([{ createUser: { handle: 'reader', name: 'Reader' } }]);
  await write([{ createLetter: { reader } }, ...times(10_001, () => ({ createLetter: {} }))]);
  expect(await graph.as('reader').query('{ lettersAggregate { count } }')).toEqual({ lettersAggregate: { count: 1 } });
});

test.each<[string, string, number]>([
  ['limits', 'width of a document | #', documents.documentFieldsMax],
  ['limits', 'width of a document | …, #, 500;', documents.documentAliasesMax],
  ['limits', '#; 1,000 characters for an alias', documents.documentBreadthMax],
  ['limits', '# characters for an alias', documents.aliasCharactersMax],
  ['limits', 'lines of a document | … and #', documents.documentLinesMax],
  ['limits', 'mutations in a document | #', documents.mutationsPerDocumentMax],
  ['limits', 'values in the variables | #', inputs.inputValuesMax],
  ['limits', 'one value | #', inputs.inputTextLengthMax],
  ['limits', '# members', inputs.objectMembersMax],
  ['limits', 'nested # deep', inputs.inputDepthMax],
  ['limits', 'loaded for it | # MiB', answerBytesMax / 2 ** 20],
  ['limits', 'MiB; # MiB', pinnedBytesMax / 2 ** 20],
  ['limits', 'errors of an answer | #', errorsMax],
  ['limits', '# friends read', pathBounds.friendsMax],
  ['limits', '# people visited', pathBounds.peopleMax],
  ['limits', '# friends of one person', pathBounds.friendsPerPersonMax],
  ['limits', 'a long text | # bytes', stored.longTextBytesMax],
  ['limits', 'those of one entity # bytes', stored.longTextsBytesMax],
  ['limits', 'of a mutation writes | #', stored.effectsPerCommandMax],
  ['limits', 'check of a large deletion | #', stored.checkedDeletionEdgesMax],
  ['limits', '`RESTRICT`; # minutes', checkMsMax / 60_000],
  ['types', 'a list with more than # entries', checkedEntriesMax],
  ['types', 'fit into # MiB when', stored.keptItemsBytesMax / 2 ** 20],
  ['types', 'more than # associations', stored.smallDeletionEdgesMax],
  ['limits', '(files.md) | # MiB', stored.largePictureBytesMax / 2 ** 20],
  ['limits', '# MiB by default; `maxBytes`', defaultFileBytesMax / 2 ** 20],
  ['limits', 'may allow up to # GiB', stored.fileBytesMax / 2 ** 30],
  ['limits', '# megapixels', picturePixelsMax / 1e6],
  ['limits', 'must send # kB', bodyPaceMin.bytes / 1_000],
  ['limits', 'kB every # s', bodyPaceMin.withinMs / 1_000],
  ['files', 'at most # kB', pictureBytesMax / 1_000],
  ['limits', 'together | # properties', stored.propertyNamesMax],
  ['limits', 'properties, and # bytes', stored.propertiesBytesMax],
  ['limits', 'a stored JSON value | #', stored.jsonDepthMax],
  ['limits', 'the name of a property | #', stored.propertyNameCharactersMax],
  ['limits', 'the key of a job | #', stored.jobKeyCharactersMax],
  ['limits', 'an idempotency key | #', stored.idempotencyKeyCharactersMax],
  ['limits', '`first`, `last` | #', stored.listLengthMax],
  ['limits', 'in a `batch` | #', stored.operationsMax],
  ['limits', 'a mutation | # changes', stored.operationsMax],
  ['limits', 'each of several words | #', wordCandidatesMax],
  ['limits', 'friends in `feed` | #', widthMax],
  ['limits', 'one commit together | # ms', functionMsMax],
])('%s: %s is the constant', (page, phrase, constant) => {
  expect(figureOf(page, phrase)).toBe(constant);
});

test('one mutation changes large entities with about so many values', async () => {
  const entities = figureOf('limits', 'one mutation changes | about #') / 5_000;
  const ids: string[] = [];
  const large = { createEntity: { type: 'Note', properties: { values: times(5_000, () => ({})) } } };
  while (ids.length <= entities) ids.push(...(await write([large])));
  const changes = ids.map((id) => ({ updateNote: { id, batch: 1 } }));
  await expect(write(changes)).rejects.toMatchObject({ code: 'TOO_LARGE' });
  await write(changes.slice(2));
});

test('a function reads so many entities of a list', async () => {
  const count = figureOf('limits', 'and a result | #');
  const [admin] = await write([{ createUser: { handle: 'founder', name: 'Founder' } }]);
  await write(times(count + 1, () => ({ createClub: { admin } })));
  // Only beyond the limit: on a busy machine, the function would run out of time before it has read them all.
  await expect(run(`graph.user('${admin}').led.first(${count + 1})`)).rejects.toThrow(`at most ${count} entities`);
});

test('a function takes an input of so many bytes', async () => {
  const padding = (bytes: number) => times(4, () => 'x'.repeat(bytes / 4));
  const bytes = figureOf('limits', 'mutation or job | # bytes');
  await run('', padding(bytes - 64));
  await expect(run('', padding(bytes))).rejects.toMatchObject({ code: 'TOO_LARGE' });
});

test('so many jobs run at the same time', async () => {
  const count = figureOf('limits', 'at the same time, and # of one client');
  await run(`for (let i = 0; i < ${2 * count}; i++) graph.later(hold, {})`);
  await expect.poll(() => logged('a job has begun')).toBeGreaterThanOrEqual(count);
  await run('');
  expect(logged('a job has begun')).toBe(count);
});

test('a token and a renewal are valid so long', async () => {
  const { signUp } = await graph.mutate<{ signUp: Record<'token' | 'renewal', string> }>(
    'mutation { signUp(input: { handle: "ada", name: "Ada" }, password: "correct horse") { token renewal } }',
  );
  const minutesOf = (token: string): number => Math.round(((decodeJwt(token).exp ?? 0) - Date.now() / 1_000) / 60);
  expect(minutesOf(signUp.token)).toBe(figureOf('limits', 'a token is valid | # minutes'));
  expect(minutesOf(signUp.renewal)).toBe(figureOf('limits', 'opening the page | # days') * 24 * 60);
});
