import type { UsageReport } from '#server/cluster/node-service.ts';
import { measureDisk } from '#server/observability/disk-space.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import type { Metrics } from '#server/observability/metrics.ts';

type StatementKind = Parameters<Metrics['database']['error']>[0];

/** Wraps a store, and counts and times its calls. */
export function meteredStore(store: GraphStore, metrics: Metrics['database']): GraphStore {
  const timed = async <Value>(kind: StatementKind, call: () => Promise<Value>): Promise<Value> => {
    const started = performance.now();
    try {
      return await call();
    } catch (error) {
      metrics.error(kind);
      throw error;
    } finally {
      metrics.statement(kind, performance.now() - started);
    }
  };
  return {
    get kind() {
      return store.kind;
    },
    get refusal() {
      return store.refusal ?? null;
    },
    get isBuildingIndexes() {
      return store.isBuildingIndexes ?? false;
    },
    get statements() {
      return store.statements;
    },
    prepare: () => store.prepare?.(),
    open: () => store.open(),
    claim: (claim) => timed('takeover', () => store.claim(claim)),
    materialize: async (write) => {
      await timed('materialize', () => store.materialize(write));
      metrics.materialized(write.entries.length);
    },
    read: (request) => timed('read', () => store.read(request)),
    close: () => store.close(),
  };
}

const usageEveryMs = 1_000;

/** Returns a function that tells what the node uses. Watchers of the cluster get every change, so the figures are rounded, and hold for a second. */
export function usageMeter({ queries }: Metrics, folder: string | null): () => UsageReport {
  const rounded = (value: number): number => Number(value.toPrecision(3));
  let last = { atMs: performance.now(), count: 0 };
  let usage: UsageReport | null = null;
  return () => {
    const now = { atMs: performance.now(), count: Atomics.load(queries, 0) };
    if (usage !== null && now.atMs - last.atMs < usageEveryMs) return usage;
    const disk = folder === null ? null : measureDisk(folder);
    usage = {
      readsPerSecond: rounded(
        (((now.count - last.count) >>> 0) * 1_000) / Math.max(now.atMs - last.atMs, usageEveryMs),
      ),
      memoryBytes: rounded(process.memoryUsage.rss()),
      diskFreeBytes: disk && rounded(disk.freeBytes),
    };
    last = now;
    return usage;
  };
}
