import type { ExecutionResult } from 'graphql';
import { assert } from '#server/graph/errors.ts';

/** The results of an operation that has several. */
export type Results = AsyncGenerator<ExecutionResult, void, void>;

/**
 * Results that come one after the other: the events of a subscription, or the answers to a live query. A result is made only when the client
 * takes it, so a slow client holds up its own source.
 *
 * This is a class and not a generator function, because a generator that waits cannot be ended from outside.
 */
export class ResultStream<Result> implements AsyncGenerator<Result, void, void> {
  readonly #ended: AbortController | null;
  readonly #make: () => Promise<Result | null>;
  readonly #release: () => unknown;
  #isOver = false;
  /** The result with which it was ended from outside, until the client takes it. */
  #last: Result | null = null;

  /**
   * `ended`: ends the stream when it is aborted. It is null for a stream that only passes on the results of another.
   * `make`: makes the next result; null: there is none. `release`: ends what `make` waits for.
   */
  constructor(ended: AbortController | null, make: () => Promise<Result | null>, release: () => unknown = nothing) {
    this.#ended = ended;
    this.#make = make;
    this.#release = release;
  }

  /** The listener is called once, when the stream has ended for any reason. */
  onEnd(listener: () => void): void {
    assert(this.#ended !== null, 'only the stream at the source knows when it ends');
    const { signal } = this.#ended;
    // The client may have disconnected while the stream was starting.
    if (signal.aborted) listener();
    else signal.addEventListener('abort', listener, { once: true });
  }

  /** Ends the stream with a last result, which says why. */
  fail(last: Result): void {
    this.#last = last;
    this.#ended?.abort();
  }

  async next(): Promise<IteratorResult<Result, void>> {
    const made = this.#isOver || this.#ended?.signal.aborted === true ? null : await this.#make();
    const value = this.#last ?? made;
    this.#last = null;
    return value === null ? this.return() : { done: false, value };
  }

  async return(): Promise<IteratorResult<Result, void>> {
    this.#isOver = true;
    this.#ended?.abort();
    await this.#release();
    return { done: true, value: undefined };
  }

  throw(): Promise<IteratorResult<Result, void>> {
    return this.return();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }
}

function nothing(): void {}

/** The results of a stream, each passed through `around`. Unlike a loop in a generator, this keeps none while it waits for the next. */
export function takenWith(
  results: Results,
  around: (take: () => Promise<ExecutionResult | null>) => Promise<ExecutionResult | null>,
): ResultStream<ExecutionResult> {
  const next = () => results.next().then(({ value }) => value ?? null);
  return new ResultStream(
    null,
    () => around(next),
    () => results.return(),
  );
}

/** A controller that is aborted with the signal. It removes its listener when it ends, since one connection carries many streams. */
export function endedWith(signal: AbortSignal): AbortController {
  const ended = new AbortController();
  if (signal.aborted) ended.abort();
  else signal.addEventListener('abort', () => ended.abort(), { signal: ended.signal });
  return ended;
}
