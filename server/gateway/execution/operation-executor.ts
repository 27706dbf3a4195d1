import {
  createSourceEventStream,
  OperationTypeNode,
  validateSubscriptionArgs,
  type ExecutionResult,
  type GraphQLError,
} from 'graphql';
import type { Declarations } from '#server/graph/declarations.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { NodeService, ReadOptions, ReadSession } from '#server/cluster/node-service.ts';
import type { Log } from '#server/observability/logger.ts';
import type { AsyncFunctions } from '../context/async-functions.ts';
import { ExplainedLists } from '../context/explain-lists.ts';
import type { ModuleService } from '../context/module-services.ts';
import type { GatewayCounters } from '../gateway-options.ts';
import { andThen, isPromise, orElse, withEnd, type MaybePromise } from '../context/maybe-promise.ts';
import { OperationContext } from '../operation/operation-context.ts';
import { ExplainReader } from '../context/explain-reader.ts';
import { policyOf, runsMax } from '../context/run-policy.ts';
import type { Need } from '../context/needs.ts';
import { Reader } from '../context/reader.ts';
import { RulesInForce } from '../context/rules-in-force.ts';
import { inSlice } from '../context/time-slices.ts';
import { fieldPlacesIn } from '../documents/field-places.ts';
import type { StreamEvent } from '../resolvers/resolver.ts';
import { AnswerParts, JsonText } from './answer-parts.ts';
import { asRequestError, clientError, fittingErrors } from '../client-errors.ts';
import { FieldMisses } from './field-misses.ts';
import { digestOf } from './live-queries.ts';
import { planOperation, keysFromHeader, type OperationPlan, type OperationRequest } from './operation-plan.ts';
import type { StartedProgram } from './operation-program.ts';
import { oversized, type ProgramResult } from './program-run.ts';
import type { ResponseReport } from '#schema/response-report.ts';
import { cachedReportText, reportOf } from './response-report.ts';
import { SharedAnswer } from './shared-answers.ts';
import { SharedIds } from './shared-ids.ts';
import { SlowOperations } from './slow-operations.ts';
import { endedWith, ResultStream } from '../result-stream.ts';
import { cacheKeyFor, type CachedResponse, type ResponseCache, type ResponseCacheKey } from './response-cache.ts';
import { AnswerMemory } from '../memory/answer-memory.ts';
import type { MemoryBudget } from '../memory/memory-budget.ts';
import { noMemory, unanswered } from '../memory/memory-errors.ts';
import type { Reservation } from '../memory/reservation.ts';
import { MemoryRetries } from '../memory/memory-retries.ts';
import { sentBytes } from '../memory/estimates.ts';

/** The log index of an answer that was made without a read session. */
const none = 0 as LogIndex;

interface Begun {
  readonly request: OperationRequest;
  readonly plan: OperationPlan;
  readonly startedMs: number;
  readonly memory: AnswerMemory;
}

interface Execution extends Begun {
  readonly session: ReadSession | null;
  /** The key of the response in the cache. Null if the response will not be cached. */
  readonly cacheKey: ResponseCacheKey | null;
  readonly reader: Reader;
  readonly context: OperationContext;
  readonly program: StartedProgram;
  readonly parts: AnswerParts | null;
  readonly shared: SharedAnswer | null;
  runs: number;
  /** The fields that wait for a fill. Null if everything was in memory so far. */
  misses: FieldMisses | null;
}

/** The result of an operation that was not executed. */
export interface RequestErrorResult {
  readonly errors: readonly GraphQLError[];
}

/** Both parts are JSON. Each character stands for one byte of the UTF-8 text. */
export interface ResponseText {
  readonly data: string;
  readonly extensions: string;
}

