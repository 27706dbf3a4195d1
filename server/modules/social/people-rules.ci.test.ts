// Goal: the rules of the built-in people hold by every mutation that leads to the same change. Method: a gateway with accounts over a graph in memory.
import { expect, test } from 'vitest';
import { serveWithAccounts, type Person } from '#server/modules/accounts/testing/gateway-with-accounts.ts';
import { textAt } from '#server/gateway/testing/test-gateway.ts';

async function serve() {
  const served = await serveWithAccounts();
  const post = async (author: Person, more = ''): Promise<string> => {
    const mutation = `mutation { postStatus(input: { author: "${author.id}", text: "x" ${more} }) { status { id } } }`;
    return textAt(await served.data(mutation, author), 'postStatus', 'status', 'id');
  };
  return { ...served, post, ada: await served.signUp('ada'), eve: await served.signUp('eve') };
}

/** The mutations that add an association. */
function additions(from: string, type: string, to: string, more = ''): readonly string[] {
  const input = `{ from: "${from}", type: "${type}", to: "${to}" ${more} }`;
  return [
    `mutation { addAssociation(input: ${input}) { changed } }`,
    `mutation { batch(input: { operations: [{ addAssociation: ${input} }], mergeAssociations: true }) { ids } }`,
  ];
}

test('a friendship has the properties of the request and of the acceptance', async () => {
  const { ada, data, eve } = await serve();
  const befriend = (user: Person, friend: Person, properties: string) =>
    data(
      `mutation { befriend(input: { user: "${user.id}", friend: "${friend.id}", properties: ${properties} }) { edge { properties } } }`,
      user,
    );
  await befriend(ada, eve, '{ met: "Paris", year: 1 }');
  expect(await befriend(eve, ada, '{ year: 2 }')).toEqual({
    befriend: { edge: { properties: { met: 'Paris', year: 2 } } },
  });
});

test('a request is declined and withdrawn as the manual says', async () => {
  const { ada, data, eve } = await serve();
  for (const [who, list, other] of [
    [eve, 'friendRequests', ada],
    [ada, 'askedFriends', eve],
  ] as const) {
    await data(`mutation { befriend(input: { user: "${ada.id}", friend: "${eve.id}" }) { changed } }`, ada);
    const remove = `mutation { updateUser(input: { id: "${who.id}", ${list}: { disconnect: ["${other.id}"] } }) { user { ${list} { totalCount } } } }`;
    expect(await data(remove, who)).toEqual({ updateUser: { user: { [list]: { totalCount: 0 } } } });
  }
});

test('whoever is blocked makes no status a reply, and does not rewrite an earlier one', async () => {
  const { ada, codeOf, data, eve, operator, post } = await serve();
  const asked = await post(ada);
  const [own, earlier] = [await post(eve), await post(eve, `, inReplyTo: "${asked}"`)];
  await data(additions(ada.id, 'blocks', eve.id)[0] ?? '', ada);
  const attempts = [
    `mutation { postStatus(input: { author: "${eve.id}", text: "x", inReplyTo: "${asked}" }) { commit { index } } }`,
    `mutation { updateStatus(input: { id: "${own}", inReplyTo: "${asked}" }) { commit { index } } }`,
    `mutation { updateStatuses(input: { where: { id: { eq: "${own}" } }, set: { inReplyTo: "${asked}" } }) { count } }`,
    ...additions(own, 'repliesto', asked),
    ...additions(asked, 'repliedby', own),
    ...additions(earlier, 'repliesto', asked, ', time: "2026-01-01T00:00:00Z"'),
  ];
  for (const attempt of attempts) expect([attempt, await codeOf(attempt, eve)]).toEqual([attempt, 'NOT_FOUND']);
  const edit = `mutation { updateStatus(input: { id: "${earlier}", text: "y" }) { commit { index } } }`;
  expect(await codeOf(edit, eve)).toBe('FORBIDDEN');
  await data(`mutation { deleteStatus(input: { id: "${earlier}" }) { deletedId } }`, eve);
  // As an import does.
  await data(additions(own, 'repliesto', asked)[0] ?? '', operator);
});

test('a block hides the statuses of both from each other, and nobody else sees it', async () => {
  const { ada, data, eve, post } = await serve();
  const asked = await post(ada);
  await post(eve, `, inReplyTo: "${asked}"`);
  await data(`mutation { befriend(input: { user: "${eve.id}", friend: "${ada.id}" }) { changed } }`, eve);
  const text = `{ statuses: statusesAggregate { totalCount: count } user(id: "${ada.id}") { blocked { totalCount } friendRequests { totalCount } notices { totalCount } } }`;
  const counts = (statuses: number, blocked: number, friendRequests: number, notices: number) => ({
    statuses: { totalCount: statuses },
    user: {
      blocked: { totalCount: blocked },
      friendRequests: { totalCount: friendRequests },
      notices: { totalCount: notices },
    },
  });
  expect(await data(text, ada)).toEqual(counts(2, 0, 1, 2));
  await data(additions(ada.id, 'blocks', eve.id)[0] ?? '', ada);
  expect([await data(text, ada), await data(text, eve), await data(text)]).toEqual([
    counts(1, 1, 1, 0),
    counts(1, 0, 1, 0),
    counts(2, 0, 0, 0),
  ]);
});

