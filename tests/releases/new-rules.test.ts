// Goal: a node of 0.5.0 never takes a later form of rule for a wider one. Method: its original program reads each form,
// and leads a cluster in which another node has such rules.
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { ownProgram } from '#server/config/program-folder.ts';
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { ask, askForData, askUntilAnswered, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { readFixture } from '#tests/support/stored-data/data-fixture.ts';
import { bearing } from '#tests/support/stored-data/fixture-app.ts';
import { unpackProgram } from '#tests/support/stored-data/program-copy.ts';
import { waitFor } from '#tests/support/wait.ts';

const schemaWith = ({ ofClub = '', ofSeats = '', ofSeat = '', more = '' }) => `
  enum Rank { ADMIN MEMBER }
  type Person @entity(key: "handle", plural: "people") @subject { handle: String! }
  type Club @entity(key: "name") ${ofClub} {
    name: String! @search
    owner: Person @association(type: "ownedby", inverse: "owns")
    seats: [Seat!]! @association(type: "has", inverse: "in") ${ofSeats}
  }
  type Seat @entity @unique(fields: ["club", "person"]) ${ofSeat} {
    rank: Rank! @index
    club: Club! @association(type: "in", inverse: "has", onDelete: CASCADE)
    person: Person! @association(type: "heldby", inverse: "holds", onDelete: CASCADE)
  }
  ${more}`;

const forAdmins = '@access(read: ["seats(rank: ADMIN).person"])';
const aboutCaller = [
  '{ owner: { id: { isMe: true } } }',
  '{ owner: { id: { isMe: false } } }',
  '{ not: { owner: { id: { isMe: true } } } }',
  '{ seats: { some: { rank: { eq: ADMIN }, person: { id: { isMe: true } } } } }',
];
const newForms = [
  ...['@access', '@deny'].flatMap((rule) => [
    ...aboutCaller.map((where) => ({ ofClub: `${rule}(read: ["everybody"], where: ${where})` })),
    ...['signedIn', 'seats(rank: ADMIN).person'].map((path) => ({ ofClub: `${rule}(read: ["${path}"])` })),
    { ofSeats: `${rule}(add: ["everybody"], where: ${aboutCaller[0]})` },
    { more: `extend type Mutation { close: Club ${rule}(call: ["signedIn"]) }` },
  ]),
  { more: 'extend type Mutation { close: Club @access(call: []) }' },
  { ofClub: '@deny(read: ["seats.person"])' },
  { ofClub: '@access(read: ["mayRead(seats(rank: ADMIN))"])', ofSeat: '@access(read: ["person"])' },
  { ofClub: '@access(read: ["mayRead(seats)"])', ofSeat: '@access(read: ["person"]) @deny(read: ["club.owner"])' },
  { ofClub: '@access(read: ["mayRead(seats)"])', ofSeat: '@access(read: ["person"], where: { rank: { eq: ADMIN } })' },
];

test('0.5.0 refuses a schema with any later form of rule', () => {
  const formerForm = { ofClub: '@access(read: ["seats.person"])', more: 'extend type Mutation { close: Club }' };
  const { folder } = unpackProgram(readFixture('strict').program);
  const former: { readDeclarations: typeof readDeclarations } = createRequire(import.meta.url)(
    join(folder, 'server/declarations/read-declarations.ts'),
  );
  expect(() => former.readDeclarations({ text: schemaWith(formerForm), functions: true })).not.toThrow();
  for (const form of newForms) {
    const options = { text: schemaWith(form), functions: true };
    expect(() => readDeclarations(options), JSON.stringify(form)).not.toThrow();
    expect(() => former.readDeclarations(options), JSON.stringify(form)).toThrow(/:\d+: /);
  }
}, 120_000);

test('under a leader of 0.5.0 with the former rules, a node reads by its new ones, and later forms of queries are refused', async () => {
  const settingsWith = (ofClub: string) => {
    const file = join(testFolder(), 'instaface.graphql');
    writeFileSync(file, schemaWith({ ofClub }));
    return { INSTAFACE_SCHEMA: file, INSTAFACE_SOCIAL: '0', ...sqlOnly };
  };
  const { program } = unpackProgram(readFixture('strict').program);
  const cluster = await startSteadyCluster({ program, env: settingsWith('@access(read: ["seats.person"])') });
  onTestFinished(() => cluster.stop());
  const leader = await cluster.leader();
  // The admin has the oldest seat, which a path of 0.5.0 does not reach.
  const operations = [
    { createEntity: { type: 'Club', properties: { name: 'chess', extra: 1 } } },
    ...Array.from({ length: 120 }, (_, nth) => [
      { createPerson: { handle: `p${nth}` } },
      { createSeat: { club: '#0', person: `#${2 * nth + 1}`, rank: nth === 0 ? 'ADMIN' : 'MEMBER' } },
    ]).flat(),
  ];
  await askForData(leader.url, 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }', {
    input: { operations },
  });

  const [follower = expect.fail('no follower')] = await cluster.followers();
  await follower.stop(10_000);
  const env = { ...follower.options.env, ...settingsWith(forAdmins) };
  const node = new NodeProcess({ ...follower.options, program: ownProgram, env });
  onTestFinished(() => node.stop(10_000));
  node.start();
  await waitFor('the new node', async () => (await node.health(1_000))?.ready === true, 60_000);

  const query =
    'query @read(consistency: LINEARIZABLE) { club(name: "chess") { name } clubs { totalCount nodes { name } } }';
  const seenBy = (handle: string) => askUntilAnswered(node.url, query, {}, bearing(`as:${handle}`));
  const club = { name: 'chess' };
  expect(await seenBy('p0')).toEqual({ club, clubs: { totalCount: 1, nodes: [club] } });
  expect(await seenBy('p119')).toEqual({ club: null, clubs: { totalCount: 0, nodes: [] } });
  // That leader would ignore a later field of a query, and answer in another order.
  for (const later of [
    '{ seats(orderBy: { rank: ASC_NULLS_LAST }) { nodes { id } } }',
    '{ seats(orderBy: { rank: ASC }, thenBy: [{ updatedAt: DESC_NULLS_FIRST }]) { nodes { id } } }',
    '{ seatsAggregate { groups(by: [rank], orderBy: { count: ASC }) { count } } }',
    '{ seatsAggregate { groupCount(by: [club]) } }',
    '{ searchClubs(text: "chess", sortBy: { createdAt: ASC }) { nodes { id } } }',
    '{ searchClubs(text: "chess", sortBy: { createdAt: ASC }) { totalCount } }',
  ])
    expect((await ask(node.url, later)).errors?.[0]?.extensions?.['code'], later).toBe('SCHEMA_DIFFERS');
  expect(
    await askUntilAnswered(node.url, '{ seatsAggregate { groups(by: [rank], orderBy: { count: DESC }) { count } } }'),
  ).toEqual({
    seatsAggregate: { groups: [{ count: 119 }, { count: 1 }] },
  });
  // It would ignore the combination of an upsert, and create a second seat. A look-up needs nothing of it.
  type Found = Readonly<Record<'club' | 'person', { readonly id: string }>>;
  const found = await askUntilAnswered<Found>(node.url, '{ club(name: "chess") { id } person(handle: "p1") { id } }');
  const parts = `club: "${found.club.id}", person: "${found.person.id}"`;
  const upsert = await ask(node.url, `mutation { upsertSeat(input: { ${parts}, rank: ADMIN }) { seat { id } } }`);
  expect(upsert.errors?.[0]?.extensions?.['code']).toBe('SCHEMA_DIFFERS');
  expect(await askUntilAnswered(node.url, `{ seat(${parts}) { rank } }`)).toEqual({ seat: { rank: 'MEMBER' } });
  const { errors } = await ask(node.url, 'mutation { purgeProperty(type: "Club", property: "extra") { count } }');
  expect(errors?.[0]?.extensions?.['code']).toBe('SCHEMA_DIFFERS');
  expect((await cluster.leader()).url).not.toBe(node.url);
}, 240_000);
