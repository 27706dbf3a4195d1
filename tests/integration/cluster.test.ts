// Goal: a cluster keeps its promises at the service of each node. Method: three real nodes in one process (see InProcessCluster).
import { v4, v7 } from 'uuid';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { ChangeEvent } from '#server/cluster/node-service.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { schemaEntityId, storedSchemaOf } from '#server/graph/stored-schema.ts';
import {
  befriend,
  createUser,
  deleteEntity,
  friendCount,
  handleOf,
  idOf,
  mutate,
  postStatus,
  read,
} from '#tests/support/graphs/graph-operations.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { waitFor } from '#tests/support/wait.ts';

async function firstFollower(cluster: InProcessCluster): Promise<InstafaceNode> {
  const [follower] = await cluster.followers();
  if (follower === undefined) throw new Error('there is no follower');
  return follower;
}

/** Repeats the mutation under one key, as a client does after a deadline or an election. */
function createUntilAnswered(node: InstafaceNode, handle: string, key = v7()): ReturnType<typeof createUser> {
  return waitFor(`${handle} to be created`, () => createUser(node, handle, key));
}

/** Whether the check of the stored keys is committed. A new cluster makes it after it has become ready, and ends it with an entry. */
async function hasCheckedKeys(node: InstafaceNode): Promise<boolean> {
  const { value: record } = await read(node, (session, misses) => {
    const entity = session.entity(schemaEntityId);
    if (entity === undefined) misses.keys.push({ kind: 'entity', id: schemaEntityId });
    return entity ?? null;
  });
  return (
    record !== null &&
    storedSchemaOf(record)
      .keys.values()
      .every(({ checked }) => checked)
  );
}

/** Calls that end at once, or at their deadline of 2 s, have ended by then on any machine. Calls that wait for ever have not. */
const inTimeMs = 10_000;

