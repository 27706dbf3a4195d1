import { beforeAll, describe, expect, test } from 'vitest';
import { SchemaError } from '#server/declarations/schema-errors.ts';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const types = `
enum Light { DAY NIGHT }
type Picture @entity(key: "url") {
  url: String! @index
  place: String @index
  size: Int! = 0 @index
  takenAt: DateTime @index
  light: Light @index
  note: String
  album: Album @association(type: "in", inverse: "holds")
}
type Album @entity(key: "name") {
  name: String!
  pictures: [Picture!]! @association(type: "holds", inverse: "in")
}`.replace(' = 0', ' @default(value: 0)');

const pictures = [
  { url: 'a', place: 'Rome', size: 3, takenAt: '2026-01-02T00:00:00.000Z', light: 'DAY' },
  { url: 'b', place: 'Rome', size: 1, takenAt: '2026-01-01T00:00:00.000Z', light: 'NIGHT' },
  { url: 'c', place: 'Romford', takenAt: '2026-01-03T00:00:00.000Z' },
  { url: 'd', size: 2 },
];

let gateway: TestGateway;
beforeAll(async () => {
  gateway = new TestGateway(schemaWith(types));
  for (const input of pictures)
    await gateway.data('mutation ($input: CreatePictureInput!) { createPicture(input: $input) { commit { index } } }', {
      input,
    });
});

/** The urls, in order. */
async function found(args: string, variables: Readonly<Record<string, unknown>> = {}, declared = ''): Promise<string> {
  const data = await gateway.data(`query ${declared} { pictures(${args}) { totalCount nodes { url } } }`, variables);
  const { totalCount, nodes } = data['pictures'] as {
    readonly totalCount: number;
    readonly nodes: readonly { readonly url: string }[];
  };
  expect(totalCount).toBe(nodes.length);
  return nodes.map(({ url }) => url).join('');
}

test.each([
  ['where: { place: { eq: "Rome" } }', 'ba'],
  ['where: { place: { eq: "Rome" }, size: { gt: 1 } }', 'a'],
  ['where: { place: { startsWith: "Rom" } }, orderBy: { takenAt: DESC }', 'cab'],
  ['where: { place: { eq: null } }', 'd'],
  ['where: { place: null }', 'd'],
  ['where: { place: { lt: "Z" } }', 'cba'],
  ['where: { place: { in: [] } }', ''],
  ['where: { place: { in: ["Rome", "Paris"] } }, orderBy: { url: ASC }', 'ab'],
  ['where: { size: { eq: 0 } }', 'c'],
  ['where: { size: { gte: 1, lte: 2 } }, orderBy: { size: ASC }', 'bd'],
  ['where: { takenAt: { lte: "2026-01-02T01:00:00+01:00" } }, orderBy: { takenAt: ASC }', 'ba'],
  ['where: { light: { eq: NIGHT } }', 'b'],
  ['orderBy: { takenAt: ASC }', 'dbac'],
  ['orderBy: { takenAt: DESC }', 'cabd'],
  ['where: {}, orderBy: {}', 'dcba'],
])('pictures(%s) finds %s', async (args, urls) => {
  expect(await found(args)).toBe(urls);
});

const tools = 'enum State { NEW USED BROKEN } type Tool @entity { name: String! @index state: State @index }';

async function namesOf(
  own: TestGateway,
  args: string,
): Promise<{ readonly names: readonly string[]; readonly end: string }> {
  const { tools: list } = await own.data(`{ tools(${args}) { nodes { name } pageInfo { endCursor } } }`);
  const { nodes, pageInfo } = list as {
    nodes: readonly { name: string }[];
    pageInfo: { endCursor: string };
  };
  return { names: nodes.map(({ name }) => name), end: pageInfo.endCursor };
}

async function withTools(): Promise<TestGateway> {
  const own = new TestGateway(schemaWith(tools));
  const states = { Zange: 'USED', 'angle grinder': 'BROKEN', Ärmel: 'NEW', Spade: 'USED', spade: 'NEW' };
  for (const [name, state] of Object.entries(states))
    await own.data(`mutation { createTool(input: { name: "${name}", state: ${state} }) { commit { index } } }`);
  return own;
}

