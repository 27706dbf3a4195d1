/** Common designs of rules, which deserve no warning, and ordinary mistakes in each. */

const people = `extend schema @strict
  type Person @entity(key: "name") @subject @access(read: ["everybody"], write: ["self"]) { name: String! }`;

/** A whole schema with these types. `~name` stands for an association of that name. */
export function withPeople(sdl: string): string {
  return `${people}\n${sdl.replaceAll(/~(\w+)/g, '@association(type: "$1", inverse: "$1of")')}`;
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

const applications = `
  enum Stage { APPLIED INVITED MEMBER ADMIN }
  type Club @entity @access(read: ["signedIn"], update: ["memberships(role: ADMIN).person"]) {
    memberships: [Membership!]! @association(of: "club")
  }
  type Membership @entity @unique(fields: ["club", "person"])
    @access(read: ["person", "mayUpdate(club)"], write: ["mayUpdate(club)"], delete: ["person"])
    @access(create: ["person"], where: { role: { eq: APPLIED } })
    @access(update: ["person"], where: { role: { eq: INVITED } }, after: { role: { eq: MEMBER } }) {
    role: Stage! @index
    nickname: String
    club: Club! @access(remove: [])
    person: Person! @access(remove: [])
  }
  type Note @entity @access(read: ["club.memberships(role: [MEMBER, ADMIN]).person"]) { club: Club! }`;

const firms = `
  enum Duty { STAFF BOSS }
  type Firm @entity @access(read: ["signedIn"], update: ["jobs(duty: BOSS).person"]) { jobs: [Position!]! @association(of: "firm") }
  type Position @entity @access(read: ["signedIn"], write: ["mayUpdate(firm)"], update: ["person"]) {
    duty: Duty! @index @access(write: ["mayUpdate(firm)"])
    title: String
    firm: Firm! @access(remove: [])
    person: Person! @access(remove: [])
  }
  type Project @entity @access(read: ["lead"]) @access(read: ["firm.jobs.person"], where: { isSecret: { eq: false } }) {
    isSecret: Boolean! @index
    lead: Person!
    firm: Firm
  }
  type Task @entity @access(read: ["mayRead(project)"]) { project: Project! }
  type Memo @entity @access(read: ["writer", "firm.jobs.person"], write: ["writer"]) {
    firm: Firm! @access(add: ["target.jobs.person"])
    writer: Person!
  }`;

const adverts = `
  extend type Person {
    isModerator: Boolean! @default(value: false) @index @access(write: [])
    blocked: [Person!]! ~blocks @access(read: ["self"], add: ["self"], remove: ["self"])
  }
  type Advert @entity @access(read: ["everybody"], write: ["seller"])
    @access(delete: ["everybody"], caller: { isModerator: { eq: true } })
    @deny(read: ["seller.blocked", "seller.blocksof"], caller: { isModerator: { eq: false } }) {
    seller: Person!
  }`;

const orders = `
  type Shop @entity
    @right(name: "boss", who: ["owner"])
    @right(name: "staff", who: ["clerks", "may(boss)"])
    @access(read: ["everybody"], write: ["may(boss)"], update: ["may(staff)"]) {
    owner: Person! @access(remove: [])
    clerks: [Person!]! @access(add: ["may(boss)"], remove: ["may(boss)"])
    deputy: Person @access(add: ["may(boss)"], remove: ["may(boss)"])
  }
  type Order @entity
    @right(name: "approve", who: ["shop.owner", "shop.deputy"])
    @access(read: ["may(staff, shop)"], create: ["maker and may(staff, shop)"]) {
    shop: Shop!
    maker: Person!
  }`;

const purchases = `
  type Product @entity @access(read: ["everybody"], write: ["seller"]) @right(name: "buyer", who: ["orders(isPaid: true).buyer"]) {
    seller: Person!
    orders: [Order!]! @association(of: "product")
  }
  type Order @entity @access(read: ["buyer", "product.seller"], update: ["product.seller"])
    @access(create: ["buyer"], where: { isPaid: { eq: false } }) {
    isPaid: Boolean! @default(value: false) @index
    buyer: Person! @access(remove: [])
    product: Product! @access(remove: [])
  }
  type Review @entity @access(read: ["everybody"], write: ["author and may(buyer, product)"]) { author: Person! product: Product! }`;

const bookings = `
  enum Stage { ASKED CONFIRMED CANCELLED }
  type Room @entity @access(read: ["signedIn"], write: ["host"]) { host: Person! bookings: [Booking!]! @association(of: "room") }
  type Booking @entity @access(read: ["guest", "room.host"])
    @access(create: ["guest"], where: { stage: { eq: ASKED } })
    @access(update: ["room.host"], where: { stage: { eq: ASKED } }, after: { stage: { in: [CONFIRMED, CANCELLED] } })
    @access(update: ["guest"], where: { stage: { in: [ASKED, CONFIRMED] } }, after: { stage: { eq: CANCELLED } }) {
    stage: Stage! @index
    guest: Person! @access(remove: [])
    room: Room! @access(remove: [])
  }
  type Code @entity @access(read: ["room.host", "room.bookings(stage: CONFIRMED).guest"], write: ["room.host"]) { room: Room! }
  type Key @entity @access(read: ["booking.room.host"], write: ["booking.room.host"])
    @access(read: ["booking.guest"], where: { booking: { stage: { eq: CONFIRMED } } }) {
    booking: Booking!
  }`;

const spaces = `
  enum Rank { READER EDITOR }
  type Space @entity @right(name: "member", who: ["seats.person"]) @right(name: "editor", who: ["seats(rank: EDITOR).person"])
    @access(read: ["everybody"], write: ["owner"], update: ["admins"]) {
    owner: Person @access(add: ["owner"], remove: ["owner"])
    admins: [Person!]! @access(add: ["owner"], remove: ["owner"])
    seats: [Seat!]! @association(of: "space")
    notes: String @access(read: ["may(editor)"])
  }
  type Seat @entity @access(read: ["everybody"], write: ["space.owner"]) { rank: Rank! @index space: Space! person: Person! }
  type Page @entity @access(read: ["may(member, space)"], delete: ["may(editor, space)"]) { space: Space! }`;

type Mistake = readonly [right: string, wrong: string, warning: string];

const ofMembers = 'update: ["group.memberships.person"], where';
export const designs: readonly (readonly [name: string, sdl: string, readonly Mistake[]])[] = [
  [
    'groups with roles',
    groups,
    [
      ['delete: ["person"]', 'update: ["person"]', '"person" may set Membership.role, and so update Group'],
      ['delete: ["person"]', 'update: ["person"]', 'may change Membership.group'],
      ['delete: ["person"]', 'create: ["person"]', 'anybody, as "person", may create Membership'],
      [
        'role: { eq: MEMBER }, group',
        'group',
        'limit "person" in create of Membership with where: { role: { eq: MEMBER }, group: {isOpen: {eq: true}} }',
      ],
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
      ['"], write:', '"], delete: ["person"], write:', 'may delete their Membership while its role is BANNED'],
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
  [
    'applications and invitations',
    applications,
    [
      ['eq: APPLIED', 'eq: INVITED', 'may create Membership and then set Membership.role, and so read Note'],
      ['{ eq: INVITED }', '{ in: [APPLIED, INVITED] }', 'may create Membership and then set Membership.role'],
      [
        '{ eq: INVITED }',
        '{ in: [APPLIED, INVITED] }',
        'in update of Membership with where: { role: { eq: INVITED } }',
      ],
      ['where: { role: { eq: INVITED } }, ', '', '"person" may set Membership.role, and so read Note'],
      ['after: { role: { eq: MEMBER } }', 'after: {}', 'may set Membership.role, and so update Club'],
      ['Club! @access(remove: [])', 'Club!', 'may change Membership.club'],
      ['delete: ["person"]', 'update: ["person"]', 'see docs/rules.md#allowed-state-changes'],
    ],
  ],
  [
    'firms',
    firms,
    [
      [
        '@index @access(write: ["mayUpdate(firm)"])',
        '@index',
        'protect Position.duty with @access(write: ["mayUpdate(firm)"])',
      ],
      [
        '"mayRead(project)"',
        '"project.firm.jobs.person"',
        'with "project.firm.jobs.person and mayRead(project)", or state',
      ],
      ['@access(add: ["target.jobs.person"])', '', 'may create Memo in any Firm'],
    ],
  ],
  [
    'named rights',
    orders,
    [
      [
        'Person @access(add: ["may(boss)"], remove: ["may(boss)"])',
        'Person',
        'may change Shop.deputy, and so get the right Order.approve',
      ],
      ['"maker and may(staff, shop)"', '"maker"', 'in create of Order with "maker and may(staff, shop)"'],
      ['Person! @access(remove: [])', 'Person!', '"may(staff)" may change Shop.owner, and so delete Shop'],
    ],
  ],
  [
    'purchases',
    purchases,
    [
      [
        ', where: { isPaid: { eq: false } }',
        '',
        'limit "buyer" in create of Order with where: { isPaid: { eq: false } }',
      ],
    ],
  ],
  [
    'bookings',
    bookings,
    [
      [
        'after: { stage: { eq: CANCELLED } }',
        'after: {}',
        'limit "guest" in update of Booking with after: { stage: { in: [ASKED, CANCELLED] } }',
      ],
      ['{ eq: CANCELLED }', '{ in: [CONFIRMED, CANCELLED] }', 'with after: { stage: { eq: CANCELLED } }'],
      [
        '["guest"], where: { stage: { eq: ASKED } }',
        '["guest"]',
        'limit "guest" in create of Booking with where: { stage: { in: [ASKED, CANCELLED] } }',
      ],
    ],
  ],
  [
    'spaces',
    spaces,
    [
      [
        'Person @access(add: ["owner"], remove: ["owner"])',
        'Person',
        'protect Space.owner with @access(add: ["owner"]) @access(remove: [])',
      ],
      [
        '["seats(rank: EDITOR).person"]',
        '["seats.person"], where: { seats: { some: { rank: { eq: EDITOR } } } }',
        'replace "seats.person" in the right editor of Space and the condition of its where with "seats(rank: EDITOR).person"',
      ],
      [
        ', delete: ["may(editor, space)"]',
        `) @access(delete: ["signedIn"], where: { space: { and: [{ seats: { some: { rank: { eq: EDITOR } } } }, { seats: { some: { person: ${me} } } }] } }`,
        'with "space.seats(rank: EDITOR).person"',
      ],
      [
        ', delete: ["may(editor, space)"]',
        ') @access(delete: ["may(member, space)"], where: { space: { seats: { some: { rank: { eq: EDITOR } } } } }',
        'with "may(member, space) and space.seats(rank: EDITOR).person"',
      ],
    ],
  ],
  [
    'moderators and blocks',
    adverts,
    [
      [
        ', caller: { isModerator: { eq: false } }',
        '',
        'to Person.blocked, and so take away their right to delete Advert',
      ],
      ['@access(write: [])', '', 'people can set their own isModerator'],
      ['@default(value: false) @index @access(write: [])', '@index', 'with @default(value: false) @access(write: [])'],
    ],
  ],
];
