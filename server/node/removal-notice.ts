import type { Log } from '#server/observability/logger.ts';
import type { NodeId, SnapshotMark } from '#consensus/core/types.ts';
import { decodeConfiguration, isMember } from '#consensus/core/state/configuration.ts';
import type { RaftNodeEvents } from '#consensus/driver/raft-node.ts';
import { addCommand, type NodeAddress } from './node-address.ts';

type Membership = Pick<SnapshotMark, 'index' | 'configuration'>;

interface RemovalNoticeOptions {
  readonly address: NodeAddress;
  readonly log: Pick<Log, 'warn'>;
  /** Where the log begins. Its configuration is committed. */
  readonly mark: Membership;
  /** The end of the leader's log when this node joined; 0 for a founder. Earlier configurations may lack the node. */
  readonly joinedAt: number;
}

/**
 * Passes the events of a Raft node on, and logs once that this node was removed from its cluster and what an operator can do. A removal
 * that is not committed yet may still be undone, so it is not reported.
 */
export function withRemovalNotice(events: RaftNodeEvents, options: RemovalNoticeOptions): RaftNodeEvents {
  const { log, address, joinedAt } = options;
  const id = address.id as NodeId;
  let wasMember = true;
  const agreed = ({ index, configuration }: Membership): void => {
    if (index < joinedAt) return;
    const isNews = wasMember && !isMember(configuration, id);
    wasMember = isMember(configuration, id);
    if (!isNews) return;
    log.warn(
      { code: 'REMOVED' },
      `${id} was removed from the cluster: stop its process, or add it again with ${addCommand(address)}`,
    );
  };
  agreed(options.mark);
  return {
    onCommitted: (entries) => {
      for (const { data, index, kind } of entries)
        if (kind === 'configuration') agreed({ index, configuration: decodeConfiguration(data) });
      events.onCommitted(entries);
    },
    onRestart: (mark) => {
      agreed(mark);
      events.onRestart(mark);
    },
    onStatus: (status) => events.onStatus(status),
  };
}
