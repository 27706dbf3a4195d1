// Goal: all nodes report the same events of every node, without gaps, whatever happens to the nodes. Method: three real nodes in one
// process.
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { ClusterEvent, ClusterEventsOptions, EventPosition, FeedEvent } from '#server/cluster/node-service.ts';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import { createUser } from '#tests/support/graphs/graph-operations.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { waitFor } from '#tests/support/wait.ts';

/** Long deadlines, so that a busy machine does not fail these tests. */
const storyMsMax = 20_000;

type SentEvent = FeedEvent & { readonly kind: 'event' };

/** Collects the events that one node delivers, from the first one until the test ends. */
class Story {
  readonly received: SentEvent[] = [];
  isGone = false;

  constructor(node: InstafaceNode, options: Partial<ClusterEventsOptions> = {}) {
    const ended = new AbortController();
    onTestFinished(() => ended.abort());
    const stream = node.clusterEvents({ after: [], kinds: null, ...options, signal: ended.signal });
    void this.#listen(stream);
  }

  async #listen(stream: AsyncIterable<FeedEvent>): Promise<void> {
    for await (const each of stream) {
      if (each.kind === 'event') this.received.push(each);
      else this.isGone = true;
    }
  }

  of(source: string): readonly ClusterEvent[] {
    return this.received.map(({ event }) => event).filter((event) => event.source === source);
  }

  has(source: string, matches: (event: ClusterEvent) => boolean): boolean {
    return this.of(source).some(matches);
  }

  /** The last event of each process of each node. */
  positions(): readonly EventPosition[] {
    const last = new Map(this.received.map(({ event }) => [`${event.source} ${event.incarnation}`, event]));
    return [...last.values()].map(({ source, incarnation, sequence }) => ({ source, incarnation, sequence }));
  }
}

/** An event without its times, which depend on the clock of the node that reports it. */
function content({ details, ...event }: ClusterEvent): ClusterEvent {
  return { ...event, atMicros: 0, details: details.kind === 'MESSAGE' ? { ...details, sentAtMicros: 0 } : details };
}

function expectGapless(story: Story): void {
  const last = new Map<string, number>();
  for (const { event, previous } of story.received) {
    const process = `${event.source} ${event.incarnation}`;
    const before = last.get(process);
    if (before !== undefined) expect([process, event.sequence, previous]).toEqual([process, before + 1, before]);
    last.set(process, event.sequence);
  }
  expect(story.isGone).toBe(false);
}

/** Checks that the reported times of each source never decrease. */
function expectInOrder(story: Story, ids: readonly string[]): void {
  for (const id of ids) {
    const times = story.of(id).map(({ atMicros }) => atMicros);
    expect(times).toEqual([...times].sort((a, b) => a - b));
  }
}

