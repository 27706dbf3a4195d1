import { randomUUID } from 'node:crypto';
import { impossible } from '#consensus/core/assert.ts';
import type { AsyncCall, AsyncFunctions } from '#server/gateway/context/async-functions.ts';
import type { Caller } from '#server/gateway/context/caller.ts';
import { errorCodes, GraphError, type ErrorCode } from '#server/graph/errors.ts';
import type { Log } from '#server/observability/logger.ts';
import type { ExecuteOperation, RunningCall } from './function-operations.ts';
import type { CurrentFunctions } from './current-functions.ts';
import type { JobError, SendOperation, SentByJob } from './job-client.ts';
import type { JobCall } from './job-process.ts';
import { JobRunner } from './job-runner.ts';
import { withTimes } from './times.ts';

/** A changed schema can cause these errors too. Nobody reads the answer to a webhook, so routes log them. */
const doubtfulCodes: ReadonlySet<ErrorCode> = new Set(['BAD_INPUT', 'LIMIT_EXCEEDED', 'SCHEMA_DIFFERS']);

export interface CallsOptions {
  readonly functions: CurrentFunctions;
  readonly execute: ExecuteOperation;
  readonly deadlineMs: number;
  readonly atOnceMax: number;
  readonly log: Log;
}

/**
 * Runs the async functions whose callers wait for an answer, at the node that was asked. It stores nothing and repeats nothing. They have other
 * processes than the jobs, since those end with the term of a leader.
 */
export class Calls {
  readonly #options: CallsOptions;
  readonly #runner: JobRunner;
  /** By ids of their own, since a retry has the same key and may run at the same time. */
  readonly #running = new Map<string, RunningCall>();
  #isClosed = false;

  constructor(options: CallsOptions) {
    const { deadlineMs, functions, log } = options;
    this.#options = options;
    this.#runner = new JobRunner({
      code: () => functions.code,
      jobMsMax: deadlineMs,
      execute: (id, operation) => this.#executeFor(id, operation),
      log: (level, name, text) => log[level]({ function: name }, text),
    });
    functions.whenReplaced(() => this.#runner.renew());
  }

  readonly callField: AsyncFunctions['callField'] = async (call) => {
    const input = withTimes(call.input, `${call.type}.${call.function}`, this.#options.functions.outline.times);
    const { result, index } = await this.#run(call, { input }, { mayMutate: call.type === 'Mutation' });
    return typeof result === 'string' ? { json: result, index } : impossible('a field returns JSON');
  };

  readonly callRoute: AsyncFunctions['callRoute'] = async (call) => {
    const { result } = await this.#run(call, { input: null, request: call.request }, { mayMutate: true });
    return typeof result === 'object' ? result : impossible('a route returns a response');
  };

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#runner.stop();
  }

  async #run(
    call: AsyncCall,
    given: Pick<JobCall, 'input' | 'request'>,
    { mayMutate }: Pick<RunningCall, 'mayMutate'>,
  ) {
    const { caller, function: name, key } = call;
    this.#checkRoom(caller);
    const [id, running] = [randomUUID(), { caller, mayMutate, index: caller.atLeast }];
    this.#running.set(id, running);
    const outcome = await this.#runner
      .runOnce({
        ...given,
        function: name,
        key,
        client: caller.client,
        caller: { id, me: caller.me, isLive: isLive(caller) },
      })
      .finally(() => this.#running.delete(id));
    if (outcome.kind === 'done') return { result: outcome.result, index: running.index };
    if (outcome.kind === 'failed') throw this.#failure(call, outcome.error);
    throw new GraphError('OUTCOME_UNKNOWN', `the node has stopped while ${name} was running`);
  }

  /** One client gets a quarter of the room. All clients that may not write get half, and so do all live queries. */
  #checkRoom(caller: Caller): void {
    const { atOnceMax } = this.#options;
    const callers = [...this.#running.values()].map((each) => each.caller);
    const isFull =
      callers.length >= atOnceMax ||
      callers.filter(({ client }) => client === caller.client).length >= atOnceMax / 4 ||
      [isVisitor, isLive].some((isOfGroup) => isOfGroup(caller) && callers.filter(isOfGroup).length >= atOnceMax / 2);
    if (isFull || this.#isClosed || !this.#runner.isReadyFor(caller.client))
      throw new GraphError('OVERLOADED', 'this node cannot run another function for this client now: try again');
  }

  #failure(call: AsyncCall, error: JobError): GraphError {
    const { caller, function: name } = call;
    const { log } = this.#options;
    const code = errorCodes.find((known) => known === error.code);
    const errorId = randomUUID();
    const fields = { errorId, function: name, requestId: caller.requestId, stack: error.stack ?? error.message };
    if (code === undefined || code === 'FUNCTION_FAILED') log.error(fields, 'a function of the app has failed');
    else if ('request' in call && doubtfulCodes.has(code)) log.warn(fields, 'an operation of a route was refused');
    if (code !== undefined) return new GraphError(code, error.message, error.details);
    return new GraphError('FUNCTION_FAILED', `the function ${name} has failed: the log of this node has the error`, {
      errorId,
    });
  }

  async #executeFor(id: string, operation: SentByJob): ReturnType<SendOperation> {
    const running = this.#running.get(id);
    if (running === undefined) return { data: null, error: { message: 'the call has ended, and its client with it' } };
    try {
      const { data, error, index } = await this.#options.execute(operation, {}, running);
      if (index > running.index) running.index = index;
      return { data, error };
    } catch {
      return { data: null, error: { code: 'OUTCOME_UNKNOWN', message: 'the thread that had the operation has ended' } };
    }
  }
}

function isVisitor({ role }: Caller): boolean {
  return role === null || role === 'read';
}

function isLive({ liveRun }: Caller): boolean {
  return liveRun !== undefined;
}
