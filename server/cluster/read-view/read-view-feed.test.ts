// Goal: a read view in another thread that is slow or hangs costs its member a bounded amount of memory, and gets everything once it goes on.
// Method: a member with a long log, and a read view that answers only when the test lets it.
import { expect, test } from 'vitest';
import type { Entry, RaftStatus } from '#consensus/core/types.ts';
import type { LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import type { NodeService } from '../node-service.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble, self } from '../testing/raft-double.ts';
import { viewMs } from './remote-member.ts';
import { hungMs, ReadViewFeed, SharedEntries } from './read-view-feed.ts';

const entryBytes = 1024 * 1024;
const last = 100;
const data = new Uint8Array(entryBytes);
const entryAt = (index: number): Entry => ({ index: index as LogIndex, term: 1 as Term, kind: 'command', data });

function bench() {
  const clock = new ManualClock();
  const sent: number[] = [];
  const views: ((applied: LogIndex) => void)[] = [];
  const news: boolean[] = [];
  let hung = 0;
  const status: RaftStatus = { ...new RaftDouble().status(), firstIndex: 1 as LogIndex, commitIndex: last as LogIndex };
  const feed = new ReadViewFeed({
    readView: {
      onCommitted: (entries) => sent.push(...entries.map(({ index }) => index)),
      onRestart: () => expect.fail('the log reaches back far enough'),
      onStatus: () => undefined,
      onView: (_view, isNews) => {
        news.push(isNews);
        return new Promise((resolve) => views.push(resolve));
      },
    },
    name: 'n1/1' as NodeId,
    onHung: () => (hung += 1),
    raft: {
      status: () => status,
      readIndex: () => Promise.resolve(last as LogIndex),
      entries: (from, count) => Array.from({ length: count }, (_, nth) => entryAt(from + nth)),
    },
    links: { self, states: () => [], isPlugged: () => true, request: () => Promise.resolve(null) },
    // What the views contain does not matter here.
    service: new Proxy({} as NodeService, { get: () => () => () => undefined }),
    horizon: () => 0 as LogIndex,
    answer: () => Promise.resolve(null),
    wantedIndexes: () => Promise.resolve([]),
    onWarmUp: () => Promise.resolve(),
    shared: new SharedEntries(),
    unappliedBytesMax: 20 * entryBytes,
    clock,
    ended: (reason) => expect.fail(String(reason)),
  });
  return { clock, feed, news, sent, views, hung: () => hung };
}

test('a read view gets no more of the log than it applies, and goes on where it was', async () => {
  const { clock, feed, sent, views } = bench();
  await feed.calls.follow(0 as LogIndex);
  await clock.advance(viewMs);
  const before = sent.length;
  expect(before).toBeGreaterThan(10);
  expect(before).toBeLessThan(50);
  feed.onCommitted([entryAt(last + 1)]);
  await clock.settle();
  expect(sent).toHaveLength(before);
  while (sent.length < last) {
    const applied = sent.length as LogIndex;
    for (const answer of views.splice(0)) answer(applied);
    await clock.advance(viewMs);
  }
  expect(sent).toEqual(Array.from({ length: last }, (_, nth) => nth + 1));
  feed.stop();
});

test('a read view that answers nothing for long hangs, and one that was paused with its member does not', async () => {
  const { clock, feed, views, hung } = bench();
  await feed.calls.follow(last as LogIndex);
  await clock.advance(viewMs);
  clock.pause(2 * hungMs);
  await clock.advance(viewMs);
  expect(hung()).toBe(0);
  for (const answer of views.splice(0)) answer(last as LogIndex);
  await clock.advance(hungMs);
  expect([hung(), views.length]).toEqual([0, 1]);
  await clock.advance(hungMs);
  expect(hung()).toBe(1);
  feed.stop();
});

test('a client that begins to watch the cluster receives its state at once, and later only changes', async () => {
  const { clock, feed, news, views } = bench();
  const answerAll = (): void => {
    for (const answer of views.splice(0)) answer(last as LogIndex);
  };
  await feed.calls.follow(last as LogIndex);
  await clock.advance(viewMs);
  answerAll();
  await clock.settle();
  await feed.calls.watch(true);
  answerAll();
  await clock.advance(viewMs);
  expect(news).toEqual([false, true, false]);
  feed.stop();
});
