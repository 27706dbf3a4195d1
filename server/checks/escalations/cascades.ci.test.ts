// Goal: a cascade by which somebody deletes what stands above their own data gets a warning, and an ordinary one gets none.
import { expect, test } from 'vitest';
import { withPeople } from '#server/declarations/testing/rule-designs.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { withAllFindings } from './testing/findings.ts';

const cascade = '@association(onDelete: CASCADE)';
const ownedBy = (path: string): string => `@entity @access(read: ["everybody"], write: ["${path}"])`;
const ofOperators = '@entity @access(read: ["everybody"], write: [])';
const fixed = `${cascade} @access(remove: [])`;
const ordinary = `
  type Photo ${ownedBy('uploader')} { uploader: Person! ${fixed} }
  type Club ${ownedBy('owner')} { owner: Person! ${fixed} posts: [Post!]! @association(of: "club") }
  type Membership ${ownedBy('club.owner')} { club: Club! ${fixed} person: Person! ${fixed} }
  type Post ${ownedBy('author')} { author: Person! ${fixed} club: Club ${cascade} repostOf: Post ${cascade} }
  type Comment ${ownedBy('author')} { author: Person! ${fixed} post: Post! ${cascade} parent: Comment ${cascade} }
  type Like ${ownedBy('person')} { person: Person! ${fixed} comment: Comment ${cascade} photo: Photo ${cascade} }
  type Report ${ownedBy('person')} { person: Person ${fixed} post: Post ${cascade} club: Club ${cascade} }`;

function warningsWith(more: string): readonly string[] {
  return withAllFindings(readNodeSchema({ social: false }, withPeople(`${more}${ordinary}`))).warnings;
}

test.each([
  '',
  'extend type Person { avatar: Photo } extend type Club { logo: Photo pinnedPost: Post }',
  `type Tenant ${ofOperators} { name: String } extend type Person { tenant: Tenant! ${cascade} }`,
  `type Room ${ownedBy('club.owner')} { club: Club ${fixed} guests: [Person!]! }`,
])('ordinary cascades get no warning: %s', (more) => {
  expect(warningsWith(more)).toEqual([]);
});

test('the warning names both types and the right place, and @intended ends it', () => {
  const intended = '@intended(who: "uploader", may: ["delete Person"])';
  expect(warningsWith(`extend type Person { avatar: Photo ${cascade} }`)).toEqual([
    'schema:3: "uploader" may delete the Photo of Person.avatar, and so delete Person: to delete the Photo with its Person instead, CASCADE ' +
      `belongs at a field of Photo that leads to Person: see docs/reference/types.md#what-a-deletion-does, or state ${intended} at Person.avatar`,
  ]);
  expect(warningsWith(`extend type Person { avatar: Photo ${cascade} ${intended} }`)).toEqual([]);
});

test('between entities of one type, no other end is advised', () => {
  expect(warningsWith(`extend type Person { mentor: Person ${cascade} }`)).toEqual([
    expect.stringContaining('to keep the Person when the other one is deleted, leave CASCADE out'),
  ]);
});

test.each([
  [`extend type Person { avatar: Photo! ${cascade} }`, ['Person.avatar']],
  [`extend type Person { invitedBy: Person ${cascade} }`, ['Person.invitedBy']],
  [`extend type Club { logo: Photo ${cascade} }`, ['Club.logo']],
  [`extend type Club { pinnedPost: Post ${cascade} }`, ['Club.pinnedPost']],
  [`extend type Club { pinnedComment: Comment ${cascade} }`, ['Club.pinnedComment']],
  [
    `type Profile ${ofOperators} { photo: Photo ${cascade} } extend type Person { profile: Profile! ${cascade} }`,
    ['Person.profile', 'Profile.photo'],
  ],
  [
    `type Team @entity @access(read: ["members"], write: []) { members: [Person!]! logo: Photo ${cascade} }
    extend type Photo { teams: [Team!]! @association(of: "logo") }`,
    ['Team.logo'],
  ],
])('%s gets a warning at %s', (more, places) => {
  const warned = warningsWith(more).map((warning) => / of (\S+), and so delete /.exec(warning)?.[1] ?? warning);
  expect(warned.toSorted()).toEqual(places);
});
