/**
 * Runs the functions of an app that belong to a commit. The leader waits for them, so this thread waits for nothing but the leader: after it has
 * loaded the file, its event loop never runs again. A function that does not end is ended with the thread.
 */
import { format, inspect, types } from 'node:util';
import { parentPort, workerData } from 'node:worker_threads';
import { refusalDetails, type ErrorCode } from '#server/graph/errors.ts';
import { operationsMax, propertiesBytesMax } from '#server/graph/limits.ts';
import { askedCancel, askedLater, type LaterArguments } from './asked-jobs.ts';
import { forAll, ValueUnknown, type Ask } from './entity-objects.ts';
import { loadFile } from './functions-file.ts';
import { GraphRefusal, idIn, resultAsJson } from './given-values.ts';
import { GraphObjects } from './graph-objects.ts';
import { Mailbox, type MailboxEnd } from './mailbox.ts';
import { requestText, type EarlyAnswer, type FileNote, type GraphRequest, type RequestWithRights } from './messages.ts';
import type {
  AskedJob,
  FromFunction,
  FunctionCall,
  FunctionsCode,
  JobChange,
  Moment,
  SentChange,
  ToFunction,
} from './messages.ts';
import type { Outline } from './outline.ts';
import { isOwnRefusal } from './own-errors.ts';
import { noteEffect, replaceClockAndRandom, withSteadyValues } from './steady-values.ts';

export interface FunctionThreadStart {
  readonly mailbox: MailboxEnd;
  readonly code: FunctionsCode;
  readonly outline: Outline;
}

const messageCharactersMax = 2_000;
const lineCharactersMax = 10_000;
/** The bounds of one run. */
const linesMax = 1_000;
const resultsMax = 10_000;
const jobCharactersMax = 4_000_000;

const { mailbox, code, outline } = workerData as FunctionThreadStart;
const leader = new Mailbox<FromFunction, ToFunction>(mailbox);
let requests = 0;
const notedFiles = new Set<string>();
/** The answers that came with the last message of the leader, and how many of them the function has used. */
let ahead: { readonly early: readonly EarlyAnswer[]; used: number } = { early: [], used: 0 };

const askAs =
  (isOperator: boolean): Ask =>
  // The leader answers each kind of request as `Answers` says.
  (request: GraphRequest | FileNote) =>
    (request.kind === 'file' ? noteFile(request) : valueFor({ request: withTolerance(request), isOperator })) as never;

function withTolerance(request: GraphRequest): GraphRequest {
  const applies = run.change?.toleratesDeleted === true && (request.kind === 'entity' || request.kind === 'mutate');
  return applies ? { ...request, toleratesDeleted: true } : request;
}

/** Each is sent once in a run, so that a loop cannot flood the leader. */
function noteFile(note: FileNote): void {
  const json = JSON.stringify(note);
  if (!notedFiles.has(json)) leader.send(note);
  notedFiles.add(json);
}

function valueFor(asked: RequestWithRights): unknown {
  const next = ahead.early[ahead.used];
  if (next === undefined || next[0] !== requestText(asked)) return askLeader(asked);
  ahead.used += 1;
  return JSON.parse(next[1]);
}

function askLeader({ request, isOperator }: RequestWithRights): unknown {
  if (run.isStopped) throw new ValueUnknown();
  const { used } = ahead;
  // The request may change the graph.
  ahead = { early: [], used: 0 };
  const number = ++requests;
  if (request.kind === 'mutate' || request.kind === 'job') {
    run.writes += 1;
    noteEffect(request.kind === 'mutate' ? request.input : undefined);
  }
  leader.send({ kind: 'request', request, isOperator, number, used });
  for (;;) {
    const message = leader.receive(Infinity);
    if (isStoppedBy(message)) throw new ValueUnknown();
    // An earlier answer is left over if the stack of the function overflowed before it was read.
    if (message === null || !('to' in message) || message.to !== number) continue;
    const { answer, early } = message;
    ahead = { early, used: 0 };
    run.isVoid ||= answer.kind === 'unknown';
    if (answer.kind === 'unknown') throw new ValueUnknown();
    if (answer.kind === 'refused') throw Object.assign(new GraphRefusal(answer.code, answer.message), answer.details);
    return answer.value;
  }
}

