/**
 * Goal: the schema has queries and mutations for each entity type. Method: the types of an app, written and read through a node in memory.
 */
import { beforeEach, describe, expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const served = schemaWith(`
  interface Captioned { caption: String }
  type Picture implements Captioned @entity(key: "url") {
    url: String!
    caption: String
    taken: DateTime
    audience: Circle
    sizes: [Int!]
    rating: Int! @default(value: 3)
    owner: User @association(type: "paintedby", inverse: "painted")
    tags: [User!]! @association(type: "shows", inverse: "shownin")
    idempotencyKey: String
  }
  enum Circle { ALL FRIENDS }
  extend type User { pictures: [Picture!]! @association(type: "painted", inverse: "paintedby") city: String! }
  type Sailor @entity(plural: "crew") { name: String! }
  type Search @entity { words: String! }
  type Feed @entity { of: String }
  type Like @entity { of: String }
`);

let gateway: TestGateway;
let ada: string;
let bob: string;
beforeEach(async () => {
  gateway = new TestGateway(served);
  ada = await gateway.user('ada', { city: 'London' });
  bob = await gateway.user('bob', { city: 'Paris' });
});

const create = `mutation($input: CreatePictureInput!) { createPicture(input: $input) { picture { id } commit { index replayed } } }`;
const update = `mutation($input: UpdatePictureInput!) { updatePicture(input: $input) { picture { id } commit { index } } }`;
const seen = `{ caption taken audience sizes rating owner { handle } tags { totalCount nodes { handle } } }`;
const read = `query($id: ID!) { picture(id: $id) ${seen} }`;

async function picture(input: object): Promise<string> {
  return textAt(await gateway.data(create, { input }), 'createPicture', 'picture', 'id');
}

test('an entity is found by an interface of the app', async () => {
  const id = await picture({ url: 'x', caption: 'Sea', owner: ada });
  const query = 'query($id: ID!) { node(id: $id) { ... on Captioned { caption } } }';
  expect(await gateway.data(query, { id })).toEqual({ node: { caption: 'Sea' } });
});

describe('a mutation of a declared type', () => {
  test('creates an entity with its properties and associations in one commit', async () => {
    const taken = '2026-01-02T03:04:05.000Z';
    const before = gateway.node.state.appliedIndex;
    const input = { url: 'x', caption: 'Sea', taken, audience: 'FRIENDS', sizes: [1, 2], owner: ada, tags: [ada, bob] };
    const id = await picture(input);
    expect(gateway.node.state.appliedIndex).toBe(before + 1);
    expect(await gateway.data(read, { id })).toEqual({
      picture: {
        caption: 'Sea',
        taken,
        audience: 'FRIENDS',
        sizes: [1, 2],
        rating: 3,
        owner: { handle: 'ada' },
        tags: { totalCount: 2, nodes: [{ handle: 'bob' }, { handle: 'ada' }] },
      },
    });
    const mine =
      '{ user(handle: "ada") { pictures { nodes { url } } } pictures(first: 5) { totalCount nodes { url } } }';
    expect(await gateway.data(mine)).toEqual({
      user: { pictures: { nodes: [{ url: 'x' }] } },
      pictures: { totalCount: 1, nodes: [{ url: 'x' }] },
    });
  });

  test('changes only what is given; null clears', async () => {
    const id = await picture({ url: 'x', caption: 'Sea', rating: 5, owner: ada, tags: [ada] });
    await gateway.data(update, { input: { id, rating: 1 } });
    expect(await gateway.data(read, { id })).toMatchObject({
      picture: { caption: 'Sea', rating: 1, owner: { handle: 'ada' }, tags: { totalCount: 1 } },
    });
    await gateway.data(update, {
      input: { id, caption: null, owner: bob, tags: { connect: [bob], disconnect: [ada] } },
    });
    expect(await gateway.data(read, { id })).toMatchObject({
      picture: { caption: null, rating: 1, owner: { handle: 'bob' }, tags: { nodes: [{ handle: 'bob' }] } },
    });
    await gateway.data(update, { input: { id, owner: null } });
    expect(await gateway.data(read, { id })).toMatchObject({ picture: { owner: null } });
  });

  test('takes effect once for each key, and checks the version that it was given', async () => {
    const input = { url: 'x', owner: ada, idempotencyKey: 'k', idempotencyKey_: 'a property' };
    const first = await gateway.data(create, { input });
    const second = await gateway.data(create, { input });
    expect(second['createPicture']).toMatchObject({ picture: { id: textAt(first, 'createPicture', 'picture', 'id') } });
    expect(second['createPicture']).toMatchObject({ commit: { replayed: true } });
    expect(await gateway.data('{ picture(url: "x") { idempotencyKey } }')).toEqual({
      picture: { idempotencyKey: 'a property' },
    });
    const id = textAt(first, 'createPicture', 'picture', 'id');
    expect(await gateway.errors(update, { input: { id, rating: 2, ifVersion: '999' } })).toEqual([
      'CONFLICT updatePicture',
    ]);
  });

  test('deletes entities of its type only', async () => {
    const id = await picture({ url: 'x', owner: ada });
    const remove = 'mutation($id: ID!) { deletePicture(input: { id: $id }) { deletedId } }';
    expect(await gateway.errors(remove, { id: ada })).toEqual(['BAD_INPUT deletePicture']);
    expect(await gateway.data(remove, { id })).toEqual({ deletePicture: { deletedId: id } });
    expect(await gateway.data(read, { id })).toEqual({ picture: null });
  });

  test.each([
    ['a property that is not declared', { url: 'y', captoin: 'Sea' }, /"captoin" is not defined by type/],
    ['a missing required property', { caption: 'Sea' }, /"url" of type "CreatePictureInput" is required/],
    ['a key that ends with a space', { url: 'a b ', tags: [] }, /^url may only contain printable characters/],
    ['an empty key', { url: '', tags: [] }, /^url must be unique and cannot be empty$/],
    ['a text that is not an id', { url: 'y', owner: 'x' }, /^owner: "x" is not a valid id$/],
    ['a key that is taken', { url: 'taken' }, /^another Picture already has the url "taken"$/],
    ['an association with an entity of another type', { url: 'y', tags: ['PHOTO'] }, /^tags must be the id of a User/],
  ])('refuses %s, and changes nothing', async (_what, input, message) => {
    const taken = await picture({ url: 'taken', owner: ada });
    const tags = 'tags' in input ? { tags: input.tags.map(() => taken) } : {};
    const { errors } = await gateway.execute(create, { input: { owner: ada, ...input, ...tags } });
    expect(errors?.map((error) => error.message)).toEqual([expect.stringMatching(message)]);
    expect(await gateway.data('{ pictures { totalCount } }')).toEqual({ pictures: { totalCount: 1 } });
  });
});

describe('an association that is required', () => {
  const owned = schemaWith(`
    type Album @entity { title: String! pages: [Page!]! @association(type: "pages", inverse: "pageof") }
    type Page @entity { album: Album! @association(type: "pageof", inverse: "pages", onDelete: CASCADE) }`);

  test('is a required field of the input, and can only be replaced', async () => {
    const own = new TestGateway(owned);
    expect(await own.errors('mutation { createPage(input: {}) { page { id } } }')).toEqual(['BAD_INPUT']);
    const album = async (title: string): Promise<string> => {
      const data = await own.data(`mutation { createAlbum(input: { title: "${title}" }) { album { id } } }`);
      return textAt(data, 'createAlbum', 'album', 'id');
    };
    const [one, other] = [await album('one'), await album('other')];
    const made = await own.data(
      'mutation($one: ID!) { createPage(input: { album: $one }) { page { id album { title } } } }',
      {
        one,
      },
    );
    const id = textAt(made, 'createPage', 'page', 'id');
    const move =
      'mutation($id: ID!, $to: ID) { updatePage(input: { id: $id, album: $to }) { page { album { title } } } }';
    expect(await own.data(move, { id, to: other })).toEqual({ updatePage: { page: { album: { title: 'other' } } } });
    expect(await own.errors(move, { id, to: null })).toEqual(['BAD_INPUT updatePage']);
    const take =
      'mutation($other: ID!, $id: ID!) { updateAlbum(input: { id: $other, pages: { disconnect: [$id] } }) { album { id } } }';
    expect(await own.errors(take, { other, id })).toEqual(['CONFLICT updateAlbum']);
    await own.data('mutation($other: ID!) { deleteAlbum(input: { id: $other }) { deletedId } }', { other });
    expect(await own.data('query($id: ID!) { page(id: $id) { id } }', { id })).toEqual({ page: null });
  });
});

describe('associations with declared properties', () => {
  const clubs = schemaWith(`
    type Club @entity(key: "slug") {
      slug: String!
      members: [User!]! @association(type: "members", inverse: "memberof", properties: "Membership")
      hall: Hall @association(type: "meetsin", inverse: "hosts", properties: "Booking")
    }
    extend type User { clubs: [Club!]! @association(type: "memberof", inverse: "members") }
    type Hall @entity { name: String! }
    type Membership { role: MemberRole! since: DateTime note: String }
    type Booking { hour: Int! }
    enum MemberRole { ADMIN MEMBER }`);
  const since = '2026-01-02T03:04:05.000Z';
  const members = '{ club(slug: "chess") { members { edges { node { handle } properties { role since note } } } } }';
  const change = 'mutation($input: UpdateClubInput!) { updateClub(input: $input) { club { slug } } }';

  test('are given with the id of the other end, and read at both ends', async () => {
    const own = new TestGateway(clubs);
    const [one, two] = [await own.user('one'), await own.user('two')];
    const made = `mutation($input: CreateClubInput!) { createClub(input: $input) { club { id } } }`;
    const input = { slug: 'chess', members: [{ id: one, role: 'ADMIN', since, note: 'x' }] };
    const id = textAt(await own.data(made, { input }), 'createClub', 'club', 'id');
    await own.data(change, { input: { id, members: { connect: [{ id: two, role: 'MEMBER' }] } } });
    // The first member keeps its position in the list, and the properties that the input leaves out.
    await own.data(change, { input: { id, members: { connect: [{ id: one, role: 'MEMBER', note: null }] } } });
    expect(await own.data(members)).toEqual({
      club: {
        members: {
          edges: [
            { node: { handle: 'two' }, properties: { role: 'MEMBER', since: null, note: null } },
            { node: { handle: 'one' }, properties: { role: 'MEMBER', since, note: null } },
          ],
        },
      },
    });
    expect(await own.data('{ user(handle: "one") { clubs { edges { node { slug } properties { role } } } } }')).toEqual(
      {
        user: { clubs: { edges: [{ node: { slug: 'chess' }, properties: { role: 'MEMBER' } }] } },
      },
    );
    await own.data(change, { input: { id, members: { disconnect: [one, two] } } });
    expect(await own.data(members)).toEqual({ club: { members: { edges: [] } } });
  });

  test('are checked, also where they are written as JSON', async () => {
    const own = new TestGateway(clubs);
    const one = await own.user('one');
    const club = await own.data('mutation { createClub(input: { slug: "chess" }) { club { id } } }');
    const id = textAt(club, 'createClub', 'club', 'id');
    const add = 'mutation($input: AssociationInput!) { addAssociation(input: $input) { changed } }';
    const edge = { from: id, type: 'members', to: one };
    const messageOf = async (query: string, input: object): Promise<string | undefined> =>
      (await own.execute(query, { input })).errors?.[0]?.message;
    expect(await messageOf(add, edge)).toBe('members.role is required');
    expect(await messageOf(add, { ...edge, properties: { role: 'KING' } })).toContain('must be one of ADMIN, MEMBER');
    expect(
      await messageOf(add, { from: one, type: 'memberof', to: id, properties: { role: 'ADMIN' } }),
    ).toBeUndefined();
    expect(await messageOf(change, { id, members: { connect: [{ id: one }] } })).toContain('"role"');
  });

  test('work for an association that is not a list', async () => {
    const own = new TestGateway(clubs);
    const hall = textAt(
      await own.data('mutation { createHall(input: { name: "x" }) { hall { id } } }'),
      'createHall',
      'hall',
      'id',
    );
    const made =
      'mutation($hall: ID!) { createClub(input: { slug: "go", hall: { id: $hall, hour: 8 } }) { club { id hall { name } } } }';
    const id = textAt(await own.data(made, { hall }), 'createClub', 'club', 'id');
    const booked = `query($id: ID!, $hall: ID!) { association(from: $id, type: "meetsin", to: $hall) { properties } }`;
    await own.data(change, { input: { id, hall: { id: hall, hour: 9 } } });
    expect(await own.data(booked, { id, hall })).toEqual({ association: { properties: { hour: 9 } } });
    await own.data(change, { input: { id, hall: null } });
    expect(await own.data(booked, { id, hall })).toEqual({ association: null });
  });
});

describe('a query of one entity', () => {
  test('takes its id or its key, and exactly one of them', async () => {
    const id = await picture({ url: 'x' });
    expect(
      await gateway.data('query($id: ID) { picture(id: $id) { url } other: picture(url: "x") { id } }', { id }),
    ).toEqual({ picture: { url: 'x' }, other: { id } });
    expect(await gateway.data('{ picture(url: "none") { id } }')).toEqual({ picture: null });
    expect(await gateway.errors('{ picture { id } }')).toEqual(['BAD_INPUT picture']);
    expect(await gateway.errors('query($id: ID) { picture(id: $id, url: "x") { id } }', { id })).toEqual([
      'BAD_INPUT picture',
    ]);
    expect(await gateway.errors('query($id: ID) { picture(id: $id) { id } }', { id: ada })).toEqual([
      'BAD_INPUT picture',
    ]);
  });
});

describe('a property that is unique', () => {
  const people = schemaWith(`type Member @entity(key: "email") {
    email: String! phone: String @unique badge: String! @unique name: String }`);

  test('finds its entity, and is refused to another one', async () => {
    const own = new TestGateway(people);
    const add = (values: string): Promise<readonly string[]> =>
      own.errors(`mutation { createMember(input: { ${values} }) { member { id } } }`);
    expect(await add('email: "a@x", badge: "1", phone: "555"')).toEqual([]);
    expect(await add('email: "b@x", badge: "2"')).toEqual([]);
    expect(await add('email: "c@x", badge: "1"')).toEqual(['CONFLICT createMember']);
    expect(await add('email: "c@x", badge: "3", phone: "555"')).toEqual(['CONFLICT createMember']);
    // Equal values of different properties do not conflict.
    expect(await add('email: "555", badge: "a@x"')).toEqual([]);
    const found = '{ member(phone: "555") { id email } other: member(badge: "2") { email } }';
    const { member, other } = await own.data(found);
    expect([member, other]).toMatchObject([{ email: 'a@x' }, { email: 'b@x' }]);
    const change =
      'mutation($id: ID!, $badge: String) { updateMember(input: { id: $id, badge: $badge, phone: null }) { member { phone } } }';
    const { id } = member as { readonly id: string };
    expect(await own.errors(change, { id, badge: '2' })).toEqual(['CONFLICT updateMember']);
    expect(await own.data(change, { id, badge: '9' })).toEqual({ updateMember: { member: { phone: null } } });
    expect(await own.data('{ member(phone: "555") { id } }')).toEqual({ member: null });
    await own.data('mutation($id: ID!) { deleteMember(input: { id: $id }) { deletedId } }', { id });
    expect(await add('email: "a@x", badge: "9", phone: "555"')).toEqual([]);
    expect(await own.errors('{ member(phone: "555", badge: "9") { id } }')).toEqual(['BAD_INPUT member']);
  });
});

describe('users and statuses', () => {
  test('have what declared types have, with the properties and associations that an app adds', async () => {
    const id = await picture({ url: 'x' });
    const grace = await gateway.user('grace', { city: 'Yale', friends: [ada], pictures: [id] });
    const people = '{ user(handle: "grace") { city friends { nodes { handle } } pictures { nodes { url } } } }';
    expect(await gateway.data(people)).toEqual({
      user: { city: 'Yale', friends: { nodes: [{ handle: 'ada' }] }, pictures: { nodes: [{ url: 'x' }] } },
    });
    const posted = `mutation($ada: ID!, $likedBy: [ID!]) {
      createStatus(input: { text: "Hi", author: $ada, likedBy: $likedBy }) { status { author { handle } likedBy { totalCount } } } }`;
    expect(await gateway.data(posted, { ada, likedBy: [bob, grace] })).toEqual({
      createStatus: { status: { author: { handle: 'ada' }, likedBy: { totalCount: 2 } } },
    });
  });

  test('are found by the properties that an app makes unique', async () => {
    const own = new TestGateway(
      schemaWith('extend type User { phone: String @unique } extend type Status { slug: String @unique }'),
    );
    const id = await own.user('ada', { phone: '555' });
    await own.data('mutation { createStatus(input: { text: "Hi", slug: "hi" }) { status { id } } }');
    expect(await own.data('{ user(phone: "555") { id } status(slug: "hi") { text } }')).toEqual({
      user: { id },
      status: { text: 'Hi' },
    });
  });

  test('can still be given a property that an app requires as JSON', async () => {
    const input = { handle: 'eve', name: 'Eve', properties: { city: 'Rome' } };
    const made = 'mutation($input: CreateUserInput!) { createUser(input: $input) { user { city } } }';
    expect(await gateway.data(made, { input })).toEqual({ createUser: { user: { city: 'Rome' } } });
    const { errors } = await gateway.execute(made, { input: { handle: 'bo', name: 'Bo' } });
    expect(errors?.[0]?.message).toBe('city is required');
  });
});

test('names that are stated are used, and where something else has a name, Entity is added', async () => {
  await gateway.data('mutation { createSailor(input: { name: "Ada" }) { sailor { name } } }');
  expect(await gateway.data('{ crew { nodes { name } } }')).toEqual({ crew: { nodes: [{ name: 'Ada' }] } });
  const made = await gateway.data('mutation { createSearch(input: { words: "a" }) { search { id } } }');
  const id = textAt(made, 'createSearch', 'search', 'id');
  const search = 'query($id: ID!) { searchEntity(id: $id) { words } searches { totalCount } }';
  expect(await gateway.data(search, { id })).toEqual({ searchEntity: { words: 'a' }, searches: { totalCount: 1 } });
  await gateway.data('mutation { createFeed(input: { of: "b" }) { feed { id } } }');
  expect(await gateway.data('{ feeds { nodes { of } } }')).toEqual({ feeds: { nodes: [{ of: 'b' }] } });
  const kind = 'mutation { createLike(input: { of: "b" }) { __typename like { of } } }';
  expect(await gateway.data(kind)).toEqual({ createLike: { __typename: 'LikeEntityPayload', like: { of: 'b' } } });
});

test.each([
  [
    'a plural that another query has',
    'type City @entity { a: Int }\n"Told."\ntype Town @entity(plural: "cities") { a: Int }',
    'types.graphql:3: plural cannot be cities: something else has that name',
  ],
  [
    'one name for one and for all',
    'type Sheep @entity(plural: "sheep") { a: Int }',
    'types.graphql:1: singular and plural are both sheep',
  ],
  ['a name that no field can have', 'type City @entity(singular: "a city") { a: Int }', 'not "a city"'],
  [
    'a query of its own',
    'type City @entity { a: Int }\nextend type Query { cities: Int }',
    'types.graphql:2: Query.cities is neither a property nor an association',
  ],
  [
    'at a list what happens after a deletion',
    'type Album @entity {\n pages: [Page!]! @association(type: "a", inverse: "b", onDelete: CASCADE) }\ntype Page @entity { a: Int }',
    'types.graphql:2: pages is a list, and onDelete says what happens to the Album',
  ],
  [
    'that what is required may be detached',
    'type Album @entity { a: Int }\ntype Page @entity {\n album: Album! @association(type: "a", inverse: "b", onDelete: DETACH) }',
    'types.graphql:3: a Page cannot be without its album',
  ],
  [
    'a unique number',
    'type Page @entity {\n number: Int @unique }',
    'types.graphql:2: number is @unique and must be a property of type String',
  ],
  [
    'properties that no object type declares',
    'type Page @entity {\n next: [Page!]! @association(type: "a", properties: "Page") }',
    'types.graphql:2: properties of next must name an object type without @entity, not Page',
  ],
  [
    'different properties at both ends',
    'type Page @entity {\n next: [Page!]! @association(type: "a", inverse: "b", properties: "A")\n back: [Page!]! @association(type: "b", inverse: "a", properties: "B") }\ntype A { a: Int } type B { a: Int }',
    'types.graphql:2: a has the properties A, but its inverse has B',
  ],
  [
    'that the first of a type needs another one',
    'type Page @entity {\n next: Page! @association(type: "a", inverse: "b") }',
    'types.graphql:2: next must be nullable, since the first Page cannot lead to another one',
  ],
])('a schema that states %s is refused with file and line', (_what, types, message) => {
  expect(() => schemaWith(types)).toThrow(message);
});

test('the properties of a single association are read beside it, at both ends of the association', async () => {
  const gateway = new TestGateway(
    schemaWith(`type Loan @entity { to: Person @association(type: "lentto", inverse: "borrows", properties: "Period") toProperties: String }
      type Person @entity(key: "name", plural: "people") { name: String! loans: [Loan!]! @association(type: "borrows", inverse: "lentto") }
      type Period { from: Int! }`),
  );
  const { createPerson } = await gateway.data('mutation { createPerson(input: { name: "Ada" }) { person { id } } }');
  const { person } = createPerson as { person: { id: string } };
  const fields = 'to { name } toProperties toProperties_ { from }';
  const lent = `mutation { createLoan(input: { to: { id: "${person.id}", from: 3 } }) { loan { ${fields} } } }`;
  const loan = { to: { name: 'Ada' }, toProperties: null, toProperties_: { from: 3 } };
  expect(await gateway.data(lent)).toEqual({ createLoan: { loan } });
  expect(await gateway.data(`mutation { createLoan(input: {}) { loan { ${fields} } } }`)).toEqual({
    createLoan: { loan: { to: null, toProperties: null, toProperties_: null } },
  });
  expect(await gateway.data('{ people { nodes { loans { edges { properties { from } } } } } }')).toEqual({
    people: { nodes: [{ loans: { edges: [{ properties: { from: 3 } }] } }] },
  });
});

test('a batch can disconnect an entity that it has created', async () => {
  const disconnect = { id: ada, pictures: { disconnect: ['#0'] } };
  const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  await gateway.data(batch, {
    operations: [{ createPicture: { url: 'new', owner: ada } }, { updateUser: disconnect }],
  });
  expect(await gateway.data('{ picture(url: "new") { owner { id } } }')).toEqual({ picture: { owner: null } });
  const alone = 'mutation ($input: UpdateUserInput!) { updateUser(input: $input) { __typename } }';
  expect((await gateway.execute(alone, { input: disconnect })).errors).toMatchObject([
    { extensions: { code: 'BAD_INPUT' } },
  ]);
});
