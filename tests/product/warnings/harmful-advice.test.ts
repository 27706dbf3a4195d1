// Goal: an edit that gives a right is never advised, nor one that keeps coaches from accepting applicants.
// Method: for each schema the obvious edit is harmful. The real evaluation shows that, and then judges what the warning advises.
import { expect, test } from 'vitest';
import { withAllFindings } from '#server/checks/escalations/testing/findings.ts';
import { mayGiveRight } from '#server/checks/advice/gained-rights.ts';
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { withPeople } from '#server/declarations/testing/rule-designs.ts';
import { executableSchema } from '#server/gateway/execution/executable-schema.ts';
import { TestGateway, textAt } from '#server/gateway/testing/test-gateway.ts';
import { modulesOf } from '#server/modules/all-modules.ts';
import { Draws } from '../draw/draws.ts';
import { adviceIn, applyAdvice } from './apply-advice.ts';
import { randomWalk } from './random-walk.ts';

const modules = modulesOf({ social: false });
const read = (text: string) => readDeclarations({ text, modules });

/** The schema after each advised edit. */
function advised(text: string): readonly string[] {
  const warnings = [...withAllFindings(read(text)).escalations.keys()];
  expect(warnings).not.toEqual([]);
  return warnings.flatMap((warning) => applyAdvice(text, adviceIn(warning)) ?? []);
}

const hasClerk = 'posts: { some: { duty: { eq: CLERK } } }';
const payslips = (rules: string, ofFirm = '') => `enum Duty { WORKER CLERK }
  type Firm @entity @access(read: ["signedIn"]) ${ofFirm} { posts: [Post!]! @association(of: "firm") }
  type Post @entity @access(read: ["person"]) { duty: Duty! @index firm: Firm! person: Person! }
  type Slip @entity ${rules} { isFinal: Boolean! @index firm: Firm! }`;
const inlining = (path: string, rule: string, instead: string) =>
  `replace "${path}" in ${rule} and the condition of its where with "${instead}"`;
const clubs = (
  rules: string,
  fields: string,
) => `type Club @entity @access(read: ["everybody"], write: ["owner"], update: ["admins"]) ${rules} {
  admins: [Person!]! @access(add: ["owner"], remove: ["owner"]) ${fields} }`;

test.for([
  [
    'the client is named in the where',
    payslips(
      `@access(read: ["signedIn"], where: { firm: { and: [{ ${hasClerk} }, { posts: { some: { person: { id: { isMe: true } } } } }] } })`,
    ),
    inlining('signedIn', 'read of Slip', 'signedIn'),
  ],
  [
    'the where has a second condition',
    payslips(`@access(read: ["firm.posts.person"], where: { isFinal: { eq: true }, firm: { ${hasClerk} } })`),
    inlining('firm.posts.person', 'read of Slip', 'firm.posts(duty: CLERK).person'),
  ],
  [
    'a denial uses the named right',
    payslips(
      '@access(read: ["signedIn"]) @deny(read: ["may(clerk, firm)"])',
      `@right(name: "clerk", who: ["posts.person"], where: { ${hasClerk} })`,
    ),
    inlining('posts.person', 'the right clerk of Firm', 'posts(duty: CLERK).person'),
  ],
  [
    'a grant at an association escapes a denial',
    clubs(
      '@access(delete: ["deputy"]) @deny(update: ["everybody"], where: { isFrozen: { eq: true } })',
      'isFrozen: Boolean! @index owner: Person! @access(remove: []) deputy: Person',
    ),
    'protect Club.deputy with @access(add: ["owner"], remove: ["owner"])',
  ],
  [
    'an owner could not give the entity away before',
    clubs('', 'owner: Person'),
    'protect Club.owner with @access(add: ["owner"], remove: ["owner"])',
  ],
] as const)('nobody gains a right if %s', async ([, sdl, harmful]) => {
  const text = withPeople(sdl);
  const versions = (edited: string) => ({ before: read(text).declarations, after: read(edited).declarations });
  const gainsBy = async (edited: string) => {
    const both = versions(edited);
    const walks = await Promise.all([1, 2, 3, 4].map((seed) => randomWalk(both, new Draws(seed, 0))));
    return walks.flatMap(({ gain }) => gain ?? []);
  };
  const opened = applyAdvice(text, harmful) ?? text;
  expect(await gainsBy(opened)).not.toEqual([]);
  expect(mayGiveRight(versions(opened))).toBe(true);
  for (const edited of advised(text)) expect(await gainsBy(edited), edited).toEqual([]);
});

const levels = {
  type: 'Level!',
  values: ['APPLIED', 'PLAYER', 'COACH', 'OWNER'],
  ofTeam: '',
  ofPass: 'shirt: Int',
  edits: 1,
};

test.for([
  { name: 'an enum', ...levels },
  { name: 'the only property', ...levels, ofPass: '' },
  { name: 'optional', ...levels, type: 'Level' },
  { name: 'one with a default', ...levels, type: 'Level! @default(value: APPLIED)' },
  { name: 'a number', ...levels, type: 'Int!', values: [0, 1, 2, 3], edits: 0 },
  { name: 'a string', ...levels, type: 'String!', values: ['"a"', '"p"', '"c"', '"o"'], edits: 0 },
  {
    name: 'also the way to a right of players',
    ...levels,
    ofTeam: 'gossip: String @access(read: ["passes(level: PLAYER).person"])',
    edits: 0,
  },
])('coaches still accept applicants if the level is $name', async ({ type, values, ofTeam, ofPass, edits }) => {
  const [applied, player, coach, owner] = values;
  const holders = (level: typeof owner) => JSON.stringify(`passes(level: ${level}).person`);
  const all = advised(
    withPeople(`enum Level { APPLIED PLAYER COACH OWNER }
    type Team @entity @right(name: "coach", who: [${holders(coach)}]) @access(read: ["signedIn"], delete: [${holders(owner)}]) {
      passes: [Pass!]! @association(of: "team") ${ofTeam} }
    type Pass @entity(plural: "passes") @access(read: ["signedIn"], update: ["may(coach, team)"]) {
      level: ${type} @index team: Team! @access(remove: []) person: Person! @access(remove: []) ${ofPass} }`),
  );
  expect(all).toHaveLength(edits);
  for (const schema of all.map(read)) {
    const gateway = new TestGateway({
      schema: executableSchema({ ...schema, modules }),
      declarations: schema.declarations,
    });
    const batch = (operations: string) => `mutation { batch(input: { operations: [${operations}] }) { ids } }`;
    const created = await gateway.data(
      batch(`{ createPerson: { name: "ada" } } { createPerson: { name: "bob" } } { createTeam: {} }
        { createPass: { team: "#2", person: "#0", level: ${coach} } } { createPass: { team: "#2", person: "#1", level: ${applied} } }`),
    );
    const set = (level: typeof owner) =>
      gateway.errors(batch(`{ updatePass: { id: "${textAt(created, 'batch', 'ids', 4)}", level: ${level} } }`));
    gateway.subject = 'ada';
    expect(await set(player)).toEqual([]);
    expect(await set(owner)).toEqual([expect.stringContaining('FORBIDDEN')]);
  }
});
