// Goal: the cluster continues to commit whatever the database does, and never guesses what the database holds. Method: three nodes whose
// store fails on request.
import { v4, v7 } from 'uuid';
import { expect, onTestFinished, test } from 'vitest';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { StoreError } from '#server/graph/store-port.ts';
import type { GraphStore, MaterializedMark, StoreErrorKind } from '#server/graph/store-port.ts';
import { createUser, handleOf, idOf, mutate, read } from '../support/graphs/graph-operations.ts';
import { InProcessCluster } from '../support/cluster/in-process-cluster.ts';
import type { ClusterOptions } from '../support/cluster/in-process-cluster.ts';
import { waitFor } from '../support/wait.ts';

/** Only the database answers this. */
const randomUsers = { kind: 'random', type: 'User', seed: 0, length: 5 } as const;

/** Controls the stores of all nodes: the error with which their next calls fail, and a false answer to a claim. */
class Faults {
  failure: StoreErrorKind | null = null;
  claimed: ((mark: MaterializedMark) => MaterializedMark) | null = null;
  materialized = 0;

  readonly wrapStore = (store: GraphStore): GraphStore => ({
    get kind() {
      return store.kind;
    },
    get statements() {
      return store.statements;
    },
    open: () => this.#unlessFailing(() => store.open()),
    claim: (claim) =>
      this.#unlessFailing(async () => {
        const mark = await store.claim(claim);
        return this.claimed?.(mark) ?? mark;
      }),
    materialize: (write) =>
      this.#unlessFailing(async () => {
        await store.materialize(write);
        this.materialized += write.entries.length;
      }),
    read: (request) => this.#unlessFailing(() => store.read(request)),
    close: () => store.close(),
  });

  async #unlessFailing<Value>(call: () => Promise<Value>): Promise<Value> {
    if (this.failure !== null) throw new StoreError(this.failure, 'the test said so');
    return call();
  }
}

/** While `isHung`, calls get no answer until the store itself gives up. */
function hangingWhile(store: GraphStore, isHung: () => boolean): GraphStore {
  const unlessHung = async <Value>(call: () => Promise<Value>): Promise<Value> => {
    if (!isHung()) return call();
    await new Promise((resolve) => {
      setTimeout(resolve, 200);
    });
    throw new StoreError('unavailable', 'no answer in time');
  };
  return {
    get kind() {
      return store.kind;
    },
    get statements() {
      return store.statements;
    },
    open: () => unlessHung(() => store.open()),
    claim: (claim) => unlessHung(() => store.claim(claim)),
    materialize: (write) => unlessHung(() => store.materialize(write)),
    read: (request) => unlessHung(() => store.read(request)),
    close: () => store.close(),
  };
}

const timings = { mutationDeadlineMs: 5_000, readDeadlineMs: 5_000 };

async function start(
  faults: Faults,
  options: ClusterOptions = {},
): Promise<{ readonly cluster: InProcessCluster; readonly leader: InstafaceNode }> {
  // A node that has preloaded its graph needs no database, and its preloading could be the first to notice a failure.
  const limits = { preloadPercent: 0, ...options.limits };
  const cluster = await InProcessCluster.startSteady({ timings, ...options, limits, wrapStore: faults.wrapStore });
  onTestFinished(async () => {
    await cluster.close();
    expect(cluster.ends).toEqual([]);
  });
  const leader = await cluster.leader();
  await waitFor('the database to be claimed', () => leader.clusterState().database.available);
  return { cluster, leader };
}

function materialized(node: InstafaceNode, index: LogIndex): Promise<boolean> {
  return waitFor(`the database to reach ${index}`, () => node.health().materializedIndex >= index);
}

/** If a node is too busy to answer the probe, it is asked again after ten seconds. */
const handOverMsMax = 25_000;

