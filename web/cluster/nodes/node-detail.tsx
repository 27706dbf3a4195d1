import type { ReactNode } from 'react';
import { countOf, formatCount, formatDuration, formatMs } from '../../parts/format.ts';
import type { NodeReading } from '../telemetry/cluster-reading.ts';
import type { LinkReading } from '../telemetry/link-reading.ts';
import { linkKey } from '../telemetry/telemetry-store.ts';
import { LinkSwitch } from './switches.tsx';
import { TableHead } from '../../parts/table-head.tsx';

export interface NodeDetailProps {
  readonly reading: NodeReading | null;
  /** Whether the reader has selected the node. If none is selected, the leader is shown if there is space. */
  readonly isChosen: boolean;
  readonly links: ReadonlyMap<string, LinkReading>;
  /** Messages a second, by direction. */
  readonly loads: ReadonlyMap<string, number>;
}

/** The values that a node reports about itself, and its links in both directions. The space is reserved even if no node is shown. */
export function NodeDetail({ reading, isChosen, links, loads }: NodeDetailProps): ReactNode {
  if (reading === null) {
    return (
      <section className="node-says node-says-unasked" aria-label="Selected node">
        <p className="faint">Select a node for details.</p>
      </section>
    );
  }
  const { node, word } = reading;
  const others = [...links.values()].filter((link) => link.from === node.id);
  return (
    <section
      className={isChosen ? 'node-says' : 'node-says node-says-unasked'}
      aria-label={isChosen ? 'Selected node' : 'Leader'}
    >
      <h2>
        <span className="figure">{node.id}</span> <span className="faint">{word}</span>
      </h2>
      <dl className="node-facts">
        <Fact name="believes the leader is">{node.knownLeader ?? 'nobody'}</Fact>
        <Fact name="voted for">{node.votedFor ?? 'nobody'}</Fact>
        <Fact name="log">
          #{formatCount(node.firstIndex)} – #{formatCount(node.lastIndex)}
        </Fact>
        <Fact name="cache">{cacheOf(node)}</Fact>
        <Fact name="uptime">{formatDuration(node.uptimeSeconds * 1_000)}</Fact>
        <Fact name="URL">{node.publicUrl.replace(/^https?:\/\//, '')}</Fact>
      </dl>
      <table className="node-links" hidden={others.length === 0}>
        <TableHead of={['Link', ['Latency, ms', 'number'], ['Sent/s', 'number'], 'Outgoing', 'Incoming']} />
        <tbody>
          {others.map((link) => (
            <tr key={link.to}>
              <th scope="row" className="figure">
                {link.to}
              </th>
              <td className="number figure">{link.roundTripMs === null ? '–' : formatMs(link.roundTripMs)}</td>
              <td className="number figure">{formatCount(loads.get(linkKey(node.id, link.to)) ?? 0)}</td>
              <td>
                <LinkSwitch link={link} />
              </td>
              <td>
                <LinkSwitch link={links.get(linkKey(link.to, node.id)) ?? null} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

/** Under rules, only operators get the figures. */
function cacheOf({ cache: { entries, hits, misses } }: NodeReading['node']): string {
  if (entries + hits + misses === 0) return '–';
  return `${countOf(entries, 'value', 'values')}, ${countOf(hits, 'hit', 'hits')}, ${countOf(misses, 'miss', 'misses')}`;
}

function Fact(props: { readonly name: string; readonly children: ReactNode }): ReactNode {
  return (
    <div>
      <dt>{props.name}</dt>
      <dd className="figure">{props.children}</dd>
    </div>
  );
}
