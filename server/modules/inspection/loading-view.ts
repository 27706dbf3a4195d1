import { endsOfPrefix, newestOfPrefix } from '#server/graph/cache-key.ts';
import { allOf, andThen, handled, isPromise, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import type { Reader } from '#server/gateway/context/reader.ts';
import type { RuleReader } from '#server/gateway/rules/scanned-reader.ts';
import { unknownHolder } from '#server/gateway/rules/past-reader.ts';
import type { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import { isKnown, KeysMissing, type GraphView } from '#server/graph/evaluation/graph-view.ts';

/** Lets a query run the code of the leader, which never waits: it begins again when the missing values are loaded. */
export class LoadingView implements GraphView {
  readonly #reader: Reader;
  readonly #loading: Promise<unknown>[] = [];

  constructor(reader: Reader) {
    this.#reader = reader;
  }

  readonly entity: GraphView['entity'] = (id) => this.#inMemory(this.#reader.entity(id));
  readonly unique: GraphView['unique'] = (...key) => this.#inMemory(this.#reader.unique(...key));
  readonly association: GraphView['association'] = (...key) => this.#inMemory(this.#reader.association(...key));
  readonly count: GraphView['count'] = (...key) => this.#inMemory(this.#reader.count(...key));
  readonly list: GraphView['list'] = (...key) => this.#inMemory(this.#reader.list(...key));

  /** Repeats `attempt` until it lacks no value. The limit on the look-ups of a query bounds that. */
  complete<Result>(attempt: () => Result): MaybePromise<Result> {
    try {
      return attempt();
    } catch (error) {
      if (!(error instanceof KeysMissing)) throw error;
      for (const key of error.keys) isKnown(this, key);
      if (this.#loading.length === 0) throw error;
      return andThen(allOf(this.#loading.splice(0)), () => this.complete(attempt));
    }
  }

  /** Reads a draft that lies on this view. Queries of the database do not see its changes. */
  readerOf(draft: GraphDraft): RuleReader {
    const reader = this.#reader;
    const list: RuleReader['list'] = (from, type, length) => this.complete(() => draft.list(from, type, length));
    return {
      entity: (id) => this.complete(() => draft.entity(id)),
      // Rules look up only the keys of combinations, which the draft has not changed yet.
      unique: () => unknownHolder,
      association: (...key) => this.complete(() => draft.association(...key)),
      list,
      ends: (from, type, length) => andThen(list(from, type, length), endsOfPrefix),
      newest: (from, type, name) => andThen(list(from, type, 1), (prefix) => newestOfPrefix(prefix, name)),
      query: (query) => reader.query(query),
      holdsAll: () => false,
      charge: (lookups) => reader.charge(lookups),
      dropPart: () => reader.dropPart(),
      work: reader.work,
      run: reader.run,
    };
  }

  #inMemory<Value>(value: MaybePromise<Value>): Value | undefined {
    if (!isPromise(value)) return value;
    this.#loading.push(handled(value));
    return undefined;
  }
}
