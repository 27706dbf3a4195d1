import { memo, useRef, type ReactNode } from 'react';
import { formatDuration } from '../parts/format.ts';
import { useNow } from '../parts/time.tsx';
import { nameOf, type ClusterEvent, type HappenedEvent } from './events.ts';

/**
 * Elections, votes and links, newest first, below a time line. The browser keeps the position of a reader who has scrolled down. A click on a
 * mark of the time line goes to its event.
 */
export const WhatHappened = memo(function WhatHappened(props: {
  readonly happened: readonly HappenedEvent[];
}): ReactNode {
  const { happened } = props;
  const rows = useRef<HTMLOListElement>(null);
  return (
    <section className="happened" aria-labelledby="happened">
      <h2 id="happened">What happened</h2>
      <TimeLine
        happened={happened}
        onChoose={(row) => (rows.current?.children[row] as HTMLElement | undefined)?.focus()}
      />
      <ol ref={rows} className="events" aria-label="Events" tabIndex={0}>
        {happened.map(({ event, atMs }) => (
          <li key={nameOf(event)} tabIndex={-1} className={isElection(event) ? 'event-election' : undefined}>
            <span className="figure faint">{clockTime(atMs)}</span> {eventWords(event)}
          </li>
        ))}
      </ol>
    </section>
  );
});

interface TimeLineProps {
  readonly happened: readonly HappenedEvent[];
  readonly onChoose: (row: number) => void;
}

/** One mark for each event, from the oldest one until now. The list has the same for screen readers and keyboards. */
function TimeLine({ happened, onChoose }: TimeLineProps): ReactNode {
  const nowMs = useNow(true, 1_000);
  const spanMs = Math.max(nowMs - (happened.at(-1)?.atMs ?? nowMs), 1);
  // The last mark is drawn on top: elections above the rest, and new ones above old ones.
  const marks = happened
    .map((one, row) => ({ ...one, row, isElection: isElection(one.event) }))
    .toSorted((a, b) => Number(a.isElection) - Number(b.isElection) || b.row - a.row);
  return (
    <div className="time-line" aria-hidden>
      <svg>
        {marks.map(({ event, atMs, row, isElection: isTall }) => (
          <rect
            key={nameOf(event)}
            className={isTall ? 'mark-election' : undefined}
            x={`${100 - (100 * (nowMs - atMs)) / spanMs}%`}
            onClick={() => onChoose(row)}
          >
            <title>{eventWords(event)}</title>
          </rect>
        ))}
      </svg>
      <p className="figure faint">
        <span>{formatDuration(spanMs)} ago</span>
        <span>now</span>
      </p>
    </div>
  );
}

/** Whether a leader was elected. A leader also reports its role when the members change, or when it hands over. */
export function isElection(event: ClusterEvent): boolean {
  return event.__typename === 'RoleEvent' && event.reason.startsWith('won the election');
}

/** The event as a short sentence. */
function eventWords(event: ClusterEvent): string {
  const { source, term } = event;
  switch (event.__typename) {
    case 'RoleEvent':
      return `${source} is ${event.role.toLowerCase().replace('_', '-')}, T${term}: ${event.reason}`;
    case 'VoteEvent':
      return `${source} ${event.granted ? 'gave' : 'refused'} ${event.candidate} its ${event.preVote ? 'pre-vote' : 'vote'}, T${term}`;
    case 'LinkEvent':
      if (event.from === event.to) return `${event.from} was ${event.connected ? 'plugged in' : 'unplugged'}`;
      return `${event.from} → ${event.to} ${event.connected ? 'connected' : 'disconnected'}`;
    default:
      return source;
  }
}

/** Local time of the reader, to the millisecond: `09:41:08.125`. */
function clockTime(atMs: number): string {
  const date = new Date(atMs);
  return `${date.toTimeString().slice(0, 8)}.${`${date.getMilliseconds()}`.padStart(3, '0')}`;
}
