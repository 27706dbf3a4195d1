import { linkKey, type Telemetry } from './telemetry-store.ts';

/**
 * One direction of the link between two nodes. `cut`: both nodes are reachable, but messages in this direction do not arrive. `off`: one of
 * the nodes is unplugged or unreachable, so no message could arrive.
 */
export interface LinkReading {
  readonly from: string;
  readonly to: string;
  readonly state: 'open' | 'cut' | 'off';
  readonly roundTripMs: number | null;
  readonly isConfirmed: boolean;
}

/** Every direction between two nodes, by `linkKey`, including those that no node reports. */
export function readLinks(telemetry: Telemetry): ReadonlyMap<string, LinkReading> {
  const readings = new Map<string, LinkReading>();
  const { cluster } = telemetry;
  if (cluster === null) return readings;
  const reported = new Map(cluster.links.map((link) => [linkKey(link.from, link.to), link]));
  for (const from of cluster.nodes) {
    for (const to of cluster.nodes) {
      if (from === to) continue;
      const key = linkKey(from.id, to.id);
      const link = reported.get(key);
      const wanted = telemetry.wanted.get(key);
      const isConnected = wanted ?? link?.connected ?? false;
      const areThere = [from, to].every((node) => node.plugged && node.reachable);
      const state = !areThere ? 'off' : isConnected ? 'open' : 'cut';
      readings.set(key, {
        from: from.id,
        to: to.id,
        state,
        roundTripMs: state === 'open' ? (link?.roundTripMs ?? null) : null,
        isConfirmed: wanted === undefined,
      });
    }
  }
  return readings;
}
