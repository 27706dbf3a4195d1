import { CircleCheck, TriangleAlert } from 'lucide-react';
import type { ReactNode } from 'react';
import { useConnection } from '../connection/page-client.ts';
import { useNow } from '../parts/time.tsx';
import { countOf, formatDuration, wordFor } from '../parts/format.ts';
import { useTelemetry } from './telemetry/cluster-feed.ts';
import { healthOf, newestCommit, quorumOf, statusOf, type Health } from './telemetry/cluster-reading.ts';
import { readLinks } from './telemetry/link-reading.ts';
import { viewsOf, type ClusterState, type NodeState, type Telemetry } from './telemetry/telemetry-store.ts';

/** After this time without a connection the page says that its data is old. */
export const AGED_MS = 2_000;

/**
 * How the cluster is, in a sentence. Only the most urgent notice is shown, in a space of constant height, so that the switches
 * below do not move while the cluster changes. The others float over the page when the reader opens them.
 */
export function ClusterHealth(): ReactNode {
  const { list, isAged } = useNotices();
  const [first, ...others] = list;
  return (
    <div className={isAged ? 'health health-aged' : 'health'} role="status">
      {first === undefined ? null : <NoticeLine notice={first} />}
      {others.length === 0 ? null : (
        <details className="health-more">
          <summary className="button">{others.length} more</summary>
          <div>
            {others.map((notice) => (
              <NoticeLine key={notice.title} notice={notice} />
            ))}
          </div>
        </details>
      )}
    </div>
  );
}

function useNotices() {
  const telemetry = useTelemetry();
  const { cluster, differingSinceMs, databaseAwaySinceMs } = telemetry;
  const connection = useConnection();
  const isLive = connection.kind === 'live';
  const nowMs = useNow(!isLive || differingSinceMs !== null || databaseAwaySinceMs !== null);
  const ageMs = isLive ? 0 : nowMs - connection.lostAtMs;
  const text = `No node answers. This is the cluster as it was ${formatDuration(ageMs)} ago.`;
  const lost: Notice = { tone: 'bad', title: 'Not connected', text };
  /** The connection was lost, and the data is old. */
  const isAged = cluster !== null && ageMs > AGED_MS;
  return { list: isAged ? [lost] : noticesOf(telemetry, nowMs), isAged };
}

function NoticeLine({ notice: { tone, title, text } }: { readonly notice: Notice }): ReactNode {
  const Icon = tone === 'calm' ? CircleCheck : TriangleAlert;
  return (
    <div className={`notice notice-${tone}`}>
      <Icon size={20} aria-hidden />
      <p className="notice-title">{title}</p>
      <p>{text}</p>
    </div>
  );
}

interface Notice {
  readonly tone: 'calm' | 'warn' | 'bad';
  /** A few words, which fit into one line of a phone. */
  readonly title: string;
  readonly text: string;
}

/** The notices about the cluster, most urgent first; a single one that tells who leads if changes are accepted. */
export function noticesOf(telemetry: Telemetry, nowMs: number): readonly Notice[] {
  const { cluster } = telemetry;
  if (cluster === null) return [];
  const notices: Notice[] = [];
  const health = healthOf(cluster);
  if (health !== 'well') notices.push(HEALTH_NOTICES[health](cluster));
  const repairText = `It has lost entries, and cannot vote until ${cluster.leader?.id ?? 'a leader'} has sent them again.`;
  for (const node of cluster.nodes) {
    if (node.repairing && node.plugged && node.reachable)
      notices.push({ tone: 'warn', title: `${node.id} is repairing its log`, text: repairText });
  }
  notices.push(...cutNotices(telemetry, cluster));
  const disagreement = disagreementOf(cluster) ?? differenceOf(telemetry, cluster, nowMs);
  if (disagreement !== null) notices.push(disagreement);
  const { databaseAwaySinceMs } = telemetry;
  const isDatabaseAway = databaseAwaySinceMs !== null && nowMs - databaseAwaySinceMs >= DATABASE_AWAY_MS;
  if (isDatabaseAway && health === 'well') notices.push(DATABASE_AWAY);
  return notices.length === 0 ? [usualNotice(cluster)] : notices;
}

function usualNotice(cluster: ClusterState): Notice {
  const { nodes, leader } = cluster;
  const others = nodes.filter(({ id }) => id !== leader?.id);
  // A node that has just come back is reachable before it follows.
  const away = others.filter((node) => statusOf(node, cluster) !== 'follower' || node.knownLeader !== leader?.id);
  const name = leader?.id ?? 'No node';
  if (nodes.length === 1)
    return { tone: 'calm', title: 'All is well', text: `${name} is the leader and the only node.` };
  const text = `${name} is the leader; ${others.length - away.length} of ${countOf(others.length, 'follower', 'followers')} connected. ${whatMayFail(cluster, away)}`;
  if (away.length === 0) return { tone: 'calm', title: 'All is well', text };
  const without = away.length === 1 ? away[0]?.id : countOf(away.length, 'node', 'nodes');
  return { tone: 'warn', title: `Still working without ${without}`, text };
}

