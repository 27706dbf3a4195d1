import { useEffect, useState } from 'react';
import { graph, useConnection } from '../connection/page-client.ts';
import {
  ClusterClockDocument,
  ClusterEventsDocument,
  type ClusterEventsSubscription,
} from '../generated/later/graphql.ts';
import { linkKey } from './telemetry/telemetry-store.ts';

const LIST_EVERY_MS = 500;
const RETRY_MS = 2_000;

/**
 * What happened in the cluster, newest first, including what the nodes remember, and the messages that they send now. Events are read again
 * on each new connection, because each node tells their times by its own clock.
 */
export function useEvents(): { readonly happened: readonly HappenedEvent[]; readonly traffic: Traffic } {
  const { kind, endpoint } = useConnection();
  const [happened, setHappened] = useState<readonly HappenedEvent[]>([]);
  const [traffic] = useState(() => new Traffic());
  const [failures, setFailures] = useState(0);
  const isLive = kind === 'live';
  useEffect(() => {
    if (!isLive) return undefined;
    const list = new EventList();
    let retry: ReturnType<typeof setTimeout> | undefined;
    const startAgain = (): void => {
      retry ??= setTimeout(() => setFailures((before) => before + 1), RETRY_MS);
    };
    const follow = (variables: Record<string, unknown>, take: (event: ClusterEvent) => void): (() => void) =>
      graph.watch(
        { query: ClusterEventsDocument, variables },
        {
          next: (result) => {
            const event = (result.data as ClusterEventsSubscription | null | undefined)?.clusterEvents;
            if (event === undefined) return;
            list.measureClock(event, Date.now());
            take(event);
          },
          error: startAgain,
          complete: () => undefined,
        },
      );
    const stops = [
      follow({ kinds: ['MESSAGE'] }, (event) => traffic.add(event, Date.now())),
      follow({ kinds: ['ROLE', 'VOTE', 'LINK'], after: [] }, (event) => list.add(event)),
    ];
    // A single node sends no messages, so no new event shows its clock.
    graph.query(ClusterClockDocument).then(
      ({ cluster }) => list.measureClock(cluster, Date.now()),
      // Without an answer, only new events show the clock.
      () => undefined,
    );
    const timer = setInterval(() => setHappened(list.newestFirst()), LIST_EVERY_MS);
    return () => {
      for (const stop of stops) stop();
      clearInterval(timer);
      clearTimeout(retry);
    };
  }, [isLive, endpoint.origin, traffic, failures]);
  return { happened, traffic };
}

export type ClusterEvent = ClusterEventsSubscription['clusterEvents'];

/** `atMs`: when it happened, by the page's clock. */
export interface HappenedEvent {
  readonly atMs: number;
  readonly event: ClusterEvent;
}

const LISTED_MAX = 500;
/** The clock is corrected only if it is further off, so that the times in the list stay as they are. */
const CLOCK_MS = 50;

/** The latest events, with the difference between the clock of the node that sends them and the page's. */
export class EventList {
  private events: ClusterEvent[] = [];
  /** Includes the shortest time that an event was on its way. */
  private offsetMs = Infinity;
  private listed: readonly HappenedEvent[] = [];
  private isChanged = false;

  measureClock({ atMicros }: Pick<ClusterEvent, 'atMicros'>, nowMs: number): void {
    const offsetMs = nowMs - atMicros / 1_000;
    if (this.offsetMs - offsetMs < CLOCK_MS) return;
    this.offsetMs = offsetMs;
    this.isChanged = true;
  }

  add(event: ClusterEvent): void {
    this.events.push(event);
    this.isChanged = true;
  }

  /** The same array until something has changed. Events of other nodes may arrive late. */
  newestFirst(): readonly HappenedEvent[] {
    if (!this.isChanged) return this.listed;
    this.isChanged = false;
    this.events = this.events.toSorted((a, b) => b.atMicros - a.atMicros).slice(0, LISTED_MAX);
    this.listed = this.events.map((event) => ({ event, atMs: event.atMicros / 1_000 + this.offsetMs }));
    return this.listed;
  }
}

/** The name of an event, which is the same on every node. */
export function nameOf({ source, incarnation, sequence }: ClusterEvent): string {
  return `${source}.${incarnation}.${sequence}`;
}

/** How long a message is drawn on its way. The real trip takes a fraction of a millisecond, too short to be seen. */
export const TRIP_MS = 700;
/** Period over which the messages of a lane are counted. Nodes report frequent messages only once a second. */
const LOAD_MS = 3_000;
/**
 * The most messages that are drawn at a time, because more could not be distinguished. Beyond this only votes are drawn, and the width of
 * the lanes shows the load.
 */
const TRIPS_MAX = 40;

type MessageEvent = Extract<ClusterEvent, { readonly __typename: 'MessageEvent' }>;

/** Messages on their way from one node to another, as one event reports them. */
export interface Trip {
  readonly event: MessageEvent;
  readonly lane: string;
  readonly look: TripLook;
  /** When the page received them. */
  readonly atMs: number;
}

/** Votes are drawn on top. */
const LOOKS = ['heartbeat', 'entries', 'vote'] as const;
type TripLook = (typeof LOOKS)[number];

/** The messages that the nodes have reported in the last seconds. */
export class Traffic {
  private trips: readonly Trip[] = [];

  add(event: ClusterEvent, nowMs: number): void {
    if (event.__typename !== 'MessageEvent') return;
    const trip = { event, lane: linkKey(event.from, event.to), look: lookOf(event), atMs: nowMs };
    this.trips = [...this.trips.filter(({ atMs }) => nowMs - atMs < LOAD_MS), trip];
  }

  /** The messages on their way now. */
  tripsAt(nowMs: number): readonly Trip[] {
    const trips = this.trips.filter(({ atMs }) => nowMs - atMs < TRIP_MS);
    const drawn = trips.length > TRIPS_MAX ? trips.filter(({ look }) => look === 'vote').slice(-TRIPS_MAX) : trips;
    return drawn.toSorted((a, b) => LOOKS.indexOf(a.look) - LOOKS.indexOf(b.look));
  }

  /** Messages per second on each lane, by `linkKey`. */
  loadsAt(nowMs: number): ReadonlyMap<string, number> {
    const loads = new Map<string, number>();
    for (const { event, lane, atMs } of this.trips) {
      if (nowMs - atMs < LOAD_MS) loads.set(lane, (loads.get(lane) ?? 0) + (event.messages * 1_000) / LOAD_MS);
    }
    return loads;
  }
}

function lookOf({ kind, entries }: MessageEvent): TripLook {
  if (kind.includes('vote') || kind === 'timeout-now') return 'vote';
  return entries > 0 || kind === 'append-response' ? 'entries' : 'heartbeat';
}
