import { andThen, isPromise, type MaybePromise } from './maybe-promise.ts';
import type { Reader } from './reader.ts';

export type MemoReader = Pick<Reader, 'run' | 'dropPart'>;

/**
 * Values that are computed once in each run of an operation, such as the decisions of rules. A part of the answer that uses such a
 * value is not cached, since it does not learn what the value depends on.
 */
export class RunMemo<Key, Value> {
  readonly #reader: MemoReader;
  #values: Map<Key, MaybePromise<Value>> | null = null;
  #run = -1;

  constructor(reader: MemoReader) {
    this.#reader = reader;
  }

  /** The remembered value of a key. Undefined if it was not computed in this run. */
  known(key: Key): MaybePromise<Value> | undefined {
    return this.#ofRun()?.get(key);
  }

  /** Returns the value. A promise is replaced by its result, so that the rest of the run need not wait. */
  set(key: Key, value: MaybePromise<Value>): MaybePromise<Value> {
    const values = (this.#values = this.#ofRun() ?? new Map<Key, MaybePromise<Value>>());
    values.set(key, value);
    if (isPromise(value)) void andThen(value, values.set.bind(values, key));
    return value;
  }

  get(key: Key, read: () => MaybePromise<Value>): MaybePromise<Value> {
    const known = this.known(key);
    return known === undefined ? this.set(key, read()) : known;
  }

  /** The graph may have changed since the last run. */
  #ofRun(): Map<Key, MaybePromise<Value>> | null {
    this.#reader.dropPart();
    if (this.#run !== this.#reader.run) {
      this.#run = this.#reader.run;
      this.#values = null;
    }
    return this.#values;
  }
}
