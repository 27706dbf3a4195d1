/** Searches the whole graph for data that a changed schema would lose. It reads page by page, and stops at the first hit. */
import { idsIn, type CacheKey, type CacheValue, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { AssociationType, EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { StoredData } from '#server/graph/schema-change/losses.ts';
import { storedValuesOf, type StoredReads } from '#server/graph/schema-change/read-stored-values.ts';
import type { NodeCore } from '../node-core.ts';
import { fetchMsMax, loadAndWait, type Fills } from './fills.ts';
import { PinnedValues } from './pinned-values.ts';

export interface StoredDataOptions extends Pick<NodeCore, 'cache' | 'clock' | 'progress'> {
  readonly fills: Pick<Fills, 'load' | 'query'>;
}

const entitiesPerPage = 500;
const listsPerFill = 20;
const edgesPerPage = 50;
const roundsMax = 3;

/** `min`: the database must have this commit. The methods reject if the leader or the database does not answer. */
export function storedData(options: StoredDataOptions, min: LogIndex, signal: AbortSignal): StoredData {
  const { cache, clock, fills } = options;

  async function ask(queries: readonly StoreQuery[]): Promise<readonly StoreResult[]> {
    signal.throwIfAborted();
    return (await fills.query(queries, { min, deadline: clock.monotonicMs() + fetchMsMax })).results;
  }

  /** Pages of entities. With an association type, they come with the lengths of these lists instead of their values. */
  async function* pages({ type, association }: Parameters<StoredData['hasProperties']>[0]) {
    const any = association === null ? [] : await ask([{ kind: 'most-connected', type: association, length: 1 }]);
    if (any.some((result) => idsIn(result).length === 0)) return;
    const wanted = (id: EntityId): CacheKey =>
      association === null ? { kind: 'entity', id } : { kind: 'count', from: id, type: association };
    for (let before: EntityId | null | undefined = null; before !== undefined;) {
      const query: StoreQuery = { kind: 'entities-of-type', type, before, length: entitiesPerPage };
      const ids: readonly EntityId[] = (await ask([query])).flatMap(idsIn);
      const values = new PinnedValues(cache);
      await loadAndWait(options, values, ids.map(wanted), { isScan: true });
      yield { ids, values };
      before = ids.at(entitiesPerPage - 1);
    }
  }

  async function* edges(ids: readonly EntityId[], type: AssociationType) {
    const first = { kind: 'page', type, after: null, since: null, until: null, length: edgesPerPage } as const;
    const waiting = ids.map((from): StoreQuery => ({ ...first, from }));
    while (waiting.length > 0)
      for (const page of await ask(waiting.splice(0, listsPerFill))) {
        if (page.kind !== 'page') continue;
        yield* page.edges;
        const last = page.complete ? undefined : page.edges.at(-1);
        if (last !== undefined) waiting.push({ ...first, from: last.from, after: { time: last.time, to: last.to } });
      }
  }

  const reads: StoredReads = {
    result: async (query) => (await ask([query]))[0],
    async values(keys) {
      const found = new Map<CacheKey, CacheValue>();
      // Writes may shorten a list, or outrun the tail, between the load and the look-up.
      for (let [round, missing] = [0, keys]; round < roundsMax && missing.length > 0; round++) {
        signal.throwIfAborted();
        const pinned = new PinnedValues(cache);
        await loadAndWait(options, pinned, missing, { isScan: true });
        missing = missing.filter((key) => {
          const value = pinned.valueOf(key);
          if (value !== undefined) found.set(key, value);
          return value === undefined;
        });
      }
      return keys.map((key) => loaded(found.get(key)));
    },
  };

  return {
    values: storedValuesOf(reads),
    async hasProperties(owner, test) {
      const { association } = owner;
      for await (const { ids, values } of pages(owner)) {
        const owners =
          association === null
            ? ids.flatMap((id) => loaded(values.entity(id)) ?? [])
            : edges(
                ids.filter((id) => values.count(id, association) !== 0),
                association,
              );
        for await (const { properties } of owners) if (test(properties)) return true;
      }
      return false;
    },
    async hasList(list, length) {
      for await (const { ids, values } of pages(list))
        if (ids.some((id) => loaded(values.count(id, list.association)) >= length)) return true;
      return false;
    },
  };
}

function loaded<Value>(value: Value | undefined): Value {
  if (value === undefined) throw new GraphError('BUSY', 'a value was dropped before it was read');
  return value;
}
