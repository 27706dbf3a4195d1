/** Orders a search by relevance, from an inverted index. It must agree with `server/store/rank-branch.ts`. */
import { compareRanks, sampleSize, scorerOf, shareOfLonger } from '#server/graph/query/relevance.ts';
import type { RankPosition, RankQuery, Sample } from '#server/graph/query/relevance.ts';
import { queryWords, type QueryWord } from '#server/graph/query/search-words.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import { firstSorted } from './first-sorted.ts';
import type { IndexRead } from './index-read.ts';
import type { Document } from './inverted-index.ts';
import { WordRead, type Narrowed } from './word-read.ts';

/** The documents that have one word of the query, and how often. */
interface Matches {
  readonly documents: readonly Document[];
  /** By slot. -1: the document does not have the word. */
  readonly frequencies: Float64Array;
}

const stepsPerMatch = 1 / 8;
const stepsPerSampled = 1 / 32;

export function rankedPositions(read: IndexRead, query: RankQuery, searched: SearchedType): readonly RankPosition[] {
  const { after, length } = query;
  const index = WordRead.of(read, searched);
  if (index === undefined) return [];
  const narrowed = index.narrowedBy(query.where);
  const all = queryWords(query.text, query).map((word) => matchesOf(index, word, narrowed));
  const [rarest, ...others] = all.toSorted((one, other) => one.documents.length - other.documents.length);
  const found = others.reduce(having, rarest?.documents ?? []);
  if (found.length === 0 || !read.charge(found.length * stepsPerMatch)) return [];
  const sample = after?.sample ?? sampleOf(read, narrowed, all);
  const scoreOf = scorerOf(sample);
  const frequencies = all.map(() => 0);
  const ranked = found.map((document) => {
    for (let nth = 0; nth < all.length; nth++) frequencies[nth] = all[nth]?.frequencies[document.slot] ?? 0;
    return { score: scoreOf(frequencies, document.length), id: document.id, sample, document };
  });
  const first = firstSorted(
    ranked,
    length,
    compareRanks,
    (each) => (after === null || compareRanks(each, after) > 0) && narrowed.meets(each.document),
  );
  return first.map(({ score, id }) => ({ score, id, sample }));
}

function matchesOf(index: WordRead, asked: QueryWord, { isCandidate }: Narrowed): Matches {
  const documents: Document[] = [];
  const frequencies = new Float64Array(index.words.slots).fill(-1);
  index.words.wordsBeginning(asked.text).every((word) => {
    const share = word === asked.text ? 1 : shareOfLonger(asked);
    return index.visit(word, (document, count) => {
      if (!isCandidate(document)) return;
      const before = frequencies[document.slot] ?? -1;
      if (before < 0) documents.push(document);
      frequencies[document.slot] = Math.max(0, before) + count * share;
    });
  });
  return { documents, frequencies };
}

function having(documents: readonly Document[], { frequencies }: Matches): readonly Document[] {
  return documents.filter(({ slot }) => frequencies[slot] !== -1);
}

function sampleOf(read: IndexRead, { newestFirst, meets }: Narrowed, all: readonly Matches[]): Sample {
  const documents: Document[] = [];
  for (const document of newestFirst())
    if (!read.charge(stepsPerSampled) || (meets(document) && documents.push(document) === sampleSize)) break;
  return {
    entities: documents.length,
    words: documents.reduce((sum, { length }) => sum + length, 0),
    having: all.map((each) => having(documents, each).length),
  };
}
