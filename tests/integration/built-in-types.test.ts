// Goal: users and statuses have all that the engine derives for any type, and their lists can be live. Method: a whole node in this process.
import { expect, test } from 'vitest';
import { textAt, type Data } from '#server/gateway/testing/test-gateway.ts';
import { appWith, change } from '#tests/functions/app-with-functions.ts';

/** Ada and Bob are friends of Cy. Cy has posted twice, and Ada likes the first status. */
async function startPeople(schema = 'extend schema @accounts') {
  const { graph } = await appWith(schema, {}, { memory: true, port: 0 });
  const join = async (handle: string, name: string): Promise<string> =>
    textAt(
      await change(graph, `{ made: createUser(input: { handle: "${handle}", name: "${name}" }) { user { id } } }`),
      'made',
      'user',
      'id',
    );
  const post = async (author: string, text: string): Promise<string> =>
    textAt(
      await change(graph, `{ made: postStatus(input: { author: "${author}", text: "${text}" }) { status { id } } }`),
      'made',
      'status',
      'id',
    );
  const act = (mutation: string, input: string) =>
    change(graph, `{ ${mutation}(input: { ${input} }) { commit { index } } }`);
  const [cy, ada, bob] = [await join('cy', 'Émile'), await join('ada', 'Zoe'), await join('bob', 'adam')];
  for (const user of [ada, bob]) await act('befriend', `user: "${user}", friend: "${cy}"`);
  const [first, second] = [await post(cy, 'first'), await post(cy, 'second')];
  await act('likeStatus', `user: "${ada}", status: "${first}"`);
  return { graph, join, post, act, ada, bob, cy, first, second };
}

const texts = (...all: readonly string[]) => all.map((text) => ({ text }));
const handles = (...all: readonly string[]) => all.map((handle) => ({ handle }));

test('users are sorted, found and grouped by their names and handles', async () => {
  const { graph } = await startPeople();
  const query = `{
    users(orderBy: { name: ASC }) { nodes { handle } }
    some: users(where: { handle: { in: ["ada", "cy"] }, name: { startsWith: "em" } }) { totalCount nodes { handle } }
    user(handle: "cy") { friends(orderBy: { handle: DESC }) { nodes { handle } } friendsAggregate { groupCount(by: [name]) } }
  }`;
  expect(await graph.query(query)).toEqual({
    users: { nodes: handles('bob', 'cy', 'ada') },
    some: { totalCount: 1, nodes: handles('cy') },
    user: { friends: { nodes: handles('bob', 'ada') }, friendsAggregate: { groupCount: 2 } },
  });
});

test('statuses, feeds and timelines take conditions and orders, and are counted', async () => {
  const { graph, post, ada, bob } = await startPeople();
  await post(ada, 'own');
  const liked = 'where: { likedBy: { some: { id: { isMe: true } } } }';
  const query = `{
    statuses { totalCount }
    user(handle: "ada") {
      feed(orderBy: { createdAt: ASC }) { totalCount nodes { text } }
      liked: feed(${liked}) { totalCount nodes { text } }
      feedAggregate { count }
      timeline(${liked}) { totalCount edges { node { kind status { text } } } }
      mutualFriends(with: "${bob}", last: 1) { totalCount nodes { handle } }
    }
  }`;
  expect(await graph.as('ada').query(query)).toEqual({
    statuses: { totalCount: 3 },
    user: {
      feed: { totalCount: 2, nodes: texts('first', 'second') },
      liked: { totalCount: 1, nodes: texts('first') },
      feedAggregate: { count: 2 },
      timeline: { totalCount: 1, edges: [{ node: { kind: 'LIKED', status: { text: 'first' } } }] },
      mutualFriends: { totalCount: 1, nodes: handles('cy') },
    },
  });
});

test('a sorted timeline goes on from its own cursors, and refuses those of the order of time', async () => {
  const { graph } = await startPeople();
  const page = (order: string, after: string | null) =>
    graph.query<Data>(
      `query ($after: String) { user(handle: "cy") { timeline(first: 1, after: $after ${order}) { edges { cursor } nodes { text } } } }`,
      { after },
    );
  const cursorOf = async (order: string) => textAt(await page(order, null), 'user', 'timeline', 'edges', 0, 'cursor');
  const oldestFirst = 'orderBy: { createdAt: ASC }';
  expect(await page(oldestFirst, await cursorOf(oldestFirst))).toHaveProperty('user.timeline.nodes', texts('second'));
  expect(await page('', await cursorOf(''))).toHaveProperty('user.timeline.nodes', texts('first'));
  await expect(page(oldestFirst, await cursorOf(''))).rejects.toMatchObject({ code: 'BAD_INPUT' });
});

