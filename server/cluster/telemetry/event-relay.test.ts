// Goal: a node gets the events of the others, each once and in order, even if messages are lost. Method: two nodes, and links that a test
// breaks.
import { describe, expect, test, it } from 'vitest';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import { systemClock } from '../clock.ts';
import { eventsPerAnswerMax, isEventsRequest } from '../protocol/event-protocol.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble } from '../testing/raft-double.ts';
import { EventFeed } from './event-feed.ts';
import { EventRelay, firstMeasurements, ClockOffset } from './event-relay.ts';
import { OwnEvents } from './own-events.ts';

const n1 = 'n1' as NodeId;
const n2 = 'n2' as NodeId;

/** One node's events, of which it remembers `eventsMax`. */
class TestNode {
  readonly clock = new ManualClock();
  readonly raft = new RaftDouble();
  readonly feed: EventFeed;
  readonly own: OwnEvents;
  readonly relay: EventRelay;
  members: readonly NodeId[] = [n1, n2];
  asked = 0;
  /** The answers of the other node. Tests replace this to break the link. */
  other: (question: unknown) => Promise<unknown> = () => Promise.reject(new Error('nobody is there'));
  #commits = 0;

  constructor(self: NodeId, options: { readonly incarnation?: string; readonly eventsMax?: number } = {}) {
    const { incarnation = 'a', eventsMax = 10_000 } = options;
    this.raft.status_ = { ...this.raft.status_, id: self };
    this.feed = new EventFeed({
      bounds: { eventsMax, bytesMax: 100_000_000 },
      nowMicros: () => this.own.nowMicros(),
      clock: systemClock,
    });
    this.own = new OwnEvents({
      self,
      incarnation,
      feed: this.feed,
      clock: this.clock,
      raft: this.raft,
      links: { states: () => [], isPlugged: () => true },
      cache: { stats: () => ({ hits: 0, misses: 0, entries: 0, bytes: 0 }) },
      database: () => ({
        kind: 'sqlite',
        available: true,
        materializedIndex: 0 as LogIndex,
        behind: 0,
        state: 'ready',
      }),
      log: { info: () => undefined },
      onNews: () => undefined,
    });
    const request = (_to: NodeId, _channel: unknown, question: unknown): Promise<unknown> => {
      this.asked += 1;
      return this.other(question);
    };
    const { feed, own } = this;
    this.relay = new EventRelay({
      self,
      incarnation,
      links: { request },
      feed,
      own,
      members: () => this.members,
    });
  }

