/**
 * An operation that misses a post goes on to miss its author, then its votes, then its comments, each in a round of its own. The predictor learns which
 * values of an entity are usually missed after the first one, so that they are loaded in the same round. It changes no answer.
 */
import type { FieldNode } from 'graphql';
import { bound } from '#server/graph/bound.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';

/** A key that names one entity and no other. */
type OwnKey = Extract<CacheKey, { kind: 'entity' | 'count' | 'list' }>;

/** A pattern is learned from the first operations of each cycle. They load nothing ahead, since that would hide their misses. */
const cycle = { operations: bound(512, { small: 8 }), learning: bound(16, { small: 1 }) };
/** A value is loaded ahead if it was missed for this share of the entities. */
const shareMin = 1 / 2;
const listLengthMax = 33;
const followersMax = 16;
const patternsMax = 16;

const none: readonly CacheKey[] = [];
/** By the shape of the first miss. */
const patternsOf = oncePer((_field: FieldNode) => new Map<string, Pattern>());

/** Predicts the misses of one operation. The limit on look-ups bounds its memory. */
export class MissPredictor {
  /** The entities of which a value was missed. Null: nothing is learned from this one. */
  readonly #missed = new Map<EntityId, { readonly pattern: Pattern; readonly shapes: Set<string> } | null>();
  readonly #isLearning = new Map<Pattern, boolean>();

  /** Notes a miss, and returns the keys that should be loaded with it. */
  after(field: FieldNode, key: CacheKey): readonly CacheKey[] {
    if (key.kind === 'unique' || key.kind === 'association') return none;
    const id = key.kind === 'entity' ? key.id : key.from;
    const earlier = this.#missed.get(id);
    if (earlier === undefined) return this.#afterFirst(patternsOf(field), key, id);
    if (earlier !== null && !earlier.shapes.has(shapeOf(key))) {
      earlier.shapes.add(shapeOf(key));
      earlier.pattern.noteFollower(key);
    }
    return none;
  }

  #afterFirst(patterns: Map<string, Pattern>, key: OwnKey, id: EntityId): readonly CacheKey[] {
    const shape = shapeOf(key);
    const pattern = patterns.get(shape) ?? new Pattern();
    if (patterns.size < patternsMax) patterns.set(shape, pattern);
    const isLearning = this.#isLearning.get(pattern) ?? pattern.beginOperation();
    this.#isLearning.set(pattern, isLearning);
    this.#missed.set(id, isLearning ? { pattern, shapes: new Set([shape]) } : null);
    if (!isLearning) return pattern.keysOf(id);
    pattern.noteEntity();
    return none;
  }
}

/** The misses that follow one kind of first miss in one field. */
class Pattern {
  /** By their shapes. `key` is an example. */
  readonly #followers = new Map<string, { readonly key: OwnKey; readonly misses: number }>();
  #operations = 0;
  #entities = 0;

  /** Returns whether the pattern learns from this operation. */
  beginOperation(): boolean {
    const nth = this.#operations++ % cycle.operations;
    if (nth === 0) {
      this.#followers.clear();
      this.#entities = 0;
    }
    return nth < cycle.learning;
  }

  noteEntity(): void {
    this.#entities += 1;
  }

  noteFollower(key: OwnKey): void {
    const misses = this.#followers.get(shapeOf(key))?.misses ?? 0;
    if (misses > 0 || this.#followers.size < followersMax)
      this.#followers.set(shapeOf(key), { key, misses: misses + 1 });
  }

  keysOf(id: EntityId): readonly CacheKey[] {
    const keys: CacheKey[] = [];
    for (const { key, misses } of this.#followers.values())
      if (misses >= this.#entities * shareMin) keys.push(forEntity(key, id));
    return keys;
  }
}

function shapeOf(key: OwnKey): string {
  return key.kind === 'entity' ? key.kind : `${key.kind} ${key.type}`;
}

function forEntity(key: OwnKey, id: EntityId): OwnKey {
  if (key.kind === 'entity') return { kind: 'entity', id };
  if (key.kind === 'count') return { kind: 'count', from: id, type: key.type };
  return { kind: 'list', from: id, type: key.type, length: Math.min(key.length, listLengthMax) };
}