describe('a healthy cluster', () => {
  let cluster: InProcessCluster;
  beforeAll(async () => {
    cluster = await InProcessCluster.startSteady();
  });
  afterAll(async () => {
    expect(cluster.ends).toEqual([]);
    await cluster.close();
  });

  test('shows a mutation at once on the node that received it, and on others to reads with its index', async () => {
    for (const node of cluster.running) {
      const answer = await createUser(node, `at-${node.nodeId}`);
      expect(node.raftStatus().appliedIndex).toBeGreaterThanOrEqual(answer.commit.index);
      expect(await handleOf(node, idOf(answer))).toBe(`at-${node.nodeId}`);
      for (const other of cluster.running)
        expect(await handleOf(other, idOf(answer), { atLeast: answer.commit.index })).toBe(`at-${node.nodeId}`);
    }
  });

  test('includes everything that was acknowledged before in a linearizable read', async () => {
    const [writer, reader] = await cluster.followers();
    if (writer === undefined || reader === undefined) throw new Error('two followers are needed');
    for (let i = 0; i < 20; i++) {
      const answer = await createUser(writer, `linear-${i}`);
      expect(await handleOf(reader, idOf(answer), { consistency: 'LINEARIZABLE' })).toBe(`linear-${i}`);
    }
  });

  test('applies a command once, however many copies of it the nodes receive', async () => {
    for (const key of [v7(), v4(), 'order 17']) {
      const copies = await Promise.all(
        [...cluster.running, ...cluster.running].map((node) => createUser(node, `once-${key.slice(0, 5)}`, key)),
      );
      expect(new Set(copies.map(idOf)).size).toBe(1);
      expect(new Set(copies.map(({ commit }) => commit.index)).size).toBe(1);
      expect(copies.filter(({ commit }) => !commit.replayed)).toHaveLength(1);
      await expect(createUser(await cluster.leader(), 'another', key)).rejects.toMatchObject({
        code: 'IDEMPOTENCY_MISMATCH',
      });
    }
  });

  test('refuses every copy of a refused command, even if the graph would accept it by now', async () => {
    const node = await firstFollower(cluster);
    const key = v7();
    const first = await createUser(node, 'taken');
    await expect(createUser(node, 'taken', key)).rejects.toMatchObject({ code: 'CONFLICT' });
    await deleteEntity(node, idOf(first));
    await expect(createUser(await cluster.leader(), 'taken', key)).rejects.toMatchObject({ code: 'CONFLICT' });
    await createUser(node, 'taken');
    expect(await node.mutationStatus(key)).toMatchObject({ status: 'REFUSED', recorded: { key } });
    expect(await node.mutationStatus(v7())).toEqual({ status: 'UNKNOWN', recorded: null });
  });

  test('applies a command once, even if the clock that made its key was days off', async () => {
    const node = await firstFollower(cluster);
    const day = 24 * 3_600_000;
    for (const [name, offMs] of [
      ['slow', -2 * day],
      ['fast', 2 * day],
    ] as const) {
      const key = v7({ msecs: Date.now() + offMs });
      const first = await createUser(node, name, key);
      const again = await createUser(await cluster.leader(), name, key);
      expect([idOf(again), again.commit.replayed]).toEqual([idOf(first), true]);
    }
    const far = createUser(node, 'too-early', v7({ msecs: Date.now() + 40 * day }));
    await expect(far).rejects.toMatchObject({ code: 'BAD_INPUT' });
  });

  test('changes both directions of an edge and both counts in one commit, for every reader', async () => {
    const node = await firstFollower(cluster);
    const [a, b] = [idOf(await createUser(node, 'edge-a')), idOf(await createUser(node, 'edge-b'))];
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    const seen = new Set<string>();
    const readers = cluster.running.map(async (reader) => {
      while (!stop.signal.aborted) {
        const { value, session } = await read(reader, (look, misses) => {
          const edges = [look.association(a, 'friend', b), look.association(b, 'friend', a)];
          const counts = [look.count(a, 'friend'), look.count(b, 'friend')];
          if ([...edges, ...counts].includes(undefined))
            for (const [from, to] of [
              [a, b],
              [b, a],
            ] as const)
              misses.keys.push(
                { kind: 'association', from, type: 'friend', to },
                { kind: 'count', from, type: 'friend' },
              );
          return [...edges.map((edge) => (edge ? 1 : 0)), ...counts].join(' ');
        });
        expect(session.index()).toBeGreaterThan(0);
        seen.add(value);
        // A read from memory never waits. This pause lets the log run.
        await new Promise(setImmediate);
      }
    });
    for (let i = 0; i < 30; i++) {
      await befriend(node, a, b);
      await mutate(node, [{ kind: 'remove-association', from: a, type: 'friend', to: b }]);
    }
    stop.abort();
    await Promise.all(readers);
    expect([...seen].sort()).toEqual(['0 0 0 0', '1 1 1 1']);
  });

  test('commits many commands in few entries, and answers each with its own result', async () => {
    const before = (await cluster.leader()).health().commitIndex;
    const answers = await Promise.all(
      Array.from({ length: 600 }, (_, i) => createUser(cluster.running[i % 3] as InstafaceNode, `crowd-${i}`)),
    );
    expect(new Set(answers.map(idOf)).size).toBe(600);
    const entries = Math.max(...answers.map(({ commit }) => commit.index)) - before;
    expect(entries).toBeLessThan(200);
    expect(
      await handleOf(cluster.node('n2'), idOf(answers[345] as never), { atLeast: (before + entries) as LogIndex }),
    ).toBe('crowd-345');
  });

  test('deletes a person with many friends in several commits, and answers after the last', async () => {
    const node = await firstFollower(cluster);
    const hub = idOf(await createUser(node, 'hub'));
    const friends = await Promise.all(Array.from({ length: 900 }, (_, i) => createUser(node, `spoke-${i}`)));
    await Promise.all(friends.map((friend) => befriend(node, hub, idOf(friend))));
    expect(await friendCount(node, hub)).toBe(900);
    const key = v7();
    const [answer, copy] = await Promise.all([deleteEntity(node, hub, key), deleteEntity(node, hub, key)]);
    expect(copy.commit.index).toBe(answer.commit.index);
    expect((await deleteEntity(node, hub, key)).commit).toEqual({ ...answer.commit, replayed: true });
    expect(await handleOf(node, hub)).toBeNull();
    for (const friend of [friends[0], friends[450], friends[899]])
      expect(await friendCount(await cluster.leader(), idOf(friend as never), { atLeast: answer.commit.index })).toBe(
        0,
      );
  });

  test('writes everything to the database', async () => {
    const leader = await cluster.leader();
    const { index } = (await createUser(leader, 'last')).commit;
    await waitFor('the database', () => leader.health().materializedIndex >= index);
    const { database } = leader.clusterState();
    expect(database).toMatchObject({ kind: 'sqlite', available: true });
    const follower = await firstFollower(cluster);
    await waitFor('the notice', () => follower.health().materializedIndex >= index);
  });

  test('answers queries from the database with data as recent as the reader needs', async () => {
    const node = await firstFollower(cluster);
    const id = idOf(await createUser(node, 'zz-searched'));
    const query = { kind: 'search', type: 'User', text: 'zz-searched', length: 3 } as const;
    const { value } = await read(node, (session, misses) => {
      const found = session.query(query);
      if (found === undefined) misses.queries.push(query);
      return found;
    });
    expect(value).toEqual({ kind: 'ids', ids: [id], isPartial: false });
  });

  test('shows the status of every member on every node', async () => {
    const leader = await cluster.leader();
    for (const node of cluster.running) {
      const state = await waitFor('a whole picture', () => {
        const seen = node.clusterState();
        return seen.leader === leader.nodeId && seen.members.every((member) => member.reachable) && seen;
      });
      expect(state.members.map(({ report }) => report.id)).toEqual(['n1', 'n2', 'n3']);
      expect(state.hasQuorum).toBe(true);
      const log = state.members.find(({ report }) => report.id === leader.nodeId)?.report.log ?? [];
      expect(log.some((entry) => entry.kind === 'MUTATIONS' && entry.summary !== '')).toBe(true);
    }
  });

  test('transfers leadership to the node that an operator names', async () => {
    const follower = await firstFollower(cluster);
    const [, other] = await cluster.followers();
    await other?.transferLeadership(follower.nodeId);
    await waitFor('the new leader', () => follower.raftStatus().role === 'LEADER');
    expect(idOf(await createUser(follower, 'after-transfer'))).toBeGreaterThan(0);
    await expect(follower.transferLeadership('n9' as never)).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });
});