/** How many more nodes may fail before changes stop. */
function whatMayFail(cluster: ClusterState, away: readonly NodeState[]): string {
  const { voters, needed } = quorumOf(cluster);
  const spare = voters - away.filter(({ voter }) => voter).length - needed;
  const isOneAway = away.length > 0;
  if (spare <= 0) return `Changes stop if ${isOneAway ? 'another' : 'a'} node fails.`;
  return `${spare === 1 ? 'One' : spare} ${isOneAway ? 'more ' : ''}${wordFor(spare, 'node', 'nodes')} may fail.`;
}

/** A new leader first has to connect to the database. Only an outage that lasts longer is reported. */
const DATABASE_AWAY_MS = 3_000;
const DATABASE_AWAY: Notice = {
  tone: 'warn',
  title: 'The database is unavailable',
  text: 'Data in memory is served, and changes are kept in the log.',
};

const HEALTH_NOTICES: Record<Exclude<Health, 'well'>, (cluster: ClusterState) => Notice> = {
  'no-quorum': (cluster) => {
    const { connected, voters, needed } = quorumOf(cluster);
    const text = `${connected} of ${countOf(voters, 'voter', 'voters')} ${wordFor(connected, 'is', 'are')} connected, ${countOf(needed, 'is', 'are')} needed. Data may be old; changes are refused.`;
    return { tone: 'bad', title: 'No majority', text };
  },
  'no-leader': (cluster) => ({ tone: 'warn', title: 'No leader', text: leaderlessText(cluster) }),
  'leader-alone': (cluster) => ({
    tone: 'warn',
    title: 'Changes wait',
    text: `${cluster.leader?.id ?? 'The leader'} is the leader, but has no majority yet.`,
  }),
};

function behind(own: NodeState, cluster: ClusterState): string {
  const entries = newestCommit(cluster) - BigInt(own.appliedIndex);
  if (entries <= 0n) return '';
  return `, ${entries} ${entries === 1n ? 'entry' : 'entries'} behind`;
}

/** One direction between the leader and a node is cut although both are reachable. That is enough to leave the node behind. */
function cutNotices(telemetry: Telemetry, cluster: ClusterState): readonly Notice[] {
  const leaderId = cluster.leader?.id;
  return [...readLinks(telemetry).values()].flatMap(({ from, to, state }) => {
    const node = cluster.nodes.find(({ id }) => id === (from === leaderId ? to : from));
    if (state !== 'cut' || node === undefined || (from !== leaderId && to !== leaderId)) return [];
    const what = from === leaderId ? 'does not receive from' : 'cannot reply to';
    const text = `${node.id} ${what} the leader${behind(node, cluster)}.`;
    return [{ tone: 'warn', title: `${from} → ${to} is disconnected`, text }];
  });
}

function leaderlessText(cluster: ClusterState): string {
  const candidates = cluster.nodes.filter(
    (node) => node.plugged && (node.role === 'CANDIDATE' || node.role === 'PRE_CANDIDATE'),
  );
  if (candidates.length === 0) return 'Changes wait until one is elected.';
  const names = candidates.map((node) => node.id).join(' and ');
  return `${names} ${wordFor(candidates.length, 'asks', 'ask')} for votes.`;
}

/** A notice if two or more nodes report themselves as leader. */
function disagreementOf(cluster: ClusterState): Notice | null {
  const claims = cluster.nodes
    .filter((node) => node.role === 'LEADER' && node.reachable)
    .toSorted((a, b) => a.term - b.term);
  const old = claims[0];
  const newest = claims.at(-1);
  if (old === undefined || newest === undefined || old === newest) return null;
  const reason = old.plugged ? 'has an older term' : 'cannot reach a quorum';
  const text = `${old.id} (T${old.term}) and ${newest.id} (T${newest.term}) both claim leadership; ${old.id} ${reason}.`;
  return { tone: 'warn', title: 'Two leaders', text };
}

/** Nodes learn of a new leader one after the other, within some heartbeats. Only a disagreement that lasts longer is reported. */
const DIFFERING_MS = 1_000;

function differenceOf({ differingSinceMs }: Telemetry, cluster: ClusterState, nowMs: number): Notice | null {
  if (differingSinceMs === null || nowMs - differingSinceMs < DIFFERING_MS) return null;
  const views = [...viewsOf(cluster)].toSorted(([, a], [, b]) => b.length - a.length);
  const summary = views.map(([leader, ids]) => `${ids.join(', ')}: ${leader}`).join('; ');
  return { tone: 'warn', title: 'The nodes disagree about the leader', text: `${summary}.` };
}