test('people cannot stay at the top of feeds or of the lists of others by a time in the future', async () => {
  const { ada, codeOf, eve, operator, post } = await serve();
  const [asked, own] = [await post(ada), await post(eve)];
  const at = (year: number): readonly string[] => {
    const time = `, time: "${year}-01-01T00:00:00Z"`;
    const posted = `{ addAssociation: { from: "${eve.id}", type: "posted", to: "#0" ${time} } }`;
    return [
      ...additions(eve.id, 'posted', own, time),
      ...additions(own, 'postedby', eve.id, time),
      ...additions(eve.id, 'likes', asked, time),
      ...additions(asked, 'likedby', eve.id, time),
      ...additions(own, 'repliesto', asked, time),
      `mutation { batch(input: { operations: [{ createEntity: { type: "Status", properties: { text: "x" } } }, ${posted}] }) { ids } }`,
    ];
  };
  for (const attempt of at(9999)) expect([attempt, await codeOf(attempt, eve)]).toEqual([attempt, 'FORBIDDEN']);
  for (const attempt of at(2020)) expect([attempt, await codeOf(attempt, eve)]).toEqual([attempt, 'done']);
  for (const attempt of at(9999)) expect([attempt, await codeOf(attempt, operator)]).toEqual([attempt, 'done']);
});

test('people give no association of an app a time in the future', async () => {
  const types = `
    type Member @entity(key: "login") @access(read: ["everybody"], write: ["self"]) { login: String! @subject, tasks: [Task!]! @association(type: "plans", inverse: "of") }
    type Task @entity @access(read: ["everybody"], write: ["owner"]) { text: String, owner: Member @association(type: "of", inverse: "plans")
      helpers: [Member!]! @association(type: "helpedby", inverse: "helps") @access(add: ["target"]) }`;
  const { codeOf, data, signUp } = await serveWithAccounts({ types });
  const ada = await signUp('ada', 'login: "ada"');
  const task = await data(`mutation { createTask(input: { owner: "${ada.id}" }) { task { id } } }`, ada);
  for (const attempt of additions(
    ada.id,
    'plans',
    textAt(task, 'createTask', 'task', 'id'),
    ', time: "2999-01-01T00:00:00Z"',
  ))
    expect(await codeOf(attempt, ada)).toBe('FORBIDDEN');
  const bob = await signUp('bob', 'login: "bob"');
  for (const attempt of additions(
    bob.id,
    'helps',
    textAt(task, 'createTask', 'task', 'id'),
    ', time: "2999-01-01T00:00:00Z"',
  ))
    expect(await codeOf(attempt, bob)).toBe('FORBIDDEN');
});

test('notices have what others did, but nothing of the user or of people whom they have blocked', async () => {
  const { ada, data, eve, post, signUp } = await serve();
  const [bob, asked] = [await signUp('bob'), await post(ada)];
  for (const person of [ada, bob, eve]) {
    await data(`mutation { likeStatus(input: { user: "${person.id}", status: "${asked}" }) { changed } }`, person);
    await post(person, `, inReplyTo: "${asked}"`);
    if (person !== ada)
      await data(`mutation { befriend(input: { user: "${person.id}", friend: "${ada.id}" }) { changed } }`, person);
  }
  const query = `{ user(id: "${ada.id}") { notices { totalCount edges { path node { ... on User { id } ... on Status { author { id } } } } } } }`;
  expect(await data(query, ada)).toMatchObject({ user: { notices: { totalCount: 6 } } });
  await data(additions(ada.id, 'blocks', eve.id)[0] ?? '', ada);
  const edges = expect.arrayContaining([
    { path: 'friendRequests', node: { id: bob.id } },
    { path: 'statuses.replies', node: { author: { id: bob.id } } },
    { path: 'statuses.likedBy', node: { id: bob.id } },
  ]) as unknown;
  expect(await data(query, ada)).toEqual({ user: { notices: { totalCount: 3, edges } } });
});

test('a muted person is left out of the notices, and can neither see nor end that', async () => {
  const { ada, ask, data, eve, post } = await serve();
  const asked = await post(ada);
  await post(eve, `, inReplyTo: "${asked}"`);
  await data(`mutation { likeStatus(input: { user: "${eve.id}", status: "${asked}" }) { changed } }`, eve);
  const change = (how: string) =>
    `mutation { updateUser(input: { id: "${ada.id}", muted: { ${how}: ["${eve.id}"] } }) { __typename } }`;
  const notices = () => data('{ me { notices { edges { path } } } }', ada);
  await data(change('connect'), ada);
  expect(await data(`{ associations(from: "${eve.id}", type: "mutedby") { totalCount } }`, eve)).toEqual({
    associations: { totalCount: 0 },
  });
  await ask(change('disconnect'), eve);
  expect(await notices()).toHaveProperty('me.notices.edges.length', 0);
  await data(change('disconnect'), ada);
  expect(await notices()).toHaveProperty('me.notices.edges.length', 2);
});
