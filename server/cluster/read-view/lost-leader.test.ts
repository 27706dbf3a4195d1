// Goal: a follower that lacks values gets them, whatever happens to the leader that it asked first. Method: links whose answers the test
// controls, and a Raft status that it changes.
import { expect, test } from 'vitest';
import { requestFailed, type LinkState } from '#consensus/transport/links.ts';
import type { RaftStatus } from '#consensus/core/types.ts';
import { GraphCache } from '#server/cache/graph-cache.ts';
import type { LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble, self } from '../testing/raft-double.ts';
import { AppliedProgress } from './applied-progress.ts';
import { Fills, type FetchOptions } from './fills.ts';
import { PinnedValues } from './pinned-values.ts';

const [n2, n3] = ['n2', 'n3'] as [NodeId, NodeId];
const electionMsMax = 1_000;

/** A follower of n2 that asks for the number of users, or for one user. */
class Follower {
  readonly clock = new ManualClock();
  /** The nodes that were asked, in order. */
  readonly asked: NodeId[] = [];
  /** The nodes that answer. The others keep the request, as a paused process does. */
  readonly answering = new Set<NodeId>();
  readonly open = new Set<NodeId>([n2, n3]);
  readonly #cache = new GraphCache({ bytesMax: 0, horizon: 0 as LogIndex });
  #status: RaftStatus = { ...new RaftDouble().status(), role: 'follower', leader: n2 };
  readonly #watch = new RaftStatusWatch(this.clock, this.#status);
  readonly #fills: Fills;
  #close: (() => void)[] = [];

  constructor() {
    const { clock } = this;
    this.#fills = new Fills({
      self,
      links: {
        self,
        isPlugged: () => true,
        states: () => [n2, n3].map((to) => ({ to, open: this.open.has(to) }) as LinkState),
        request: (to: NodeId, _channel: string, payload: unknown) => this.#request(to, payload),
      },
      cache: this.#cache,
      raftStatus: this.#watch,
      progress: new AppliedProgress(clock, 0 as LogIndex),
      storeReads: {
        read: () => expect.unreachable(),
        reached: () => expect.unreachable(),
        isUnavailable: false,
        materialized: 0 as LogIndex,
        statements: 0,
      },
      clock,
      electionMsMax,
      isSingle: () => false,
    });
  }

  /** This node learns who leads. */
  follow(leader: NodeId | null, term = this.#status.term): void {
    this.#status = { ...this.#status, leader, term };
    this.#watch.update(this.#status);
  }

  /** The link to n2 closes, and every request on it fails. */
  closeLink(): void {
    this.open.delete(n2);
    for (const close of this.#close.splice(0)) close();
  }

  countUsers(): Promise<unknown> {
    const options = { ...this.#options(), isMaterialized: () => Promise.resolve() };
    return this.#fills.query([{ kind: 'count-of-type', type: 'User' }], options).then(
      ({ results }) => results,
      (error: unknown) => error,
    );
  }

  readUser(): Promise<unknown> {
    const pinned = new PinnedValues(this.#cache);
    return this.#fills
      .load(pinned, [{ kind: 'unique', type: 'User', key: 'ada' }], this.#options())
      .catch((error) => error);
  }

  #options(): FetchOptions {
    const deadline = this.clock.monotonicMs() + 4_000;
    return { min: 0 as LogIndex, deadline, cost: { leaderFetches: 0, databaseFetches: 0 } };
  }

  #request(to: NodeId, payload: unknown): Promise<unknown> {
    if (!this.open.has(to)) return Promise.reject(requestFailed('unsent', to, 'not connected'));
    this.asked.push(to);
    const { keys, queries } = payload as { readonly keys: unknown[]; readonly queries: unknown[] };
    const values = keys.map(() => ({ kind: 'unique', id: null }));
    const results = queries.map(() => ({ kind: 'number', value: 7 }));
    if (this.answering.has(to)) return Promise.resolve({ values, label: 0, results, resultsLabel: 0, statements: 0 });
    return new Promise((_resolve, reject) => {
      this.#close.push(() => reject(requestFailed('closed', to, 'the connection closed')));
    });
  }
}

test.each(['countUsers', 'readUser'] as const)('%s asks the next leader if the first one is paused', async (read) => {
  const node = new Follower();
  node.answering.add(n3);
  const answer = node[read]();
  await node.clock.settle();
  node.follow(null);
  await node.clock.advance(100);
  node.follow(n3, 4 as Term);
  await node.clock.advance(100);
  expect(node.asked).toEqual([n2, n3]);
  expect(await answer).not.toBeInstanceOf(Error);
});

test.each(['countUsers', 'readUser'] as const)(
  '%s asks the same leader again after its link was down',
  async (read) => {
    const node = new Follower();
    const answer = node[read]();
    await node.clock.settle();
    node.closeLink();
    node.follow(null);
    node.answering.add(n2);
    await node.clock.advance(20);
    // Its heartbeats arrive on the other connection of the pair, which may be open earlier.
    node.follow(n2);
    await node.clock.advance(20);
    node.open.add(n2);
    await node.clock.advance(100);
    expect(node.asked).toEqual([n2, n2]);
    expect(await answer).not.toBeInstanceOf(Error);
  },
);

test('a node that stays cut off fails after the time of an election', async () => {
  const node = new Follower();
  node.closeLink();
  const answer = node.readUser();
  await node.clock.advance(electionMsMax);
  expect(await answer).toMatchObject({ code: 'NO_LEADER' });
});
