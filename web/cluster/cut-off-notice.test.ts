import { expect, it } from 'vitest';
import { clusterOf, nodeOf } from './testing/cluster-samples.ts';
import { cutOffOf } from './cut-off-notice.tsx';
import type { NodeState } from './telemetry/telemetry-store.ts';

it('says that the connected node is unplugged, and how far behind it is', () => {
  const nodes = [
    nodeOf('n1', { role: 'LEADER', plugged: false, appliedIndex: '3' }),
    nodeOf('n2', { reachable: false }),
    nodeOf('n3', { knownLeader: null }),
    nodeOf('n4', { knownLeader: 'n5' }),
    nodeOf('n5', { role: 'LEADER', knownLeader: 'n5' }),
  ];
  const cluster = clusterOf({ nodes, leader: { id: 'n5' } });
  expect(cutOffOf(cluster, 'n1')).toEqual({ id: 'n1', reason: 'unplugged', behind: 7n });
  expect(cutOffOf(cluster, 'n4')).toBeNull();
  expect(cutOffOf(cluster, null)).toBeNull();
});

it('says that the connected node has lost the leader or the majority', () => {
  const lost = nodeOf('n3', { role: 'PRE_CANDIDATE', knownLeader: null });
  const leader = nodeOf('n1', { role: 'LEADER' });
  const silent = [nodeOf('n1', { reachable: false }), nodeOf('n2', { reachable: false }), lost];
  const reasonOf = (nodes: readonly NodeState[], id: string) => cutOffOf(clusterOf({ nodes: [...nodes] }), id);
  expect(reasonOf([leader, nodeOf('n2'), lost], 'n3')).toMatchObject({ reason: 'leaderless' });
  expect(reasonOf([leader, nodeOf('n2'), lost], 'n2')).toBeNull();
  expect(reasonOf(silent, 'n3')).toMatchObject({ reason: 'minority' });
});
