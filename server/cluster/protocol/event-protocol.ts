/** How nodes ask each other for events, on the `monitor` channel. */
import * as is from '#consensus/collections/checks.ts';
import type { LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import type { EventDetails } from '../node-service.ts';
import { nodeRoleOf } from '../raft-status.ts';

/** Events per answer, about 200 kB. Further ones take another request. */
export const eventsPerAnswerMax = 1_024;

const textCharactersMax = 256;
const isText: is.Check<string> = (value): value is string => is.string(value) && value.length <= textCharactersMax;
const isNodeName = is.branded<NodeId>(isText);
const isIndex = is.branded<LogIndex>(is.count);

/** A node's last event; part of its report. */
export const isEventHead = is.fields({ incarnation: isText, sequence: is.count });
export type EventHead = is.Checked<typeof isEventHead>;

/** A request for the events of this incarnation after this sequence number. */
export const isEventsRequest = is.variants('about', { events: { incarnation: isText, sequence: is.count } });
export type EventsRequest = is.Checked<typeof isEventsRequest>;

const isAnswer = is.fields({
  incarnation: isText,
  /** The sequence number of the first event. If it is higher than asked for, the events before it are forgotten. */
  first: is.count,
  events: is.listOf(
    is.fields({ atMicros: is.number, term: is.branded<Term>(is.count), details: is.record }),
    eventsPerAnswerMax,
  ),
  /** The answering node's monotonic clock, by which the events are dated. */
  nowMicros: is.number,
});

/** Source and incarnation of the events are those of the answer; sequence numbers count up from `first`. */
export interface EventsAnswer extends Omit<is.Checked<typeof isAnswer>, 'events'> {
  readonly events: readonly { readonly atMicros: number; readonly term: Term; readonly details: EventDetails }[];
}

const isEventDetails: is.Check<EventDetails> = is.variants('kind', {
  ROLE: { role: is.oneOf(Object.values(nodeRoleOf)), leader: is.orNull(isNodeName), reason: isText },
  VOTE: { candidate: isNodeName, granted: is.flag, preVote: is.flag },
  MESSAGE: {
    message: isText,
    to: isNodeName,
    messages: is.count,
    entries: is.count,
    sentAtMicros: is.number,
    dropped: is.flag,
  },
  COMMIT: { index: isIndex, mutations: is.count },
  CACHE: { hits: is.count, misses: is.count },
  LINK: { to: isNodeName, connected: is.flag },
  DATABASE: { available: is.flag, materializedIndex: isIndex },
});

/** Null for an invalid answer. An event that this version does not know keeps its number. */
export function readEventsAnswer(payload: unknown): EventsAnswer | null {
  if (!isAnswer(payload)) return null;
  const events = payload.events.map(({ atMicros, term, details }) => ({
    atMicros,
    term,
    details: isEventDetails(details) ? details : ({ kind: 'UNKNOWN' } as const),
  }));
  return { ...payload, events };
}
