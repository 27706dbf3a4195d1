/**
 * Goal: associations lead to entities of several types, which a union or an interface names, and all rules of associations hold for each of
 * them. Method: the types of an app, written and read through a node in memory.
 */
import { beforeEach, describe, expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const served = schemaWith(`
  union Subject = Photo | Comment
  interface Owner {
    name: String! @index
    "Their photos."
    photos: [Photo!]! @association(type: "owns", inverse: "ownedby")
    tools: [Tool!]! @association(type: "uses", inverse: "usedby", properties: "Use")
  }
  type Use { since: Int! }
  type Tool @entity { label: String! users: [Owner!]! @association(type: "usedby", inverse: "uses") }
  type Person implements Owner @entity(plural: "people") { name: String! @index age: Int }
  type Group implements Owner @entity { topic: String }
  type Photo @entity(key: "url") {
    url: String!
    owner: Owner! @association(type: "ownedby", inverse: "owns")
    likes: [Like!]! @association(type: "likesof", inverse: "on")
  }
  type Comment @entity {
    text: String!
    about: Subject @association(type: "about", inverse: "comments")
    likes: [Like!]! @association(type: "likesof", inverse: "on")
  }
  type Like @entity {
    stars: Int
    subject: Subject! @association(type: "on", inverse: "likesof", onDelete: CASCADE)
    seen: [Subject!]! @association(type: "sees", inverse: "seenby")
  }
`);

let gateway: TestGateway;
let ada: string;
let club: string;
let photo: string;
let comment: string;

async function create(type: string, input: string): Promise<string> {
  const name = type.toLowerCase();
  return textAt(
    await gateway.data(`mutation { create${type}(input: ${input}) { ${name} { id } } }`),
    `create${type}`,
    name,
    'id',
  );
}

beforeEach(async () => {
  gateway = new TestGateway(served);
  ada = await create('Person', '{ name: "Ada", age: 36 }');
  club = await create('Group', '{ name: "Chess", topic: "e4" }');
  photo = await create('Photo', `{ url: "x", owner: "${club}" }`);
  comment = await create('Comment', `{ text: "Sea", about: "${photo}" }`);
});

describe('an association with a union or an interface', () => {
  test('is read as the type that is there, from both ends', async () => {
    await create('Like', `{ stars: 5, subject: "${photo}", seen: ["${photo}", "${comment}"] }`);
    await create('Like', `{ stars: 4, subject: "${comment}" }`);
    expect(
      await gateway.data(`{
        likes { nodes { stars subject { __typename ... on Photo { url } ... on Comment { text } ... on Entity { version } } seen { totalCount nodes { __typename } } } }
        photo(url: "x") { owner { __typename id name ... on Group { topic } photos { totalCount nodes { url } } } likes { nodes { stars } } }
        comments { nodes { about { ... on Photo { url } } likes { nodes { stars } } } }
      }`),
    ).toEqual({
      likes: {
        nodes: [
          {
            stars: 4,
            subject: { __typename: 'Comment', text: 'Sea', version: expect.any(String) },
            seen: { totalCount: 0, nodes: [] },
          },
          {
            stars: 5,
            subject: { __typename: 'Photo', url: 'x', version: expect.any(String) },
            seen: { totalCount: 2, nodes: [{ __typename: 'Comment' }, { __typename: 'Photo' }] },
          },
        ],
      },
      photo: {
        owner: {
          __typename: 'Group',
          id: club,
          name: 'Chess',
          topic: 'e4',
          photos: { totalCount: 1, nodes: [{ url: 'x' }] },
        },
        likes: { nodes: [{ stars: 5 }] },
      },
      comments: { nodes: [{ about: { url: 'x' }, likes: { nodes: [{ stars: 4 }] } }] },
    });
  });

  test('takes the ids of its types and refuses others', async () => {
    const like = (subject: string): string =>
      `mutation { createLike(input: { subject: "${subject}" }) { like { id } } }`;
    const { errors } = await gateway.execute(like(ada));
    expect(errors?.map(({ message, extensions }) => [extensions['code'], message])).toEqual([
      ['BAD_INPUT', expect.stringMatching(/^subject must be the id of a Comment or Photo; .* of a Person$/)],
    ]);
    expect(
      await gateway.errors(
        `mutation { updatePhoto(input: { url: "y", id: "${photo}", owner: "${photo}" }) { photo { url } } }`,
      ),
    ).toEqual(['BAD_INPUT updatePhoto']);
    await gateway.data(`mutation { updatePhoto(input: { id: "${photo}", owner: "${ada}" }) { photo { url } } }`);
    expect(
      await gateway.data(
        `{ person(id: "${ada}") { photos { totalCount } } group(id: "${club}") { photos { totalCount } } }`,
      ),
    ).toEqual({
      person: { photos: { totalCount: 1 } },
      group: { photos: { totalCount: 0 } },
    });
    const batch = (type: string): string => `mutation { batch(input: { operations: [
      { createEntity: { type: "${type}", properties: { name: "x" } } }
      { addAssociation: { from: "#0", type: "owns", to: "${photo}" } }] }) { ids } }`;
    expect(await gateway.errors(batch('User'))).toEqual(['BAD_INPUT batch']);
    // The photo already has an owner. The type of that owner makes no difference.
    expect(await gateway.errors(batch('Person'))).toEqual(['CONFLICT batch']);
    expect(await gateway.data(`{ associations(from: "${ada}", type: "owns") { nodes { id } } }`)).toEqual({
      associations: { nodes: [{ id: photo }] },
    });
  });

  test('keeps the rules for deletions and for what is required', async () => {
    await create('Like', `{ subject: "${photo}" }`);
    await create('Like', `{ subject: "${comment}" }`);
    const remove = (id: string): string => `mutation { deleteEntity(input: { id: "${id}" }) { deletedId } }`;
    expect(await gateway.errors(remove(club))).toEqual(['CONFLICT deleteEntity']);
    expect(
      await gateway.errors('mutation { createEntity(input: { type: "Like", properties: {} }) { entity { id } } }'),
    ).toEqual(['BAD_INPUT createEntity']);
    await gateway.data(remove(comment));
    expect(await gateway.data('{ likes { totalCount } }')).toEqual({ likes: { totalCount: 1 } });
    await gateway.data(remove(photo));
    expect(await gateway.data('{ likes { totalCount } }')).toEqual({ likes: { totalCount: 0 } });
    await gateway.data(remove(club));
  });

  test('has properties, also where the interface declares it', async () => {
    const tool = await create('Tool', `{ label: "clock", users: [{ id: "${ada}", since: 3 }] }`);
    await gateway.data(
      `mutation { updateGroup(input: { id: "${club}", tools: { connect: [{ id: "${tool}", since: 4 }] } }) { group { id } } }`,
    );
    expect(
      await gateway.data(
        '{ tools { nodes { users { edges { node { __typename name tools { edges { properties { since } } } } } } } } }',
      ),
    ).toEqual({
      tools: {
        nodes: [
          {
            users: {
              edges: [
                { node: { __typename: 'Group', name: 'Chess', tools: { edges: [{ properties: { since: 4 } }] } } },
                { node: { __typename: 'Person', name: 'Ada', tools: { edges: [{ properties: { since: 3 } }] } } },
              ],
            },
          },
        ],
      },
    });
  });

  test('is sent with the ids of both ends, also when one of them is deleted', async () => {
    const like = await create('Like', `{ subject: "${photo}" }`);
    const stream = await gateway.subscribe(
      `subscription { associationsChanged(from: ["${like}"], types: ["sees"]) { kind from to } }`,
    );
    const changes = stream[Symbol.asyncIterator]();
    const added = changes.next();
    await gateway.data(
      `mutation { updateLike(input: { id: "${like}", seen: { connect: ["${comment}"] } }) { like { id } } }`,
    );
    const change = { from: like, to: comment };
    expect((await added).value).toMatchObject({ data: { associationsChanged: { kind: 'ADDED', ...change } } });
    const removed = changes.next();
    await gateway.data(`mutation { deleteComment(input: { id: "${comment}" }) { deletedId } }`);
    expect((await removed).value).toMatchObject({ data: { associationsChanged: { kind: 'REMOVED', ...change } } });
  });

  test('is replayed with the id of an end that a later commit has deleted', async () => {
    const seen = await create('Photo', `{ url: "gone", owner: "${club}" }`);
    const like = await create('Like', `{ subject: "${photo}", seen: ["${seen}"] }`);
    await gateway.data(`mutation { deletePhoto(input: { id: "${seen}" }) { deletedId } }`);
    const stream = await gateway.subscribe(
      `subscription { associationsChanged(from: ["${like}"], types: ["sees"], fromCommit: "1") { kind to } }`,
    );
    const { value } = await stream[Symbol.asyncIterator]().next();
    expect(value).toMatchObject({ data: { associationsChanged: { kind: 'ADDED', to: seen } } });
  });
});

test('rules hold for each of the types, and lead through their interface', async () => {
  const own = new TestGateway(
    schemaWith(`
      union Subject = Photo | Note
      interface Owner { photos: [Photo!]! @association(type: "owns", inverse: "ownedby") }
      type Person implements Owner @entity(key: "name") @access(read: ["everybody"]) { name: String! @subject }
      type Team implements Owner @entity @access(read: ["everybody"]) { motto: String }
      type Photo @entity(key: "url") @access(read: ["owner"], write: ["owner"]) {
        url: String!
        owner: Owner! @association(type: "ownedby", inverse: "owns")
      }
      type Note @entity @access(read: ["everybody"]) { text: String! }
      type Album @entity @access(read: ["everybody"]) { shows: [Subject!]! @association(type: "shows", inverse: "shownin", properties: "Showing") }
      type Showing { rank: Int @index }`),
  );
  const ids = await own.data(
    'mutation { ada: createPerson(input: { name: "ada" }) { person { id } } bob: createPerson(input: { name: "bob" }) { person { id } } }',
  );
  const photo = textAt(
    await own.data(
      `mutation { createPhoto(input: { url: "x", owner: "${textAt(ids, 'ada', 'person', 'id')}" }) { photo { id } } }`,
    ),
    'createPhoto',
    'photo',
    'id',
  );
  const note = textAt(
    await own.data('mutation { createNote(input: { text: "y" }) { note { id } } }'),
    'createNote',
    'note',
    'id',
  );
  await own.data(
    `mutation { createAlbum(input: { shows: [{ id: "${photo}", rank: 1 }, { id: "${note}", rank: 2 }] }) { album { id } } }`,
  );
  const seenBy = async (subject: string): Promise<unknown> => {
    own.subject = subject;
    return own.data(`{ albums { nodes {
      all: shows { totalCount nodes { __typename } }
      ranked: shows(where: { rank: { gt: 0 } }, orderBy: { rank: ASC }) { totalCount nodes { __typename } } } } }`);
  };
  const list = (...types: readonly string[]) => ({
    totalCount: types.length,
    nodes: types.map((__typename) => ({ __typename })),
  });
  expect(await seenBy('ada')).toEqual({
    albums: { nodes: [{ all: list('Note', 'Photo'), ranked: list('Photo', 'Note') }] },
  });
  expect(await seenBy('bob')).toEqual({ albums: { nodes: [{ all: list('Note'), ranked: list('Note') }] } });
});

test('an interface of entity types need not be repeated, and may be', async () => {
  const own = schemaWith(
    'interface Captioned { caption: String! }\ntype Photo implements Captioned @entity { caption: String! }\ntype Film implements Captioned @entity { length: Int }',
  );
  const films = new TestGateway(own);
  await films.data('mutation { createFilm(input: { caption: "Sea" }) { film { id } } }');
  expect(await films.data('{ films { nodes { caption ... on Captioned { id } } } }')).toMatchObject({
    films: { nodes: [{ caption: 'Sea' }] },
  });
});

test('an association can lead to any entity, also of types that are declared later', async () => {
  const own = new TestGateway(
    schemaWith('type Report @entity { about: Entity! @association(type: "about", inverse: "reports") }'),
  );
  const [user, status] = [await own.user('ada'), await own.status(await own.user('bob'), 'Hello')];
  for (const id of [user, status])
    await own.data(`mutation { createReport(input: { about: "${id}" }) { report { id } } }`);
  expect(await own.data('{ reports { nodes { about { __typename id } } } }')).toEqual({
    reports: { nodes: [{ about: { __typename: 'Status', id: status } }, { about: { __typename: 'User', id: user } }] },
  });
});

test.each([
  [
    'a member that is no entity',
    'union S = User | P\ntype P { a: Int }\ntype L @entity {\n  of: S @association(type: "x") }',
    'types.graphql:4: of leads to S, and P among it is not an @entity type',
  ],
  [
    'an interface that nobody has',
    'interface S { a: Int }\ntype L @entity {\n  of: S @association(type: "x") }',
    'types.graphql:3: of leads to S, which is not an @entity type',
  ],
  [
    'an inverse that only some members declare',
    'union S = A | B\ntype A @entity { l: [L!]! @association(type: "y", inverse: "x") }\ntype B @entity { c: Int }\ntype L @entity {\n  of: S @association(type: "x", inverse: "y") }',
    'x leads from L to A and B, but its inverse y from A to L',
  ],
  [
    'two declarations of one type that differ',
    'type A @entity { l: User @association(type: "x") }\ntype B @entity {\n  l: [User!]! @association(type: "x") }',
    'types.graphql:3: x is already declared at types.graphql:1, and differently',
  ],
  [
    'a field that is not that of the interface',
    'interface S { a: Int }\ntype L implements S @entity {\n  a: String }',
    'types.graphql:1: Interface field S.a expects type Int but L.a is type String',
  ],
])('a schema with %s is refused with file and line', (_what, types, message) => {
  expect(() => schemaWith(types)).toThrow(message);
});