test('lists are sorted as people sort texts, and enums as they are declared', async () => {
  const own = await withTools();
  const sorted = ['angle grinder', 'Ärmel', 'spade', 'Spade', 'Zange'];
  expect((await namesOf(own, 'orderBy: { name: ASC }')).names).toEqual(sorted);
  expect((await namesOf(own, 'orderBy: { name: DESC }')).names).toEqual(sorted.toReversed());
  const byState = ['Ärmel', 'spade', 'Zange', 'Spade', 'angle grinder'];
  expect((await namesOf(own, 'orderBy: { state: ASC }')).names).toEqual(byState);
  for (const [where, names] of [
    ['startsWith: "SPA"', ['spade', 'Spade']],
    ['gte: "armel", lt: "spade"', ['Ärmel']],
    ['gt: "Spade"', ['Zange']],
    ['lte: "arMel"', ['angle grinder', 'Ärmel']],
    ['eq: "Spade"', ['Spade']],
    ['in: ["spade", "zange"]', ['spade']],
  ] as const)
    expect((await namesOf(own, `where: { name: { ${where} } }, orderBy: { name: ASC }`)).names, where).toEqual(names);
});

test('while the index of an order is built, lists are sorted by the values, and their cursors stay valid', async () => {
  const own = await withTools();
  // The leader still has the former order of the enum. The next one has the new order.
  const changed = schemaWith(tools.replace('NEW USED BROKEN', 'BROKEN USED NEW'));
  const before = new TestGateway(changed, own.node);
  const first = await namesOf(before, 'orderBy: { state: ASC }, first: 2');
  expect(first.names).toEqual(['angle grinder', 'Ärmel']);
  Object.assign(own.node.state, { declarations: changed.declarations });
  const after = new TestGateway(changed, own.node);
  const rest = await namesOf(after, `orderBy: { state: ASC }, first: 9, after: "${first.end}"`);
  expect(rest.names).toEqual(['spade', 'Zange', 'Spade']);
  const { names, end } = await namesOf(after, 'orderBy: { state: ASC }, first: 3');
  expect(names).toEqual(['angle grinder', 'Zange', 'Spade']);
  const next = `{ tools(orderBy: { state: ASC }, after: "${end}") { nodes { name } } }`;
  expect(await own.errors(next)).toEqual(['BAD_INPUT tools']);
  Object.assign(own.node.state, { declarations: schemaWith(tools).declarations });
  expect(await after.errors(next)).toEqual(['DATABASE_BEHIND tools.nodes']);
});

test('while the index of the order of a text is built, its values neither sort nor compare', async () => {
  const own = await withTools();
  // The leader has the index of the values, but not that of the order of a text.
  const asked = new TestGateway(schemaWith(tools.replace('state: State', 'state: String')), own.node);
  for (const args of ['orderBy: { state: ASC }', 'where: { state: { startsWith: "u" } }'])
    expect(await asked.errors(`{ tools(${args}) { nodes { name } } }`)).toEqual(['DATABASE_BEHIND tools.nodes']);
  expect((await namesOf(asked, 'where: { state: { eq: "USED" } }')).names).toEqual(['Spade', 'Zange']);
});

test('a cursor is refused in a list with another order', async () => {
  const data = await gateway.data('{ pictures(first: 1, orderBy: { size: ASC }) { pageInfo { endCursor } } }');
  const cursor = textAt(data, 'pictures', 'pageInfo', 'endCursor');
  const { errors } = await gateway.execute(`{ pictures(after: "${cursor}") { totalCount } }`);
  expect(errors?.map(({ message }) => message)).toEqual([`"${cursor}" is not a valid cursor for this list and order`]);
});

test('a client pages through a sorted list by its cursors', async () => {
  const query = `query ($after: String) { pictures(where: { url: { lte: "d" } }, orderBy: { takenAt: DESC }, first: 1, after: $after) {
    totalCount edges { cursor node { url } } pageInfo { hasNextPage endCursor } } }`;
  const seen: string[] = [];
  for (let after: string | null = null, isLast = false; !isLast;) {
    const { pictures: page } = (await gateway.data(query, { after })) as {
      readonly pictures: {
        readonly totalCount: number;
        readonly edges: readonly { readonly cursor: string; readonly node: { readonly url: string } }[];
        readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string };
      };
    };
    expect(page.totalCount).toBe(4);
    expect(page.edges[0]?.cursor).toBe(page.pageInfo.endCursor);
    seen.push(...page.edges.map(({ node }) => node.url));
    after = page.pageInfo.endCursor;
    isLast = !page.pageInfo.hasNextPage;
  }
  expect(seen.join('')).toBe('cabd');
});

