import type { LogIndex } from '#server/graph/identifiers.ts';
import type { LastTouched } from '#server/cache/last-touched.ts';
import { dependencyOfAll, type Dependency } from '#server/graph/dependencies.ts';
import type { Clock } from '../clock.ts';
import type { TouchOptions } from '../node-service.ts';
import { Signal } from '../signal.ts';

/** Records the dependencies of each entry, and wakes the callers that wait for them. */
export class TouchWatch {
  readonly #touched: LastTouched;
  readonly #signal: Signal<Dependency, false>;
  /** The last entry that touched something. */
  #last = 0 as LogIndex;

  constructor(touched: LastTouched, clock: Clock) {
    this.#touched = touched;
    this.#signal = new Signal(clock);
  }

  touch(dependency: Dependency, index: LogIndex): void {
    if (dependency === dependencyOfAll) return this.touchAll(index);
    this.#touched.touch(dependency, index);
    if (index !== this.#last) this.#signal.wake(null, false);
    this.#last = index;
    this.#signal.wake(dependency);
  }

  /** Everything may have been touched up to this index. */
  touchAll(index: LogIndex): void {
    this.#touched.touchAll(index);
    this.#last = index;
    this.wakeAll();
  }

  wakeAll(): void {
    this.#signal.wakeAll();
  }

  /** See `NodeService.untilTouched`. */
  async untilTouched({
    client,
    dependencies,
    after,
    signal,
    isRepeated = false,
    onTouched,
  }: TouchOptions): Promise<boolean> {
    if (dependencies === null ? this.#last > after : this.#touched.isTouched(dependencies, after)) {
      onTouched?.();
      return dependencies !== null;
    }
    return (await this.#signal.wait({ client, topics: dependencies, signal, isRepeated, onNews: onTouched })) ?? true;
  }
}
