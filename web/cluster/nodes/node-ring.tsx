import { Link } from '@tanstack/react-router';
import { useMemo, useRef, type CSSProperties, type ReactNode } from 'react';
import { countOf, formatCount } from '../../parts/format.ts';
import { useWidth } from '../../parts/use-width.ts';
import { nameOf, TRIP_MS, type Traffic, type Trip } from '../events.ts';
import { useTelemetry } from '../telemetry/cluster-feed.ts';
import type { NodeReading } from '../telemetry/cluster-reading.ts';
import { readLinks, type LinkReading } from '../telemetry/link-reading.ts';
import { linkKey } from '../telemetry/telemetry-store.ts';
import { useMedia } from '../../parts/window.ts';
import { useNow } from '../../parts/time.tsx';
import { NodeDetail } from './node-detail.tsx';
import { layOutRing, NODE_RADIUS_PX, type RingLane, type RingPosition } from './ring-layout.ts';

const WIDTH_FIRST_PX = 620;

/** Up to this many messages per second a lane is a hairline. Each factor of ten above it makes the lane thicker. */
const LOAD_FROM = 60;
const LOAD_WIDTH_MAX_PX = 4;

interface NodeRingProps {
  readonly readings: readonly NodeReading[];
  readonly selected: string | null;
  /** The messages that are drawn. */
  readonly traffic: Traffic;
  /** Whether the ring is on the page of the cluster. Beside another page, its links lead there. */
  readonly isOnClusterPage: boolean;
}

/** The nodes in a ring, with one lane for each direction between two nodes. The table and the details of a node show the same as text. */
export function NodeRing({ readings, selected, traffic, isOnClusterPage }: NodeRingProps): ReactNode {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box, WIDTH_FIRST_PX);
  const links = readLinks(useTelemetry());
  const ids = readings.map((reading) => reading.node.id).join(' ');
  const layout = useMemo(() => layOutRing(ids.split(' '), width), [ids, width]);
  const chosen = readings.find((reading) => reading.node.id === selected) ?? null;
  const loads = traffic.loadsAt(Date.now());
  const open = [...links.values()].filter((link) => link.state === 'open').length;
  return (
    <div className="ring">
      <div ref={box} className="ring-box">
        <svg
          className={chosen === null ? 'ring-drawing' : 'ring-drawing ring-chosen'}
          viewBox={`${-width / 2} ${layout.top} ${width} ${layout.height}`}
          width={width}
          height={layout.height}
          role="group"
          aria-label={`${countOf(readings.length, 'node', 'nodes')}, ${open} of ${countOf(links.size, 'direction', 'directions')} between them open`}
        >
          <g aria-hidden>
            {layout.lanes.map((lane) => (
              <Lane
                key={linkKey(lane.from, lane.to)}
                lane={lane}
                link={links.get(linkKey(lane.from, lane.to))}
                load={loads.get(linkKey(lane.from, lane.to)) ?? 0}
                isLit={lane.from === chosen?.node.id || lane.to === chosen?.node.id}
              />
            ))}
          </g>
          <RingTrips traffic={traffic} lanes={layout.lanes} />
          {layout.positions.map((position) => (
            <RingNode
              key={position.id}
              position={position}
              readings={readings}
              hears={[...links.values()].filter((link) => link.to === position.id && link.state === 'open').length}
              isSelected={position.id === selected}
              isOnClusterPage={isOnClusterPage}
            />
          ))}
        </svg>
        {isOnClusterPage ? <RingLegend /> : null}
      </div>
      <NodeDetail
        reading={chosen ?? readings.find(({ status }) => status === 'leader') ?? null}
        isChosen={chosen !== null}
        links={links}
        loads={loads}
      />
    </div>
  );
}

interface LaneProps {
  readonly lane: RingLane;
  readonly link: LinkReading | undefined;
  /** Messages a second. */
  readonly load: number;
  readonly isLit: boolean;
}

