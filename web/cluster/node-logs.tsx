import { useRef, type ReactNode } from 'react';
import { asOfLeader } from '#server/client/as-of-leader.ts';
import { compareNodeNames, formatCount } from '../parts/format.ts';
import { useWidth } from '../parts/use-width.ts';
import { termColour } from './nodes/node-ring.tsx';
import type { ClusterDetails } from './telemetry/cluster-details.ts';

export const LOG_ENTRIES_MAX = 16;
const ENTRY_PX = 68;
/** A node that is far behind still shows this many entries. */
const ENTRIES_MIN = 2;

type Node = ClusterDetails['nodes'][number];
type Entry = NonNullable<Node['log']>[number];

const STATES = { committed: 'committed', waiting: 'not committed yet', stale: 'will be replaced' } as const;

/** The end of each node's log, one above the other. */
export function NodeLogs({ details }: { readonly details: ClusterDetails }): ReactNode {
  const box = useRef<HTMLElement>(null);
  const places = Math.max(4, Math.min(LOG_ENTRIES_MAX, Math.floor(useWidth(box, 1_200) / ENTRY_PX)));
  return (
    <section ref={box} className="logs" aria-labelledby="logs">
      <h2 id="logs">The end of each log</h2>
      {logRowsOf(details, places).map(({ id, entries, behind, gap }) => (
        <div key={id} className="log figure">
          <b>{id}</b>
          <ol aria-label={`Log of ${id}`} style={{ gridTemplateColumns: `repeat(${places}, minmax(0, 1fr))` }}>
            {entries.map(({ index, term, state, summary }) => (
              <li key={`${index} ${term}`} data-entry={state} style={{ color: termColour(term) }} title={summary}>
                <span>#{index}</span> <span>T{term}</span>
                <span className="unseen">, {STATES[state]}</span>
              </li>
            ))}
            {gap === 0 ? null : (
              <li className="faint" style={{ gridColumn: `span ${gap}` }}>
                {formatCount(behind)} behind
              </li>
            )}
          </ol>
        </div>
      ))}
      <p className="log-legend faint" aria-hidden>
        {Object.entries(STATES).map(([state, words]) => (
          <span key={state}>
            <i data-entry={state} /> {words}
          </span>
        ))}
        <span>T: the term of the leader that wrote it</span>
      </p>
    </section>
  );
}

/** Entries of one index get the same place in every row, unless a node is too far behind. `gap`: the places of the entries that it lacks. */
export function logRowsOf(details: ClusterDetails, places: number) {
  const { leader } = details;
  const { nodes } = asOfLeader(details);
  const ofLeader = nodes.find(({ id }) => id === leader?.id)?.log ?? [];
  const newest = Math.max(...nodes.map(({ lastIndex }) => Number(lastIndex)));
  const stateOf = (entry: Entry): keyof typeof STATES => {
    if (entry.committed) return 'committed';
    // From its first entry on, the log of the leader has only entries of its own term.
    const isStale =
      leader?.takeover && entry.term < leader.term && Number(entry.index) >= Number(leader.takeover.firstIndex);
    return isStale ? 'stale' : 'waiting';
  };
  return nodes
    .toSorted((a, b) => compareNodeNames(a.id, b.id))
    .map((node) => {
      const { id, lastIndex } = node;
      const behind = newest - Number(lastIndex);
      const gap = Math.min(behind, places - ENTRIES_MIN);
      const entries = logOf(node, ofLeader)
        .slice(gap - places)
        .map((entry) => ({ ...entry, state: stateOf(entry) }));
      return { id, entries, behind, gap };
    });
}

/** The log of a node up to its `lastIndex`. Its report may be older or newer than that, so the leader's entries fill it up. */
function logOf({ commitIndex, lastIndex, log }: Node, ofLeader: readonly Entry[]): readonly Entry[] {
  const entries = new Map([...ofLeader, ...(log ?? [])].map((entry) => [Number(entry.index), entry]));
  // If the node is far behind, neither report may have its last entry.
  const last = Math.max(...[...entries.keys()].filter((index) => index <= Number(lastIndex)));
  const end: Entry[] = [];
  for (let entry = entries.get(last); entry; entry = entries.get(Number(entry.index) - 1))
    end.unshift({ ...entry, committed: Number(entry.index) <= Number(commitIndex) });
  return end;
}
