// Goal: common designs get no warning, and each ordinary mistake in them gets one that `@intended` can end.
import { describe, expect, test } from 'vitest';
import { readNodeSchema } from '#server/node/node-schema.ts';

const people = `extend schema @strict
  type Person @entity(key: "name") @subject @access(read: ["everybody"], write: ["self"]) { name: String! }`;

/** `~name` stands for an association of that name. */
function read(sdl: string) {
  const text = sdl.replaceAll(/~(\w+)/g, '@association(type: "$1", inverse: "$1of")');
  return readNodeSchema({ social: false, functions: '' }, `${people}\n${text}`);
}

const me = '{ id: { isMe: true } }';
const admins = '"group.memberships(role: [ADMIN, OWNER]).person"';
const groups = `
  enum Rank { MEMBER ADMIN OWNER }
  type Group @entity @access(read: ["everybody"], update: ["memberships(role: [ADMIN, OWNER]).person"], delete: ["memberships(role: OWNER).person"]) {
    isOpen: Boolean! @default(value: false) @index
    memberships: [Membership!]! @association(type: "inof", inverse: "in")
    invitations: [Invitation!]! @association(type: "toof", inverse: "to")
    bans: [Ban!]! @association(type: "fromof", inverse: "from")
  }
  type Membership @entity
    @access(read: ["everybody"], write: ["mayDelete(group)"], delete: ["person"])
    @access(write: [${admins}], where: { role: { in: [MEMBER, ADMIN] } })
    @access(create: ["person"], where: { role: { eq: MEMBER }, group: { isOpen: { eq: true } } })
    @access(create: ["group.invitations.guest"], where: { person: ${me}, role: { eq: MEMBER } }) {
    role: Rank! @default(value: MEMBER) @index
    group: Group! ~in
    person: Person! ~holder
  }
  type Invitation @entity @access(read: ["guest"], create: ["group.memberships.person"], delete: ["guest"]) {
    group: Group! ~to
    guest: Person! ~guest
  }
  type Ban @entity @access(read: ["outcast"], write: ["mayUpdate(group)"]) {
    group: Group! ~from
    outcast: Person! ~outcast
  }
  type Post @entity @deny(read: ["group.bans.outcast"])
    @access(read: ["group.memberships.person"], delete: ["author", ${admins}])
    @access(create: ["group.memberships.person"], update: ["group.memberships.person"], where: { author: ${me} }) {
    group: Group! ~wall
    author: Person! ~author
  }`;

const states = `
  enum State { INVITED MEMBER ADMIN BANNED }
  type Group @entity @access(read: ["signedIn"], update: ["inof(role: ADMIN).person"]) {
    isOpen: Boolean! @index
    address: String @access(read: ["inof(role: [MEMBER, ADMIN]).person"])
  }
  type Membership @entity @unique(fields: ["group", "person"])
    @access(read: ["signedIn"], write: ["mayUpdate(group)"])
    @access(create: ["person"], where: { role: { eq: MEMBER }, group: { isOpen: { eq: true } } })
    @access(update: ["person"], delete: ["person"], where: { role: { in: [INVITED, MEMBER] } }) {
    role: State! @index
    group: Group! ~in @access(remove: [])
    person: Person! ~holder
  }`;

const drive = `
  type Team @entity @access(read: ["everybody"], write: ["lead"]) {
    lead: Person! ~lead
    members: [Person!]! ~members @access(add: ["lead"], remove: ["lead", "target"])
  }
  type Folder @entity @access(read: ["owner", "viewers"], write: ["owner"]) {
    owner: Person! ~keeper
    viewers: [Person!]! ~browsers @access(add: ["owner"], remove: ["owner"])
  }
  type Doc @entity
    @access(read: ["owner", "editors", "teams.members", "mayRead(folder)"], write: ["owner"], update: ["editors"], delete: ["folder.owner"])
    @access(read: ["everybody"], where: { isPublic: { eq: true } }) {
    isPublic: Boolean! @default(value: false) @index
    owner: Person! ~owner @access(add: ["owner"], remove: ["owner"])
    folder: Folder ~folder @access(remove: ["owner"], add: ["owner"])
    editors: [Person!]! ~editors @access(add: ["owner", "editors"], remove: ["owner"])
    teams: [Team!]! ~teams @access(add: ["mayUpdate(self)"], remove: ["owner"])
  }`;

