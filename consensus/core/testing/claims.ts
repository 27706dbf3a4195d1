import { assert, impossible } from '../assert.ts';
import type { EntryId } from '../types.ts';
import type { TestNetwork, TestNode } from './network.ts';

/**
 * Claims about the state of a node in a transcript, such as `n1 leader term 2 vote n1 commit 3 log 1x2 2`. A claim
 * lists only the fields that matter for the scenario. `n1>n2` is what the leader n1 knows about n2.
 */
const roles: ReadonlySet<string> = new Set(['follower', 'pre-candidate', 'candidate', 'leader', 'learner', 'down']);

const nodeFields: Readonly<Record<string, (node: TestNode) => string>> = {
  role: (node) => (node.isUp ? node.status.role : 'down'),
  term: (node) => `${node.status.term}`,
  vote: (node) => node.status.votedFor ?? 'nobody',
  follows: (node) => node.status.leader ?? 'nobody',
  commit: (node) => `${node.status.commitIndex}`,
  log: (node) => logOf(node.status.firstIndex - 1, node.terms),
  /** The log that would be there after a crash. */
  disk: ({ disk }) =>
    logOf(
      disk.mark.index,
      disk.entries.map(({ term }) => term),
    ),
  diskTerm: ({ disk }) => `${disk.hardState.term}`,
  diskVote: ({ disk }) => disk.hardState.votedFor ?? 'nobody',
  /** The last entry that the log lost, in memory and on disk. */
  lost: ({ status }) => (status.lost === undefined ? 'nothing' : idText(status.lost)),
  diskLost: ({ disk }) => (disk.lost === null ? 'nothing' : idText(disk.lost)),
  applied: (node) => ranges(node.applied.map(({ index }) => index)),
  restarts: (node) => node.restarts.map(idText).join(' ') || 'none',
  voters: (node) => node.status.configuration.voters.join(' ') || 'nobody',
  learners: (node) => node.status.configuration.learners.join(' ') || 'nobody',
  reads: (node) => node.reads.map(({ request, index }) => `${request}:${index ?? 'refused'}`).join(' ') || 'none',
  transfer: (node) => node.status.transferringTo ?? 'nobody',
  ownTerm: (node) => (node.status.ownTermCommitted ? 'committed' : 'open'),
  quorum: (node) => (node.status.hasQuorum ? 'heard' : 'missing'),
};
const usualFields = ['role', 'term', 'vote', 'commit', 'log'];
const peerFields = ['state', 'match', 'next', 'active'];

/** A claim as written in the file, and as it would have to be written to be true. */
export interface Claim {
  readonly claimed: string;
  readonly actual: string;
}

export function readClaim(network: TestNetwork, words: readonly string[]): Claim {
  const [target = '', ...rest] = words;
  const claimed = parseFields(target, rest);
  const isAboutPeer = target.includes('>');
  const named = claimed.has('role') ? ['role', ...claimed.keys()] : [...claimed.keys()];
  const keys = claimed.size > 0 ? new Set(named) : isAboutPeer ? peerFields : usualFields;
  const values = [...keys].map((key) => {
    const value = isAboutPeer ? peerField(network, target, key) : nodeField(network.node(target), key);
    return key === 'role' ? value : `${key} ${value}`;
  });
  return { claimed: words.join(' '), actual: [target, ...values].join(' ') };
}

/** The fields that a claim names, in its order, with the role first. Empty if the fields are still to be filled in. */
function parseFields(target: string, words: readonly string[]): ReadonlyMap<string, string> {
  const known = target.includes('>') ? peerFields : Object.keys(nodeFields);
  const fields = new Map<string, string>();
  let key: string | null = null;
  for (const word of words) {
    if (roles.has(word) && fields.size === 0) fields.set('role', word);
    else if (known.includes(word)) fields.set((key = word), '');
    else if (word === '?' && key === null) return new Map();
    else if (key === null) impossible(`${word} is not a field of ${target}`);
    else fields.set(key, `${fields.get(key)} ${word}`.trim());
  }
  return fields;
}

function nodeField(node: TestNode, key: string): string {
  const read = nodeFields[key];
  assert(read !== undefined, `nodes have no field ${key}`);
  return read(node);
}

function peerField(network: TestNetwork, target: string, key: string): string {
  const [leader = '', id = ''] = target.split('>');
  const peer = network.node(leader).status.progress.find((progress) => progress.id === id);
  if (peer === undefined) return key === 'state' ? 'forgotten' : '-';
  const values: Readonly<Record<string, string>> = {
    state: peer.state,
    match: `${peer.matchIndex}`,
    next: `${peer.nextIndex}`,
    active: peer.active ? 'yes' : 'no',
  };
  return values[key] ?? impossible(`peers have no field ${key}`);
}

/**
 * The terms of a log, oldest first: `1x3 2` means three entries of term 1 and one of term 2; `10.. 1` means one entry
 * after entry 10.
 */
function logOf(markIndex: number, terms: readonly number[]): string {
  const runs: { readonly term: number; count: number }[] = [];
  for (const term of terms) {
    const last = runs.at(-1);
    if (last?.term === term) last.count++;
    else runs.push({ term, count: 1 });
  }
  const words = runs.map(({ term, count }) => (count === 1 ? `${term}` : `${term}x${count}`));
  if (markIndex > 0) words.unshift(`${markIndex}..`);
  return words.join(' ') || 'empty';
}

function idText({ index, term }: EntryId): string {
  return `${index}@${term}`;
}

/** The applied entries in the order in which they were applied, such as `1-4 6`. */
function ranges(indexes: readonly number[]): string {
  const runs: { readonly first: number; last: number }[] = [];
  for (const index of indexes) {
    const run = runs.at(-1);
    if (run !== undefined && index === run.last + 1) run.last = index;
    else runs.push({ first: index, last: index });
  }
  return runs.map(({ first, last }) => (first === last ? `${first}` : `${first}-${last}`)).join(' ') || 'nothing';
}