/** Whether the leader has stopped the run, by this message or an earlier one. */
function isStoppedBy(message: ToFunction | null): boolean {
  return (run.isStopped ||= message !== null && 'stop' in message);
}

replaceClockAndRandom();
const { app, loaded } = await loadFile(code);

function newRun(nowMs: number) {
  const jobs: AskedJob[] = [];
  /** The change whose trigger is running. */
  const trigger: { change?: SentChange } = {};
  return {
    ...trigger,
    nowMs,
    jobs,
    jobCharacters: 0,
    lines: 0,
    writes: 0,
    isVoid: false,
    isStopped: false,
    ignoresJobs: false,
  };
}

/** The state of the present run. */
let run = newRun(0);

const [caller, operator] = [
  new GraphObjects(outline, askAs(false), { later, cancel }),
  new GraphObjects(outline, askAs(true), { later, cancel }),
];
for (const each of [caller, operator]) each.addOperator(operator);

function cancel(job: unknown, key: unknown): void {
  changeJob(askedCancel(app, job, key));
}

/** It depends on the stored jobs, so it is a write like any other. Jobs without a key are sent at the end of the run. */
function changeJob(change: JobChange): void {
  if (!run.ignoresJobs) askLeader({ request: { kind: 'job', ...change }, isOperator: true });
}

function later(...given: LaterArguments): void {
  const change = askedLater(app, given, run.nowMs);
  if (change.name !== null) return changeJob(change);
  if (run.ignoresJobs) return noteEffect();
  const { job: asked } = change;
  if (run.jobs.length === operationsMax || run.jobCharacters + asked.input.length > jobCharactersMax)
    throw new GraphRefusal(
      'TOO_LARGE',
      `later: at most ${operationsMax} jobs with ${jobCharactersMax} characters are allowed`,
    );
  run.jobCharacters += asked.input.length;
  run.jobs.push(asked);
  noteEffect();
}

function answerTo(call: FunctionCall): FromFunction {
  run = newRun(call.nowMs);
  notedFiles.clear();
  try {
    if (call.kind === 'trigger') return runTriggers(call.changes, call);
    const input = caller.entities.withTimes(call.input, `Mutation.${call.name}`);
    const result = callFunction(call.name, [input, caller.graph], call);
    return { kind: 'done', result: sentResult(call.name, result), jobs: run.jobs };
  } catch (error) {
    return thrown(error);
  }
}

/** A write may outdate the entities of the later changes. Their triggers then run only to find what else must be loaded. */
function runTriggers(changes: readonly SentChange[], moment: Moment): FromFunction {
  let writer: number | undefined;
  forAll(changes, (change, position) => {
    if (writer !== undefined || isStoppedBy(leader.receive(0))) return;
    runTrigger(change, moment);
    if (run.writes > 0 && !run.isVoid) writer = position;
  });
  return { kind: 'done', result: [], jobs: run.jobs, ...(writer !== undefined && { writer }) };
}

function runTrigger(change: SentChange, moment: Moment): void {
  const { type, now, before, isIncomplete, repeats } = change;
  run.change = change;
  run.ignoresJobs = isIncomplete;
  try {
    const given = [caller.entities.shownOrNull(now), caller.entities.shownOrNull(before), caller.look];
    withSteadyValues({ id: (now ?? before)?.id ?? '', nowMs: moment.nowMs, repeats }, () =>
      callFunction(type, given, moment),
    );
  } catch (error) {
    // A missing association makes a trigger fail, or gives its write a wrong input.
    const isOfGap = codeOf(error) === null || (run.writes > 0 && codeOf(error) === 'BAD_INPUT');
    if (!isIncomplete || error instanceof ValueUnknown || !isOfGap) throw error;
  }
}

