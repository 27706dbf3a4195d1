/** Goal: an answer belongs to exactly one log index, costs one fill per level, and is as complete as possible when something fails. */
import { setImmediate as nextTick } from 'node:timers/promises';
import { describe, expect, test, vi } from 'vitest';
import { GraphError } from '#server/graph/errors.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { at, TestGateway, textAt } from '../testing/test-gateway.ts';
import { runsMax } from '../context/run-policy.ts';
import { answerBytesMax, errorsMax } from './program-run.ts';

/** A person whose friends have each posted statuses. */
async function circle(friends: number, statuses: number): Promise<{ gateway: TestGateway; ada: string }> {
  const gateway = new TestGateway();
  const ada = await gateway.user('ada');
  for (let friend = 0; friend < friends; friend++) {
    const id = await gateway.user(`friend${friend}`);
    await gateway.befriend(ada, id);
    for (let status = 0; status < statuses; status++) await gateway.status(id, `${friend}.${status}`);
  }
  return { gateway, ada };
}

const friendsAndStatuses = `query($id: ID!) { user(id: $id) { friends(first: 20) { totalCount edges { node { name
  statuses(first: 5) { nodes { text author { handle } } pageInfo { hasNextPage } } } } } } }`;

const nested = (levels: number): string =>
  `query($id: ID!) { user(id: $id) { ${'friends { nodes { '.repeat(levels)} name ${'} } '.repeat(levels)} } }`;

