// Goal: a list whose owner and conditions name a unique combination costs the same at any length, and loses no entry.
import { expect, test } from 'vitest';
import { emptyStoredSchema, recordTypes, schemaProperties, storedSchemaOf } from '#server/graph/stored-schema.ts';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

/** A project whose issues are unique by these fields. With `former`, the schema of that project changes. */
async function projectWith(
  kind: string,
  fields = '"project", "owner", "code"',
  former?: { gateway: TestGateway; id: string },
) {
  const served = schemaWith(`
    enum Size { S M L }
    type Project @entity { issues: [Issue!]! @association(type: "has", inverse: "in") }
    type Issue @entity @unique(fields: [${fields}]) {
      code: ${kind} @index
      size: Size
      project: Project @association(type: "in", inverse: "has")
      owner: Project @association(type: "of", inverse: "owns")
    }`);
  const gateway = new TestGateway(served, former?.gateway.node);
  const { node } = gateway;
  const recorded = recordTypes(node.storedSchema() ?? emptyStoredSchema, served.declarations);
  const keys = new Map([...recorded.keys].map(([space, key]) => [space, { ...key, checked: true }]));
  const stored = storedSchemaOf({ properties: schemaProperties({ ...recorded, keys }) });
  node.storedSchema = () => stored;
  node.state.hasIndexes = true;
  const id =
    former?.id ??
    textAt(await gateway.data('mutation { it: createProject(input: {}) { project { id } } }'), 'it', 'project', 'id');
  const add = (code: string) =>
    gateway.data(
      `mutation { createIssue(input: { project: "${id}", owner: "${id}", code: ${code} }) { issue { id } } }`,
    );
  const find = async (filter: string) => {
    const where = `{ code: { ${filter} }, ${fields.includes('owner') ? `owner: { id: { eq: "${id}" } }` : ''} }`;
    const data = await gateway.data(`{ project(id: "${id}") { issues(where: ${where}) { nodes { id } } } }`);
    const { cacheHits, cacheMisses } = node.sessions.at(-1)?.cost() ?? expect.unreachable();
    const queries = node.state.fills.flatMap((fill) => fill.queries).length;
    return { count: JSON.stringify(data).split('"id"').length - 1, lookups: cacheHits + cacheMisses, queries };
  };
  return { gateway, id, add, find };
}

test.each([
  ['Int', '-7', '7', '"project", "code"'],
  ['Float', '0.5', '0'],
  ['Boolean', 'false', 'true'],
  ['Size', 'M', 'L'],
  ['String', `"${'Säge'.normalize('NFD')}"`, '"Säge"'],
  ['DateTime', '"2027-05-01T14:00:00+02:00"', '"2027-05-01T14:00:00Z"'],
])('a key with a part of the type %s finds the entry', async (kind, code, other, fields?: string) => {
  const { add, find } = await projectWith(kind, fields);
  await add(code);
  const { lookups } = await find(`eq: ${code}`);
  for (let nth = 0; nth < 40; nth++) await add('null');
  expect(await find(`eq: ${code}`)).toEqual({ count: 1, lookups, queries: 0 });
  expect(await find(`eq: ${other}`)).toMatchObject({ count: 0, queries: 0 });
});

test('conditions that name no single key find all their entries', async () => {
  const { add, find } = await projectWith('String');
  const long = `"${'a'.repeat(60)}"`;
  for (const code of ['null', 'null', '"a"', '"b"', long]) await add(code);
  const counts = { 'eq: null': 2, 'in: ["a", "b"]': 2, 'in: []': 0, 'gte: "a"': 3, [`eq: ${long}`]: 1 };
  for (const [filter, count] of Object.entries(counts)) expect(await find(filter)).toMatchObject({ count });
});

test.each([
  ['String', '"06"', 'Int', '6'],
  ['Int', '6', 'String', '"6"'],
])('the former %s %s is found as the %s %s', async (formerKind, stored, kind, code) => {
  const former = await projectWith(formerKind, '"project", "code"');
  await former.add(stored);
  const { find } = await projectWith(kind, '"project", "code"', former);
  expect(await find(`eq: ${code}`)).toMatchObject({ count: 1 });
});
