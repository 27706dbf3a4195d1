import { bound } from '#server/graph/bound.ts';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import { isOneOf } from '#server/graph/declarations.ts';
import type { OnDependency } from '#server/graph/dependencies.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { textIn } from '#server/graph/long-texts.ts';
import type { EffectHead } from '#server/graph/payload/log-payload.ts';
import type { ScannedGraph } from '#server/graph/query/scan.ts';
import type { CachedIndexes } from './cached-indexes.ts';
import { edgesShape, keyOfTime, type IndexedValues } from './index-shapes.ts';
import type { InvertedIndex } from './inverted-index.ts';
import type { OrderedIndex } from './ordered-index.ts';
import { charactersPerStep, stepsFor, stepsForTexts } from '#server/graph/query/steps.ts';

/** The most work for one entry. Indexes that it changes beyond that are dropped, since the consensus waits meanwhile. */
const stepsMax = bound(20_000, { small: 200 });
/** Beyond this many steps, long texts stay unread until a search needs them. */
const textStepsMax = bound(1_500, { small: 30 });
/** Searching this many rows for an id is one step. */
const searchedRowsPerStep = 200;
/** A larger index is dropped instead of being searched. */
const searchedRowsMax = 20_000;
/** A head is loaded again when it has become this many times longer or shorter. */
const headFactor = 4;

type ValueOf = (key: CacheKey) => CacheValue | undefined;
/** The indexed values of an entity. Null if it has no rows, and undefined if its values are not known. */
type Values = IndexedValues | null | undefined;

interface Change {
  /** The entity before the entry. Null: it had no rows. Undefined: it is not known. */
  readonly former: Entity | null | undefined;
  /** The edge before the entry. Null: the entry does not change it. */
  replaced: { readonly edge: Association | null | undefined } | null;
  readonly wasListed: boolean;
  isListed: boolean;
  /** The entry changes one of its associations that the index follows. */
  isRelinked: boolean;
}

/** What one entry of the log changes in the indexes. An index that cannot follow is dropped. */
export class IndexChanges {
  readonly #indexes: CachedIndexes;
  readonly #changes = new Map<OrderedIndex, Map<EntityId, Change>>();
  readonly #entryIndex: LogIndex;
  #steps = 0;

  constructor(indexes: CachedIndexes, entryIndex: LogIndex) {
    this.#entryIndex = entryIndex;
    this.#indexes = indexes;
  }