describe('what a query costs', () => {
  test('20 friends with 5 statuses each, cold: one fill a level, then an answer at one index', async () => {
    const { gateway, ada } = await circle(20, 5);
    gateway.node.forget();
    const result = await gateway.execute(friendsAndStatuses, { id: ada });
    const levels = gateway.node.state.fills.map(({ keys, queries }) => [keys.length, queries.length]);
    // The user; its list and count; 20 friends; their 20 lists; 100 statuses; the 100 lists of their authors.
    expect(levels).toEqual([
      [1, 0],
      [2, 0],
      [20, 0],
      [20, 0],
      [100, 0],
      [100, 0],
    ]);
    expect(result.extensions?.['instaface']).toMatchObject({ leaderFetches: 6, runs: 1, index: '141' });
    expect(
      at(
        JSON.parse(JSON.stringify(result.data)),
        'user',
        'friends',
        'edges',
        19,
        'node',
        'statuses',
        'nodes',
        4,
        'text',
      ),
    ).toBeDefined();
  });

  test('the same, warm, is answered without a promise and without a fill', async () => {
    const { gateway, ada } = await circle(20, 5);
    await nextTick();
    // However slow this machine is.
    using _clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
    const result = gateway.execute(friendsAndStatuses, { id: ada });
    expect(result).not.toBeInstanceOf(Promise);
    expect(gateway.node.state.fills).toEqual([]);
    expect((await result).extensions?.['instaface']).toMatchObject({ cacheMisses: 0, leaderFetches: 0, runs: 1 });
  });

  test('a query that is often cold loads each entity together with its lists', async () => {
    const { gateway, ada } = await circle(2, 2);
    const cold = async (nth: number) => {
      // The cached parts of earlier answers would hide the misses.
      await gateway.execute(
        `mutation ($id: ID!) { updateUser(input: { id: $id, name: "Ada ${nth}" }) { __typename } }`,
        { id: ada },
      );
      gateway.node.forget();
      return gateway.execute('query ($id: ID!) { user(id: $id) { name friends { totalCount nodes { name } } } }', {
        id: ada,
      });
    };
    const first = await cold(0);
    for (let nth = 1; nth < 20; nth++) await cold(nth);
    const last = await cold(0);
    expect(JSON.stringify(last.data)).toBe(JSON.stringify(first.data));
    expect([first, last].map(({ extensions }) => extensions?.['instaface'])).toMatchObject([
      { leaderFetches: 3 },
      { leaderFetches: 2 },
    ]);
  });

  test('a list that only the database knows is loaded, and the rest is read once', async () => {
    const { gateway, ada } = await circle(20, 5);
    const reads = async (query: string): Promise<number> => {
      const { errors, extensions } = await gateway.execute(query, { id: ada });
      expect(errors).toBeUndefined();
      return (extensions?.['instaface'] as { cacheHits: number } | undefined)?.cacheHits ?? Number.NaN;
    };
    const people = '{ handle statuses(first: 5) { nodes { text author { handle } } } }';
    const known = await reads(`query($id: ID!) { user(id: $id) { friends(first: 20) { nodes ${people} } } }`);
    // The answer of a search comes from the database, so the first run of the query is never the answer.
    expect(await reads(`{ search(text: "friend", first: 20) { ... on User ${people} } }`)).toBeLessThan(known + 50);
    expect(gateway.node.state.fills).toHaveLength(1);
  });

  test('totalCount alone reads no list, and a list alone counts nothing', async () => {
    const { gateway, ada } = await circle(2, 0);
    gateway.node.forget();
    await gateway.execute('query($id: ID!) { user(id: $id) { friends { totalCount } } }', { id: ada });
    await gateway.execute('query($id: ID!) { user(id: $id) { likes { edges { cursor } } } }', { id: ada });
    expect(gateway.node.state.fills.flatMap(({ keys }) => keys.map((key) => key.kind))).toEqual([
      'entity',
      'count',
      'list',
    ]);
  });

  test('the session of an operation that meets a bug is closed as well', async () => {
    const { gateway, ada } = await circle(1, 1);
    const openRead = gateway.node.openRead.bind(gateway.node);
    gateway.node.openRead = (options) =>
      Object.assign(openRead(options), { endRun: () => Promise.reject(new Error('a bug')) });
    const { errors } = await gateway.execute(friendsAndStatuses, { id: ada });
    expect(errors?.map((error) => error.extensions['code'])).toEqual(['INTERNAL_SERVER_ERROR']);
    expect(gateway.node.sessions.every((session) => session.closed)).toBe(true);
  });

  test('the sessions of all operations are closed again', async () => {
    const { gateway, ada } = await circle(1, 1);
    await gateway.execute(friendsAndStatuses, { id: ada });
    expect(gateway.node.sessions.length).toBeGreaterThan(3);
    expect(gateway.node.sessions.every((session) => session.closed)).toBe(true);
  });

  test('a query that reads too much is refused as a whole', async () => {
    const { gateway, ada } = await circle(20, 0);
    expect(await gateway.errors(nested(5), { id: ada })).toEqual([]);
    // From ada to 20, back to her 20 times, to 400 …
    const result = await gateway.execute(nested(7), { id: ada });
    expect([result.data, result.errors?.map((error) => error.extensions['code'])]).toEqual([null, ['LIMIT_EXCEEDED']]);
  });

  test('a query whose answer takes too much memory is refused as a whole', async () => {
    const gateway = new TestGateway();
    const status = await gateway.status(await gateway.user('ada'), 'x'.repeat(5_000));
    const times = (count: number): string =>
      Array.from({ length: count }, (_, nth) => `a${nth}: nodes(ids: $ids) { ... on Status { text } }`).join(' ');
    const ask = (count: number) =>
      gateway.execute(`query ($ids: [ID!]!) { ${times(count)} }`, { ids: Array.from({ length: 1_000 }, () => status) });
    const fitting = Math.floor(answerBytesMax / 5_100 / 1_000);
    expect((await ask(fitting)).errors).toBeUndefined();
    const { data, errors } = await ask(fitting + 1);
    expect([data, errors?.map((error) => error.extensions['code'])]).toEqual([null, ['LIMIT_EXCEEDED']]);
  });
});

