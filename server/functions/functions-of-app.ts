import { randomUUID } from 'node:crypto';
import { on } from 'node:events';
import { basename, extname } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { LRUCache } from 'lru-cache';
import type { EntityOperations } from '#server/declarations/typed/entity-operations.ts';
import { SchemaError } from '#server/declarations/schema-errors.ts';
import { WrongResult } from '#server/gateway/resolvers/function-results.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { GraphError, refusalDetails } from '#server/graph/errors.ts';
import { errorOfInput } from '#server/graph/evaluation/operation-prefix.ts';
import { subjectEntity } from '#server/graph/rules/subject-entity.ts';
import { FunctionFailed, FunctionsUnavailable, FunctionTimeout } from '#server/graph/evaluation/app-functions.ts';
import type {
  AppFunctions,
  CallerRights,
  EntityChange,
  FunctionContext,
  Returned,
} from '#server/graph/evaluation/app-functions.ts';
import type { PropertyChanges } from '#server/graph/evaluation/command.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { KeysMissing } from '#server/graph/evaluation/graph-view.ts';
import type { WantedChanges } from '#server/graph/evaluation/wanted-changes.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import { decodeGlobalId, globalIdOrNull } from '#server/graph/opaque-text.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import type { Log } from '#server/observability/logger.ts';
import type { FunctionThreadStart } from './function-thread.ts';
import { answerOf, earlyAnswerOf, entitiesPerMessageMax, sentEntity } from './graph-answers.ts';
import { changeByJob, evaluateChangeByJob, jobOperation } from './job-changes.ts';
import { LateRuns } from './late-runs.ts';
import { Mailbox, mailboxEnds } from './mailbox.ts';
import type { Answer, FromFunction, FunctionCall, LoadedFile, Moment, ToFunction } from './messages.ts';
import type { FunctionsCode } from './messages.ts';
import type { Outline } from './outline.ts';
import { ReadAhead, type Step } from './read-ahead.ts';
import type { Writes } from './request-access.ts';
import { functionMsMax, TimeLimit } from './time-limit.ts';
import { triggersOf } from './trigger-table.ts';

const loadMsMax = 20_000;
/** The pause after the file could not be loaded again. */
const reloadPauseMs = 5_000;
/** How long a late run may take to stop, how often the leader looks whether it has, and how much it may still send. */
const stopping = { msMax: 100, pollMs: 2, messagesMax: 2_000 };
/** More than this is a bug of the function, and must not take the memory of the node. */
const heapMbMax = 256;
/** How many missing values one run collects. The next run finds the others. */
const missingMax = 10_000;
/** Triggers that run together count as one function, so there can be many. */
const rememberedFunctionsMax = 1_000;
const threadFile = new URL(`function-thread${extname(import.meta.url)}`, import.meta.url);

/** A deletion with this many triggers defers them after its first late run. Each repetition would block the leader again. */
const manyTriggers = 50;

export interface FunctionsOptions {
  readonly code: FunctionsCode;
  readonly outline: Outline;
  readonly declarations: Pick<Declarations, 'entities' | 'associations'>;
  readonly writes: Writes;
  /** Throws WrongResult if the JSON does not fit the type of the mutation. */
  readonly checkValue: (name: string, json: string) => void;
  /** The names of the queries and mutations of jobs. */
  readonly jobs: EntityOperations;
  readonly log: Log;
}

interface Thread {
  readonly worker: Worker;
  readonly mailbox: Mailbox<ToFunction, FromFunction>;
}

type RunEnd = Extract<FromFunction, { readonly kind: 'done' | 'thrown' }>;

