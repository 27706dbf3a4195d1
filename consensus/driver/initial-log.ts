import { isAtLeast } from '#consensus/core/state/log-index.ts';
import type { NodeId } from '../core/types.ts';
import type { RecoveredLog } from '../storage/log-storage.ts';
import type { Joining } from './bootstrap.ts';

/** How a node became a member of its cluster, according to its identity file. */
interface Origin {
  readonly members: readonly NodeId[];
  /** Null for an initial member. */
  readonly joined: Joining | null;
}

/**
 * The log with which a node of an existing cluster starts. It is what the disk has, unless that is empty: then the log
 * begins with the initial members as voters, or with the configuration that admitted this node.
 *
 * A node that joined later may have been a member before, on a disk that is gone. It may have voted in terms up to that
 * of the leader that admitted it, and acknowledged entries up to the end of that leader's log. Until it has those
 * entries again, it is treated like a node with a damaged log: it may not vote (`repair.ts`). Its vote could elect a
 * candidate that never had them.
 */
export function initialLog(recovered: RecoveredLog, { joined, members }: Origin): RecoveredLog {
  const { hardState, lost, mark } = recovered;
  const isBegun = mark.index > 0 || mark.configuration.voters.length > 0;
  const configuration = joined?.configuration ?? { voters: members, learners: [] };
  const founded = isBegun ? recovered : { ...recovered, mark: { ...mark, configuration } };
  if (joined === null) return founded;
  const promised = { index: joined.lastIndex, term: joined.term };
  return {
    ...founded,
    hardState: hardState.term >= joined.term ? hardState : { term: joined.term, votedFor: joined.leader },
    ...(isAtLeast(lost ?? recovered.entries.at(-1) ?? mark, promised) ? {} : { lost: promised }),
  };
}
