import type { Config } from '#server/config/config.ts';
import type { Log } from '#server/observability/logger.ts';
import type { OpenTracing } from '#server/observability/tracing.ts';

/** Null if no traces are configured. */
export async function tracingOf(config: Config, log: Log, version: string): Promise<OpenTracing | null> {
  const { nodeId: node, clusterName: cluster, traces } = config;
  if (traces === null) return null;
  const onLost = (): void => log.warn({ code: 'TRACES_LOST' }, 'traces could not be delivered');
  // A node without traces does not load the libraries for them.
  const { openTracing } = await import('#server/observability/tracing.ts');
  return openTracing({ node, cluster, version, ...traces, onLost });
}