/** Runs one version of the functions that belong to a commit, in a thread of their own. Its caller waits for them. */
export class FunctionsOfApp implements AppFunctions {
  readonly code: FunctionsCode;
  readonly jobs: EntityOperations;
  readonly loaded: LoadedFile;
  readonly outline: Outline;
  loading: Promise<void> | null = null;
  readonly #options: FunctionsOptions;
  readonly #names: ReadonlySet<string>;
  readonly #triggers: ReadonlyMap<EntityType, WantedChanges>;
  readonly #lateRuns = new LateRuns();
  /** What each function has read in its last runs. */
  readonly #steps = new LRUCache<string, Step[]>({ max: rememberedFunctionsMax, memoMethod: () => [] });
  readonly #limits = new WeakMap<FunctionContext['budget'], TimeLimit>();
  #thread: Thread;
  /** When the file could not be loaded again. Null: the thread has it. */
  #failedAtMs: number | null = null;
  #isClosed = false;

  private constructor(options: FunctionsOptions, thread: Thread, loaded: LoadedFile) {
    this.#options = options;
    this.code = options.code;
    this.jobs = options.jobs;
    this.outline = options.outline;
    this.#thread = thread;
    this.loaded = loaded;
    this.#names = new Set(loaded.functions);
    this.#triggers = triggersOf(loaded, options);
  }

  /** Loads the file. Rejects with SchemaError if it has an error. */
  static async open(options: FunctionsOptions): Promise<FunctionsOfApp> {
    const thread = startThread(options);
    return new FunctionsOfApp(options, thread, await loadedBy(thread, options.code.file));
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  triggerOf(type: EntityType): WantedChanges | undefined {
    return this.#triggers.get(type);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await endThread(this.#thread);
  }

  call(
    { name, input }: { readonly name: string; readonly input: PropertyChanges },
    context: FunctionContext,
  ): Returned {
    if (name === changeByJob) {
      evaluateChangeByJob(context, this.jobs.type, input);
      return [];
    }
    if (!this.has(name))
      throw new FunctionFailed(`the leader has no function ${name}: finish the restart of all nodes`);
    const { result } = this.#run(name, { kind: 'call', name, input, ...momentOf(context, context.caller) }, context);
    return typeof result === 'string' ? this.#valueOf(name, result) : this.#resultOf(name, result, context);
  }

  runTriggers(changes: readonly EntityChange[], context: FunctionContext): EntityChange | undefined {
    const { declarations } = context.draft;
    const moment = momentOf(context, null);
    const missing: CacheKey[] = [];
    for (const part of messageChunks(changes)) {
      const sent = part.map(({ now, before, isIncomplete, repeats = 0 }) => {
        const type = entityTypeName(declarations, (now ?? before)?.type ?? '');
        return {
          type,
          now: now && sentEntity(now, declarations),
          before: before && { ...sentEntity(before, declarations), isBefore: true },
          isIncomplete,
          repeats,
          toleratesDeleted: context.now.progress.tolerantTriggers.includes(type),
        };
      });
      const names = [...new Set(sent.map(({ type }) => type))].sort().join(' and ');
      try {
        const { writer } = this.#run(names, { kind: 'trigger', changes: sent, ...moment }, context);
        if (writer !== undefined && missing.length === 0) return part[writer];
      } catch (error) {
        // What the other parts lack is loaded together with this.
        if (!(error instanceof KeysMissing) || error.isPause) throw error;
        missing.push(...error.keys);
        if (missing.length >= missingMax) break;
      }
    }
    if (missing.length > 0) throw new KeysMissing(missing);
    return undefined;
  }

  #run(name: string, call: FunctionCall, context: FunctionContext): Extract<RunEnd, { kind: 'done' }> {
    this.#checkReady();
    const limit = this.#limits.get(context.budget) ?? this.#beginLimit(name, context);
    if (call.kind === 'trigger') limit.triggers += call.changes.length;
    for (const each of name.split(' and ')) limit.names.add(each);
    const end = this.#untilEnd({ name, call, context, limit });
    if (end.kind === 'thrown') throw this.#thrown(end.trigger ?? name, end, context);
    for (const jobs of messageChunks(end.jobs)) {
      if (limit.untilMs() === null) throw this.#late(limit, context);
      context.addJobs(jobs.map((job) => jobOperation(this.jobs.type, job)));
    }
    return end;
  }

