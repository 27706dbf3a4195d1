import type { NodeId } from '#server/graph/identifiers.ts';
import type { ClusterEvent, ClusterEventsOptions, EventPosition, FeedEvent } from '../node-service.ts';
import type { Clock } from '../clock.ts';
import { Signal } from '../signal.ts';

/** A consumer's position among the events of one source. */
interface Cursor {
  readonly ring: EventRing;
  /** The positions in this source's events up to which the consumer already has them. */
  readonly positions: readonly EventPosition[];
  /** The ordinal of the next event to look at. */
  ordinal: number;
  /** Events before this time are skipped; null once one was delivered. */
  sinceMicros: number | null;
  /**
   * For a consumer that wants all remembered events: the next ordinal of the ring when the stream began. While the consumer still gets
   * events of other sources, the ring may drop events before this ordinal. These are skipped and do not end the stream with `gone`.
   */
  readonly rememberedUntil: number;
  /** The last event that was delivered. */
  sent: { readonly incarnation: string; readonly sequence: number } | null;
}

interface Stream extends ClusterEventsOptions {
  readonly cursors: Map<NodeId, Cursor>;
  readonly startedMicros: number;
}

/**
 * The events of all nodes that this node remembers, as streams. A consumer is only a position in each source's ring, so a slow one costs no
 * memory. Its stream ends if its next event has been dropped.
 */
export class EventFeed {
  readonly #bounds: EventBounds;
  readonly #nowMicros: () => number;
  readonly #rings = new Map<NodeId, EventRing>();
  readonly #appended: Signal;
  #stopped = false;

  constructor(options: { readonly bounds: EventBounds; readonly nowMicros: () => number; readonly clock: Clock }) {
    this.#bounds = options.bounds;
    this.#nowMicros = options.nowMicros;
    this.#appended = new Signal(options.clock);
  }

  append(event: ClusterEvent): void {
    const ring = this.#rings.getOrInsertComputed(event.source, () => new EventRing(this.#bounds));
    ring.append(event);
    this.#appended.wakeAll();
  }

  /** Null if no event of this node is known. */
  lastOf(source: NodeId): ClusterEvent | null {
    return this.#rings.get(source)?.last ?? null;
  }

  /** Drops all other sources, so that former members do not add up. */
  retain(sources: readonly NodeId[]): void {
    for (const source of this.#rings.keys()) if (!sources.includes(source)) this.#rings.delete(source);
  }

  /** At most `count` events of the incarnation after this sequence number, the oldest remembered ones first. */
  eventsAfter({ source, incarnation, sequence }: EventPosition, count: number): readonly ClusterEvent[] {
    const ring = this.#rings.get(source);
    if (ring === undefined) return [];
    const events: ClusterEvent[] = [];
    for (
      let ordinal = ring.ordinalAfter({ incarnation, sequence }) ?? ring.firstOrdinal;
      events.length < count && ordinal < ring.nextOrdinal;
      ordinal++
    ) {
      const event = ring.at(ordinal);
      if (event?.incarnation === incarnation) events.push(event);
    }
    return events;
  }

  stop(): void {
    this.#stopped = true;
    this.#appended.wakeAll();
  }

  /** The stream starts from the positions at the time of the call, not when its first event is requested. */
  events(options: ClusterEventsOptions): AsyncIterable<FeedEvent> {
    const stream: Stream = { ...options, cursors: new Map(), startedMicros: this.#nowMicros() };
    for (const [source, ring] of this.#rings) {
      const cursor = cursorAt(ring, source, stream);
      if (cursor === null) continue;
      // Events that are still on their way here are delivered too, although they happened before the stream began.
      if (stream.after === null) Object.assign(cursor, { ordinal: ring.nextOrdinal, sinceMicros: null });
      stream.cursors.set(source, cursor);
    }
    return this.#send(stream);
  }

  async *#send(stream: Stream): AsyncGenerator<FeedEvent> {
    const { signal } = stream;
    while (!signal.aborted && !this.#stopped) {
      const next = this.#next(stream);
      if (next === null) {
        await this.#appended.wait({ signal });
        continue;
      }
      yield next;
      if (next.kind === 'gone') return;
    }
  }

  /** The earliest of the next events of all sources; null if there is none yet. */
  #next(stream: Stream): FeedEvent | null {
    let first: { readonly cursor: Cursor; readonly event: ClusterEvent } | null = null;
    for (const [source, ring] of this.#rings) {
      const cursor = stream.cursors.get(source) ?? cursorAt(ring, source, stream);
      // None of the consumer's positions is remembered, or the source was dropped in between and has another ring: events may be missing.
      if (cursor === null || cursor.ring !== ring) return { kind: 'gone', source };
      stream.cursors.set(source, cursor);
      const event = nextOf(cursor, stream);
      if (event === 'gone') return { kind: 'gone', source };
      if (event !== null && (first === null || event.atMicros < first.event.atMicros)) first = { cursor, event };
    }
    if (first === null) return null;
    const { cursor, event } = first;
    const { incarnation, sequence } = event;
    const previous = cursor.sent?.incarnation === incarnation ? cursor.sent.sequence : null;
    cursor.ordinal += 1;
    cursor.sent = { incarnation, sequence };
    cursor.sinceMicros = null;
    return { kind: 'event', event, previous };
  }
}