test('the list of an album has the same conditions and orders', async () => {
  const album = await gateway.data('mutation { createAlbum(input: { name: "sea" }) { album { id } } }');
  const id = (album['createAlbum'] as { readonly album: { readonly id: string } }).album.id;
  const ids = await gateway.data('{ pictures(where: { url: { in: ["a", "b", "d"] } }) { nodes { id } } }');
  const { nodes } = ids['pictures'] as { readonly nodes: readonly { readonly id: string }[] };
  await gateway.data(
    'mutation ($id: ID!, $pictures: [ID!]) { updateAlbum(input: { id: $id, pictures: { connect: $pictures } }) { commit { index } } }',
    { id, pictures: nodes.map((node) => node.id) },
  );
  const inAlbum = async (args: string): Promise<unknown> =>
    (await gateway.data(`{ album(name: "sea") { pictures(${args}) { totalCount nodes { url } edges { time } } } }`))[
      'album'
    ];
  expect(await inAlbum('where: { place: { eq: "Rome" } }, orderBy: { size: DESC }')).toEqual({
    pictures: {
      totalCount: 2,
      nodes: [{ url: 'a' }, { url: 'b' }],
      edges: [{ time: expect.any(String) }, { time: expect.any(String) }],
    },
  });
  expect(await inAlbum('orderBy: { url: ASC }, first: 1')).toMatchObject({
    pictures: { totalCount: 3, nodes: [{ url: 'a' }] },
  });
});

describe.each([
  ['an operator', undefined, 'abcde'],
  ['a visitor', null, 'abde'],
])('since and until, for %s', (_who, subject, visible) => {
  const shelves = schemaWith(`
    type Shelf @entity(key: "name") @access(read: ["everybody"]) { name: String! books: [Book!]! @association(type: "holds") }
    type Book @entity @access(read: ["everybody"], where: { title: { in: ["a", "b", "d", "e"] } }) { title: String! @index }`);
  const day = (nth: number): string => `"2020-01-0${nth}T00:00:00Z"`;

  test.each([
    [`since: ${day(2)}, orderBy: { title: ASC }`, 'bcde'],
    [`until: ${day(4)}, orderBy: { title: DESC }`, 'cba'],
    [`since: ${day(1)}, until: ${day(5)}, where: { title: { gt: "a" } }`, 'dcb'],
    [`since: ${day(2)}, until: ${day(2)}, orderBy: { title: ASC }`, ''],
  ])('narrow the page and the count of books(%s)', async (args, titles) => {
    const own = new TestGateway(shelves);
    const create = async (field: string): Promise<string> =>
      textAt(await own.data(`mutation { made: ${field} }`), 'made', 'it', 'id');
    const shelf = await create('createShelf(input: { name: "top" }) { it: shelf { id } }');
    for (const [nth, title] of 'abcde'.split('').entries()) {
      const book = await create(`createBook(input: { title: "${title}" }) { it: book { id } }`);
      const input = `{ from: "${shelf}", type: "holds", to: "${book}", time: ${day(nth + 1)} }`;
      await own.data(`mutation { addAssociation(input: ${input}) { commit { index } } }`);
    }
    own.subject = subject;
    const nodes = titles.split('').flatMap((title) => (visible.includes(title) ? { title } : []));
    expect(
      await own.data(`{ shelf(name: "top") { books(first: 2, ${args}) { totalCount nodes { title } } } }`),
    ).toEqual({
      shelf: { books: { totalCount: nodes.length, nodes: nodes.slice(0, 2) } },
    });
  });
});

test('conditions that cannot be meant are refused', async () => {
  const tooMany = JSON.stringify(Array.from({ length: 101 }, () => 'x'));
  for (const args of [
    'where: { size: { gt: null } }',
    'orderBy: { size: ASC, url: ASC }',
    `where: { place: { in: ${tooMany} } }`,
    `where: { place: { startsWith: "${'x'.repeat(49)}" } }`,
    'orderBy: { size: ASC }, after: "x"',
    'where: { note: { eq: "x" } }',
  ])
    expect(await gateway.errors(`{ pictures(${args}) { nodes { url } } }`)).toContainEqual(
      expect.stringMatching(/^(BAD_INPUT|undefined)/),
    );
});