  #checkReady(): void {
    if (this.#isClosed) throw new FunctionsUnavailable('the leader is stopping');
    if (this.#failedAtMs !== null && performance.now() < this.#failedAtMs + reloadPauseMs)
      throw new FunctionsUnavailable('the leader cannot load the functions again: its log has the error');
    // A thread that has ended has the id -1.
    if (this.loading === null && this.#thread.worker.threadId === -1) this.#awaitThread(this.#restart());
    if (this.loading !== null) throw KeysMissing.pause();
  }

  /** Begins the time of a command's functions, unless its sender has to rest first. */
  #beginLimit(name: string, { budget, key, now: { progress } }: FunctionContext): TimeLimit {
    const [run, nowMs] = [{ name, key, sender: progress.sender }, performance.now()];
    const ms = this.#lateRuns.restMs(run, nowMs);
    if (ms > 0) progress.pause({ kind: 'rest', ms });
    const limit = new TimeLimit(name, { seemsEndless: this.#lateRuns.seemsEndless(run, nowMs) });
    this.#limits.set(budget, limit);
    return limit;
  }

  /** Sends the call, and answers the requests of the function until it ends. */
  #untilEnd(run: {
    readonly name: string;
    readonly call: FunctionCall;
    readonly context: FunctionContext;
    readonly limit: TimeLimit;
  }): RunEnd {
    const { name, call, context, limit } = run;
    const { mailbox } = this.#thread;
    const voided = new VoidedRun();
    const accessOf = (isOperator: boolean) => ({
      context,
      jobType: this.jobs.type,
      schema: this.#options.writes,
      writes: call.kind === 'call' || isOperator ? this.#options.writes : null,
      caller: isOperator ? null : context.caller,
    });
    const ahead = new ReadAhead(this.#steps.memo(name), call, ({ request, isOperator }) =>
      earlyAnswerOf(request, accessOf(isOperator)),
    );
    mailbox.beginExchange();
    mailbox.send({ call, early: ahead.guess() });
    // The time is checked before each message, since a function may send them without end.
    for (let untilMs = limit.untilMs(); untilMs !== null; untilMs = limit.untilMs()) {
      const message = mailbox.receive(untilMs);
      if (message === null) continue;
      if (message.kind === 'log') this.#options.log.info({ function: name }, message.text);
      else if (message.kind === 'file')
        context.draft.readFiles.set(JSON.stringify(message), { ...message, id: decodeGlobalId(message.id).id });
      else if (message.kind === 'request') {
        const answer = voided.answer(() => answerOf(message.request, accessOf(message.isOperator)));
        if (!voided.isVoid) ahead.learn(message, answer.kind === 'answer' ? answer.value : null, message.used);
        mailbox.send({ answer, to: message.number, early: voided.isVoid ? [] : ahead.guess() });
      } else {
        voided.throwReason();
        return message;
      }
    }
    this.#awaitThread(this.#stopRun());
    throw this.#late(limit, context);
  }

  #thrown(name: string, end: Extract<RunEnd, { kind: 'thrown' }>, { now: { progress } }: FunctionContext): Error {
    const { code, details = {}, message, stack, trigger } = end;
    // A refusal is logged, so a retry with the same key would get it again.
    if (code === 'DATABASE_BEHIND') return new FunctionsUnavailable(message);
    if (code === null) return this.#failed(name, stack);
    if (trigger !== null && code === 'NOT_FOUND' && progress.tolerateDeleted(trigger)) return KeysMissing.pause();
    // The author has written the message of a refusal for the client. Any other error is not about what the client has sent.
    const place = trigger === null || code === 'REFUSED' ? '' : ` (in the trigger of ${trigger})`;
    return new Refusal(code, message + place).about(details);
  }