describe('other work of the node goes on', () => {
  /** The most entities that are read before the event loop goes round. Each takes `entityMs`, and nothing else takes any time. */
  async function mostAtOnce(gateway: TestGateway, ask: () => Promise<unknown>, entityMs: number): Promise<number> {
    let [read, readBefore, most] = [0, 0, 0];
    await nextTick();
    const startMs = performance.now();
    using _clock = vi.spyOn(performance, 'now').mockImplementation(() => startMs + read * entityMs);
    const openRead = gateway.node.openRead.bind(gateway.node);
    gateway.node.openRead = (options) => {
      const session = openRead(options);
      const entity = session.entity.bind(session);
      return Object.assign(session, {
        entity: (id: EntityId) => ((read += 1), entity(id)),
      });
    };
    const endTurn = (): void => {
      [most, readBefore] = [Math.max(most, read - readBefore), read];
      next = setImmediate(endTurn);
    };
    let next = setImmediate(endTurn);
    await ask();
    endTurn();
    clearImmediate(next);
    return most;
  }

  test('while a query reads few entities that take long to parse', async () => {
    const { gateway, ada } = await circle(20, 0);
    // Some 800 entities of the largest size.
    const most = await mostAtOnce(gateway, () => gateway.data(nested(4), { id: ada }), 1);
    expect(most).toBeGreaterThan(20);
    expect(most).toBeLessThan(100);
  });

  test('while a long answer is made in the last run', async () => {
    const { gateway, ada } = await circle(20, 0);
    const openRead = gateway.node.openRead.bind(gateway.node);
    let runs = 0;
    gateway.node.openRead = (options) => Object.assign(openRead(options), { endRun: () => (runs += 1) === runsMax });
    // Some 17,000 entities.
    const most = await mostAtOnce(gateway, () => gateway.data(nested(6), { id: ada }), 0.01);
    expect(runs).toBe(runsMax);
    expect(most).toBeLessThan(10_000);
  });

  test('while many queries begin together, each of which is short', async () => {
    const { gateway, ada } = await circle(20, 0);
    const askAll = () => Promise.all(Array.from({ length: 200 }, async () => gateway.data(nested(1), { id: ada })));
    expect(await mostAtOnce(gateway, askAll, 0.1)).toBeLessThan(400);
  });

  test('a cold query that takes several time slices still needs one fill for each level', async () => {
    const { gateway, ada } = await circle(20, 5);
    const fillsWith = async (entityMs: number): Promise<number> => {
      gateway.node.forget();
      const before = gateway.node.state.fills.length;
      await mostAtOnce(gateway, () => gateway.data(friendsAndStatuses, { id: ada }), entityMs);
      return gateway.node.state.fills.length - before;
    };
    expect(await fillsWith(5)).toBe(await fillsWith(0));
  });
});

describe('one query, one index', () => {
  test('a graph that moves while it is read is read again', async () => {
    const { gateway, ada } = await circle(3, 1);
    gateway.node.forget();
    let moves = 0;
    gateway.node.state.beforeFill = async () => {
      if (moves++ < 2) await gateway.user(`late${moves}`);
    };
    const result = await gateway.execute(friendsAndStatuses, { id: ada });
    expect(result.errors).toBeUndefined();
    expect(result.extensions?.['instaface']).toMatchObject({ index: '12' });
  });

  test('one that never stands still is BUSY, and what needs no look at it is answered', async () => {
    const gateway = new TestGateway();
    const ada = await gateway.user('ada');
    let moves = 0;
    gateway.node.state.beforeFill = async () => {
      gateway.node.forget();
      gateway.node.state.appliedIndex++;
      moves++;
    };
    gateway.node.forget();
    const result = await gateway.execute(
      'query($id: ID!) { user(id: $id) { friends { nodes { id } } } cluster { id } }',
      { id: ada },
    );
    expect(result.data).toEqual({ user: null, cluster: { id: 'c1' } });
    expect(result.errors?.map((error) => [error.extensions['code'], error.path])).toEqual([['BUSY', ['user']]]);
    expect(moves).toBeGreaterThanOrEqual(runsMax);
  });

  test('a random choice is the same in every run of its query', async () => {
    const { gateway } = await circle(5, 1);
    gateway.node.forget();
    const result = await gateway.execute('{ randomUsers(count: 3) { name friends { nodes { name } } } }');
    expect(result.errors).toBeUndefined();
    expect(gateway.node.state.fills.filter(({ queries }) => queries.length > 0)).toHaveLength(1);
  });
});