test('if the database hangs only for the leader, leadership moves once, to a node that can use the database', async () => {
  let hung: InstafaceNode | null = null;
  const cluster = await InProcessCluster.startSteady({
    timings: { ...timings, databaseTimeoutMs: 2_000 },
    probeDatabase: async (node) => {
      if (node === hung?.nodeId) throw new Error('the probe hangs as well');
      // On a busy machine, a healthy leader may need longer than the timeout to open its store.
      if (hung?.raftStatus().role !== 'LEADER') throw new Error('no node does better than a healthy leader');
    },
    wrapStore: (store, node) => hangingWhile(store, () => node === hung?.nodeId),
  });
  onTestFinished(async () => {
    await cluster.close();
    expect(cluster.ends).toEqual([]);
  });
  const leader = await cluster.leader();
  await waitFor('the database to be claimed', () => leader.clusterState().database.available);
  const known = await createUser(leader, 'known');
  // Writes to cached entities continue without the database.
  const write = (node: InstafaceNode, bio: string) =>
    mutate(node, [
      { kind: 'update-entity', id: idOf(known), expectedType: 'User', properties: { bio }, ifVersion: null },
    ]);
  hung = leader;
  const { commit } = await write(leader, 'written meanwhile');
  const leads = async (): Promise<InstafaceNode> => {
    const found = await cluster.leader(() => cluster.running.filter((node) => node !== leader), handOverMsMax);
    await materialized(found, commit.index);
    // On a busy machine there may have been another election in the meantime.
    return found.health().role === 'LEADER' ? found : leads();
  };
  const next = await leads();
  const { term } = next.health();
  // Now the database hangs for the new leader. Leadership goes to the third node, not back to the former leader.
  hung = next;
  const third = cluster.running.find((node) => node !== leader && node !== next);
  const after = await write(next, 'later');
  const last = await cluster.leader(() => (third === undefined ? [] : [third]), handOverMsMax);
  await materialized(last, after.commit.index);
  expect(last.health().term).toBe(term + 1);
});

test('cached data can be read and changed while the database is unavailable, and the database catches up later', async () => {
  const faults = new Faults();
  const { leader } = await start(faults);
  const known = await createUser(leader, 'known');
  // Otherwise this write could be the first to notice the failure.
  await materialized(leader, known.commit.index);
  faults.failure = 'unavailable';
  // No node has looked up this handle before, so the leader asks the database, and notices that it is away.
  await expect(createUser(leader, 'never-seen')).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' });
  const update = await leader.mutate({
    command: {
      operations: [
        {
          kind: 'update-entity',
          id: idOf(known),
          expectedType: 'User',
          properties: { name: 'Renamed' },
          ifVersion: null,
        },
      ],
    },
    idempotencyKey: v7(),
    requestId: 'test',
    traceparent: null,
  });
  expect(update.commit.index).toBeGreaterThan(known.commit.index);
  expect(await handleOf(leader, idOf(known))).toBe('known');
  const search = read(leader, (session, misses) => {
    const found = session.query(randomUsers);
    if (found === undefined) misses.queries.push(randomUsers);
    return found;
  });
  await expect(search).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' });
  await waitFor('the cluster view', () => !leader.clusterState().database.available);
  // The whole log is still in memory and does not contain this handle, so the handle is free.
  await expect(createUser(leader, 'meanwhile')).resolves.toMatchObject({ commit: { replayed: false } });
  faults.failure = null;
  await materialized(leader, update.commit.index);
  await expect(createUser(leader, 'never-seen')).resolves.toMatchObject({ commit: { replayed: false } });
});

test('writes are refused while the database lags by more than the limit, and accepted again afterwards', async () => {
  const faults = new Faults();
  const { leader } = await start(faults, { limits: { behindEntriesMax: 12 } });
  const user = await createUser(leader, 'somebody');
  await materialized(leader, user.commit.index);
  faults.failure = 'unavailable';
  const rename = (name: string) =>
    leader.mutate({
      command: {
        operations: [
          { kind: 'update-entity', id: idOf(user), expectedType: 'User', properties: { name }, ifVersion: null },
        ],
      },
      idempotencyKey: null,
      requestId: 'test',
      traceparent: null,
    });
  let taken = 0;
  const refusal = await (async () => {
    for (; taken < 20; taken++) {
      const error: unknown = await rename(`name ${taken}`).then(
        () => null,
        (reason: unknown) => reason,
      );
      if (error !== null) return error;
    }
    return null;
  })();
  expect(refusal).toMatchObject({ code: 'DATABASE_BEHIND' });
  expect(taken).toBeGreaterThan(6);
  expect(taken).toBeLessThanOrEqual(12);
  faults.failure = null;
  await waitFor('the database to catch up', () => leader.clusterState().database.behind === 0);
  await expect(rename('again')).resolves.toBeDefined();
});