function callFunction(name: string, given: readonly unknown[], { me, visibleMe = me, nowMs }: Moment): unknown {
  caller.begin(nowMs, visibleMe);
  operator.begin(nowMs, me);
  const called = app[name];
  if (typeof called !== 'function') throw new TypeError(`the file no longer exports ${name}`);
  const result: unknown = Reflect.apply(called, undefined, given);
  if (types.isPromise(result) || types.isGeneratorObject(result))
    throw new TypeError(
      `${name} must not be async or a generator: it is a part of a commit. Use later() for what has to wait`,
    );
  return result;
}

/** The leader checks that it has the right type. */
function sentResult(name: string, result: unknown): readonly string[] | string {
  const wanted = outline.results.get(name);
  if (wanted?.kind === 'boolean' && result !== undefined && !result)
    return result === null && !wanted.isRequired ? 'null' : 'false';
  if (wanted?.kind === 'value')
    try {
      return resultAsJson(result, propertiesBytesMax);
    } catch (error) {
      if (wanted.isRequired) throw error;
      say(`the client gets null: ${String(error)}`);
    }
  if (wanted?.kind !== 'entities') return [];
  const items: readonly unknown[] = Array.isArray(result) ? result : [result];
  if (items.length > resultsMax) throw new RangeError(`${name} has returned more than ${resultsMax} entities`);
  const ids = Array.from(items).flatMap((each) => (each === null || each === undefined ? [] : idIn(each)));
  if (!wanted.isList && wanted.isRequired && ids.length === 0)
    throw new TypeError(`${name} has returned no entity, and the schema requires one`);
  return wanted.isList ? ids : ids.slice(0, 1);
}

/** A function can throw anything, also a value that throws when it is read. */
function thrown(error: unknown): FromFunction {
  const cut = (text: unknown, max: number): string => String(text).slice(0, max).toWellFormed();
  const trigger = run.change?.type ?? null;
  try {
    const { message, stack } = error instanceof Error ? error : { message: '', stack: `thrown: ${inspect(error)}` };
    return {
      kind: 'thrown',
      message: cut(message, messageCharactersMax),
      stack: cut(stack, lineCharactersMax),
      code: codeOf(error),
      details: refusalDetails(error ?? {}),
      trigger,
    };
  } catch {
    return { kind: 'thrown', message: '', stack: 'it has thrown a value that cannot be read', code: null, trigger };
  }
}

/** The code for the client. Authors refuse with a plain Error of their own. All other errors are bugs. */
function codeOf(error: unknown): ErrorCode | null {
  if (error instanceof GraphRefusal) return Reflect.get(GraphRefusal.prototype, 'code', error);
  return isOwnRefusal(error, code) ? 'REFUSED' : null;
}

/** Output would wait for the event loop, so the leader logs it. */
function say(...given: unknown[]): void {
  if (++run.lines <= linesMax) leader.send({ kind: 'log', text: format(...given).slice(0, lineCharactersMax) });
  else if (run.lines === linesMax + 1) leader.send({ kind: 'log', text: `lines after ${linesMax} are left out` });
}

Object.assign(console, { log: say, info: say, warn: say, error: say, debug: say });
// Nothing of this can work here. An author gets an error instead of silence.
for (const name of ['fetch', 'setTimeout', 'setInterval', 'setImmediate', 'WebSocket'])
  Reflect.deleteProperty(globalThis, name);
// The leader would wait in vain for a thread that has ended.
process.exit = () => {
  throw new TypeError('a function must not call process.exit');
};
// The node waits for this message with its event loop.
parentPort?.postMessage({ loadedFile: loaded }, []);
for (;;) {
  const message = leader.receive(Infinity);
  if (message === null || !('call' in message)) continue;
  leader.beginExchange();
  ahead = { early: message.early, used: 0 };
  leader.send(answerTo(message.call));
}