describe('what is asked of the node', () => {
  test('@read and the least index, of the two the larger', async () => {
    const gateway = new TestGateway();
    const query = 'query($i: LogIndex) @read(consistency: LINEARIZABLE, atLeast: $i) { user(handle: "a") { id } }';
    await gateway.execute(query, { i: '7' }, 3);
    await gateway.execute('{ user(handle: "a") { id } }', {}, 5);
    await gateway.execute('query @read(consistency: LOCAL) { user(handle: "a") { id } }');
    expect(gateway.node.opened).toMatchObject([
      { consistency: 'LINEARIZABLE', atLeast: 7, client: 'tester' },
      { consistency: 'SESSION', atLeast: 5, client: 'tester' },
      { consistency: 'LOCAL', atLeast: 0, client: 'tester' },
    ]);
  });

  test('nothing, where only the cluster is asked about: it can be watched whatever has failed', async () => {
    const gateway = new TestGateway();
    gateway.node.failing.openRead = new GraphError('NO_LEADER', 'nobody leads');
    expect(
      await gateway.data(
        '{ cluster { id nodes { id role log(last: 1) { summary } } } ...f } fragment f on Query { __typename }',
      ),
    ).toMatchObject({
      cluster: { id: 'c1', nodes: [{ id: 'n1', role: 'LEADER', log: [{ summary: 'create User' }] }] },
    });
    expect(gateway.node.opened).toEqual([]);
  });
});

describe('partial answers', () => {
  test('a miss that cannot be filled is null with its error at its path, asked for once, and the rest is answered', async () => {
    const { gateway, ada } = await circle(2, 1);
    gateway.node.forget();
    gateway.node.state.beforeFill = (keys) => {
      if (keys.some((key) => key.kind === 'list' && key.type === 'posted'))
        throw new GraphError('NO_LEADER', 'nobody leads');
    };
    const query = 'query($id: ID!) { user(id: $id) { name statuses { nodes { text } } friends { totalCount } } }';
    const result = await gateway.execute(query, { id: ada });
    // The count is in the same fill as the list, so it is missing, too.
    expect(result.data).toEqual({ user: { name: 'ada', statuses: null, friends: { totalCount: null } } });
    expect(result.errors?.map((error) => [error.extensions['code'], error.path?.join('.')])).toEqual([
      ['NO_LEADER', 'user.statuses.nodes'],
      ['NO_LEADER', 'user.friends.totalCount'],
    ]);
    expect(gateway.node.state.fills).toHaveLength(2);
  });

  test('so many that they take several time slices are still null with the first errors', async () => {
    const gateway = new TestGateway();
    gateway.node.forget();
    gateway.node.state.beforeFill = () => {
      throw new GraphError('DATABASE_UNAVAILABLE', 'the database is away');
    };
    const gone = Array.from({ length: 1_000 }, (_, nth) => encodeGlobalId('User', (4_096 + nth) as EntityId));
    const times = Array.from({ length: 40 }, (_, nth) => `a${nth}: nodes(ids: $ids) { id }`).join(' ');
    const { data, errors, extensions } = await gateway.execute(`query ($ids: [ID!]!) { ${times} }`, { ids: gone });
    expect(data).toEqual(Object.fromEntries(Array.from({ length: 40 }, (_, nth) => [`a${nth}`, gone.map(() => null)])));
    expect(errors?.[1]).toMatchObject({ path: ['a0', 1], extensions: { code: 'DATABASE_UNAVAILABLE' } });
    expect(extensions?.['instaface']).toMatchObject({ errorsLeftOut: 40_000 - errorsMax });
  });

  test('one node of many that fails leaves the others', async () => {
    const gateway = new TestGateway();
    const ada = await gateway.user('ada');
    const result = await gateway.execute('query($ids: [ID!]!) { nodes(ids: $ids) { id } }', { ids: [ada, 'rubbish'] });
    expect(result.data).toEqual({ nodes: [{ id: ada }, null] });
    expect(result.errors?.map((error) => [error.extensions['code'], error.path])).toEqual([
      ['BAD_INPUT', ['nodes', 1]],
    ]);
  });

  test('a node that cannot read says so at each field, and still says who it is', async () => {
    const gateway = new TestGateway();
    gateway.node.failing.openRead = new GraphError('NO_LEADER', 'nobody leads');
    const result = await gateway.execute('{ user(handle: "ada") { id } cluster { id } }');
    expect(result.data).toEqual({ user: null, cluster: { id: 'c1' } });
    expect(result.errors?.map((error) => error.extensions['code'])).toEqual(['NO_LEADER']);
    expect(result.extensions?.['instaface']).toMatchObject({ node: 'n1' });
  });
});

