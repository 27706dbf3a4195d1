import { randomFillSync } from 'node:crypto';
import { v7 } from 'uuid';
import { wasPausedAt } from '#consensus/collections/pauses.ts';
import { retry } from '#consensus/collections/retry.ts';
import { BriefMap } from '#consensus/collections/brief-map.ts';
import { LinkError } from '#consensus/transport/links.ts';
import { hashCommand, type Command, type CommandRequest } from '#server/graph/evaluation/command.ts';
import { GraphError, recordedDetails } from '#server/graph/errors.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import { idempotencyKeyCharactersMax } from '#server/graph/limits.ts';
import { validateCommand } from '#server/graph/evaluation/validate.ts';
import type { Step, StepBegin, Tracing } from '#server/observability/tracing.ts';
import { nextTick } from '../clock.ts';
import type { NodeCore } from '../node-core.ts';
import {
  answeredError,
  forOtherNode,
  readCommandAnswer,
  readForwardRequest,
  readStatusAnswer,
  sentForm,
  type CommandAnswer,
  type ForwardRequest,
  type StatusAnswer,
} from '../protocol/forward-protocol.ts';
import type { MutationAnswer, MutationRequest, MutationStatusAnswer } from '../node-service.ts';
import { needsClient } from '../leader/deduplicator.ts';
import type { LinksToLeader } from './fills.ts';

export interface MutationForwarderOptions extends Pick<
  NodeCore,
  'self' | 'declarations' | 'clock' | 'log' | 'raftStatus' | 'progress'
> {
  readonly links: LinksToLeader;
  readonly mutationDeadlineMs: number;
  /** Whether this node is still a member, and so still receives entries. */
  readonly isMember: () => boolean;
  readonly traced: TracedCommands;
  /** Answers as the leader. Called when this node leads. */
  readonly submit: (command: CommandOnItsWay) => Promise<CommandAnswer>;
  readonly status: (idempotencyKey: string, client: string | null, waitMs: number) => Promise<StatusAnswer>;
  /** This node has answered with the commit. Its own `SESSION` reads include it from now on. */
  readonly onAnswered: (index: LogIndex) => void;
}

/** Extra time for each operation: a large command takes longer, and others like it may be ahead of it. */
const operationMs = 20;
/** A leader waits no longer than this for a command, even if the request allows more. */
const deadlineMsMax = 60_000;
const pauses = { firstMs: 10, maxMs: 160 };
/** The time that an answer needs to come back and be applied here. */
const returnMs = 40;
/** If this node was paused at the deadline, it had no time to read the leader's answer or to find another leader. It then gets this much. */
const afterPauseMs = 1_000;
/** A committed mutation may wait at least this long for this node to apply it, even after its deadline. */
const applyMsMin = 200;

/** A large command is read, checked, hashed and sent in a tick of the event loop each, since each may take 50 ms. It may be invalid. */
const isLarge = ({ operations }: Command): boolean => Array.isArray(operations) && operations.length > 10;

/**
 * Handles mutations at the node that the client asked. It sends the command to the leader, and again under the same key if that fails,
 * until the deadline. A command takes effect once per key, which makes this safe; so all retries of mutations are here. It reports a
 * failure only if it is certain that no copy can take effect, and otherwise OUTCOME_UNKNOWN.
 */
export class MutationForwarder {
  readonly #options: MutationForwarderOptions;
  /** Requests that wait for a leader's answer. Bounded by the links, which bound requests. */
  readonly #asked = new BriefMap<number, Asked>();
  #lastAsked = 0;

  constructor(options: MutationForwarderOptions) {
    this.#options = options;
    options.raftStatus.onChange((now, before) => {
      if (now.leader !== null && now.leader !== before.leader) this.#leaveOthersThan(now.leader);
    });
  }

  mutate(request: MutationRequest): Promise<MutationAnswer> {
    const { idempotencyKey } = request;
    return idempotencyKey === null ? this.#mutateUnderOwnKey(request) : this.#mutateOnce(idempotencyKey, request);
  }

