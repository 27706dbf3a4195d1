import { describe, expect, it } from 'vitest';
import { TelemetryStore } from './telemetry-store.ts';
import { clusterOf, nodeOf } from '../testing/cluster-samples.ts';

function started() {
  const clock = { nowMs: 1_000 };
  const frames: (() => void)[] = [];
  const store = new TelemetryStore({ nowMs: () => clock.nowMs, onNextFrame: (flush) => frames.push(flush) });
  const notified = { times: 0 };
  store.subscribe(() => notified.times++);
  const frame = () => {
    for (const flush of frames.splice(0)) flush();
  };
  return { store, clock, frame, notified };
}

describe('the telemetry', () => {
  it('reaches components once a frame, with the newest value', () => {
    const { store, frame, notified } = started();
    for (let term = 1; term <= 50; term++) store.receive(clusterOf({ term }));
    expect(store.get().cluster).toBeNull();
    frame();
    expect(notified.times).toBe(1);
    expect(store.get().cluster?.term).toBe(50);
  });

  it('shows a switch turned before the cluster knows, and the report once they agree', () => {
    const { store, frame } = started();
    store.receive(clusterOf({}));
    store.want('n1', false);
    frame();
    expect(store.get().wanted.get('n1')).toBe(false);
    store.receive(clusterOf({ nodes: [nodeOf('n1', { plugged: true })] }));
    frame();
    expect(store.get().wanted.has('n1')).toBe(true);
    store.receive(clusterOf({ nodes: [nodeOf('n1', { plugged: false })] }));
    frame();
    expect(store.get().wanted.has('n1')).toBe(false);
  });

  it('turns a switch back when the cluster refuses', () => {
    const { store, frame } = started();
    store.want('n1', false);
    store.forget('n1', false);
    frame();
    expect(store.get().wanted.size).toBe(0);
  });

  it('knows since when nodes that take part name different leaders', () => {
    const { store, clock, frame } = started();
    const since = (...nodes: Parameters<typeof nodeOf>[]) => {
      clock.nowMs += 100;
      store.receive(clusterOf({ nodes: [nodeOf('n1'), ...nodes.map((node) => nodeOf(...node))] }));
      frame();
      return store.get().differingSinceMs;
    };
    expect(since(['n2'])).toBeNull();
    expect(since(['n2', { knownLeader: null }], ['n3', { knownLeader: 'n2', plugged: false }])).toBeNull();
    expect(since(['n2', { knownLeader: 'n2', reachable: false }])).toBeNull();
    expect(since(['n2', { knownLeader: 'n2' }])).toBe(1_400);
    expect(since(['n2', { knownLeader: 'n3' }])).toBe(1_400);
    expect(since(['n2'])).toBeNull();
  });

  it('knows since when the database does not answer', () => {
    const { store, clock, frame } = started();
    const since = (available: boolean) => {
      clock.nowMs += 100;
      store.receive(clusterOf({ database: { kind: 'sqlite', available, materializedIndex: '10', behind: 0 } }));
      frame();
      return store.get().databaseAwaySinceMs;
    };
    expect([since(true), since(false), since(false), since(true)]).toEqual([null, 1_200, 1_200, null]);
  });

  it('knows since when there is no leader', () => {
    const { store, clock, frame } = started();
    store.receive(clusterOf({}));
    clock.nowMs = 2_000;
    store.receive(clusterOf({ leader: null }));
    clock.nowMs = 2_500;
    store.receive(clusterOf({ leader: null }));
    frame();
    expect(store.get()).toMatchObject({ leaderlessSinceMs: 2_000 });
    clock.nowMs = 2_600;
    store.receive(clusterOf({ term: 4, leader: { id: 'n2' } }));
    frame();
    expect(store.get()).toMatchObject({ leaderlessSinceMs: null });
  });
});