/**
 * Starts after the latest of the consumer's positions in this source, or at its oldest event if there are no positions. Null if none of
 * them is remembered. For a source without events yet, this is called when its first event arrives.
 */
function cursorAt(ring: EventRing, source: NodeId, { after, startedMicros }: Stream): Cursor | null {
  const positions = after?.filter((position) => position.source === source) ?? [];
  const sinceMicros = after === null ? startedMicros : null;
  if (positions.length === 0) {
    const rememberedUntil = after === null ? 0 : ring.nextOrdinal;
    return { ring, positions, ordinal: ring.firstOrdinal, sinceMicros, rememberedUntil, sent: null };
  }
  let latest: Cursor | null = null;
  for (const position of positions) {
    const ordinal = ring.ordinalAfter(position);
    if (ordinal === null || (latest !== null && ordinal <= latest.ordinal)) continue;
    const sent = position.sequence === 0 ? null : position;
    latest = { ring, positions, ordinal, sinceMicros, rememberedUntil: 0, sent };
  }
  return latest;
}

/** The next event of a source that this consumer wants; others are skipped. `gone`: it has been dropped. */
function nextOf(cursor: Cursor, { kinds }: Stream): ClusterEvent | 'gone' | null {
  const { ring } = cursor;
  if (cursor.ordinal < ring.firstOrdinal) {
    if (cursor.sent !== null || ring.firstOrdinal > cursor.rememberedUntil) return 'gone';
    cursor.ordinal = ring.firstOrdinal;
  }
  for (let event = ring.at(cursor.ordinal); event !== null; event = ring.at(cursor.ordinal)) {
    const { kind } = event.details;
    const isEarlier = cursor.sinceMicros !== null && event.atMicros < cursor.sinceMicros;
    if (kind !== 'UNKNOWN' && (kinds?.has(kind) ?? true) && !isEarlier && !isKnown(event, cursor)) return event;
    cursor.ordinal += 1;
  }
  return null;
}

/** Whether the consumer already has the event, from another node that had it earlier. */
function isKnown({ incarnation, sequence }: ClusterEvent, { positions }: Cursor): boolean {
  return positions.some((position) => position.incarnation === incarnation && sequence <= position.sequence);
}

interface EventBounds {
  readonly eventsMax: number;
  readonly bytesMax: number;
}

/**
 * Bounds for the events of one source: their number, and the memory that so many take if their texts have the usual length. The leader of
 * nine nodes under load makes twenty events a second, so the default of 16,384 covers more than ten minutes.
 */
export const eventBounds = (eventsMax: number): EventBounds => ({ eventsMax, bytesMax: eventsMax * 384 });

/** About the memory that an event takes without its texts. */
const eventBytes = 256;

/**
 * The newest events of one source. A position in the ring is an ordinal, which only grows, across all incarnations of the source.
 * Invariant: within an incarnation the sequence numbers have no gaps, and every incarnation but the first in the ring begins with 1.
 */
export class EventRing {
  readonly #bounds: EventBounds;
  #events: ClusterEvent[] = [];
  #firstOrdinal = 0;
  #bytes = 0;

  constructor(bounds: EventBounds) {
    this.#bounds = bounds;
  }

  /** The ordinal of the oldest event that is remembered. */
  get firstOrdinal(): number {
    return this.#firstOrdinal;
  }

  /** The ordinal that the next event will have. */
  get nextOrdinal(): number {
    return this.#firstOrdinal + this.#events.length;
  }

  get last(): ClusterEvent | null {
    return this.#events.at(-1) ?? null;
  }

  get bytes(): number {
    return this.#bytes;
  }

  at(ordinal: number): ClusterEvent | null {
    return this.#events[ordinal - this.#firstOrdinal] ?? null;
  }

  /**
   * The ordinal of the first event of the incarnation after this sequence number; null if that is no longer remembered. The event may still
   * be to come.
   */
  ordinalAfter({ incarnation, sequence }: Omit<EventPosition, 'source'>): number | null {
    const position = this.#events.findLastIndex((event) => event.incarnation === incarnation);
    const event = this.#events[position];
    if (event === undefined) return null;
    const ordinal = this.#firstOrdinal + position - (event.sequence - sequence) + 1;
    return ordinal < this.#firstOrdinal ? null : Math.min(ordinal, this.nextOrdinal);
  }

  /** If the event does not follow the last one, the ring is cleared first, so that no consumer gets events with a gap. */
  append(event: ClusterEvent): void {
    const { last } = this;
    const wanted = last !== null && last.incarnation === event.incarnation ? last.sequence + 1 : 1;
    if (last !== null && event.sequence !== wanted) this.#begin();
    this.#events.push(event);
    this.#bytes += bytesOf(event);
    while (this.#events.length > this.#bounds.eventsMax || this.#bytes > this.#bounds.bytesMax) this.#drop();
  }

  /** Skips one ordinal, so that a consumer that had every event also notices the gap. */
  #begin(): void {
    this.#firstOrdinal = this.nextOrdinal + 1;
    this.#events = [];
    this.#bytes = 0;
  }

  #drop(): void {
    const event = this.#events.shift();
    if (event === undefined) return;
    this.#bytes -= bytesOf(event);
    this.#firstOrdinal += 1;
  }
}

function bytesOf({ details }: ClusterEvent): number {
  if (details.kind === 'ROLE') return eventBytes + details.reason.length;
  return details.kind === 'MESSAGE' ? eventBytes + details.message.length : eventBytes;
}
