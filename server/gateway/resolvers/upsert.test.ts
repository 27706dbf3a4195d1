// Goal: one mutation creates an entity, or changes the one that has its key, and never more than the client may. Method: a tool library over a node in memory.
import { beforeEach, describe, expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const types = `
extend type User @subject @access(read: ["everybody"])
type Tool @entity(key: "name") @access(read: ["owner", "helpers"], create: ["owner"], update: ["owner"]) {
  name: String!
  price: Int @constraint(min: 0) @default(value: 1)
  secret: String @unique @access(read: ["owner"])
  owner: User @association(type: "keptby", inverse: "keeps")
  helpers: [User!]! @association(type: "helpedby", inverse: "helps") @access(add: ["owner"], remove: ["owner"])
  twin: Tool @association(type: "twin", inverse: "twin")
}
type Visit @entity @access(read: ["everybody"]) { at: Int, badge: String @unique, phone: String @unique }`;
const served = schemaWith(types);

let gateway: TestGateway;
let ada: string;
let bob: string;
beforeEach(async () => {
  gateway = new TestGateway(served);
  [ada, bob] = [await gateway.user('ada'), await gateway.user('bob')];
});

type Shown = {
  readonly id: string;
  readonly version: number;
};
const shown = 'tool { id name price owner { handle } helpers { nodes { handle } } } commit { replayed }';
const upsert = `mutation ($input: CreateToolInput!) { upsertTool(input: $input) { ${shown} } }`;
async function put(input: object): Promise<Shown> {
  const data = await gateway.data(upsert, { input });
  return (data['upsertTool'] as { tool: Shown }).tool;
}

test('creates an entity, then changes only what is given', async () => {
  const created = await put({ name: 'Säge', price: 5, owner: ada, helpers: [bob] });
  expect(created).toMatchObject({ price: 5, owner: { handle: 'ada' } });
  // The ä comes as two characters, as in the file names of macOS.
  const changed = await put({ name: 'Säge'.normalize('NFD'), helpers: [ada] });
  expect(changed).toEqual({ ...created, helpers: { nodes: [{ handle: 'ada' }, { handle: 'bob' }] } });
  expect(await put({ name: 'Säge', price: null, owner: null })).toMatchObject({
    id: created.id,
    price: 1,
    owner: null,
  });
  expect(await put({ name: 'säge' })).not.toMatchObject({ id: created.id });
});

test('takes effect once for each key, and obeys the constraints', async () => {
  const input = { name: 'Saw', price: 5, idempotencyKey: 'k' };
  const answer = async () => (await gateway.data(upsert, { input }))['upsertTool'];
  expect(await answer()).toMatchObject({ tool: { price: 5 }, commit: { replayed: false } });
  await put({ name: 'Saw', price: 6 });
  expect(await answer()).toMatchObject({ tool: { price: 6 }, commit: { replayed: true } });
  expect(await gateway.errors(upsert, { input: { name: 'Saw', price: -1 } })).toEqual(['BAD_INPUT upsertTool']);
});

test('finds entities without a key by the first unique value that is given', async () => {
  const visit = async (input: string) =>
    gateway.data(`mutation { upsertVisit(input: { ${input} }) { visit { at badge phone } } }`);
  await visit('at: 1, badge: "a", phone: "1"');
  expect(await visit('at: 2, phone: "1"')).toEqual({ upsertVisit: { visit: { at: 2, badge: 'a', phone: '1' } } });
  expect(await gateway.errors('mutation { upsertVisit(input: { at: 3 }) { commit { term } } }')).toEqual([
    'BAD_INPUT upsertVisit',
  ]);
});

describe('in a batch', () => {
  const batch = (operations: string): string => `mutation { batch(input: { operations: [${operations}] }) { ids } }`;

  test('others refer to it, whether it creates or changes', async () => {
    const { id } = await put({ name: 'Saw' });
    const data = await gateway.data(
      batch(`{ upsertTool: { name: "Saw", price: 2 } } { upsertTool: { name: "Axe", twin: "#0" } }
        { upsertTool: { name: "Axe", price: 3 } } { updateTool: { id: "#2", owner: "${ada}" } }`),
    );
    const [saw, axe, again, updated] = (data['batch'] as { ids: readonly unknown[] }).ids;
    expect([saw, again, updated]).toEqual([id, axe, null]);
    const { tools } = await gateway.data('{ tools { nodes { name price owner { handle } twin { name } } } }');
    expect(tools).toEqual({
      nodes: [
        { name: 'Axe', price: 3, owner: { handle: 'ada' }, twin: { name: 'Saw' } },
        { name: 'Saw', price: 2, owner: null, twin: { name: 'Axe' } },
      ],
    });
  });

  test('it is refused where it would be the other end of itself, or comes after a deletion', async () => {
    const { id } = await put({ name: 'Saw' });
    expect(await gateway.errors(batch(`{ upsertTool: { name: "Saw", twin: "${id}" } }`))).toEqual(['BAD_INPUT batch']);
    const { errors } = await gateway.execute(
      batch(`{ deleteTool: { id: "${id}" } } { upsertTool: { name: "Saw", price: 2 } }`),
    );
    expect(errors?.[0]?.message).toMatch(/Tool: put it before operation 0, which changes or removes a Tool's key/);
  });
});

describe('under rules', () => {
  const codes = async (subject: string, input: object): Promise<unknown> => {
    gateway.subject = subject;
    const { errors } = await gateway.execute(upsert, { input });
    gateway.subject = undefined;
    return errors?.map(({ extensions, message }) => `${String(extensions['code'])}: ${message}`);
  };

  test('a change needs the right to change, and a creation the right to create', async () => {
    expect(await codes('ada', { name: 'Saw', owner: ada, helpers: [bob] })).toBeUndefined();
    expect(await codes('ada', { name: 'Saw', price: 7 })).toBeUndefined();
    expect(await codes('bob', { name: 'Saw', price: 8 })).toEqual([expect.stringMatching(/^FORBIDDEN: .*change/)]);
    expect(await codes('bob', { name: 'Axe', owner: ada })).toEqual([expect.stringMatching(/^FORBIDDEN: .*create/)]);
    expect(await put({ name: 'Saw' })).toMatchObject({ price: 7, owner: { handle: 'ada' } });
  });

  test('what is already so needs no right', async () => {
    const input = { name: 'Saw', price: 7, owner: ada, helpers: [bob] };
    await put(input);
    expect(await codes('bob', input)).toBeUndefined();
    for (const change of [{ price: null }, { owner: bob }, { owner: null }, { helpers: [ada] }])
      expect(await codes('bob', { ...input, ...change })).toEqual([expect.stringMatching(/^FORBIDDEN/)]);
  });

  test('a right guess of a hidden value is refused like a wrong one', async () => {
    const twin = await put({ name: 'Axe', owner: ada });
    await put({ name: 'Saw', secret: 'x', helpers: [bob], twin: twin.id });
    await put({ name: 'Awl', helpers: [bob] });
    const guess = async (input: object) => String(await codes('bob', input)).replace(/Tool \S+/g, 'Tool');
    for (const input of [{ secret: 'x' }, { secret: null }, { twin: twin.id }]) {
      expect(await guess({ name: 'Saw', ...input })).toMatch(/^(FORBIDDEN|NOT_FOUND)/);
      expect(await guess({ name: 'Saw', ...input })).toBe(await guess({ name: 'Awl', ...input }));
    }
    // The null of a hidden association changes nothing, as that of a missing one.
    for (const name of ['Saw', 'Awl']) expect(await codes('bob', { name, twin: null })).toBeUndefined();
    expect(await guess({ name: 'Axe' })).toMatch(/^CONFLICT/);
  });

  test('it restores what an earlier operation of its batch has changed', async () => {
    const { id } = await put({ name: 'Saw', price: 7, owner: ada, helpers: [bob] });
    gateway.subject = 'ada';
    await gateway.data(`mutation { batch(input: { operations: [
      { updateTool: { id: "${id}", price: 8, helpers: { disconnect: ["${bob}"] } } }
      { upsertTool: { name: "Saw", price: 7, helpers: ["${bob}"] } }] }) { ids } }`);
    expect(await put({ name: 'Saw' })).toMatchObject({ price: 7, helpers: { nodes: [{ handle: 'bob' }] } });
  });

  test('of a hidden entity, it tells what a creation tells', async () => {
    await put({ name: 'Saw', owner: ada, secret: 'x' });
    expect(await codes('bob', { name: 'Saw' })).toEqual(['CONFLICT: another Tool already has the name "Saw"']);
    expect(await codes('bob', { name: 'Axe', owner: bob, secret: 'x' })).toEqual([
      'CONFLICT: another Tool already has the secret "x"',
    ]);
  });
});

test('finds an entity by a key that `@was` has renamed', async () => {
  gateway = new TestGateway(
    schemaWith('type Tool @entity(key: "title") { title: String! @was(name: "name"), price: Int }'),
  );
  for (const price of [1, 2])
    await gateway.data(`mutation { upsertTool(input: { title: "Saw", price: ${price} }) { __typename } }`);
  expect(await gateway.data('{ tools { nodes { price } } }')).toEqual({ tools: { nodes: [{ price: 2 }] } });
});

test('types without a unique property have no such mutation', () => {
  const fields = served.schema.getMutationType()?.getFields() ?? {};
  expect([textAt(fields['upsertTool'] as never, 'name'), fields['upsertStatus']]).toEqual(['upsertTool', undefined]);
});
