import { TriangleAlert } from 'lucide-react';
import { useEffect, useEffectEvent, useState, type ReactNode } from 'react';
import { connect } from '#server/client/client.ts';
import { connection, useConnection } from '../connection/page-client.ts';
import { currentToken } from '../connection/token.ts';
import { NodeViewDocument } from '../generated/later/graphql.ts';
import { countOf, formatDuration } from '../parts/format.ts';
import { dismissToast, showToast } from '../parts/toasts.ts';
import { useNow } from '../parts/time.tsx';
import { useChooseNode } from '../shell/connection-chip.tsx';
import { AGED_MS } from './cluster-health.tsx';
import { lastWell, useAnsweringNode, useTelemetry } from './telemetry/cluster-feed.ts';
import { healthOf, isCutOff, newestCommit } from './telemetry/cluster-reading.ts';
import type { ClusterState } from './telemetry/telemetry-store.ts';

const REASONS: Record<CutOff['reason'], string> = {
  unplugged: 'is unplugged',
  leaderless: 'has lost the leader',
  minority: 'does not reach a majority of the nodes',
};

/**
 * A notice on every page while it may show old data. If the connected node takes no part in the cluster, the page moves to
 * another one, unless the reader has chosen to stay.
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
  const cutOff = cutOffOf(cluster, answeringId);
  return cutOff === null ? null : <Notice key={cutOff.id} cutOff={cutOff} />;
}

/** An election or a move to another node soon ends this state, so the notice waits until the other nodes were asked. */
function Notice({ cutOff: { id, reason, behind } }: { readonly cutOff: CutOff }): ReactNode {
  const choose = useChooseNode();
  const instead = useOtherNode(id, reason === 'unplugged');
  if (instead === undefined) return null;
  return (
    <div className="toast toast-warn">
      <TriangleAlert size={16} aria-hidden />
      <p>
        You are connected to {id}, which {REASONS[reason]}. It may show old data.{' '}
        {/* Hidden from screen readers, which would read every change of it. */}
        <span className="figure faint" aria-hidden>
          {behind === 0n ? '' : `${countOf(behind, 'entry', 'entries')} behind`}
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
/** An unplugged node does not come back by itself. */
const UNPLUGGED_ASK_EVERY_MS = 1_000;

/** The toast that tells of the last move. It is wrong once the page is at a node that is cut off again. */
let movedToast = 0;

/** The id of a node that takes part in the cluster; null if none answers so. Undefined until the nodes were asked. */
type OtherNode = string | null | undefined;

/**
 * Looks for another node while the connected one, `id`, has lost the others, and moves the page there. The page stays if the reader has
 * chosen this node although it was cut off: they want to watch it.
 */
function useOtherNode(id: string, isUnplugged: boolean): OtherNode {
  const [other, setOther] = useState<OtherNode>(undefined);
  const choose = useChooseNode();
  const onAsked = useEffectEvent((found: string | null) => {
    const last = lastWell.id;
    const isChosen = last === null ? new URLSearchParams(location.search).get('via') === id : last !== id;
    if (found === null || isChosen || lastWell.isNow) return setOther(found);
    lastWell.id = found;
    connection.choose(found);
    const text = `${id} ${isUnplugged ? 'is unplugged' : 'has lost the other nodes'}. You are connected to ${found} now.`;
    movedToast = showToast({
      tone: 'ok',
      text,
      note: '',
      retry: null,
      undo: () => choose(id),
      undoLabel: `Stay with ${id}`,
    });
  });
  useEffect(() => {
    dismissToast(movedToast);
    const left = new AbortController();
    const look = async (): Promise<void> => {
      const found = await nodeWithLeader(id, AbortSignal.timeout(ASK_EVERY_MS));
      if (!left.signal.aborted) onAsked(found);
    };
    const timer = setInterval(() => void look(), isUnplugged ? UNPLUGGED_ASK_EVERY_MS : ASK_EVERY_MS);
    return () => {
      clearInterval(timer);
      left.abort();
    };
  }, [id, isUnplugged]);
  return other;
}

/** The first node to answer that it follows a leader with a majority. */
async function nodeWithLeader(except: string, signal: AbortSignal): Promise<string | null> {
  const asked = connection.endpoints.map(async ({ nodeId, origin }) => {
    if (nodeId === null || nodeId === except) throw new Error('not another node');
    const node = connect([origin], { token: currentToken, patienceMs: 0 });
    const { cluster } = await node.query(NodeViewDocument, {}, signal);
    const own = cluster.nodes.find(({ id }) => id === nodeId);
    if (!cluster.hasQuorum || !own?.plugged || own.knownLeader === null || own.knownLeader === except)
      throw new Error('it is cut off, too');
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
}

/** Null if the connected node takes part in the cluster. */
export function cutOffOf(cluster: ClusterState | null, answeringId: string | null): CutOff | null {
  const own = cluster?.nodes.find(({ id }) => id === answeringId);
  if (cluster === null || own === undefined || !isCutOff(cluster, answeringId)) return null;
  const behind = newestCommit(cluster) - BigInt(own.appliedIndex);
  const lost = healthOf(cluster) === 'no-quorum' ? 'minority' : 'leaderless';
  return { id: own.id, behind: behind > 0n ? behind : 0n, reason: own.plugged ? lost : 'unplugged' };
}
