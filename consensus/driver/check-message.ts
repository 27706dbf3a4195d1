import * as is from '../collections/checks.ts';
import { isAddresses } from '../core/state/configuration.ts';
import { entryKinds, type LogIndex, type Message, type NodeId, type Term } from '../core/types.ts';

export const isName: is.Check<string> = (value): value is string => is.string(value) && value !== '';
export const isNode = is.branded<NodeId>(isName);
export const isIndex = is.branded<LogIndex>(is.count);
const isTerm = is.branded<Term>(is.count);
const isEntryId = is.fields({ index: isIndex, term: isTerm });
const isEntry = is.fields({
  index: isIndex,
  term: isTerm,
  kind: is.oneOf(entryKinds),
  data: (value): value is Uint8Array => value instanceof Uint8Array,
});
const isConfiguration = is.fields({
  voters: is.listOf(isNode),
  learners: is.listOf(isNode),
  addresses: is.optional(isAddresses),
});
const envelope = { from: isNode, to: isNode, term: isTerm };
const voteRequest = { ...envelope, lastIndex: isIndex, lastTerm: isTerm, transfer: is.flag };
const voteResponse = { ...envelope, granted: is.flag };

const isMessage: is.Check<Message> = is.variants('kind', {
  'pre-vote-request': voteRequest,
  'vote-request': voteRequest,
  'pre-vote-response': voteResponse,
  'vote-response': voteResponse,
  'append-request': {
    ...envelope,
    previousIndex: isIndex,
    previousTerm: isTerm,
    entries: is.listOf(isEntry),
    commit: isIndex,
  },
  'append-response': {
    ...envelope,
    success: is.flag,
    index: isIndex,
    hintIndex: isIndex,
    hintTerm: isTerm,
    lost: is.optional(isEntryId),
  },
  'heartbeat-request': { ...envelope, commit: isIndex, readNumber: is.count },
  'heartbeat-response': {
    ...envelope,
    readNumber: is.count,
    lastIndex: isIndex,
    lost: is.optional((value): value is true => value === true),
  },
  'snapshot-request': {
    ...envelope,
    mark: is.fields({ index: isIndex, term: isTerm, configuration: isConfiguration }),
  },
  'snapshot-response': { ...envelope, index: isIndex },
  'read-index-request': { ...envelope, request: is.count },
  'read-index-response': { ...envelope, request: is.count, index: is.orNull(isIndex) },
  'timeout-now': envelope,
  reminder: { ...envelope, index: isIndex, entryTerm: isTerm },
});

/**
 * Turns a payload from a link into a message. Returns null for anything that this version does not know, or that does
 * not come from the node at the other end of the link. Such a payload is dropped, as if the network had lost it.
 */
export function checkMessage(payload: unknown, link: { readonly from: NodeId; readonly to: NodeId }): Message | null {
  return isMessage(payload) && payload.from === link.from && payload.to === link.to ? payload : null;
}