  async #mutateUnderOwnKey(request: MutationRequest): Promise<MutationAnswer> {
    const deadline = this.#deadlineOf(request.command);
    try {
      return await this.#mutateOnce(newKey(), request, deadline);
    } catch (error) {
      // A clock is wrong: this node's, or the one that dated the log. Nothing was recorded under that key, so a key with the log's time can
      // replace it.
      const logTimeMs = error instanceof GraphError ? error.details['logTimeMs'] : null;
      if (typeof logTimeMs !== 'number') throw error;
      return this.#mutateOnce(newKey(logTimeMs), request, deadline);
    }
  }

  #deadlineOf({ operations }: MutationRequest['command']): Deadline {
    const { clock, mutationDeadlineMs } = this.#options;
    const nowMs = clock.monotonicMs();
    const wholeMs = mutationDeadlineMs + (operations.length - 1) * operationMs;
    return {
      untilTaken: nowMs + mutationDeadlineMs,
      untilDone: nowMs + Math.max(mutationDeadlineMs, Math.min(wholeMs, deadlineMsMax)),
    };
  }

  async #mutateOnce(
    key: string,
    { command, client = null, sender, requestId, traceparent }: MutationRequest,
    deadline = this.#deadlineOf(command),
  ): Promise<MutationAnswer> {
    const { clock, declarations, log, onAnswered, progress, traced } = this.#options;
    const beganMs = clock.monotonicMs();
    if (isLarge(command)) await nextTick(clock);
    validateCommand(command, declarations);
    if (isLarge(command)) await nextTick(clock);
    const request: CommandRequest = {
      idempotencyKey: checkKey(key),
      hash: hashCommand(command),
      command,
      ...(client !== null && needsClient(key) ? { client } : {}),
      ...(sender !== undefined && { sender }),
    };
    if (isLarge(command)) await nextTick(clock);
    const answer = await this.#untilAnswered(request, { deadline, requestId, traceparent });
    const { leader } = answer.commit;
    const deletedAt = answer.kind === 'done' ? answer.deletedAt : undefined;
    const index = deletedAt ?? answer.commit.index;
    const applying = traced.begin('apply', 'internal', traceparent);
    onAnswered(index);
    if (progress.applied < index) await this.#applied(index, deadline.untilDone);
    applying?.end({ code: null });
    log.debug({ requestId, leader, index, ms: clock.monotonicMs() - beganMs }, 'a mutation is answered');
    if (answer.kind === 'refused')
      throw new GraphError(answer.code, answer.message, {
        ...recordedDetails(answer),
        commit: answer.commit,
        idempotencyKey: key,
      });
    return { commit: answer.commit, results: answer.results, ...(deletedAt && { deletedAt }) };
  }

  async mutationStatus(idempotencyKey: string, sender: string | null = null): Promise<MutationStatusAnswer> {
    const { clock, mutationDeadlineMs, status } = this.#options;
    const key = checkKey(idempotencyKey);
    const client = needsClient(key) ? sender : null;
    const deadline = clock.monotonicMs() + mutationDeadlineMs;
    const ask = async (): Promise<MutationStatusAnswer> => {
      const answer = await this.#ask<StatusAnswer>({
        local: (waitMs) => status(key, client, waitMs).catch(movedIfNoLeader),
        remote: (waitMs) => ({ kind: 'status', idempotencyKey: key, client, waitMs }),
        read: readStatusAnswer,
        // A failed request has changed nothing.
        failed: (error) => {
          const answered = answeredError(error);
          if (answered !== null && answered.code !== 'NO_LEADER') throw answered;
        },
        deadline,
      });
      if (typeof answer === 'object' && answer.kind === 'status') return answer.answer;
      throw noAnswer;
    };
    return this.#retry(ask, () => deadline).catch((error: unknown) => {
      throw error === noAnswer ? this.#noLeader({}) : error;
    });
  }

  /** Answers another node that takes this one for the leader. */
  async answer(from: NodeId, payload: unknown): Promise<CommandAnswer | StatusAnswer> {
    const { clock, log, status, submit } = this.#options;
    const asked = readForwardRequest(payload);
    if (asked.kind === 'status') return status(asked.idempotencyKey, asked.client, asked.waitMs);
    const { request, requestId, traceparent, waitMs } = asked;
    if (isLarge(request.command)) await nextTick(clock);
    const answer = await submit({ request, waitMs, traceparent });
    const index = 'commit' in answer ? answer.commit.index : null;
    log.debug({ requestId, from, outcome: answer.kind, index }, 'a forwarded mutation is answered');
    return forOtherNode(answer);
  }

  /** Resolves to the recorded result of the command. Rejects with the reason why there is none, or with OUTCOME_UNKNOWN. */
  async #untilAnswered(
    request: CommandRequest,
    { deadline, requestId, traceparent }: CommandOrigin & { readonly deadline: Deadline },
  ): Promise<CommittedAnswer> {
    const { clock, submit, traced } = this.#options;
    const details = { idempotencyKey: request.idempotencyKey };
    // A copy of the command may be in a log, or on its way into one. From then on nothing proves that it failed.
    let mayBeInLog = false;
    const send = async (untilDone: number): Promise<CommittedAnswer> => {
      const step = traced.begin('ask the leader', 'client', traceparent);
      const parent = step?.traceparent ?? null;
      const answer = await this.#ask<CommandAnswer>({
        local: (waitMs) => submit({ request, waitMs, traceparent: parent }),
        remote: (waitMs) => ({ kind: 'command', request, waitMs, requestId, traceparent: parent }),
        read: readCommandAnswer,
        deadline: untilDone,
      });
      if (step !== null) endWith(step, answer);
      if (answer === 'unclear') mayBeInLog = true;
      if (typeof answer === 'string') throw noAnswer;
      if (answer.kind === 'done' || answer.kind === 'refused') return answer;
      if (answer.kind === 'unknown' || (answer.kind === 'moved' && answer.appended)) mayBeInLog = true;
      if (answer.kind !== 'rejected' || answer.code === 'NO_LEADER') throw noAnswer;
      // The message may say that nothing was changed, which holds only for this attempt.
      if (mayBeInLog && answer.code !== 'IDEMPOTENCY_MISMATCH')
        throw outcomeUnknown(details, `one attempt got no clear answer, and the next one failed with ${answer.code}`);
      throw new GraphError(answer.code, answer.message, { ...answer.details, ...details });
    };
    const sendUntil = ({ untilDone, untilTaken }: Deadline): Promise<CommittedAnswer> =>
      this.#retry(
        () => send(untilDone),
        () => (mayBeInLog ? untilDone : untilTaken),
      );
    try {
      return await sendUntil(deadline).catch((error: unknown) => {
        if (error !== noAnswer || !wasPausedAt(clock, deadline.untilDone)) throw error;
        const latest = clock.monotonicMs() + afterPauseMs;
        return sendUntil({ untilTaken: latest, untilDone: latest });
      });
    } catch (error) {
      if (error !== noAnswer) throw error;
      if (mayBeInLog) throw outcomeUnknown(details, 'no leader confirmed it in time');
      throw this.#noLeader(details);
    }
  }

  /** Repeats an attempt that ends with `noAnswer`, until the time that `until` returns. A change of leader ends a pause. */
  #retry<Answer>(attempt: () => Promise<Answer>, until: () => number): Promise<Answer> {
    const { clock, raftStatus } = this.#options;
    let asked: NodeId | null = null;
    const ask = (): Promise<Answer> => {
      asked = raftStatus.now.leader;
      return attempt();
    };
    return retry(ask, {
      ...pauses,
      clock,
      until: (failure) => failure !== noAnswer || clock.monotonicMs() >= until(),
      pause: async (pauseMs) => {
        const { leader } = raftStatus.now;
        // If the leader has changed while the former one was asked, the new one is asked at once.
        if (leader === null || leader === asked)
          await raftStatus.changedWithin(Math.min(pauseMs, until() - clock.monotonicMs()));
      },
    });
  }

  /** One attempt. `unsent`: no leader received it. `unclear`: one may have. */
  #ask<Answer>(options: Ask<Answer>): Promise<Answer | 'unsent' | 'unclear'> {
    const { clock, raftStatus } = this.#options;
    const leftMs = options.deadline - clock.monotonicMs();
    const { leader, role } = raftStatus.now;
    return role === 'leader' ? options.local(Math.max(1, leftMs)) : this.#askOther(leader, leftMs, options);
  }

  #askOther<Answer>(
    leader: NodeId | null,
    leftMs: number,
    options: Ask<Answer>,
  ): Promise<Answer | 'unsent' | 'unclear'> {
    const { links, self } = this.#options;
    if (leader === null || leader === self || !links.isPlugged() || leftMs < returnMs) return Promise.resolve('unsent');
    const question = sentForm(options.remote(leftMs - returnMs));
    const number = ++this.#lastAsked;
    return new Promise((resolve, reject) => {
      const end = (answer: () => Answer | 'unsent' | 'unclear'): void => {
        this.#asked.delete(number);
        try {
          resolve(answer());
        } catch (error) {
          reject(error);
        }
      };
      this.#asked.set(number, { leader, leave: () => end(() => 'unclear') });
      links.request(leader, 'forward', question, { timeoutMs: leftMs }).then(
        (payload) => end(() => options.read(payload)),
        (error: unknown) =>
          end(() => {
            if (isUnseen(error)) return 'unsent';
            options.failed?.(error);
            return 'unclear';
          }),
      );
    });
  }

  /**
   * Stops waiting for former leaders when a new one is known. A leader that was cut off may keep its link and never answer. The new leader
   * is asked under the same key.
   */
  #leaveOthersThan(leader: NodeId): void {
    for (const [, asked] of this.#asked) if (asked.leader !== leader) asked.leave();
  }

  /**
   * Waits until this node has applied the commit, so that the client can read its write here once it has the answer. A node that is too far
   * behind answers all the same.
   */
  async #applied(index: LogIndex, deadline: number): Promise<void> {
    const { clock, isMember, progress } = this.#options;
    const latest = Math.max(deadline, clock.monotonicMs() + applyMsMin);
    // A removed node applies nothing any more, and may learn of its removal only while it waits.
    while (progress.applied < index && isMember() && clock.monotonicMs() < latest) {
      try {
        await progress.whenApplied(index, Math.min(latest, clock.monotonicMs() + applyMsMin));
      } catch (error) {
        // The node stops, or too many operations wait already: the next wait would be refused at once, too.
        if (!(error instanceof GraphError && error.code === 'DEADLINE_EXCEEDED')) return;
      }
    }
  }

  #noLeader(details: Readonly<Record<string, unknown>>): GraphError {
    const { hasQuorum } = this.#options.raftStatus.now;
    return hasQuorum
      ? new GraphError('NO_LEADER', 'no leader could be reached in time; this request changed nothing', details)
      : new GraphError(
          'NO_QUORUM',
          'this node cannot reach a majority of the cluster; this request changed nothing',
          details,
        );
  }
}

