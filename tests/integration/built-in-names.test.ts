// Goal: a new built-in name never breaks an app that has it already. Method: apps that take all our names at once.
import { join } from 'node:path';
import { Kind } from 'graphql';
import { expect, test } from 'vitest';
import { appWith, change } from '#tests/functions/app-with-functions.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { executableSchema } from '#server/gateway/execution/executable-schema.ts';
import { resolversOf } from '#server/gateway/resolvers/all-resolvers.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { builtIn, freeTypes, reservedTypes } from '#tests/support/graphs/built-in-names.ts';
import { waitFor } from '#tests/support/wait.ts';

const everything = { accounts: true, functions: 'instaface.functions.ts' } as const;

function build(declarations: readonly string[], options: Parameters<typeof readNodeSchema>[0] = everything) {
  const read = readNodeSchema(options, declarations.join('\n'));
  return { ...read, schema: executableSchema({ ...read, functions: true }) };
}

/** No release may add to these names: a new one belongs into a later file. */
const reserved = {
  types: `AssociationChange AssociationConnection AssociationEdge AssociationInput AssociationListChanges
    AssociationPayload BatchInput BatchOperation BatchPayload BooleanFilter CacheEvent CacheStats
    ChangeAssociationTypeInput ClusterEvent ClusterEventKind ClusterLink ClusterNode Commit CommitEvent
    CommitStats CreateEntityInput CreateUserInput DatabaseEvent DateTime DateTimeFilter DeleteInput
    DeletePayload DeletionRule Entity EntityChange EntityConnection EntityEdge EntityPayload EventPosition
    FloatFilter FriendshipInput FriendshipPayload IDFilter IntFilter JSON JSONObject LikeInput
    LikePayload LinkEvent LogIndex MessageEvent Mutation MutationOutcome MutationStatus
    Node PageInfo PostStatusInput Query RemoveAssociationInput RoleEvent Sequence
    SortDirection Status StatusConnection StatusEdge StatusPayload StringFilter Subscription TimelineConnection
    TimelineEdge UnfriendInput UnlikeInput UpdateEntityInput UpdateStatusInput UpdateUserInput User
    UserConnection UserEdge UserPayload VoteEvent`,
  Query: `node nodes entity entities association associations mutationStatus cluster user status users statuses
    mostConnected search randomUsers randomStatuses friendPath declared undeclared`,
  Mutation: `createEntity updateEntity deleteEntity addAssociation removeAssociation changeAssociationType batch
    setPlugged setLink transferLeadership addNode promoteNode removeNode createUser updateUser deleteUser
    postStatus updateStatus deleteStatus befriend unfriend likeStatus unlikeStatus`,
  User: `id handle name bio properties createdAt updatedAt version friends statuses likes friendship mutualFriends
    timeline feed friendRequests askedFriends blocked`,
  Status: `id text properties createdAt updatedAt version author likedBy`,
  associations: 'friend posted postedby likes likedby asks askedby blocks blockedby',
};

function freeFields(type: 'Query' | 'Mutation' | 'User' | 'Status'): readonly string[] {
  return builtIn.typeDefs.definitions
    .flatMap((each) => (each.kind === Kind.OBJECT_TYPE_DEFINITION && each.name.value === type && each.fields) || [])
    .map(({ name }) => name.value)
    .filter((name) => !reserved[type].split(/\s+/).includes(name));
}

test('no further name of a type is reserved', () => {
  expect(new Set(reservedTypes)).toEqual(new Set(reserved.types.split(/\s+/)));
});

test.each([
  'type NAME @entity { logo: InstafacePicture }',
  'type NAME { text: String }',
  'input NAME { text: String }',
  'enum NAME { ONE }',
  'interface NAME { text: String }',
  'union NAME = Own',
  'type OwnNAME @entity @was(name: "NAME") { text: String }',
  'enum NAME { ONE } enum InstafaceNAME { ONE }',
  'type InstafaceNAME { text: String }',
])('an app can declare `%s` with any other', (form) => {
  const own = ['type Own @entity { text: String }', ...freeTypes.map((name) => form.replaceAll('NAME', name))];
  const declared = own.flatMap((text) => text.split(' ')[1] ?? []);
  for (const options of [everything, { social: false } as const]) {
    const { schema } = build(own, options);
    expect(declared.filter((name) => schema.getType(name)?.astNode?.loc?.source.name !== 'schema')).toEqual([]);
  }
});

test.each(['Query', 'Mutation'] as const)('the functions of an app answer its fields of %s', (type) => {
  const names = freeFields(type);
  const { typeDefs, modules } = build(names.map((name) => `extend type ${type} { ${name}: Int @async @visitors }`));
  const resolvers = resolversOf(typeDefs, modules)[type];
  expect(names.filter((name) => !resolvers?.[name]?.callsFunction)).toEqual([]);
});

test.each(['NAME: Int', 'own_NAME: Int @was(name: "NAME")'])('an app can add `%s` to users and statuses', (form) => {
  for (const type of ['User', 'Status'] as const) {
    const names = freeFields(type);
    const { declarations } = build(names.map((name) => `extend type ${type} { ${form.replaceAll('NAME', name)} }`));
    expect(names.filter((name) => declarations.entities.get(type)?.properties.get(name)?.kind !== 'Int')).toEqual([]);
  }
});

test.each(['(type: "NAME")', '(type: "own") @was(name: "NAME")'])('an app can have `@association%s`', (form) => {
  const names = new Set(builtIn.declarations.associations.keys()).difference(new Set(reserved.associations.split(' ')));
  for (const name of names) {
    const { declarations } = build([`type Own @entity { other: Own @association${form.replace('NAME', name)} }`]);
    expect(declarations.associations.get(name)).toMatchObject({ fromType: 'Own' });
  }
});

test('entities with our names have pictures, beside jobs and an export', async () => {
  const types = freeTypes.map(
    (name) => `type ${name} @entity { logo: InstafacePicture scan: InstafacePrivatePicture }`,
  );
  const { graph, folder, lines } = await appWith(
    `${types.join('\n')} extend type Mutation { order: Boolean }`,
    `export const work = async () => console.log('worked');
     export const order = (_, graph) => void graph.later(work);`,
    { memory: true, port: 0 },
  );
  const dot = new Blob([Buffer.from('R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAUwAOw==', 'base64')]);
  const properties = { logo: await graph.sendPicture(dot), scan: await graph.sendPicture(dot, { private: true }) };
  for (const type of freeTypes) {
    const create = `($input: CreateEntityInput!) {
      createEntity(input: $input) { entity { ... on ${type} { scan logoDetails { url width } } } } }`;
    const entity = { scan: expect.stringContaining('?'), logoDetails: { url: properties.logo, width: 1 } };
    expect(await change(graph, create, { input: { type, properties } })).toEqual({ createEntity: { entity } });
  }
  const file = { file: join(folder, 'graph.jsonl'), urls: [graph.url ?? ''], onProgress: () => {} };
  expect(await exportGraph(file)).toMatchObject({ entities: freeTypes.length });
  await change(graph, '{ order }');
  await waitFor('the job', () => lines.some((line) => line.includes('worked')));
});
