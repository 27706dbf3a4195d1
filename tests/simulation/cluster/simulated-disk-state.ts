import type { Clock } from '#server/cluster/clock.ts';
import type { DiskState } from '#server/cluster/node-core.ts';

/** What a node knows about the space on its disk. The database is not on that disk. */
export class SimulatedDiskState implements DiskState {
  isFull = false;
  isLogWaiting = false;
  readonly isDatabaseFull = false;
  #clock: Clock | null = null;
  #listeners: (() => void)[] = [];

  /** For a new process. Its clock calls the listeners, so that a paused process learns nothing. */
  watchedBy(clock: Clock): this {
    this.#clock = clock;
    return this;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  change(state: { readonly isFull: boolean; readonly isLogWaiting?: boolean }): void {
    Object.assign(this, state);
    for (const listener of this.#listeners) this.#clock?.soon(listener);
  }

  endProcess(): void {
    this.#listeners = [];
    this.isLogWaiting = false;
  }
}
