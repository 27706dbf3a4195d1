import type { Log } from '#server/observability/logger.ts';
import type { NodeId, Configuration } from '#consensus/core/types.ts';
import { decodeConfiguration, isMember } from '#consensus/core/state/configuration.ts';
import type { RaftNodeEvents } from '#consensus/driver/raft-node.ts';
import { addCommand, type NodeAddress } from './node-address.ts';

interface RemovalNoticeOptions {
  readonly address: NodeAddress;
  readonly log: Pick<Log, 'warn'>;
  /** The configuration with which the log begins. It is committed. */
  readonly configuration: Configuration;
}

/**
 * Passes the events of a Raft node on, and logs once that this node was removed from its cluster and what an operator can do. A removal
 * that is not committed yet may still be undone, so it is not reported.
 */
export function withRemovalNotice(events: RaftNodeEvents, options: RemovalNoticeOptions): RaftNodeEvents {
  const { log, address } = options;
  const id = address.id as NodeId;
  let wasMember = true;
  const agreed = (configuration: Configuration): void => {
    const isNews = wasMember && !isMember(configuration, id);
    wasMember = isMember(configuration, id);
    if (!isNews) return;
    log.warn(
      { code: 'REMOVED' },
      `${id} was removed from the cluster: stop its process, or add it again with ${addCommand(address)}`,
    );
  };
  agreed(options.configuration);
  return {
    onCommitted: (entries) => {
      for (const { data, kind } of entries) if (kind === 'configuration') agreed(decodeConfiguration(data));
      events.onCommitted(entries);
    },
    onRestart: (mark) => {
      agreed(mark.configuration);
      events.onRestart(mark);
    },
    onStatus: (status) => events.onStatus(status),
  };
}
