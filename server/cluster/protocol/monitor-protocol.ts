/** Messages on the `monitor` channel, which stays open while a node is unplugged. */
import * as is from '#consensus/collections/checks.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { MemberAddress } from '#consensus/core/types.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { MembershipChange, NodeReport } from '../node-service.ts';
import { readMemberAddress } from '../membership/address-book.ts';
import { type EventHead, isEventHead } from './event-protocol.ts';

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
const hasReportForm = is.fields({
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
});
const isReport = is.variants('about', {
  report: {
    report: (value): value is NodeReport => hasReportForm(value),
    hasQuorum: is.flag,
    watching: is.flag,
    address: is.record,
    events: isEventHead,
  },
});

/** Null for other messages. A node may only report about itself. */
export function readReportMessage(from: NodeId, payload: unknown): ReportMessage | null {
  if (!isReport(payload) || payload.report.id !== from) return null;
  const address = readMemberAddress(from, payload.address);
  return address === null ? null : { ...payload, address };
}

const isNode = is.branded<NodeId>(is.string);

/** Checks the types only. The leader, which makes the change, checks the texts. */
const isMembershipChange: is.Check<MembershipChange> = is.variants('kind', {
  add: { id: isNode, peer: is.string, publicUrl: is.string, voter: is.flag },
  promote: { id: isNode },
  remove: { id: isNode },
});

/** Requests of an operator, passed on by another node. Requests of nodes that bootstrap use the same channel, but another value of `about`. */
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
export const isProbeRequest = is.variants('about', { probe: {} });
export const isProbeAnswer = is.fields({ answers: is.flag });
export type ProbeAnswer = is.Checked<typeof isProbeAnswer>;
