// Goal: a unique combination finds an entity as a key does, in queries and upserts, and tells nothing that is hidden. Method: votes and issues over a node in memory.
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { emptyStoredSchema, recordTypes } from '#server/graph/stored-schema.ts';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const served = schemaWith(`
extend type User @subject @access(read: ["everybody"])
enum Round { FIRST SECOND }
type Poll @entity @access(read: ["everybody"], create: ["everybody"]) { title: String }
type Vote @entity @unique(fields: ["voter", "poll", "round"]) @access(read: ["everybody"], create: ["voter"], update: ["voter"]) {
  points: Int
  round: Round! @default(value: FIRST)
  poll: Poll! @association(type: "in", inverse: "votes")
  voter: User! @association(type: "castby", inverse: "cast") @access(read: ["voter"])
}
type Issue @entity @unique(fields: ["poll", "number"]) @unique(fields: ["title", "due"])
  @access(read: ["everybody"], where: { isOpen: { eq: true } }) @access(read: ["owner"], create: ["owner"], update: ["owner"]) {
  slug: String @unique
  number: Int
  isOpen: Boolean @index
  title: String
  due: DateTime @default(value: "2030-01-01T00:00:00Z") @access(read: ["owner"])
  poll: Poll @association(type: "about", inverse: "issues")
  owner: User @association(type: "raisedby", inverse: "raised")
}`);

let gateway: TestGateway;
let ada: string;
let bob: string;
let poll: string;
beforeEach(async () => {
  gateway = new TestGateway(served);
  [ada, bob] = [await gateway.user('ada'), await gateway.user('bob')];
  poll = textAt(await gateway.data('mutation { createPoll(input: {}) { poll { id } } }'), 'createPoll', 'poll', 'id');
});

/** The data of the field, or its error. */
async function ask(document: string, subject?: string): Promise<unknown> {
  gateway.subject = subject;
  const { data, errors: [error] = [] } = await gateway.execute(document);
  gateway.subject = undefined;
  return error ? `${String(error.extensions['code'])}: ${error.message}` : Object.values(data ?? {})[0];
}
const vote = (fields: string, subject?: string) =>
  ask(`mutation { upsertVote(input: { poll: "${poll}", ${fields} }) { vote { id points } } }`, subject);
const issue = (fields: string, subject?: string) =>
  ask(`mutation { upsertIssue(input: { ${fields} }) { issue { number } } }`, subject);
const batch = (operations: string, subject?: string) =>
  ask(`mutation { batch(input: { operations: [${operations}] }) { ids } }`, subject);

describe('a query', () => {
  const find = (by: string, subject?: string) => ask(`{ issue(${by}) { number } }`, subject);

  test('finds an entity by each combination, however its values are written', async () => {
    await issue(`poll: "${poll}", number: 7, title: "Säge", due: "2027-05-01T12:00:00Z"`);
    expect(await find(`number: 7, poll: "${poll}", slug: null`)).toEqual({ number: 7 });
    expect(await find(`title: "${'Säge'.normalize('NFD')}", due: "2027-05-01T14:00:00+02:00"`)).toEqual({ number: 7 });
    expect(await find(`number: 8, poll: "${poll}"`)).toBeNull();
  });

  test('takes exactly one way to find it', async () => {
    const message = 'BAD_INPUT: give either an id or a slug or a poll and number or a title and due';
    for (const by of ['number: 7', 'slug: "a", number: 7', `poll: "${poll}", number: 7, title: "a"`, 'id: null'])
      expect(await find(by)).toBe(message);
    expect(await find(`poll: "${ada}", number: 7`)).toMatch(/^BAD_INPUT: poll must be the id of a Poll/);
  });

  test('does not claim that there is none while the keys are built', async () => {
    const keys = new Map([['Issue', { property: null, change: null, checked: true, conflicts: [] }]]);
    const stored = recordTypes({ ...emptyStoredSchema, keys }, served.declarations);
    vi.spyOn(gateway.node, 'storedSchema').mockReturnValue(stored);
    await issue(`poll: "${poll}", number: 1, owner: "${ada}"`);
    expect(await find(`poll: "${poll}", number: 1`, 'ada')).toEqual({ number: 1 });
    for (const number of [1, 2])
      expect(await find(`poll: "${poll}", number: ${number}`, 'bob')).toMatch(/^DATABASE_BEHIND/);
  });

  test('answers a hidden entity, property or association like a missing one', async () => {
    await issue(`poll: "${poll}", number: 1, owner: "${ada}"`);
    await issue(`poll: "${poll}", number: 2, owner: "${ada}", isOpen: true, title: "a"`);
    await vote(`voter: "${ada}", points: 1`);
    const all = async (subject: string) => [
      await find(`poll: "${poll}", number: 1`, subject),
      await find(`poll: "${poll}", number: 2`, subject),
      await find('title: "a", due: "2030-01-01T00:00:00Z"', subject),
      await ask(`{ vote(poll: "${poll}", voter: "${ada}", round: FIRST) { points } }`, subject),
    ];
    expect(await all('ada')).toEqual([{ number: 1 }, { number: 2 }, { number: 2 }, { points: 1 }]);
    expect(await all('bob')).toEqual([null, { number: 2 }, null, null]);
  });
});

