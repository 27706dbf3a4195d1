import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { NodeId, Term } from '#server/graph/identifiers.ts';
import { systemClock } from '../clock.ts';
import type { ClusterEventsOptions, EventDetails, FeedEvent, ClusterEvent } from '../node-service.ts';
import { EventFeed, EventRing } from './event-feed.ts';

const n1 = 'n1' as NodeId;
const n2 = 'n2' as NodeId;
const cache: EventDetails = { kind: 'CACHE', hits: 1, misses: 0 };
const link: EventDetails = { kind: 'LINK', to: n2, connected: true };

class TestFeed {
  nowMicros = 1_000;
  readonly feed = new EventFeed({
    bounds: { eventsMax: 4, bytesMax: 1_000_000 },
    nowMicros: () => this.nowMicros,
    clock: systemClock,
  });

  add(
    source: NodeId,
    sequence: number,
    more: { atMicros?: number; details?: EventDetails; incarnation?: string } = {},
  ): void {
    const { atMicros = 1_000 + sequence, details = cache, incarnation = 'a' } = more;
    this.feed.append({ source, incarnation, sequence, atMicros, term: 1 as Term, details });
  }

  listen(options: Partial<ClusterEventsOptions> = {}): Listener {
    const ended = new AbortController();
    onTestFinished(() => ended.abort());
    const stream = this.feed.events({ after: null, kinds: null, ...options, signal: ended.signal });
    return new Listener(stream[Symbol.asyncIterator](), ended);
  }
}

class Listener {
  readonly #events: AsyncIterator<FeedEvent>;
  readonly #ended: AbortController;

  constructor(events: AsyncIterator<FeedEvent>, ended: AbortController) {
    this.#events = events;
    this.#ended = ended;
  }

  /** The next event as `n1 a 3 < 2`: its source, incarnation and sequence number, and the number of the one before. */
  async next(): Promise<string> {
    const { done, value } = await this.#events.next();
    if (done === true) return 'ended';
    if (value.kind === 'gone') return `${value.source} gone`;
    const { source, incarnation, sequence } = value.event;
    return `${source} ${incarnation} ${sequence} < ${value.previous}`;
  }

  async take(count: number): Promise<readonly string[]> {
    const emitted: string[] = [];
    for (let position = 0; position < count; position++) emitted.push(await this.next());
    return emitted;
  }

  async leave(): Promise<string> {
    const last = this.next();
    this.#ended.abort();
    return last;
  }
}

const at = (source: NodeId, sequence: number, incarnation = 'a') => ({ source, incarnation, sequence });

