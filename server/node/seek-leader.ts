import type { Log } from '#server/observability/logger.ts';
import { readBootstrapResponse, type BootstrapResponse } from '#consensus/driver/bootstrap.ts';
import type { MemberAddress, NodeId } from '#consensus/core/types.ts';
import type { LinkState } from '#consensus/transport/links.ts';
import type { NodeHealth } from '#server/cluster/node-service.ts';
import { addCommand, type NodeAddress } from './node-address.ts';

interface SeekLeaderOptions {
  readonly address: NodeAddress;
  readonly health: () => Pick<NodeHealth, 'leader' | 'members' | 'node' | 'reasons'>;
  readonly links: () => readonly Pick<LinkState, 'to' | 'open' | 'failure'>[];
  /** Sends a node the bootstrap request, which is answered with the addresses of all nodes. Rejects if it does not answer. */
  readonly ask: (node: NodeId) => Promise<unknown>;
  readonly onAddresses: (addresses: NonNullable<BootstrapResponse['addresses']>) => void;
  readonly log: Pick<Log, 'warn'>;
  /** The time between two looks. */
  readonly everyMs?: number;
  /** A node that knows no leader for this many looks reports that. */
  readonly looksMax?: number;
}

/**
 * While a node knows no leader, it asks the nodes that it knows for the addresses of the others. It may know none that leads, and nobody
 * dials a node that was removed. After 30 s without a leader it logs why, once. Returns a function that ends this.
 */
export function seekLeader(options: SeekLeaderOptions): () => void {
  const { ask, everyMs = 2_000, health, links, log, looksMax = 15, onAddresses, address } = options;
  let looks = 0;
  /** The nodes that did not answer the last request. */
  const silent = new Set<NodeId>();
  const look = (): void => {
    const { leader, members, node, reasons } = health();
    looks = leader === null ? looks + 1 : 0;
    if (leader !== null) return;
    // A removed node needs no leader.
    if (looks === looksMax && members.includes(node)) report(reasons);
    for (const { to } of links()) {
      silent.delete(to);
      void ask(to).then(onAnswer, () => silent.add(to));
    }
  };
  const report = (reasons: readonly string[]): void => {
    const unreachable = links().flatMap(({ failure, open, to }) => (open ? [] : [`${to}: ${failure ?? 'closed'}`]));
    // Other nodes answer on a connection that they open themselves.
    const unanswered = links().flatMap(({ open, to }) => (open && silent.has(to) ? [to] : []));
    const fields = { code: 'NO_LEADER', reasons, unreachable, unanswered };
    const cause =
      unanswered.length === 0
        ? 'a majority of the members must run and reach each other'
        : `${unanswered.join(', ')} can be reached, but cannot reach this node at ${address.peerUrl}. If its address has changed, ` +
          `run "instaface remove ${address.id}", then ${addCommand(address)}. If they have no leader either, correct INSTAFACE_PEERS there`;
    log.warn(fields, `this node has known no leader for a while: ${cause}`);
  };
  const onAnswer = (answer: unknown): void => {
    const addresses: readonly MemberAddress[] | undefined = readBootstrapResponse(answer)?.addresses;
    if (addresses !== undefined) onAddresses(addresses);
  };
  const timer = setInterval(look, everyMs);
  return () => clearInterval(timer);
}
