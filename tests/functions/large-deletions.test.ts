// Goal: the size of a deletion does not change its outcome. Method: each test runs with a deletion that fits into one
// commit, and with ones that do not. At the largest size, the leader reads lists from the database in pages.
import { describe, expect, test } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { appWith, change, codeOf, countOnlyProcessorTime, newFolder } from './app-with-functions.ts';

const schema = `
type Person @entity(key: "name", plural: "people") @subject @access(read: ["everybody"], write: ["everybody"]) { name: String! }
type Group @entity @access(read: ["everybody"], write: ["everybody"]) {
  owners: [Person!]! @association(type: "ownedby", inverse: "owns")
  seats: [Seat!]! @association(type: "seats", inverse: "in")
}
type Seat @entity @access(read: ["everybody"], write: ["everybody"]) {
  person: Person! @association(type: "heldby", inverse: "holds", onDelete: CASCADE)
  group: Group! @association(type: "in", inverse: "seats")
}
type Channel @entity @access(read: ["everybody"], write: ["everybody"]) {
  messages: [Message!]! @association(type: "has", inverse: "postedin")
  length: Int! @computed(count: "messages")
  size: Int! @computed(sum: "messages.size")
}
type Message @entity @access(read: ["everybody"], write: ["everybody"]) {
  size: Int
  author: Person! @association(type: "by", inverse: "wrote", onDelete: CASCADE)
  channel: Channel @association(type: "postedin", inverse: "has")
}
type Report @entity @access(read: ["everybody"], write: ["everybody"]) { message: Message! @association(type: "about", inverse: "reports") }
extend type Mutation {
  ban(names: [String!]!, channel: ID!, message: ID!): JSON! @access(call: ["everybody"])
}`;

const functions = `
const attempt = (act) => {
  try { act(); return 'done'; } catch (error) { if (!error.code) throw error; return error.code; }
};
export const ban = ({ names, channel: id, message }, graph) => {
  const deleted = names.map((name) => attempt(() => graph.deletePerson({ id: graph.person({ name }) })));
  const { messages, length, size } = graph.channel(id);
  return {
    deleted,
    counts: [messages.count, length, size],
    authors: messages.first(2).map(({ author }) => author.name),
    message: [messages.has(message), attempt(() => graph.message(message)), attempt(() => graph.updateMessage({ id: message }))],
    namesake: attempt(() => graph.createPerson({ name: names[0] })),
  };
};
export const Group = (group) => {
  if (group !== null && group.owners.count + group.seats.count === 0) throw new Error('a group needs somebody');
};
export const Message = (message, before, graph) => {
  if (message !== null) return;
  if (before.size === 13) throw new Error('this message stays');
  if (before.size === 7) graph.later(tell, graph.me.name, { at: new Date('9000-01-01') });
};
export async function tell() {}`;

async function started(options: Parameters<typeof appWith>[2] = { memory: true }): Promise<Graph> {
  countOnlyProcessorTime();
  return (await appWith(schema, functions, { ...options, social: false })).graph;
}

async function batch(graph: Graph, operations: readonly object[], skipFunctions = false): Promise<string[]> {
  const document = '($input: BatchInput!) { batch(input: $input) { ids } }';
  return (await change<{ batch: { ids: string[] } }>(graph, document, { input: { operations, skipFunctions } })).batch
    .ids;
}

/** Creates a person with messages of size 2. `message` is the oldest of them. */
async function writer(graph: Graph, name: string, count: number, channel: string | null = null) {
  const [id = ''] = await batch(graph, [{ createPerson: { name } }]);
  const ids: string[] = [];
  const create = () => ({ createMessage: { author: id, channel, size: 2 } });
  while (ids.length < count)
    ids.push(...(await batch(graph, Array.from({ length: Math.min(300, count - ids.length) }, create), true)));
  return { id, message: ids[0] };
}

const leave = (graph: Pick<Graph, 'mutate'>, { id }: { readonly id: string }) =>
  codeOf(change(graph, '($id: ID!) { deletePerson(input: { id: $id }) { deletedId } }', { id }));

const ban =
  '($names: [String!]!, $channel: ID!, $message: ID!) { ban(names: $names, channel: $channel, message: $message) }';

async function countsIn(graph: Graph): Promise<number[]> {
  const query = '{ people { totalCount } messages { totalCount } }';
  return Object.values(await graph.query<Record<string, { totalCount: number }>>(query)).map((each) => each.totalCount);
}

