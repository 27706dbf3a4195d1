import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { Clock } from '../clock.ts';
import { Signal } from '../signal.ts';

/** When this many operations wait, further ones are refused: a node so far behind should not get more work. */
const waitingMax = 65_536;

/** The applied index P of this node, and the operations that wait for it. */
export class AppliedProgress {
  readonly #clock: Clock;
  readonly #reached: Signal<LogIndex>;
  #applied: LogIndex;
  #isStopped = false;

  constructor(clock: Clock, applied: LogIndex) {
    this.#clock = clock;
    this.#reached = new Signal(clock);
    this.#applied = applied;
  }

  get applied(): LogIndex {
    return this.#applied;
  }

  /** Null when `index` is applied already. Rejects with DEADLINE_EXCEEDED at `deadline` (monotonic milliseconds). */
  whenApplied(index: LogIndex, deadline: number): Promise<void> | null {
    return index <= this.#applied ? null : this.#until(index, deadline);
  }

  /** P has moved: the caches hold everything up to `index`. */
  advance(index: LogIndex): void {
    this.#applied = index;
    this.#reached.wakeAll((wanted) => wanted <= index);
  }

  /** The node stops: every waiting operation is rejected. */
  stop(): void {
    this.#isStopped = true;
    this.#reached.wakeAll();
  }

  async #until(index: LogIndex, deadline: number): Promise<void> {
    const { size } = this.#reached;
    if (size >= waitingMax)
      throw new GraphError('OVERLOADED', `${size} operations are waiting for the log of this node`);
    if (!this.#isStopped) await this.#reached.wait({ topics: [index], withinMs: deadline - this.#clock.monotonicMs() });
    if (index <= this.#applied) return;
    if (this.#isStopped) throw new GraphError('NO_LEADER', 'this node stops');
    const message = `this node has not applied commit ${index} yet; it is at ${this.#applied}`;
    // Strings, as the GraphQL schema represents a LogIndex.
    const details = { wantedIndex: String(index), appliedIndex: String(this.#applied) };
    throw new GraphError('DEADLINE_EXCEEDED', message, details);
  }
}
