import { TriangleAlert } from 'lucide-react';
import { useEffect, useState, type ReactNode } from 'react';
import { connect } from '#server/client/client.ts';
import { connection, useConnection, useEndpoints } from '../connection/page-client.ts';
import { currentToken } from '../connection/token.ts';
import { NodeViewDocument } from '../generated/later/graphql.ts';
import { countOf, formatDuration } from '../parts/format.ts';
import { showToast } from '../parts/toasts.ts';
import { useNow } from '../parts/time.tsx';
import { useChooseNode } from '../shell/connection-chip.tsx';
import { AGED_MS } from './cluster-health.tsx';
import { lastWellNode, useAnsweringNode, useTelemetry } from './telemetry/cluster-feed.ts';
import { healthOf, isCutOff, newestCommit } from './telemetry/cluster-reading.ts';
import type { ClusterState } from './telemetry/telemetry-store.ts';

const REASONS: Record<CutOff['reason'], string> = {
  unplugged: 'is unplugged',
  leaderless: 'has lost the leader',
  minority: 'does not reach a majority of the nodes',
};

/**
 * A notice on every page while it may show old data. While the connected node takes no part in the cluster, it has a button that switches to
 * another node. If that node was not unplugged, the page moves by itself.
 */
export function CutOffNotice(): ReactNode {
  const state = useConnection();
  return state.kind === 'live' ? <NodeNotice /> : <Offline lostAtMs={state.lostAtMs} />;
}

/** No node answers. The page tries them again and again, and a usual failover is over before this is shown. */
function Offline({ lostAtMs }: { readonly lostAtMs: number }): ReactNode {
  const ageMs = useNow(true, 1_000) - lostAtMs;
  if (ageMs < AGED_MS) return null;
  return (
    <div className="toast toast-warn">
      <TriangleAlert size={16} aria-hidden />
      <p>
        Not connected. You see old data, and changes wait.{' '}
        <span className="figure faint" aria-hidden>
          {formatDuration(ageMs)}
        </span>
      </p>
      <button type="button" className="button" onClick={() => connection.retryNow()}>
        Try now
      </button>
    </div>
  );
}

function NodeNotice(): ReactNode {
  const { cluster } = useTelemetry();
  const answeringId = useAnsweringNode();
  const endpoints = useEndpoints();
  const cutOff = cutOffOf(cluster, answeringId, (id) => endpoints.some(({ nodeId }) => nodeId === id));
  if (cutOff === null) return null;
  return cutOff.reason === 'unplugged' ? <Notice cutOff={cutOff} /> : <Lost key={cutOff.id} cutOff={cutOff} />;
}

/** Without the leader or the majority. An election soon ends that, so the notice waits until the other nodes were asked. */
function Lost({ cutOff }: { readonly cutOff: CutOff }): ReactNode {
  const instead = useOtherNode(cutOff.id);
  return instead === undefined ? null : <Notice cutOff={{ ...cutOff, instead }} />;
}

function Notice({ cutOff }: { readonly cutOff: CutOff }): ReactNode {
  const choose = useChooseNode();
  const { id, reason, behind, instead } = cutOff;
  return (
    <div className="toast toast-warn">
      <TriangleAlert size={16} aria-hidden />
      <p>
        You are connected to {id}, which {REASONS[reason]}. It may show old data.{' '}
        {/* Hidden from screen readers, which would read every change of it. */}
        <span className="figure faint" aria-hidden>
          {behind === 0n ? '' : `${countOf(Number(behind), 'entry', 'entries')} behind`}
        </span>
      </p>
      {instead === null ? null : (
        <button type="button" className="button" onClick={() => choose(instead)}>
          Switch to {instead}
        </button>
      )}
    </div>
  );
}

/** How often the other nodes are asked. The first time is late enough for a usual election to be over. */
const ASK_EVERY_MS = 3_000;

/** The id of a node that takes part in the cluster; null if none answers so. Undefined until the nodes were asked. */
type OtherNode = string | null | undefined;

/**
 * Looks for another node while the connected one, `id`, has lost the others, and moves the page there. The page stays if the reader has
 * chosen this node although it was cut off: they want to watch it.
 */
function useOtherNode(id: string): OtherNode {
  const [other, setOther] = useState<OtherNode>(undefined);
  useEffect(() => {
    const left = new AbortController();
    const look = async (): Promise<void> => {
      const found = await nodeWithLeader(id, AbortSignal.timeout(ASK_EVERY_MS));
      if (left.signal.aborted) return;
      const last = lastWellNode();
      setOther(found);
      if (found === null || (last !== null && last !== id)) return;
      connection.choose(found);
      const text = `${id} has lost the other nodes. You are connected to ${found} now.`;
      showToast({ tone: 'ok', text, note: '', retry: null });
    };
    const timer = setInterval(() => void look(), ASK_EVERY_MS);
    return () => {
      clearInterval(timer);
      left.abort();
    };
  }, [id]);
  return other;
}

/** The first node to answer that it follows a leader with a majority. */
async function nodeWithLeader(except: string, signal: AbortSignal): Promise<string | null> {
  const asked = connection.endpoints.map(async ({ nodeId, origin }) => {
    if (nodeId === null || nodeId === except) throw new Error('not another node');
    const node = connect([origin], { token: currentToken, patienceMs: 0 });
    const { cluster } = await node.query(NodeViewDocument, {}, signal);
    const own = cluster.nodes.find(({ id }) => id === nodeId);
    if (!cluster.hasQuorum || typeof own?.knownLeader !== 'string') throw new Error('it is cut off, too');
    return nodeId;
  });
  return Promise.any(asked).catch(() => null);
}

/** The page is connected to a node that takes no part in the cluster, and may show old data. */
interface CutOff {
  readonly id: string;
  /** `unplugged`: by its plug switch. `leaderless`: it has lost the leader. `minority`: it reaches too few nodes. */
  readonly reason: 'unplugged' | 'leaderless' | 'minority';
  /** Committed entries that this node does not have. */
  readonly behind: bigint;
  /** The id of a node to use instead; null if there is none, or if only the nodes themselves can tell. */
  readonly instead: string | null;
}

/** Null if the connected node takes part in the cluster. `isKnown`: whether the page has an address of this node. */
export function cutOffOf(
  cluster: ClusterState | null,
  answeringId: string | null,
  isKnown: (id: string) => boolean,
): CutOff | null {
  const own = cluster?.nodes.find(({ id }) => id === answeringId);
  if (cluster === null || own === undefined || !isCutOff(cluster, answeringId)) return null;
  const behind = newestCommit(cluster) - BigInt(own.appliedIndex);
  const common = { id: own.id, behind: behind > 0n ? behind : 0n };
  // What such a node reports about the others is old.
  if (own.plugged)
    return { ...common, reason: healthOf(cluster) === 'no-quorum' ? 'minority' : 'leaderless', instead: null };
  const others = cluster.nodes.filter(({ id, plugged, reachable }) => plugged && reachable && isKnown(id));
  // A node without a leader may be cut off, too.
  const instead = others.find(({ knownLeader }) => knownLeader !== null && knownLeader !== own.id) ?? others[0];
  return { ...common, reason: 'unplugged', instead: instead?.id ?? null };
}