describe('the events of the cluster', () => {
  let cluster: InProcessCluster;
  beforeAll(async () => {
    cluster = await InProcessCluster.startSteady();
  });
  afterAll(async () => {
    expect(cluster.ends).toEqual([]);
    await cluster.close();
  });

  test('are the same on every node, without gaps, when a leader is unplugged and replaced', async () => {
    const former = await cluster.leader();
    await cluster.followers();
    const stories = cluster.running.map((node) => new Story(node));
    const beganMs = performance.now();
    const before = await createUser(former, 'before');
    await former.setPlugged(former.nodeId, false);
    const next = await cluster.leader(() => cluster.running.filter((node) => node !== former));
    const after = await createUser(next, 'after');
    const takeover = next.clusterState().members.find(({ report }) => report.id === next.nodeId)?.report.takeover;
    expect(takeover?.from).toBe(former.nodeId);
    expect(takeover?.pauseMs).toSatisfy((ms) => ms > 0 && ms < performance.now() - beganMs);
    expect(takeover?.firstIndex).toSatisfy((index) => index > before.commit.index && index < after.commit.index);
    await waitFor('the former leader to step down', () => former.raftStatus().role !== 'LEADER');
    await next.setPlugged(former.nodeId, true);
    await waitFor('the former leader to follow', () => former.health().leader === next.nodeId);
    const heads = await waitFor(
      'every node to tell the whole story',
      () => {
        const isWhole = stories.every(
          (story) =>
            story.has(
              former.nodeId,
              ({ details }) => details.kind === 'LINK' && details.connected && details.to === former.nodeId,
            ) &&
            story.has(former.nodeId, ({ details }) => details.kind === 'ROLE' && details.leader === next.nodeId) &&
            story.has(next.nodeId, ({ details }) => details.kind === 'ROLE' && details.role === 'LEADER') &&
            story.has(next.nodeId, ({ details }) => details.kind === 'COMMIT' && details.mutations > 0),
        );
        return isWhole && stories.map((story) => story.positions());
      },
      storyMsMax,
    );
    // All nodes receive every event that one of them knew by then.
    await waitFor(
      'all to know what each knew',
      () =>
        stories.every((story) =>
          heads.flat().every(({ source, sequence }) => (story.of(source).at(-1)?.sequence ?? 0) >= sequence),
        ),
      storyMsMax,
    );
    for (const id of cluster.ids) {
      const [first = [], ...others] = stories.map((story) => story.of(id).map(content));
      const length = Math.min(first.length, ...others.map((other) => other.length));
      expect(length).toBeGreaterThan(3);
      for (const other of others) expect(other.slice(0, length)).toEqual(first.slice(0, length));
    }
    for (const story of stories) {
      expectGapless(story);
      expectInOrder(story, cluster.ids);
      expect(story.of(former.nodeId)[0]).toMatchObject({
        sequence: 1,
        details: { kind: 'ROLE', reason: 'the node was started' },
      });
      const unplugged = story
        .of(former.nodeId)
        .findIndex(({ details }) => details.kind === 'LINK' && details.to === former.nodeId);
      expect(story.of(former.nodeId)[unplugged]?.details).toMatchObject({ connected: false });
      const afterwards = story.of(former.nodeId).slice(unplugged);
      expect(afterwards.some(({ details }) => details.kind === 'MESSAGE' && details.dropped)).toBe(true);
      expect(
        story.has(
          next.nodeId,
          ({ details }) => details.kind === 'VOTE' && details.candidate === next.nodeId && !details.preVote,
        ),
      ).toBe(true);
    }
  });

  test('continue at another node if a client loses its own, and include the restarted process', async () => {
    const [lost, other] = await cluster.followers();
    if (lost === undefined || other === undefined) throw new Error('two followers are needed');
    const { nodeId } = lost;
    const before = new Story(lost);
    await waitFor('something of every node', () => cluster.ids.every((id) => before.of(id).length > 0), storyMsMax);
    await cluster.stopNode(nodeId);
    const after = before.positions();
    const resumed = new Story(other, { after });
    const back = await cluster.startNode(nodeId);
    await waitFor(
      'the next process of the node that was lost',
      () =>
        new Set(resumed.of(nodeId).map(({ incarnation }) => incarnation)).size > 0 &&
        after.every(({ source }) => resumed.of(source).length > 0),
      storyMsMax,
    );
    // No event is repeated or left out between the two nodes.
    for (const { source, incarnation, sequence } of after) {
      const first = resumed.received.find(({ event }) => event.source === source && event.incarnation === incarnation);
      if (first !== undefined) expect([first.previous, first.event.sequence]).toEqual([sequence, sequence + 1]);
    }
    const next = resumed.of(nodeId).findLast(({ sequence }) => sequence === 1);
    expect(next?.incarnation).not.toBe(before.of(nodeId)[0]?.incarnation);
    expectGapless(resumed);
    // The restarted node no longer has the events of its former process. It has those of the other nodes from the time when it was away.
    const own = new Story(back);
    await waitFor(
      'the others at the node that was away',
      () => own.of(other.nodeId).length >= resumed.of(other.nodeId).length,
      storyMsMax,
    );
    expectGapless(own);
    const gone = new Story(back, { after: [{ source: nodeId, incarnation: 'none', sequence: 3 }] });
    await waitFor('an end', () => gone.isGone);
    expect(gone.received).toEqual([]);
  });

  test('can be filtered by kind, and each contains the number of the previous event of these kinds', async () => {
    const leader = await cluster.leader();
    const story = new Story(leader, { kinds: new Set(['ROLE', 'COMMIT']) });
    await waitFor('some commits', async () => {
      await createUser(leader, `more-${story.received.length}-${performance.now()}`);
      return story.of(leader.nodeId).length > 3;
    });
    const last = new Map<string, number>();
    for (const { event, previous } of story.received) {
      expect(['ROLE', 'COMMIT']).toContain(event.details.kind);
      const process = `${event.source} ${event.incarnation}`;
      expect(previous).toBe(last.get(process) ?? null);
      last.set(process, event.sequence);
    }
  });
});
