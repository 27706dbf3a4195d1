import { bound } from '#server/graph/bound.ts';
import type { Clock } from '../clock.ts';

/** The work of all builds in one macrotask. If queries miss one, it takes about as long as a slice of queries. */
const stepsPerSlice = { usual: bound(1_500, { small: 4 }), urgent: bound(6_000, { small: 4 }) };
/** The work of a turn, beside its rows. */
const stepsPerTurn = bound(50, { small: 1 });

/**
 * Lets the builds of indexes take turns. A build that ends leaves the rest of its time slice to the next one. A node
 * that has just started needs hundreds of small indexes, and its event loop goes round slowly.
 */
export class BuildTurns {
  /** The work in the present slice. Builds add theirs. */
  steps = 0;
  readonly #clock: Pick<Clock, 'soon'>;
  readonly #isUrgent: () => boolean;
  /** Each build is here at most once. */
  readonly #waiting: (() => void)[] = [];
  #isPlanned = false;

  constructor(clock: Pick<Clock, 'soon'>, isUrgent: () => boolean) {
    this.#clock = clock;
    this.#isUrgent = isUrgent;
  }

  get isSliceOver(): boolean {
    return this.steps >= (this.#isUrgent() ? stepsPerSlice.urgent : stepsPerSlice.usual);
  }

  /** Resolves at the caller's next turn. */
  next(): Promise<void> {
    this.#plan();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** Begins the next turn at once, unless the slice is over. */
  passOn(): void {
    if (this.isSliceOver) return;
    this.steps += stepsPerTurn;
    this.#waiting.shift()?.();
  }

  #plan(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    this.#clock.soon(() => {
      this.#isPlanned = false;
      this.steps = 0;
      this.passOn();
      if (this.#waiting.length > 0) this.#plan();
    });
  }
}
