/**
 * The order of a search by relevance: Okapi BM25, with the inverse document frequency of Lucene. `server/store/rank-branch.ts` has the same
 * formula in SQL. Both round in the same places, so their scores are equal.
 */
import { GraphError } from '../errors.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import { decodeIndexCursor, encodeIndexCursor } from '../opaque-text.ts';
import type { Conditions } from './indexed-query.ts';
import type { QueryWord } from './search-words.ts';

/** The entities in which each word of the text begins some word, the most relevant first. */
export interface RankQuery {
  readonly kind: 'rank';
  readonly type: EntityType;
  readonly text: string;
  readonly ofPosts?: boolean;
  readonly where?: Conditions;
  /** Exclusive. */
  readonly after: RankPosition | null;
  readonly length: number;
}

export const sampleSize = 1_000;

/**
 * Statistics of the newest `sampleSize` entities that meet the conditions of a search, whatever their words. The rules are among these
 * conditions, so hidden entities have no influence on a score.
 */
export interface Sample {
  readonly entities: number;
  /** The sum of their lengths. */
  readonly words: number;
  /** For each word of the query, how many of them have it. */
  readonly having: readonly number[];
}

/** Later pages use the sample of the first one. So the score of an entity changes only with its own texts. */
export interface RankPosition {
  readonly score: number;
  readonly id: EntityId;
  readonly sample: Sample;
}

/** `k1`: how soon repetitions of a word stop counting. `b`: how much the length of a text counts. `scale`: scores are whole numbers. */
export const bm25 = { k1: 1.2, b: 0.75, scale: 1_000_000 };

/** How much a word counts that only begins with the word of the query. In scripts without spaces, no end of a word is known. */
export function shareOfLonger({ isUnspaced }: QueryWord): number {
  return isUnspaced ? 1 : 0.5;
}

/** Scores an entity. `frequencies`: of each word of the query in it. `length`: the number of its words. */
export function scorerOf({ entities, words, having }: Sample) {
  const { k1, b, scale } = bm25;
  const rarities = having.map((count) => Math.floor(scale * Math.log((entities + 1) / (count + 0.5))));
  return (frequencies: readonly number[], length: number): number => {
    const damping = k1 * (1 - b + (b * length * entities) / Math.max(1, words));
    return frequencies.reduce(
      (score, frequency, nth) => score + Math.floor((scale * (rarities[nth] ?? 0) * frequency) / (frequency + damping)),
      0,
    );
  };
}

/** Among equal scores, the newest entity comes first. */
export function compareRanks(one: RankPosition, other: RankPosition): number {
  return other.score - one.score || other.id - one.id;
}

const order = 'relevance';

export function encodeRankCursor({ score, id, sample: { entities, words, having } }: RankPosition): string {
  return encodeIndexCursor({ value: [score, entities, words, ...having].join(' '), id, order });
}

/** The position in a cursor, or null if it is a cursor of another order. `wordCount` is that of the query. */
export function decodeRankCursor(text: string, wordCount: number): RankPosition | null {
  const cursor = decodeIndexCursor(text);
  if (cursor.order !== order) return null;
  const numbers = String(cursor.value).split(' ');
  const [score = 0, entities = 0, words = 0, ...having] = numbers.map(Number);
  const isSample = entities <= sampleSize && having.length === wordCount && having.every((each) => each <= entities);
  if (!isSample || !numbers.every((each) => /^\d{1,15}$/.test(each))) throw otherCursor();
  return { score, id: cursor.id, sample: { entities, words, having } };
}

export function otherCursor(): GraphError {
  return new GraphError('BAD_INPUT', 'after is not a cursor of a search with this text and this order');
}
