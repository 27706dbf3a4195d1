/** Loads the stored entities of a type page by page, for the entries by which the leader adapts them to a changed schema. */
import { rollForward } from '#server/cache/values-in-tail.ts';
import type { CacheKey, ListPrefix, StoreQuery } from '#server/graph/cache-key.ts';
import { backfillEdgesMax, type ListPart } from '#server/graph/computed/backfill.ts';
import type { ListPosition } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import { KeysMissing, type GraphView } from '#server/graph/evaluation/graph-view.ts';
import type { AssociationType, EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import type { NodeCore } from '../node-core.ts';
import { type Fills, fetchMsMax } from '../read-view/fills.ts';
import { PinnedValues } from '../read-view/pinned-values.ts';
import type { SchemaWatch } from '../read-view/schema-watch.ts';
import type { BackgroundWork } from './background-work.ts';
import type { StoreReads } from './store-reads.ts';

export interface EntityPagesOptions extends Pick<NodeCore, 'cache' | 'clock'> {
  readonly schema: SchemaWatch;
  readonly fills: Fills;
  readonly storeReads: StoreReads;
  readonly background: BackgroundWork;
}

export interface WantedPage {
  /** What it is for. Different work on the same entities has different pages. */
  readonly purpose: string;
  readonly type: EntityType;
  /** The page has entities with smaller ids than this; null: it begins with the newest. */
  readonly before: EntityId | null;
  readonly length: number;
  /** A list of each entity is loaded, too. `after`: where that of the entity right before `before` begins. */
  readonly lists?: { readonly type: AssociationType; readonly after: ListPosition | null };
}

/** Everything in it is true at the applied index, except that entities may have been removed. */
export interface EntityPage {
  readonly view: GraphView;
  /** Newest first. */
  readonly ids: readonly EntityId[];
  /** For the first of the `ids`, as many as fit. */
  readonly lists: readonly ListPart[];
}

type ListQuery = Extract<StoreQuery, { kind: 'page' }>;

interface Loaded {
  readonly ids: readonly EntityId[];
  /** As the database had them at `asOfIndex`. */
  readonly lists: readonly { readonly query: ListQuery; readonly prefix: ListPrefix; readonly asOfIndex: LogIndex }[];
}

interface Slot {
  readonly name: string;
  readonly pinned: PinnedValues;
  isLoading: boolean;
  /** Null while it is loaded, and after that has failed. */
  loaded: Loaded | null;
}

/** Holds one page at a time. It bypasses the cache, which should keep what clients ask for. */
export class EntityPages {
  readonly #options: EntityPagesOptions;
  #slot: Slot | null = null;
  #hasFailed = false;

  constructor(options: EntityPagesOptions) {
    this.#options = options;
  }

  /** The database did not answer the last time. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  forget(): void {
    this.#slot = null;
  }

  /** Calls `step` with the page, and returns its result. Null: the page is being loaded, or values for which `step` has thrown KeysMissing. */
  use<Result>(wanted: WantedPage, step: (page: EntityPage) => Result): Result | null {
    const { cache } = this.#options;
    const name = JSON.stringify(wanted);
    const slot = this.#slot;
    const isTooOld = slot?.loaded?.lists.some(({ asOfIndex }) => asOfIndex < cache.tail.horizon) === true;
    if (slot?.name === name && slot.isLoading) return null;
    if (slot?.name !== name || slot.loaded === null || isTooOld) {
      const pinned = new PinnedValues(cache);
      this.#slot = { name, pinned, isLoading: false, loaded: null };
      return this.#fetch(this.#slot, this.#load(wanted, pinned));
    }
    const { pinned, loaded } = slot;
    try {
      return step({ view: pinned, ids: loaded.ids, lists: loaded.lists.map((list) => this.#upToDate(list)) });
    } catch (error) {
      if (!(error instanceof KeysMissing)) throw error;
      return this.#fetch(
        slot,
        this.#pin(pinned, error.keys).then(() => loaded),
      );
    }
  }

  #upToDate({ query, prefix, asOfIndex }: Loaded['lists'][number]): ListPart {
    const { from, type, after } = query;
    const changes = this.#options.cache.tail.touched({ kind: 'list', from, type, length: 0 }, asOfIndex);
    const now = rollForward({ kind: 'list', prefix }, changes);
    assert(now.kind === 'list', 'a list stays a list');
    const last = prefix.complete ? undefined : prefix.edges.at(-1);
    const edges = now.prefix.edges.filter((edge) => after === null || comparePositions(edge, after) > 0);
    return { from, after, upTo: last === undefined ? null : { time: last.time, to: last.to }, edges };
  }

  #fetch(slot: Slot, loading: Promise<Loaded>): null {
    slot.loaded = null;
    const ended = loading.then((loaded) => {
      slot.loaded = loaded;
    });
    this.#options.background.load(
      slot,
      ended.finally(() => (this.#hasFailed = slot.loaded === null)),
    );
    return null;
  }

  async #load({ type, before, length, lists }: WantedPage, pinned: PinnedValues): Promise<Loaded> {
    const { results } = await this.#query([{ kind: 'entities-of-type', type, before, length }]);
    const ids = results[0]?.kind === 'ids' ? results[0].ids : [];
    const entities = ids.map((id): CacheKey => ({ kind: 'entity', id }));
    const counts = lists === undefined ? [] : ids.map((from): CacheKey => ({ kind: 'count', from, type: lists.type }));
    await this.#pin(pinned, [...entities, ...counts]);
    if (lists === undefined) return { ids, lists: [] };
    const queries: ListQuery[] = [];
    let left = backfillEdgesMax;
    for (const from of ids) {
      // The count only says how much to ask for. A list that has grown since is continued by the next page.
      const wanted = Math.min(left, (pinned.count(from, lists.type) ?? left) + 1);
      const after = from + 1 === before ? lists.after : null;
      queries.push({ kind: 'page', from, type: lists.type, after, since: null, until: null, length: wanted });
      left -= wanted;
      if (left === 0) break;
    }
    const { asOfIndex, results: pages } = await this.#query(queries);
    const loaded = queries.map((query, position) => {
      const prefix = pages[position];
      assert(prefix?.kind === 'page', 'the database answers with a page of each list');
      return { query, prefix, asOfIndex };
    });
    return { ids, lists: loaded };
  }

  /** Waits until the database has the record of the schema, and with it every entity that was created before the work began. */
  #query(queries: readonly StoreQuery[]): ReturnType<Fills['query']> {
    const { clock, fills, schema } = this.#options;
    return fills.query(queries, { min: schema.recordedAt, deadline: clock.monotonicMs() + fetchMsMax });
  }

  async #pin(pinned: PinnedValues, keys: readonly CacheKey[]): Promise<void> {
    if (keys.length === 0) return;
    const { asOfIndex, values } = await this.#options.storeReads.read({ keys, queries: [], mutations: [] });
    keys.forEach((key, position) => {
      const value = values[position];
      if (value !== undefined) pinned.pin(key, value, asOfIndex);
    });
  }
}
