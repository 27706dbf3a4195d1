import { expect, test } from 'vitest';
import { BackgroundWork } from '#server/cluster/leader/background-work.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { unusedFileMs } from './stored-files.ts';
import { RaftStatusWatch } from '#server/cluster/raft-status.ts';
import { ManualClock } from '#server/cluster/testing/manual-clock.ts';
import { RaftDouble } from '#server/cluster/testing/raft-double.ts';
import { objectRemoval, fileExpiry } from './file-expiry.ts';

const hourMs = 3_600_000;

/** A node whose database has `ended` leases that have ended. */
function bench(ended: number) {
  const clock = new ManualClock();
  const raft = new RaftDouble();
  const raftStatus = new RaftStatusWatch(clock, { ...raft.status(), role: 'follower', leader: null });
  const state = { ended, isUnavailable: false };
  const expired: { readonly hashes: readonly string[]; readonly before: number }[] = [];
  const task = fileExpiry({
    clock,
    declarations: socialDeclarations,
    read: async () => [],
    query: async (asked) => {
      if (state.isUnavailable) throw new Error('away');
      const length = asked.kind === 'page' ? Math.min(state.ended, asked.length) : 0;
      const edge = { from: 1, type: '__PictureLease', time: 0, version: 1 };
      const edges = Array.from({ length }, (_, to) => ({ ...edge, to, properties: { hash: `h${to}` } }));
      return { kind: 'page', edges, complete: true } as never;
    },
    commit: async (name, input) => {
      expect(name).toBe('expire-pictures');
      const expiry = input as (typeof expired)[number];
      expired.push(expiry);
      state.ended -= expiry.hashes.length;
    },
  });
  const expiry = new BackgroundWork({ clock, raftStatus, log: { debug: () => undefined, error: () => undefined } });
  expiry.repeat(task);
  const lead = (isLeading: boolean): void =>
    raftStatus.update({ ...raft.status(), ...(isLeading ? {} : { role: 'follower', leader: 'n2' as NodeId }) });
  return { clock, expired, expiry, lead, state };
}

test('the leader ends all leases of a day ago, in bounded parts, and looks again each hour', async () => {
  const { clock, expired, lead, state } = bench(250);
  await clock.advance(hourMs);
  expect(expired, 'a follower leaves that to the leader').toEqual([]);
  lead(true);
  await clock.advance(hourMs / 2);
  expect(expired.map(({ hashes }) => hashes.length)).toEqual([100, 100, 50]);
  expect(clock.nowMs() - (expired[0]?.before ?? 0)).toBeGreaterThan(unusedFileMs);
  state.ended = 1;
  await clock.advance(hourMs / 4);
  expect(expired).toHaveLength(3);
  await clock.advance(hourMs);
  expect(expired).toHaveLength(4);
});

test('it goes on when the database answers again, and ends with the leadership', async () => {
  const { clock, expired, expiry, lead, state } = bench(1);
  state.isUnavailable = true;
  lead(true);
  await clock.advance(hourMs / 10);
  state.isUnavailable = false;
  await clock.advance(hourMs / 10);
  expect(expired).toHaveLength(1);
  lead(false);
  state.ended = 1;
  await clock.advance(3 * hourMs);
  expect(expired).toHaveLength(1);
  expiry.stop();
});

test('objects stay as long as the archive, and a tombstone stays until all its objects are removed', async () => {
  const objects = new Set(['7-a', '7-a.tiny.webp', '7-a.large.webp', '7-a.full', '9-a']);
  const state = { nowMs: 47 * hourMs, isUnavailable: true, commits: new Array<unknown>() };
  const edges = [{ to: 7, properties: { name: '7-a' } }];
  const task = objectRemoval(
    {
      clock: { nowMs: () => state.nowMs },
      declarations: socialDeclarations,
      read: async () => [],
      query: async (asked) =>
        ({ kind: 'page', edges: asked.kind === 'page' && Number(asked.until) > 0 ? edges : [] }) as never,
      commit: async (...commit) => void state.commits.push(commit),
    },
    { remove: async (name) => (state.isUnavailable ? Promise.reject(new Error('away')) : void objects.delete(name)) },
    48,
  );
  const { signal } = new AbortController();
  await task.run(signal);
  state.nowMs = 49 * hourMs;
  await expect(task.run(signal)).rejects.toThrow('away');
  state.isUnavailable = false;
  await task.run(signal);
  expect([[...objects], state.commits]).toEqual([['9-a'], [['forget-pictures', { ids: [7] }]]]);
});

test('an object that cannot be removed does not keep the others', async () => {
  const commits: unknown[] = [];
  const edges = [7, 8].map((to) => ({ to, properties: { name: `${to}-a` } }));
  const task = objectRemoval(
    {
      clock: { nowMs: () => 0 },
      declarations: socialDeclarations,
      read: async () => [],
      query: async () => ({ kind: 'page', edges }) as never,
      commit: async (...commit) => void commits.push(commit),
    },
    { remove: async (name) => (name === '7-a' ? Promise.reject(new Error('locked')) : undefined) },
  );
  await expect(task.run(new AbortController().signal)).rejects.toThrow('locked');
  expect(commits).toEqual([['forget-pictures', { ids: [8] }]]);
});
