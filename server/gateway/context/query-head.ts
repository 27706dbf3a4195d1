import { idsIn, withOnly, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { HeadStream, PageFill } from '#server/graph/lists/page-fill.ts';
import { andThen, waitFor, type MaybePromise, type Waiting } from './maybe-promise.ts';

/** A result, and the length for which its query has asked. */
export interface Answer {
  readonly result: StoreResult;
  readonly length: number;
}

export function answerOf(
  reader: { query(query: StoreQuery): MaybePromise<StoreResult> },
  query: Extract<StoreQuery, { readonly length: number }>,
): MaybePromise<Answer> {
  return andThen(reader.query(query), (result) => ({ result, length: query.length }));
}

/** The entities that a query finds, as far as they pass a filter. If too few pass, the query is asked again for more. */
export class QueryHead extends PageFill<EntityId, Promise<unknown>> {
  readonly #last: { result?: StoreResult };

  /** `ask`: the query for at least this many entities. */
  constructor(
    ask: (length: number) => MaybePromise<Answer>,
    filter: (ids: readonly EntityId[]) => MaybePromise<readonly EntityId[]>,
    checkedMax: number,
  ) {
    const last: { result?: StoreResult } = {};
    const headOf = ({ result, length }: Answer) => {
      const [edges, isPartial] = [idsIn((last.result = result)), 'isPartial' in result && result.isPartial];
      const isRefused = result.kind === 'too-many' || result.kind === 'index-missing';
      return { edges, complete: edges.length < length && !isPartial && !isRefused };
    };
    const read = (length: number) => waitFor(andThen(ask(length), headOf));
    super(new HeadStream(read), (ids) => waitFor(filter(ids)), checkedMax);
    this.#last = last;
  }

  /** The last result as it came, unless the filter has removed something. */
  get unchanged(): StoreResult | null {
    return this.found.length === this.checked ? (this.#last.result ?? null) : null;
  }

  /** The result with the first `length` entities that pass. Null: too few were found. */
  *first(length: number, options?: { readonly hasFallback: boolean }): Waiting<StoreResult | null> {
    if (!(yield* this.upTo(Math.max(length, 1), options)) || this.#last.result === undefined) return null;
    return withOnly(this.#last.result, this.found.slice(0, length));
  }
}
