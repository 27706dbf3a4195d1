// Goal: a rule repeats a step up to its bound, fails closed beyond it, and no write makes a chain that it cannot follow.
// Method: a node in this process. Chains that are too long are stored before the rule repeats their step.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { appWith } from '#tests/functions/app-with-functions.ts';
import { importFile } from '#server/import-export/transfer/import-file.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { startWithRules } from './graph-with-rules.ts';

type Started = Awaited<ReturnType<typeof startWithRules>>;

const clubWith = (rules: string) => `
  type Club @entity ${rules} {
    isActive: Boolean! @default(value: true) @index
    parent: Club
    children: [Club!]! @association(of: "parent")
    partners: [Club!]!
    admins: [Person!]!
    banned: [Person!]!
  }`;
const granted = '@access(read: ["admins", "parent+.admins"])';
const tooLong = { code: 'CONFLICT', reason: 'CHAIN_TOO_LONG', field: 'parent' };
const cycle = { code: 'CONFLICT', reason: 'CYCLE', field: 'parent' };

/** A club, and so many below it, each in the one before. */
function chain({ write }: Started, steps: number, root: object = {}): Promise<readonly string[]> {
  const below = Array.from({ length: steps }, (_, above) => ({ createClub: { parent: `#${above}` } }));
  return write({ createClub: root }, ...below);
}

const move = (id: string | undefined, parent: string | undefined | null) => ({ updateClub: { id, parent } });

/** The positions of the clubs that a person reads. The list, the count and the look-ups must agree. */
async function seenBy({ graph }: Started, name: string | null, ids: readonly string[]): Promise<readonly number[]> {
  const lookUps = ids.map((id, nth) => `c${nth}: club(id: "${id}") { id }`).join(' ');
  const single = await graph.as(name).query<Record<string, unknown>>(`{ ${lookUps} }`);
  const seen = [...ids.keys()].filter((nth) => single[`c${nth}`] !== null);
  expect(await graph.as(name).query('{ clubs(first: 100) { totalCount nodes { id } } }')).toEqual({
    clubs: { totalCount: seen.length, nodes: seen.toReversed().map((nth) => ({ id: ids[nth] })) },
  });
  return seen;
}

const upTo = (last: number) => Array.from({ length: last + 1 }, (_, nth) => nth);

/** Clubs 0 to 11 are one chain, and 12 and 13 a cycle. Ada is an admin of 0, and Bob is banned there. */
async function startOnStoredChains(rules: string, env = {}) {
  const data = testFolder();
  const first = await startWithRules(clubWith(''), { data, env });
  const [ada, bob] = await first.people('ada', 'bob');
  const ids = [...(await chain(first, 11, { admins: [ada], banned: [bob] })), ...(await chain(first, 1))];
  await first.write(move(ids[12], ids[13]));
  await first.graph.stop();
  return { ids, started: await startWithRules(clubWith(rules), { data, env }) };
}

describe.each([
  ['in memory', {}],
  ['in the database', sqlOnly],
])('with the indexes %s', (_where, env) => {
  test('a grant ends after 8 steps', async () => {
    const { started, ids } = await startOnStoredChains(granted, env);
    expect(await seenBy(started, 'ada', ids)).toEqual(upTo(8));
  });

  test.each([
    '@access(read: ["everybody"]) @deny(read: ["parent+.banned"])',
    '@access(read: ["everybody"]) @right(name: "out", who: ["parent+.banned"]) @deny(read: ["may(out)"])',
    '@access(read: ["everybody"]) @right(name: "out", who: ["banned"]) @deny(read: ["may(out, parent+)"])',
  ])('%s holds for everybody beyond 8 steps and in a cycle', async (rules) => {
    const { started, ids } = await startOnStoredChains(rules, env);
    expect(await seenBy(started, 'bob', ids)).toEqual([0]);
    expect(await seenBy(started, 'ada', ids)).toEqual(upTo(8));
    expect(await seenBy(started, null, ids)).toEqual(upTo(8));
  });

  test('the condition of a repeated step holds for each club on the way', async () => {
    const started = await startWithRules(clubWith('@access(read: ["parent+(isActive: true).admins"])'), { env });
    const ids = await chain(started, 4, { admins: await started.people('ada') });
    await started.write({ updateClub: { id: ids[2], isActive: false } });
    expect(await seenBy(started, 'ada', ids)).toEqual([1, 2]);
  });

  test('an inherited denial limits only the grant at the same club', async () => {
    const post = 'type Post @entity @access(read: ["mayRead(club.parent+)"]) { club: Club }';
    const types = clubWith('@access(read: ["admins"]) @deny(read: ["banned"])') + post;
    const { graph, people, write } = await startWithRules(types, { env });
    const [ada, bob] = await people('ada', 'bob');
    await write(
      { createClub: { admins: [ada, bob], banned: [bob] } },
      { createClub: { parent: '#0', banned: [ada] } },
      { createClub: { parent: '#1' } },
      { createPost: { club: '#2' } },
    );
    expect(await graph.as('ada').query('{ posts { totalCount } }')).toEqual({ posts: { totalCount: 1 } });
    expect(await graph.as('bob').query('{ posts { totalCount } }')).toEqual({ posts: { totalCount: 0 } });
  });
});