/**
 * Monotonic milliseconds. Until `untilTaken` this node looks for a leader. Until `untilDone` a leader that has taken the command may work
 * on it.
 */
interface Deadline {
  readonly untilTaken: number;
  readonly untilDone: number;
}

/** A request to the leader, whether it is this node or another one. */
interface Ask<Answer> {
  readonly local: (waitMs: number) => Promise<Answer>;
  readonly remote: (waitMs: number) => ForwardRequest;
  readonly read: (payload: unknown) => Answer;
  /** May throw an error that makes further attempts pointless. */
  readonly failed?: (error: unknown) => void;
  readonly deadline: number;
}

type CommittedAnswer = Extract<CommandAnswer, { kind: 'done' | 'refused' }>;

/** Thrown by an attempt that no leader has answered. */
const noAnswer = new Error('no leader has answered');

type CommandOrigin = Pick<MutationRequest, 'requestId' | 'traceparent'>;

/** A request on its way to a leader. */
interface Asked {
  readonly leader: NodeId;
  /** Stops waiting. It is unclear whether the request took effect. */
  leave(): void;
}

/** This node stopped leading while it looked a mutation up. The next leader is asked, as if another node had answered so. */
function movedIfNoLeader(error: unknown): StatusAnswer {
  if (error instanceof GraphError && error.code === 'NO_LEADER') return { kind: 'moved', appended: false };
  throw error;
}

