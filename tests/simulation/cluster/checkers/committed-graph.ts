import { cacheKeyText, type CacheKey, type CacheValue } from '#server/graph/cache-key.ts';
import { changedKey, type Effect, type AppliedEntry } from '#server/graph/payload/log-payload.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, LogIndex, TimeMs } from '#server/graph/identifiers.ts';

interface Version {
  readonly index: LogIndex;
  /** Null if the row is absent from this index on. */
  readonly effect: Effect | null;
}

/** The edges of one list from `index` on, newest first. */
interface ListVersion {
  readonly index: LogIndex;
  readonly edges: readonly Association[];
}

/**
 * The reference for all checkers: a simple replay of the committed log. It keeps every version of every row, so that it
 * knows the value of any key at any index. It does not use caches.
 */
export class CommittedGraph {
  /** Number of values that checkers compared with it. */
  compared = 0;
  readonly #rows = new Map<string, Version[]>();
  readonly #lists = new Map<string, ListVersion[]>();
  readonly #entries: AppliedEntry[] = [];
  readonly #expiries: { readonly index: LogIndex; readonly before: TimeMs }[] = [];

  /** The index up to which everything is known. */
  get index(): LogIndex {
    return this.#entries.length as LogIndex;
  }

  entryAt(index: LogIndex): AppliedEntry | undefined {
    return this.#entries[index - 1];
  }

  /** Applies the next entry. */
  append(entry: AppliedEntry): void {
    if (entry.index !== this.index + 1) throw new Error(`entry ${entry.index} is committed after ${this.index}`);
    this.#entries.push(entry);
    const { payload } = entry;
    if (payload?.kind === 'expiry') this.#expiries.push({ index: entry.index, before: payload.before });
    if (payload?.kind !== 'mutations') return;
    for (const { effects } of payload.records) for (const effect of effects) this.#apply(effect, entry.index);
  }

  /** The keys of everything that ever existed, for checks of everything. */
  *keys(): Generator<CacheKey> {
    for (const versions of this.#rows.values()) {
      const effect = versions.find((version) => version.effect !== null)?.effect;
      if (effect !== undefined && effect !== null) yield changedKey(effect);
    }
    for (const versions of this.#lists.values()) {
      const edge = versions.find(({ edges }) => edges.length > 0)?.edges[0];
      if (edge !== undefined) yield { kind: 'list', from: edge.from, type: edge.type, length: Number.MAX_SAFE_INTEGER };
    }
  }

  valueAt(key: CacheKey, index: LogIndex): CacheValue {
    if (key.kind === 'list') {
      const edges = this.edgesAt(key.from, key.type, index);
      return { kind: 'list', prefix: { edges: edges.slice(0, key.length), complete: edges.length <= key.length } };
    }
    const effect = latest(this.#rows.get(cacheKeyText(key)), index)?.effect ?? null;
    switch (key.kind) {
      case 'entity':
        return { kind: 'entity', entity: effect?.kind === 'entity-put' ? effect.entity : null };
      case 'unique':
        return { kind: 'unique', id: effect?.kind === 'key-put' ? effect.id : null };
      case 'association':
        return { kind: 'association', association: effect?.kind === 'association-put' ? effect.association : null };
      case 'count':
        return { kind: 'count', count: effect?.kind === 'count-put' ? effect.count : 0 };
    }
  }

  entityAt(id: EntityId, index: LogIndex): Entity | null {
    const value = this.valueAt({ kind: 'entity', id }, index);
    return value.kind === 'entity' ? value.entity : null;
  }

  *entitiesAt(index: LogIndex): Generator<Entity> {
    for (const versions of this.#rows.values()) {
      const effect = latest(versions, index)?.effect;
      if (effect?.kind === 'entity-put') yield effect.entity;
    }
  }

  /** Idempotency keys from before this log time are forgotten. */
  expiredBefore(index: LogIndex): TimeMs {
    return latest(this.#expiries, index)?.before ?? 0;
  }

  /** Newest first. */
  edgesAt(from: EntityId, type: AssociationType, index: LogIndex): readonly Association[] {
    return latest(this.#lists.get(`${from} ${type}`), index)?.edges ?? [];
  }

  #apply(effect: Effect, index: LogIndex): void {
    const isAbsence = effect.kind.endsWith('-removed');
    add(this.#rows, cacheKeyText(changedKey(effect)), { index, effect: isAbsence ? null : effect });
    if (effect.kind !== 'association-put' && effect.kind !== 'association-removed') return;
    const { from, type, to } = effect.kind === 'association-put' ? effect.association : effect;
    const others = this.edgesAt(from, type, index).filter((edge) => edge.to !== to);
    const edges = effect.kind === 'association-put' ? [...others, effect.association] : others;
    add(this.#lists, `${from} ${type}`, {
      index,
      edges: edges.toSorted((a, b) => b.time - a.time || b.to - a.to),
    });
  }
}

/** The cache keys that an effect changes: its row, and for an edge also the list. */
export function keysTouched(effect: Effect): readonly CacheKey[] {
  const key = changedKey(effect);
  if (key.kind !== 'association') return [key];
  const { from, type } = key;
  return [key, { kind: 'list', from, type, length: 1 }];
}

function add<Each extends { readonly index: LogIndex }>(all: Map<string, Each[]>, name: string, version: Each): void {
  const versions = all.get(name);
  if (versions === undefined) all.set(name, [version]);
  else if (versions.at(-1)?.index === version.index) versions[versions.length - 1] = version;
  else versions.push(version);
}

/**
 * The last version that is not after the index. Most queries are about recent versions, so the search starts at the
 * end.
 */
function latest<Each extends { readonly index: LogIndex }>(
  versions: readonly Each[] | undefined,
  index: LogIndex,
): Each | undefined {
  if (versions === undefined) return undefined;
  for (let place = versions.length - 1; place >= 0; place--) {
    const version = versions[place];
    if (version !== undefined && version.index <= index) return version;
  }
  return undefined;
}
