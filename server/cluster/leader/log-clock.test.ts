// Goal: no clock makes a key forgotten before its lifetime has passed. Method: leaders whose clocks are set at random, compared with the
// time that really passed.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { LogPayload } from '#server/graph/payload/log-payload.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { LogClock } from './log-clock.ts';

const minute = 60_000;
const hour = 60 * minute;
const lifetimeMs = 24 * hour;
const firstDay = Date.UTC(2026, 11, 20);

function nameOf(node: number): NodeId {
  return `n${node + 1}` as NodeId;
}

/** Three nodes that apply every entry at once. Each has its own clock. */
class Cluster {
  /** True time since the beginning. */
  passedMs = 0;
  readonly offsets = [0, 0, 0];
  readonly log: { readonly payload: LogPayload; readonly atMs: number }[] = [];
  readonly clocks = this.offsets.map((_, node) => this.#clockOf(node));

  #clockOf(node: number): LogClock {
    const startedMs = this.passedMs;
    const clock = {
      nowMs: () => firstDay + this.passedMs + (this.offsets[node] ?? 0),
      monotonicMs: () => this.passedMs - startedMs,
    };
    return new LogClock({ self: nameOf(node), clock, lifetimeMs });
  }

  clock(node: number): LogClock {
    const clock = this.clocks[node];
    if (clock === undefined) throw new Error(`there is no node ${node}`);
    return clock;
  }

  /** The node starts again. It has the end of the log, and no longer knows when it saw those entries. */
  restart(node: number): void {
    const clock = this.#clockOf(node);
    for (const { payload } of this.log.slice(-3)) clock.onApplied(payload);
    this.clocks[node] = clock;
  }

  /** `lagMs`: how long the entry takes until it is applied. */
  append(leader: number, isOld: boolean, lagMs = 0): void {
    const { time, unseen } = this.clock(leader).next();
    const keyTimes = { forgottenUntil: 0, futureUntil: 0, unseen };
    const entry = { kind: 'mutations', leader: nameOf(leader), records: [] } as const;
    const payload = isOld
      ? { ...entry, time: Math.max(this.log.at(-1)?.payload.time ?? 0, this.clock(leader).date) }
      : { ...entry, time, keyTimes };
    this.log.push({ payload, atMs: this.passedMs });
    this.passedMs += lagMs;
    for (const clock of this.clocks) clock.onApplied(payload);
  }
}

const node = fc.nat({ max: 2 });
const offset = fc.oneof(
  fc.constant(0),
  fc.integer({ min: -5 * minute, max: 5 * minute }),
  fc.integer({ min: -9 * 24 * hour, max: 9 * 24 * hour }),
);
const step = fc.oneof(
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('append' as const), node, lagMs: fc.nat({ max: 900 }) }) },
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constant('pass' as const), ms: fc.integer({ min: 0, max: 9 * hour }) }),
  },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('pass' as const), ms: fc.integer({ min: 0, max: 3_000 }) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('set' as const), node, offset }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('set-all' as const), offset }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('restart' as const), node }) },
  { weight: 1, arbitrary: fc.constant({ kind: 'restart-all' as const }) },
);

function take(cluster: Cluster, taken: typeof step extends fc.Arbitrary<infer Step> ? Step : never): void {
  switch (taken.kind) {
    case 'append':
      return cluster.append(taken.node, false, taken.lagMs);
    case 'pass':
      cluster.passedMs += taken.ms;
      return;
    case 'set':
      cluster.offsets[taken.node] = taken.offset;
      return;
    case 'set-all':
      cluster.offsets.fill(taken.offset);
      return;
    case 'restart':
      return cluster.restart(taken.node);
    case 'restart-all':
      for (const each of [0, 1, 2]) cluster.restart(each);
  }
}

describe('log time', () => {
  test('never goes back, and makes no key forgettable before its lifetime, whatever clocks say', async () => {
    await fc.assert(
      fc.property(fc.array(step, { minLength: 20, maxLength: 200, size: 'max' }), (steps) => {
        const cluster = new Cluster();
        for (const taken of steps) {
          take(cluster, taken);
          const last = cluster.log.at(-1)?.payload.time;
          if (last === undefined) continue;
          expect(last).toBeGreaterThanOrEqual(cluster.log.at(-2)?.payload.time ?? 0);
          const before = Math.max(...cluster.clocks.map((clock) => clock.forgettableBefore(last)));
          // They are in the order of their times, so the last of them is the youngest.
          const youngest = cluster.log.findLast(({ payload }) => payload.time < before);
          if (youngest !== undefined) expect(cluster.passedMs - youngest.atMs).toBeGreaterThanOrEqual(lifetimeMs);
        }
      }),
      { numRuns: scaled(500) },
    );
  });

  test('lets go of keys after a few lifetimes, though all nodes are away every night', () => {
    const cluster = new Cluster();
    for (let day = 0; day < 60; day++) {
      for (let at = 0; at < 8; at++) {
        cluster.append(0, false);
        cluster.passedMs += hour;
      }
      cluster.passedMs += 16 * hour;
      for (const each of [0, 1, 2]) cluster.restart(each);
    }
    const last = cluster.log.at(-1)?.payload.time ?? 0;
    const kept = cluster.log.filter(({ payload }) => payload.time >= cluster.clock(0).forgettableBefore(last));
    expect(kept.length).toBeLessThan(10 * 8);
  });

  test('lets go of keys though a clock was once ten years ahead', () => {
    const cluster = new Cluster();
    cluster.offsets.fill(10 * 365 * 24 * hour);
    cluster.append(0, false);
    cluster.offsets.fill(0);
    for (let at = 0; at < 20 * 24; at++) {
      cluster.passedMs += hour;
      cluster.append(0, false);
    }
    const last = cluster.log.at(-1)?.payload.time ?? 0;
    const kept = cluster.log.filter(({ payload }) => payload.time >= cluster.clock(0).forgettableBefore(last));
    expect(kept.length).toBeLessThan(4 * 24);
  });

  test('is the time of the clock though the first entry took long to be applied', () => {
    const cluster = new Cluster();
    cluster.append(0, false, 700);
    cluster.passedMs += minute;
    cluster.append(0, false);
    expect(cluster.log.at(-1)?.payload.time).toBe(firstDay + cluster.passedMs);
  });

  test('is the time of the clock again once that has caught up', () => {
    const cluster = new Cluster();
    cluster.append(0, false);
    cluster.offsets.fill(5 * hour);
    cluster.append(1, false);
    cluster.offsets.fill(0);
    for (let at = 0; at < 11 * 60; at++) {
      cluster.passedMs += minute;
      cluster.append(at % 3, false);
    }
    expect(cluster.log.at(-1)?.payload.time).toBe(firstDay + cluster.passedMs);
  });

  test('counts what leaders of a version before it have skipped', () => {
    const cluster = new Cluster();
    cluster.append(0, true);
    cluster.offsets.fill(48 * hour);
    cluster.append(1, true);
    const last = cluster.log.at(-1)?.payload.time ?? 0;
    expect(last).toBe(firstDay + 48 * hour);
    expect(cluster.clock(2).forgettableBefore(last)).toBeLessThanOrEqual(firstDay);
  });
});
