/**
 * Keeps the work for clients from holding the thread, which also sends the leader's heartbeats. All operations of a thread share one slice of
 * time. When it is over, they wait in one queue, and the event loop goes round before the next slice. So a hundred live queries that one commit
 * has changed delay a heartbeat no longer than one of them does.
 *
 * Live queries that must run again have a second queue, and the two queues take turns. One commit may wake thousands. In the first queue, they would
 * delay every step of a request, and an interrupted run would wait behind them until its log index is outdated.
 *
 * In each queue, the clients that a slice has served go to the end. So a thousand costly queries of one client delay
 * another client by a slice or two.
 */
import { ClientTally, withServedLast } from '#server/scheduling/fair-queue.ts';
import type { MaybePromise } from './maybe-promise.ts';

interface Queue {
  tasks: { readonly client: string; readonly run: () => void }[];
}

const sliceMs = 10;
/** An answer may overrun the time slice by this much, so that short ones are not interrupted: reading at an index of the past costs more. */
export const shortWorkMs = 5;

/** Monotonic milliseconds. Null: no work has been done since the event loop last went round. */
let endsAtMs: number | null = null;
/** Bounded by the operations and connections that a node admits. */
const waiting: Queue = { tasks: [] };
/** Bounded by the live queries that a node admits. */
const background: Queue = { tasks: [] };
let isBackgroundFirst = false;
/** How many of the waiting tasks came through `inSlice`. */
const waitingStarts = new ClientTally();
/** A waiting task is being done. What it begins has waited already. */
let isResuming = false;
let isPlanned = false;
/** The waiting tasks have let the event loop go round once more. They never do so twice in a row. */
let hasGivenWay = false;

export function isSliceOver(): boolean {
  const nowMs = performance.now();
  if (endsAtMs === null) {
    endsAtMs = nowMs + sliceMs;
    planNextSlice();
  }
  return nowMs >= endsAtMs;
}

/** Does the work at once if the slice has time left, and otherwise in a later one. Such work of one client is begun in the order of the calls. */
export function inSlice<Value>(client: string, work: () => MaybePromise<Value>): MaybePromise<Value> {
  if (isResuming || (waitingStarts.of(client) === 0 && !isSliceOver())) return work();
  waitingStarts.add(client, 1);
  return inLaterSlice(client, () => {
    waitingStarts.add(client, -1);
    return work();
  });
}

/** Goes on with long work after the event loop has gone round, and after the work that waits already. */
export function inLaterSlice<Value>(client: string, work: () => MaybePromise<Value>): Promise<Value> {
  return queued(waiting, client, work);
}

/**
 * For work that no request waits for. Requests do not queue behind it, and it goes first in every second slice. It always waits for its turn. Begun at
 * once, its next step could wait in the other queue, and the next live query would then repeat its run instead of sharing it.
 */
export function inBackground<Value>(client: string, work: () => MaybePromise<Value>): Promise<Value> {
  return queued(background, client, work);
}

function queued<Value>(queue: Queue, client: string, work: () => MaybePromise<Value>): Promise<Value> {
  planNextSlice();
  return new Promise((resolve, reject) => {
    const run = (): void => {
      try {
        resolve(work());
      } catch (error) {
        reject(error);
      }
    };
    queue.tasks.push({ client, run });
  });
}

function planNextSlice(): void {
  if (isPlanned) return;
  isPlanned = true;
  setImmediate(resume);
  // After the promises that `resume` has settled. Requests that arrive next get a slice of their own, so short ones need not queue.
  setImmediate(() => (endsAtMs = null));
}

function resume(): void {
  isPlanned = false;
  if (waiting.tasks.length + background.tasks.length === 0) return;
  // No timer runs between the requests that have just been read and this call. If they took long, heartbeats come first.
  hasGivenWay = !hasGivenWay && endsAtMs !== null && performance.now() > endsAtMs + sliceMs;
  if (hasGivenWay) return planNextSlice();
  endsAtMs = performance.now() + sliceMs;
  isBackgroundFirst = background.tasks.length > 0 && (waiting.tasks.length === 0 || !isBackgroundFirst);
  const [first, second] = isBackgroundFirst ? [background, waiting] : [waiting, background];
  // Work that is interrupted in this slice goes on in a later one.
  const countOfSecond = second.tasks.length;
  isResuming = true;
  doTasks(first, first.tasks.length);
  if (countOfSecond > 0 && !isSliceOver()) doTasks(second, countOfSecond);
  isResuming = false;
  if (waiting.tasks.length + background.tasks.length > 0) planNextSlice();
}

/** Does the first task, and more until the slice is over. */
function doTasks(queue: Queue, countMax: number): void {
  let done = 0;
  do queue.tasks[done++]?.run();
  while (done < countMax && !isSliceOver());
  const served = queue.tasks.splice(0, done);
  queue.tasks = withServedLast(queue.tasks, served, ({ client }) => client);
}
