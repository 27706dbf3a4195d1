import { spawn, type ChildProcess } from 'node:child_process';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BirpcReturn } from 'birpc';
import { LRUCache } from 'lru-cache';
import { noClient } from '#server/scheduling/fair-queue.ts';
import { afterRunning } from '#consensus/collections/pauses.ts';
import { callsOver } from '#server/scheduling/process-calls.ts';
import { inheritedOptions } from './inherited-options.ts';
import type { JobCalls, JobError } from './job-client.ts';
import type { JobCall, JobEnd, JobProcessCalls, LeaderCalls } from './job-process.ts';
import type { FunctionsCode } from './messages.ts';

export interface JobRunnerOptions extends LeaderCalls {
  /** The version that a new process loads. */
  readonly code: () => FunctionsCode;
  readonly jobMsMax: number;
  /** Absent if all functions run for callers. */
  readonly jobCalls?: JobCalls;
}

/** `interrupted`: the runner was stopped, and the job is still due. */
export type JobOutcome =
  | { readonly kind: 'done'; readonly result?: JobEnd['result'] }
  | { readonly kind: 'interrupted' }
  | { readonly kind: 'failed'; readonly error: JobError };

/** Begins the error of a job that has ended or blocked its process. Stored jobs are recognized by it, so it must not change. */
const endedProcess = 'its process has ended';
const stopped = 'it was stopped';
/** The size of a pool: one for new jobs, and the others for jobs that run alone or are the last ones of their process. */
const processesMax = 4;
/** If a process does not answer within this time, the jobs of other clients get a new one. */
const blockedMs = 500;
/** A live query runs again and again, so its client is a suspect once a run has taken this much CPU time. */
const busyMsMax = 100;
/** For how long, and for how many clients, it is remembered that their job may have blocked or ended a process. */
const suspicion = { ttl: 5 * 60_000, max: 1_000 };
/** A process reports the time limit of a job itself. If it has not after this much longer, it is blocked. */
const graceMs = 5_000;
const noProcess: JobOutcome = {
  kind: 'failed',
  error: { code: 'OVERLOADED', message: 'no process is free for this function: try again' },
};
const processFile = fileURLToPath(new URL(`job-process${extname(import.meta.url)}`, import.meta.url));

/**
 * Runs jobs in processes, so that the mistake of one harms neither the node nor the others. Usually all share one process. If that ends
 * while several run, none of them has failed: each is run again alone, which shows whose fault it was.
 *
 * One client's input can block or end a process again and again. So the clients whose jobs were running at such a
 * moment use a second pool of processes for a while.
 */
export class JobRunner {
  readonly #options: JobRunnerOptions;
  readonly #suspects = new LRUCache<string, true>(suspicion);
  readonly #pools: Readonly<Record<'usual' | 'suspects', ProcessPool>>;
  /** Counts the calls of `stop`. */
  #stops = 0;

  constructor(options: JobRunnerOptions) {
    this.#options = options;
    const onSuspect = (client: string): void => {
      if (client !== noClient) this.#suspects.set(client, true);
    };
    const pool = () => new ProcessPool({ ...options, onSuspect });
    this.#pools = { usual: pool(), suspects: pool() };
  }