interface ExecutorOptions {
  readonly service: NodeService;
  readonly declarations: Declarations;
  readonly moduleServices: readonly ModuleService[];
  readonly asyncFunctions?: AsyncFunctions | undefined;
  /** Operations that take so long are logged. Default: none is. */
  readonly slowOperationMs?: number;
  /** The maximum cost of one operation, in objects that its answer may hold. */
  readonly costMax: number;
  readonly log: Log;
  readonly counters: GatewayCounters;
  readonly responseCache: ResponseCache;
  readonly budget: MemoryBudget;
}

/**
 * Runs a document over one read session until one run has read everything at a single log index. Mutations take effect only in the first
 * run; later runs read their payloads. If everything is in memory, a query does not wait and creates no promise, unless its answer is long.
 */
export class OperationExecutor {
  readonly #options: ExecutorOptions;
  readonly #rules: RulesInForce;
  readonly #slow: SlowOperations;
  readonly #retries = new MemoryRetries();

  constructor(options: ExecutorOptions) {
    this.#options = options;
    this.#slow = new SlowOperations(options.log, options.slowOperationMs ?? 0);
    this.#rules = new RulesInForce({ ...options, onChange: () => options.responseCache.clear() });
  }

  /** Never rejects and never throws: errors are in the result, in the form that clients see. `rootValue`: the event of a subscription. */
  execute(request: OperationRequest, rootValue?: unknown): MaybePromise<ExecutionResult> {
    const reservation = request.memory?.retain() ?? this.#options.budget.open(request.client);
    const memory = new AnswerMemory(reservation, isMutation(request) ? 'payload' : 'answer');
    const recover = (error: unknown): MaybePromise<ExecutionResult> =>
      error === noMemory ? this.#retry(request, rootValue, reservation, memory) : this.refused(error);
    return withEnd(
      () => orElse(() => this.#attempt(request, rootValue, memory), recover),
      () => reservation.release(),
    );
  }

  /** Executes an operation again that has run out of memory, unless it has had effects. */
  async #retry(
    request: OperationRequest,
    rootValue: unknown,
    reservation: Reservation,
    { wantedBytes }: AnswerMemory,
  ): Promise<ExecutionResult> {
    reservation.resize(isMutation(request) ? 'payload' : 'answer', 0);
    if (isMutation(request)) return this.#withoutData(unanswered);
    if (request.operation.asyncFields.size > 0) return this.#withoutData(reservation.refusal());
    const attempt = (memory: AnswerMemory) => this.#attempt(request, rootValue, memory);
    try {
      const result = await this.#retries.run({ reservation, wantedBytes, signal: request.signal, attempt });
      return result ?? this.#withoutData(request.signal.aborted ? noMemory : reservation.refusal());
    } catch (error) {
      return this.refused(error);
    }
  }

