/**
 * Goal: data that is renamed with `@was` can be read, found, filtered and changed under its new name, whichever schema it was written with,
 * even while nodes with both schemas run. Method: two gateways, one with the schema before the change and one with the schema after it,
 * over the same graph.
 */
import { beforeEach, describe, expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt } from './testing/test-gateway.ts';

const before = schemaWith(`
  type Photo @entity(key: "url") {
    url: String!
    caption: String @index
    slug: String @unique
    taken: DateTime @index
    audience: Audience! @index @default(value: "FRIENDS")
    tags: [User!]! @association(type: "tags", inverse: "taggedin", properties: "Tagging")
    owner: User @association(type: "ownedby", inverse: "owns")
  }
  type Tagging { mood: Mood place: String }
  enum Mood { GLAD SAD }
  enum Audience { ALL FRIENDS }
  extend type User { photos: [Photo!]! @association(type: "taggedin", inverse: "tags") }
`);
const after = schemaWith(`
  type Picture @entity(key: "address") @was(name: "Photo") {
    address: String! @was(name: "url")
    title: String @index @was(name: "caption")
    code: String @unique @was(name: "slug")
    shot: DateTime @index @was(name: "taken")
    audience: Circle! @index @default(value: "CLOSE")
    people: [User!]! @association(type: "shows", inverse: "shownin", properties: "Showing") @was(name: "tags")
    holder: User @association(type: "ownedby", inverse: "owns")
  }
  type Showing { feeling: Mood @was(name: "mood") place: String }
  enum Mood { HAPPY @was(name: "GLAD") SAD }
  enum Circle { ALL CLOSE @was(name: "FRIENDS") }
  extend type User { pictures: [Picture!]! @association(type: "shownin", inverse: "shows") @was(name: "taggedin") }
`);

const shot = '2026-01-02T03:04:05.000Z';
const createPhoto = `mutation($input: CreatePhotoInput!) { createPhoto(input: $input) { photo { id } } }`;
const createPicture = `mutation($input: CreatePictureInput!) { createPicture(input: $input) { picture { id } } }`;
const photo = `{ __typename id url caption slug taken audience properties tags { totalCount edges { node { handle } properties { mood place } } } }`;
const picture = `{ __typename id address title code shot audience properties people { totalCount edges { node { handle } properties { feeling place } } } }`;

