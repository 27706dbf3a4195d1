// Goal: reads follow the cluster's record of its schemas. Method: a node in memory, whose record the test sets.
import { expect, test } from 'vitest';
import { backfillsOf, emptyStoredSchema, recordTypes } from '#server/graph/stored-schema.ts';
import { schemaWith, TestGateway } from '../testing/test-gateway.ts';

const recordOf = (types: string) => recordTypes(emptyStoredSchema, schemaWith(types).declarations);

test('a removed property is hidden also if no rule is left, and from an answer that was cached', async () => {
  const gateway = new TestGateway();
  await gateway.data(
    'mutation { createUser(input: { handle: "ada", name: "Ada", properties: { phone: "555" } }) { user { id } } }',
  );
  gateway.subject = null;
  const read = async () => JSON.stringify(await gateway.data('{ user(handle: "ada") { properties } }'));
  for (let time = 0; time < 3; time++) expect(await read()).toContain('555');
  const stored = recordOf('extend type User { phone: String @access(read: []) }');
  gateway.node.storedSchema = () => stored;
  expect(await read()).not.toContain('555');
});

test('only operators read the graph while the record cannot be read', async () => {
  const gateway = new TestGateway();
  gateway.node.storedSchema = () => null;
  const query = '{ user(handle: "ada") { properties } }';
  expect(await gateway.errors(query)).toEqual([]);
  gateway.subject = null;
  expect(await gateway.errors(query)).toEqual(['DATABASE_UNAVAILABLE user']);
});

test.each([
  '@deny(read: ["blockers"])',
  '@deny(read: ["everybody"], where: { blockers: { some: {} } })',
  '@access(read: ["everybody"], where: { blockers: { none: {} } })',
])('%s allows nobody until a later inverse is backfilled', async (rule) => {
  const served = schemaWith(`extend type User @subject @access(read: ["everybody"]) {
    city: String ${rule}
    alone: [User!]! @through(paths: ["self"]) ${rule}
    blockers: [User!]! @association(type: "blockedby", inverse: "blocks") }`);
  const gateway = new TestGateway(served);
  await gateway.data('mutation { createUser(input: { handle: "ada", name: "Ada", city: "Graz" }) { user { id } } }');
  gateway.subject = 'ada';
  const stored = recordOf('extend type User { blocked: [User!]! @association(type: "blocks") }');
  const query = '{ user(handle: "ada") { city alone { nodes { name } } } }';
  gateway.node.storedSchema = () => stored;
  expect(await gateway.data(query)).toEqual({ user: { city: null, alone: { nodes: [] } } });
  const computed = new Map(backfillsOf(served.declarations, stored).map(({ key }) => [key, 'done' as const]));
  gateway.node.storedSchema = () => ({ ...stored, computed });
  expect(await gateway.data(query)).toEqual({ user: { city: 'Graz', alone: { nodes: [{ name: 'Ada' }] } } });
});
