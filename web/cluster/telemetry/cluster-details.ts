import { useEffect, useState } from 'react';
import { graph, useConnection } from '../../connection/page-client.ts';
import { ClusterDetailsDocument, type ClusterDetailsSubscription } from '../../generated/later/graphql.ts';

export type ClusterDetails = ClusterDetailsSubscription['cluster'];

/** The last takeover, and the usage and the last `entries` of each node. Only pages that show the cluster ask for them. */
export function useClusterDetails(entries: number): ClusterDetails | null {
  const [details, setDetails] = useState<ClusterDetails | null>(null);
  const { origin } = useConnection().endpoint;
  useEffect(
    () =>
      graph.watch(
        { query: ClusterDetailsDocument, variables: { entries } },
        {
          next: ({ data }) => setDetails((data as ClusterDetailsSubscription | null | undefined)?.cluster ?? null),
          error: () => setDetails(null),
          complete: () => undefined,
        },
      ),
    [entries, origin],
  );
  return details;
}