describe('a stream of events', () => {
  test('begins now, also for a node that reports later, and ends when its client leaves', async () => {
    const test = new TestFeed();
    test.add(n1, 1);
    const listener = test.listen();
    test.add(n1, 2);
    // It arrives only now, but happened long ago.
    test.add(n2, 1, { atMicros: 500 });
    test.add(n2, 2, { atMicros: 1_010 });
    expect(await listener.take(2)).toEqual(['n1 a 2 < null', 'n2 a 2 < null']);
    expect(await listener.leave()).toBe('ended');
  });

  test('goes on behind the positions that are named, and tells everything of what is not', async () => {
    const test = new TestFeed();
    for (const sequence of [1, 2, 3]) test.add(n1, sequence);
    test.add(n2, 1, { atMicros: 2_000 });
    const listener = test.listen({ after: [at(n1, 1)] });
    expect(await listener.take(3)).toEqual(['n1 a 2 < 1', 'n1 a 3 < 2', 'n2 a 1 < null']);
    const all = test.listen({ after: [] });
    expect(await all.take(4)).toEqual(['n1 a 1 < null', 'n1 a 2 < 1', 'n1 a 3 < 2', 'n2 a 1 < null']);
    expect(await test.listen({ after: [at(n1, 0)] }).next()).toBe('n1 a 1 < null');
  });

  test('tells nothing twice to a client that knew more than this node does yet', async () => {
    const test = new TestFeed();
    test.add(n1, 1);
    const listener = test.listen({ after: [at(n1, 3), at(n2, 1)] });
    for (const sequence of [2, 3, 4]) test.add(n1, sequence);
    test.add(n2, 1);
    test.add(n2, 2, { atMicros: 2_000 });
    expect(await listener.take(2)).toEqual(['n1 a 4 < 3', 'n2 a 2 < 1']);
  });

  test('goes on with the next process of a node, whose numbers begin again', async () => {
    const test = new TestFeed();
    test.add(n1, 1);
    test.add(n1, 2);
    const listener = test.listen({ after: [at(n1, 1)] });
    test.add(n1, 1, { incarnation: 'b', atMicros: 3_000 });
    test.add(n1, 2, { incarnation: 'b', atMicros: 3_001 });
    expect(await listener.take(3)).toEqual(['n1 a 2 < 1', 'n1 b 1 < null', 'n1 b 2 < 1']);
    expect(await test.listen({ after: [at(n1, 2), at(n1, 1, 'b')] }).next()).toBe('n1 b 2 < 1');
  });

  test('tells what happened at several nodes in the order of its time', async () => {
    const test = new TestFeed();
    for (const sequence of [1, 2]) test.add(n1, sequence, { atMicros: 1_000 * sequence });
    for (const sequence of [1, 2]) test.add(n2, sequence, { atMicros: 1_000 * sequence + 500 });
    const emitted = await test.listen({ after: [] }).take(4);
    expect(emitted.map((each) => each.slice(0, 6))).toEqual(['n1 a 1', 'n2 a 1', 'n1 a 2', 'n2 a 2']);
  });

  test('of some kinds names the one before of these kinds; what a later version says is left out', async () => {
    const test = new TestFeed();
    const listener = test.listen({ kinds: new Set(['LINK']) });
    const all = test.listen();
    test.add(n1, 1, { details: link });
    test.add(n1, 2);
    test.add(n1, 3, { details: { kind: 'UNKNOWN' } });
    test.add(n1, 4, { details: link });
    expect(await listener.take(2)).toEqual(['n1 a 1 < null', 'n1 a 4 < 1']);
    expect(await all.take(3)).toEqual(['n1 a 1 < null', 'n1 a 2 < 1', 'n1 a 4 < 2']);
  });

  test('ends where a position is not remembered, or of an unknown process', async () => {
    const test = new TestFeed();
    for (let sequence = 1; sequence <= 6; sequence++) test.add(n1, sequence);
    expect(await test.listen({ after: [at(n1, 2)] }).next()).toBe('n1 a 3 < 2');
    expect(await test.listen({ after: [at(n1, 1)] }).take(2)).toEqual(['n1 gone', 'ended']);
    expect(await test.listen({ after: [at(n1, 5, 'b')] }).take(2)).toEqual(['n1 gone', 'ended']);
  });

  test('of all that is remembered goes on though the oldest events are dropped before their turn', async () => {
    const test = new TestFeed();
    test.add(n1, 1, { atMicros: 1_000 });
    for (let sequence = 1; sequence <= 4; sequence++) test.add(n2, sequence, { atMicros: 2_000 + sequence });
    const listener = test.listen({ after: [] });
    expect(await listener.next()).toBe('n1 a 1 < null');
    test.add(n2, 5, { atMicros: 2_005 });
    expect(await listener.take(2)).toEqual(['n2 a 2 < null', 'n2 a 3 < 2']);
    // Of what is new since then it must not miss anything.
    const slow = test.listen({ after: [] });
    for (let sequence = 6; sequence <= 10; sequence++) test.add(n2, sequence, { atMicros: 2_000 + sequence });
    expect(await slow.next()).toBe('n2 gone');
  });

  test('ends for a client that is slower than the memory is long', async () => {
    const test = new TestFeed();
    const listener = test.listen();
    for (let sequence = 1; sequence <= 4; sequence++) test.add(n1, sequence);
    expect(await listener.next()).toBe('n1 a 1 < null');
    for (let sequence = 5; sequence <= 6; sequence++) test.add(n1, sequence);
    expect(await listener.take(2)).toEqual(['n1 gone', 'ended']);
  });

  test('ends where events were lost on their way here, also for a client that had everything', async () => {
    const test = new TestFeed();
    test.add(n1, 1);
    const listener = test.listen();
    const waiting = listener.next();
    test.add(n1, 3);
    expect(await waiting).toBe('n1 gone');
    expect(await test.listen({ after: [] }).next()).toBe('n1 a 3 < null');
  });

  test('ends where a node was forgotten in between and came back', async () => {
    const test = new TestFeed();
    test.add(n1, 1);
    test.add(n2, 1);
    const listener = test.listen({ after: [] });
    expect(await listener.take(2)).toHaveLength(2);
    test.feed.retain([n1]);
    expect(test.feed.lastOf(n2)).toBeNull();
    test.add(n2, 5);
    expect(await listener.next()).toBe('n2 gone');
  });

  test('ends when the node stops', async () => {
    const test = new TestFeed();
    const waiting = test.listen().next();
    test.feed.stop();
    expect(await waiting).toBe('ended');
  });
});