describe('a follower with an empty cache', () => {
  test('needs one fetch and one statement for each level of a nested query', async () => {
    // Almost none of the log is retained, so that a restarted node has nothing of the graph in memory.
    const cluster = await InProcessCluster.startSteady({ limits: { retainedEntries: 1, preloadPercent: 0 } });
    onTestFinished(() => cluster.close());
    const node = await firstFollower(cluster);
    const center = idOf(await createUser(node, 'center'));
    const friends = await Promise.all(
      Array.from({ length: 20 }, async (_, i) => idOf(await createUser(node, `friend-${i}`))),
    );
    await Promise.all(friends.map((friend) => befriend(node, center, friend)));
    await Promise.all(
      friends.flatMap((friend) => [1, 2, 3, 4, 5].map((i) => postStatus(node, friend, `${friend} ${i}`))),
    );
    const { index } = (await createUser(node, 'somebody-else')).commit;
    await waitFor('the log to be dropped', async () => {
      const reports = (await cluster.leader()).clusterState().members.map(({ report }) => report);
      return reports.every(({ firstIndex }) => firstIndex >= index);
    });
    await Promise.all(cluster.ids.map((id) => cluster.stopNode(id)));
    await Promise.all(cluster.ids.map((id) => cluster.startNode(id)));
    const cold = await firstFollower(cluster);
    const { value, session } = await read(cold, (look, misses) => {
      const list = look.list(center, 'friend', 21);
      if (list === undefined) misses.keys.push({ kind: 'list', from: center, type: 'friend', length: 21 });
      const texts: unknown[] = [];
      for (const { to } of list?.edges ?? []) {
        if (look.entity(to) === undefined) misses.keys.push({ kind: 'entity', id: to });
        const posted = look.list(to, 'posted', 6);
        if (posted === undefined) misses.keys.push({ kind: 'list', from: to, type: 'posted', length: 6 });
        for (const edge of posted?.edges ?? []) {
          const status = look.entity(edge.to);
          if (status === undefined) misses.keys.push({ kind: 'entity', id: edge.to });
          texts.push(status?.properties['text']);
        }
      }
      return texts;
    });
    expect(new Set(value).size).toBe(100);
    expect(session.cost()).toMatchObject({ leaderFetches: 3, databaseFetches: 3 });
  });
});

