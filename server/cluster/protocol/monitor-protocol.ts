/** How nodes ask each other for events, on the `monitor` channel. */
import * as is from '#consensus/collections/checks.ts';
import type { LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import type { MemberAddress } from '#consensus/core/types.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EventDetails, MembershipChange, NodeReport } from '../node-service.ts';
import { nodeRoleOf } from '../raft-status.ts';
import { readMemberAddress } from '../membership/address-book.ts';

/** Events per answer, about 200 kB. Further ones take another request. */
export const eventsPerAnswerMax = 1_024;

const textCharactersMax = 256;
const isText: is.Check<string> = (value): value is string => is.string(value) && value.length <= textCharactersMax;
const isNodeName = is.branded<NodeId>(isText);
const isIndex = is.branded<LogIndex>(is.count);

/** A node's last event; part of its report. */
const isEventHead = is.fields({ incarnation: isText, sequence: is.count });
export type EventHead = is.Checked<typeof isEventHead>;

/** A request for the events of this incarnation after this sequence number. */
export const isEventsQuestion = is.variants('about', { events: { incarnation: isText, sequence: is.count } });
export type EventsQuestion = is.Checked<typeof isEventsQuestion>;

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

/** Messages on the `monitor` channel, which stays open while a node is unplugged. */

/** A message: a node's report about itself. */
export interface ReportMessage {
  readonly about: 'report';
  readonly report: NodeReport;
  /** As far as the reporting node knows. */
  readonly hasQuorum: boolean;
  /** A client watches the cluster through the reporting node, so the others should report changes at once. */
  readonly watching: boolean;
  /** The address of the reporting node, for nodes that do not know it. */
  readonly address: MemberAddress;
  /** The number of its last event. Nodes that have seen fewer request the rest. */
  readonly events: EventHead;
}

// A node is a member and trusted, so beyond that only the outer form of its report is checked.
const isReport = is.variants('about', {
  report: {
    report: is.fields({
      id: is.string,
      role: is.string,
      term: is.number,
      firstIndex: is.number,
      lastIndex: is.number,
      commitIndex: is.number,
      appliedIndex: is.number,
      uptimeSeconds: is.number,
      log: is.listOf(is.record),
      links: is.listOf(is.record),
      cache: is.record,
    }),
    hasQuorum: is.flag,
    watching: is.flag,
    address: is.record,
    events: isEventHead,
  },
});

/** The message as it is sent. While a node without `knowsKeyTimes` takes part, those of 0.1 refuse idempotency keys from the future. */
export function sentReport(message: ReportMessage, flags: readonly string[]): unknown {
  return { ...message, knowsKeyTimes: true, ...Object.fromEntries(flags.map((flag) => [flag, true])) };
}

/** Null for other messages. A node may only report about itself. */
export function readReportMessage(from: NodeId, payload: unknown): ReportMessage | null {
  if (!isReport(payload) || payload.report.id !== from) return null;
  const address = readMemberAddress(from, payload.address);
  return address === null ? null : { ...payload, report: payload.report as unknown as NodeReport, address };
}

const isNode = is.branded<NodeId>(is.string);

/** Checks the types only. The leader, which makes the change, checks the texts. */
const isMembershipChange: is.Check<MembershipChange> = is.variants('kind', {
  add: { id: isNode, peer: is.string, publicUrl: is.string, voter: is.flag },
  promote: { id: isNode },
  remove: { id: isNode },
});

/** Requests of an operator, passed on by another node. Questions of founding nodes use the same channel, but another value of `about`. */
const isOperatorRequest = is.variants('about', {
  plug: { plugged: is.flag },
  link: { to: isNode, connected: is.flag },
  transfer: { to: isNode },
  member: { change: isMembershipChange },
});
export type OperatorRequest = is.Checked<typeof isOperatorRequest>;

export function readOperatorRequest(payload: unknown): OperatorRequest {
  if (isOperatorRequest(payload)) return payload;
  throw new GraphError('BAD_INPUT', 'this version does not understand the request');
}

/** `index`: the commit that holds the change; 0 if it is not in the log. */
const isOperatorAnswer = is.fields({ index: is.branded<LogIndex>(is.count) });
export type OperatorAnswer = is.Checked<typeof isOperatorAnswer>;

export function readOperatorAnswer(payload: unknown): OperatorAnswer {
  if (isOperatorAnswer(payload)) return payload;
  throw new Error('this version does not understand the answer of the other node');
}

/** A request: does the database answer the node that is asked? */
export const isProbeQuestion = is.variants('about', { probe: {} });
export const isProbeAnswer = is.fields({ answers: is.flag });
export type ProbeAnswer = is.Checked<typeof isProbeAnswer>;
