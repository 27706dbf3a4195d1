/** Reads the graph for the comparison with a changed schema, page by page. It needs no record, and displaces nothing in the cache. */
import { idsIn, type CacheKey, type CacheValue, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import type { Association } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { AssociationType, EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { StoredData } from '#server/graph/schema-change/losses.ts';
import { storedValuesOf } from '#server/graph/schema-change/read-stored-values.ts';
import { searchesIn, type Holder, type StoredPages } from '#server/graph/schema-change/stored-pages.ts';
import { idsPerReadMax, type StoredValues } from '#server/graph/schema-change/stored-values.ts';
import type { NodeCore } from '../node-core.ts';
import { fetchMsMax, loadAndWait, type Fills } from './fills.ts';
import { PinnedValues } from './pinned-values.ts';

export interface StoredDataOptions extends Pick<NodeCore, 'cache' | 'clock' | 'progress'> {
  readonly fills: Pick<Fills, 'load' | 'query'>;
}

type Ask = (queries: readonly StoreQuery[]) => Promise<readonly StoreResult[]>;

/** Most lists are short. The rest of a longer one is read in pages. */
const firstEdges = 10;
const listsPerFill = 10;
const edgesPerPage = idsPerReadMax / listsPerFill;
const roundsMax = 3;

/** `min`: the database must have this commit. The methods reject if the leader or the database does not answer. */
export function storedData(options: StoredDataOptions, min: LogIndex, signal: AbortSignal): StoredData {
  const { clock, fills } = options;
  const ask: Ask = async (queries) => {
    signal.throwIfAborted();
    return (await fills.query(queries, { min, deadline: clock.monotonicMs() + fetchMsMax })).results;
  };
  const values = storedValuesOf({
    result: async (query) => (await ask([query]))[0],
    values: (keys) => load(options, keys, signal),
  });
  const pages = pagesOf(values, ask);
  return { values, pages, isReadWhole: false, ...searchesIn(pages) };
}

async function load(options: StoredDataOptions, keys: readonly CacheKey[], signal: AbortSignal) {
  const found = new Map<CacheKey, CacheValue>();
  // Writes may shorten a list, or outrun the tail, between the load and the look-up.
  for (let [round, missing] = [0, keys]; round < roundsMax && missing.length > 0; round++) {
    signal.throwIfAborted();
    const pinned = new PinnedValues(options.cache);
    await loadAndWait(options, pinned, missing, { isScan: true });
    missing = missing.filter((key) => {
      const value = pinned.valueOf(key);
      if (value !== undefined) found.set(key, value);
      return value === undefined;
    });
  }
  return keys.map((key) => {
    const value = found.get(key);
    if (value === undefined) throw new GraphError('BUSY', 'a value was dropped before it was read');
    return value;
  });
}

function pagesOf(values: StoredValues, ask: Ask): StoredPages {
  async function* idsOf(type: EntityType) {
    for (let before: EntityId | null | undefined = null; before !== undefined;) {
      const ids: readonly EntityId[] = await values.ids(type, before, idsPerReadMax);
      yield ids;
      before = ids.at(idsPerReadMax - 1);
    }
  }

  async function present(ids: readonly EntityId[]): Promise<readonly Holder[]> {
    return (await values.entities(ids)).flatMap((entity) =>
      entity?.deletingKey === null ? { id: encodeGlobalId(entity.type, entity.id), properties: entity.properties } : [],
    );
  }

  /** Yields at most `idsPerReadMax` edges at a time. */
  async function* edgesOf(ids: readonly EntityId[], type: AssociationType) {
    const page = { kind: 'page', type, since: null, until: null, length: edgesPerPage } as const;
    const after = ({ from, time, to }: Association): StoreQuery => ({ ...page, from, after: { time, to } });
    const waiting: StoreQuery[] = [];
    let [lists, isFirst] = [await values.lists(ids, type, firstEdges), true];
    while (lists.length > 0) {
      const all = lists.flatMap(({ edges }) => edges.map((edge, nth) => ({ edge, isNewest: isFirst && nth === 0 })));
      while (all.length > 0) yield all.splice(0, idsPerReadMax);
      waiting.push(...lists.flatMap(({ edges, complete }) => (complete ? [] : edges.slice(-1).map(after))));
      lists = (await ask(waiting.splice(0, listsPerFill))).filter((result) => result.kind === 'page');
      isFirst = false;
    }
  }

  return {
    async *entities(type) {
      for await (const ids of idsOf(type)) yield await present(ids);
    },
    async *associations({ type, association }, { withEndTypes } = { withEndTypes: false }) {
      const any = await ask([{ kind: 'most-connected', type: association, length: 1 }]);
      if (any.flatMap(idsIn).length === 0) return;
      for await (const ids of idsOf(type))
        for await (const edges of edgesOf(ids, association)) {
          const ends = withEndTypes ? await values.entities(edges.map(({ edge }) => edge.to)) : [];
          yield edges.map(({ edge: { from, properties }, isNewest }, nth) => {
            return { id: encodeGlobalId(type, from), properties, isNewest, endType: ends[nth]?.type ?? null };
          });
        }
    },
    async *withoutList({ type, association }) {
      for await (const ids of idsOf(type)) {
        const lists = await values.lists(ids, association, 1);
        // The entities are read last, since one that was just deleted has empty lists too.
        yield await present(ids.filter((_id, nth) => lists[nth]?.edges.length === 0));
      }
    },
  };
}
