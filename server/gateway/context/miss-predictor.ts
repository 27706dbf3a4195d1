/**
 * An operation that misses a post goes on to miss its author and its votes, each in a round of its own. The predictor learns which values of an
 * entity are missed after the first one, so that a whole row is loaded at once. It learns them, since rules and paths need more than the query
 * names, and many lists are known to be empty. It changes no answer.
 */
import type { FieldNode } from 'graphql';
import { bound } from '#server/graph/bound.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';

/** A key of the cache that belongs to one entity. */
type OwnKey = Exclude<CacheKey, { kind: 'unique' }>;

/** The values of an entity that were missed after its first miss in one field. `key` is an example. */
interface Row {
  operations: number;
  /** Those from which it has learned. */
  entities: number;
  followers: { readonly key: OwnKey; misses: number }[];
}

/** A row is learned from the first operations of each cycle. They load nothing ahead, since that would hide their misses. */
const cycle = { operations: bound(512, { small: 8 }), learning: bound(16, { small: 1 }) };
/** A value is loaded ahead if this share of the entities missed it. Most others are known to lack it, so little is loaded in vain. */
const shareMin = 1 / 8;
const listLengths = { max: 33, forEdge: 12 };
const followersMax = 16;

const none: readonly CacheKey[] = [];
const rowOf = oncePer((_field: FieldNode): Row => ({ operations: 0, entities: 0, followers: [] }));

/** Predicts the misses of one operation. The limit on look-ups bounds its memory. */
export class MissPredictor {
  /** The entities of which a value was missed. Null: nothing is learned from this one. */
  readonly #missed = new Map<EntityId, { readonly row: Row; readonly keys: OwnKey[] } | null>();
  readonly #isLearning = new Map<Row, boolean>();

  /** Notes a miss, and returns the keys that should be loaded with it. */
  after(field: FieldNode, key: CacheKey): readonly CacheKey[] {
    if (key.kind === 'unique') return none;
    const id = key.kind === 'entity' ? key.id : key.from;
    const earlier = this.#missed.get(id);
    if (earlier !== undefined) {
      if (earlier?.keys.every((each) => !isAlike(each, key)) && earlier.keys.push(key)) learn(earlier.row, key);
      return none;
    }
    const row = rowOf(field);
    const isLearning = this.#isLearning.getOrInsertComputed(row, beginOperation);
    this.#missed.set(id, isLearning ? { row, keys: [key] } : null);
    if (isLearning) {
      row.entities += 1;
      return none;
    }
    const keys: CacheKey[] = [];
    for (const follower of row.followers)
      if (follower.misses >= row.entities * shareMin && !isAlike(follower.key, key))
        keys.push(forEntity(follower.key, id));
    return keys;
  }
}

/** Returns whether the row learns from this operation. */
function beginOperation(row: Row): boolean {
  const nth = row.operations++ % cycle.operations;
  if (nth === 0) Object.assign(row, { entities: 0, followers: [] });
  return nth < cycle.learning;
}

function learn({ followers }: Row, key: OwnKey): void {
  const known = followers.find((each) => isAlike(each.key, key));
  if (known !== undefined) known.misses += 1;
  else if (followers.length < followersMax) followers.push({ key, misses: 1 });
}

function isAlike(one: OwnKey, other: OwnKey): boolean {
  return one.kind === other.kind && (one.kind === 'entity' || (other.kind !== 'entity' && one.type === other.type));
}

/** A single edge leads to another client each time, so the head of its list stands for it. */
function forEntity(key: OwnKey, id: EntityId): CacheKey {
  if (key.kind === 'entity') return { kind: 'entity', id };
  if (key.kind === 'count') return { kind: 'count', from: id, type: key.type };
  const length = key.kind === 'list' ? Math.min(key.length, listLengths.max) : listLengths.forEdge;
  return { kind: 'list', from: id, type: key.type, length };
}