describe.each([3, 250, 1_100])('with %i messages', (count) => {
  test('a function deletes several people, and then reads the graph without them, also after a restart', async () => {
    const data = newFolder();
    const first = await started({ data });
    const [channel = ''] = await batch(first, [{ createChannel: {} }]);
    const cyd = await writer(first, 'cyd', 1, channel);
    const [ada] = [await writer(first, 'ada', count, channel), await writer(first, 'bob', count, channel)];
    await batch(first, [{ createReport: { message: cyd.message } }]);
    await first.stop();
    const graph = await started({ data, env: { INSTAFACE_PRELOAD_PERCENT: '0' } });
    expect(await change(graph, ban, { names: ['ada', 'cyd', 'bob'], channel, message: ada.message })).toEqual({
      ban: {
        deleted: ['done', 'CONFLICT', 'done'],
        counts: [1, 1, 2],
        authors: ['cyd'],
        message: [false, 'NOT_FOUND', 'NOT_FOUND'],
        namesake: 'done',
      },
    });
    expect(await countsIn(graph)).toEqual([2, 1]);
    expect(await graph.query('{ person(name: "ada") { name } }')).toEqual({ person: { name: 'ada' } });
  });

  test('a batch changes and adds what it then deletes, and leaves nothing of it', async () => {
    const graph = await started();
    const [channel = ''] = await batch(graph, [{ createChannel: {} }]);
    const [ada, bob] = [await writer(graph, 'ada', count, channel), await writer(graph, 'bob', 2, channel)];
    await batch(graph, [
      { createMessage: { author: ada.id, channel, size: 5 } },
      { updateMessage: { id: ada.message, size: 9 } },
      { updateMessage: { id: bob.message, author: ada.id, size: 4 } },
      { updatePerson: { id: ada.id, name: 'eve' } },
      { deletePerson: { id: ada.id } },
    ]);
    await expect.poll(() => countsIn(graph)).toEqual([1, 1]);
    expect(await graph.query(`{ channel(id: "${channel}") { length size } }`)).toEqual({
      channel: { length: 1, size: 2 },
    });
    expect(await batch(graph, [{ createPerson: { name: 'ada' } }, { createPerson: { name: 'eve' } }])).toHaveLength(2);
  });

  test('RESTRICT and each trigger can refuse, and a trigger that does not gets its job once', async () => {
    const graph = await started();
    const [ada, mod] = [await writer(graph, 'ada', count), await writer(graph, 'mod', 0)];
    const [owned] = await batch(graph, [{ createGroup: { owners: [ada.id] } }]);
    expect(await leave(graph, ada)).toBe('REFUSED');
    const [seated] = await batch(graph, [
      { createGroup: {} },
      { createSeat: { group: '#0', person: ada.id } },
      { deleteEntity: { id: owned } },
    ]);
    expect(await leave(graph, ada)).toBe('REFUSED');
    const [report] = await batch(graph, [
      { createReport: { message: ada.message } },
      { createSeat: { group: seated, person: mod.id } },
    ]);
    expect(await leave(graph, ada)).toBe('CONFLICT');
    await batch(graph, [{ deleteEntity: { id: report } }, { updateMessage: { id: ada.message, size: 13 } }]);
    expect(await leave(graph, ada)).toBe('REFUSED');
    expect(await countsIn(graph)).toEqual([2, count]);
    await batch(graph, [{ updateMessage: { id: ada.message, size: 7 } }]);
    expect(await leave(graph.as('mod'), ada)).toBe('done');
    expect(await graph.query('{ jobs { nodes { input } } }')).toEqual({ jobs: { nodes: [{ input: 'mod' }] } });
  });

  test('of two owners who leave at once, one stays, and a batch can hand the group over', async () => {
    const graph = await started();
    const owners = [await writer(graph, 'ada', count), await writer(graph, 'bob', count)];
    const [id] = await batch(graph, [{ createGroup: { owners: owners.map((owner) => owner.id) } }]);
    expect(await codeOf(change(graph, '{ deletePeople(input: { all: true }) { count } }'))).toBe('REFUSED');
    const codes = await Promise.all(owners.map((owner) => leave(graph, owner)));
    expect(new Set(codes)).toEqual(new Set(['done', 'REFUSED']));
    await batch(graph, [
      { createPerson: { name: 'cyd' } },
      { deleteEntity: { id: owners[codes.indexOf('REFUSED')]?.id } },
      { updateGroup: { id, owners: { connect: ['#0'] } } },
    ]);
    expect(await countsIn(graph)).toEqual([1, 0]);
  });
});