// Goal: the ring holds the newest events, knows where each of them is, and never shows a gap. Method: random sequences of events against a
// plain list.

const source = 'n1' as NodeId;

function event(incarnation: string, sequence: number, reason = ''): ClusterEvent {
  const details = { kind: 'ROLE', role: 'FOLLOWER', leader: null, reason } as const;
  return { source, incarnation, sequence, atMicros: sequence, term: 1 as Term, details };
}

/** A source goes on, is restarted, or some of its events are lost on the way. */
const step = fc.constantFrom('next', 'next', 'next', 'restart', 'lost');

test('holds the newest events without a hole, and finds every position that it remembers', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), fc.integer({ min: 1, max: 12 }), (steps, eventsMax) => {
      const ring = new EventRing({ eventsMax, bytesMax: 1_000_000 });
      let kept: ClusterEvent[] = [];
      let [life, sequence] = [0, 0];
      for (const each of steps) {
        if (each === 'restart') [life, sequence] = [life + 1, 0];
        sequence += each === 'lost' ? 2 : 1;
        const next = event(`life ${life}`, sequence);
        if (each === 'lost' && kept.length > 0) kept = [];
        kept = [...kept, next].slice(-eventsMax);
        const before = ring.nextOrdinal;
        ring.append(next);
        // A consumer that had every event before a gap is now behind the first one.
        if (each === 'lost' && kept.length === 1 && before > 0) expect(before).toBeLessThan(ring.firstOrdinal);
        const positions = Array.from({ length: kept.length }, (_, position) => ring.at(ring.firstOrdinal + position));
        expect(positions).toEqual(kept);
        expect([ring.at(ring.firstOrdinal - 1), ring.at(ring.nextOrdinal)]).toEqual([null, null]);
        expect(ring.last).toEqual(next);
        for (const { incarnation, sequence: known } of kept) {
          const ordinal = ring.ordinalAfter({ incarnation, sequence: known - 1 });
          expect(ordinal === null ? null : ring.at(ordinal)).toEqual(event(incarnation, known));
        }
        expect(ring.ordinalAfter({ incarnation: `life ${life}`, sequence: sequence + 5 })).toBe(ring.nextOrdinal);
        expect(ring.ordinalAfter({ incarnation: 'another', sequence: 0 })).toBeNull();
        const [first] = kept;
        if (first !== undefined && first.sequence > 1)
          expect(ring.ordinalAfter({ ...first, sequence: first.sequence - 2 })).toBeNull();
      }
    }),
  );
});

test('stays within its bytes, texts counted', () => {
  const ring = new EventRing({ eventsMax: 1_000, bytesMax: 10_000 });
  for (let sequence = 1; sequence <= 100; sequence++) {
    ring.append(event('a', sequence, 'x'.repeat(sequence)));
    expect(ring.bytes).toBeLessThanOrEqual(10_000);
  }
  const held = Array.from({ length: ring.nextOrdinal - ring.firstOrdinal }, (_, position) =>
    ring.at(ring.firstOrdinal + position),
  );
  expect(held.length).toBeGreaterThan(20);
  const bytes = held.map((each) => 256 + (each?.details.kind === 'ROLE' ? each.details.reason.length : 0));
  expect(ring.bytes).toBe(bytes.reduce((sum, each) => sum + each, 0));
});

test('forgets as many as come, however long it runs', () => {
  const ring = new EventRing({ eventsMax: 10, bytesMax: 1_000_000 });
  for (let sequence = 1; sequence <= 5_000; sequence++) ring.append(event('a', sequence));
  expect([ring.firstOrdinal, ring.nextOrdinal, ring.at(4_990)?.sequence]).toEqual([4_990, 5_000, 4_991]);
});
