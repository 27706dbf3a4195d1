import { createdIn, type AssociationType, type EntityId, type EntityType } from '../identifiers.ts';
import type { Association, Entity } from '../entity.ts';
import { withChanges, type ListPrefix } from '../cache-key.ts';
import { changedKey, type Effect } from '../payload/log-payload.ts';
import type { GraphView } from './graph-view.ts';

export type EdgeName = Pick<Association, 'from' | 'type' | 'to'>;

const empty: ReadonlyMap<EntityId, Association | null> = new Map();
const emptyList: ListPrefix = { edges: [], complete: true };

/**
 * A view with effects on top of it: the graph as it will be once they are committed. The leader evaluates a batch on an overlay, so that
 * each command sees those before it. Within a command, the operations see each other in the same way.
 */
export class GraphOverlay implements GraphView {
  readonly #base: GraphView;
  // A command makes several overlays, and most of their maps would stay empty. So each is null until it is needed.
  #entities: Map<EntityId, Entity | null> | null = null;
  /** Entities created by the effects. The base does not know them, so it is not asked about them. */
  #created: Set<EntityId> | null = null;
  /** Those of them whose id an earlier entry gave out. Null: none. */
  #broughtBack: Set<EntityId> | null = null;
  #keys: Map<EntityType, Map<string, EntityId | null>> | null = null;
  #associations: Map<AssociationType, Map<EntityId, Map<EntityId, Association | null>>> | null = null;
  #counts: Map<AssociationType, Map<EntityId, number>> | null = null;

  constructor(base: GraphView) {
    this.#base = base;
  }

  entity(id: EntityId): Entity | null | undefined {
    const changed = this.#entities?.get(id);
    return changed === undefined ? this.#base.entity(id) : changed;
  }

  unique(type: EntityType, key: string): EntityId | null | undefined {
    const changed = this.#keys?.get(type)?.get(key);
    return changed === undefined ? this.#base.unique(type, key) : changed;
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined {
    const changed = this.#changes(from, type).get(to);
    if (changed !== undefined) return changed;
    return this.hasCreated(from) || this.#hasNewId(to) ? null : this.#base.association(from, type, to);
  }

  count(from: EntityId, type: AssociationType): number | undefined {
    const changed = this.#counts?.get(type)?.get(from);
    if (changed !== undefined) return changed;
    return this.hasCreated(from) ? 0 : this.#base.count(from, type);
  }

  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined {
    const changes = this.#changes(from, type);
    const needed = this.lengthBelow(from, type, length);
    const below = needed === 0 ? emptyList : this.#base.list(from, type, needed);
    if (below === undefined || changes.size === 0) return below;
    return withChanges(below, changes);
  }

  /** How many edges the base must return for `list` to answer: each change may have removed one of them. 0: the base is not asked. */
  lengthBelow(from: EntityId, type: AssociationType, length: number): number {
    return this.hasCreated(from) ? 0 : length + this.#changes(from, type).size;
  }

  hasCreated(id: EntityId): boolean {
    return this.#created?.has(id) === true;
  }

  hasChangedEntity(id: EntityId): boolean {
    return this.#entities?.has(id) === true;
  }

  /** Whether the effects of this overlay, or of one below it, have removed the edge. */
  hasRemoved(edge: EdgeName): boolean {
    const changed = this.#changes(edge.from, edge.type).get(edge.to);
    return changed === undefined ? this.#base instanceof GraphOverlay && this.#base.hasRemoved(edge) : changed === null;
  }

  /** Whether an effect so far was on the same row as this one. */
  hasChanged(effect: Effect): boolean {
    const key = changedKey(effect);
    switch (key.kind) {
      case 'entity':
        return this.hasChangedEntity(key.id);
      case 'unique':
        return this.#keys?.get(key.type)?.has(key.key) === true;
      case 'association':
        return this.#changes(key.from, key.type).has(key.to);
      case 'count':
        return this.#counts?.get(key.type)?.has(key.from) === true;
    }
  }

  apply(effects: readonly Effect[]): void {
    for (const effect of effects) this.applyOne(effect);
  }

  applyOne(effect: Effect): void {
    switch (effect.kind) {
      case 'entity-put':
        (this.#entities ??= new Map()).set(effect.entity.id, effect.entity);
        if (!effect.created) return;
        (this.#created ??= new Set()).add(effect.entity.id);
        if (createdIn(effect.entity.id) < effect.entity.version)
          (this.#broughtBack ??= new Set()).add(effect.entity.id);
        return;
      case 'entity-removed':
        (this.#entities ??= new Map()).set(effect.id, null);
        return;
      case 'key-put':
        this.#keys ??= new Map();
        of(this.#keys, effect.type).set(effect.key, effect.id);
        return;
      case 'key-removed':
        this.#keys ??= new Map();
        of(this.#keys, effect.type).set(effect.key, null);
        return;
      case 'association-put':
        this.#changeAssociation(effect.association, effect.association);
        return;
      case 'association-removed':
        this.#changeAssociation(effect, null);
        return;
      case 'count-put':
        this.#counts ??= new Map();
        of(this.#counts, effect.type).set(effect.from, effect.count);
        return;
    }
  }

  /** False for a deleted entity that was brought back: edges without an inverse have outlived it. */
  #hasNewId(id: EntityId): boolean {
    return this.hasCreated(id) && this.#broughtBack?.has(id) !== true;
  }

  #changeAssociation(edge: EdgeName, association: Association | null): void {
    this.#associations ??= new Map();
    of(of(this.#associations, edge.type), edge.from).set(edge.to, association);
  }

  #changes(from: EntityId, type: AssociationType): ReadonlyMap<EntityId, Association | null> {
    return this.#associations?.get(type)?.get(from) ?? empty;
  }
}

/** The inner map of a name, created if there is none. Nested maps cost less than building a text from both names for every look-up. */
function of<Name, Inner, Value>(maps: Map<Name, Map<Inner, Value>>, name: Name): Map<Inner, Value> {
  return maps.getOrInsertComputed(name, () => new Map());
}
