import type { Association } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import type { RecordedMutation, Effect, AppliedEntry } from '#server/graph/payload/log-payload.ts';
import type { AssociationType, EntityId, EntityType, TimeMs } from '#server/graph/identifiers.ts';

type EffectOf<Kind extends Effect['kind']> = Extract<Effect, { kind: Kind }>;

/** The result of consecutive entries, row by row: each row at most once, in the order of its primary key. */
export type RowChanges = ReturnType<typeof rowChangesOf>;

/**
 * Reduces entries to the final state of each row that they change. Effects hold absolute values, so the last one on a row counts. Only the
 * numbers of entities by type are sums. They are correct because the compare-and-set lets each entry into the database exactly once.
 */
export function rowChangesOf(entries: readonly AppliedEntry[]) {
  let entry: AppliedEntry | null = null;
  let expiredBefore: TimeMs | null = null;
  const effects = new LastEffects();
  const mutations = new Map<string, RecordedMutation>();
  for (const next of entries) {
    assert(
      entry === null || entry.index + 1 === next.index,
      `entry ${next.index} does not follow entry ${entry?.index}`,
    );
    entry = next;
    const { index, term, payload } = next;
    if (payload?.kind === 'expiry') expiredBefore = Math.max(expiredBefore ?? payload.before, payload.before);
    if (payload?.kind !== 'mutations') continue;
    const { time, leader } = payload;
    for (const { key, hash, outcome, effects: some } of payload.records) {
      mutations.set(key, { key, hash, index, term, leader, time, outcome });
      for (const effect of some) effects.add(effect);
    }
  }
  assert(entry !== null, 'there are entries to materialize');
  const after = entry.index - entries.length;
  const { entities, keys, edges, counts } = effects.sorted();
  return {
    index: entry.index,
    term: entry.term,
    entitiesPut: entities.map((effect) => ({ entity: effect.entity, change: changeOf(effect, after) })),
    /** Also those that were brought back afterwards: their old rows in other tables must go before they are put again. */
    entitiesRemoved: [...effects.removed.keys()].sort((a, b) => a - b),
    removedTypes: effects.removed,
    keysPut: keys.filter((effect) => effect.kind === 'key-put'),
    keysRemoved: keys.filter((effect) => effect.kind === 'key-removed'),
    associationsPut: edges.filter((effect) => effect.kind === 'association-put').map(({ association }) => association),
    /** Those of `associationsPut` that were changed, not added. */
    associationsChanged: edges.filter((effect) => effect.kind === 'association-put' && !effect.created).map(edgeOf),
    associationsRemoved: edges.filter((effect) => effect.kind === 'association-removed'),
    countsPut: counts.filter(({ count }) => count > 0),
    /** Lists that became empty. */
    countsRemoved: counts.filter(({ count }) => count === 0),
    /** By how much the number of entities of a type changed; never 0. */
    typeCounts: new Map([...effects.typeCounts].filter(([, change]) => change !== 0)),
    mutationsPut: [...mutations.values()]
      .filter(({ time }) => expiredBefore === null || time >= expiredBefore)
      .sort((a, b) => compare(a.key, b.key)),
    /** Mutations recorded before this are forgotten; null: nothing expired. */
    expiredBefore,
  };
}

/**
 * What the entries after an index did to an entity.
 * - `created`: the database has no rows for it yet.
 * - `computed`: it has kept its version. So of its declared properties, only computed ones can have changed.
 */
function changeOf({ entity, created }: EffectOf<'entity-put'>, after: number): 'created' | 'updated' | 'computed' {
  if (created) return 'created';
  return entity.version > after ? 'updated' : 'computed';
}

/** The last effect on each row. Sorting brings the effects on one row together, so rows need no names. */
class LastEffects {
  readonly #entities = new Map<EntityId, EffectOf<'entity-put'>>();
  readonly #keys: EffectOf<'key-put' | 'key-removed'>[] = [];
  readonly #edges: EffectOf<'association-put' | 'association-removed'>[] = [];
  readonly #counts: EffectOf<'count-put'>[] = [];
  readonly removed = new Map<EntityId, EntityType>();
  readonly typeCounts = new Map<EntityType, number>();

  add(effect: Effect): void {
    switch (effect.kind) {
      case 'entity-put': {
        const { id, type } = effect.entity;
        if (effect.created) this.#countType(type, 1);
        return void this.#entities.set(id, this.#entities.get(id)?.created ? { ...effect, created: true } : effect);
      }
      case 'entity-removed':
        this.#entities.delete(effect.id);
        this.removed.set(effect.id, effect.type);
        return this.#countType(effect.type, -1);
      case 'key-put':
      case 'key-removed':
        return void this.#keys.push(effect);
      case 'association-put':
      case 'association-removed':
        return void this.#edges.push(effect);
      case 'count-put':
        return void this.#counts.push(effect);
    }
  }

  sorted() {
    return {
      entities: [...this.#entities.values()].sort((a, b) => a.entity.id - b.entity.id),
      keys: lastOfEach(this.#keys, byKey),
      edges: lastOfEach(this.#edges, (a, b) => byEdge(edgeOf(a), edgeOf(b))),
      counts: lastOfEach(this.#counts, byList),
    };
  }

  #countType(type: EntityType, change: number): void {
    this.typeCounts.set(type, (this.typeCounts.get(type) ?? 0) + change);
  }
}

/** Sorts, and keeps the last of equal items. */
function lastOfEach<Item>(items: Item[], order: (a: Item, b: Item) => number): readonly Item[] {
  return items.sort(order).filter((item, position) => {
    const next = items[position + 1];
    return next === undefined || order(item, next) !== 0;
  });
}

function edgeOf(effect: EffectOf<'association-put' | 'association-removed'>) {
  return effect.kind === 'association-put' ? effect.association : effect;
}

function compare(a: string, b: string): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

function byKey(a: { readonly type: string; readonly key: string }, b: typeof a): number {
  return compare(a.type, b.type) || compare(a.key, b.key);
}

function byList(a: { readonly from: EntityId; readonly type: AssociationType }, b: typeof a): number {
  return a.from - b.from || compare(a.type, b.type);
}

function byEdge(a: Pick<Association, 'from' | 'type' | 'to'>, b: typeof a): number {
  return byList(a, b) || a.to - b.to;
}
