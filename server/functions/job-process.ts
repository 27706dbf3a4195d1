/**
 * Runs the async functions of an app: after a commit, at set times, or for a caller. They may wait, and use the network and packages. This is a process
 * and not a thread, because a thread that runs out of memory can end its whole process, and the next leader would repeat the same job.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as nextTick } from 'node:timers/promises';
import { format, inspect } from 'node:util';
import { Worker } from 'node:worker_threads';
import { callsOver } from '#server/scheduling/process-calls.ts';
import type { SentRequest, SentResponse } from '#server/gateway/context/async-functions.ts';
import { markAsExpendable } from '#server/observability/expendable-process.ts';
import { BusyTime } from './busy-time.ts';
import { resultAsJson } from './given-values.ts';
import { importCode } from './import-code.ts';
import { callerOperations, jobMembers, operatorClient, refusalIn } from './job-client.ts';
import type { JobCalls, JobError, SendOperation, SentByJob } from './job-client.ts';
import type { FunctionsCode } from './messages.ts';
import { sentResponse } from './route-response.ts';

/** Only results of a bounded size reach the node. */
const resultBytesMax = 1_048_576;

export interface JobCall {
  readonly function: string;
  readonly input: unknown;
  /** The same in each attempt. */
  readonly key: string;
  /** The client that has asked for it. */
  readonly client?: string;
  /** Who waits for the result. `id`: that of this attempt. */
  readonly caller?: { readonly id: string; readonly me: string | null; readonly isLive?: boolean };
  /** A route gets it instead of the input. */
  readonly request?: SentRequest;
}

export interface JobEnd {
  /** Why the job has failed. Null if it is done. */
  readonly error: JobError | null;
  /** For a caller: JSON, or the response of a route. */
  readonly result?: string | SentResponse | undefined;
  /** The process should get no further job: this one cannot be stopped, or the file cannot be loaded. */
  readonly spoilsProcess: boolean;
  /** For a live query: the CPU time that the function has taken after its start and after its operations. Otherwise 0. */
  readonly busyMs: number;
}

/** What the process may call at its node. `id`: the key of a job, or the id of a call. */
export interface LeaderCalls {
  execute(id: string, operation: SentByJob): ReturnType<SendOperation>;
  log(level: 'info' | 'error', name: string, text: string): void;
}

export interface JobProcessCalls {
  /** The first call. It resolves like `ping`. */
  load(code: FunctionsCode): Promise<void>;
  run(job: JobCall, msMax: number): Promise<JobEnd>;
  /** Resolves when the file is loaded or has failed to, unless a function blocks the process. */
  ping(): Promise<void>;
}

interface Run {
  readonly name: string;
  /** Fails the job. Returns false if it has ended before. */
  readonly fail: (error: unknown) => boolean;
}

const lineCharactersMax = 10_000;
const sentCode = Promise.withResolvers<FunctionsCode>();
const exit = process.exit.bind(process);
/** The job that has begun the code which is running, also through timers and promises. */
const runs = new AsyncLocalStorage<Run>();

const leader = callsOver<LeaderCalls & JobCalls, JobProcessCalls>(process, { load, run, ping: () => loaded }, ['log']);

function load(code: FunctionsCode): Promise<void> {
  sentCode.resolve(code);
  return loaded;
}

