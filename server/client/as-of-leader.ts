interface NodeIndexes {
  readonly id: string;
  readonly term: number;
  readonly reachable: boolean;
  readonly lastIndex: string;
  readonly commitIndex: string;
  readonly appliedIndex: string;
}

/** The part of the query `cluster` that says how far each node is. */
export interface ClusterIndexes<Node> {
  readonly leader: { readonly id: string } | null;
  readonly commitIndex: string;
  readonly nodes: Node[];
  readonly links: readonly { readonly from: string; readonly to: string; readonly matchIndex: string | null }[];
}

/**
 * The indexes of all nodes at one moment, that of the leader's report. Each node reports at another time, so the
 * difference between two reports is mostly their age. Here a node is behind only by the entries that it has not
 * acknowledged to the leader, and by those that it knows to be committed and has not applied.
 */
export function asOfLeader<Node extends NodeIndexes>(
  cluster: ClusterIndexes<Node>,
): Pick<ClusterIndexes<Node>, 'commitIndex' | 'nodes'> {
  const leader = cluster.nodes.find(({ id }) => id === cluster.leader?.id);
  if (leader === undefined || cluster.nodes.some(({ term }) => term > leader.term)) return cluster;
  const nodes = cluster.nodes.map((node) => {
    if (node === leader || node.term < leader.term) return node;
    const link = cluster.links.find(({ from, to }) => from === leader.id && to === node.id);
    const acknowledged = node.reachable ? Number(link?.matchIndex ?? 0) : 0;
    const reached = (index: 'lastIndex' | 'commitIndex'): number => Math.max(Number(node[index]), acknowledged);
    const unapplied = Number(node.commitIndex) - Number(node.appliedIndex);
    return {
      ...node,
      lastIndex: String(Math.min(reached('lastIndex'), Number(leader.lastIndex))),
      commitIndex: String(Math.min(reached('commitIndex'), Number(leader.commitIndex))),
      appliedIndex: String(Math.min(reached('commitIndex') - unapplied, Number(leader.commitIndex))),
    };
  });
  return { commitIndex: leader.commitIndex, nodes };
}