describe('an upsert', () => {
  test('creates a vote, and then changes it. A default counts as a value', async () => {
    const id = textAt((await vote(`voter: "${ada}", points: 1`, 'ada')) as never, 'vote', 'id');
    expect(await vote(`voter: "${ada}", points: 2, round: FIRST`, 'ada')).toEqual({ vote: { id, points: 2 } });
    for (const other of [`voter: "${ada}", round: SECOND`, `voter: "${bob}"`])
      expect(await vote(other)).toMatchObject({ vote: { points: null } });
  });

  test('takes effect once for each idempotency key', async () => {
    await vote(`voter: "${ada}", points: 1, idempotencyKey: "k"`);
    await vote(`voter: "${ada}", points: 2`);
    expect(await vote(`voter: "${ada}", points: 1, idempotencyKey: "k"`)).toMatchObject({ vote: { points: 2 } });
  });

  test('uses a unique property first, and needs a whole combination otherwise', async () => {
    await issue(`slug: "a", poll: "${poll}", number: 1`);
    expect(await issue(`slug: "b", poll: "${poll}", number: 1`)).toMatch(/^CONFLICT/);
    expect(await issue('number: 1, poll: null')).toMatch(/^BAD_INPUT: .* give a slug or a poll and number or/);
  });

  test('does not tell whether somebody else has voted', async () => {
    const before = await vote(`voter: "${ada}", points: 1`, 'bob');
    await vote(`voter: "${ada}", points: 1`);
    expect(before).toMatch(/^FORBIDDEN/);
    expect(await vote(`voter: "${ada}", points: 1`, 'bob')).toBe(before);
  });

  test('is a creation if the entity or a property of the combination is hidden', async () => {
    await issue(`poll: "${poll}", number: 1, owner: "${ada}"`);
    await issue(`owner: "${ada}", isOpen: true, title: "a"`);
    for (const parts of [`poll: "${poll}", number: 1`, 'title: "a"']) {
      expect(await issue(parts, 'bob')).toMatch(/^FORBIDDEN: you may not create/);
      expect(await issue(`${parts}, owner: "${bob}"`, 'bob')).toMatch(/^CONFLICT: another Issue already has the same/);
    }
  });

  test('finds what earlier operations of its batch create', async () => {
    const parts = `poll: "#0", voter: "${ada}"`;
    const operations = `{ createPoll: {} } { createVote: { ${parts} } } { upsertVote: { ${parts}, points: 2 } }
      { upsertVote: { ${parts}, round: SECOND } } { upsertVote: { ${parts}, round: SECOND, points: 3 } }`;
    const { ids } = (await batch(operations, 'ada')) as { ids: readonly string[] };
    expect([ids[2], ids[4]]).toEqual([ids[1], ids[3]]);
    expect(await ask('{ votes { nodes { points } } }')).toEqual({ nodes: [{ points: 3 }, { points: 2 }] });
  });

  test('follows an earlier upsert that frees the combination, and is refused after other such changes', async () => {
    await issue(`slug: "a", poll: "${poll}", number: 1`);
    const upsert = `{ upsertIssue: { poll: "${poll}", number: 1 } }`;
    const { ids } = (await batch(`{ upsertIssue: { slug: "a", number: 2 } } ${upsert}`)) as { ids: readonly string[] };
    expect(await ask('{ issues { nodes { number } } }')).toEqual({ nodes: [{ number: 1 }, { number: 2 }] });
    const id = `id: "${ids[1]}"`;
    for (const earlier of [
      `deleteIssue: { ${id} }`,
      `updateIssue: { ${id}, number: 3 }`,
      `updateIssue: { ${id}, poll: null }`,
    ])
      expect(await batch(`{ ${earlier} } ${upsert}`)).toMatch(/^BAD_INPUT: .*put it before operation/);
  });
});

test('finds an entity whose type, parts and values `@was` has renamed', async () => {
  gateway = new TestGateway(
    schemaWith(`enum Kind { UP @was(name: "PLUS") }
      type Mark @entity @was(name: "Vote") @unique(fields: ["kind", "by"]) {
        points: Int
        kind: Kind @was(name: "sort")
        by: User @association(type: "by", inverse: "marks")
      }`),
  );
  const parts = `kind: UP, by: "${await gateway.user('ada')}"`;
  for (const points of [1, 2])
    await ask(`mutation { upsertMark(input: { ${parts}, points: ${points} }) { __typename } }`);
  expect(await ask(`{ mark(${parts}) { points } }`)).toEqual({ points: 2 });
});