test('a condition on a property without an index says what it lacks, in a document and in a variable', async () => {
  const reason = /"note" is not defined by type "Picture(Filter|Order)"\. Lists are .* by properties with @index,/;
  const messageOf = async (query: string, variables = {}): Promise<string | undefined> =>
    (await gateway.execute(query, variables)).errors?.[0]?.message;
  expect(await messageOf('{ pictures(where: { note: { eq: "x" } }) { totalCount } }')).toMatch(reason);
  const sorted = 'query ($order: PictureOrder) { pictures(orderBy: $order) { totalCount } }';
  expect(await messageOf(sorted, { order: { note: 'ASC' } })).toMatch(reason);
});

test('the error for a list in place of an object does not repeat the list', async () => {
  const sorted = 'query ($order: PictureOrder) { pictures(orderBy: $order) { totalCount } }';
  const { errors } = await gateway.execute(sorted, { order: [{ url: 'hush' }] });
  expect(errors?.[0]?.message).toMatch(/"PictureOrder" to be an object, found: a list\.$/);
});

test('an index on a list, JSON or an association is a schema error', () => {
  const schema =
    'type Tag @entity { names: [String!] @index data: JSON @index of: Tag @association(type: "of") @index }';
  expect(() => schemaWith(schema)).toThrow(SchemaError);
  expect(() => schemaWith(schema)).toThrow(/names cannot have an index[\s\S]*data cannot[\s\S]*of cannot/);
});

describe('a list of associations with properties that have an index', () => {
  const clubs = schemaWith(`
    type Club @entity(key: "slug") {
      slug: String!
      members: [User!]! @association(type: "members", inverse: "memberof", properties: "Membership")
    }
    type Membership { role: ClubRole! @index since: DateTime @index note: String }
    enum ClubRole { ADMIN MEMBER GUEST @was(name: "VISITOR") }
    extend type User {
      city: String @index
      clubs: [Club!]! @association(type: "memberof", inverse: "members")
    }`);
  const people = [
    ['ada', 'London', 'ADMIN', '2026-01-03'],
    ['bob', 'Paris', 'MEMBER', '2026-01-01'],
    ['cyd', 'London', 'ADMIN', '2026-01-01'],
    ['dan', 'London', 'GUEST', null],
  ] as const;

  async function start(): Promise<TestGateway> {
    const own = new TestGateway(clubs);
    const members: object[] = [];
    for (const [handle, city, role, day] of people)
      members.push({ id: await own.user(handle, { city }), role, since: day === null ? null : `${day}T00:00:00.000Z` });
    const create =
      'mutation ($slug: String!, $members: [MembershipInput!]) { createClub(input: { slug: $slug, members: $members }) { club { id } } }';
    await own.data(create, { slug: 'chess', members });
    await own.data(create, { slug: 'go', members: members.slice(1, 2) });
    return own;
  }

  test.each([
    ['where: { role: { eq: ADMIN } }, orderBy: { since: DESC }', 'ada cyd'],
    ['where: { role: { in: [ADMIN, MEMBER] } }, orderBy: { since: ASC }', 'bob cyd ada'],
    ['where: { role: { eq: ADMIN }, city: { eq: "London" }, since: { gt: "2026-01-02T00:00:00Z" } }', 'ada'],
    ['where: { city: { eq: "London" } }, orderBy: { role: ASC }', 'ada cyd dan'],
    ['where: { role: { eq: GUEST } }', 'dan'],
    ['where: { since: { eq: null } }', 'dan'],
    ['orderBy: { city: DESC }', 'bob dan cyd ada'],
  ])('members(%s) finds %s', async (args, handles) => {
    const own = await start();
    const data = await own.data(`{ club(slug: "chess") { members(${args}) { totalCount nodes { handle } } } }`);
    const nodes = handles.split(' ').map((handle) => ({ handle }));
    expect(data).toEqual({ club: { members: { totalCount: nodes.length, nodes } } });
  });

  test('has the same conditions at its other end, and cursors that stay valid while it changes', async () => {
    const own = await start();
    const clubsOf = '{ user(handle: "bob") { clubs(where: { role: { eq: MEMBER } }) { totalCount nodes { slug } } } }';
    expect(await own.data(clubsOf)).toEqual({
      user: { clubs: { totalCount: 2, nodes: [{ slug: 'go' }, { slug: 'chess' }] } },
    });
    const page = (after: string): string =>
      `{ club(slug: "chess") { members(orderBy: { since: DESC }, first: 1${after}) { nodes { id handle } pageInfo { endCursor } } } }`;
    const first = await own.data(page(''));
    const cursor = textAt(first, 'club', 'members', 'pageInfo', 'endCursor');
    const ada = textAt(first, 'club', 'members', 'nodes', 0, 'id');
    const change = `mutation { updateClub(input: { id: "${textAt(await own.data('{ club(slug: "chess") { id } }'), 'club', 'id')}",
      members: { connect: [{ id: "${ada}", role: GUEST, since: "2020-01-01T00:00:00.000Z" }] } }) { club { id } } }`;
    await own.data(change);
    expect(await own.data(page(`, after: "${cursor}"`))).toMatchObject({
      club: { members: { nodes: [{ handle: 'cyd' }] } },
    });
    expect(
      await own.data('{ club(slug: "chess") { members(where: { role: { eq: ADMIN } }) { totalCount } } }'),
    ).toEqual({
      club: { members: { totalCount: 1 } },
    });
  });

  test('takes variables of the types that it had before, and no others', async () => {
    const own = await start();
    const query = (filter: string, order: string): string =>
      `query ($where: ${filter}, $by: ${order}!) { club(slug: "chess") { members(where: $where, orderBy: $by) { nodes { handle } } } }`;
    const variables = { where: { city: { eq: 'London' } }, by: { city: 'DESC' } };
    for (const type of ['User', 'ClubMembers'])
      expect(await own.data(query(`${type}Filter`, `${type}Order`), variables)).toEqual({
        club: { members: { nodes: [{ handle: 'dan' }, { handle: 'cyd' }, { handle: 'ada' }] } },
      });
    const others = { where: { gte: 'a' }, by: { city: 'DESC' } };
    expect(await own.errors(query('StringFilter', 'UserOrder'), others)).toEqual(['BAD_INPUT']);
  });

  test('is a schema error where its entities have an index of the same name', () => {
    const both = `type Club @entity {
      members: [User!]! @association(type: "members", properties: "Membership") }
      type Membership { city: String @index }
      extend type User { city: String @index }`;
    expect(() => schemaWith(both)).toThrow(
      'types.graphql:2: members cannot be searched by both User.city and Membership.city',
    );
  });
});