  /** Call it for each effect, while the cache is as before the entry. */
  note(effect: EffectHead, valueOf: ValueOf): void {
    if (effect.kind === 'entity-put' || effect.kind === 'entity-removed') {
      const { id, type } = effect.kind === 'entity-put' ? effect.entity : effect;
      const before = effect.kind === 'entity-put' && effect.created ? null : valueOf;
      for (const index of this.#indexes.ofType(type)) this.#changeOf(index, id, true, before);
      for (const index of this.#indexes.listing(id)) this.#changeOf(index, id, true, before);
    } else if (effect.kind === 'association-put' || effect.kind === 'association-removed') {
      const { from, type, to } = effect.kind === 'association-put' ? effect.association : effect;
      for (const index of this.#indexes.ofList({ from, association: type })) {
        const change = this.#changeOf(index, to, this.#indexes.isListed(index, to), valueOf);
        const mayHaveRows = index.definition.shape === edgesShape || change.former;
        change.replaced ??= { edge: mayHaveRows && this.#edgeIn(index, to, valueOf) };
        change.isListed = effect.kind === 'association-put';
      }
      for (const index of this.#indexes.following(from, type))
        this.#changeOf(index, from, true, valueOf).isRelinked = true;
    }
  }

  /** Call it when the cache has applied the entry. */
  apply(valueOf: ValueOf, touch: OnDependency): void {
    for (const [index, changes] of this.#changes) {
      const isTrue = changes.entries().every(([id, change]) => this.#applyOne(index, id, change, { valueOf, touch }));
      if (!isTrue || hasDrifted(index)) this.#indexes.drop(index);
    }
    this.#indexes.makeSpace();
  }

  /** `valueOf`: null if the entity did not exist. */
  #changeOf(index: OrderedIndex, id: EntityId, wasListed: boolean, valueOf: ValueOf | null): Change {
    const changes = this.#changes.get(index) ?? new Map<EntityId, Change>();
    const change = changes.get(id) ?? {
      former: wasListed && valueOf !== null ? this.#entityIn(index, id, valueOf) : null,
      replaced: null,
      wasListed,
      isListed: wasListed,
      isRelinked: false,
    };
    this.#changes.set(index, changes.set(id, change));
    return change;
  }

  #applyOne(
    index: OrderedIndex,
    id: EntityId,
    { former, replaced, wasListed, isListed, isRelinked }: Change,
    { valueOf, touch }: { readonly valueOf: ValueOf; readonly touch: OnDependency },
  ): boolean {
    if (index.definition.shape === edgesShape)
      return this.#moveEdge(index, id, [replaced?.edge, this.#edgeIn(index, id, valueOf)], touch);
    const entity = isListed ? this.#entityIn(index, id, valueOf) : null;
    // Most changes are about other properties. They need no edge, which is slow to find in a long list and may have been evicted.
    const isOnlyEntity = replaced === null && !isRelinked && index.trueSince !== null;
    // Only computed properties change without a new version. So a like of a post that was evicted leaves the index of its words.
    const isOnlyComputed = entity && entity.version < this.#entryIndex && entity.deletingKey === null;
    if (isOnlyEntity && isOnlyComputed && former === undefined && index.definition.shape.ignoresComputed) return true;
    if (isOnlyEntity && areEqual(valuesIn(index, former, null), valuesIn(index, entity, null))) return true;
    const edge = isListed ? this.#edgeIn(index, id, valueOf) : null;
    const before = valuesIn(index, former, replaced === null ? edge : replaced.edge);
    const after = valuesIn(index, entity, edge);
    if (after === undefined || this.#steps > stepsMax) return false;
    if (index.trueSince === null) index.changed.add(id);
    else if (isListed === wasListed && !isRelinked && areEqual(before, after)) return true;
    this.#steps += stepsForTexts(before ?? []) + stepsForTexts(after ?? []);
    const { table } = index.definition.shape;
    if (table !== undefined) {
      const cells = entity && table.cellsOf(entity, edge ?? null, listsIn(valueOf));
      this.#steps += table.columns.length / 2;
      if (cells !== undefined) this.#indexes.setCells(index, id, { cells, isListed }, touch);
      return cells !== undefined;
    }
    if (before === undefined && index.size > searchedRowsMax) return false;
    const keysOf = (values: Values): readonly string[] => {
      const keys = values === undefined ? index.keysOf(id) : values && index.definition.shape.keysOf(values);
      this.#steps += values === undefined ? index.size / searchedRowsPerStep : (keys?.length ?? 0);
      return keys ?? [];
    };
    this.#indexes.change(index, id, { before: keysOf(before), after: keysOf(after), isListed }, touch);
    const { words } = index;
    if (words === null) return true;
    this.#indexes.resizing(index, () => (entity ? this.#putWords(words, entity, valueOf) : words.remove(id)));
    touch(index.dependencyOnWords);
    return !words.isMostlyDead;
  }

  /** `edges`: before and after the entry. Returns false if one of them is not known. */
  #moveEdge(
    index: OrderedIndex,
    to: EntityId,
    edges: readonly (Association | null | undefined)[],
    touch: OnDependency,
  ): boolean {
    if (edges.includes(undefined)) return false;
    const [before = [], after = []] = edges.map((edge) => (edge ? [keyOfTime(edge.time)] : []));
    if (index.trueSince === null) index.changed.add(to);
    this.#indexes.change(index, to, { before, after, isListed: after.length > 0 }, touch);
    return true;
  }

  #putWords(words: InvertedIndex, entity: Entity, valueOf: ValueOf): void {
    const { steps, added } = words.put(entity);
    this.#steps += steps;
    for (const text of added) {
      const { id, bytes } = text.reference;
      const stored =
        this.#steps + bytes / charactersPerStep > textStepsMax ? undefined : valueOf({ kind: 'entity', id });
      if (stored?.kind === 'entity' && stored.entity !== null)
        for (const more of words.read(text, textIn(stored.entity))) this.#steps += more;
    }
  }

  /** The entity that the index lists under this id. Null if the entity is gone or of another type, so it has no rows. */
  #entityIn({ definition: { shape } }: OrderedIndex, id: EntityId, valueOf: ValueOf): Entity | null | undefined {
    const found = this.#steps > stepsMax ? undefined : valueOf({ kind: 'entity', id });
    if (found?.kind !== 'entity') return undefined;
    const { entity } = found;
    this.#steps += stepsFor(entity);
    return entity !== null && isOneOf(shape.type, entity.type) ? entity : null;
  }

  /** Null also if the index does not need it. */
  #edgeIn(
    { definition: { shape, scope } }: OrderedIndex,
    to: EntityId,
    valueOf: ValueOf,
  ): Association | null | undefined {
    if (scope.kind !== 'list' || !shape.needsEdge) return null;
    const { from, association: type } = scope.list;
    const found = this.#steps > stepsMax ? undefined : valueOf({ kind: 'association', from, type, to });
    if (found?.kind !== 'association') return undefined;
    this.#steps += stepsFor(found.association);
    return found.association;
  }
}

function listsIn(valueOf: ValueOf): Pick<ScannedGraph, 'list'> {
  return {
    list: (from, type, length) => {
      const found = valueOf({ kind: 'list', from, type, length });
      return found?.kind === 'list' ? found.prefix : undefined;
    },
  };
}

function valuesIn(
  index: OrderedIndex,
  entity: Entity | null | undefined,
  edge: Association | null | undefined,
): Values {
  return entity && (edge === undefined ? undefined : index.definition.shape.valuesOf(entity, edge));
}

/** False if one of them is not known. */
function areEqual(before: Values, after: Values): boolean {
  if (!before || !after) return before === null && after === null;
  return before.length === after.length && before.every((value, nth) => value === after[nth]);
}

function hasDrifted({ definition: { scope }, size, isCut }: OrderedIndex): boolean {
  if (scope.kind !== 'head') return false;
  return size > scope.query.length * headFactor || (isCut && size < scope.query.length / headFactor);
}