const forge = `
  type Org @entity @access(read: ["everybody"], write: ["owners"]) {
    owners: [Person!]! ~owners @access(add: ["owners"], remove: ["owners"])
  }
  type Team @entity @access(read: ["everybody"], write: ["org.owners"]) {
    org: Org! ~parent
    leads: [Person!]! ~leads @access(add: ["org.owners", "leads"])
    members: [Person!]! ~members @access(add: ["leads", "org.owners"], remove: ["target"])
  }
  type Repo @entity @access(read: ["everybody"], write: ["org.owners"], update: ["maintainers", "admins"], delete: ["admins"]) {
    org: Org! ~org @access(remove: ["org.owners"])
    admins: [Person!]! ~admins @access(add: ["mayDelete(self)"])
    maintainers: [Person!]! ~maintainers @access(add: ["admins"])
    writers: [Team!]! ~writers @access(add: ["mayUpdate(self)"])
  }
  type Issue @entity @access(read: ["mayRead(repo)"], create: ["reporter"], update: ["reporter", "repo.writers.members"], delete: ["mayDelete(repo)"]) {
    repo: Repo! ~repo @access(remove: [])
    reporter: Person! ~reporter @access(remove: [])
    assignee: Person ~assignee
  }
  type Advisory @entity @access(read: ["finder", "repo.admins"], create: ["finder"]) {
    repo: Repo! ~subject
    finder: Person! ~finder
  }`;

const chat = `
  extend type Person {
    blocked: [Person!]! ~blocks @access(add: ["self"], remove: ["self"])
    workspace: Workspace ~workspace @access(add: ["target.admins"], remove: ["self"])
  }
  type Workspace @entity @access(read: ["everybody"], write: ["admins"]) {
    admins: [Person!]! ~admins @access(add: ["admins"])
  }
  type Channel @entity @access(read: ["members", "workspace.workspaceof"], write: ["workspace.admins"]) {
    isPrivate: Boolean! @index
    workspace: Workspace! ~space
    members: [Person!]! ~members @access(add: ["members"], remove: ["target"]) @access(add: ["target"], where: { isPrivate: { eq: false } })
  }
  type Message @entity @access(read: ["channel.members"], write: ["author"]) @deny(read: ["author.blocked", "author.blocksof"]) {
    channel: Channel! ~channel @access(add: ["target.members"])
    author: Person! ~author
  }`;

type Mistake = readonly [right: string, wrong: string, warning: string];