/** Whether the request certainly did not reach the other node's queue: it was not sent, or it was refused before it was read. */
function isUnseen(error: unknown): boolean {
  if (!(error instanceof LinkError)) return false;
  return error.kind === 'unsent' || (error.kind === 'answered' && unseenCodes.has(error.code));
}

const unseenCodes = new Set(['NO_HANDLER', 'OVERLOADED']);

function checkKey(key: string): string {
  const length = key.length;
  if (length === 0 || length > idempotencyKeyCharactersMax || !key.isWellFormed())
    throw new GraphError(
      'BAD_INPUT',
      `an idempotency key has 1 to ${idempotencyKeyCharactersMax} characters, not ${length}`,
    );
  return key;
}

function outcomeUnknown(details: Readonly<Record<string, unknown>>, why: string): GraphError {
  return new GraphError(
    'OUTCOME_UNKNOWN',
    `it is unknown whether this took effect (${why}): query mutationStatus, or send it again with the same idempotencyKey`,
    details,
  );
}

/** Traces the steps of a command, at the node that was asked and at the leader. Steps are null if nothing is traced. */
export class TracedCommands {
  readonly #tracing: Tracing | null;

  constructor(tracing: Tracing | null) {
    this.#tracing = tracing;
  }

  /** Begins a step on this node, as a part of the one that `parent` names. */
  begin(name: string, kind: StepBegin['kind'], parent: string | null): Step | null {
    return this.#tracing?.begin({ name, kind, parent }) ?? null;
  }

