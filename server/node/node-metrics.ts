import { statfsSync } from 'node:fs';
import type { GraphStore } from '#server/graph/store-port.ts';
import type { Metrics, DiskStats } from '#server/observability/metrics.ts';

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

/** Null if the folder is missing, as that of a node that keeps its log in memory. */
export function diskOf(folder: string): DiskStats | null {
  try {
    const { bavail, blocks, bsize } = statfsSync(folder);
    return { bytes: blocks * bsize, freeBytes: bavail * bsize };
  } catch {
    return null;
  }
}