  happens(times: number): void {
    for (let time = 0; time < times; time++) this.own.onRestart(++this.#commits as LogIndex);
  }

  answer(payload: unknown): Promise<unknown> {
    return isEventsRequest(payload)
      ? Promise.resolve(this.relay.answer(payload))
      : Promise.reject(new Error('no question'));
  }

  sequences(source: NodeId): readonly number[] {
    const last = this.feed.lastOf(source);
    if (last === null) return [];
    const { incarnation } = last;
    return this.feed.eventsAfter({ source, incarnation, sequence: 0 }, 100_000).map(({ sequence }) => sequence);
  }
}

function pair(options: { readonly eventsMax?: number } = {}): { readonly asking: TestNode; readonly asked: TestNode } {
  const asking = new TestNode(n1, options);
  const asked = new TestNode(n2, options);
  asking.other = (question) => asked.answer(question);
  return { asking, asked };
}

async function hears(asking: TestNode, asked: TestNode): Promise<void> {
  asking.relay.onHead(n2, asked.relay.head());
  await asking.clock.settle();
}

const upTo = (length: number, first = 1) => Array.from({ length }, (_, position) => first + position);

describe('a node that hears how far the events of another are', () => {
  test('asks for those that it lacks, and for nothing where it lacks none', async () => {
    const { asking, asked } = pair();
    asked.happens(2);
    await hears(asking, asked);
    expect(asking.sequences(n2)).toEqual([1, 2, 3]);
    await hears(asking, asked);
    const before = asking.asked;
    expect(before).toBe(firstMeasurements + 1);
    asked.happens(1);
    await hears(asking, asked);
    expect([asking.asked - before, asking.sequences(n2)]).toEqual([1, [1, 2, 3, 4]]);
  });

  test('asks again and again where one answer does not hold them all, one request at a time', async () => {
    const { asking, asked } = pair();
    asked.happens(2 * eventsPerAnswerMax);
    let open = 0;
    asking.other = async (question) => {
      expect(++open).toBe(1);
      const answer = await asked.answer(question);
      open -= 1;
      return answer;
    };
    asking.relay.onHead(n2, asked.relay.head());
    asking.relay.onHead(n2, asked.relay.head());
    await asking.clock.settle();
    expect([asking.asked, asking.sequences(n2)]).toEqual([firstMeasurements + 3, upTo(2 * eventsPerAnswerMax + 1)]);
  });

  test('asks again after the next report where a request failed or was answered with something else', async () => {
    const { asking, asked } = pair();
    const answers = [() => Promise.reject(new Error('the link is down')), async () => 'nonsense', async () => null];
    for (const other of answers) {
      asking.other = other;
      await hears(asking, asked);
    }
    expect([asking.asked, asking.sequences(n2)]).toEqual([3, []]);
    asking.other = (question) => asked.answer(question);
    await hears(asking, asked);
    expect(asking.sequences(n2)).toEqual([1]);
  });

  test('begins anew where the other has forgotten what it lacks', async () => {
    const { asking, asked } = pair({ eventsMax: 5 });
    await hears(asking, asked);
    const ended = new AbortController();
    const emitted = asking.feed.events({ after: [], kinds: null, signal: ended.signal })[Symbol.asyncIterator]();
    for (let events = 0; events < 2; events++) await emitted.next();
    asked.happens(20);
    await hears(asking, asked);
    expect(asking.sequences(n2)).toEqual(upTo(5, 17));
    expect((await emitted.next()).value).toEqual({ kind: 'gone', source: n2 });
  });

  test('goes on with the next process of the other', async () => {
    const { asking, asked } = pair();
    asked.happens(3);
    await hears(asking, asked);
    const next = new TestNode(n2, { incarnation: 'b' });
    asking.other = (question) => next.answer(question);
    await hears(asking, next);
    expect(asking.feed.lastOf(n2)).toMatchObject({ incarnation: 'b', sequence: 1 });
    const ended = new AbortController();
    const after = [
      { source: n2, incarnation: 'a', sequence: 4 },
      { source: n1, incarnation: 'a', sequence: 1 },
    ];
    const emitted = asking.feed.events({ after, kinds: null, signal: ended.signal })[Symbol.asyncIterator]();
    expect((await emitted.next()).value).toMatchObject({ event: { incarnation: 'b', sequence: 1 }, previous: null });
  });

  test('asks no stranger, forgets former members when a new one comes, and asks nobody once it stops', async () => {
    const { asking, asked } = pair();
    asking.members = [n1];
    await hears(asking, asked);
    expect(asking.asked).toBe(0);
    asking.members = [n1, n2];
    await hears(asking, asked);
    expect(asking.sequences(n2)).toEqual([1]);
    const n3 = 'n3' as NodeId;
    asking.members = [n1, n3];
    asking.relay.onHead(n3, { incarnation: 'c', sequence: 1 });
    expect(asking.feed.lastOf(n2)).toBeNull();
    asking.relay.stop();
    asking.members = [n1, n2];
    const before = asking.asked;
    await hears(asking, asked);
    expect(asking.asked).toBe(before);
  });

  test('dates events by its own clock as exactly as the fastest answer allows, and in order', async () => {
    const { asking, asked } = pair();
    await asked.clock.advance(500_000);
    /** Both clocks go on by this time between the answer and its arrival. */
    const arrivesAfter = (...ms: readonly number[]): void => {
      const left = [...ms];
      asking.other = async (question) => {
        const answer = await asked.answer(question);
        const trip = left.shift() ?? 0;
        for (const { clock } of [asking, asked]) clock.pause(trip);
        return answer;
      };
    };
    const times = () =>
      asking.feed
        .eventsAfter({ source: n2, incarnation: 'a', sequence: eventsPerAnswerMax - 1 }, 10)
        .map(({ atMicros }) => atMicros);
    // All of these events happen at once. The second answer with events is faster than all before it, so it corrects the clock by 8 ms.
    asked.happens(eventsPerAnswerMax);
    arrivesAfter(80, 20, 60, 90, 40, 200, 4);
    await hears(asking, asked);
    expect(times()).toEqual([10_000, 10_000]);
    // A slower answer changes nothing.
    asked.happens(1);
    arrivesAfter(300);
    await hears(asking, asked);
    expect(times()).toEqual([10_000, 10_000, 496_000]);
  });
});

const second = 1_000_000;

it('keeps the most exact measurement until it may have drifted further than a new one is off', () => {
  const offset = new ClockOffset();
  offset.measure(0, 400, 1_000);
  expect(offset.micros).toBe(-800);
  offset.measure(second, second + 2_000, second + 2_000);
  expect(offset.micros).toBe(-800);
  offset.measure(2 * second, 2 * second + 100, 2 * second + 840);
  expect(offset.micros).toBe(-790);
  const later = 100 * second;
  offset.measure(later, later + 2_000, later + 2_000);
  expect(offset.micros).toBe(-1_000);
});

it('measures again if a clock stood still', () => {
  const offset = new ClockOffset();
  offset.measure(0, 10, 5);
  const hour = 3_600 * second;
  offset.measure(hour, hour + 50_000, 25_000);
  expect(offset.micros).toBe(hour);
});