  /** Traces the step at the leader, from its queue to its answer: the command is evaluated, appended and committed. */
  commit(
    submit: (request: CommandRequest, waitMs: number) => Promise<CommandAnswer>,
    { request, waitMs, traceparent }: CommandOnItsWay,
  ): Promise<CommandAnswer> {
    const step = this.begin('commit', 'server', traceparent);
    const answered = submit(request, waitMs);
    return step === null ? answered : this.#untilAnswered(step, answered);
  }

  async #untilAnswered(step: Step, answered: Promise<CommandAnswer>): Promise<CommandAnswer> {
    try {
      const answer = await answered;
      endWith(step, answer);
      return answer;
    } catch (error) {
      step.end({ code: 'INTERNAL_SERVER_ERROR' });
      throw error;
    }
  }
}

interface CommandOnItsWay {
  readonly request: CommandRequest;
  readonly waitMs: number;
  /** The trace context of the caller. */
  readonly traceparent: string | null;
}

/** Ends a step with the outcome of its command. A string is the reason why there was no answer. */
function endWith(step: Step, answer: CommandAnswer | string): void {
  if (typeof answer === 'string') return step.end({ code: answer });
  if (answer.kind === 'moved' || answer.kind === 'unknown') return step.end({ code: answer.kind });
  if (answer.kind === 'rejected') return step.end({ code: answer.code });
  const { index, term, leader } = answer.commit;
  const attributes = { 'instaface.index': index, 'instaface.term': term, 'instaface.leader': leader };
  step.end({ code: answer.kind === 'refused' ? answer.code : null, attributes });
}

const randomBytesOfKey = 16;
/** For 256 keys. The system takes several times as long to return random bytes as the rest of a key takes. */
const random = new Uint8Array(256 * randomBytesOfKey);
let used = random.length;

/** A new idempotency key: a UUIDv7, whose timestamp is the present time or `msecs`. */
export function newKey(msecs = Date.now()): string {
  if (used === random.length) {
    randomFillSync(random);
    used = 0;
  }
  used += randomBytesOfKey;
  return v7({ msecs, random: random.subarray(used - randomBytesOfKey, used) });
}