describe('mutations', () => {
  const two = `mutation { a: createUser(input: { handle: "a", name: "A" }) { user { name friends { totalCount } } commit { index replayed } }
    b: createUser(input: { handle: "b", name: "B" }) { user { name } commit { index } } }`;

  test('take effect once and in order, however often the document is run, and are read at the last commit', async () => {
    const gateway = new TestGateway();
    gateway.node.forget();
    const result = await gateway.execute(two);
    expect(gateway.node.mutations).toHaveLength(2);
    expect(result.data).toMatchObject({
      a: { user: { name: 'A', friends: { totalCount: 0 } }, commit: { index: '1', replayed: false } },
      b: { user: { name: 'B' }, commit: { index: '2' } },
    });
    expect(result.extensions?.['instaface']).toMatchObject({ index: '2' });
    expect(gateway.node.opened).toMatchObject([{ consistency: 'LOCAL', atLeast: 0, client: 'tester' }]);
  });

  test('one that fails is null at its path, and leaves the others', async () => {
    const gateway = new TestGateway();
    await gateway.user('a');
    const result = await gateway.execute(two);
    expect(result.data).toMatchObject({ a: null, b: { user: { name: 'B' } } });
    expect(result.errors?.map((error) => [error.extensions['code'], error.path])).toEqual([['CONFLICT', ['a']]]);
  });

  test('one that reads nothing runs once, and is of the index of its commit', async () => {
    const gateway = new TestGateway();
    const result = await gateway.execute(
      'mutation { createUser(input: { handle: "a", name: "A" }) { commit { index } } }',
    );
    expect(result.extensions?.['instaface']).toMatchObject({ index: '1', runs: 1 });
  });

  test('a refusal that the log holds names its commit as the schema writes it', async () => {
    const gateway = new TestGateway();
    const commit = { index: 7, term: 1, leader: 'n1', replayed: true, time: Date.parse('2026-11-22T09:00:00Z') };
    gateway.node.failing.mutate = new GraphError('CONFLICT', 'taken', { commit, idempotencyKey: 'k1' });
    const result = await gateway.execute(two);
    expect(result.errors?.[0]?.extensions).toEqual({
      code: 'CONFLICT',
      idempotencyKey: 'k1',
      commit: { index: '7', term: 1, leader: 'n1', replayed: true, committedAt: '2026-11-22T09:00:00.000Z' },
    });
  });

  test('an outcome that is not known comes with the key to ask by', async () => {
    const gateway = new TestGateway();
    gateway.node.failing.mutate = new GraphError('OUTCOME_UNKNOWN', 'no answer', { idempotencyKey: 'k1' });
    const result = await gateway.execute(two);
    expect(result.errors?.[0]?.extensions).toEqual({ code: 'OUTCOME_UNKNOWN', idempotencyKey: 'k1' });
  });

  test('a commit that this node cannot read yet is reported all the same', async () => {
    const gateway = new TestGateway();
    gateway.node.failing.advance = new GraphError('DEADLINE_EXCEEDED', 'too far behind');
    const result = await gateway.execute(
      'mutation { createUser(input: { handle: "a", name: "A" }) { user { name } commit { index } } }',
    );
    expect(result.data).toEqual({ createUser: { user: null, commit: { index: '1' } } });
    expect(result.errors?.map((error) => [error.extensions['code'], error.path?.join('.')])).toEqual([
      ['DEADLINE_EXCEEDED', 'createUser.user'],
    ]);
  });

  test('a retry with the same key answers with the first commit', async () => {
    const gateway = new TestGateway();
    const query =
      'mutation { createUser(input: { handle: "a", name: "A", idempotencyKey: "k" }) { user { id } commit { index replayed } } }';
    const first = await gateway.data(query);
    const second = await gateway.data(query);
    expect(second).toEqual({
      createUser: { user: { id: textAt(first, 'createUser', 'user', 'id') }, commit: { index: '1', replayed: true } },
    });
  });
});
