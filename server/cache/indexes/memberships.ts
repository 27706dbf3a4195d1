import { bound } from '#server/graph/bound.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { mix } from '#server/graph/mix.ts';

/** A Map is copied when it grows. One with millions of entries would stop the node for too long. */
const mapCount = 256;
/** An entry of a Map for the first membership of an entity, and a share of an array for each further one. */
const membershipBytes = 36;
/** An array is copied at each change, so an entity in more indexes gets a Set of its own. */
const sharedMax = bound(16, { small: 1 });

type Held<Index> = readonly Index[] | Set<Index>;

const none: readonly never[] = [];

/** Which indexes of lists hold an entity. The entities of one list are mostly in the same indexes, and then share one array of them. */
export class Memberships<Index> {
  readonly #maps: (Map<EntityId, Held<Index>> | undefined)[] = Array.from({ length: mapCount });
  #size = 0;
  /** What the arrays have become to which one index was last added, or from which it was removed. */
  #changed: { readonly index: Index; readonly arrays: WeakMap<object, readonly Index[]> } | null = null;

  /** An estimate. */
  get bytes(): number {
    return this.#size * membershipBytes;
  }

  of(id: EntityId): Iterable<Index> {
    return this.#mapOf(id).get(id) ?? none;
  }

  has(id: EntityId, index: Index): boolean {
    return isIn(this.#mapOf(id).get(id) ?? none, index);
  }

  set(id: EntityId, index: Index, isMember: boolean): void {
    const map = this.#mapOf(id);
    const before: Held<Index> = map.get(id) ?? none;
    if (isIn(before, index) === isMember) return;
    this.#size += isMember ? 1 : -1;
    if (before instanceof Set) {
      if (!before.delete(index)) before.add(index);
      if (before.size <= sharedMax) map.set(id, [...before]);
      return;
    }
    const after = this.#toggled(before, index);
    if (after.length === 0) map.delete(id);
    else map.set(id, after.length > sharedMax ? new Set(after) : after);
  }

  #mapOf(id: EntityId): Map<EntityId, Held<Index>> {
    return (this.#maps[mix(id) & (mapCount - 1)] ??= new Map());
  }

  #toggled(before: readonly Index[], index: Index): readonly Index[] {
    if (this.#changed === null || this.#changed.index !== index) this.#changed = { index, arrays: new WeakMap() };
    const { arrays } = this.#changed;
    const known = arrays.get(before);
    if (known !== undefined) return known;
    const at = before.indexOf(index);
    // Both copies have no spare capacity.
    const after = at < 0 ? before.concat([index]) : before.toSpliced(at, 1);
    arrays.set(before, after);
    return after;
  }
}

function isIn<Index>(held: Held<Index>, index: Index): boolean {
  return held instanceof Set ? held.has(index) : held.includes(index);
}
