import { DeadlineTimer } from '#consensus/collections/deadline-timer.ts';
import { MultiMap } from '#server/cluster/multi-map.ts';
import { ClientTally, FairQueue, noClient } from '#server/scheduling/fair-queue.ts';
import type { Clock } from './clock.ts';

/** How many callers go on in one macrotask. Each may work for a fraction of a millisecond, and other work must get its time slice. */
export const wakesPerTickMax = 64;
/** Removing this many topics takes a few milliseconds. Then the next callers wait for a later macrotask. */
export const topicsPerTickMax = 32_768;

/** The most topics that are noted for all callers together. A caller whose topics do not fit into its client's share is woken like one that waits for anything. */
export const topicsMax = 1_000_000;

interface Wait<Topic> {
  readonly client?: string | undefined;
  /** Only these wake the caller. Null: anything does. An array is not copied, so it must not change. */
  readonly topics?: Iterable<Topic> | null;
  readonly withinMs?: number;
  readonly signal?: AbortSignal | undefined;
  /**
   * The caller waits again and again, for nearly the same topics. They stay noted until its AbortSignal aborts, so a wait pays only for those that
   * differ. No other repeated wait may have the same AbortSignal, and no topic may be listed twice.
   */
  readonly isRepeated?: boolean;
  /** Called as soon as there is news. The caller may go on several macrotasks later. */
  readonly onNews?: (() => void) | undefined;
}

/** A caller, as it is noted under its topics. */
interface Caller<Topic, News> {
  readonly client: string;
  topics: readonly (Topic | null)[];
  readonly isRepeated: boolean;
  /** The topics under which a repeated caller is no longer noted, because they had news. Null: there are none. */
  spent: Set<Topic | null> | null;
  /** The caller's present wait. Null if it is between two waits. */
  waiter: Waiter<News> | null;
}

interface Waiter<News> {
  /** Monotonic milliseconds. */
  readonly deadline: number;
  /** How many topics it waits for. */
  readonly topics: number;
  /** It was woken, and has not gone on yet. */
  isDue: boolean;
  news: News | undefined;
  readonly onNews: (() => void) | undefined;
  /** Null once it was called, so that its memory can be freed: V8 may keep removed members of a Set for long (see `BriefMap`). */
  wake: (() => void) | null;
}

/**
 * Something that others wait for: a change of a state, or news about a topic. Callers go on in the order in which they were woken, spread
 * over several macrotasks: thousands of them at once would hold up the event loop for seconds. Their clients take turns.
 */
export class Signal<Topic = never, News = undefined> {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'soon'>;
  readonly #timer: DeadlineTimer;
  /** The callers by topic. Those that wait for anything are under null. */
  readonly #waiting = new MultiMap<Topic | null, Caller<Topic, News>>();
  readonly #repeating = new WeakMap<AbortSignal, Caller<Topic, News>>();
  /** Callers that were woken and have not gone on yet. */
  readonly #due = new FairQueue<Waiter<News>>();
  #isPlanned = false;
  #size = 0;
  readonly #topics = new ClientTally();
  /** The topics of the callers that went on since the last planned macrotask. One entry may wake many callers, each by another topic. */
  #wokenTopics = 0;

  constructor(clock: Pick<Clock, 'monotonicMs' | 'after' | 'soon'>) {
    this.#clock = clock;
    this.#timer = new DeadlineTimer(clock, (nowMs) => this.#expire(nowMs));
  }

  /** How many callers wait. */
  get size(): number {
    return this.#size;
  }

  /** Resolves to the first news from now on, or to undefined when the time is over or the AbortSignal aborts. */
  wait({
    client = noClient,
    topics = null,
    withinMs = Infinity,
    signal,
    isRepeated = false,
    onNews,
  }: Wait<Topic> = {}): Promise<News | undefined> {
    if (signal?.aborted === true) return Promise.resolve(undefined);
    const given = topics === null ? anything : isList(topics) ? topics : [...topics];
    const caller = isRepeated && signal ? this.#repeatingUntil(signal, client) : newCaller<Topic, News>(client, false);
    const amount = given.length - caller.topics.length;
    const isFitting = amount <= 0 || this.#topics.allows(client, { amount, max: topicsMax });
    // One topic takes no more memory than waiting for anything.
    const wanted = given.length > 1 && !isFitting ? anything : given;
    return new Promise((resolve) => {
      const wake = (): void => {
        waiter.wake = null;
        this.#end(caller);
        signal?.removeEventListener('abort', wake);
        resolve(waiter.news);
      };
      const deadline = this.#clock.monotonicMs() + withinMs;
      const waiter: Waiter<News> = { deadline, topics: wanted.length, isDue: false, news: undefined, onNews, wake };
      caller.waiter = waiter;
      this.#note(caller, wanted);
      this.#size += 1;
      signal?.addEventListener('abort', wake, { once: true });
      if (withinMs < Infinity) this.#timer.watch(waiter.deadline);
    });
  }

