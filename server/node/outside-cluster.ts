import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Log } from '#server/observability/logger.ts';
import { readBootstrapResponse, type BootstrapResponse } from '#consensus/driver/bootstrap.ts';
import type { MemberAddress, NodeId, Configuration } from '#consensus/core/types.ts';
import type { LinkState } from '#consensus/transport/links.ts';
import type { NodeHealth } from '#server/cluster/node-service.ts';
import { decodeConfiguration, isMember } from '#consensus/core/state/configuration.ts';
import type { RaftNodeEvents } from '#consensus/driver/raft-node.ts';
import { writeAddress } from '#server/config/address.ts';
import type { Config } from '#server/config/config.ts';

/** Errors after which a node may have forgotten its votes. Every other failure to start is a mistake of the operator. */
const forgetfulCodes: ReadonlySet<string> = new Set(['LOG_DAMAGED', 'LOG_MISSING', 'IDENTITY_DAMAGED']);

export interface Quarantine {
  readonly code: string;
  /** The cause and the remedy, for the operator. */
  readonly reason: string;
}

export interface QuarantineOptions<Node> extends NodePlace {
  /** Starts from scratch at each call, and closes everything that it opened if it rejects. */
  readonly build: () => Promise<Node>;
  /** The node's folder, with its identity and its log. */
  readonly folder: string;
  readonly log: Log;
  /** Ends the wait; the promise then rejects. */
  readonly signal: AbortSignal;
  /** Null: the quarantine is over. */
  readonly onQuarantine: (quarantine: Quarantine | null) => void;
  /** The time between two checks of the folder. */
  readonly pollMs?: number;
}

/**
 * Builds a node. A node that may have forgotten its votes is quarantined instead: it opens no link, so that it can neither vote nor be
 * counted, and it reports why it waits. Once an operator has emptied its folder, it starts like a node that lost its disk, which waits to
 * be added (`bootstrap.ts`). If it exited instead, a supervisor would restart it for ever, and its port would not answer.
 */
export async function buildOutsideQuarantine<Node>(options: QuarantineOptions<Node>): Promise<Node> {
  const { build, log, onQuarantine } = options;
  for (;;) {
    try {
      return await build();
    } catch (error) {
      const code = codeOf(error);
      if (!(error instanceof Error) || code === null) throw error;
      const quarantine = { code, reason: describe(error.message, options) };
      onQuarantine(quarantine);
      log.error({ code, err: error }, quarantine.reason);
    }
    await untilEmptied(options);
    onQuarantine(null);
    log.info({}, 'the folder is empty: this node starts again');
  }
}

function codeOf(error: unknown): string | null {
  if (!(error instanceof Error) || !('code' in error) || typeof error.code !== 'string') return null;
  return forgetfulCodes.has(error.code) ? error.code : null;
}

function describe(what: string, options: QuarantineOptions<unknown>): string {
  const { folder, id } = options;
  return (
    `${what}. This node may have forgotten its vote, so it does not take part. Replace it: "instaface remove ${id}", empty ${folder}, ` +
    `${addCommand(options)}; its process goes on by itself`
  );
}

/** Waits until two checks in a row find the folder empty, so that the node does not start while an operator still removes files. */
async function untilEmptied({ folder, signal, pollMs = 500 }: QuarantineOptions<unknown>): Promise<void> {
  for (let looks = 0; looks < 2; looks = isEmpty(folder) ? looks + 1 : 0) await pause(pollMs, undefined, { signal });
}

function isEmpty(folder: string): boolean {
  const log = join(folder, 'log');
  return !existsSync(join(folder, 'identity.json')) && (!existsSync(log) || readdirSync(log).length === 0);
}

interface SeekLeaderOptions {
  readonly place: NodePlace;
  readonly health: () => Pick<NodeHealth, 'leader' | 'members' | 'node' | 'reasons'>;
  readonly links: () => readonly Pick<LinkState, 'to' | 'open' | 'failure'>[];
  /** Sends a node the question of founding nodes, which is answered with the addresses of all nodes. Rejects if it does not answer. */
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
  const { ask, everyMs = 2_000, health, links, log, looksMax = 15, onAddresses, place } = options;
  let looks = 0;
  /** The nodes that did not answer the last question. */
  const silent = new Set<NodeId>();
  const look = (): void => {
    const { leader, members, node, reasons } = health();
    looks = leader === null ? looks + 1 : 0;
    if (leader !== null) return;
    // A removed node needs no leader.
    if (looks === looksMax && members.includes(node)) report(reasons);
    for (const { to } of links()) {
      silent.delete(to);
      void ask(to).then(tell, () => silent.add(to));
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
        : `${unanswered.join(', ')} can be reached, but cannot reach this node at ${place.peerUrl}. If its address has changed, ` +
          `run "instaface remove ${place.id}", then ${addCommand(place)}. If they have no leader either, correct INSTAFACE_PEERS there`;
    log.warn(fields, `this node has known no leader for a while: ${cause}`);
  };
  const tell = (answer: unknown): void => {
    const addresses: readonly MemberAddress[] | undefined = readBootstrapResponse(answer)?.addresses;
    if (addresses !== undefined) onAddresses(addresses);
  };
  const timer = setInterval(look, everyMs);
  return () => clearInterval(timer);
}

interface RemovalNoticeOptions {
  readonly place: NodePlace;
  readonly log: Pick<Log, 'warn'>;
  /** The configuration with which the log begins. It is committed. */
  readonly configuration: Configuration;
}

/**
 * Passes the events of a Raft node on, and logs once that this node was removed from its cluster and what an operator can do. A removal
 * that is not committed yet may still be undone, so it is not reported.
 */
export function withRemovalNotice(events: RaftNodeEvents, options: RemovalNoticeOptions): RaftNodeEvents {
  const { log, place } = options;
  const id = place.id as NodeId;
  let wasMember = true;
  const agreed = (configuration: Configuration): void => {
    const isNews = wasMember && !isMember(configuration, id);
    wasMember = isMember(configuration, id);
    if (!isNews) return;
    log.warn(
      { code: 'REMOVED' },
      `${id} was removed from the cluster: stop its process, or add it again with ${addCommand(place)}`,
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

/** A node, and the addresses at which other nodes and clients reach it. */
interface NodePlace {
  readonly id: string;
  readonly peerUrl: string;
  readonly publicUrl: string;
}

/** The command with which an operator adds the node to its cluster, for messages. */
function addCommand({ id, peerUrl, publicUrl }: NodePlace): string {
  return `"instaface add ${id} --peer-url ${peerUrl} --public-url ${publicUrl}"`;
}

export function placeOf({ nodeId, peerAddress, publicUrl }: Config): NodePlace {
  return { id: nodeId, peerUrl: writeAddress(peerAddress), publicUrl };
}
