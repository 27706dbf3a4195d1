import type { ReadSession } from '#server/cluster/node-service.ts';
import type { ListPrefix, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import type { ListSource } from '#schema/response-report.ts';
import type { ExplainedLists } from './explain-lists.ts';
import { isPromise, type MaybePromise } from './maybe-promise.ts';
import { Reader } from './reader.ts';

/** The sources of lists that need no query. */
const sourcesOfKeys = {
  count: {
    cached: { from: 'memory', detail: 'the stored count of the list' },
    missed: { from: 'loaded', detail: 'the count is not in the cache' },
  },
  edges: {
    cached: { from: 'memory', detail: 'the cached edges of the list' },
    missed: { from: 'loaded', detail: 'this part of the list is not in the cache' },
  },
} as const satisfies Record<string, Record<string, ListSource>>;

/** The reader of a request that asks for plans. It notes the source of each list. It is a separate class, so that other requests pay nothing. */
export class ExplainReader extends Reader {
  readonly #session: ReadSession | null;
  readonly #plans: ExplainedLists;

  constructor(session: ReadSession | null, memory: Reader['memory'], plans: ExplainedLists) {
    super(session, memory);
    this.#session = session;
    this.#plans = plans;
  }

  protected override storedCount(from: EntityId, type: AssociationType): MaybePromise<number> {
    return this.#noteKey('count', super.storedCount(from, type));
  }

  protected override storedList(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix> {
    return this.#noteKey('edges', super.storedList(from, type, length));
  }

  protected override storedEnds(): null {
    return null;
  }

  protected override resultIn(session: ReadSession, query: StoreQuery): StoreResult | undefined {
    return this.#noteQuery(query, super.resultIn(session, query));
  }

  override queryIfIndexed(query: StoreQuery, missRows: number): StoreResult | undefined {
    return this.#noteQuery(query, super.queryIfIndexed(query, missRows));
  }

  #noteKey<Value>(lookup: keyof typeof sourcesOfKeys, value: MaybePromise<Value>): MaybePromise<Value> {
    this.#plans.current?.noteSource(lookup, sourcesOfKeys[lookup][isPromise(value) ? 'missed' : 'cached']);
    return value;
  }

  #noteQuery(query: StoreQuery, result: StoreResult | undefined): StoreResult | undefined {
    const [read, session] = [this.#plans.current, this.#session];
    if (read === undefined || session === null || result === undefined) return result;
    const work = session.lastWork();
    if (query.kind !== 'page') read.tried.add('query');
    read.steps += work?.steps ?? 0;
    read.noteSource(
      'query',
      work === null
        ? { from: 'database', detail: session.reasonFor(query) ?? 'memory had no answer' }
        : { from: 'memory', detail: work.source },
    );
    return result;
  }
}
