// Goal: common designs get no warning, and each ordinary mistake in them gets one that `@intended` can end.
import { describe, expect, test } from 'vitest';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { designs, withPeople } from '#server/declarations/testing/rule-designs.ts';
import { withAllFindings } from './testing/findings.ts';

function read(sdl: string) {
  return withAllFindings(readNodeSchema({ social: false, functions: '' }, withPeople(sdl)));
}

describe.each(designs)('%s', (_, sdl, mistakes) => {
  test('has no warning', () => {
    expect(read(sdl).warnings).toEqual([]);
  });

  test.each(mistakes)('%s becomes %s: %s', (right, wrong, warning) => {
    expect(read(sdl.replace(right, wrong)).warnings.join('\n')).toContain(warning);
  });
});

describe('@intended', () => {
  const intended = '@intended(who: "admins", may: ["delete Club"])';
  const club = (atOwner: string, more = '') =>
    read(`type Club @entity @access(read: ["everybody"], update: ["owner", "admins"], delete: ["owner"]) {
      owner: Person! ~owner ${atOwner}
      admins: [Person!]! ~admins
    } ${more}`);

  test('is proposed by the warning, ends it, and leaves the digest', () => {
    const [without, stated] = [club(''), club(intended)];
    expect(without.warnings).toEqual([
      `schema:4: "admins" may change Club.owner, and so delete Club: protect Club.owner with @access(remove: ["owner"]), or state ${intended} at Club.owner`,
    ]);
    expect(stated.warnings).toEqual([]);
    expect(stated.declarations.digest).toBe(without.declarations.digest);
  });

  test('can name its field at the type', () => {
    expect(club('', `extend type Club ${intended.replace('(', '(field: "owner", ')}`).warnings).toEqual([]);
  });

  test.each([
    ['{ account: String @access(read: ["owner"]) }', 'and so read Club.account:'],
    ['@access(update: ["staff"]) { staff: [Person!]! ~staff }', '"staff" may change Club.owner'],
    ['@access(field: "owner", remove: [])', '@intended has no effect'],
  ])('does not hide what %s changes', (extension, warning) => {
    expect(club(intended, `extend type Club ${extension}`).warnings).toEqual([expect.stringContaining(warning)]);
  });
});

test('the advice for an owner leaves them the right to hand over', () => {
  const { warnings } = read(`type Club @entity @access(read: ["everybody"], write: ["owner"], update: ["admins"]) {
    owner: Person!
    admins: [Person!]! @access(add: ["owner"], remove: ["owner"])
  }`);
  expect(warnings).toEqual([expect.stringContaining('protect Club.owner with @access(remove: ["owner"])')]);
});

test('a search that is cut says so', () => {
  const flags = Array.from({ length: 24 }, (_, nth) => `flag${nth}`);
  const either = flags.map((flag) => `{ or: [{ ${flag}: { eq: 1 } }, { ${flag}: { eq: 2 } }] }`);
  const { warnings } = read(`type Box @entity @access(read: ["everybody"], where: { and: [${either.join()}] }) {
    ${flags.map((flag) => `${flag}: Int @index`).join(' ')} }`);
  expect(warnings).toEqual([expect.stringContaining('findings may be missing')]);
});