  #withoutData(error: GraphError): ExecutionResult {
    this.#options.counters.error(error.code);
    return { errors: [clientError(error, this.#options.log)], data: null };
  }

  /** Throws `noMemory`, or the reason why the operation is refused. */
  #attempt(request: OperationRequest, rootValue: unknown, memory: AnswerMemory): MaybePromise<ExecutionResult> {
    return inSlice(request.client, () => {
      const startedMs = performance.now();
      const plan = planOperation(request, this.#options.costMax);
      const { client, operation } = request;
      const read = { consistency: plan.consistency, atLeast: plan.atLeast, client, memory };
      const session = andThen(this.#open(operation.readsGraph, read), (open) => this.#withRules(request, open));
      // For an event of a subscription, the session must include the commit that the event is about.
      const isEvent = operation.type === OperationTypeNode.SUBSCRIPTION && plan.atLeast > 0;
      const opened = isEvent ? andThen(session, (open) => advanced(open, plan.atLeast)) : session;
      return andThen(opened, (open) => this.#begin({ request, plan, startedMs, memory }, open, rootValue));
    });
  }

  /** Starts a subscription. Resolves to its results, one for each event, or to the errors if it cannot start. Never rejects. */
  async subscribe(request: OperationRequest): Promise<ResultStream<ExecutionResult> | RequestErrorResult> {
    const { costMax, log } = this.#options;
    const { definition, document } = request.operation;
    const ended = endedWith(request.signal);
    const { signal } = ended;
    const refused = (reason: unknown): RequestErrorResult => {
      ended.abort();
      return this.refused(reason);
    };
    try {
      // The operation is checked before its source starts. The check at each event would be too late.
      planOperation(request, costMax);
      const { errors } = request.operation.program.variables(request.variableValues);
      if (errors !== undefined) return refused(errors);
      const failure = request.operation.readsGraph && this.#lacksRules(request) ? await this.#rules.load() : null;
      if (failure !== null) return refused(failure);
      const parts = { ...this.#options, rules: this.#rules, reader: new Reader(null), session: null };
      const subscription = validateSubscriptionArgs({
        schema: document.schema,
        document: document.node,
        contextValue: new OperationContext({ ...parts, request: { ...request, signal } }),
        variableValues: request.variableValues ?? null,
        operationName: definition.name?.value ?? null,
      });
      if (!('schema' in subscription)) return refused(subscription);
      const source = await createSourceEventStream(subscription);
      if (!(Symbol.asyncIterator in source)) return refused(source.errors ?? []);
      // The resolvers of Subscription yield only such events.
      const events = (source as AsyncIterable<StreamEvent<unknown>>)[Symbol.asyncIterator]();
      let sentDigest = '';
      const next = async (): Promise<ExecutionResult | null> => {
        try {
          for (;;) {
            // The last result has been sent, or was not new.
            request.memory?.resize('answer', 0);
            const event = await events.next();
            if (event.done === true || signal.aborted) return null;
            const result = await this.execute({ ...request, atLeast: event.value.atLeast }, event.value);
            if (event.value.isState !== true) return result;
            const digest = await digestOf(result, request.client);
            if (digest === sentDigest) continue;
            sentDigest = digest;
            return result;
          }
        } catch (error) {
          ended.abort();
          return { errors: [clientError(error, log)] };
        }
      };
      return new ResultStream(ended, next, () => events.return?.());
    } catch (error) {
      return refused(error);
    }
  }

  /**
   * Answers a request that is equal to an earlier one, byte for byte, without parsing it. Null: it must be executed, since its response is not
   * cached or no longer true, or the read has to wait or fails. `atLeast`: the header `instaface-at-least`.
   */
  cachedResponse(cacheKey: ResponseCacheKey, atLeast: LogIndex): ResponseText | null {
    const startedMs = performance.now();
    const { responseCache, counters, service, costMax } = this.#options;
    // This empties the cache if the rules have changed.
    this.#rules.now();
    const answer = responseCache.find(cacheKey);
    // A LINEARIZABLE read always waits.
    if (answer === undefined || answer.consistency === 'LINEARIZABLE') return null;
    const opened = this.#open(answer.readsGraph, { consistency: answer.consistency, atLeast });
    if (isPromise(opened)) {
      opened.then(({ session }) => session?.close()).catch(() => undefined);
      return null;
    }
    const { session, failure } = opened;
    const isTrue = failure === null && responseCache.isTrueAt(cacheKey, answer, session);
    session?.close();
    if (!isTrue) return null;
    const totalMs = performance.now() - startedMs;
    const report = cachedReportText(
      service,
      session?.index() ?? service.raftStatus().appliedIndex,
      totalMs,
      answer.isRestricted,
    );
    counters.operation('query', totalMs);
    const extensions = `{"instaface":${report},"cost":{"estimated":${answer.cost},"max":${costMax}}}`;
    return { data: answer.data, extensions };
  }

  /** Opens a read session. If that fails, fields that need no look-up are still answered, and every look-up fails with the reason. */
  #open(readsGraph: boolean, read: ReadOptions): MaybePromise<Opened> {
    if (!readsGraph) return { session: null, failure: null };
    const { service } = this.#options;
    const failed = (error: unknown): Opened => {
      if (error instanceof GraphError) return { session: null, failure: error };
      throw error;
    };
    try {
      const session = service.openRead(read);
      if (!isPromise(session)) return { session, failure: null };
      return session.then((open) => ({ session: open, failure: null }), failed);
    } catch (error) {
      return failed(error);
    }
  }

  #lacksRules({ actor, role }: OperationRequest): boolean {
    return !this.#rules.isKnown() && (actor !== undefined || role !== 'operate');
  }

  /** Waits until the rules for the client are known. If they cannot be read, every look-up fails. */
  #withRules(request: OperationRequest, opened: Opened): MaybePromise<Opened> {
    if (opened.session === null || !this.#lacksRules(request)) return opened;
    return this.#rules.load().then((failure) => {
      if (failure === null) return opened;
      opened.session?.close();
      return { session: null, failure };
    });
  }

  #begin(begun: Begun, { session, failure }: Opened, rootValue: unknown): MaybePromise<ExecutionResult> {
    const { memory, request } = begun;
    const { operation, variableValues, idempotencyKey = null } = request;
    const { service, declarations, moduleServices, responseCache } = this.#options;
    const requested = failure === null && !responseCache.isOff ? cacheKeyFor(request) : null;
    const cached = requested === null ? null : this.#fromCache(requested, begun, session);
    if (cached !== null) return cached;
    const cacheKey = requested !== null && responseCache.wants(requested, operation) ? requested : null;
    const plans = request.wantsPlans === true ? new ExplainedLists(fieldPlacesIn(operation.document.node)) : null;
    const reader = plans === null ? new Reader(session, memory) : new ExplainReader(session, memory, plans);
    if (cacheKey !== null || request.onRead !== undefined) reader.noteDependencies();
    if (failure !== null) reader.fail(failure);
    const keyOf = idempotencyKey === null ? null : keysFromHeader(idempotencyKey, operation);
    const usesParts = session !== null && plans === null && !responseCache.isOff;
    const context = new OperationContext({
      service,
      declarations,
      rules: this.#rules,
      moduleServices,
      asyncFunctions: this.#options.asyncFunctions,
      reader,
      session,
      request,
      keyOf,
      plans,
      fieldNames: operation.type === OperationTypeNode.QUERY ? operation.document.fieldNames : undefined,
      idsCache: usesParts ? new SharedIds(responseCache, reader, session) : undefined,
    });
    const start = (): MaybePromise<ExecutionResult> => {
      const isWhole = request.asText === true && operation.type === OperationTypeNode.QUERY;
      const parts = isWhole && usesParts ? new AnswerParts({ responseCache, reader, session, context }) : null;
      const program = operation.program.start({ rootValue, context, variableValues, parts });
      if (!('run' in program)) return this.refused(program);
      const shared = parts && SharedAnswer.of(request, parts);
      return this.#actAndRun({
        ...begun,
        session,
        cacheKey,
        reader,
        context,
        program,
        parts,
        shared,
        runs: 0,
        misses: null,
      });
    };
    return withEnd(start, () => {
      memory.end();
      session?.close();
    });
  }

  /** The cached response, if it is still true. */
  #fromCache(
    cacheKey: ResponseCacheKey,
    { request, plan, startedMs, memory }: Begun,
    session: ReadSession | null,
  ): ExecutionResult | null {
    const { responseCache, counters, service, costMax } = this.#options;
    const answer = responseCache.find(cacheKey);
    if (answer === undefined || !responseCache.isTrueAt(cacheKey, answer, session)) return null;
    session?.close();
    memory.finish(answer.data.length);
    request.onRead?.({
      reuse: answer.reuse,
      outdatedAtMs: answer.outdatedAtMs,
      dependencies: this.#rules.isWaiting ? null : answer.dependencies,
      trueSince: session?.index() ?? none,
    });
    const totalMs = performance.now() - startedMs;
    counters.operation(request.operation.type, totalMs);
    const { isRestricted } = answer;
    const report = reportOf({
      service,
      session,
      latestCommit: 0 as LogIndex,
      runs: 0,
      partial: [],
      totalMs,
      isRestricted,
    });
    const text = decodedText(answer);
    return {
      data: request.asText === true ? text : text.toJSON(),
      extensions: {
        instaface: { ...report, cacheHits: isRestricted ? 0 : 1 },
        cost: { estimated: plan.cost, max: costMax },
      },
    };
  }

  /** Mutations and async fields take effect before the first run, so that no run waits for them at an old log index. */
  #actAndRun(execution: Execution): MaybePromise<ExecutionResult> {
    const { program, request } = execution;
    const { asyncFields } = request.operation;
    if (!isMutation(request) && asyncFields.size === 0) return this.#run(execution);
    const acted = inSlice(request.client, () =>
      isMutation(request) ? program.act() : program.actTogether(asyncFields),
    );
    return andThen(acted, () => this.#run(execution));
  }

  #run(execution: Execution): MaybePromise<ExecutionResult> {
    return inSlice(execution.request.client, () => this.#runNow(execution));
  }

  #runNow(execution: Execution): MaybePromise<ExecutionResult> {
    execution.runs++;
    execution.memory.beginRun();
    const { program, reader, session, shared } = execution;
    reader.beginRun({ isFindingMore: () => program.isFindingMore, onMiss: (need) => noteMiss(execution, need) });
    execution.context.followRules();
    execution.context.plans?.beginRun(() => program.askingField);
    const failed = (error: unknown): MaybePromise<ExecutionResult> => {
      if (error === oversized) return this.#giveUp(execution, oversized);
      if (error === noMemory) return this.#outOfMemory(execution);
      throw error;
    };
    let result: MaybePromise<ProgramResult>;
    try {
      const run = () => program.run(() => session?.willYield());
      result = shared === null ? run() : shared.result(execution.runs, run);
    } catch (error) {
      return failed(error);
    }
    if (!isPromise(result)) return this.#endRun(execution, result);
    // Writing a long answer as JSON takes a time slice too.
    return result.then((made) => inSlice(execution.request.client, () => this.#endRun(execution, made)), failed);
  }

  /** Finishes the operation if the run read everything at one log index. Otherwise runs it again. */
  #endRun(execution: Execution, result: ProgramResult): MaybePromise<ExecutionResult> {
    const { session, reader, request } = execution;
    const { failure, hasLooked, hasMissed } = reader;
    // A resolver may have caught the error.
    if (execution.memory.wantedBytes > 0) return this.#outOfMemory(execution);
    if (failure !== null && hasMissed) return this.#giveUp(execution, failure);
    if (failure !== null || !hasLooked) return this.#finish(execution, result);
    const isFinal = !hasMissed || !needsWarmRun(execution, result);
    const decide = (isAtOneIndex: boolean): MaybePromise<ExecutionResult> => {
      if (isAtOneIndex && isFinal) return this.#finish(execution, result);
      if (request.signal.aborted)
        return this.#giveUp(execution, new GraphError('DEADLINE_EXCEEDED', 'the client no longer waits'));
      if (!policyOf(execution.runs).isLast) return reader.untilFilled().then(() => this.#run(execution));
      return this.#giveUp(
        execution,
        new GraphError('BUSY', `the graph changed in each of ${runsMax} runs of this query; try again`),
      );
    };
    const failed = (error: unknown): MaybePromise<ExecutionResult> => {
      if (error instanceof GraphError) return this.#giveUp(execution, error);
      throw error;
    };
    try {
      const ended = session?.endRun() ?? true;
      return isPromise(ended) ? ended.then(decide, failed) : decide(ended);
    } catch (error) {
      return failed(error);
    }
  }

  /** A mutation still tells of its commits. For other operations it throws `noMemory`, so that they begin again. */
  #outOfMemory(execution: Execution): MaybePromise<ExecutionResult> {
    if (isMutation(execution.request)) {
      const { code, details, message } = execution.request.memory?.refusal() ?? noMemory;
      // Another instance of the error fails single fields, and does not end the run.
      return this.#giveUp(execution, new GraphError(code, message, details));
    }
    execution.reader.fail(noMemory);
    throw noMemory;
  }

  /** Runs the operation a last time, with every look-up failing: its commits, and fields that need no look-up, still reach the client. */
  #giveUp(execution: Execution, error: GraphError): MaybePromise<ExecutionResult> {
    const { program, reader } = execution;
    reader.fail(error);
    execution.memory.beginRun();
    execution.context.plans?.stop();
    if (!isTooLarge(execution)) return andThen(program.run(), (made) => this.#finish(execution, made));
    return this.#finish(execution, { data: null, errors: [], errorsLeftOut: 0, bytes: 0 });
  }

  #finish(execution: Execution, result: ProgramResult): ExecutionResult {
    const { counters, log, costMax } = this.#options;
    const { failure } = execution.reader;
    const { requestId, operation } = execution.request;
    const isRefused = isTooLarge(execution);
    const errors = isRefused
      ? [clientError(failure, log)]
      : fittingErrors(result.errors.map((error) => clientError(error, log, requestId)));
    const errorsLeftOut = isRefused ? 0 : result.errorsLeftOut + result.errors.length - errors.length;
    const { runs, startedMs, plan, parts, cacheKey, memory } = execution;
    const { data } = result;
    const isWritten = errors.length === 0 && data !== null && (parts !== null || cacheKey !== null);
    const text = isWritten ? (parts?.textOf(data) ?? JSON.stringify(data)) : null;
    memory.finish(text === null ? result.bytes : sentBytes(text));
    const shown = this.#tellReads(execution);
    const totalMs = performance.now() - startedMs;
    counters.operation(operation.type, totalMs);
    counters.runs(runs);
    for (const error of errors) counters.error(String(error.extensions['code']));
    const report = this.#report(execution, totalMs, errorsLeftOut);
    const extensions = {
      instaface: shown === undefined ? report : { ...report, shown: String(shown) },
      cost: { estimated: plan.cost, max: costMax },
    };
    if (isRefused) return { errors, data: null, extensions };
    if (errors.length > 0)
      return { errors, data: parts === null || data === null ? data : parts.plain(data), extensions };
    if (text === null) return { data, extensions };
    this.#cache(execution, text);
    return { data: parts === null || data instanceof JsonText ? data : new JsonText(text), extensions };
  }

  /** Calls `onRead`. For a live query with async fields, it returns the log index of the earliest read. */
  #tellReads({ context, reader, request, session }: Execution): LogIndex | undefined {
    if (request.onRead === undefined) return undefined;
    const own = {
      reuse: context.reuse,
      outdatedAtMs: context.outdatedAtMs,
      // A rule that waits for a backfill changes without a change of what was read.
      dependencies: this.#rules.isWaiting ? null : reader.dependencies && [...reader.dependencies],
      trueSince: session?.index() ?? none,
    };
    const all = request.callReads?.completeWith(own, session);
    request.onRead(all === undefined ? own : { ...own, ...all });
    return all?.trueSince;
  }

  /** What the client may learn of the execution. If that was slow, all of it is also logged. */
  #report(execution: Execution, totalMs: number, errorsLeftOut: number): ResponseReport {
    const { service } = this.#options;
    const { request, session, runs, context, plan } = execution;
    const { latestCommit, partial, isRestricted } = context;
    const eventCommit = request.operation.type === OperationTypeNode.SUBSCRIPTION ? plan.atLeast : none;
    const facts = { service, session, latestCommit, eventCommit, runs, partial, errorsLeftOut, totalMs, isRestricted };
    if (this.#slow.isSlow(totalMs))
      this.#slow.write(request, forOperators(reportOf({ ...facts, isRestricted: false }), execution));
    if (context.plans !== null)
      return { ...forOperators(reportOf({ ...facts, isRestricted: false }), execution), ...context.plans.report() };
    return request.role === 'operate' && !isRestricted ? forOperators(reportOf(facts), execution) : reportOf(facts);
  }

  #cache({ request, cacheKey, plan, session, reader, context, parts }: Execution, data: string): void {
    const { dependencies } = reader;
    if (cacheKey === null || dependencies === null) return;
    const { responseCache } = this.#options;
    const response = {
      reuse: context.reuse,
      outdatedAtMs: context.outdatedAtMs,
      readsGraph: request.operation.readsGraph,
      consistency: plan.consistency,
      cost: plan.cost,
      isRestricted: context.isRestricted,
      benefit: responseCache.benefitOf(request.operation),
      data,
      dependencies,
      trueSince: session?.index() ?? none,
    };
    responseCache.offer(cacheKey, response, request, parts?.isUsed === true);
  }

  /** The result of an operation that was not executed. GraphQL over HTTP then requires another status. `reason`: one or several errors. */
  refused(reason: unknown): RequestErrorResult {
    const { counters, log } = this.#options;
    const refusals = (Array.isArray(reason) ? reason : [reason]).map((error) => clientError(error, log));
    for (const { extensions } of refusals) counters.error(String(extensions['code']));
    return { errors: refusals.map(asRequestError) };
  }
}