/** A cut direction has a cross near the node that no longer receives. */
function Lane({ lane, link, load, isLit }: LaneProps): ReactNode {
  const { x1, y1, x2, y2 } = lane;
  const state = link?.state ?? 'off';
  const [x, y] = [x1 + (x2 - x1) * CUT_AT, y1 + (y2 - y1) * CUT_AT];
  return (
    <g
      className={`lane lane-${state}${isLit ? ' lane-lit' : ''}`}
      data-lane={linkKey(lane.from, lane.to)}
      data-state={state}
    >
      <line x1={x1} y1={y1} x2={x2} y2={y2} style={{ strokeWidth: widthOf(load) }} />
      {state === 'cut' ? (
        <path d={`M${x - 4} ${y - 4}l8 8m0 -8l-8 8`} transform={`rotate(${angleOf(lane)} ${x} ${y})`} />
      ) : null}
    </g>
  );
}

function widthOf(load: number): number {
  return load < LOAD_FROM ? 1 : Math.min(1.5 + Math.log10(load / LOAD_FROM), LOAD_WIDTH_MAX_PX);
}

function angleOf({ x1, y1, x2, y2 }: RingLane): number {
  return (Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI;
}

interface RingNodeProps {
  readonly position: RingPosition;
  readonly readings: readonly NodeReading[];
  /** How many other nodes reach it. */
  readonly hears: number;
  readonly isSelected: boolean;
  /** Whether the ring is on the page of the cluster. If not, a link leads to that page, and Back returns. */
  readonly isOnClusterPage: boolean;
}

function RingNode({ position, readings, hears, isSelected, isOnClusterPage }: RingNodeProps): ReactNode {
  const reading = readings.find((one) => one.node.id === position.id);
  if (reading === undefined) return null;
  const { node, status, word } = reading;
  const { label } = position;
  const applied = formatCount(node.appliedIndex);
  return (
    <Link
      to="/cluster"
      search={isSelected ? {} : { sel: node.id }}
      className={`ring-node ring-${status}`}
      style={{ '--hue': termColour(node.term) } as CSSProperties}
      aria-label={`${node.id} ${word} T${node.term} · #${applied}, hears ${hears} of ${readings.length - 1}`}
      aria-current={isSelected ? 'true' : undefined}
      data-node={node.id}
      data-status={status}
      replace={isOnClusterPage}
      resetScroll={!isOnClusterPage}
    >
      <circle cx={position.x} cy={position.y} r={NODE_RADIUS_PX + 5} className="ring-halo" />
      <circle cx={position.x} cy={position.y} r={NODE_RADIUS_PX - 2} className="ring-disc" />
      <Votes position={position} votes={votesFor(reading, readings)} />
      <text x={position.x} y={position.y} dy="0.36em" textAnchor="middle" className="ring-id">
        {`${node.id} `}
      </text>
      <text x={label.x} y={label.y - 4} textAnchor={label.anchor} className="ring-word">
        {`${word} `}
      </text>
      <text x={label.x} y={label.y + 12} textAnchor={label.anchor} className="ring-position">
        {`T${node.term} · #${applied}`}
      </text>
    </Link>
  );
}

/** One of five hues. They repeat, so the term is always shown as a number too. */
export function termColour(term: number): string {
  return `var(--term-${term % 5})`;
}

/** The number of votes for a candidate, including its own, as reported by the voters. */
function votesFor({ node }: NodeReading, readings: readonly NodeReading[]): number {
  if (node.role !== 'CANDIDATE') return 0;
  return readings.filter((one) => one.node.votedFor === node.id && one.node.term === node.term).length;
}

function Votes(props: { readonly position: RingPosition; readonly votes: number }): ReactNode {
  const { position, votes } = props;
  const reach = NODE_RADIUS_PX + 5;
  return Array.from({ length: votes }, (_, vote) => {
    const angle = (vote - (votes - 1) / 2) * 0.4;
    return (
      <circle
        key={vote}
        className="ring-vote"
        cx={position.x + reach * Math.sin(angle)}
        cy={position.y - reach * Math.cos(angle)}
        r={3}
      />
    );
  });
}

/** Explains the symbols in the drawing of the ring. */
function RingLegend(): ReactNode {
  return (
    <ul className="ring-legend" aria-label="Legend">
      <Sign means="heartbeat" className="trip trip-heartbeat">
        <circle cx={8} cy={8} r={2.5} />
      </Sign>
      <Sign means="log entries" className="trip trip-entries">
        <circle cx={8} cy={8} r={4.5} />
      </Sign>
      <Sign means="vote" className="trip trip-vote">
        <path d="M8 2L14 8L8 14L2 8Z" />
      </Sign>
      <Sign means="outlined: a reply" className="trip trip-reply trip-entries">
        <circle cx={8} cy={8} r={4.5} />
      </Sign>
      <Sign means="one direction is cut" className="lane lane-cut">
        <path d="M0 8H16M4 4l8 8m0 -8l-8 8" />
      </Sign>
      <Sign means="no connection" className="lane lane-off">
        <line x1={0} y1={8} x2={16} y2={8} />
      </Sign>
      <li>colour of a circle: its term</li>
    </ul>
  );
}

interface SignProps {
  readonly means: string;
  readonly className: string;
  readonly children: ReactNode;
}

function Sign({ means, className, children }: SignProps): ReactNode {
  return (
    <li>
      <svg width={16} height={16} aria-hidden>
        <g className={className}>{children}</g>
      </svg>
      {means}
    </li>
  );
}

/** Where a lane has the cross of a cut, as a share of its length. Dropped messages end there. */
const CUT_AT = 0.78;

interface RingTripsProps {
  readonly traffic: Traffic;
  readonly lanes: readonly RingLane[];
}

/** Messages between the nodes, drawn as moving dots. */
function RingTrips({ traffic, lanes }: RingTripsProps): ReactNode {
  const isStill = useMedia('(prefers-reduced-motion: reduce)');
  const nowMs = useNow(!isStill);
  if (isStill) return null;
  const byName = new Map(lanes.map((lane) => [linkKey(lane.from, lane.to), lane]));
  return (
    <g aria-hidden>
      {traffic.tripsAt(nowMs).map((trip) => {
        const lane = byName.get(trip.lane);
        return lane === undefined ? null : (
          <Dot key={nameOf(trip.event)} trip={trip} lane={lane} progress={Math.max((nowMs - trip.atMs) / TRIP_MS, 0)} />
        );
      })}
    </g>
  );
}

interface DotProps {
  readonly trip: Trip;
  readonly lane: RingLane;
  /** The share of the way that it has covered, from 0 to 1. */
  readonly progress: number;
}

/** Heartbeats are small dots, entries have their number beside the dot, votes are diamonds. Responses are hollow. */
function Dot({ trip: { event, look }, lane, progress }: DotProps): ReactNode {
  const { kind, entries, dropped } = event;
  const along = Math.min(progress, dropped ? CUT_AT : 1);
  const x = lane.x1 + (lane.x2 - lane.x1) * along;
  const y = lane.y1 + (lane.y2 - lane.y1) * along;
  const names = ['trip', `trip-${look}`, kind.endsWith('-response') ? 'trip-reply' : '', dropped ? 'trip-dropped' : ''];
  return (
    <g
      className={names.filter((name) => name !== '').join(' ')}
      style={{ transform: `translate(${x.toFixed(1)}px, ${y.toFixed(1)}px)` }}
    >
      {look === 'vote' ? <path d="M0 -6L6 0L0 6L-6 0Z" /> : <circle r={look === 'heartbeat' ? 2.5 : 4.5} />}
      {entries === 0 ? null : (
        <text x={8} y={-6}>
          {entries}
        </text>
      )}
    </g>
  );
}
