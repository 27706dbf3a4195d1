import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { useConnection } from '../connection/page-client.ts';
import { useMedia } from '../parts/window.ts';
import { useNodeReadings } from './telemetry/cluster-feed.ts';

/** One mark for each node, the leader filled. Opens the cluster: beside the page, or on its own page where there is no space. */
export function ClusterLight({ children }: { readonly children?: ReactNode }): ReactNode {
  const readings = useNodeReadings();
  const isLive = useConnection().kind === 'live';
  const isWide = useMedia('(min-width: 1200px)');
  const names = children === undefined ? { 'aria-label': 'Show the cluster', title: 'Show the cluster' } : {};
  return (
    <Link
      to={isWide ? '.' : '/cluster'}
      search={isWide ? (before) => ({ ...before, monitor: 'ring' as const }) : {}}
      replace={isWide}
      resetScroll={!isWide}
      className={children === undefined ? 'chip' : 'button'}
      {...names}
    >
      <span className="light-nodes">
        {readings.map(({ node, status }) => (
          <span key={node.id} data-status={isLive ? status : 'unreachable'} />
        ))}
      </span>
      {children}
    </Link>
  );
}