  #failed(name: string, stack: string): Error {
    const errorId = randomUUID();
    this.#options.log.error({ errorId, function: name, stack }, 'a function of the app has failed');
    return new FunctionFailed(`the function ${name} has failed: the log of the leader has the error`, { errorId });
  }

  #late({ beganMs, name, names, triggers, wasStarved }: TimeLimit, { key, now: { progress } }: FunctionContext): Error {
    const run = { name, key, sender: progress.sender, isPart: progress.defersTriggers };
    const next = this.#lateRuns.add({ ...run, wasStarved, beganMs, endMs: performance.now() });
    if ((next === 'failed' || triggers >= manyTriggers) && progress.deferTriggers()) return KeysMissing.pause();
    if (next === 'again') {
      this.#options.log.warn({ function: name }, 'a function of the app ran out of time, and is called again');
      return KeysMissing.pause();
    }
    const late = `ran for more than ${functionMsMax} ms, and was ended`;
    const others = [...names.difference(new Set(name.split(' and ')))].join(' and ');
    const shared = others === '' ? '' : ` (that includes the trigger of ${others})`;
    this.#options.log.error({ function: name }, `a function of the app ${late}${shared}`);
    return new FunctionTimeout(`the function ${name} ${late}${shared}`);
  }

  /** A mutation that may return null takes effect whatever its function returns. */
  #valueOf(name: string, json: string): Returned {
    try {
      this.#options.checkValue(name, json);
      return json;
    } catch (error) {
      if (!(error instanceof WrongResult)) throw error;
      const wanted = this.outline.results.get(name);
      if (wanted?.kind === 'value' && wanted.isRequired) throw this.#failed(name, error.message);
      this.#options.log.warn({ function: name }, `the client gets null: ${error.message}`);
      return [];
    }
  }

  /** A wrong result fails the command. After the commit, the client would get an error for a mutation that has taken effect. */
  #resultOf(name: string, texts: readonly string[], { draft }: FunctionContext): readonly EntityId[] {
    const wanted = this.#options.outline.results.get(name);
    const types = wanted?.kind === 'entities' ? wanted.types : [];
    const wrong = (text: string): Error =>
      this.#failed(name, `it has returned ${JSON.stringify(text)}, which is no ${types.join(' or ')}`);
    const isWanted = (type: EntityType): boolean => types.includes(entityTypeName(draft.declarations, type));
    const results = texts.map((text) => {
      const decoded = globalIdOrNull(text);
      if (decoded === null || !isWanted(decoded.type)) throw wrong(text);
      return { ...decoded, text };
    });
    draft.need(results.map(({ id }) => ({ kind: 'entity', id })));
    const other = results.find(({ id, type }) => (draft.entity(id)?.type ?? type) !== type);
    if (other !== undefined) throw wrong(other.text);
    return results.map(({ id }) => id);
  }

  /** Commands that need functions wait until the thread is ready. */
  #awaitThread(ready: Promise<void>): void {
    this.loading = ready.finally(() => (this.loading = null));
  }

  /**
   * Ends a late run. Most stop at their next request or trigger. Only the others cost a new thread, for which all
   * callers have to wait.
   */
  async #stopRun(): Promise<void> {
    const wasKilled = !(await hasStopped(this.#thread));
    if (wasKilled) await this.#restart();
    this.#lateRuns.noteReady(performance.now(), { wasKilled });
  }

  async #restart(): Promise<void> {
    if (this.#isClosed) return;
    void endThread(this.#thread);
    this.#failedAtMs = null;
    try {
      this.#thread = startThread(this.#options);
      await loadedBy(this.#thread, this.code.file);
    } catch (error) {
      this.#failedAtMs = performance.now();
      if (!this.#isClosed) this.#options.log.error({ err: error }, 'the functions of the app cannot be loaded again');
    }
  }
}

/** Tells the thread to stop its run, and resolves to whether it has done so in time. */
async function hasStopped({ mailbox }: Thread): Promise<boolean> {
  mailbox.send({ stop: true });
  let dropped = 0;
  for (const untilMs = performance.now() + stopping.msMax; performance.now() < untilMs;) {
    await delay(stopping.pollMs);
    for (let message = mailbox.receive(0); message !== null; message = mailbox.receive(0)) {
      if (message.kind === 'done' || message.kind === 'thrown') return true;
      // A function whose stack overflows may send requests without end.
      if (++dropped > stopping.messagesMax) return false;
    }
  }
  return false;
}

/**
 * Why a run of a function does not count: values were missing, or an answer failed in a way that the function must not catch, such as
 * because the entry is full. The function still runs to its end, so that its thread can take the next call.
 */
class VoidedRun {
  readonly #missing: CacheKey[] = [];
  #reason: { readonly error: unknown } | null = null;

  get isVoid(): boolean {
    return this.#reason !== null || this.#missing.length > 0;
  }

  answer(find: () => Extract<Answer, { kind: 'answer' }>['value']): Answer {
    if (this.#reason !== null || this.#missing.length >= missingMax) return { kind: 'unknown' };
    try {
      return { kind: 'answer', value: find() };
    } catch (thrown) {
      const error = errorOfInput(thrown);
      if (error instanceof Refusal || error instanceof GraphError)
        return { kind: 'refused', code: error.code, message: error.message, details: refusalDetails(error.details) };
      if (error instanceof KeysMissing && !error.isPause) this.#missing.push(...error.keys);
      else this.#reason = { error };
      return { kind: 'unknown' };
    }
  }

  throwReason(): void {
    if (this.#missing.length > 0) throw new KeysMissing(this.#missing);
    if (this.#reason !== null) throw this.#reason.error;
  }
}

function startThread({ code, log, outline }: FunctionsOptions): Thread {
  const [own, other] = mailboxEnds();
  const workerData: FunctionThreadStart = { mailbox: other, code, outline };
  // The thread inherits Node's options, which the functions may need. With `--input-type`, its entry must not be a file.
  const entry = encodeURIComponent(`import ${JSON.stringify(threadFile)};`);
  const worker = new Worker(new URL(`data:text/javascript,${entry}`), {
    workerData,
    transferList: [other.port],
    name: 'functions',
    resourceLimits: { maxOldGenerationSizeMb: heapMbMax, maxYoungGenerationSizeMb: 48 },
  });
  // Without a listener, this would end the node.
  worker.on('error', (error) => log.error({ err: error }, 'a function of the app has ended its thread'));
  return { worker, mailbox: new Mailbox(own) };
}

async function loadedBy(thread: Thread, file: string): Promise<LoadedFile> {
  const { worker } = thread;
  const loaded = await reportOf(worker).catch(() => null);
  // From now on it never ends by itself.
  worker.unref();
  if (loaded?.error === null) return loaded;
  await endThread(thread);
  const message =
    loaded?.error.message ?? `it has ended the thread that loads it, or takes more than ${loadMsMax / 1_000} s`;
  throw new SchemaError(loaded?.error.location ?? basename(file), message);
}

/** What the thread says about its file. Null: it has ended before. Packages, and Node with `--watch`, send other messages. */
async function reportOf(worker: Worker): Promise<LoadedFile | null> {
  for await (const [message] of on(worker, 'message', { close: ['exit'], signal: AbortSignal.timeout(loadMsMax) })) {
    const { loadedFile } = (message ?? {}) as { readonly loadedFile?: LoadedFile };
    if (loadedFile !== undefined) return loadedFile;
  }
  return null;
}

async function endThread({ mailbox, worker }: Thread): Promise<void> {
  mailbox.close();
  await worker.terminate();
}

function momentOf({ actor, draft, now }: FunctionContext, caller: CallerRights | null): Moment {
  const subject = draft.declarations.rules?.subject ?? null;
  const me = subject && typeof actor === 'string' ? (subjectEntity(draft, subject, actor) ?? null) : null;
  const entity = me === null ? null : now.entity(me);
  return {
    nowMs: draft.now,
    me: entity && sentEntity(entity, draft.declarations),
    ...(caller && { visibleMe: entity && sentEntity(entity, draft.declarations, caller) }),
  };
}

/** The leader checks the time between the parts. */
function messageChunks<Item>(items: readonly Item[]): readonly (readonly Item[])[] {
  const length = Math.ceil(items.length / entitiesPerMessageMax);
  return Array.from({ length }, (_, nth) =>
    items.slice(nth * entitiesPerMessageMax, (nth + 1) * entitiesPerMessageMax),
  );
}