describe('a cluster that loses its leader', () => {
  let cluster: InProcessCluster;
  beforeAll(async () => {
    // Uses the default deadlines, because these tests check that they are kept.
    cluster = await InProcessCluster.start({ timings: { mutationDeadlineMs: 1_800, readDeadlineMs: 5_000 } });
  });
  afterAll(async () => {
    expect(cluster.ends).toEqual([]);
    await cluster.close();
  });

  async function collect(
    node: InstafaceNode,
    options: { readonly fromCommit: LogIndex; readonly until: LogIndex },
  ): Promise<readonly ChangeEvent[]> {
    const abort = new AbortController();
    const timer = setTimeout(() => abort.abort(), 60_000);
    const events: ChangeEvent[] = [];
    for await (const event of node.changes({ fromCommit: options.fromCommit, topics: null, signal: abort.signal })) {
      events.push(event);
      if (event.kind === 'gone' || event.commit.index >= options.until) break;
    }
    clearTimeout(timer);
    return events;
  }

  test('loses and duplicates no mutation, and a client can resume its stream of changes', async () => {
    const acknowledged = new Map<string, EntityId>();
    const stop = new AbortController();
    let first = 0 as LogIndex;
    let last = 0 as LogIndex;
    const writers = ['n1', 'n2', 'n3'].flatMap((id) =>
      [1, 2, 3].map(async (writer) => {
        for (let i = 0; !stop.signal.aborted; i++) {
          const handle = `${id}-${writer}-${i}`;
          const key = v7();
          while (!stop.signal.aborted) {
            const node = cluster.running[(i + writer) % cluster.running.length] as InstafaceNode;
            const answer = await createUser(node, handle, key).catch((error: unknown) => {
              expect(error).toMatchObject({
                code: expect.stringMatching(
                  /OUTCOME_UNKNOWN|NO_LEADER|NO_QUORUM|DEADLINE_EXCEEDED|DATABASE_UNAVAILABLE/,
                ),
              });
              return null;
            });
            if (answer === null) continue;
            acknowledged.set(handle, idOf(answer));
            // A slow node may answer an earlier commit after another node has answered a later one.
            if (first === 0 || answer.commit.index < first) first = answer.commit.index;
            last = Math.max(last, answer.commit.index) as LogIndex;
            break;
          }
        }
      }),
    );
    onTestFinished(() => stop.abort());
    for (let round = 0; round < 2; round++) {
      const leader = await cluster.leader();
      const before = acknowledged.size;
      await waitFor('some mutations', () => acknowledged.size > before + 50);
      await cluster.stopNode(leader.nodeId);
      await cluster.leader();
      const after = acknowledged.size;
      await waitFor('some mutations more', () => acknowledged.size > after + 50);
      await cluster.startNode(leader.nodeId);
    }
    stop.abort();
    await Promise.all(writers);
    const node = await firstFollower(cluster);
    const created = new Map<string, number>();
    for (const event of await collect(node, { fromCommit: first, until: last })) {
      expect(event.kind).toBe('commit');
      for (const effect of event.kind === 'commit' ? event.effects : [])
        if (effect.kind === 'entity-put') {
          const handle = JSON.stringify(effect.entity.properties['handle']);
          created.set(handle, (created.get(handle) ?? 0) + 1);
        }
    }
    for (const [handle, id] of acknowledged) {
      expect(created.get(JSON.stringify(handle)), handle).toBe(1);
      for (const each of cluster.running) expect(await handleOf(each, id, { atLeast: last })).toBe(handle);
    }
  });

  test('elects a new leader if the old one is unplugged, which then reports that it is cut off', async () => {
    const leader = await cluster.leader();
    const id = idOf(await createUntilAnswered(leader, 'before-the-cut'));
    const [other] = await cluster.followers();
    await other?.setPlugged(leader.nodeId, false);
    const next = await cluster.leader(() => cluster.running.filter((node) => node !== leader));
    expect(idOf(await createUntilAnswered(next, 'after-the-cut'))).toBeGreaterThan(id);
    await waitFor('the old leader to step down', () => leader.raftStatus().role !== 'LEADER');

    const started = performance.now();
    await expect(createUser(leader, 'nowhere')).rejects.toMatchObject({
      code: expect.stringMatching(/NO_QUORUM|NO_LEADER/),
    });
    expect(performance.now() - started).toBeLessThan(inTimeMs);
    expect(await handleOf(leader, id, { consistency: 'LOCAL' })).toBe('before-the-cut');
    const missed = performance.now();
    const unknown = handleOf(leader, 4_096_000_000 as EntityId, { consistency: 'LOCAL', deadlineMs: 3 * inTimeMs });
    await expect(unknown).rejects.toMatchObject({ code: 'NO_LEADER' });
    expect(performance.now() - missed).toBeLessThan(inTimeMs);
    expect(leader.health()).toMatchObject({ ready: false });
    await waitFor('the view of the others', () => {
      const member = next.clusterState().members.find(({ report }) => report.id === leader.nodeId);
      return member?.reachable === true && !member.report.plugged;
    });

    await next.setPlugged(leader.nodeId, true);
    const answer = await createUntilAnswered(next, 'together-again');
    expect(await handleOf(leader, idOf(answer), { atLeast: answer.commit.index })).toBe('together-again');
  });
});

