/** Orders a search by relevance, from an inverted index. It must agree with `server/store/rank-branch.ts`. */
import { compareRanks, sampleSize, scorerOf, shareOfLonger } from '#server/graph/query/relevance.ts';
import type { RankPosition, RankQuery, Sample } from '#server/graph/query/relevance.ts';
import { queryWords, type QueryWord } from '#server/graph/query/search-words.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import { DocumentScope } from './document-scope.ts';
import type { Document } from './document-set.ts';
import { firstSorted } from '#server/graph/query/first-sorted.ts';
import type { IndexRead } from './index-read.ts';
import type { InvertedIndex } from './inverted-index.ts';
import { WordRead } from './word-read.ts';

const stepsPerMatch = 1 / 8;
const stepsPerSampled = 1 / 32;

/**
 * The documents that have one word of the query, and how often. It is a sparse set: a document's position in the index says where it is, so nothing has the
 * size of the whole index. All sets share that field, so each is filled before the next one, and writes it again before it reads it.
 */
class Matches {
  readonly documents: Document[] = [];
  readonly #frequencies: number[] = [];
  readonly #words: InvertedIndex;

  constructor(words: InvertedIndex) {
    this.#words = words;
  }

  add(document: Document, frequency: number): void {
    const position = this.#positionOf(document);
    if (position >= 0) this.#frequencies[position] = (this.#frequencies[position] ?? 0) + frequency;
    else {
      this.#words.setPosition(document, this.documents.push(document) - 1);
      this.#frequencies.push(frequency);
    }
  }

  /** -1 for a document that does not have the word. */
  frequenciesIn(documents: readonly Document[]): readonly number[] {
    this.documents.forEach((document, position) => this.#words.setPosition(document, position));
    return documents.map((each) => {
      const position = this.#positionOf(each);
      return position < 0 ? -1 : (this.#frequencies[position] ?? 0);
    });
  }

  /** -1: it is not in the set. */
  #positionOf(document: Document): number {
    const position = this.#words.positionOf(document);
    return position < this.documents.length && this.documents[position] === document ? position : -1;
  }
}

export function rankedPositions(read: IndexRead, query: RankQuery, searched: SearchedType): readonly RankPosition[] {
  const { after, length } = query;
  const index = WordRead.of(read, searched);
  if (index === undefined) return [];
  const scope = new DocumentScope(read, index, query);
  const all = queryWords(query.text, query).map((word) => matchesOf(scope, word));
  const [rarest, ...others] = all.toSorted((one, other) => one.documents.length - other.documents.length);
  const inAll = others.reduce(having, rarest?.documents ?? []);
  if (inAll.length === 0) return [];
  const sample = after?.sample ?? sampleOf(read, scope, all);
  const found = scope.candidatesAmong(inAll);
  if (!read.charge(found.length * stepsPerMatch)) return [];
  const [scoreOf, byWord] = [scorerOf(sample), all.map((each) => each.frequenciesIn(found))];
  const frequencies = all.map(() => 0);
  const ranked = found.map((document, position) => {
    for (let nth = 0; nth < all.length; nth++) frequencies[nth] = byWord[nth]?.[position] ?? 0;
    return {
      score: scoreOf(frequencies, index.words.lengthOf(document)),
      id: index.words.idOf(document),
      sample,
      document,
    };
  });
  const first = firstSorted(
    ranked,
    length,
    compareRanks,
    (each) => (after === null || compareRanks(each, after) > 0) && scope.meets(each.document),
  );
  return first.map(({ score, id }) => ({ score, id, sample }));
}

function matchesOf(scope: DocumentScope, asked: QueryWord): Matches {
  const matches = new Matches(scope.index.words);
  for (const word of scope.index.wordsBeginning(asked.text)) {
    const share = word === asked.text ? 1 : shareOfLonger(asked);
    scope.visit(word, (document, count) => matches.add(document, count * share));
  }
  return matches;
}

function having(documents: readonly Document[], matches: Matches): readonly Document[] {
  const frequencies = matches.frequenciesIn(documents);
  return documents.filter((_, position) => frequencies[position] !== -1);
}

/** It starts again if the scope finds its candidates meanwhile. */
function sampleOf(read: IndexRead, scope: DocumentScope, all: readonly Matches[]): Sample {
  scope.narrow();
  const { candidates } = scope;
  const index = scope.index.words;
  let [entities, words] = [0, 0];
  let last: Document | undefined;
  let some = candidates?.newestFirst ?? index.olderThan(undefined);
  for (let nth = 0; entities < sampleSize; nth++) {
    if (nth === some.length && nth > 0 && candidates === null) [some, nth] = [index.olderThan(some.at(-1)), 0];
    const document = some[nth];
    if (document === undefined || !read.charge(stepsPerSampled)) break;
    if (scope.meets(document)) {
      entities += 1;
      words += index.lengthOf(document);
      last = document;
    } else if (scope.candidates !== candidates) return sampleOf(read, scope, all);
  }
  const oldest = last === undefined ? Infinity : index.idOf(last);
  const isSampled = (document: Document): boolean => index.idOf(document) >= oldest && scope.meets(document);
  return { entities, words, having: all.map(({ documents }) => documents.filter(isSampled).length) };
}