test('a live query follows a change far above its clubs', async () => {
  const started = await startWithRules(clubWith(granted));
  const ids = await chain(started, 8, { admins: await started.people('ada') });
  const live = started.graph.as('ada').live('{ clubs { totalCount } }')[Symbol.asyncIterator]();
  expect((await live.next()).value).toEqual({ clubs: { totalCount: 9 } });
  await started.write(move(ids[2], null));
  expect((await live.next()).value).toEqual({ clubs: { totalCount: 2 } });
  await live.return?.();
});

test('why names the way to the person, and the end of the bound', async () => {
  const { started, ids } = await startOnStoredChains(`${granted} @deny(read: ["parent+.banned"])`);
  const why = async (nth: number) =>
    (await started.graph.why({ subject: 'ada', right: 'read', id: ids[nth] ?? '' })).text;
  expect(await why(2)).toMatch(/parent leads to .*\n *parent leads to .*\n *admins leads to Person "ada"/);
  expect(await why(9)).toContain('parent goes on beyond 8 steps');
});

describe.each(['parent', 'children'])('a rule that repeats %s', (step) => {
  const types = clubWith(`@access(read: ["${step}+.admins"])`);

  test('lets no write make a chain of 9 steps', async () => {
    const started = await startWithRules(types);
    const { write } = started;
    await expect(chain(started, 9)).rejects.toMatchObject(tooLong);
    const [long, short] = [await chain(started, 8), await chain(started, 3)];
    await expect(write({ createClub: { parent: long[8] } })).rejects.toMatchObject(tooLong);
    await expect(write({ createClub: { children: [long[0]] } })).rejects.toMatchObject(tooLong);
    await expect(write(move(short[0], long[5]))).rejects.toMatchObject(tooLong);
    await write(move(short[0], long[4]));
    // Only the end of a batch counts.
    await write(move(short[0], long[5]), move(short[3], null));
    await expect(write(move(short[0], long[4]), move(short[3], long[8]))).rejects.toMatchObject(tooLong);
  });

  test('lets no write close a cycle', async () => {
    const started = await startWithRules(types);
    const ids = await chain(started, 8);
    for (const below of [0, 1, 8]) await expect(started.write(move(ids[0], ids[below]))).rejects.toMatchObject(cycle);
    await expect(started.write(move(ids[3], ids[5]))).rejects.toMatchObject(cycle);
    await started.write(move(ids[0], ids[1]), move(ids[1], null), move(ids[2], ids[1]));
  });
});

test('the longest of several ways through lists counts', async () => {
  const { write } = await startWithRules(clubWith('@access(read: ["partners+.admins"])'));
  const further = Array.from({ length: 8 }, (_, nth) => ({
    createClub: { partners: [...new Set([`#${nth}`, '#0'])] },
  }));
  const ids = await write({ createClub: {} }, ...further);
  const refused = { ...tooLong, field: 'partners' };
  await expect(write({ createClub: { partners: [ids[8]] } })).rejects.toMatchObject(refused);
  const last = { updateClub: { id: ids[0], partners: { connect: ['#0'] } } };
  await expect(write({ createClub: {} }, last)).rejects.toMatchObject(refused);
  await write({ createClub: { partners: [ids[7], ids[0]] } });
});