test.each(['an operator', 'a person'])('each live list of %s follows every change', async (who) => {
  const { graph, join, post, act, ada, bob, cy, first, second } = await startPeople();
  const page = '{ totalCount nodes { text likedBy { totalCount } author { name } } }';
  const queries = [
    `{ statuses(first: 20) ${page} }`,
    `{ user(handle: "ada") { feed ${page} } }`,
    `{ user(handle: "ada") { timeline ${page} } }`,
    `{ user(handle: "ada") { mutualFriends(with: "${bob}") { totalCount nodes { name } } } }`,
    '{ mostConnected(first: 2) { name } }',
    '{ search(text: "di") { name } }',
    `{ friendPath(from: "${ada}", to: "${bob}") { name } }`,
  ];
  const reader = who === 'a person' ? graph.as('ada') : graph;
  const shown: unknown[] = [];
  for (const [nth, query] of queries.entries()) {
    const answers = await graph.subscribe(
      `query @live(throttle: 10) ${query}`,
      {},
      reader === graph ? {} : { subject: 'ada' },
    );
    void (async () => {
      for await (const { data, errors } of answers) shown[nth] = errors ?? data;
    })();
  }
  const di = await join('di', 'Di');
  for (const step of [
    () => post(di, 'third'),
    () => act('befriend', `user: "${di}", friend: "${ada}"`),
    () => act('befriend', `user: "${di}", friend: "${bob}"`),
    () => act('likeStatus', `user: "${ada}", status: "${second}"`),
    () => act('unlikeStatus', `user: "${ada}", status: "${first}"`),
    () => act('updateStatus', `id: "${second}", text: "edited"`),
    () => act('updateUser', `id: "${di}", name: "Diana"`),
    () => act('updateUser', `id: "${di}", blocked: { connect: ["${ada}"] }`),
    () => act('deleteStatus', `id: "${second}"`),
    () => act('unfriend', `user: "${cy}", friend: "${bob}"`),
    () => act('deleteUser', `id: "${di}"`),
  ]) {
    const before = await Promise.all(queries.map((query) => reader.query(query)));
    await step();
    const now = await Promise.all(queries.map((query) => reader.query(query)));
    if (reader !== graph) expect(now, String(step)).not.toEqual(before);
    await expect.poll(() => shown, { message: String(step) }).toEqual(now);
  }
});

test('the newest statuses and their number come from memory', async () => {
  const { graph, post, cy } = await startPeople();
  const missesOf = async (as: { readonly subject?: string | null }) => {
    const query = '{ statuses(first: 20) { totalCount nodes { text author { name } likedBy { totalCount } } } }';
    const { errors, extensions } = await graph.execute(query, {}, as);
    expect(errors).toBeUndefined();
    return Reflect.get(extensions?.['instaface'] ?? {}, 'misses');
  };
  await expect.poll(() => missesOf({})).toBeUndefined();
  await post(cy, 'third');
  expect(await missesOf({})).toBeUndefined();
});

test('an app keeps its inputs and the indexes of its associations, if ours have the same names', async () => {
  const schema = `
    input UserFilter { handle: String }
    input UserOrder { handle: SortDirection }
    type Seat { name: Int @index }
    type Club @entity { members: [User!]! @association(properties: "Seat") }`;
  const { graph, act, ada, bob } = await startPeople(schema);
  await act('createClub', `members: [{ id: "${ada}", name: 1 }, { id: "${bob}", name: 2 }]`);
  const query = `{
    clubs { nodes { members(where: { name: { gt: 0 } }, orderBy: { name: ASC }) { nodes { handle } } } }
    users(orderBy: { name: ASC }, first: 1) { nodes { handle } }
    filter: __type(name: "UserFilter") { inputFields { name } }
    order: __type(name: "UserOrder") { inputFields { name } }
  }`;
  expect(await graph.query(query)).toEqual({
    clubs: { nodes: [{ members: { nodes: handles('ada', 'bob') } }] },
    users: { nodes: handles('bob') },
    filter: { inputFields: [{ name: 'handle' }] },
    order: { inputFields: [{ name: 'handle' }] },
  });
});

test('the edges of a list along paths have the properties that the client may read', async () => {
  const schema = `extend schema @accounts
    type Visit { stars: Int @was(name: "points") }
    extend type User {
      visited: [User!]! @association(properties: "Visit") @access(add: ["self"])
      known: [User!]! @through(paths: ["self", "visited", "friends"], repeats: true)
    }`;
  const { graph, act, ada, bob } = await startPeople(schema);
  await act('updateUser', `id: "${ada}", visited: { connect: [{ id: "${bob}", stars: 3 }] }`);
  await act('befriend', `user: "${ada}", friend: "${bob}", properties: { met: "Paris" }`);
  const query = '{ user(handle: "ada") { known { edges { properties } } } }';
  const edges = (...all: readonly object[]) => ({
    user: { known: { edges: all.map((properties) => ({ properties })) } },
  });
  expect(await graph.query(query)).toEqual(edges({ met: 'Paris' }, { stars: 3 }, {}, {}));
  expect(await graph.as('bob').query(query)).toEqual(edges({}, { stars: 3 }, {}, {}));
});
