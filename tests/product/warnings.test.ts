// Goal: if `check` does not warn, no change that a stranger may make gives them a right to another person's entity, unless the schema states that this is meant.
// The summary of `check` lists each such right, also where it is meant.
// Method: random rules for groups, on a gateway over a node in memory. Eve, who has a group of her own, tries every change that points to Ada's closed group.
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { ExplainedRight } from '#schema/generated/server.ts';
import { withAllFindings } from '#server/checks/escalations/testing/findings.ts';
import { exposureOf } from '#server/checks/escalations/exposure.ts';
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { executableSchema } from '#server/gateway/execution/executable-schema.ts';
import { TestGateway, textAt } from '#server/gateway/testing/test-gateway.ts';
import { modulesOf } from '#server/modules/all-modules.ts';
import { drawGroupRules } from './draw/draw-group-rules.ts';
import { Draws } from './draw/draws.ts';

const firstSeed = Number(process.env['WARNINGS_SEED'] ?? 1);
const seeds = Array.from({ length: Math.max(40, scaled(160)) }, (_, nth) => firstSeed + nth);
const modules = modulesOf({ social: false });
const seen = { silent: 0, exploited: 0 };

test.for(seeds)('seed %i', async (seed) => {
  const draws = new Draws(seed, 0);
  const text = drawGroupRules(draws);
  const read = withAllFindings(readDeclarations({ text, modules }));
  const gateway = new TestGateway({ schema: executableSchema({ ...read, modules }), declarations: read.declarations });
  const { accepted, gained } = await tryAsStranger(gateway, draws);
  // A warning of another kind, such as of a hidden end, does not excuse a gain.
  const isWarned = read.warnings.some((warning) => /, and so (read|create|update|delete|add|remove) /.test(warning));
  expect(isWarned ? [] : gained, `${text}\n${JSON.stringify(accepted)}`).toEqual([]);
  const { visitor, stranger } = exposureOf({ ...read, triggerOf: () => undefined });
  const listed = [...visitor, ...stranger].map(({ verb, place }) => `${verb} ${place.toLowerCase()}`);
  // A right to a property ends with its name.
  const ofEntities = gained.filter((each) => each.endsWith(' ')).map((each) => each.trim());
  expect(listed, `${text}\n${JSON.stringify(accepted)}`).toEqual(expect.arrayContaining(ofEntities));
  if (!isWarned && accepted.length > 0) seen.silent++;
  if (gained.length > 0) seen.exploited++;
});

test('many schemas have no warning, and in many others the stranger succeeds', () => {
  expect(seen.silent).toBeGreaterThan(seeds.length / 5);
  expect(seen.exploited).toBeGreaterThan(seeds.length / 8);
});

const batch = 'mutation ($operation: BatchOperation!) { batch(input: { operations: [$operation] }) { ids } }';

/** Ends at the first gain. Each change is tried twice, since one may open the way for another. */
async function tryAsStranger(gateway: TestGateway, draws: Draws) {
  const [ada, eve] = [await found(gateway, 'ada'), await found(gateway, 'eve')];
  const before = await rightsOfEve(gateway, ada);
  const changes = changesOf(eve, ada);
  const accepted: object[] = [];
  for (const operation of [...draws.shuffled(changes), ...changes]) {
    gateway.subject = 'eve';
    const errors = await gateway.errors(batch, { operation });
    expect(errors.join()).toMatch(/^($|FORBIDDEN|NOT_FOUND)/);
    if (errors.length > 0) continue;
    accepted.push(operation);
    const gained = [...(await rightsOfEve(gateway, ada)).difference(before)];
    if (gained.length > 0) return { accepted, gained };
  }
  return { accepted, gained: [] };
}

type Belongings = Awaited<ReturnType<typeof found>>;

/** Creates a person who has every role in a group of their own. */
async function found(gateway: TestGateway, name: string) {
  const create = async (operation: object) => textAt(await gateway.data(batch, { operation }), 'batch', 'ids', 0);
  const person = await create({ createPerson: { name } });
  const group = await create({ createGroup: { owner: person, helpers: [person] } });
  return {
    person,
    group,
    membership: await create({ createMembership: { group, person, role: 'ADMIN' } }),
    invitation: await create({ createInvitation: { group, person } }),
    post: await create({ createPost: { group, person } }),
  };
}

function changesOf(own: Belongings, other: Belongings): readonly object[] {
  const { person } = own;
  const { group } = other;
  const entries = [
    ['Membership', 'membership'],
    ['Invitation', 'invitation'],
    ['Post', 'post'],
  ] as const;
  return [
    ...entries.flatMap(([type, key]) => [
      { [`create${type}`]: { group, person } },
      { [`update${type}`]: { id: own[key], group } },
      { [`update${type}`]: { id: other[key], person } },
      { [`update${type}`]: { id: other[key], group: own.group } },
    ]),
    { createMembership: { group, person, role: 'ADMIN' } },
    ...['MEMBER', 'ADMIN'].map((role) => ({ updateMembership: { id: own.membership, role } })),
    { updatePerson: { id: person, isStaff: true } },
    ...[{ owner: person }, { isOpen: true }, { helpers: { connect: [person] } }, { partner: own.group }].map(
      (input) => ({
        updateGroup: { id: group, ...input },
      }),
    ),
  ];
}

async function rightsOfEve(gateway: TestGateway, belongings: Belongings): Promise<Set<string>> {
  gateway.subject = undefined;
  const fields = Object.entries(belongings).map(
    ([name, id]) => `${name}: why(id: "${id}", subject: "eve") { right property isAllowed }`,
  );
  const { declared } = await gateway.data(`{ declared { ${fields.join(' ')} } }`);
  const explained: Record<string, readonly ExplainedRight[]> = JSON.parse(JSON.stringify(declared));
  return new Set(
    Object.entries(explained).flatMap(([name, rights]) =>
      rights.flatMap(({ right, property, isAllowed }) => (isAllowed ? `${right} ${name} ${property ?? ''}` : [])),
    ),
  );
}