// The leader may be a node of either schema.
describe.each([
  ['before', before],
  ['after', after],
])('while the leader has the schema %s the change', (_which, leading) => {
  let old: TestGateway;
  let now: TestGateway;
  let ada: string;

  beforeEach(async () => {
    const { node } = new TestGateway(leading);
    old = new TestGateway(before, node);
    now = new TestGateway(after, node);
    ada = await old.user('ada');
  });

  const written = (): Promise<string> =>
    old
      .data(createPhoto, {
        input: { url: 'x', caption: 'Sea', slug: 's', taken: shot, tags: [{ id: ada, mood: 'GLAD', place: 'left' }] },
      })
      .then((data) => textAt(data, 'createPhoto', 'photo', 'id'));

  test('what was written before is read under the new names, and its id stays', async () => {
    const id = await written();
    const seen = {
      __typename: 'Picture',
      id,
      address: 'x',
      title: 'Sea',
      code: 's',
      shot,
      audience: 'CLOSE',
      properties: { address: 'x', title: 'Sea', code: 's', shot, audience: 'CLOSE' },
      people: { totalCount: 1, edges: [{ node: { handle: 'ada' }, properties: { feeling: 'HAPPY', place: 'left' } }] },
    };
    for (const by of ['address: "x"', 'code: "s"', `id: "${id}"`])
      expect(await now.data(`{ picture(${by}) ${picture} }`)).toEqual({ picture: seen });
    const generic = `{ node(id: "${id}") { ...P } entity(type: "Picture", key: "x") { ...P } entities(type: "Photo") { nodes { ...P } } }`;
    expect(await now.data(`${generic} fragment P on Picture ${picture}`)).toEqual({
      node: seen,
      entity: seen,
      entities: { nodes: [seen] },
    });
    expect(await now.data('{ user(handle: "ada") { pictures { totalCount nodes { title } } } }')).toEqual({
      user: { pictures: { totalCount: 1, nodes: [{ title: 'Sea' }] } },
    });
    const edge = `{ association(from: "${id}", type: "shows", to: "${ada}") { type properties } }`;
    expect(await now.data(edge)).toEqual({
      association: { type: 'shows', properties: { feeling: 'HAPPY', place: 'left' } },
    });
  });

  test('what is written with the new names is read by nodes that only know the former ones', async () => {
    const input = {
      address: 'x',
      title: 'Sea',
      code: 's',
      shot,
      audience: 'ALL',
      people: [{ id: ada, feeling: 'HAPPY' }],
    };
    const id = textAt(await now.data(createPicture, { input }), 'createPicture', 'picture', 'id');
    expect(await old.data(`{ photo(url: "x") ${photo} }`)).toEqual({
      photo: {
        __typename: 'Photo',
        id,
        url: 'x',
        caption: 'Sea',
        slug: 's',
        taken: shot,
        audience: 'ALL',
        properties: { url: 'x', caption: 'Sea', slug: 's', taken: shot, audience: 'ALL' },
        tags: { totalCount: 1, edges: [{ node: { handle: 'ada' }, properties: { mood: 'GLAD', place: null } }] },
      },
    });
    const asJson = `{ associations(from: "${id}", type: "shows") { edges { properties } } }`;
    expect(await now.data(asJson)).toEqual({ associations: { edges: [{ properties: { feeling: 'HAPPY' } }] } });
    const change = `mutation { updatePicture(input: { id: "${id}", title: null, audience: CLOSE, people: { disconnect: ["${ada}"] } })
      { picture { title audience people { totalCount } } } }`;
    expect(await now.data(change)).toEqual({
      updatePicture: { picture: { title: null, audience: 'CLOSE', people: { totalCount: 0 } } },
    });
    expect(await old.data('{ photo(url: "x") { caption audience tags { totalCount } } }')).toEqual({
      photo: { caption: null, audience: 'FRIENDS', tags: { totalCount: 0 } },
    });
  });

  test('it is filtered, sorted and counted, with cursors that nodes of both schemas take', async () => {
    for (const [url, caption] of [
      ['1', 'b'],
      ['2', 'a'],
      ['3', 'c'],
    ])
      await old.data(createPhoto, { input: { url, caption, audience: 'FRIENDS', tags: [{ id: ada }] } });
    await old.data(createPhoto, { input: { url: '4', caption: 'd', audience: 'ALL' } });
    const list = (after = '') =>
      `(where: { audience: { eq: CLOSE }, title: { gte: "a" } }, orderBy: { title: ASC }, first: 2${after})
        { totalCount nodes { title } pageInfo { endCursor } }`;
    const data = await now.data(`{ pictures${list()} user(handle: "ada") { pictures${list()} } }`);
    const page = { totalCount: 3, nodes: [{ title: 'a' }, { title: 'b' }] };
    expect(data).toMatchObject({ pictures: page, user: { pictures: page } });
    const cursor = textAt(data, 'pictures', 'pageInfo', 'endCursor');
    const next = await old.data(
      `{ photos(orderBy: { caption: ASC }, first: 2, after: "${cursor}") { nodes { url } } }`,
    );
    expect(next).toEqual({ photos: { nodes: [{ url: '3' }, { url: '4' }] } });
  });

  test('operations of any type take both names, and events have the new ones', async () => {
    const stream = await now.subscribe(
      `subscription { associationsChanged(from: ["${ada}"], types: ["shownin"]) { type kind } }`,
    );
    const first = stream[Symbol.asyncIterator]().next();
    const batch = `mutation($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }`;
    const operations = [
      { createEntity: { type: 'Picture', properties: { address: 'x', audience: 'CLOSE', more: 1 } } },
      { updateEntity: { id: '#0', properties: { title: 'new' } } },
      { addAssociation: { from: '#0', type: 'shows', to: ada, properties: { feeling: 'HAPPY' } } },
      { createEntity: { type: 'Photo', properties: { url: 'y', caption: 'old' } } },
    ];
    await now.data(batch, { operations });
    const entities = '{ entities(type: "Picture") { totalCount nodes { properties } } }';
    expect(await now.data(entities)).toEqual({
      entities: {
        totalCount: 2,
        nodes: [
          { properties: { address: 'y', audience: 'CLOSE', title: 'old' } },
          { properties: { address: 'x', audience: 'CLOSE', more: 1, title: 'new' } },
        ],
      },
    });
    expect((await first).value).toMatchObject({ data: { associationsChanged: { type: 'shownin', kind: 'ADDED' } } });
    const twice = { createEntity: { type: 'Picture', properties: { address: 'z', url: 'z' } } };
    expect(await now.errors(batch, { operations: [twice] })).toEqual(['BAD_INPUT batch']);
  });
});