describe('a leader', () => {
  test('distinguishes unknown outcomes from certain refusals when it has no majority', async () => {
    // It must still lead when the first mutation without a majority arrives. The deadline is the default one.
    const cluster = await InProcessCluster.startSteady({ timings: { mutationDeadlineMs: 1_800 } });
    onTestFinished(async () => {
      await cluster.close();
      expect(cluster.ends).toEqual([]);
    });
    const leader = await cluster.leader();
    const others = cluster.running.filter((node) => node !== leader);
    const id = idOf(await createUntilAnswered(leader, 'with-a-majority'));
    // The first read of a node after its start needs a majority.
    await handleOf(leader, id, { deadlineMs: inTimeMs });
    // While its last entry is uncommitted, a leader appends no other. It would then refuse the mutation for certain.
    await waitFor('the last entry that the leader makes by itself', () => hasCheckedKeys(leader));
    await Promise.all(others.map((node) => node.setPlugged(node.nodeId, false)));
    const key = v7();
    const started = performance.now();
    await expect(createUser(leader, 'perhaps', key)).rejects.toMatchObject({
      code: 'OUTCOME_UNKNOWN',
      details: { idempotencyKey: key },
    });
    expect(performance.now() - started).toBeLessThan(inTimeMs);
    await waitFor('the leader to step down', () => leader.raftStatus().role !== 'LEADER');
    await expect(createUser(leader, 'certainly-not')).rejects.toMatchObject({ code: 'NO_QUORUM' });
    expect(await handleOf(leader, id)).toBe('with-a-majority');
    expect(leader.raftStatus().leaderHeardMs).toBeGreaterThan(0);
    await expect(handleOf(leader, id, { consistency: 'LINEARIZABLE', deadlineMs: 300 })).rejects.toMatchObject({
      code: 'NO_LEADER',
    });
    await Promise.all(others.map((node) => node.setPlugged(node.nodeId, true)));
    const answer = await createUntilAnswered(await cluster.leader(), 'perhaps', key);
    expect(idOf(answer)).toBeGreaterThan(0);
    // Its handle would be taken if the refused mutation had taken effect.
    expect(idOf(await createUntilAnswered(leader, 'certainly-not'))).toBeGreaterThan(idOf(answer));
  });
});
