import { expect, test } from 'vitest';
import { exposureOf } from '#server/checks/escalations/exposure.ts';
import type { TriggerOf } from '#server/checks/escalations/triggers.ts';
import { withPeople } from '#server/declarations/testing/rule-designs.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { describeExposure } from './describe-exposure.ts';

function summaryOf(
  sdl: string,
  { triggerOf = () => undefined, stepsMax }: { triggerOf?: TriggerOf; stepsMax?: number } = {},
): string {
  const schema = readNodeSchema({ social: false, functions: '' }, withPeople(sdl));
  return describeExposure(exposureOf({ ...schema, triggerOf }, stepsMax), 120).join('\n');
}

const clubs = `
  enum Rank { ASKING MEMBER }
  type Club @entity @access(read: ["signedIn"]) { isOpen: Boolean! @index seats: [Seat!]! @association(of: "club") }
  type Seat @entity @access(read: ["person"])
    @access(create: ["person"], where: { rank: { eq: ASKING } })
    @access(update: ["person"], where: { club: { isOpen: { eq: true } } }) {
    rank: Rank! @index
    club: Club! @access(remove: [])
    person: Person!
  }
  type Note @entity @access(read: ["club.seats(rank: MEMBER).person"]) { club: Club! }`;

test('the summary names the changes that a stranger makes first, their conditions, and the triggers that run', () => {
  const triggerOf: TriggerOf = (type) => (type === 'Seat' ? { create: true, update: false, delete: false } : undefined);
  expect(summaryOf(clubs, { triggerOf })).toBe(`
With other people's data, a visitor can
  read every Person
A signed-in stranger can also
  read every Club
  create Seat (club)*
  if Club.isOpen is true, after they create Seat with rank ASKING*, then set Seat.rank to MEMBER:
    read Note
A field in parentheses leads to another person's entity. People create and add only where they can read.
* A trigger may refuse this change.`);
});

test.each([
  ['where: { customer: { id: { isMe: true } } }', 'can do nothing more'],
  ['where: { customer: { isVain: { eq: true } } }', 'if Person.isVain is true:\n    read Invoice'],
  ['', 'read every Invoice'],
  ['caller: { isStaff: { eq: true } }', 'can do nothing more'],
  [') @deny(read: ["everybody"], caller: { isStaff: { eq: false } }', 'can do nothing more'],
  ['caller: { isVain: { eq: true } }', 'after they set Person.isVain to true:\n    read Invoice'],
])('invoices for everybody who has signed in, with "%s"', (conditions, line) => {
  const flag = 'Boolean! @default(value: false) @index';
  const person = `extend type Person { isStaff: ${flag} @access(write: []) isVain: ${flag} }`;
  expect(
    summaryOf(`${person} type Invoice @entity @access(read: ["signedIn"] ${conditions}) { customer: Person! }`),
  ).toContain(line);
});

test.each([
  ['eq: ASKED', 'eq: CANCELLED', undefined],
  ['eq: ASKED', 'in: [CONFIRMED, CANCELLED]', 'create Booking with stage ASKED, then set Booking.stage to CONFIRMED'],
  ['in: [ASKED, CONFIRMED]', 'eq: CANCELLED', 'create Booking with stage CONFIRMED'],
])('the key of a booking that guests create with %s and update to %s', (created, updated, changes) => {
  const summary = summaryOf(`enum Stage { ASKED CONFIRMED CANCELLED }
    type Room @entity @access(read: ["signedIn"], write: ["host"]) { host: Person! }
    type Booking @entity @access(read: ["guest", "room.host"]) @access(create: ["guest"], where: { stage: { ${created} } })
      @access(update: ["room.host"], after: { stage: { eq: CONFIRMED } })
      @access(update: ["guest"], where: { stage: { eq: ASKED } }, after: { stage: { ${updated} } }) {
      stage: Stage! @index guest: Person! @access(remove: []) room: Room! @access(remove: []) }
    type Key @entity @access(read: ["booking.guest"], where: { booking: { stage: { eq: CONFIRMED } } }) { booking: Booking! }`);
  const [, heading] = /(if .*):\s+read Key/s.exec(summary) ?? [];
  expect(heading?.replaceAll(/\s+/g, ' ')).toBe(changes && `if others add Key to their Booking, after they ${changes}`);
});

test('a field with a rule is listed only if they have that right', () => {
  const summary = summaryOf(`type Page @entity @access(read: ["everybody"], update: ["signedIn"]) {
    secret: String @access(read: []) title: String @access(read: ["signedIn"]) }`);
  expect(summary).toContain('read every Page.title\n  update every Page\n  set Page.title');
  expect(summary).not.toContain('secret');
});

test('a search that is cut says so', () => {
  expect(summaryOf(clubs, { stepsMax: 1000 })).toMatch(
    /reached its limit, so what takes \d or more changes may be missing/,
  );
  expect(summaryOf(clubs, { stepsMax: 10 })).toContain('this list is incomplete');
});
