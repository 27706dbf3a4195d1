import type { AssociationType, EntityId, EntityType } from '../identifiers.ts';
import type { Association, Entity } from '../entity.ts';
import type { CacheKey, ListPrefix } from '../cache-key.ts';

/** The state that a command is evaluated against. `undefined` means not known here, so load it first; it never means absent. */
export interface GraphView {
  entity(id: EntityId): Entity | null | undefined;
  unique(type: EntityType, key: string): EntityId | null | undefined;
  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined;
  count(from: EntityId, type: AssociationType): number | undefined;
  /** At least `length` newest edges, or all. */
  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined;
}

export function isKnown(view: GraphView, key: CacheKey): boolean {
  switch (key.kind) {
    case 'entity':
      return view.entity(key.id) !== undefined;
    case 'unique':
      return view.unique(key.type, key.key) !== undefined;
    case 'association':
      return view.association(key.from, key.type, key.to) !== undefined;
    case 'count':
      return view.count(key.from, key.type) !== undefined;
    case 'list':
      return view.list(key.from, key.type, key.length) !== undefined;
  }
}

/** Thrown when evaluation needs keys that the view does not know. The leader loads them and evaluates again. */
export class KeysMissing extends Error {
  override readonly name = 'KeysMissing';
  readonly keys: readonly CacheKey[];

  constructor(keys: readonly CacheKey[]) {
    super(`${keys.length} keys are not in the view`);
    this.keys = keys;
  }

  /** Ends an evaluation that lacks no value, but has to wait. The leader evaluates the command again later. */
  static pause(): KeysMissing {
    return new KeysMissing([]);
  }

  get isPause(): boolean {
    return this.keys.length === 0;
  }
}

/** Calls `read` for all items, so that all values that it lacks are loaded together. */
export function readEach<Item, Value>(items: readonly Item[], read: (item: Item) => Value): Value[] {
  const values: Value[] = [];
  const missing: (readonly CacheKey[])[] = [];
  for (const item of items)
    try {
      values.push(read(item));
    } catch (error) {
      if (!(error instanceof KeysMissing)) throw error;
      missing.push(error.keys);
      if (error.isPause) break;
    }
  if (missing.length > 0) throw new KeysMissing(missing.flat());
  return values;
}
