import { randomUUID } from 'node:crypto';
import { LogPauses } from '#consensus/collections/log-pauses.ts';
import { delay, processClock } from '#consensus/collections/timer-clock.ts';
import { retry } from '#consensus/collections/retry.ts';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { MutationAnswer } from '#server/cluster/node-service.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { dependencyOnType } from '#server/graph/dependencies.ts';
import { GraphError, refusalDetails } from '#server/graph/errors.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { Log } from '#server/observability/logger.ts';
import { keyedNames } from './asked-jobs.ts';
import { DueJobs, type DueJob } from './due-jobs.ts';
import type { CurrentFunctions } from './current-functions.ts';
import { afterFailure, attemptOf, jobRunKey, type Job } from './job-attempts.ts';
import { commandOfJob } from './job-changes.ts';
import type { Answered, JobCalls, JobError, ReadFilePart, SentByJob } from './job-client.ts';
import type { JobCall, LeaderCalls } from './job-process.ts';
import { mutateOnce, receiptsIn, receiptsMax, type Receipts } from './job-receipts.ts';
import { JobRunner, type JobOutcome } from './job-runner.ts';
import { hasCode, JobStore } from './job-store.ts';
import { callForPage, migrationPrefix, Migrations, pageOf, withShorterPages } from './migrations.ts';
import { nextTime } from './open-functions.ts';
import { operator, type ExecuteOperation } from './function-operations.ts';

export interface JobsOptions {
  readonly functions: CurrentFunctions;
  readonly service: Pick<
    InstafaceNode,
    'raftStatus' | 'untilTouched' | 'repeatAsLeader' | 'whenCommitted' | 'mutate' | 'refusesWrites'
  >;
  readonly execute: ExecuteOperation;
  readonly readFile: ReadFilePart;
  readonly timings: { readonly idempotencyKeyHours: number };
  readonly log: Log;
}

/** The receipts of a running job. `areAll`: none was left out. */
interface RunReceipts {
  readonly answers: Record<string, MutationAnswer>;
  areAll: boolean;
}

interface RunningJob extends DueJob {
  readonly receipts: RunReceipts;
}

const jobMsMax = 60_000;
/** How long the leader waits at most before it looks again. */
const lookMsMax = 60_000;
/** The pause after the graph could not be read or written, such as without a database. */
const retryMs = 1_000;
/** How long the leader tries to write the end of a job. After that the job is still due. */
const writeMsMax = 60_000;
const errorCharactersMax = 1_000;
/** Stored in place of receipts that do not fit into the job. */
const tooMany = 'too many';
/** An attempt may wait for a process, and run a second time alone. */
const attemptMsMax = 15 * 60_000;

/**
 * The leader does the jobs that are due. They are entities, so they are as durable as the graph, and the next leader goes on with them. A job that
 * two leaders have begun is done twice: its function gets the same key both times.
 */
export class Jobs {
  readonly #options: JobsOptions;
  readonly #runner: JobRunner;
  readonly #store: JobStore;
  readonly #migrations: Migrations;
  readonly #due: DueJobs;
  /** The running jobs, by their keys. */
  readonly #running = new Map<string, RunningJob>();
  readonly #pauses = new LogPauses();
  #isClosed = false;
  /** Aborted when this node's latest term as leader has ended. */
  #leading = AbortSignal.abort();
  /** Aborted when the leader should look at the jobs again. */
  #woken = new AbortController();
  /** The term in which this node has last compared the schedule with its jobs, and the version of that schedule. */
  #planned: { readonly leading: AbortSignal; readonly version: object } | null = null;

