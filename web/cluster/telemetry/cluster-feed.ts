import { useEffect, useSyncExternalStore } from 'react';
import { allowStale, connection, graph, useConnection } from '../../connection/page-client.ts';
import { ClusterStateDocument, type ClusterStateSubscription } from '../../generated/graphql.ts';
import { useObservable } from '../../parts/observable.ts';
import { isCutOff, readNodes, type NodeReading } from './cluster-reading.ts';
import { TelemetryStore, type Telemetry } from './telemetry-store.ts';

export const telemetry = new TelemetryStore({
  nowMs: () => Date.now(),
  onNextFrame: (flush) => {
    requestAnimationFrame(flush);
  },
});

/** The last node that the page was connected to while it took part in the cluster, and whether that is so now. A hidden tab renders later. */
export const lastWell: { id: string | null; isNow: boolean } = { id: null, isNow: false };

/** Most pages only tell whether the nodes are well. Ten states a second would cost a node more than all their live queries. */
const UNWATCHED_EVERY_MS = 3_000;

/** Subscribes to the state of the cluster while the component is mounted. `isWatched`: the page shows the cluster. */
export function useClusterFeed(isWatched: boolean): void {
  useEffect(
    () =>
      graph.watch(
        { query: ClusterStateDocument, variables: { throttle: isWatched ? 0 : UNWATCHED_EVERY_MS } },
        {
          next: (result) => {
            const cluster = (result.data as ClusterStateSubscription | null | undefined)?.cluster;
            if (cluster === undefined) return;
            connection.learn(cluster.nodes);
            const { nodeId } = connection.state.endpoint;
            const mayBeOld = isCutOff(cluster, nodeId);
            lastWell.isNow = !mayBeOld;
            if (!mayBeOld) lastWell.id = nodeId;
            allowStale(mayBeOld, Number(cluster.nodes.find(({ id }) => id === nodeId)?.appliedIndex));
            telemetry.receive(cluster);
          },
          error: () => undefined,
          complete: () => undefined,
        },
      ),
    [isWatched],
  );
}

export function useTelemetry(): Telemetry {
  return useObservable(telemetry);
}

/** Whether the page may show old data: it has lost its connection, or the connected node takes no part in the cluster. */
export function useIsCutOff(): boolean {
  const { kind, endpoint } = useConnection();
  return useSyncExternalStore(telemetry.subscribe, () => {
    const { cluster } = telemetry.get();
    return (cluster !== null && kind !== 'live') || isCutOff(cluster, endpoint.nodeId);
  });
}

/** The id of the cluster. It never changes, so a component that needs only the id is not rendered again with every update. */
export function useClusterId(): string | undefined {
  return useSyncExternalStore(telemetry.subscribe, () => telemetry.get().cluster?.id);
}

/** The id of the node that this page is connected to. */
export function useAnsweringNode(): string | null {
  return useConnection().endpoint.nodeId;
}

export function useNodeReadings(): readonly NodeReading[] {
  return readNodes(useTelemetry());
}
