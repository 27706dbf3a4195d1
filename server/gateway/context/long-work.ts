import { GraphError } from '#server/graph/errors.ts';
import { askingField } from './asking-field.ts';
import { allOf, andThen, handled, type MaybePromise } from './maybe-promise.ts';
import { inLaterSlice, isSliceOver, shortWorkMs } from './time-slices.ts';
import type { Meter } from '#server/graph/query/steps.ts';
import { bound } from '#server/graph/bound.ts';

/** How long one operation may work in later time slices, in all of its runs together. */
export const longWorkMsMax = 5_000;

/** This many look-ups are one short step. Reading the clock for each would take longer than they do. */
export const quickItems = bound(32, { small: 2 });

/** A long computation as a generator, which yields between short steps. */
export type Steps<Result> = Generator<void, Result, void>;

/** The work on values that a query may do without a pause. */
const unpausedStepsMax = 50_000;

/** Counts the work between two points at which a query can pause. One value is always allowed, however long it is. */
export class StepMeter implements Meter {
  steps = 0;

  charge(steps: number): true {
    if (this.steps > unpausedStepsMax && steps >= 1)
      throw new GraphError('LIMIT_EXCEEDED', 'the conditions compare too many long texts for one entity: use fewer');
    this.steps += steps;
    return true;
  }
}

interface LongWorkOptions {
  readonly client: string;
  /** Called when work is put off. What it reads later must still belong to the log index of its run. */
  readonly onPause: () => void;
  /** Called when the operation has worked for too long. */
  readonly onTooLong: (error: GraphError) => void;
}

/**
 * The work within one field that may outlast a time slice, such as authorizing 10,000 entities. While the slice has time left, each
 * method returns its value at once. Otherwise it returns a promise, and the work goes on in later slices.
 */
export class LongWork {
  readonly #options: LongWorkOptions;
  /** Bounded by the look-ups of a run. The operation has one entry in the queue of the thread, however many of these wait. */
  #tasks: (() => void)[] = [];
  #isPlanned = false;
  #isResuming = false;
  /** Monotonic milliseconds. Null: no time slice was over so far. */
  #shortUntilMs: number | null = null;
  #workedMs = 0;
  #tooLong: GraphError | null = null;

  constructor(options: LongWorkOptions) {
    this.#options = options;
  }

  get isWaiting(): boolean {
    return this.#tasks.length > 0;
  }

  /** Drops the work of a run that has ended. Its promises never settle. */
  drop(): void {
    this.#tasks.length = 0;
  }

  /** Does one short step. */
  step<Value>(work: () => MaybePromise<Value>): MaybePromise<Value> {
    return this.#isLate() ? this.#later(work) : work();
  }

  /** The values for all items, in their order. `perStep` items are one short step. */
  map<Item, Value>(
    items: readonly Item[],
    valueOf: (item: Item) => MaybePromise<Value>,
    perStep = 1,
  ): MaybePromise<readonly Value[]> {
    const values: MaybePromise<Value>[] = [];
    const goOn = (): MaybePromise<readonly Value[]> => {
      do values.push(valueOf(items[values.length] as Item));
      while (values.length < items.length && (values.length % perStep !== 0 || !this.#isLate()));
      return values.length < items.length ? this.#later(goOn) : allOf(values);
    };
    return items.length === 0 ? [] : this.step(goOn);
  }

  /** The items that pass a test, which must pause by itself if it takes long. It returns the same array if all pass. */
  filter<Item>(items: readonly Item[], isKept: (item: Item) => MaybePromise<boolean>): MaybePromise<readonly Item[]> {
    const results =
      items.length <= quickItems ? allOf(items.map((item) => isKept(item))) : this.map(items, isKept, quickItems);
    return andThen(results, (areKept) => (areKept.includes(false) ? items.filter((_, nth) => areKept[nth]) : items));
  }

  /** The result of a computation. */
  finish<Value>(steps: Steps<Value>): MaybePromise<Value> {
    const goOn = (): MaybePromise<Value> => {
      do {
        const step = steps.next();
        if (step.done === true) return step.value;
      } while (!this.#isLate());
      return this.#later(goOn);
    };
    return this.step(goOn);
  }

  #isLate(): boolean {
    // Thousands of steps may become due at once, when the value arrives that all of them wait for.
    if (this.isWaiting && !this.#isResuming) return true;
    if (!isSliceOver()) return false;
    const nowMs = performance.now();
    return nowMs >= (this.#shortUntilMs ??= nowMs + shortWorkMs);
  }

  #later<Value>(work: () => MaybePromise<Value>): Promise<Value> {
    if (this.#tooLong !== null) throw this.#tooLong;
    const { promise, resolve, reject } = Promise.withResolvers<Value>();
    const field = askingField.getStore();
    this.#tasks.push(() => {
      try {
        resolve(askingField.run(field, work));
      } catch (error) {
        reject(error);
      }
    });
    this.#plan();
    return handled(promise);
  }

  #plan(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    this.#options.onPause();
    void inLaterSlice(this.#options.client, () => this.#resume());
  }

  #resume(): void {
    const beganMs = performance.now();
    let done = 0;
    this.#isResuming = true;
    do this.#tasks[done++]?.();
    while (done < this.#tasks.length && !isSliceOver());
    this.#isResuming = false;
    this.#tasks.splice(0, done);
    this.#workedMs += performance.now() - beganMs;
    if (this.#workedMs > longWorkMsMax && this.#tooLong === null) {
      this.#tooLong = new GraphError(
        'LIMIT_EXCEEDED',
        `the query takes more than ${longWorkMsMax} ms: ask for less at once`,
      );
      this.#options.onTooLong(this.#tooLong);
    }
    this.#isPlanned = false;
    if (this.isWaiting) this.#plan();
  }
}
