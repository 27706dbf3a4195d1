import type { CacheKey, CacheValue, ListPrefix } from '../cache-key.ts';
import type { Effect } from '../payload/log-payload.ts';
import type { Association, Entity } from '../entity.ts';
import type { GraphView } from '../evaluation/graph-view.ts';
import type { AssociationType, EntityId, EntityType } from '../identifiers.ts';

/** The whole graph, built only from the effects of a log. Every cache and every database must agree with it. */
export class ReplayedGraph implements GraphView {
  readonly entities = new Map<EntityId, Entity>();
  readonly keys = new Map<string, EntityId>();
  readonly associations = new Map<string, Association>();
  readonly counts = new Map<string, number>();
  /** The same associations by their lists. */
  readonly #lists = new Map<string, Map<EntityId, Association>>();

  apply(effects: readonly Effect[]): void {
    for (const effect of effects) this.#applyOne(effect);
  }

  copy(): ReplayedGraph {
    const copy = new ReplayedGraph();
    for (const [id, entity] of this.entities) copy.entities.set(id, entity);
    for (const [key, id] of this.keys) copy.keys.set(key, id);
    for (const association of this.associations.values()) copy.#put(association);
    for (const [list, count] of this.counts) copy.counts.set(list, count);
    return copy;
  }

  entity(id: EntityId): Entity | null {
    return this.entities.get(id) ?? null;
  }

  unique(type: EntityType, key: string): EntityId | null {
    return this.keys.get(`${type} ${key}`) ?? null;
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null {
    return this.associations.get(`${from} ${type} ${to}`) ?? null;
  }

  count(from: EntityId, type: AssociationType): number {
    return this.counts.get(`${from} ${type}`) ?? 0;
  }

  list(from: EntityId, type: AssociationType, length: number): ListPrefix {
    const all = [...(this.#lists.get(`${from} ${type}`)?.values() ?? [])].sort(
      (left, right) => right.time - left.time || right.to - left.to,
    );
    return { edges: all.slice(0, length), complete: all.length <= length };
  }

  /** The value of a key. For a list: `key.length` edges, or all. */
  value(key: CacheKey): CacheValue {
    switch (key.kind) {
      case 'entity':
        return { kind: 'entity', entity: this.entity(key.id) };
      case 'unique':
        return { kind: 'unique', id: this.unique(key.type, key.key) };
      case 'association':
        return { kind: 'association', association: this.association(key.from, key.type, key.to) };
      case 'count':
        return { kind: 'count', count: this.count(key.from, key.type) };
      case 'list':
        return { kind: 'list', prefix: this.list(key.from, key.type, key.length) };
    }
  }

  #put(association: Association): void {
    const { from, type, to } = association;
    this.associations.set(`${from} ${type} ${to}`, association);
    const list = this.#lists.get(`${from} ${type}`) ?? new Map<EntityId, Association>();
    this.#lists.set(`${from} ${type}`, list.set(to, association));
  }

  #applyOne(effect: Effect): void {
    switch (effect.kind) {
      case 'entity-put':
        return void this.entities.set(effect.entity.id, effect.entity);
      case 'entity-removed':
        return void this.entities.delete(effect.id);
      case 'key-put':
        return void this.keys.set(`${effect.type} ${effect.key}`, effect.id);
      case 'key-removed':
        return void this.keys.delete(`${effect.type} ${effect.key}`);
      case 'association-put':
        return this.#put(effect.association);
      case 'association-removed':
        this.#lists.get(`${effect.from} ${effect.type}`)?.delete(effect.to);
        return void this.associations.delete(`${effect.from} ${effect.type} ${effect.to}`);
      case 'count-put':
        return void this.counts.set(`${effect.from} ${effect.type}`, effect.count);
    }
  }
}