test('errors name things as the schema does', async () => {
  const gateway = new TestGateway(after);
  const ada = await gateway.user('ada');
  const create = async (input: object): Promise<string | undefined> =>
    (await gateway.execute(createPicture, { input })).errors?.[0]?.message;
  expect(await create({ address: 'x', code: 's', people: [{ id: ada }] })).toBeUndefined();
  const id = textAt(await gateway.data('{ picture(address: "x") { id } }'), 'picture', 'id');
  expect(await create({ address: 'x' })).toBe('another Picture already has the address "x"');
  expect(await create({ address: 'y', code: 's' })).toBe('another Picture already has the code "s"');
  expect(await create({ address: 'a  b' })).toMatch(/^address may only contain/);
  expect(await create({ address: 'y', people: [{ id }] })).toMatch(
    /^people must be the id of a User; .* of a Picture$/,
  );
  const generic = (properties: string): string =>
    `mutation { createEntity(input: { type: "Picture", properties: ${properties} }) { entity { id } } }`;
  const message = async (query: string): Promise<string | undefined> =>
    (await gateway.execute(query)).errors?.[0]?.message;
  expect(await message(generic('{}'))).toBe('address is required');
  expect(await message(generic('{ address: "z", audience: "NONE" }'))).toBe(
    'audience must be one of ALL, CLOSE, not "NONE"',
  );
  const stale = `mutation { updatePicture(input: { id: "${id}", title: "a", ifVersion: 1 }) { picture { id } } }`;
  expect(await message(stale)).toMatch(/^Picture \S+ is at version/);
});

test.each([
  ['its present name', 'type A @entity @was(name: "A") { b: Int }', 'types.graphql:1: A has this name now'],
  [
    'the name of a type that is still there',
    'type A @entity @was(name: "B") { b: Int }\ntype B @entity { b: Int }',
    'types.graphql:1: A cannot have been B, because B is still declared',
  ],
  [
    'a name that something else had',
    'type A @entity {\n  b: Int @was(name: "x")\n  c: Int @was(name: "x") }',
    'types.graphql:3: A.c cannot have been x, because A.b was',
  ],
  [
    'the name of another property',
    'type A @entity {\n  b: Int @was(name: "c") c: Int }',
    'types.graphql:2: A.b cannot have been c, because A.c is still declared',
  ],
  [
    'the name of another association type',
    'type A @entity {\n  b: [A!]! @association(type: "x", inverse: "y") @was(name: "y") }',
    'types.graphql:2: x cannot have been y, because y is still declared',
  ],
  [
    'the name of another value',
    'type A @entity { b: E }\nenum E { X @was(name: "Y") Y }',
    'types.graphql:2: E.X cannot have been Y, because E.Y is still declared',
  ],
  ['no name', 'type A @entity @was(name: "a b") { b: Int }', 'types.graphql:1: A cannot have been "a b"'],
  [
    'the name of a type that is not stored',
    'type A @entity { b: [A!]! @association(type: "x", properties: "P") }\ntype P @was(name: "Q") { c: Int }',
    'types.graphql:2: P is not an @entity type',
  ],
  [
    'the name of a built-in type',
    'extend type User @was(name: "Person") { b: Int }',
    'types.graphql:1: User can only be renamed where it is defined, social.graphql:',
  ],
])('@was with %s is refused with file and line', (_what, types, message) => {
  expect(() => schemaWith(types)).toThrow(message);
});