function isMutation({ operation }: OperationRequest): boolean {
  return operation.type === OperationTypeNode.MUTATION;
}

const decodedTexts = new WeakMap<CachedResponse, WeakRef<JsonText>>();

/** Hundreds of live queries may get one response. They share its decoded text, which is held weakly because the cache does not count it. */
function decodedText(answer: CachedResponse): JsonText {
  const known = decodedTexts.get(answer)?.deref();
  if (known !== undefined) return known;
  const text = new JsonText(Buffer.from(answer.data, 'latin1').toString());
  decodedTexts.set(answer, new WeakRef(text));
  return text;
}

/**
 * For a run that has waited. Its errors depend on the order in which values arrived, and it could not cache the parts that had to wait. Where values
 * are evicted, most runs wait. The next request caches these parts then, unless it has to ask the database again.
 */
function needsWarmRun({ parts, reader, runs, session }: Execution, { errors }: ProgramResult): boolean {
  const isWorthIt = reader.hasMissedQuery || session?.evicts !== true;
  return errors.length > 0 || (policyOf(runs).repeatsForParts && parts?.hasUnfinished === true && isWorthIt);
}

function noteMiss(execution: Execution, need: Need): readonly CacheKey[] {
  const field = execution.program.askingField;
  return field === undefined ? [] : (execution.misses ??= new FieldMisses()).note(field, need);
}

