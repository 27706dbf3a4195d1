import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  readdirSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import * as is from '../collections/checks.ts';
import type { NodeId } from '../core/types.ts';
import { syncFolderNow } from '../storage/disk.ts';
import {
  isBootstrapState,
  isJoining,
  isMembers,
  sortedMembers,
  type BootstrapState,
  type Joining,
} from './bootstrap.ts';

/**
 * The owner of a data folder, stored in `identity.json`. It is written before any other file, and only by the node
 * itself.
 */
export interface Identity {
  readonly nodeId: NodeId;
  readonly state: BootstrapState;
  /** The initial members of the cluster, sorted. They are the voters of an empty log. */
  readonly members: readonly NodeId[];
  /**
   * Only for a node that joined after the bootstrap: the start of its log, and the least that it must assume about its
   * earlier votes.
   */
  readonly joined?: Joining;
}

export const identityErrorCodes = [
  'WRONG_NODE_ID',
  'WRONG_CLUSTER',
  'WRONG_MEMBERS',
  'IDENTITY_DAMAGED',
  'IDENTITY_TOO_NEW',
  'IDENTITY_MISSING',
  'LOG_MISSING',
] as const;

/** The folder cannot be used by this node. Nothing in it was changed. */
export class IdentityError extends Error {
  readonly code: (typeof identityErrorCodes)[number];

  constructor(code: IdentityError['code'], message: string) {
    super(message);
    this.name = 'IdentityError';
    this.code = code;
  }
}

const fileName = 'identity.json';
const formatVersion = 1;
/** For a node that joined later. A program that reads only format 1 would take it for an initial member. */
const joinedFormatVersion = 2;

export interface IdentityOptions {
  /** The folder of this node only. Created if it does not exist. */
  readonly folder: string;
  readonly nodeId: NodeId;
  /** The initial members in this node's settings. */
  readonly members: readonly NodeId[];
  /** The cluster that this node should belong to, if that is known in advance. */
  readonly clusterId: string | null;
  /** The folder of the log, inside `folder`. */
  readonly logFolder: string;
}

/**
 * Reads the owner of the folder. A folder without an owner becomes this node's, in state `empty`, before a log is
 * created in it. Throws `IdentityError` if the folder belongs to another node or cluster, or if only one of identity
 * and log exists: a node that lost its log must not vote as if it had one.
 */
export function openIdentity(options: IdentityOptions): Identity {
  const { folder, nodeId } = options;
  const path = join(folder, fileName);
  const members = sortedMembers(options.members);
  const hasLog = existsSync(options.logFolder) && readdirSync(options.logFolder).length > 0;
  if (!existsSync(path)) {
    if (hasLog) {
      throw new IdentityError(
        'IDENTITY_MISSING',
        `${folder} contains a log but no ${fileName}, so its owner is unknown`,
      );
    }
    const identity: Identity = { nodeId, state: { kind: 'empty' }, members };
    writeIdentity(folder, identity);
    return identity;
  }
  const identity = parseIdentity(path, readFileSync(path, 'utf8'));
  checkOwner(options, identity);
  if (identity.state.kind === 'founded' && !hasLog) {
    throw new IdentityError(
      'LOG_MISSING',
      `${folder} belongs to ${nodeId}, but its log ${options.logFolder} is gone: a node that forgot its votes must not vote`,
    );
  }
  return identity.state.kind === 'empty' ? { ...identity, members } : identity;
}

/** The cluster to which a folder belongs, with its initial members. Null if it belongs to none, or if `openIdentity` will refuse its file. */
export function clusterIn(folder: string): { readonly id: string; readonly members: readonly NodeId[] } | null {
  const path = join(folder, fileName);
  try {
    const { members, state } = parseIdentity(path, readFileSync(path, 'utf8'));
    return state.kind === 'founded' ? { id: state.clusterId, members } : null;
  } catch {
    return null;
  }
}

/** The file is durable when this returns. After a crash, either the old file or the new one is there. */
export function writeIdentity(folder: string, identity: Identity): void {
  mkdirSync(folder, { recursive: true });
  const path = join(folder, fileName);
  const { nodeId, state, members, joined } = identity;
  const version = joined === undefined ? formatVersion : joinedFormatVersion;
  const fields = { formatVersion: version, nodeId, state, members: sortedMembers(members), joined };
  const content = JSON.stringify(fields, null, 2);
  const file = openSync(`${path}.new`, 'w', 0o600);
  try {
    // `writeFileSync` writes everything or throws. A single `write` may be incomplete on a disk that is nearly full.
    writeFileSync(file, `${content}\n`);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renameSync(`${path}.new`, path);
  syncFolderNow(folder);
}

function parseIdentity(path: string, text: string): Identity {
  const damaged = (why: string): IdentityError =>
    new IdentityError('IDENTITY_DAMAGED', `${path} cannot be read: ${why}`);
  const fields = is.parsed(is.record, () => text);
  if (fields === null) throw damaged('it is not a JSON object');
  const { formatVersion, members, nodeId, state, joined: stored } = fields;
  if (typeof formatVersion !== 'number') throw damaged('it has no format version');
  if (formatVersion > joinedFormatVersion) {
    throw new IdentityError(
      'IDENTITY_TOO_NEW',
      `${path} has format ${formatVersion}, this version of Instaface reads up to ${joinedFormatVersion}`,
    );
  }
  if (typeof nodeId !== 'string' || !isBootstrapState(state) || !isMembers(members)) {
    throw damaged('node id, state or members are missing');
  }
  const identity = { nodeId: nodeId as NodeId, state, members };
  if (stored === undefined) return identity;
  // For stored data of 0.1.0: `lastIndex` may be missing. Then the node must at least reach an entry of the leader's term.
  const joined = { lastIndex: 0, ...stored };
  if (!isJoining(joined)) throw damaged('the field `joined` is invalid');
  return { ...identity, joined };
}

function checkOwner(options: IdentityOptions, identity: Identity): void {
  const { folder, nodeId } = options;
  if (identity.nodeId !== nodeId) {
    throw new IdentityError('WRONG_NODE_ID', `${folder} belongs to node ${identity.nodeId}, but this is ${nodeId}`);
  }
  if (identity.state.kind === 'empty') return;
  if (options.clusterId !== null && identity.state.clusterId !== options.clusterId) {
    throw new IdentityError(
      'WRONG_CLUSTER',
      `${folder} belongs to cluster ${identity.state.clusterId}, but this node is configured for ${options.clusterId}`,
    );
  }
  // After the bootstrap, membership is in the log, and the command line only provides addresses.
  const started = sortedMembers(options.members).join(', ');
  const prepared = sortedMembers(identity.members).join(', ');
  if (identity.state.kind === 'prepared' && started !== prepared) {
    throw new IdentityError(
      'WRONG_MEMBERS',
      `${folder} was prepared for a cluster of ${prepared}, but this node was started with ${started}. ` +
        'Nothing is stored in it yet: start with the earlier members, or empty the folders of all of them',
    );
  }
}
