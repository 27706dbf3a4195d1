import { useLive } from '#server/client/react.ts';
import { graph } from '../../connection/page-client.ts';
import { ClusterDetailsDocument, type ClusterDetailsSubscription } from '../../generated/later/graphql.ts';

export type ClusterDetails = ClusterDetailsSubscription['cluster'];

/** The last takeover, and the usage and the last `entries` of each node. Only pages that show the cluster ask for them. */
export function useClusterDetails(entries: number) {
  const { data, error } = useLive(graph, ClusterDetailsDocument, { entries });
  return { details: error === undefined ? (data?.cluster ?? null) : null, error };
}
