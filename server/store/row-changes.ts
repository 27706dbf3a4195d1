import type { Association } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import { changedKey } from '#server/graph/payload/log-payload.ts';
import type { RecordedMutation, Effect, AppliedEntry } from '#server/graph/payload/log-payload.ts';
import { cacheKeyText } from '#server/graph/cache-key.ts';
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
  const counts = effects.of('count-put').sort(byList);
  return {
    index: entry.index,
    term: entry.term,
    /** `created`: these entries created the entity, so the database has no rows for it yet. */
    entitiesPut: effects
      .of('entity-put')
      .map(({ entity, created }) => ({ entity, created }))
      .sort((a, b) => a.entity.id - b.entity.id),
    /** Also those that were brought back afterwards: their old rows in other tables must go before they are put again. */
    entitiesRemoved: [...effects.removed].sort((a, b) => a - b),
    keysPut: effects.of('key-put').sort(byKey),
    keysRemoved: effects.of('key-removed').sort(byKey),
    associationsPut: effects
      .of('association-put')
      .map(({ association }) => association)
      .sort(byEdge),
    associationsRemoved: effects.of('association-removed').sort(byEdge),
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

/** The last effect on each row, by the key that it changes. */
class LastEffects {
  readonly #last = new Map<string, Effect>();
  readonly removed = new Set<EntityId>();
  readonly typeCounts = new Map<EntityType, number>();

  add(effect: Effect): void {
    const row = cacheKeyText(changedKey(effect));
    const before = this.#last.get(row);
    const isNew = effect.kind === 'entity-put' && before?.kind === 'entity-put' && before.created;
    this.#last.set(row, isNew ? { ...effect, created: true } : effect);
    if (effect.kind === 'entity-put' && effect.created) this.#countType(effect.entity.type, 1);
    if (effect.kind !== 'entity-removed') return;
    this.#countType(effect.type, -1);
    this.removed.add(effect.id);
  }

  of<Kind extends Effect['kind']>(kind: Kind): EffectOf<Kind>[] {
    return [...this.#last.values()].filter((effect): effect is EffectOf<Kind> => effect.kind === kind);
  }

  #countType(type: EntityType, change: number): void {
    this.typeCounts.set(type, (this.typeCounts.get(type) ?? 0) + change);
  }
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