test('a leader that was fenced off by another epoch claims the database again', async () => {
  const faults = new Faults();
  const { leader } = await start(faults);
  faults.failure = 'fenced';
  const { commit } = await createUser(leader, 'behind-the-fence').catch(async () => {
    faults.failure = null;
    await waitFor('the database', () => leader.clusterState().database.available);
    return createUser(leader, 'behind-the-fence');
  });
  faults.failure = null;
  await materialized(leader, commit.index);
});

test('a database with another history is refused with an alarm, and cached data can still be read', async () => {
  const faults = new Faults();
  const { cluster, leader } = await start(faults);
  const user = await createUser(leader, 'somebody');
  await materialized(leader, user.commit.index);
  faults.claimed = (mark) => ({ ...mark, term: (mark.term + 7) as never });
  const [next] = await cluster.followers();
  if (next === undefined) throw new Error('there is no follower');
  await leader.transferLeadership(next.nodeId);
  await waitFor('the alarm', () => cluster.messages.some((message) => message.includes('ALARM')));
  expect(await handleOf(next, idOf(user))).toBe('somebody');
  await expect(createUser(next, 'needs-the-database')).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' });
  faults.claimed = null;
  await waitFor('the database', () => next.clusterState().database.available);
  await expect(createUser(next, 'needs-the-database')).resolves.toBeDefined();
});

test('idempotency keys that are not UUIDv7 are found in the database when memory no longer has them', async () => {
  const faults = new Faults();
  const { cluster, leader } = await start(faults, { limits: { retainedEntries: 1 } });
  const keys = [v4(), 'invoice 7', v7()];
  const first = await Promise.all(keys.map((key, position) => createUser(leader, `user-${position}`, key)));
  const { index } = (await createUser(leader, 'later')).commit;
  await waitFor('the log to be dropped', () => {
    const reports = leader.clusterState().members.map(({ report }) => report);
    return reports.every(({ firstIndex }) => firstIndex >= index);
  });
  await Promise.all(cluster.ids.map((id) => cluster.stopNode(id)));
  await Promise.all(cluster.ids.map((id) => cluster.startNode(id)));
  const [node] = await cluster.followers();
  if (node === undefined) throw new Error('there is no follower');
  const again = await Promise.all(keys.map((key, position) => createUser(node, `user-${position}`, key)));
  expect(again.map(idOf)).toEqual(first.map(idOf));
  expect(again.every(({ commit }) => commit.replayed)).toBe(true);
  expect(await node.mutationStatus('invoice 7')).toMatchObject({ status: 'COMMITTED' });
  await expect(createUser(node, 'user-8', 'invoice 8')).resolves.toMatchObject({ commit: { replayed: false } });
});

test('a query waits until the database has the commits that the reader needs, up to a deadline', async () => {
  const faults = new Faults();
  const { leader } = await start(faults);
  await createUser(leader, 'query-me');
  const look = (deadlineMs = 2_000) =>
    read(
      leader,
      (session, misses) => {
        const found = session.query(randomUsers);
        if (found === undefined) misses.queries.push(randomUsers);
        return found;
      },
      { deadlineMs },
    );
  const { value } = await look(30_000);
  expect(value).toMatchObject({ kind: 'ids' });
  faults.failure = 'unavailable';
  await waitFor('the failure to be seen', async () => {
    await leader.transferLeadership(leader.nodeId);
    return look().then(
      () => false,
      (error: unknown) => {
        expect(error).toMatchObject({ code: 'DATABASE_UNAVAILABLE' });
        return true;
      },
    );
  });
});
