import { describe, expect, it } from 'vitest';
import { noticesOf } from './cluster-health.tsx';
import type { ClusterState } from './telemetry/telemetry-store.ts';
import { clusterOf, linkOf, nodeOf, telemetryOf } from './testing/cluster-samples.ts';

const leader = nodeOf('n1', { role: 'LEADER' });

const texts = (cluster: ClusterState) =>
  noticesOf(telemetryOf(cluster), 0).map(({ title, text }) => `${title}: ${text}`);

describe('the notices', () => {
  it('are one sentence while changes are accepted, which counts who follows and says what may still fail', () => {
    const text = 'n1 is the leader; 2 of 2 followers connected. One node may fail.';
    expect(noticesOf(telemetryOf(clusterOf({})), 0)).toEqual([{ tone: 'calm', title: 'All is well', text }]);
    const away = nodeOf('n2', { plugged: false });
    const of = (...nodes: ClusterState['nodes']) => texts(clusterOf({ nodes: [leader, ...nodes] }));
    const [notice] = noticesOf(telemetryOf(clusterOf({ nodes: [leader, away, nodeOf('n3')] })), 0);
    expect(notice).toEqual({
      tone: 'warn',
      title: 'Still working without n2',
      text: 'n1 is the leader; 1 of 2 followers connected. Changes stop if another node fails.',
    });
    expect([of(away, nodeOf('n3'), nodeOf('n4'), nodeOf('n5')), of(nodeOf('n2')), of()]).toEqual([
      ['Still working without n2: n1 is the leader; 3 of 4 followers connected. One more node may fail.'],
      ['All is well: n1 is the leader; 1 of 1 follower connected. Changes stop if a node fails.'],
      ['All is well: n1 is the leader and the only node.'],
    ]);
    expect(noticesOf(telemetryOf(null), 0)).toEqual([]);
  });

  it('do not say that all is well before every node follows', () => {
    expect(texts(clusterOf({ nodes: [leader, nodeOf('n2', { knownLeader: null }), nodeOf('n3')] }))).toEqual([
      'Still working without n2: n1 is the leader; 1 of 2 followers connected. Changes stop if another node fails.',
    ]);
  });

  it('say who is left behind by a single direction to or from the leader', () => {
    const nodes = [leader, nodeOf('n2', { appliedIndex: '3' }), nodeOf('n3'), nodeOf('n4', { plugged: false })];
    const cut = (from: string, to: string) => ({ ...linkOf(from, to), connected: false });
    const links = clusterOf({ nodes }).links.filter(({ from, to }) => !['n1 n2', 'n3 n1'].includes(`${from} ${to}`));
    const of = (...more: ClusterState['links']) => texts(clusterOf({ nodes, links: [...links, ...more] }));
    expect(of(cut('n1', 'n2'), cut('n3', 'n1'))).toEqual([
      'n1 → n2 is disconnected: n2 does not receive from the leader, 7 entries behind.',
      'n3 → n1 is disconnected: n3 cannot reply to the leader.',
    ]);
  });

  it('say that the database does not answer, once that lasts', () => {
    const away = telemetryOf(clusterOf({}), { databaseAwaySinceMs: 5_000 });
    expect([7_900, 8_000].map((nowMs) => noticesOf(away, nowMs)[0]?.tone)).toEqual(['calm', 'warn']);
  });

  it('say who is right when two nodes claim to lead', () => {
    const nodes = [
      nodeOf('n1', { role: 'LEADER', plugged: false }),
      nodeOf('n2', { role: 'LEADER', term: 4 }),
      nodeOf('n3'),
    ];
    expect(texts(clusterOf({ nodes, leader: { id: 'n2' } }))[0]).toBe(
      'Two leaders: n1 (T3) and n2 (T4) both claim leadership; n1 cannot reach a quorum.',
    );
  });

  it('say which nodes hold somebody else to lead, once that lasts', () => {
    const nodes = [leader, nodeOf('n2'), nodeOf('n3', { knownLeader: 'n2' }), nodeOf('n4', { knownLeader: null })];
    const at = (nowMs: number) =>
      noticesOf(telemetryOf(clusterOf({ nodes }), { differingSinceMs: 5_000 }), nowMs).map(({ title }) => title);
    expect(at(5_900)).toEqual(['Still working without 2 nodes']);
    expect(at(6_000)).toEqual(['The nodes disagree about the leader']);
  });

  it('say who asks for votes when there is no leader', () => {
    const nodes = [nodeOf('n1'), nodeOf('n2', { role: 'CANDIDATE' }), nodeOf('n3')];
    expect(texts(clusterOf({ nodes, leader: null, hasQuorum: false }))).toEqual(['No leader: n2 asks for votes.']);
  });

  it('say which node repairs its log, as long as it is reachable', () => {
    const repairing = nodeOf('n3', { repairing: true });
    const cluster = clusterOf({ nodes: [nodeOf('n1', { role: 'LEADER' }), nodeOf('n2'), repairing] });
    expect(texts(cluster)).toEqual([
      'n3 is repairing its log: It has lost entries, and cannot vote until n1 has sent them again.',
    ]);
    const unheard = { ...repairing, reachable: false };
    const without = clusterOf({ nodes: [nodeOf('n1', { role: 'LEADER' }), nodeOf('n2'), unheard] });
    expect(texts(without)).toEqual([
      'Still working without n3: n1 is the leader; 1 of 2 followers connected. Changes stop if another node fails.',
    ]);
  });

  it('do not take an election for a lost quorum', () => {
    const electing = clusterOf({ nodes: [nodeOf('n1'), nodeOf('n2'), nodeOf('n3')], leader: null, hasQuorum: false });
    expect(texts(electing)).toEqual(['No leader: Changes wait until one is elected.']);
  });

  it('say what no quorum means', () => {
    const nodes = [nodeOf('n1'), nodeOf('n2', { plugged: false }), nodeOf('n3', { plugged: false })];
    expect(texts(clusterOf({ nodes, leader: null, hasQuorum: false }))[0]).toMatch(
      /^No majority: 1 of 3 voters is connected, 2 are needed/,
    );
  });
});
