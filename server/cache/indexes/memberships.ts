import { bound } from '#server/graph/bound.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { IdMap } from './id-map.ts';

/** A group with its array, and each of its indexes. */
const heapBytesOf = { group: 120, inArray: 8, inSet: 32 };
/** An array is copied at each change, so an entity in more indexes gets a Set of its own. */
const sharedMax = bound(16, { small: 1 });
/** How many of the latest changes are remembered. */
const changesMax = 64;

/** Some indexes, and how many entities are in exactly these. Other groups may have the same ones. */
interface Group<Index> {
  readonly number: number;
  readonly indexes: readonly Index[] | Set<Index>;
  entities: number;
}

const none: readonly never[] = [];

/** Which indexes of lists hold an entity. The entities of one list are mostly in the same indexes, and then share one group. */
export class Memberships<Index> {
  /** The number of each entity's group. */
  readonly #numbers = new IdMap();
  readonly #groups: (Group<Index> | undefined)[] = [];
  readonly #freeNumbers: number[] = [];
  /** For the indexes that were added or removed last, what groups have become by that. */
  readonly #changes = new Map<Index, Map<Group<Index> | undefined, Group<Index>>>();
  #groupBytes = 0;

  get bytes(): number {
    return this.#numbers.bytes + this.#groupBytes;
  }

  get heapBytes(): number {
    return this.#numbers.heapBytes + this.#groupBytes;
  }

  of(id: EntityId): Iterable<Index> {
    return this.#groupOf(id)?.indexes ?? none;
  }

  has(id: EntityId, index: Index): boolean {
    return isIn(this.#groupOf(id)?.indexes ?? none, index);
  }

  set(id: EntityId, index: Index, isMember: boolean): void {
    const before = this.#groupOf(id);
    const indexes = before?.indexes ?? none;
    if (isIn(indexes, index) === isMember) return;
    if (indexes instanceof Set && (isMember || indexes.size > sharedMax + 1)) {
      if (!indexes.delete(index)) indexes.add(index);
      this.#groupBytes += isMember ? heapBytesOf.inSet : -heapBytesOf.inSet;
      return;
    }
    if (isMember || indexes instanceof Set || indexes.length > 1) {
      const after = this.#toggled(before, index);
      after.entities += 1;
      this.#numbers.set(id, after.number);
    } else this.#numbers.delete(id);
    if (before !== undefined && --before.entities === 0) this.#free(before);
  }

  /** Call it when an index has no members any more, so that nothing here keeps it in memory. */
  forget(): void {
    this.#changes.clear();
  }

  #groupOf(id: EntityId): Group<Index> | undefined {
    const number = this.#numbers.get(id);
    return number === undefined ? undefined : this.#groups[number];
  }

  #toggled(before: Group<Index> | undefined, index: Index): Group<Index> {
    let changes = this.#changes.get(index);
    const known = changes?.get(before);
    if (known !== undefined && known.entities > 0) return known;
    const indexes = [...(before?.indexes ?? none)];
    const at = indexes.indexOf(index);
    // Both copies have no spare capacity.
    const after = this.#newGroup(at < 0 ? indexes.concat([index]) : indexes.toSpliced(at, 1));
    if (after.indexes instanceof Set) return after;
    if (changes === undefined || changes.size === changesMax) {
      if (this.#changes.size === changesMax) this.#changes.clear();
      this.#changes.set(index, (changes = new Map()));
    }
    changes.set(before, after);
    return after;
  }

  #newGroup(indexes: readonly Index[]): Group<Index> {
    const number = this.#freeNumbers.pop() ?? this.#groups.length;
    const group = { number, indexes: indexes.length > sharedMax ? new Set(indexes) : indexes, entities: 0 };
    this.#groupBytes += bytesOf(group);
    return (this.#groups[number] = group);
  }

  #free(group: Group<Index>): void {
    this.#groups[group.number] = undefined;
    this.#freeNumbers.push(group.number);
    this.#groupBytes -= bytesOf(group);
  }
}

function bytesOf({ indexes }: Group<unknown>): number {
  const { group, inArray, inSet } = heapBytesOf;
  return group + (indexes instanceof Set ? indexes.size * inSet : indexes.length * inArray);
}

function isIn<Index>(indexes: Group<Index>['indexes'], index: Index): boolean {
  return indexes instanceof Set ? indexes.has(index) : indexes.includes(index);
}
