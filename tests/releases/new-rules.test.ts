// Goal: a node applies its own rules beside nodes of the former release. Method: that release leads a cluster in which a
// node of this version has other rules, and then follows that node.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { ownProgram } from '#server/config/program-folder.ts';
import { askForData, askUntilAnswered, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { formerRelease, readFixture } from '#tests/support/stored-data/data-fixture.ts';
import { bearing } from '#tests/support/stored-data/fixture-app.ts';
import { unpackProgram } from '#tests/support/stored-data/program-copy.ts';
import { waitFor } from '#tests/support/wait.ts';

const schemaWith = (ofClub: string) => `extend schema @strict
  enum Rank { ADMIN MEMBER }
  type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"]) { handle: String! }
  type Club @entity(key: "name") ${ofClub} {
    name: String! @search
    owner: Person @association(type: "ownedby", inverse: "owns")
    seats: [Seat!]! @association(type: "has", inverse: "in")
  }
  type Seat @entity @unique(fields: ["club", "person"]) {
    rank: Rank! @index
    club: Club! @association(type: "in", inverse: "has", onDelete: CASCADE)
    person: Person! @association(type: "heldby", inverse: "holds", onDelete: CASCADE)
  }`;

const forAdmins = '@access(read: ["seats(rank: ADMIN).person"])';

test('beside nodes of the former release with other rules, a node reads by its new ones, and both understand orders and upserts', async () => {
  const settingsWith = (ofClub: string) => {
    const file = join(testFolder(), 'instaface.graphql');
    writeFileSync(file, schemaWith(ofClub));
    return { INSTAFACE_SCHEMA: file, INSTAFACE_SOCIAL: '0', ...sqlOnly };
  };
  const { program } = unpackProgram(readFixture(formerRelease).program);
  const cluster = await startSteadyCluster({ program, env: settingsWith('@access(read: ["seats.person"])') });
  onTestFinished(() => cluster.stop());
  const leader = await cluster.leader();
  const operations = [
    { createEntity: { type: 'Club', properties: { name: 'chess' } } },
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

  type Found = Readonly<Record<'club' | 'person', { readonly id: string }>>;
  const found = await askUntilAnswered<Found>(node.url, '{ club(name: "chess") { id } person(handle: "p1") { id } }');
  const parts = `club: "${found.club.id}", person: "${found.person.id}"`;
  const sorted = `query @read(consistency: LINEARIZABLE) {
    seats(orderBy: { rank: ASC_NULLS_LAST }, first: 2) { nodes { rank } }
    seatsAggregate { groups(by: [rank], orderBy: { count: ASC }) { count } }
  }`;
  const expectUpsert = async (url: string, rank: string, admins: number): Promise<void> => {
    await askUntilAnswered(url, `mutation { upsertSeat(input: { ${parts}, rank: ${rank} }) { seat { id } } }`);
    expect(await askUntilAnswered(url, sorted)).toEqual({
      seats: { nodes: [{ rank: 'ADMIN' }, { rank }] },
      seatsAggregate: { groups: [{ count: admins }, { count: 120 - admins }] },
    });
  };
  await expectUpsert(node.url, 'ADMIN', 2);
  expect((await cluster.leader()).url).not.toBe(node.url);

  await askUntilAnswered(leader.url, `mutation { transferLeadership(to: "${node.options.id}") { term } }`);
  await waitFor(
    'the new node to lead',
    async () => (await leader.health(1_000))?.['leader'] === node.options.id,
    60_000,
  );
  await expectUpsert(leader.url, 'MEMBER', 1);
}, 240_000);
