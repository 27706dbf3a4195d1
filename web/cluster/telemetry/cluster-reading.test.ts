import { describe, expect, it } from 'vitest';
import { healthOf, quorumOf, readNodes } from './cluster-reading.ts';
import { clusterOf, nodeOf, telemetryOf } from '../testing/cluster-samples.ts';

const leader = nodeOf('n1', { role: 'LEADER' });

describe('where a node stands', () => {
  it('is one of three groups, the unplugged leader among the unreachable', () => {
    const cluster = clusterOf({
      nodes: [
        nodeOf('n1', { role: 'LEADER', plugged: false }),
        nodeOf('n2', { role: 'LEADER', term: 4 }),
        nodeOf('n3', { reachable: false }),
      ],
    });
    expect(readNodes(telemetryOf(cluster)).map((one) => [one.node.id, one.status, one.word])).toEqual([
      ['n1', 'unreachable', 'unplugged'],
      ['n2', 'leader', 'leader'],
      ['n3', 'unreachable', 'unreachable'],
    ]);
  });

  it('is leader for the newest term only', () => {
    const cluster = clusterOf({ nodes: [leader, nodeOf('n2', { role: 'LEADER', term: 5 })] });
    expect(readNodes(telemetryOf(cluster)).map((one) => one.status)).toEqual(['follower', 'leader']);
  });

  it('sorts n10 after n9', () => {
    const cluster = clusterOf({ nodes: [nodeOf('n10'), nodeOf('n9'), leader] });
    expect(readNodes(telemetryOf(cluster)).map((one) => one.node.id)).toEqual(['n1', 'n9', 'n10']);
  });
});

describe('a reading', () => {
  it('measures the lag at the newest commit that anyone reports', () => {
    const cluster = clusterOf({
      commitIndex: '12',
      nodes: [nodeOf('n1', { commitIndex: '14', appliedIndex: '14' }), nodeOf('n2', { appliedIndex: '7' })],
    });
    expect(readNodes(telemetryOf(cluster)).map((one) => one.lag)).toEqual([0n, 7n]);
  });

  it('shows the switch as the reader turned it until that is confirmed', () => {
    const wanted = new Map([['n1', false]]);
    const [first, second] = readNodes(telemetryOf(clusterOf({}), { wanted }));
    expect(first).toMatchObject({ isPlugged: false, isConfirmed: false });
    expect(second).toMatchObject({ isPlugged: true, isConfirmed: true });
  });
});

describe('the quorum', () => {
  it('counts voters that are connected, learners apart', () => {
    const nodes = [leader, nodeOf('n2', { plugged: false }), nodeOf('n3'), nodeOf('n4', { voter: false })];
    expect(quorumOf(clusterOf({ nodes }))).toEqual({ connected: 2, voters: 3, needed: 2 });
  });
});

describe('the health', () => {
  it('does not take an election for a lost quorum', () => {
    expect(healthOf(clusterOf({ leader: null, hasQuorum: false }))).toBe('no-leader');
    expect(healthOf(clusterOf({ hasQuorum: false }))).toBe('leader-alone');
  });
});