test('stored chains that are too long can be changed, moved up and cut, but not made longer', async () => {
  const { started, ids } = await startOnStoredChains('@access(read: ["everybody"]) @deny(read: ["parent+.banned"])', {
    INSTAFACE_PRELOAD_PERCENT: '0',
  });
  const { write } = started;
  await write({ updateClub: { id: ids[11], isActive: false, parent: ids[10] } });
  await expect(write({ createClub: { parent: ids[11] } })).rejects.toMatchObject(tooLong);
  await expect(write({ createClub: { parent: ids[12] } })).rejects.toMatchObject(tooLong);
  await expect(write(move(ids[0], ids[13]))).rejects.toMatchObject(tooLong);
  await write(move(ids[2], ids[0]));
  expect(await seenBy(started, 'ada', ids)).toEqual(upTo(9));
  await write(move(ids[9], null), move(ids[12], ids[0]));
  expect(await seenBy(started, 'ada', ids)).toEqual(upTo(13));
});

test('functions, triggers and imports make no such chain either', async () => {
  const types = `
    type Person @entity(key: "name") @subject { name: String! }
    type Club @entity(key: "name") @access(read: ["parent+.admins"]) { name: String!, parent: Club, admins: [Person!]! }
    type Loop @entity { club: Club! }
    extend type Mutation { loop(club: ID!): Boolean @access(call: ["everybody"]) }`;
  const functions = `
    export const loop = ({ club }, graph) => void graph.updateClub({ id: club, parent: club });
    export const Loop = ({ club }, _, { operator }) => void operator.updateClub({ id: club, parent: club });`;
  const { folder, graph } = await appWith(types, functions, { memory: true, social: false, port: 0 });
  const { createClub } = await graph.mutate<{ createClub: { club: { id: string } } }>(
    'mutation { createClub(input: { name: "c0" }) { club { id } } }',
  );
  const club = `club: "${createClub.club.id}"`;
  await expect(graph.mutate(`mutation { loop(${club}) }`)).rejects.toMatchObject(cycle);
  await expect(graph.mutate(`mutation { createLoop(input: { ${club} }) { __typename } }`)).rejects.toMatchObject(cycle);
  const file = join(folder, 'clubs.csv');
  writeFileSync(file, ['name,parent', ...upTo(8).map((above) => `c${above + 1},c${above}`), ''].join('\n'));
  await expect(importFile({ file, type: 'Club', urls: [graph.url], onProgress: () => undefined })).rejects.toThrow(
    /line 10.*parent would make a chain of more than 8 steps/,
  );
});

test('a person whose right ends at the bound learns that the chain is too long, also in a function', async () => {
  const types = `
    extend schema @strict
    type Person @entity(key: "name") @subject @access(read: ["everybody"]) { name: String! }
    type Club @entity @access(read: ["everybody"], create: ["parent+.admins"]) { parent: Club, admins: [Person!]! }
    extend type Mutation { found(parent: ID!): Boolean @access(call: ["signedIn"]) }`;
  const functions = 'export const found = ({ parent }, graph) => void graph.createClub({ parent });';
  const { graph } = await appWith(types, functions, { memory: true, social: false });
  const below = upTo(7).map((above) => ({ createClub: { parent: `#${above + 1}` } }));
  const { batch } = await graph.mutate<{ batch: { ids: string[] } }>(
    'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }',
    { operations: [{ createPerson: { name: 'ada' } }, { createClub: { admins: ['#0'] } }, ...below] },
  );
  const [last, deepest] = batch.ids.slice(-2).map((id) => `parent: "${id}"`);
  const ada = graph.as('ada');
  await ada.mutate(`mutation { found(${last}) }`);
  for (const field of [`found(${deepest})`, `createClub(input: { ${deepest} }) { __typename }`])
    await expect(ada.mutate(`mutation { ${field} }`)).rejects.toMatchObject(tooLong);
});
