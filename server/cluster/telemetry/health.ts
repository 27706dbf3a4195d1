import { isMember, membersOf } from '#consensus/core/state/configuration.ts';
import type { RaftStatus } from '#consensus/core/types.ts';
import type { LinkState } from '#consensus/transport/links.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { DiskState } from '../node-core.ts';
import type { DatabaseReport, NodeHealth } from '../node-service.ts';
import { nodeRoleOf } from '../raft-status.ts';

const foreignAuthority = 'its certificate is of an authority that is not in INSTAFACE_TLS_CA_FILE of this node';

/** Failures of links because of a certificate, by the codes of OpenSSL and Node.js. */
export const certificateMistakes: ReadonlyMap<string | null, string> = new Map([
  ['CERT_HAS_EXPIRED', 'its certificate, or that of its authority, has expired: renew it'],
  ['CERT_NOT_YET_VALID', 'its certificate is not valid yet: compare the clocks'],
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'its certificate does not name the address at which this node dials it'],
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', foreignAuthority],
  ['UNABLE_TO_GET_ISSUER_CERT', foreignAuthority],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', foreignAuthority],
  ['SELF_SIGNED_CERT_IN_CHAIN', foreignAuthority],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', foreignAuthority],
  ['CERT_SIGNATURE_FAILURE', foreignAuthority],
]);

/** Link failures that only an operator can fix, with their cause. A peer that is merely down comes back without help. */
const mistakes: ReadonlyMap<string | null, string> = new Map([
  ['WRONG_CLUSTER', 'the data folder of one of them belongs to another cluster'],
  ['WRONG_SECRET', 'they have different cluster secrets'],
  ['WRONG_TARGET', 'another node answers at its address'],
  [
    'ENDED',
    'it closes the connection: it refuses the certificate of this node, as its log says, or only one of them uses TLS',
  ],
  ...certificateMistakes,
]);

const fullDisk = 'the disk is full: free some space. Mutations are refused unless a majority of the nodes has space';

/** What is wrong with the database. `stops`: the node cannot serve before an operator acts. `delays`: it is not known yet whether it can. */
export interface DatabaseTrouble {
  readonly effect: 'degrades' | 'delays' | 'stops';
  readonly text: string;
}

/**
 * Assesses the leader's report about its database; `report` is null until it has arrived. A node that has been ready has values in memory, and
 * the log has space for mutations. So it goes on serving, unless the database holds another graph: the remedy then gives up what was written.
 * Before that, a node without values can only wait for a database that is away, and answers nothing beside one that refuses it.
 */
export function databaseTrouble(given: {
  readonly report: Pick<DatabaseReport, 'available' | 'state' | 'trouble'> | null;
  readonly leader: NodeId;
  /** Clients need no token, so they may see addresses and names. */
  readonly isOpen: boolean;
  readonly hasBeenReady: boolean;
}): DatabaseTrouble | null {
  const { hasBeenReady, isOpen, leader, report } = given;
  const { state, trouble = null } = report ?? {};
  if (trouble === null)
    return hasBeenReady || report?.available === true
      ? null
      : { effect: 'delays', text: `${leader} has not opened the database yet` };
  if (report?.available === true) {
    const lack =
      'the database user needs the rights CREATE and ALTER once, for tables of this version: until then, searches and sorted lists fail';
    return { effect: 'degrades', text: isOpen ? `${lack}: ${trouble}` : `${lack}; see the log of ${leader}` };
  }
  const stops = state === 'foreign' || (state === 'refused' && !hasBeenReady);
  // The text about a foreign database names only clusters and indexes.
  const why = isOpen || state === 'foreign' ? trouble : `see the log of ${leader} for the reason`;
  return { effect: stops ? 'stops' : 'degrades', text: `the database cannot be used: ${why}` };
}

export function healthOf(node: {
  readonly id: NodeId;
  readonly cluster: string;
  readonly status: RaftStatus;
  /** The last entry that its log held when it started. */
  readonly startedWith: LogIndex;
  /** What was committed a moment ago (`CommittedBefore`). A node that has not applied it gives outdated answers. */
  readonly committedBefore: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly materializedIndex: LogIndex;
  readonly isPlugged: boolean;
  readonly links: readonly LinkState[];
  readonly database: DatabaseTrouble | null;
  readonly disks: Pick<DiskState, 'isFull' | 'isLogWaiting'>;
  /** From the leader's last report. Its heartbeats tell no more than this node has acknowledged. */
  readonly leaderCommitIndex?: LogIndex | undefined;
  readonly isAdaptingData: boolean;
  readonly isComparingSchema: boolean;
  /** See `WarmWait.reason`. */
  readonly warming: string | null;
  /** Other problems that do not stop the node from serving, such as types that its schema lacks. */
  readonly warnings: readonly string[];
}): NodeHealth {
  const { database, id, cluster, status, appliedIndex, materializedIndex, isPlugged, links } = node;
  const { committedBefore, startedWith } = node;
  const { role, term, leader, commitIndex, lastIndex } = status;
  const reasons: string[] = [];
  if (!isPlugged) reasons.push('this node is unplugged');
  if (!isMember(status.configuration, id)) reasons.push('this node is not a member of the cluster, or was removed');
  if (leader === null) reasons.push('no leader is known', ...refusals(links));
  if (role === 'leader' && !status.ownTermCommitted) reasons.push('this node has just been elected');
  // A node that has just started knows its leader before it knows how much of the log is committed.
  if (committedBefore === 0 || appliedIndex < Math.max(committedBefore, Math.min(startedWith, lastIndex)))
    reasons.push(
      `catching up with the log: applied ${appliedIndex} of ${Math.max(committedBefore, lastIndex)} entries`,
    );
  if (node.isComparingSchema) reasons.push('the schema is being compared with the stored data');
  else if (node.isAdaptingData)
    reasons.push('stored keys or computed properties are being written for the changed schema');
  const degraded: string[] = [...node.warnings];
  // The node follows and answers like any other, so it stays ready for requests.
  if (status.lost !== undefined)
    degraded.push('its log has lost entries: this node does not vote until a leader has sent them again');
  if (node.disks.isFull) degraded.push(fullDisk);
  if (node.disks.isLogWaiting && role !== 'leader' && (node.leaderCommitIndex ?? 0) > lastIndex)
    reasons.push('the disk is full, so this node cannot follow the log');
  if (database !== null) (database.effect === 'degrades' ? degraded : reasons).push(database.text);
  if (node.warming !== null) reasons.push(node.warming);
  return {
    ready: reasons.length === 0,
    node: id,
    cluster,
    role: nodeRoleOf[role],
    term,
    leader,
    members: membersOf(status.configuration),
    commitIndex,
    appliedIndex,
    materializedIndex,
    reasons,
    ...(node.warming === null ? {} : { warming: true }),
    ...(database?.effect === 'stops' ? { code: 'DATABASE_REFUSED' } : {}),
    degraded,
  };
}

/** Whether the node would be ready if its caches were warm. */
export function isOnlyWarming({ reasons, warming }: Pick<NodeHealth, 'reasons' | 'warming'>): boolean {
  return warming === true && reasons.length === 1;
}

/** Describes the links that only an operator can fix. */
export function refusals(links: readonly LinkState[]): readonly string[] {
  return links.flatMap(({ to, failure }) => {
    const mistake = mistakes.get(failure);
    return mistake === undefined ? [] : [`no link to ${to}: ${failure}: ${mistake}`];
  });
}
