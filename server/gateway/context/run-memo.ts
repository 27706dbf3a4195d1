/**
 * Values that are computed once in each run of an operation, such as the decisions of rules. A cached part of an answer must depend on everything
 * that such a value was read from, also if it was computed before the part began. So the first part that uses it computes it again, which
 * repeats the same look-ups at the same log index, and the dependencies of these are kept for further parts.
 */
import type { Dependency } from '#server/graph/dependencies.ts';
import { isPromise, type MaybePromise } from './maybe-promise.ts';
import type { Reader } from './reader.ts';

export type MemoReader = Pick<Reader, 'run' | 'isInPart' | 'readAgain' | 'noteRead'>;

/** Several keys may share one. */
export interface Remembered<Value> {
  /** A promise stays one. A part that waits for it is not cached. */
  value: MaybePromise<Value>;
  /** Must not look up anything else than the value was read from: a miss would make the run fail again and again. */
  readonly read: () => MaybePromise<Value>;
  /** Undefined: no part has needed them yet. Null: they are not known. */
  dependencies: ReadonlySet<Dependency> | null | undefined;
}

export class RunMemo<Key, Value> {
  readonly #reader: MemoReader;
  readonly #values = new Map<Key, Remembered<Value>>();
  #run = -1;

  constructor(reader: MemoReader) {
    this.#reader = reader;
  }

  /** Undefined: it was not computed in this run. */
  known(key: Key): MaybePromise<Value> | undefined {
    const known = this.#ofRun().get(key);
    if (known === undefined || !this.#reader.isInPart || isPromise(known.value)) return known?.value;
    if (known.dependencies === undefined) Object.assign(known, this.#reader.readAgain(known.read));
    else this.#reader.noteRead(known.dependencies);
    return known.value;
  }

  get(key: Key, read: () => MaybePromise<Value>): MaybePromise<Value> {
    const known = this.known(key);
    if (known !== undefined) return known;
    const value = read();
    this.set(key, { value, read, dependencies: undefined });
    return value;
  }

  set(key: Key, remembered: Remembered<Value>): void {
    this.#ofRun().set(key, remembered);
  }

  /** The graph may have changed since the last run. */
  #ofRun(): Map<Key, Remembered<Value>> {
    if (this.#run !== this.#reader.run) {
      this.#run = this.#reader.run;
      this.#values.clear();
    }
    return this.#values;
  }
}