  /** Wakes those who wait for this topic. Null: those who wait for anything. */
  wake(topic: Topic | null, news?: News): void {
    // One entry may be about a topic thousands of times. From the second time on, that costs a look-up.
    const waiting = this.#waiting.take(topic);
    if (waiting === undefined) return;
    for (const caller of waiting) {
      const { client, waiter } = caller;
      if (caller.isRepeated) (caller.spent ??= new Set()).add(topic);
      if (waiter === null || waiter.isDue) continue;
      waiter.isDue = true;
      waiter.news = news;
      waiter.onNews?.();
      this.#due.add(client, waiter);
    }
    if (!this.#isPlanned) this.#wakeSome();
  }

  /** Wakes everybody. With `isMeant`, those who wait for topics are woken only for the ones that it accepts. */
  wakeAll(isMeant: (topic: Topic) => boolean = () => true): void {
    for (const topic of this.#waiting.keys()) if (topic === null || isMeant(topic)) this.wake(topic);
  }

  #wakeSome(): void {
    for (let woken = 0; woken < wakesPerTickMax && this.#wokenTopics < topicsPerTickMax; woken++) {
      const waiter = this.#due.take();
      if (waiter === undefined) break;
      this.#wokenTopics += waiter.topics;
      waiter.wake?.();
    }
    this.#isPlanned = this.#due.size > 0;
    if (!this.#isPlanned) return;
    this.#clock.soon(() => {
      this.#wokenTopics = 0;
      this.#wakeSome();
    });
  }

  #repeatingUntil(signal: AbortSignal, client: string): Caller<Topic, News> {
    const known = this.#repeating.get(signal);
    if (known !== undefined) return known;
    const caller = newCaller<Topic, News>(client, true);
    this.#repeating.set(signal, caller);
    signal.addEventListener('abort', () => this.#forget(caller), { once: true });
    return caller;
  }

  #end(caller: Caller<Topic, News>): void {
    caller.waiter = null;
    this.#size -= 1;
    if (this.#size === 0) this.#timer.stop();
    if (!caller.isRepeated) this.#forget(caller);
  }

  /** Replaces the topics of a caller. Those that stay are not noted again, and cost almost nothing if they keep their position. */
  #note(caller: Caller<Topic, News>, topics: readonly (Topic | null)[]): void {
    const { topics: before, spent } = caller;
    const left = new Set(before.filter((topic, position) => topic !== topics[position]));
    topics.forEach((topic, position) => {
      if ((topic === before[position] || left.delete(topic)) && spent?.has(topic) !== true) return;
      this.#waiting.add(topic, caller);
    });
    for (const topic of left) this.#waiting.delete(topic, caller);
    caller.spent = null;
    caller.topics = topics;
    this.#topics.add(caller.client, topics.length - before.length);
  }

  #forget(caller: Caller<Topic, News>): void {
    for (const topic of caller.topics) this.#waiting.delete(topic, caller);
    this.#topics.add(caller.client, -caller.topics.length);
    caller.topics = [];
  }

  /** Ends the waits whose time is over, and returns the earliest of the other deadlines. */
  #expire(nowMs: number): number {
    let next = Infinity;
    for (const topic of this.#waiting.keys())
      for (const { waiter } of this.#waiting.get(topic)) {
        if (waiter === null) continue;
        if (waiter.deadline <= nowMs) waiter.wake?.();
        else next = Math.min(next, waiter.deadline);
      }
    return next;
  }
}

const anything = [null] as const;

function newCaller<Topic, News>(client: string, isRepeated: boolean): Caller<Topic, News> {
  return { client, topics: [], isRepeated, spent: null, waiter: null };
}

function isList<Topic>(topics: Iterable<Topic>): topics is readonly Topic[] {
  return Array.isArray(topics);
}
