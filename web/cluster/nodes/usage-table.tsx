import type { ReactNode } from 'react';
import { formatCount, formatRate } from '../../parts/format.ts';
import type { ClusterDetails } from '../telemetry/cluster-details.ts';
import type { NodeReading } from '../telemetry/cluster-reading.ts';
import { TableHead } from '../../parts/table-head.tsx';

type Usage = NonNullable<ClusterDetails['nodes'][number]['usage']>;

const COLUMNS: Readonly<Record<string, (usage: Usage) => string>> = {
  'Reads/s': ({ readsPerSecond }) => formatRate(readsPerSecond),
  Memory: ({ memoryBytes }) => formatBytes(memoryBytes),
  'Free disk': ({ diskFreeBytes }) => (diskFreeBytes === null ? '–' : formatBytes(diskFreeBytes)),
};

function formatBytes(bytes: number): string {
  return bytes < 1e9 ? `${formatCount(bytes / 1e6)} MB` : `${formatRate(bytes / 1e9)} GB`;
}

/** What each node uses of its machine. Under rules, only operators get the figures. */
export function UsageTable(props: {
  readonly readings: readonly NodeReading[];
  readonly details: ClusterDetails;
}): ReactNode {
  const usages = new Map(props.details.nodes.flatMap(({ id, usage }) => (usage === null ? [] : [[id, usage]])));
  if (usages.size === 0) return null;
  return (
    <section aria-labelledby="usage">
      <h2 id="usage">What each node uses</h2>
      <table className="node-table usage-table">
        <TableHead of={['Node', ...Object.keys(COLUMNS).map((name) => [name, 'number'] as const)]} />
        <tbody className="figure">
          {props.readings.map(({ node: { id, reachable } }) => {
            const usage = reachable ? usages.get(id) : undefined;
            return (
              <tr key={id}>
                <th scope="row">{id}</th>
                {Object.entries(COLUMNS).map(([name, textOf]) => (
                  <td key={name} className="number">
                    {usage === undefined ? '–' : textOf(usage)}
                  </td>
                ))}
              </tr>
            );
          })}
        </tbody>
      </table>
    </section>
  );
}
