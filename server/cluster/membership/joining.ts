import type { RaftStatus } from '#consensus/core/types.ts';
import type { RaftNode } from '#consensus/driver/raft-node.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { Joining } from '#consensus/driver/bootstrap.ts';

interface JoiningOptions {
  readonly raft: Pick<RaftNode, 'status' | 'readIndex'>;
  readonly clusterId: string;
}

const readIndexMsMax = 300;

/**
 * Lets a node that waits with an empty data folder join as a learner.
 *
 * Such a node may be a member that has voted and acknowledged entries, and then lost its disk. So it may join only if
 *
 * - the node that answers leads at this moment: a former leader may not know that the node was removed;
 * - the configuration in force lists the node as a learner: a voter that forgot its votes could vote twice in a term;
 * - this leader has received no acknowledgement from it: a learner that lost its disk must be removed and added again too.
 */
export class JoiningAnswers {
  readonly #options: JoiningOptions;

  constructor(options: JoiningOptions) {
    this.#options = options;
  }

  /** Null if the node may not join, or not now. */
  async of(asker: NodeId): Promise<Joining | null> {
    const { clusterId, raft } = this.#options;
    if (joiningAt(raft.status(), { asker, clusterId }) === null) return null;
    try {
      // Makes sure that no other node leads in a later term and has changed the members.
      await raft.readIndex({ timeoutMs: readIndexMsMax });
    } catch {
      return null;
    }
    return joiningAt(raft.status(), { asker, clusterId });
  }
}

/** The answer of a node with this status, provided that it really leads. */
export function joiningAt(
  { id: leader, role, term, configuration, lastIndex, progress }: RaftStatus,
  { asker, clusterId }: { readonly asker: NodeId; readonly clusterId: string },
): Joining | null {
  const { voters, learners } = configuration;
  const peer = progress.find(({ id }) => id === asker);
  const isLearner = learners.includes(asker) && !voters.includes(asker);
  if (role !== 'leader' || !isLearner || peer?.matchIndex !== 0) return null;
  return { clusterId, term, leader, configuration, lastIndex };
}
