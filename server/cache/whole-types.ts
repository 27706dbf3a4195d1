import { typesIn } from '#server/graph/declarations.ts';
import type { EntityType } from '#server/graph/identifiers.ts';

/** The share of the cache that the entities of whole types may take together, once it is full. */
export const keptShare = 1 / 5;

/** The entities of one type that were spared lately. */
interface Sample {
  entities: number;
  bytes: number;
}

/**
 * Knows of which types a full cache lacks entities. It keeps the smallest of the others whole, such as people and tags beside their posts.
 * They take little memory, and their indexes and loops need all entities.
 */
export class WholeTypes {
  readonly #countOf: (type: EntityType) => number;
  readonly #partial = new Set<EntityType>();
  readonly #samples = new Map<EntityType, Sample>();

  /** `countOf`: how many entities of a type are cached. */
  constructor(countOf: (type: EntityType) => number) {
    this.#countOf = countOf;
  }

  /** `types`: one type, or those of a union. */
  has(types: string): boolean {
    return this.#partial.size === 0 || !typesIn(types).some((type) => this.#partial.has(type));
  }

  /** Whether entities of the type have been spared, and still are. */
  isKept(type: EntityType): boolean {
    return this.#samples.has(type);
  }

  /** An entity of the type is not cached. */
  delete(type: EntityType): void {
    this.#partial.add(type);
    this.#samples.delete(type);
  }

  /** Whether an entity of this size should stay in a cache of `cacheBytes`. If the whole types have grown too large, the largest is given up. */
  keeps(type: EntityType, bytes: number, cacheBytes: number): boolean {
    if (this.#partial.has(type)) return false;
    const sample = this.#samples.get(type) ?? { entities: 0, bytes: 0 };
    // Older sizes fade, since entities may grow.
    const weight = sample.entities > this.#countOf(type) ? 1 / 2 : 1;
    this.#samples.set(type, { entities: weight * sample.entities + 1, bytes: weight * sample.bytes + bytes });
    let [total, largest, largestBytes] = [0, type, 0];
    for (const [each, { entities, bytes: sampled }] of this.#samples) {
      const ofType = (this.#countOf(each) * sampled) / entities;
      total += ofType;
      if (ofType > largestBytes) [largest, largestBytes] = [each, ofType];
    }
    if (total > cacheBytes * keptShare) this.delete(largest);
    return !this.#partial.has(type);
  }

  clear(): void {
    this.#partial.clear();
    this.#samples.clear();
  }
}
