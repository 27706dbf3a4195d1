// Goal: a program can act as several people, each bound by the rules of the schema. Method: the schema of docs/reference/rules.md.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, afterAll, expect, test } from 'vitest';
import { programFolder } from '#server/config/program-folder.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';

const manual = readFileSync(join(programFolder, 'docs', 'reference', 'rules.md'), 'utf8');
const [schema = ''] = /(?<=```graphql\n)extend type User.*?(?=```)/s.exec(manual) ?? [];
let graph: Graph;
let ids: Record<string, string>;

beforeAll(async () => {
  graph = await startPatiently({ schema, memory: true });
  ids = {};
  for (const name of ['ada', 'bob', 'cyd'])
    ids[name] = await made(name, `createUser(input: { handle: "${name}", name: "${name}" }) { made: user { id } }`);
});
afterAll(() => graph.stop());

async function made(subject: string, mutation: string): Promise<string> {
  const { data, errors } = await graph.execute<{ done: { made: { id: string } } }>(
    `mutation { done: ${mutation} }`,
    {},
    { subject },
  );
  expect(errors).toBeUndefined();
  return data?.done.made.id ?? '';
}

async function codeOf(subject: string | null, operation: string): Promise<unknown> {
  const { errors = [] } = await graph.execute(operation, {}, { subject });
  return errors[0]?.extensions.code ?? 'done';
}

test('the admins of a club add members, and members remove themselves', async () => {
  const { ada, bob, cyd } = ids;
  const club = await made('ada', `createClub(input: { slug: "chess", admins: ["${ada}"] }) { made: club { id } }`);
  const change = (members: string): string =>
    `mutation { updateClub(input: { id: "${club}", members: ${members} }) { club { id } } }`;
  expect(await codeOf('bob', change(`{ connect: ["${bob}"] }`))).toBe('NOT_FOUND');
  expect(await codeOf('ada', change(`{ connect: ["${bob}", "${cyd}"] }`))).toBe('done');
  expect(await codeOf('bob', change(`{ disconnect: ["${cyd}"] }`))).toBe('FORBIDDEN');
  expect(await codeOf('bob', change(`{ disconnect: ["${bob}"] }`))).toBe('done');
  expect(await codeOf('bob', change(`{ disconnect: ["${bob}"] }`))).toBe('NOT_FOUND');
});

test('whoever may read a photo may like it, as themselves and as nobody else', async () => {
  const { ada, bob, cyd } = ids;
  const members = `admins: ["${ada}"], members: ["${ada}", "${bob}"]`;
  const club = await made('ada', `createClub(input: { slug: "choir", ${members} }) { made: club { id } }`);
  const ends = `owner: "${ada}", club: "${club}"`;
  const photo = await made('ada', `createPhoto(input: { url: "1", ${ends} }) { made: photo { id } }`);
  const like = (user: string | undefined): string =>
    `mutation { updatePhoto(input: { id: "${photo}", likedBy: { connect: ["${user}"] } }) { photo { id } } }`;
  expect(await codeOf('bob', like(bob))).toBe('done');
  expect(await codeOf('bob', like(ada))).toBe('FORBIDDEN');
  expect(await codeOf('cyd', like(cyd))).toBe('NOT_FOUND');
  expect(await codeOf('bob', `mutation { updatePhoto(input: { id: "${photo}", url: "2" }) { photo { id } } }`)).toBe(
    'FORBIDDEN',
  );
});

test('subscriptions and live queries are bound, too', async () => {
  const photos = await graph.subscribe('query @live { photos { totalCount } }', {}, { subject: 'cyd' });
  expect((await photos.next()).value).toMatchObject({ data: { photos: { totalCount: 0 } } });
  await made('cyd', `createPhoto(input: { url: "own", owner: "${ids['cyd']}" }) { made: photo { id } }`);
  expect((await photos.next()).value).toMatchObject({ data: { photos: { totalCount: 1 } } });
  await photos.return?.();
});

