import { useId, useRef, type ReactNode } from 'react';
import { useNavigate } from '@tanstack/react-router';
import { useTelemetry } from '../cluster/telemetry/cluster-feed.ts';
import { wordOf, healthOf, newestCommit } from '../cluster/telemetry/cluster-reading.ts';
import { connection, useConnection, useEndpoints } from '../connection/page-client.ts';
import { currentToken, tokenNeed } from '../connection/token.ts';
import { useNow } from '../parts/time.tsx';
import { useObservable } from '../parts/observable.ts';
import type { ConnectionState } from '#server/client/client.ts';
import type { ClusterState } from '../cluster/telemetry/telemetry-store.ts';
import { formatCount, formatDuration, formatMs } from '../parts/format.ts';

/** Shows the connected node and the state of the connection, and opens a menu to choose another node. */
export function ConnectionChip(): ReactNode {
  const state = useConnection();
  const { cluster } = useTelemetry();
  const nowMs = useNow(state.kind === 'waiting');
  const words = describeConnection(state, cluster, nowMs);
  const menuId = useId();
  return (
    <div className="chip-slot">
      <button type="button" className="chip" title={words.details} popoverTarget={menuId}>
        <span className="unseen">Connection: </span>
        <span className={`dot dot-${words.tone}`} aria-hidden />
        <span className="chip-text">{words.text} </span>
        {words.tone === 'ok' ? null : <span className="figure faint chip-details">{words.details}</span>}
      </button>
      <NodeMenu id={menuId} />
    </div>
  );
}

/** The role or condition of a node. It warns readers before they switch to an unplugged one. */
function NodeWord({ id }: { readonly id: string | null }): ReactNode {
  const { cluster } = useTelemetry();
  const node = cluster?.nodes.find((one) => one.id === id);
  return cluster === null || node === undefined ? null : <span className="grows">{wordOf(node, cluster)}</span>;
}

function NodeMenu(props: { readonly id: string }): ReactNode {
  const endpoints = useEndpoints();
  const state = useConnection();
  const talkTo = useChooseNode();
  const needsToken = useObservable(tokenNeed) !== 'none' || currentToken() !== null;
  const menu = useRef<HTMLDivElement>(null);
  const choose = (nodeId: string): void => {
    menu.current?.hidePopover();
    talkTo(nodeId);
  };
  return (
    <div ref={menu} id={props.id} popover="auto" className="menu" role="group" aria-label="Node to talk to">
      {endpoints.map((endpoint) => (
        <button
          key={endpoint.origin}
          type="button"
          className="menu-item"
          disabled={endpoint.nodeId === null}
          aria-pressed={endpoint.origin === state.endpoint.origin}
          onClick={() => {
            if (endpoint.nodeId !== null) choose(endpoint.nodeId);
          }}
        >
          <span className="figure">{endpoint.nodeId ?? '–'}</span>
          <NodeWord id={endpoint.nodeId} />
          <span className="figure faint">{endpoint.origin.replace(/^https?:\/\//, '')}</span>
        </button>
      ))}
      {needsToken ? (
        <button
          type="button"
          className="menu-item"
          onClick={() => {
            menu.current?.hidePopover();
            tokenNeed.set('asked');
          }}
        >
          Token
        </button>
      ) : null}
      {state.kind === 'waiting' ? (
        <button type="button" className="menu-item" onClick={() => connection.retryNow()}>
          Try again now
        </button>
      ) : null}
    </div>
  );
}

interface ConnectionWords {
  readonly tone: 'ok' | 'warn' | 'bad';
  readonly text: string;
  /** Numbers after the text. They are separate because they change constantly. */
  readonly details: string;
}

/** The state of the page's connection in a few words: `live via n3 · 2 ms`. */
export function describeConnection(
  state: ConnectionState,
  cluster: ClusterState | null,
  nowMs: number,
): ConnectionWords {
  const name = state.endpoint.nodeId ?? new URL(state.endpoint.origin).host;
  switch (state.kind) {
    case 'idle':
    case 'connecting':
      return { tone: 'warn', text: `connecting to ${name}`, details: '' };
    case 'waiting':
      return {
        tone: 'bad',
        text: 'offline',
        details: `retrying in ${formatDuration(Math.max(state.retryAtMs - nowMs, 0))}`,
      };
    case 'live':
      return describeLive(name, state.roundTripMs, cluster);
  }
}

function describeLive(name: string, roundTripMs: number | null, cluster: ClusterState | null): ConnectionWords {
  const own = cluster?.nodes.find((node) => node.id === name);
  if (own !== undefined && cluster !== null && !own.plugged) {
    const behind = newestCommit(cluster) - BigInt(own.appliedIndex);
    return {
      tone: 'warn',
      text: `${name} is unplugged: data may be old`,
      details: behind > 0n ? `${formatCount(behind)} behind` : '',
    };
  }
  const health = cluster === null ? 'well' : healthOf(cluster);
  if (health === 'no-quorum') return { tone: 'bad', text: `${name} has no majority`, details: 'data may be old' };
  if (health !== 'well' || own?.knownLeader === null)
    return { tone: 'warn', text: `${name} has no leader yet`, details: '' };
  return { tone: 'ok', text: `live via ${name}`, details: roundTripMs === null ? '' : `${formatMs(roundTripMs)} ms` };
}

/** Connects to a node by name, and writes that name into the URL. */
export function useChooseNode(): (nodeId: string) => void {
  const navigate = useNavigate();
  return (nodeId) => {
    connection.choose(nodeId);
    void navigate({ to: '.', search: (before) => ({ ...before, via: nodeId }), replace: true, resetScroll: false });
  };
}