const ofMembers = 'update: ["group.memberships.person"], where';
const designs: readonly (readonly [name: string, sdl: string, readonly Mistake[]])[] = [
  [
    'groups with roles',
    groups,
    [
      ['delete: ["person"]', 'update: ["person"]', '"person" may set Membership.role, and so update Group'],
      ['delete: ["person"]', 'update: ["person"]', 'may change Membership.group'],
      ['delete: ["person"]', 'create: ["person"]', 'anybody, as "person", may create Membership'],
      ['role: { eq: MEMBER }, group', 'group', 'limit Membership.role'],
      [', role: { eq: MEMBER } })', ' })', '"group.invitations.guest" may create Membership, and so update Group'],
      [', where: { role: { in: [MEMBER, ADMIN] } }', '', 'may set Membership.role, and so delete Group'],
      ['create: ["group.memberships.person"], delete', 'write', 'may create Invitation, and so create Membership'],
      ['read: ["outcast"]', 'read: ["outcast"], delete: ["outcast"]', '"outcast" may delete Ban, and so read Post'],
      ['read: ["outcast"]', 'read: ["outcast"], update: ["outcast"]', '"outcast" may change Ban.group'],
      [ofMembers, 'update: ["author"], where', 'may move Post to any Group'],
      [`, where: { author: ${me} }`, '', 'Post.author'],
      [
        'delete: ["memberships(role: OWNER).person"]',
        ') @access(delete: ["memberships.person"], where: { memberships: { some: { role: { eq: OWNER } } } }',
        "another person's entry of Group.memberships",
      ],
    ],
  ],
  [
    'memberships with states',
    states,
    [
      ['[INVITED, MEMBER]', '[INVITED, MEMBER, BANNED]', 'may set Membership.role, and so read Group.address'],
      ['[INVITED, MEMBER]', '[MEMBER, ADMIN]', 'may set Membership.role, and so update Group'],
      ['"], write:', '"], delete: ["person"], write:', 'may delete the Membership that bans them'],
      ['@access(remove: [])', '', 'may change Membership.group'],
      ['["signedIn"], write', '["everybody"], write', 'the required Membership.group is hidden'],
    ],
  ],
  [
    'shared documents',
    drive,
    [
      [
        '~owner @access(add: ["owner"], remove: ["owner"])',
        '~owner',
        '"editors" may change Doc.owner, and so delete Doc',
      ],
      ['@access(remove: ["owner"], add: ["owner"])', '', '"editors" may add Doc.folder, and so delete Doc'],
      ['"mayUpdate(self)"', '"target.members"', 'may add Doc.teams of any Doc that they can read'],
      ['add: ["owner", "editors"]', 'add: ["target"]', 'may add Doc.editors, and so update Doc'],
      ['add: ["owner", "editors"]', 'add: ["mayRead(self)"]', 'may add Doc.editors, and so update Doc'],
      ['add: ["lead"]', 'add: ["everybody"]', 'may add Team.members, and so read Doc'],
      ['folder: Folder', 'folder: Folder!', 'the required Doc.folder is hidden'],
    ],
  ],
  [
    'repositories',
    forge,
    [
      ['"mayDelete(self)"', '"maintainers"', '"maintainers" may add Repo.admins, and so delete Repo'],
      ['@access(remove: ["org.owners"])', '', '"maintainers" may change Repo.org'],
      ['~reporter @access(remove: [])', '~reporter', "may change Issue.reporter, and so write in another's name"],
      ['create: ["reporter"]', 'create: ["reporter", "repo.writers.members"]', 'may create Issue with any reporter'],
      ['create: ["reporter"]', 'create: ["signedIn"]', 'may create Issue with any reporter'],
    ],
  ],
  [
    'channels',
    chat,
    [
      ['add: ["self"], remove: ["self"]', 'add: ["self"], remove: ["target"]', 'may remove Person.blocked'],
      ['add: ["target.admins"], ', '', 'may add Person.workspace, and so read Channel'],
      ['@access(add: ["target.members"])', '', 'may create Message in any Channel'],
      ['read: ["channel.members"]', 'read: ["everybody"]', 'the required Message.channel is hidden'],
    ],
  ],
];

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
      `schema:4: "admins" may change Club.owner, and so delete Club: protect it with @access(remove: []), or state ${intended}`,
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

  test('gives way to a directive of the app', () => {
    const { warnings } = read('directive @intended(by: Int) on OBJECT extend type Person @intended(by: 1)');
    expect(warnings).toEqual([expect.stringContaining('a directive that the app defines')]);
  });
});

test('a search that is cut says so', () => {
  const flags = Array.from({ length: 24 }, (_, nth) => `flag${nth}`);
  const either = flags.map((flag) => `{ or: [{ ${flag}: { eq: 1 } }, { ${flag}: { eq: 2 } }] }`);
  const { warnings } = read(`type Box @entity @access(read: ["everybody"], where: { and: [${either.join()}] }) {
    ${flags.map((flag) => `${flag}: Int @index`).join(' ')} }`);
  expect(warnings).toEqual([expect.stringContaining('warnings may be missing')]);
});
