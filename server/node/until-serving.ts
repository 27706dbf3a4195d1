/** What a starting node waits for before it accepts requests. Each wait has a bound: after it, the node serves what it has. */

import { setTimeout as pause } from 'node:timers/promises';
import type { DatabaseReport, NodeHealth } from '#server/cluster/node-service.ts';
import { isOnlyWarming } from '#server/cluster/telemetry/health.ts';
import type { GraphStore } from '#server/graph/store-port.ts';

const pollMs = 10;
/** The longest that a starting node waits while it catches up with a leader, and while it knows no leader. */
const timeouts = { catchUpMs: 30_000, leaderMs: 2_000 };
const databaseMsMax = 10_000;
const indexesMsMax = 60_000;

/**
 * Resolves when the node has caught up. While a node still replays its log, requests to it would wait, and clients that try node after node
 * would all end up there. So the node rejects them until it is ready. One that only an operator can make ready answers at once, so that the
 * operator can ask it. It does not wait for warm caches, since those of the gateway threads do not exist yet.
 */
export function untilCaughtUp(
  health: () => Pick<NodeHealth, 'ready' | 'leader' | 'code' | 'warming' | 'reasons'>,
  signal: AbortSignal,
  { catchUpMs, leaderMs } = timeouts,
): Promise<void> {
  return until(signal, (waitedMs) => {
    const now = health();
    const waitMsMax = now.leader === null ? leaderMs : catchUpMs;
    return now.ready || isOnlyWarming(now) || now.code !== undefined || waitedMs > waitMsMax;
  });
}

/**
 * Resolves when the leader can use its database, which takes longest when the tables have to be created. Mutations would wait for it too, but
 * no longer than their deadline.
 */
export function untilDatabaseAnswers(
  report: () => Pick<DatabaseReport, 'available' | 'trouble'>,
  signal: AbortSignal,
  timeoutMs = databaseMsMax,
): Promise<void> {
  return until(signal, (waitedMs) => {
    const { available, trouble = null } = report();
    return available || trouble !== null || waitedMs > timeoutMs;
  });
}

/** Resolves when the database has the indexes of a new release or schema. Until then, queries that need one fail. */
export function untilIndexesAreBuilt(
  store: Pick<GraphStore, 'isBuildingIndexes'>,
  signal: AbortSignal,
  timeoutMs = indexesMsMax,
): Promise<void> {
  return until(signal, (waitedMs) => store.isBuildingIndexes !== true || waitedMs > timeoutMs);
}

/** Resolves when the node has decided on its schema, or cannot for now. Only the size of the data bounds this wait. */
export function untilCompared(comparison: () => 'running' | 'stalled' | null, signal: AbortSignal): Promise<void> {
  return until(signal, () => comparison() !== 'running');
}

async function until(signal: AbortSignal, isOver: (waitedMs: number) => boolean): Promise<void> {
  const beganMs = performance.now();
  while (!signal.aborted && !isOver(performance.now() - beganMs)) await pause(pollMs);
}
