// The page of the cluster, and its panel beside other pages.
import { Link } from '@tanstack/react-router';
import { PanelRightClose } from 'lucide-react';
import type { ReactNode } from 'react';
import { useConnection } from '../connection/page-client.ts';
import { EmptyPanel, ErrorPanel, Pending } from '../parts/states.tsx';
import { formatCount, formatDuration, formatRate } from '../parts/format.ts';
import { useNow } from '../parts/time.tsx';
import { ClusterHealth } from './cluster-health.tsx';
import { CommitCharts, keepSamples } from './commit-charts.tsx';
import { Members } from './members-dialog.tsx';
import { LOG_ENTRIES_MAX, NodeLogs } from './node-logs.tsx';
import { NodeRing } from './nodes/node-ring.tsx';
import { NodeTable } from './nodes/node-table.tsx';
import { UsageTable } from './nodes/usage-table.tsx';
import { useClusterDetails, type ClusterDetails } from './telemetry/cluster-details.ts';
import { useNodeReadings, useTelemetry } from './telemetry/cluster-feed.ts';
import { useEvents, type HappenedEvent } from './events.ts';
import { isElection, WhatHappened } from './what-happened.tsx';
import { quorumOf } from './telemetry/cluster-reading.ts';
import '../styles/cluster.css';
import '../styles/nodes.css';
import '../styles/charts.css';
import '../styles/ring.css';
import '../styles/members.css';
import '../styles/happened.css';
import '../styles/logs.css';

// Every page takes samples, and loads this chunk when it is idle.
addEventListener('pagehide', keepSamples);

/** `selected`: the id of the node whose details are shown. */
export function ClusterPage({ selected }: { readonly selected: string | null }): ReactNode {
  const readings = useNodeReadings();
  const { kind } = useConnection();
  const { happened, traffic } = useEvents();
  const { details, error } = useClusterDetails(LOG_ENTRIES_MAX);
  return (
    <div className="cluster">
      <h1 className="unseen">Cluster</h1>
      <ClusterHealth />
      {readings.length === 0 && kind === 'waiting' ? <EmptyPanel>No node answers. Retrying.</EmptyPanel> : null}
      {readings.length === 0 && kind !== 'waiting' ? <Pending rows={8} error={error} /> : null}
      {readings.length === 0 ? null : (
        <div className="cluster-body">
          <ClusterStats happened={happened} />
          <NodeRing readings={readings} selected={selected} traffic={traffic} isOnClusterPage />
          <NodeTable readings={readings} selected={selected} />
          <Takeover details={details} />
          <ErrorPanel error={error} />
          {details === null ? null : <NodeLogs details={details} />}
          <CommitCharts />
          {details === null ? null : <UsageTable readings={readings} details={details} />}
          <WhatHappened happened={happened} />
          <footer className="tools cluster-foot">
            <DatabaseLine />
            <Members readings={readings} />
          </footer>
        </div>
      )}
    </div>
  );
}

/** The last change of leader. It stands below the switches, so that they do not move. */
function Takeover({ details }: { readonly details: ClusterDetails | null }): ReactNode {
  if (!details?.leader?.takeover) return null;
  const { from, pauseMs } = details.leader.takeover;
  const pause = pauseMs < 1_000 ? `${Math.round(pauseMs)} ms` : formatDuration(pauseMs);
  return (
    <p className="takeover">
      {details.leader.id} took over from {from}: writes paused for about {pause}, and no confirmed change was lost.
    </p>
  );
}

const DATABASE_NAMES: Readonly<Record<string, string>> = { sqlite: 'SQLite', mysql: 'MySQL', mariadb: 'MariaDB' };

function DatabaseLine(): ReactNode {
  const database = useTelemetry().cluster?.database;
  if (database === undefined) return null;
  return (
    <p className="database figure faint">
      {DATABASE_NAMES[database.kind] ?? database.kind} {database.available ? 'online' : 'unavailable'} · saved up to #
      {database.materializedIndex} · {database.behind} behind
    </p>
  );
}

/** The cluster beside the graph, so that a reader can watch a failover while using the graph. */
export function ClusterPanel(): ReactNode {
  const readings = useNodeReadings();
  const { traffic } = useEvents();
  const { details, error } = useClusterDetails(0);
  return (
    <div className="cluster cluster-narrow">
      <div className="cluster-bar">
        <h2 className="unseen">Cluster</h2>
        <ClusterHealth />
        <Link
          to="."
          search={({ monitor: _monitor, ...rest }) => ({ ...rest, monitor: undefined })}
          className="icon-button"
          aria-label="Hide the cluster"
          title="Hide the cluster"
          replace
          resetScroll={false}
        >
          <PanelRightClose size={16} aria-hidden />
        </Link>
      </div>
      {readings.length === 0 ? (
        <Pending rows={8} error={error} />
      ) : (
        <div className="cluster-body">
          <ClusterStats />
          <NodeRing readings={readings} selected={null} traffic={traffic} isOnClusterPage={false} />
          <NodeTable readings={readings} />
          <Takeover details={details} />
        </div>
      )}
    </div>
  );
}

/** The main stats of the cluster. They tell when the leader was elected if `happened` still has that. */
export function ClusterStats({ happened = [] }: { readonly happened?: readonly HappenedEvent[] }): ReactNode {
  const { cluster, leaderlessSinceMs } = useTelemetry();
  // Without a leader the state may not change, so the displayed duration needs a timer.
  const nowMs = useNow(leaderlessSinceMs !== null);
  if (cluster === null) return null;
  const { connected, voters } = quorumOf(cluster);
  const electedAtMs = happened.find(({ event }) => isElection(event) && event.term === cluster.term)?.atMs;
  const none = leaderlessSinceMs === null ? '–' : `none, ${formatDuration(Math.max(nowMs - leaderlessSinceMs, 0))}`;
  return (
    <dl className="cluster-stats">
      <Item name="leader">{cluster.leader?.id ?? none}</Item>
      <Item name="voters">{`${connected} of ${voters}`}</Item>
      <Item name="writes/s">{formatRate(cluster.commits.mutationsPerSecond)}</Item>
      <Item name="commit">{formatCount(cluster.commitIndex)}</Item>
      <Item name="term">{cluster.term}</Item>
      {electedAtMs === undefined ? null : (
        <Item name="elected">
          <Ago atMs={electedAtMs} />
        </Item>
      )}
    </dl>
  );
}

/** The state of an idle cluster does not change, but this does. */
function Ago({ atMs }: { readonly atMs: number }): ReactNode {
  return `${formatDuration(Math.max(useNow(true, 1_000) - atMs, 0))} ago`;
}

function Item(props: { readonly name: string; readonly children: ReactNode }): ReactNode {
  return (
    <div data-figure={props.name}>
      <dt>{props.name}</dt>
      <dd>{props.children}</dd>
    </div>
  );
}
