import { MapPin } from 'lucide-react';
import type { ReactNode } from 'react';
import { formatCount } from '../../parts/format.ts';
import { OperatorNote } from '../../parts/operator-note.tsx';
import { useAnsweringNode } from '../telemetry/cluster-feed.ts';
import { hitRateOf, type NodeReading } from '../telemetry/cluster-reading.ts';
import { PlugSwitch } from './switches.tsx';
import { TableHead } from '../../parts/table-head.tsx';

export interface NodeTableProps {
  readonly readings: readonly NodeReading[];
  /** Id of the selected node, whose row is highlighted. */
  readonly selected?: string | null;
}

interface Stat {
  readonly name: string;
  readonly cell: string;
  /** Left out where there is little space. */
  readonly isWide: boolean;
  readonly of: (reading: NodeReading) => string | number;
}

const STATS: readonly Stat[] = [
  { name: 'Term', cell: 'term', isWide: false, of: ({ node }) => node.term },
  { name: 'Voted for', cell: 'voted-for', isWide: true, of: ({ node }) => node.votedFor ?? '–' },
  { name: 'Commit', cell: 'commit', isWide: false, of: ({ node }) => formatCount(node.commitIndex) },
  { name: 'Lag', cell: 'lag', isWide: true, of: ({ lag }) => formatCount(lag) },
  { name: 'Cache hits', cell: 'hit-rate', isWide: true, of: ({ node }) => hitRateOf(node) },
];

/** What each node reports, with its plug switch. */
export function NodeTable({ readings, selected = null }: NodeTableProps): ReactNode {
  return (
    <div className="node-list">
      <table className="node-table">
        <TableHead
          of={[
            'Node',
            'Role',
            ...STATS.map(({ name, isWide }) => [name, isWide ? 'number wide-only' : 'number'] as const),
            ['Plugged in', 'number'],
          ]}
        />
        <tbody>
          {readings.map((reading) => (
            <Row key={reading.node.id} reading={reading} isSelected={reading.node.id === selected} />
          ))}
        </tbody>
      </table>
      <OperatorNote what="unplug nodes or cut links" />
    </div>
  );
}

interface RowProps {
  readonly reading: NodeReading;
  readonly isSelected: boolean;
}

function Row({ reading, isSelected }: RowProps): ReactNode {
  const { node, status, word } = reading;
  return (
    <tr data-node-row={node.id} className={isSelected ? 'row-selected' : undefined}>
      <NodeCell id={node.id} />
      <td data-cell="role" className={`role role-${status}`}>
        {word}
      </td>
      {STATS.map(({ cell, isWide, of }) => (
        <td key={cell} className={isWide ? 'number figure wide-only' : 'number figure'} data-cell={cell}>
          {of(reading)}
        </td>
      ))}
      <td className="number">
        <PlugSwitch reading={reading} />
      </td>
    </tr>
  );
}

/** The name of the node, with a sign at the one that this page is connected to. */
function NodeCell({ id }: { readonly id: string }): ReactNode {
  const isOwn = useAnsweringNode() === id;
  return (
    <th scope="row" className="figure" title={isOwn ? 'This page is connected to this node' : undefined}>
      {id}
      {isOwn ? (
        <>
          {' '}
          <MapPin size={12} className="own-node" aria-hidden />
          <span className="unseen">(connected to this page)</span>
        </>
      ) : null}
    </th>
  );
}
