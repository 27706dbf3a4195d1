import type { CacheStats, Cluster, ClusterNode, Database } from '#schema/generated/server.ts';
import { styleText } from 'node:util';
import { asOfLeader, type ClusterIndexes } from '#server/client/as-of-leader.ts';
import type { BackupState } from '#server/cluster/node-service.ts';
import { describeBackup } from './backup-state.ts';
import { duration, textTable } from './text-table.ts';

type PlainFields =
  | 'id'
  | 'publicUrl'
  | 'voter'
  | 'term'
  | 'plugged'
  | 'repairing'
  | 'reachable'
  | 'uptimeSeconds'
  | 'version';

/** As JSON has it: with indexes and times as texts. */
interface NodeStatus extends Pick<ClusterNode, PlainFields> {
  readonly role: string;
  readonly lastIndex: string;
  readonly commitIndex: string;
  readonly appliedIndex: string;
  readonly lastHeardAt: string | null;
  readonly problems: readonly string[];
  readonly cache: Pick<CacheStats, 'hitRate' | 'entries'>;
}

export interface ClusterStatus
  extends Pick<Cluster, 'id' | 'term' | 'hasQuorum' | 'commits'>, ClusterIndexes<NodeStatus> {
  readonly database: Omit<Database, 'materializedIndex'> & { readonly materializedIndex: string };
  readonly backup?: BackupState | null | undefined;
}

export const statusQuery = `{ cluster { id term leader { id } hasQuorum commitIndex
  nodes { id publicUrl role voter term lastIndex commitIndex appliedIndex plugged repairing reachable lastHeardAt uptimeSeconds version
    problems cache { hitRate entries } }
  links { from to matchIndex }
  database { kind available materializedIndex behind } commits { mutationsPerSecond p50Ms p99Ms } } }`;

const titles = ['node', 'does', 'applied', 'cached', 'hits', 'up', 'version', 'address', ''];
const rightAligned: ReadonlySet<string> = new Set(['applied', 'cached', 'hits', 'up']);

/** Formats the status for people: problems stand out. `styleText` omits colours if the output is not a terminal. */
export function statusTable(reported: ClusterStatus, now: Date): string {
  const cluster = { ...reported, ...asOfLeader(reported) };
  const rows = cluster.nodes.map((node) => [...cellsOf(node, cluster), troubleOf(node, now)]);
  const [head = '', ...lines] = textTable([titles, ...rows], (column) => rightAligned.has(titles[column] ?? ''));
  return [
    ...headOf(cluster),
    '',
    styleText('dim', head),
    ...cluster.nodes.map((node, row) => {
      const line = lines[row] ?? '';
      if (troubleOf(node, now) !== '') return styleText('red', line);
      return node.id === cluster.leader?.id ? styleText('bold', line) : line;
    }),
    '',
    footOf(cluster),
    ...backupLines(cluster),
    ...problemsOf(cluster),
  ].join('\n');
}

function backupLines({ backup }: ClusterStatus): readonly string[] {
  if (backup === undefined) return [];
  const { message, advice } = describeBackup(backup);
  return [advice === null ? `last backup: ${message}` : styleText('red', `last backup: ${message}: ${advice}`)];
}

function problemsOf({ nodes }: ClusterStatus): readonly string[] {
  const found = new Map<string, string[]>();
  for (const { id, problems, reachable } of nodes)
    for (const text of reachable ? problems : []) found.set(text, [...(found.get(text) ?? []), id]);
  return [...found].map(([text, ids]) => styleText('red', `${ids.join(', ')}: ${text}`));
}

function headOf({ id, term, leader, hasQuorum, commits, nodes, commitIndex }: ClusterStatus): readonly string[] {
  const voters = nodes.filter(({ voter }) => voter).length;
  const learners = nodes.length - voters;
  const members = [counted(voters, 'voter'), ...(learners === 0 ? [] : [counted(learners, 'learner')])].join(', ');
  const standing = `${leader === null ? 'no leader' : `${leader.id} leads`} in term ${term}`;
  const isWell = leader !== null && hasQuorum;
  const pace =
    commits.p50Ms === null ? '' : `, half of them within ${ms(commits.p50Ms)}, 99 % within ${ms(commits.p99Ms ?? 0)}`;
  return [
    `cluster ${id}: ${members}`,
    styleText(isWell ? 'green' : 'red', `${standing}${hasQuorum ? '' : ', NO QUORUM: mutations are refused'}`) +
      `; ${grouped(Number(commitIndex))} entries, ${commits.mutationsPerSecond.toFixed(1)} mutations/s${pace}`,
  ];
}

function cellsOf(node: NodeStatus, { commitIndex }: ClusterStatus): readonly string[] {
  const behind = Number(commitIndex) - Number(node.appliedIndex);
  return [
    node.id,
    roles.get(node.role) ?? node.role.toLowerCase(),
    behind > behindMin ? `${grouped(behind)} behind` : grouped(Number(node.appliedIndex)),
    grouped(node.cache.entries),
    `${(node.cache.hitRate * 100).toFixed(1)} %`,
    duration(node.uptimeSeconds),
    node.version,
    node.publicUrl,
  ];
}

const roles: ReadonlyMap<string, string> = new Map([
  ['LEADER', 'leads'],
  ['FOLLOWER', 'follows'],
  ['LEARNER', 'learns'],
  ['CANDIDATE', 'asks for votes'],
  ['PRE_CANDIDATE', 'asks for votes'],
]);
/** Under load some entries are always on their way, so a smaller distance does not count as being behind. */
const behindMin = 256;

/** Empty if the node has no problem. */
function troubleOf({ reachable, lastHeardAt, plugged, repairing, role, voter }: NodeStatus, now: Date): string {
  if (!reachable) {
    const heard = lastHeardAt === null ? 'never heard' : `last message ${duration(secondsSince(lastHeardAt, now))} ago`;
    return `AWAY, ${heard}`;
  }
  if (!plugged) return 'UNPLUGGED';
  if (repairing) return 'repairing its log; cannot vote until done';
  return voter || role === 'LEARNER' ? '' : 'does not vote';
}

function footOf({ leader, database: { kind, available, materializedIndex, behind } }: ClusterStatus): string {
  const has = `written up to entry ${grouped(Number(materializedIndex))}${behind === 0 ? '' : `, ${grouped(behind)} to come`}`;
  // Only a leader checks the database. Without a leader its state is unknown, and the nodes are the first thing to look at.
  return available || leader === null ? `${kind}: ${has}` : styleText('red', `${kind}: UNAVAILABLE; ${has}`);
}

function secondsSince(time: string, now: Date): number {
  return Math.max(0, Math.round((now.getTime() - Date.parse(time)) / 1_000));
}

const counted = (count: number, what: string): string => `${count} ${what}${count === 1 ? '' : 's'}`;
const ms = (value: number): string => `${value.toFixed(1)} ms`;
const grouped = (value: number): string => value.toLocaleString('en-GB');
