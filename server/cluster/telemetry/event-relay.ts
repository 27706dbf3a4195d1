import type { Links } from '#consensus/transport/links.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { EventDetails } from '../node-service.ts';
import {
  eventsPerAnswerMax,
  readEventsAnswer,
  type EventHead,
  type EventsAnswer,
  type EventsRequest,
} from '../protocol/event-protocol.ts';
import type { EventFeed } from './event-feed.ts';
import type { OwnEvents } from './own-events.ts';

interface EventRelayOptions {
  readonly self: NodeId;
  readonly incarnation: string;
  readonly links: Pick<Links, 'request'>;
  readonly feed: EventFeed;
  readonly own: OwnEvents;
  readonly members: () => readonly NodeId[];
}

const answerMsMax = 1_500;
/** The clock of a new process is measured so often at once: its first answer may be late, because nodes are busy when they start. */
export const firstMeasurements = 5;

/**
 * Fetches the events of the other nodes. Each node reports its last event, and a node that lacks some requests them from the node where
 * they happened, never from a third one. Requests use the `monitor` channel, so a node that is cut off or unplugged still delivers its
 * events. A failed request is repeated after the next report.
 */
export class EventRelay {
  readonly #options: EventRelayOptions;
  /** Nodes that are being asked: one request at a time for each. */
  readonly #asking = new Set<NodeId>();
  readonly #clocks = new Map<NodeId, { readonly incarnation: string; readonly offset: ClockOffset }>();
  #stopped = false;

  constructor(options: EventRelayOptions) {
    this.#options = options;
  }

  /** The last event of this node. */
  head(): EventHead {
    const { incarnation, own } = this.#options;
    return { incarnation, sequence: own.sequence };
  }

  answer({ incarnation: asked, sequence }: EventsRequest): EventsAnswer {
    const { feed, incarnation, own, self: source } = this.#options;
    const after = asked === incarnation ? sequence : 0;
    const events = feed.eventsAfter({ source, incarnation, sequence: after }, eventsPerAnswerMax);
    return {
      incarnation,
      first: events[0]?.sequence ?? after + 1,
      events: events.map(({ atMicros, term, details }) => ({ atMicros, term, details })),
      nowMicros: own.nowMicros(),
    };
  }

  /** Another node has reported its last event. */
  onHead(from: NodeId, head: EventHead): void {
    const { feed, members } = this.#options;
    if (this.#stopped || this.#asking.has(from) || !this.#lacks(from, head) || !members().includes(from)) return;
    if (feed.lastOf(from) === null) this.#forgetOthers();
    this.#asking.add(from);
    this.#bring(from, head)
      // The link or the other node is down. If another report comes, it leads to another request.
      .catch(() => undefined)
      .finally(() => this.#asking.delete(from));
  }

  stop(): void {
    this.#stopped = true;
  }

  async #bring(from: NodeId, head: EventHead): Promise<void> {
    const { feed } = this.#options;
    while (this.#lacks(from, head)) {
      const known = feed.lastOf(from);
      const sequence = known?.incarnation === head.incarnation ? known.sequence : 0;
      const offset = await this.#clockOf(from, head);
      if (offset === null) return;
      const answer = await this.#ask(from, { incarnation: head.incarnation, sequence }, offset);
      // There are no more events, or the node was restarted. In that case its next report leads to another request.
      if (answer === null || answer.events.length === 0 || answer.first <= sequence) return;
      this.#take(from, answer, offset.micros);
    }
  }

  /** Requests the events after `head`, and measures the other clock. Null if this or the other process ends. */
  async #ask(from: NodeId, head: EventHead, offset: ClockOffset): Promise<EventsAnswer | null> {
    const { links, own } = this.#options;
    const request: EventsRequest = { about: 'events', ...head };
    const askedMicros = own.nowMicros();
    const answer = readEventsAnswer(await links.request(from, 'monitor', request, { timeoutMs: answerMsMax }));
    if (this.#stopped || answer?.incarnation !== head.incarnation) return null;
    offset.measure(askedMicros, own.nowMicros(), answer.nowMicros);
    return answer;
  }

  async #clockOf(from: NodeId, head: EventHead): Promise<ClockOffset | null> {
    const known = this.#clocks.get(from);
    if (known?.incarnation === head.incarnation) return known.offset;
    const offset = new ClockOffset();
    // An answer to a request about the events after the last one is short.
    for (let times = 0; times < firstMeasurements; times++) {
      if ((await this.#ask(from, head, offset)) === null) return null;
    }
    this.#clocks.set(from, { incarnation: head.incarnation, offset });
    return offset;
  }

  /** A new measurement of the clock may be lower than the one before. The events of a node stay in order nevertheless. */
  #take(source: NodeId, { incarnation, first, events }: EventsAnswer, offset: number): void {
    const { feed } = this.#options;
    const last = feed.lastOf(source);
    let earliest = last?.incarnation === incarnation ? last.atMicros : -Infinity;
    events.forEach(({ atMicros, term, details }, position) => {
      earliest = Math.max(earliest, atMicros + offset);
      const at = { sequence: first + position, atMicros: earliest, term };
      feed.append({ source, incarnation, ...at, details: inOurTime(details, offset) });
    });
  }

  #lacks(from: NodeId, head: EventHead): boolean {
    const known = this.#options.feed.lastOf(from);
    return known?.incarnation !== head.incarnation || known.sequence < head.sequence;
  }

  /** Called for a new node: drops the events of former members. */
  #forgetOthers(): void {
    const { feed, members } = this.#options;
    const staying = members();
    feed.retain(staying);
    for (const id of this.#clocks.keys()) if (!staying.includes(id)) this.#clocks.delete(id);
  }
}

function inOurTime(details: EventDetails, offset: number): EventDetails {
  return details.kind === 'MESSAGE' ? { ...details, sentAtMicros: details.sentAtMicros + offset } : details;
}

/** How far two clocks may drift apart, in microseconds a second. NTP assumes the same (RFC 5905, `PHI`). */
const driftMicrosPerSecond = 15;

/**
 * The difference between another process's clock and this one's. A request and its answer measure it, exact to half the time between them.
 * The most exact measurement counts, until its possible drift has made it less exact than a new one. If a new one contradicts it, a clock
 * stood still: that of a machine that was suspended does.
 */
export class ClockOffset {
  #micros = 0;
  #errorMicros = Infinity;
  #measuredMicros = 0;

  get micros(): number {
    return this.#micros;
  }

  /** `askedMicros`, `answeredMicros`: by this clock. `otherMicros`: by the other one, when it answered. */
  measure(askedMicros: number, answeredMicros: number, otherMicros: number): void {
    const errorMicros = (answeredMicros - askedMicros) / 2;
    const micros = Math.round(answeredMicros - errorMicros - otherMicros);
    const drift = ((answeredMicros - this.#measuredMicros) / 1_000_000) * driftMicrosPerSecond;
    const errorNow = this.#errorMicros + drift;
    if (errorMicros > errorNow && Math.abs(micros - this.#micros) <= errorMicros + errorNow) return;
    this.#micros = micros;
    this.#errorMicros = errorMicros;
    this.#measuredMicros = answeredMicros;
  }
}
