// How clients use a node, in the simulation and in other tests, and what they record for the checkers.
import type { NodeService, ReadOptions, ReadSession } from '#server/cluster/node-service.ts';
import type { CacheKey, CacheValue, StoreResult } from '#server/graph/cache-key.ts';
import type { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { IndexedQuery } from '#server/graph/query/indexed-query.ts';
import type { ObservedMutation, ObservedRead } from '#tests/simulation/cluster/checkers/cluster-observation.ts';

export interface LookThrough {
  readonly keys: readonly CacheKey[];
  /** Is answered by the database. The entities that it finds are read too. */
  readonly query?: IndexedQuery | null;
  readonly options: ReadOptions;
  readonly runsMax: number;
  /** Runs other ticks of the event loop in between, as happens while GraphQL resolves. Null: none this time. */
  readonly otherTicks: (run: number) => Promise<void> | null;
}

/**
 * Reads like the gateway: a run fetches what it misses, and is repeated until it has seen a single log index. Null if none
 * did. Rejects like the session.
 */
export async function lookThrough(
  node: Pick<NodeService, 'openRead'>,
  { keys, query = null, options, runsMax, otherTicks }: LookThrough,
): Promise<Pick<ObservedRead, 'index' | 'values' | 'found'> | null> {
  let session: ReadSession | null = null;
  try {
    session = await node.openRead(options);
    for (let run = 0; run < runsMax; run++) {
      session.beginRun();
      const result = query && (session.query(query) ?? (await fetchedResult(session, query)));
      const values: { key: CacheKey; value: CacheValue }[] = [];
      let missing = [...keys, ...keysOf(result ?? null)];
      for (const isFetched of [false, true]) {
        if (isFetched && missing.length > 0) await session.fetch(missing, []);
        const wanted = missing;
        missing = [];
        for (const key of wanted) {
          const value = lookUp(session, key);
          if (value === undefined) missing.push(key);
          else values.push({ key, value });
          const ticks = otherTicks(run);
          if (ticks !== null) await ticks;
        }
      }
      const isComplete = result !== undefined && missing.length === 0;
      if (!isComplete) session.leaveIndex();
      if ((await session.endRun()) && isComplete)
        return { index: session.index(), values, found: query && result ? { query, result } : null };
    }
    return null;
  } finally {
    session?.close();
  }
}

async function fetchedResult(session: ReadSession, query: IndexedQuery): Promise<StoreResult | undefined> {
  await session.fetch([], [query]);
  return session.query(query);
}

/** Converts an error that a healthy node may return for a mutation to what the client then knows about the outcome. */
export function observedRefusal({ code, details }: GraphError): ObservedMutation['answer'] {
  const { commit } = details;
  if (typeof commit === 'object' && commit !== null && 'index' in commit && typeof commit.index === 'number')
    return { kind: 'refused', code, index: commit.index as LogIndex };
  return code === 'OUTCOME_UNKNOWN' ? { kind: 'unknown' } : { kind: 'rejected', code };
}

function keysOf(result: StoreResult | null): readonly CacheKey[] {
  return result?.kind === 'ids' ? result.ids.map((id) => ({ kind: 'entity', id })) : [];
}

function lookUp(session: ReadSession, key: CacheKey): CacheValue | undefined {
  switch (key.kind) {
    case 'entity': {
      const entity = session.entity(key.id);
      return entity === undefined ? undefined : { kind: 'entity', entity };
    }
    case 'unique': {
      const id = session.unique(key.type, key.key);
      return id === undefined ? undefined : { kind: 'unique', id };
    }
    case 'association': {
      const association = session.association(key.from, key.type, key.to);
      return association === undefined ? undefined : { kind: 'association', association };
    }
    case 'count': {
      const count = session.count(key.from, key.type);
      return count === undefined ? undefined : { kind: 'count', count };
    }
    case 'list': {
      const prefix = session.list(key.from, key.type, key.length);
      return prefix === undefined ? undefined : { kind: 'list', prefix };
    }
  }
}