  /** When it resolves, the job no longer runs. `lastError`: that of its previous attempt. */
  async run(job: JobCall, lastError: string | null): Promise<JobOutcome> {
    const stops = this.#stops;
    for (let isAlone = lastError?.startsWith(endedProcess) === true; ; isAlone = true) {
      const pool = this.#poolOf(job);
      if (!isAlone) await pool.replaceIfBlocked(job);
      while (stops === this.#stops && !pool.hasRoom({ isAlone })) await pool.untilOneEnds();
      if (stops !== this.#stops) return { kind: 'interrupted' };
      const outcome = await pool.processFor({ isAlone }).run(job, { isLast: isAlone });
      if (outcome.kind !== 'done' && stops !== this.#stops) return { kind: 'interrupted' };
      if (outcome.kind !== 'interrupted') return outcome;
    }
  }

  /** Whether a function can begin without waiting for a process to end. */
  isReadyFor(client: string): boolean {
    return this.#poolOf({ client }).hasRoom({ isAlone: false });
  }

  /** For a caller who waits: the function is never run again, and the outcome comes in time even if it still runs. Check `isReadyFor` first. */
  async runOnce(job: JobCall): Promise<JobOutcome> {
    const { jobMsMax } = this.#options;
    const stops = this.#stops;
    const late = Promise.withResolvers<JobOutcome>();
    const message = `the function ${job.function} took more than ${jobMsMax / 1_000} s`;
    const error = { code: 'FUNCTION_FAILED', message, details: { reason: 'TIMEOUT' } };
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      late.resolve({ kind: 'failed', error });
    }, jobMsMax);
    const pool = this.#poolOf(job);
    await Promise.race([pool.replaceIfBlocked(job), late.promise]);
    // A function must not begin after its caller was told that it has failed.
    const mayBegin = !isLate && stops === this.#stops && pool.hasRoom({ isAlone: false });
    const run = mayBegin ? pool.processFor({ isAlone: false }).run(job, { isLast: false }) : Promise.resolve(noProcess);
    const outcome = await Promise.race([late.promise, run]);
    clearTimeout(timer);
    return outcome.kind !== 'done' && stops !== this.#stops ? { kind: 'interrupted' } : outcome;
  }

  /** Lets the running jobs end in their processes. Later ones get a new process, with the present code. */
  renew(): void {
    for (const pool of Object.values(this.#pools)) pool.renew();
  }

  /** Ends all jobs. Later ones get a new process. */
  async stop(): Promise<void> {
    this.#stops += 1;
    await Promise.all(Object.values(this.#pools).map((pool) => pool.stop()));
  }

  #poolOf({ client = noClient }: Pick<JobCall, 'client'>): ProcessPool {
    return this.#suspects.has(client) ? this.#pools.suspects : this.#pools.usual;
  }
}

interface PoolOptions extends JobRunnerOptions {
  readonly onSuspect: (client: string) => void;
}

class ProcessPool {
  readonly #options: PoolOptions;
  readonly #processes = new Set<JobProcess>();
  #shared: JobProcess | null = null;

  constructor(options: PoolOptions) {
    this.#options = options;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#processes].map((each) => each.kill(stopped)));
  }

  renew(): void {
    this.#shared?.retire();
  }

  untilOneEnds(): Promise<void> {
    return Promise.race([...this.#processes].map(({ ended }) => ended));
  }

  /** Gives up the shared process if only other clients have jobs there, and it does not answer. */
  async replaceIfBlocked({ client = noClient }: JobCall): Promise<void> {
    const shared = this.#shared;
    if (shared?.takesJobs !== true || shared.clients.length === 0 || shared.clients.includes(client)) return;
    if ((await shared.answers()) || shared.clients.length === 0) return;
    for (const suspect of shared.clients) this.#options.onSuspect(suspect);
    if (this.#processes.size < processesMax) shared.takesJobs = false;
  }

  hasRoom({ isAlone }: { readonly isAlone: boolean }): boolean {
    const isShared = this.#shared?.takesJobs === true;
    if (!isAlone) return isShared || this.#processes.size < processesMax;
    return this.#processes.size + (isShared ? 0 : 1) < processesMax;
  }

  processFor({ isAlone }: { readonly isAlone: boolean }): JobProcess {
    if (!isAlone && this.#shared?.takesJobs === true) return this.#shared;
    const started: JobProcess = new JobProcess(this.#options, () => this.#processes.delete(started));
    this.#processes.add(started);
    if (!isAlone) this.#shared = started;
    return started;
  }
}

class JobProcess {
  takesJobs = true;
  readonly ended: Promise<void>;
  readonly #child: ChildProcess;
  readonly #calls: BirpcReturn<JobProcessCalls, LeaderCalls>;
  readonly #options: PoolOptions;
  readonly #loaded: Promise<void>;
  /** The client of each running job. */
  readonly clients: string[] = [];
  /** Why the process has ended, and how many jobs were running then. */
  #end: { readonly reason: string; readonly running: number } | null = null;

  constructor(options: PoolOptions, onEnded: () => void) {
    const { env, execArgv } = inheritedOptions(process);
    const child = spawn(process.execPath, [...execArgv, processFile], {
      env,
      windowsHide: true,
      // For dates and bytes.
      serialization: 'advanced',
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    this.#child = child;
    this.#options = options;
    this.#calls = callsOver<JobProcessCalls, LeaderCalls>(child, {
      ...options.jobCalls,
      execute: (...given) => options.execute(...given),
      log: (...given) => options.log(...given),
    });
    this.#loaded = this.#calls.load(options.code()).catch(() => undefined);
    this.ended = new Promise((resolve) => {
      const end = (reason: string): void => {
        this.#noteEnd(reason);
        this.#calls.$close();
        onEnded();
        resolve();
      };
      child.on('error', (error) => end(error.message));
      child.on('exit', (code, signal) =>
        end(
          signal === 'SIGABRT' || signal === 'SIGKILL'
            ? `${signal}, usually for lack of memory`
            : (signal ?? `exit code ${code}`),
        ),
      );
    });
  }

  /** Whether it answers in time, or ends. Its start does not count. */
  async answers(): Promise<boolean> {
    await this.#loaded;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const cancel = afterRunning(blockedMs, () => resolve(false));
    void Promise.allSettled([this.#calls.ping()]).then(() => resolve(true));
    return promise.finally(cancel);
  }

  /** `interrupted`: the process has ended, and another job may be the reason. `isLast`: it gets no further job. */
  async run(job: JobCall, { isLast }: { readonly isLast: boolean }): Promise<JobOutcome> {
    const { jobMsMax: msMax, onSuspect } = this.#options;
    const { client = noClient } = job;
    if (isLast) this.takesJobs = false;
    this.clients.push(client);
    const cancel = afterRunning(
      msMax + graceMs,
      () => void this.kill(`it was blocked for more than ${msMax / 1_000} s`),
    );
    const end = await this.#calls.run(job, msMax).catch(() => null);
    cancel();
    this.clients.splice(this.clients.indexOf(client), 1);
    if (end === null ? this.#end?.reason !== stopped : end.spoilsProcess || end.busyMs > busyMsMax) onSuspect(client);
    if (end === null || end.spoilsProcess || !this.takesJobs) this.retire();
    // The next attempt must not begin while this one still runs.
    const isRetried = job.caller === undefined;
    if (end === null || (end.spoilsProcess && isRetried)) await this.ended;
    if (end !== null)
      return end.error === null ? { kind: 'done', result: end.result } : { kind: 'failed', error: end.error };
    if (isRetried && (this.#end?.running ?? 0) > 1) return { kind: 'interrupted' };
    return { kind: 'failed', error: { message: `${endedProcess}: ${this.#end?.reason}` } };
  }

  /** It gets no further job, and ends with its last one. */
  retire(): void {
    this.takesJobs = false;
    if (this.clients.length === 0) void this.kill('its jobs have ended');
  }

  kill(reason: string): Promise<void> {
    this.#noteEnd(reason);
    this.#child.kill('SIGKILL');
    return this.ended;
  }

  #noteEnd(reason: string): void {
    this.takesJobs = false;
    this.#end ??= { reason, running: this.clients.length };
  }
}