test('small deletions that together are too much for one commit are executed, also if nothing is in memory', async () => {
  const data = newFolder();
  const first = await started({ data });
  for (let nth = 0; nth < 40; nth++) await writer(first, `person${nth}`, 70);
  await first.stop();
  const { graph } = await appWith(
    schema.replace(/extend type Mutation.*/s, 'extend schema @abandon(data: "functions")'),
    {},
    { data, social: false, env: { INSTAFACE_PRELOAD_PERCENT: '0' } },
  );
  expect(await change(graph, '{ deletePeople(input: { all: true }) { count } }')).toEqual({
    deletePeople: { count: 40 },
  });
  expect(await countsIn(graph)).toEqual([0, 0]);
});

const shop = `
type Person @entity(key: "name", plural: "people") @subject @access(read: ["everybody"], write: ["everybody"]) {
  name: String!
  saved: [Ticket!]! @association(type: "saved")
}
type Venue @entity @access(read: ["everybody"], write: ["everybody"]) { name: String, tickets: [Ticket!]! @association(type: "sells", inverse: "at") }
type Ticket @entity @access(read: ["everybody"], write: ["everybody"]) { seat: Int, venue: Venue! @association(type: "at", inverse: "sells", onDelete: CASCADE) }
type Claim @entity @access(read: []) { ticket: Ticket! @association(type: "claims", inverse: "claimedby") }
extend type Mutation { savedSeats(first: Int!): JSON! @access(call: ["everybody"]) }`;

/** A venue with tickets. The job of each has `noiseBytes` that cannot be compressed. */
async function venueWith(length: number, noiseBytes = 0) {
  countOnlyProcessorTime();
  const code = `
    import { randomBytes } from 'node:crypto';
    export const savedSeats = ({ first }, graph) => graph.person({ name: 'ada' }).saved.first(first).map(({ seat }) => seat);
    export const Ticket = (ticket, before, graph) => {
      const noise = randomBytes(${noiseBytes}).toString('base64');
      if (ticket === null) graph.later(refund, [before.venue.name + before.seat, noise], { at: new Date('9000-01-01') });
    };
    export async function refund() {}`;
  const { graph } = await appWith(shop, code, { memory: true, social: false });
  const created = Array.from({ length }, (_, seat) => ({ createTicket: { seat, venue: '#0' } }));
  const [venue = '', ...tickets] = await batch(graph, [{ createVenue: { name: 'hall' } }, ...created], true);
  return { graph, venue, tickets, deletion: `{ deleteVenue(input: { id: "${venue}" }) { deletedId } }` };
}

test.each([
  ['fit', 0],
  ['do not fit', 6_000],
])('each trigger sees its parent and gets one job, if the jobs %s into the first commit', async (_, noiseBytes) => {
  const { graph, tickets, deletion } = await venueWith(400, noiseBytes);
  await codeOf(change(graph, deletion));
  await expect
    .poll(() => graph.query('{ tickets { totalCount } jobs { totalCount } }'), { timeout: 120_000 })
    .toEqual({ tickets: { totalCount: 0 }, jobs: { totalCount: 400 } });
  const { jobs } = await graph.query<{ jobs: { nodes: { input: string[] }[] } }>(
    '{ jobs(first: 400) { nodes { input } } }',
  );
  expect(new Set(jobs.nodes.map(({ input }) => input[0]))).toEqual(
    new Set(tickets.keys().map((seat) => `hall${seat}`)),
  );
});

test.each([1, 250])('RESTRICT names its field, but no entity that may be hidden, among %i tickets', async (count) => {
  const { graph, venue, tickets, deletion } = await venueWith(count);
  await batch(graph, [{ createPerson: { name: 'ada' } }, { createClaim: { ticket: tickets[0] } }]);
  await expect(change(graph.as('ada'), deletion)).rejects.toThrow(
    `Venue ${venue} cannot be deleted: Claim.ticket still leads to something that would be deleted with it`,
  );
});

test('a function reads past the deleted entries of a list without an inverse', async () => {
  const { graph, tickets } = await venueWith(250);
  await batch(graph, [{ createPerson: { name: 'ada', saved: tickets } }], true);
  await batch(
    graph,
    tickets.slice(7, -1).map((id) => ({ deleteEntity: { id } })),
    true,
  );
  expect(await change(graph, '{ few: savedSeats(first: 3) all: savedSeats(first: 200) }')).toEqual({
    few: [249, 6, 5],
    all: [249, 6, 5, 4, 3, 2, 1, 0],
  });
});