test('a live query shows a property only while the person may read it', async () => {
  const types = `
    type Person @entity(key: "login") @access(read: ["everybody"], write: ["everybody"]) {
      login: String! @subject
      mail: String! @access(read: ["self", "friends"])
      friends: [Person!]! @association(type: "knows", inverse: "knows")
    }`;
  await using people = await startPatiently({ schema: types, social: false, memory: true });
  const [ada, bob] = [people.as('ada'), people.as('bob')];
  const join = (login: string): string =>
    `mutation { createPerson(input: { login: "${login}", mail: "${login}@example.com" }) { person { id } } }`;
  const made = await bob.mutate<{ createPerson: { person: { id: string } } }>(join('bob'));
  await ada.mutate(join('ada'));
  const mails = await people.subscribe('query @live { person(login: "bob") { mail } }', {}, { subject: 'ada' });
  expect((await mails.next()).value).toMatchObject({ data: { person: { mail: null } } });
  const befriend =
    'mutation ($id: ID!, $friends: [ID!]) { updatePerson(input: { id: $id, friends: { connect: $friends } }) { person { id } } }';
  const { person } = await ada.query<{ person: { id: string } }>('{ person(login: "ada") { id } }');
  await people.execute(befriend, { id: made.createPerson.person.id, friends: [person.id] });
  expect((await mails.next()).value).toMatchObject({ data: { person: { mail: 'bob@example.com' } } });
  await mails.return?.();
});

test('a refusal tells people to create themselves only if they have not done so', async () => {
  const messageOf = async (subject: string, mutation: string): Promise<string | undefined> =>
    (await graph.execute(`mutation { ${mutation} }`, {}, { subject })).errors?.[0]?.message;
  const rename = `updateUser(input: { id: "${ids['ada']}", handle: "ida" }) { user { id } }`;
  expect(await messageOf('ada', rename)).toMatch(
    /^you may not change the handle of User \w+, by which tokens find it$/,
  );
  const found = 'createClub(input: { slug: "go" }) { club { id } }';
  expect(await messageOf('eve', found)).toBe(
    'you may not create such a Club: first create the User with the handle "eve", as whom you act',
  );
});

test('a refusal names the association through which an entity would change', async () => {
  const { ada, bob } = ids;
  const members = `admins: ["${ada}"], members: ["${ada}", "${bob}"]`;
  const club = await made('ada', `createClub(input: { slug: "jury", ${members} }) { made: club { id } }`);
  const ends = `owner: "${ada}", club: "${club}"`;
  const photo = await made('ada', `createPhoto(input: { url: "3", ${ends} }) { made: photo { id } }`);
  const take = `mutation { addAssociation(input: { from: "${bob}", type: "Photo.owner.inverse", to: "${photo}" }) { changed } }`;
  const { errors } = await graph.execute(take, {}, { subject: 'bob' });
  expect(errors?.[0]?.message).toMatch(
    /^you may not change Photo \w+, to which the association Photo\.owner\.inverse belongs \(the schema allows it to: owner\)$/,
  );
});

test('nobody acts for a token without a subject, and no rules bind without a schema that has them', async () => {
  expect(await codeOf(null, 'mutation { createUser(input: { handle: "x", name: "x" }) { user { id } } }')).toBe(
    'FORBIDDEN',
  );
  await using other = await startPatiently({ memory: true });
  const { errors } = await other.execute('{ users { totalCount } }', {}, { subject: 'ada' });
  expect(errors?.[0]?.extensions.code).toBe('BAD_INPUT');
});

test('`as` gives a graph that acts as this person', async () => {
  const create = (slug: string): string =>
    `mutation { createClub(input: { slug: "${slug}", admins: ["${ids['ada']}"] }) { club { id } } }`;
  const { createClub } = await graph.as('ada').mutate<{ createClub: { club: { id: string } } }>(create('go'));
  const rename = `mutation { updateClub(input: { id: "${createClub.club.id}", slug: "shogi" }) { club { slug } } }`;
  await expect(graph.as('bob').mutate(rename)).rejects.toMatchObject({
    code: expect.stringMatching(/FORBIDDEN|NOT_FOUND/),
  });
  expect(await graph.as('ada').mutate(rename)).toEqual({ updateClub: { club: { slug: 'shogi' } } });
});
