/** Messages on the `forward` channel: commands on their way to the leader, and requests about their outcome. */
import * as is from '#consensus/collections/checks.ts';
import type { CommandRequest } from '#server/graph/evaluation/command.ts';
import { errorCodes, GraphError, type ErrorCode, type RecordedDetails } from '#server/graph/errors.ts';
import type { EntityId, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import type { OperationResult } from '#server/graph/payload/log-payload.ts';
import { LinkError } from '#consensus/transport/links.ts';
import type { Commit, MutationAnswer, MutationStatusAnswer } from '../node-service.ts';
import { isWhere } from './sent-conditions.ts';

const shortCharactersMax = 64;
const isClient: is.Check<string> = (value): value is string => is.string(value) && value.length <= shortCharactersMax;

const isCommandRequest: is.Check<CommandRequest> = is.fields({
  idempotencyKey: is.string,
  hash: is.string,
  client: is.optional(isClient),
  sender: is.optional(is.string),
  // Checked later by `validateCommand`, which trusts no part of it.
  command: is.recordOf<CommandRequest['command']>(),
});
const isRequest = is.variants('kind', {
  command: {
    request: isCommandRequest,
    /** How long the asking node waits for the answer. */
    waitMs: is.number,
    /** For the log. */
    requestId: is.orNull(is.string),
    /** The trace that the command belongs to. */
    traceparent: is.orNull(is.string),
  },
  /** `client`: the one that the key belongs to. Null: any client. */
  status: { idempotencyKey: is.string, client: is.orNull(isClient), waitMs: is.number },
});
export type ForwardRequest = is.Checked<typeof isRequest>;

/** A request as it is sent to another node. */
export function sentForm(asked: ForwardRequest): unknown {
  if (asked.kind !== 'command') return asked;
  const { intent: _, ...command } = asked.request.command;
  return { ...asked, request: { ...asked.request, command } };
}

const isSender = is.fields({
  actor: is.optional(is.orNull(is.string)),
  session: is.optional(is.fields({ person: is.branded<EntityId>(is.count), number: is.count, name: is.string })),
});

const isMatches = is.fields({
  type: is.string,
  where: isWhere,
  asOfIndex: is.branded<LogIndex>(is.count),
  ids: is.listOf(is.branded<EntityId>(is.count)),
});

/** The leader's answer to one command. */
export type CommandAnswer =
  | ({ readonly kind: 'done' } & MutationAnswer)
  /** Refused by the rules of the graph, and recorded in the log: every copy of the command gets this answer. */
  | ({
      readonly kind: 'refused';
      readonly commit: Commit;
      readonly code: ErrorCode;
      readonly message: string;
    } & RecordedDetails)
  /** Not appended, and this copy never will be. `details`: those of the error. */
  | {
      readonly kind: 'rejected';
      readonly code: ErrorCode;
      readonly message: string;
      readonly details?: GraphError['details'];
    }
  /** This node does not lead (any more). `appended`: the command is in an entry that may still be committed. */
  | { readonly kind: 'moved'; readonly appended: boolean }
  /** Not settled in the time given: the command is in the log, or another copy of it may still get there. */
  | { readonly kind: 'unknown' };

export type StatusAnswer =
  | { readonly kind: 'status'; readonly answer: MutationStatusAnswer }
  | { readonly kind: 'moved'; readonly appended: false };

const isCommit: is.Check<Commit> = is.fields({
  index: is.branded<LogIndex>(is.count),
  term: is.branded<Term>(is.count),
  leader: is.branded<NodeId>(is.string),
  time: is.number,
  replayed: is.flag,
});
const refusal = { code: is.oneOf(errorCodes), message: is.string };

const isCommandAnswer: is.Check<CommandAnswer> = is.variants('kind', {
  // The results come from the leader of this cluster, so only their outer form is checked.
  done: {
    commit: isCommit,
    results: is.listOf(is.recordOf<OperationResult>()),
    deletedAt: is.optional(is.branded<LogIndex>(is.count)),
  },
  refused: { commit: isCommit, ...refusal },
  rejected: { ...refusal, details: is.optional(is.record) },
  moved: { appended: is.flag },
  unknown: {},
});

const isStatusAnswer = is.variants('kind', { status: { answer: is.recordOf<MutationStatusAnswer>() }, moved: {} });

export function readForwardRequest(payload: unknown): ForwardRequest {
  if (!isRequest(payload)) throw new GraphError('BAD_INPUT', 'this version does not understand the forwarded request');
  const waitMs = Math.max(0, Math.min(60_000, payload.waitMs));
  if (payload.kind === 'status') return { ...payload, waitMs };
  if (!isSender(payload.request.command))
    throw new GraphError('BAD_INPUT', 'the subject must be a string, and the session that of a person');
  const { matches } = payload.request.command;
  if (matches !== undefined && !isMatches(matches))
    throw new GraphError('BAD_INPUT', 'this version does not understand the conditions');
  const requestId = payload.requestId?.slice(0, shortCharactersMax) ?? null;
  return { ...payload, requestId, waitMs };
}

export function readCommandAnswer(payload: unknown): CommandAnswer {
  if (!isCommandAnswer(payload)) throw unreadable();
  return payload;
}

export function readStatusAnswer(payload: unknown): StatusAnswer {
  if (!isStatusAnswer(payload)) throw unreadable();
  return payload.kind === 'status' ? payload : { kind: 'moved', appended: false };
}

/**
 * The leader's answer to a command from another node. That node has checked the command by its own schema, so if the leader finds it invalid,
 * the client has made no mistake: the schemas or the versions of the two nodes differ, as during an upgrade. Only a key from the future is the mistake of a clock.
 */
export function forOtherNode(answer: CommandAnswer): CommandAnswer {
  const isOwn =
    answer.kind !== 'rejected' || answer.code !== 'BAD_INPUT' || answer.details?.['logTimeMs'] !== undefined;
  if (isOwn) return answer;
  const message = `the leader has another schema, or runs another version, and cannot do this yet: ${answer.message}`;
  return { ...answer, code: 'SCHEMA_DIFFERS', message };
}

function unreadable(): Error {
  return new Error('this version does not understand the answer of the leader');
}

/** The error with which another node answered a request, as if it had occurred here. Null for any other failure, such as a broken link. */
export function answeredError(error: unknown): GraphError | null {
  if (!(error instanceof LinkError) || error.kind !== 'answered') return null;
  const code = errorCodes.find((known) => known === error.code);
  return code === undefined ? null : new GraphError(code, error.message);
}