/** Never rejects. */
async function run(job: JobCall, msMax: number): Promise<JobEnd> {
  const { function: name, caller, key } = job;
  const [failed, ended] = [Promise.withResolvers<void>(), new AbortController()];
  const state = { error: null as JobError | null, isLoaded: false, isRunning: true, hasEnded: false };
  let result: JobEnd['result'];
  const fail = (error: unknown, thrownBy?: FunctionsCode): boolean => {
    if (!state.hasEnded) state.error ??= described(error, thrownBy);
    failed.resolve();
    return !state.hasEnded;
  };
  const timer = setTimeout(() => fail(new Error(`it took more than ${msMax / 1_000} s`)), msMax);
  const sent = new Set<Promise<unknown>>();
  const busy = caller?.isLive === true ? new BusyTime() : null;
  const track = <Answer>(answer: Promise<Answer>): Promise<Answer> => {
    sent.add(answer);
    return answer.finally(() => sent.delete(answer));
  };
  const send: SendOperation = (operation) =>
    track(leader.execute(caller?.id ?? key, operation).then((made) => busy?.resume().then(() => made) ?? made));
  const calls: JobCalls = {
    changeJob: (...given) => track(leader.changeJob(...given)),
    readFile: (...given) => leader.readFile(...given),
  };
  const call = async (): Promise<void> => {
    const called = (await app)[name];
    // `load` is answered before a function can block the process.
    await (busy?.resume() ?? nextTick());
    state.isLoaded = true;
    if (typeof called !== 'function') throw new TypeError(`the file of the functions exports no ${name}`);
    const apply = (...given: unknown[]): unknown => Reflect.apply(called, undefined, given);
    result = await runs.run({ name, fail }, () => resultOf(job, apply, { send, calls, signal: ended.signal }));
  };
  const returned = call()
    .catch(async (error: unknown) => fail(error, state.isLoaded ? await sentCode.promise : undefined))
    .finally(() => (state.isRunning = false));
  // A job includes the operations that it did not await.
  await Promise.race([returned.then(() => Promise.allSettled(sent)), failed.promise]);
  // A function that passes the signal on ends now, and its process can go on.
  if (state.isRunning) ended.abort();
  // Node reports unhandled rejections before the next tick.
  await nextTick();
  clearTimeout(timer);
  state.hasEnded = true;
  return { error: state.error, result, spoilsProcess: state.isRunning || !state.isLoaded, busyMs: busy?.ms ?? 0 };
}

async function resultOf(
  { caller, input, key, request }: JobCall,
  apply: (input: unknown, client: object) => unknown,
  { send, calls, signal }: { readonly send: SendOperation; readonly calls: JobCalls; readonly signal: AbortSignal },
): Promise<JobEnd['result']> {
  const operator = operatorClient(key, send);
  if (caller === undefined) {
    await apply(input, { ...operator, ...jobMembers(key, await app, calls) });
    return;
  }
  const client = { key, ...callerOperations(key, send), operator, me: caller.me, signal };
  if (request === undefined) return resultAsJson(await apply(input, client), resultBytesMax);
  return sentResponse(await apply(requestOf(request, signal), client));
}

/** A job can throw anything, also a value that throws when it is read. `thrownBy`: the app, if its function has thrown it.  */
function described(error: unknown, thrownBy?: FunctionsCode): JobError {
  const cut = (text: unknown): string => (typeof text === 'string' ? text : inspect(text)).slice(0, lineCharactersMax);
  try {
    if (!(error instanceof Error)) return { message: cut(error) };
    return { message: cut(error.message), stack: cut(error.stack), ...(thrownBy && refusalIn(error, thrownBy)) };
  } catch {
    return { message: 'it has thrown a value that cannot be read' };
  }
}

/** By default such an error would end the process, and all jobs with it. */
function onUncaught(error: unknown): void {
  const blamed = runs.getStore();
  if (blamed?.fail(error) === true) return;
  const { message, stack = message } = described(error);
  void leader.log('error', blamed?.name ?? 'jobs', `an error outside of any running job: ${stack}`);
}

/** The output of a node is its log. */
function say(...given: unknown[]): void {
  void leader.log('info', runs.getStore()?.name ?? 'jobs', format(...given).slice(0, lineCharactersMax));
}

markAsExpendable();
Object.assign(console, { log: say, info: say, warn: say, error: say, debug: say });
process.on('uncaughtException', onUncaught).on('unhandledRejection', onUncaught);
process.exit = (code) => {
  const error = new Error(`it has called process.exit(${code ?? ''})`);
  runs.getStore()?.fail(error);
  throw error;
};
// A terminal sends these to the node too, which then ends this process.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => undefined);
process.on('disconnect', () => exit());
// If the node is killed while a job blocks this thread, only another thread can notice it.
const watch = `setInterval(() => process.ppid === ${process.ppid} || process.kill(process.pid, 'SIGKILL'), 1000)`;
new Worker(watch, { eval: true, execArgv: [] }).unref();
const app = sentCode.promise.then(importCode);
// Each job reports this error.
const loaded = Promise.allSettled([app]).then(() => undefined);

function requestOf({ url, method, headers, body }: SentRequest, signal: AbortSignal): Request {
  return new Request(url, { method, headers, signal, ...(method !== 'GET' && { body }) });
}
