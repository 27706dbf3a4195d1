import { beforeAll, describe, expect, test } from 'vitest';
import { schemaWith, TestGateway } from '../testing/test-gateway.ts';

const served = schemaWith(`
  type Picture @entity(key: "url") { url: String! caption: String @search tags: [String!] @search }
  type Person @entity(plural: "people") { name: String! @search }
  type Note @entity { text: String }
  type Boat @entity @was(name: "Ship") { title: String! @was(name: "name") @search }
`);
const names = ['Anna Lee', 'Hanna', 'Annabel', 'Anne Lee', 'Kåre Østergaard', 'Anna Bell', '山田太郎'];

let gateway: TestGateway;
beforeAll(async () => {
  gateway = new TestGateway(served);
  for (const [position, name] of names.entries()) await gateway.user(`u${position}`, { name });
});

type Page = {
  readonly totalCount: number | null;
  readonly nodes: readonly { readonly name: string }[];
  readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string | null };
};

async function page(text: string, first: number, after: string | null = null): Promise<Page> {
  const query = `query ($text: String!, $first: Int, $after: String) { searchUsers(text: $text, first: $first, after: $after) {
    totalCount nodes { name } pageInfo { hasNextPage endCursor } } }`;
  return (await gateway.data(query, { text, first, after }))['searchUsers'] as Page;
}

describe('a search for users', () => {
  test('lists the very words first, then beginnings, then typing errors, page by page', async () => {
    const expected = ['Anna Lee', 'Anna Bell', 'Annabel', 'Anne Lee', 'Hanna'];
    for (const first of [1, 2, 3, 5, 10]) {
      const found: string[] = [];
      for (let after: string | null = null, pages = 0; pages < 10; pages += 1) {
        const { nodes, pageInfo, totalCount } = await page('anna', first, after);
        expect(totalCount).toBe(expected.length);
        found.push(...nodes.map(({ name }) => name));
        expect(pageInfo.hasNextPage).toBe(found.length < expected.length);
        if (!pageInfo.hasNextPage) break;
        after = pageInfo.endCursor;
      }
      expect(found).toEqual(expected);
    }
  });

  test.each([
    ['ostergaard', 'Kåre Østergaard'],
    ['ostegaard', 'Kåre Østergaard'],
    ['太郎', '山田太郎'],
    ['lee anna', 'Anna Lee'],
  ])('%s finds %s, with pages and without', async (text, name) => {
    expect((await page(text, 1)).nodes).toEqual([{ name }]);
    const { search } = await gateway.data('query ($text: String!) { search(text: $text, first: 1) { name } }', {
      text,
    });
    expect(search).toEqual([{ name }]);
  });

  test('goes on where it was when the person of the cursor is gone', async () => {
    const id = await gateway.user('gone', { name: 'Zed One' });
    await gateway.user('stays', { name: 'Zed Two' });
    const { pageInfo } = await page('zed', 1);
    await gateway.data('mutation ($id: ID!) { deleteUser(input: { id: $id }) { deletedId } }', { id });
    expect((await page('zed', 1, pageInfo.endCursor)).nodes).toEqual([{ name: 'Zed Two' }]);
  });

  test('refuses the cursor of another list', async () => {
    const { users } = await gateway.data('{ users(first: 1) { pageInfo { endCursor } } }');
    const after = (users as Page).pageInfo.endCursor;
    const query = 'query ($after: String) { searchUsers(text: "a", after: $after) { nodes { id } } }';
    expect(await gateway.errors(query, { after })).toEqual(['BAD_INPUT searchUsers']);
  });
});

test('every type with a searched property has a search, called after its plural', async () => {
  const input = { url: 'a', caption: 'The sea', tags: ['Blue', 'Straße'] };
  await gateway.data('mutation ($input: CreatePictureInput!) { createPicture(input: $input) { commit { index } } }', {
    input,
  });
  const query = `{ tag: searchPictures(text: "strasse sea") { nodes { url } } url: searchPictures(text: "a") { nodes { url } }
    searchPeople(text: "a") { totalCount } }`;
  expect(await gateway.data(query)).toEqual({
    tag: { nodes: [{ url: 'a' }] },
    url: { nodes: [] },
    searchPeople: { totalCount: 0 },
  });
  await gateway.data('mutation { createBoat(input: { title: "Maria" }) { commit { index } } }');
  expect(
    await gateway.data(
      '{ searchBoats(text: "mary maria") { totalCount } found: searchBoats(text: "maria") { nodes { title } } }',
    ),
  ).toEqual({
    searchBoats: { totalCount: 0 },
    found: { nodes: [{ title: 'Maria' }] },
  });
  expect(served.schema.getQueryType()?.getFields()).not.toHaveProperty('searchNotes');
});

test.each([
  ['size: Int @search', 'size cannot be searched, since it is not of the type String or a list of it'],
  [
    'owner: User @search @association(type: "has")',
    'owner cannot be searched, since it is not a property of an entity',
  ],
])('%s is refused', (field, message) => {
  expect(() => schemaWith(`type Thing @entity { ${field} }`)).toThrow(message);
});

test('statuses are found by their words, hashtags and mentions, the newest first', async () => {
  const own = new TestGateway();
  const author = await own.user('ada');
  for (const text of ['A #boat', 'Boats', 'The boat of @ada', '#boat and #sea', 'A boat again'])
    await own.data(
      'mutation ($author: ID!, $text: String!) { postStatus(input: { author: $author, text: $text }) { commit { index } } }',
      { author, text },
    );
  const found = async (text: string): Promise<readonly string[]> => {
    const texts: string[] = [];
    for (let after: string | null = null; ;) {
      const answer = await own.data(
        'query ($text: String!, $after: String) { searchStatuses(text: $text, first: 2, after: $after) { nodes { text } pageInfo { hasNextPage endCursor } } }',
        { text, after },
      );
      const { nodes, pageInfo } = answer['searchStatuses'] as Found;
      texts.push(...nodes.map((node) => node.text));
      if (!pageInfo.hasNextPage) return texts;
      after = pageInfo.endCursor;
    }
  };
  expect(await found('boat')).toEqual(['A boat again', '#boat and #sea', 'The boat of @ada', 'A #boat', 'Boats']);
  expect(await found('#boat')).toEqual(['#boat and #sea', 'A #boat']);
  expect(await found('@ada')).toEqual(['The boat of @ada']);
});

type Found = {
  readonly nodes: readonly { readonly text: string }[];
  readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string | null };
};