test('types may have the names that the inputs of other lists would get', async () => {
  const own = new TestGateway(
    schemaWith(`type Product @entity { name: String! @index filter: ProductFilter @index }
      enum ProductFilter { NEW USED }
      type ProductOrder @entity { amount: Int! @index }
      type ProductFilterFilter @entity { mesh: Int @index }`),
  );
  await own.data('mutation { createProduct(input: { name: "Lens", filter: USED }) { product { id } } }');
  await own.data('mutation { createProductOrder(input: { amount: 2 }) { productOrder { id } } }');
  const query = `query ($where: ProductEntityFilter, $orderBy: ProductEntityOrder) {
    products(where: $where, orderBy: $orderBy) { nodes { name } }
    productOrders(where: { amount: { gt: 1 } }) { totalCount }
  }`;
  const variables = { where: { filter: { eq: 'USED' } }, orderBy: { name: 'ASC' } };
  expect(await own.data(query, variables)).toEqual({
    products: { nodes: [{ name: 'Lens' }] },
    productOrders: { totalCount: 1 },
  });
});

test('a count with conditions checks no rule for its entities if their owner decides for all', async () => {
  const own = new TestGateway(
    schemaWith(`
      type Box @entity(key: "name") @access(read: ["everybody"]) { name: String! isOpen: Boolean! @index toys: [Toy!]! @association(type: "has", inverse: "in") }
      type Toy @entity @access(read: ["everybody"], where: { box: { isOpen: { eq: true } } }) {
        size: Int! @index
        box: Box! @association(type: "in", inverse: "has")
      }`),
  );
  for (const name of ['open', 'shut']) {
    const made = await own.data(
      `mutation { createBox(input: { name: "${name}", isOpen: ${name === 'open'} }) { box { id } } }`,
    );
    const box = textAt(made, 'createBox', 'box', 'id');
    for (const size of [1, 2])
      await own.data(`mutation { createToy(input: { size: ${size}, box: "${box}" }) { toy { id } } }`);
  }
  own.subject = null;
  own.node.state.hasIndexes = false;
  const countIn = (name: string) =>
    own.data(`{ box(name: "${name}") { toys(where: { size: { eq: 2 } }) { totalCount } } }`);
  expect(await countIn('open')).toEqual({ box: { toys: { totalCount: 1 } } });
  expect(own.node.state.fills.flatMap(({ queries }) => queries)).toMatchObject([{ where: [{ property: 'size' }] }]);
  expect(await countIn('shut')).toEqual({ box: { toys: { totalCount: 0 } } });
});
