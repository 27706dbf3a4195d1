/** Answers an unranked search of a type with long texts, from its inverted index. It must agree with `server/store/find-branches.ts`. */
import { askedWords, comparingPositions, positionOfWords, type AskedWord } from '#server/graph/query/found-position.ts';
import { compareValues } from '#server/graph/query/operators.ts';
import { partBeginning, partSign } from '#server/graph/query/search-words.ts';
import { wordCandidatesMax } from '#server/graph/query/word-search.ts';
import type { FindPosition, FindQuery, SearchedType } from '#server/graph/query/word-search.ts';
import { DocumentScope } from './document-scope.ts';
import type { Document } from './document-set.ts';
import { firstSorted } from '#server/graph/query/first-sorted.ts';
import type { IndexRead } from './index-read.ts';
import { WordRead } from './word-read.ts';

/** The first of a document's words that match in one way, such as by a beginning. Its position depends on no later ones. */
interface Matches {
  readonly firstWords: ReadonlyMap<Document, string>;
  /** The number of rows that the database has for these words. */
  readonly rows: number;
}

const stepsPerMatch = 1;

export function foundInLongTexts(read: IndexRead, query: FindQuery, searched: SearchedType): readonly FindPosition[] {
  const { after, isNear, length } = query;
  const index = WordRead.of(read, searched);
  if (index === undefined) return [];
  const asked = askedWords(query, (word) => index.nearWords(word));
  const ways = asked.map((word) => waysToMatch(index, query, word));
  // The later stages often have no words at all.
  const needed = isNear ? 'near' : after?.stage === 'parts' ? 'parts' : null;
  if (needed !== null && ways.every((each) => each[needed].length === 0)) return [];
  const scope = new DocumentScope(read, index, query);
  const matches = ways.map((each) => Object.values(each).map((words) => matchesOf(scope, words)));
  const counts = matches.map((all) => all.reduce((sum, { rows }) => sum + Math.min(rows, wordCandidatesMax + 1), 0));
  const rarest = counts.indexOf(Math.min(...counts));
  const by = after?.stage === 'words' || after?.stage === 'beginnings' ? after.by : (query.by ?? rarest);
  const inAll = [...new Set(matches[rarest]?.flatMap(({ firstWords }) => [...firstWords.keys()]))].filter((document) =>
    matches.every((all) => all.some(({ firstWords }) => firstWords.has(document))),
  );
  const candidates = scope.candidatesAmong(inAll);
  if (by >= asked.length || !read.charge(candidates.length * stepsPerMatch)) return [];
  const [search, all, compare] = [{ ...query, asked, by }, matches.flat(), comparingPositions(query)];
  const found = candidates.flatMap((document) => {
    const place = positionOfWords(wordsOf(document, all), search);
    const position = place && { stage: place.stage, by: place.by, word: place.word, id: index.words.idOf(document) };
    return position !== null && (after === null || compare(position, after) > 0) ? { position, document } : [];
  });
  const first = firstSorted(
    found,
    length,
    (one, other) => compare(one.position, other.position),
    ({ document }) => scope.meets(document),
  );
  return first.map(({ position }) => position);
}

/** The words of the index that may stand for one word of the query. */
function waysToMatch(index: WordRead, { hasParts, isNear }: FindQuery, asked: AskedWord) {
  const beginning = (prefix: string | null) => (prefix === null ? [] : index.wordsBeginning(prefix));
  return {
    beginnings: beginning(asked.text),
    parts: beginning(hasParts === true ? partBeginning(asked) : null),
    otherSpellings: beginning(isNear ? asked.otherSpelling : null),
    near: [...asked.near],
  };
}

function matchesOf(scope: DocumentScope, words: readonly string[]): Matches {
  const firstWords = new Map<Document, string>();
  let rows = 0;
  for (const word of words.toSorted(compareValues))
    rows += scope.visit(word, (document) => {
      if (!firstWords.has(document)) firstWords.set(document, word);
    });
  return { firstWords, rows };
}

function wordsOf(document: Document, all: readonly Matches[]) {
  const [words, parts]: [string[], string[]] = [[], []];
  for (const { firstWords } of all) {
    const word = firstWords.get(document);
    if (word !== undefined) (word.startsWith(partSign) ? parts : words).push(word);
  }
  return { words: words.sort(compareValues), parts: parts.sort(compareValues) };
}