function forOperators(report: ResponseReport, { context, misses, request, session }: Execution): ResponseReport {
  const listed = session && misses?.list(request.operation.document.node, session, report.role);
  const { reuse } = context;
  const isLimited = reuse.by !== 'everybody' && request.operation.type === OperationTypeNode.QUERY;
  if (!listed?.length && !isLimited) return report;
  return { ...report, ...(listed?.length ? { misses: listed } : {}), ...(isLimited && { notShared: reuse.reason }) };
}

/** Whether a query exceeds a limit. It then gets this one error. A mutation still tells of its commits. */
function isTooLarge({ request, reader }: Execution): boolean {
  return reader.failure?.code === 'LIMIT_EXCEEDED' && request.operation.type === OperationTypeNode.QUERY;
}

interface Opened {
  readonly session: ReadSession | null;
  readonly failure: GraphError | null;
}

/** Waits until the session includes this commit. */
function advanced(opened: Opened, commit: LogIndex): MaybePromise<Opened> {
  const { session } = opened;
  const advancing = session?.advance(commit) ?? null;
  if (session === null || advancing === null) return opened;
  return advancing.then(
    () => opened,
    (error: unknown) => {
      session.close();
      if (error instanceof GraphError) return { session: null, failure: error };
      throw error;
    },
  );
}