  constructor(options: JobsOptions) {
    const { functions, log, service } = options;
    this.#options = options;
    this.#store = new JobStore(functions.jobs, options.execute);
    this.#due = new DueJobs(this.#store);
    this.#migrations = new Migrations(functions, this.#store);
    this.#runner = new JobRunner({
      code: () => functions.code,
      jobMsMax,
      execute: (key, operation) => this.#executeFor(key, operation),
      jobCalls: {
        changeJob: (key, sent) => this.#answer(key, (own) => this.#changeJob(own, sent)),
        readFile: (key, part) => this.#answer(key, ({ client }) => options.readFile(part, client)),
      },
      log: (level, name, text) => log[level]({ function: name }, text),
    });
    functions.whenReplaced(() => {
      this.#runner.renew();
      this.#woken.abort();
    });
    service.whenCommitted((client, effects) => {
      for (const effect of effects)
        if (effect.kind === 'entity-put' && effect.created && effect.entity.type === functions.jobs.type)
          this.#due.onAsked({ id: encodeGlobalId(effect.entity.type, effect.entity.id), client });
    });
    service.repeatAsLeader({ name: 'jobs', firstMs: 0, retryMs, run: (leading) => this.#follow(leading) });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#interrupt();
  }

  /** Calls a function once, without a job in the graph. This node need not lead. */
  async runUnstored(call: JobCall): Promise<JobOutcome> {
    return this.#isClosed ? { kind: 'interrupted' } : this.#runner.run(call, null);
  }

  /** The next leader does the jobs now. */
  #interrupt(): Promise<void> {
    this.#woken.abort();
    this.#due.clear();
    return this.#runner.stop();
  }

  get #isLeading(): boolean {
    return !this.#isClosed && !this.#leading.aborted;
  }

  async #follow(leading: AbortSignal): Promise<number> {
    if (this.#leading !== leading) leading.addEventListener('abort', () => void this.#interrupt());
    this.#leading = leading;
    try {
      while (!this.#isClosed && !leading.aborted) {
        // Before the jobs are read, so that a job that ends meanwhile is not missed.
        const woken = (this.#woken = new AbortController());
        const { version } = this.#options.functions;
        if (this.#planned?.leading !== leading || this.#planned.version !== version) await this.#plan();
        this.#planned = { leading, version };
        const { appliedIndex } = this.#options.service.raftStatus();
        await this.#untilChanged(appliedIndex, await this.#beginDue(appliedIndex, leading), woken);
      }
      return lookMsMax;
    } catch (error) {
      if (this.#isLeading && this.#pauses.isDue('jobs', performance.now()))
        this.#options.log.warn({ err: error }, 'jobs cannot be read yet, and wait');
      throw error;
    }
  }

  /** Resolves when a later entry has changed a job, when a job ends, when the term ends, and after `waitMs`. */
  async #untilChanged(after: LogIndex, waitMs: number, woken: AbortController): Promise<void> {
    const { functions, service } = this.#options;
    const dependencies = [dependencyOnType(functions.jobs.type)];
    if (woken.signal.aborted) return;
    const cancel = processClock.after(waitMs, () => woken.abort());
    await service.untilTouched({ dependencies, after, signal: woken.signal });
    cancel();
  }

  /** Makes the jobs of the schedule as the file has them now. Afterwards this node has applied the ends that former leaders wrote. */
  async #plan(): Promise<void> {
    const { jobs, loaded } = this.#options.functions;
    const { schedule } = loaded;
    const planned = await this.#store.list<Pick<Job, 'id' | 'schedule'> & { readonly times: string | null }>(
      `query @read(consistency: LINEARIZABLE) { jobs: ${jobs.all}(first: 1000, where: { schedule: { gte: "${keyedNames.after}" } }) { nodes { id schedule times } } }`,
    );
    const known = new Map(planned.map((job) => [job.schedule ?? '', job]));
    for (const [name, times] of Object.entries(schedule)) {
      const job = known.get(name);
      if (job?.times === times) continue;
      const at = nextTime(times, new Date())?.toISOString() ?? null;
      if (job === undefined) await this.#store.change('create', { function: name, schedule: name, times, at });
      else await this.#store.change('update', { id: job.id, times, at, firstAt: null, receipts: null });
    }
    for (const { id, schedule: name } of planned)
      if (!Object.hasOwn(schedule, name ?? '') && !name?.startsWith(migrationPrefix))
        await this.#store.change('delete', { id });
  }

  /** Begins the jobs that are due after the commit `atLeast`, and returns how long it takes until the next one is. */
  async #beginDue(atLeast: LogIndex, leading: AbortSignal): Promise<number> {
    const waitMs = await this.#due.read(atLeast);
    while (!this.#isClosed && !leading.aborted) {
      // On a full disk, a job could write neither its changes nor its end.
      if (this.#options.service.refusesWrites()) return retryMs;
      const job = this.#due.take();
      if (job === undefined) break;
      void this.#do(job, leading)
        .catch(async (error: unknown) => {
          if (!this.#isLeading) return;
          this.#options.log.warn(
            { job: job.id, err: error },
            'a job cannot be begun or its end cannot be written, so it is still due',
          );
          await delay(processClock, retryMs);
        })
        .finally(() => {
          this.#due.onEnded(job);
          this.#woken.abort();
        });
    }
    return Math.min(waitMs, lookMsMax);
  }

  async #do({ id, client }: DueJob, leading: AbortSignal): Promise<void> {
    const { service, timings } = this.#options;
    const due = await this.#store.ifDue(id, service.raftStatus().appliedIndex);
    if (due === null || this.#isClosed || leading.aborted) return;
    const job = attemptOf(due, this.#timesOf(due), Date.now());
    const keysKnownUntilMs = Date.parse(job.firstAt ?? job.at) + timings.idempotencyKeyHours * 3_600_000;
    if (job.receipts === tooMany && Date.now() + attemptMsMax > keysKnownUntilMs)
      return this.#giveUp(job, this.#timesOf(job));
    const page = pageOf(job);
    const call = page === null ? { function: job.function, input: job.input, key: jobRunKey(job) } : callForPage(page);
    const { key } = call;
    const receipts = { answers: { ...receiptsIn(job.receipts) }, areAll: job.receipts !== tooMany };
    this.#running.set(key, { id, client, receipts });
    const outcome = await this.#runner.run({ ...call, client }, job.error).finally(() => this.#running.delete(key));
    // The schedule may have been replaced during the run.
    const times = this.#timesOf(job);
    if (outcome.kind === 'failed') return this.#writeFailure(job, { times, error: outcome.error, receipts });
    if (outcome.kind === 'interrupted') return;
    if (page !== null)
      return this.#write('update', async () => ({ id: job.id, ...(await this.#migrations.afterPage(page)) }));
    if (times === null) return this.#write('delete', { id: job.id });
    const at = nextTime(times, new Date())?.toISOString() ?? null;
    await this.#write('update', { id: job.id, at, firstAt: null, failures: null, error: null, receipts: null });
  }

  /** When a job repeats, as in a crontab. Null if the schedule does not have it. */
  #timesOf({ schedule: name }: Pick<Job, 'schedule'>): string | null {
    const { schedule } = this.#options.functions.loaded;
    return name !== null && Object.hasOwn(schedule, name) ? (schedule[name] ?? null) : null;
  }

  async #executeFor(key: string, operation: SentByJob): ReturnType<LeaderCalls['execute']> {
    const own = this.#running.get(key);
    try {
      const { data, error, receipts } = await this.#options.execute(
        { ...operation, client: own?.client },
        own?.receipts.answers ?? {},
      );
      if (own !== undefined) addReceipts(own.receipts, receipts);
      return { data, error };
    } catch (error) {
      // The gateway thread that had the operation has ended.
      return { data: null, error: { message: String(error) } };
    }
  }

  /** Answers a call that only a stored job may make, and only while it runs. */
  async #answer<Value>(key: string, act: (own: RunningJob) => Promise<Value>): Promise<Answered<Value>> {
    const own = this.#running.get(key);
    if (own === undefined) return { error: { code: 'FORBIDDEN', message: 'only a running job can call this' } };
    try {
      return { value: await act(own) };
    } catch (error) {
      if (!(error instanceof GraphError)) return { error: { code: 'INTERNAL_SERVER_ERROR', message: String(error) } };
      return { error: { code: error.code, message: error.message, details: refusalDetails(error.details) } };
    }
  }

  /** The new job counts for the same client, so a chain of jobs keeps taking turns with those of others. */
  async #changeJob(own: RunningJob, { change, idempotencyKey }: Parameters<JobCalls['changeJob']>[1]): Promise<null> {
    const added = new Map<string, MutationAnswer>();
    const sender = { client: operator.owner, sender: own.client, requestId: randomUUID(), traceparent: null };
    const request = { ...sender, command: commandOfJob(own.id, change), idempotencyKey };
    await mutateOnce(request, this.#options.service.mutate, { known: own.receipts.answers, added });
    addReceipts(own.receipts, Object.fromEntries(added));
    return null;
  }

  /** Its mutations could take effect a second time. */
  async #giveUp(job: Job, times: string | null): Promise<void> {
    const error =
      'it is not tried again, because the cluster no longer knows which of its many mutations have taken effect';
    this.#options.log.error(
      { job: job.id, function: job.function, lastError: job.error },
      `a job has failed: ${error}`,
    );
    const at = times === null ? null : (nextTime(times, new Date())?.toISOString() ?? null);
    await this.#write('update', { id: job.id, at, error, receipts: null, ...(at !== null && { firstAt: null }) });
  }

  async #writeFailure(
    job: Job,
    {
      times,
      error,
      receipts,
    }: { readonly times: string | null; readonly error: JobError; readonly receipts: RunReceipts },
  ): Promise<void> {
    // Shorter pages get new keys, so none of this page's mutations may have taken effect.
    const page = receipts.areAll && Object.keys(receipts.answers).length === 0 ? pageOf(job) : null;
    const shorter = page && withShorterPages(page, error);
    if (shorter !== null) return this.#write('update', { id: job.id, ...shorter });
    const next = afterFailure(job, times, Date.now());
    const { id, function: name } = job;
    this.#options.log.warn({ job: id, function: name, failures: next.failures, err: error }, 'a job has failed');
    const hasReceipts = next.firstAt !== null && (!receipts.areAll || Object.keys(receipts.answers).length > 0);
    const lacking = {
      id,
      ...next,
      error: error.message.slice(0, errorCharactersMax).toWellFormed(),
      receipts: hasReceipts ? tooMany : null,
    };
    const whole = hasReceipts && receipts.areAll ? [{ ...lacking, receipts: receipts.answers }] : [];
    // The input may leave little space in the entity. If not even the count of failures fits, the job waits for an operator.
    for (const input of [...whole, lacking, { ...lacking, error: null }])
      try {
        return await this.#write('update', input);
      } catch (refusal) {
        if (!hasCode(refusal, 'TOO_LARGE')) throw refusal;
      }
    await this.#write('update', { id, at: null, failures: next.failures });
  }

  /** Writes the end of a job. Giving up at the first error would repeat the job at once. */
  async #write(
    act: 'update' | 'delete',
    input: Readonly<Record<string, unknown>> | (() => Promise<object>),
  ): Promise<void> {
    let untilMs = performance.now() + writeMsMax;
    const isFinal = (error: unknown): boolean => hasCode(error, 'NOT_FOUND') || hasCode(error, 'TOO_LARGE');
    const until = (error: unknown): boolean => {
      // The time on a full disk does not count.
      if (this.#options.service.refusesWrites()) untilMs = performance.now() + writeMsMax;
      return isFinal(error) || !this.#isLeading || performance.now() > untilMs;
    };
    await retry(async () => this.#store.change(act, typeof input === 'function' ? await input() : input), {
      clock: processClock,
      firstMs: retryMs,
      maxMs: retryMs,
      until,
    }).catch((error: unknown) => {
      // An operator may delete a job while it runs.
      if (!hasCode(error, 'NOT_FOUND')) throw error;
    });
  }
}

function addReceipts(own: RunReceipts, added: Receipts): void {
  const isFitting = Object.keys(own.answers).length + Object.keys(added).length <= receiptsMax;
  if (isFitting) Object.assign(own.answers, added);
  else own.areAll = false;
}
