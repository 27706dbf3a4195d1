/** Answers a search from the index of words. It must agree with `server/store/find-branches.ts`. */
import type { EntityId } from '#server/graph/identifiers.ts';
import { askedWords, comparingPositions, positionOfWords, type AskedWord } from '#server/graph/query/found-position.ts';
import { compareValues } from '#server/graph/query/operators.ts';
import { indexParts, partBeginning } from '#server/graph/query/search-words.ts';
import { searchedTexts, searchedWords, wordCandidatesMax } from '#server/graph/query/word-search.ts';
import type { FindPosition, FindQuery, FindStage, SearchedType } from '#server/graph/query/word-search.ts';
import { firstSorted } from '#server/graph/query/first-sorted.ts';
import type { IndexRead } from './index-read.ts';
import { idOf } from './ordered-index.ts';
import { IdScope } from './search-scope.ts';
import { wordKey } from './sort-keys.ts';
import { narrowed, rangeOfKey, type Range } from './sorted-rows.ts';
import { idsWithAll } from './word-matches.ts';
import { rangeOfBeginning, rowsPerStep, WordRows } from './word-rows.ts';
import { stepsForTexts } from '#server/graph/query/steps.ts';

/** The ranges of the index that have all entities of one stage, by one word of the query. */
interface Source {
  readonly stage: FindStage;
  readonly by: number;
  readonly ranges: readonly Range[];
}

export function foundPositions(read: IndexRead, query: FindQuery, searched: SearchedType): readonly FindPosition[] {
  const { after, length, ofPosts = false } = query;
  const index = WordRows.of(read, searched);
  if (index === undefined || length === 0) return [];
  const asked = askedWords(query, (word) => index.nearWords(word));
  const by =
    after?.stage === 'words' || after?.stage === 'beginnings' ? after.by : (query.by ?? rarest(index, query, asked));
  const sources = sourcesOf(query, asked, by);
  const ranges = sources.flatMap((source) => source.ranges);
  if (ranges.length === 0) return [];
  const scope = new IdScope(read, query, { ofLists: index.ofLists, generation: 0 });
  const rowCount = ranges.reduce((sum, range) => sum + index.estimate(range), 0);
  scope.narrow(rowCount);
  const positionOf = (id: EntityId): FindPosition | null => {
    const position = positionOfWords(wordsOf(read, query, searched, id), { ...query, asked, by });
    return position && { ...position, id };
  };
  if (scope.candidates !== null && scope.candidates.size * read.limits.rowsPerSplit <= rowCount) {
    const compare = comparingPositions(query);
    const all = [...scope.candidates].flatMap((id) => positionOf(id) ?? []);
    return firstSorted(all, length, compare, (each) => (!after || compare(each, after) > 0) && scope.meets(each.id));
  }
  const withAll = withAllWords(read, index, query, {
    asked,
    rowCount: Math.min(rowCount, scope.candidates?.size ?? rowCount),
  });
  if (withAll?.size === 0) return [];
  scope.expect(withAll?.size ?? rowCount);
  const isWanted = (id: EntityId): boolean => withAll?.has(id) !== false && scope.meets(id);
  const first = after === null ? 0 : sources.findIndex((each) => each.stage === after.stage && each.by === after.by);
  const [only] = asked.length === 1 && !query.isNear ? asked : [];
  const onlyKey = only && wordKey(only.text);
  /** An entity may have several rows in the ranges. It is listed at the one that is its position. */
  const positionAt = (source: Source, key: string, id: EntityId): FindPosition | null => {
    if (only !== undefined && key === onlyKey) return { stage: source.stage, by, word: only.text, id };
    const position = positionOf(id);
    const isHere = position?.stage === source.stage && position.by === source.by && wordKey(position.word) === key;
    return isHere ? position : null;
  };
  const found: FindPosition[] = [];
  for (const [nth, source] of sources.slice(first < 0 ? sources.length : first).entries()) {
    const step = ofPosts && source.stage === 'words' ? -1 : 1;
    const start = nth === 0 && after !== null ? { key: wordKey(after.word), id: after.id } : null;
    for (const range of source.ranges) {
      const rest = start === null ? range : narrowed(range, step > 0 ? { from: start } : { to: start });
      for (const row of index.within(rest, step, isWanted)) {
        const position = positionAt(source, row.key, idOf(row));
        if (position && found.push(position) === length) return found;
      }
    }
  }
  return found;
}

/**
 * The entities that have all words of the query. Null if reading their rows is more work than it saves. Without them, the
 * search checks and splits up to `rowCount` entities, until it has a page with the other words.
 */
function withAllWords(
  read: IndexRead,
  index: WordRows,
  { type, length, isNear, hasParts }: FindQuery,
  { asked, rowCount }: { readonly asked: readonly AskedWord[]; readonly rowCount: number },
): ReadonlySet<EntityId> | null {
  if (asked.length < 2 || isNear) return null;
  const words = asked.map((word) => {
    const part = hasParts === true ? partBeginning(word) : null;
    const beginnings = part === null ? [word.text] : [word.text, part];
    return { beginnings, rows: beginnings.reduce((sum, each) => sum + index.estimate(rangeOfBeginning(each)), 0) };
  });
  words.sort((one, other) => one.rows - other.rows);
  const count = Math.max(1, read.graph.countOfType(type));
  const share = words.slice(1).reduce((left, { rows }) => left * Math.min(1, rows / count), 1);
  const saved = Math.min(rowCount, length / share) * (1 - share) * read.limits.rowsPerSplit;
  // Most steps are kept for the conditions.
  const rowsMax = Math.min(saved, (read.stepsLeft / 4) * rowsPerStep);
  if (words.reduce((sum, { rows }) => sum + rows, 0) > rowsMax) return null;
  return idsWithAll(
    index,
    words.map(({ beginnings }) => beginnings),
  );
}

/** The position of the word with the fewest rows. */
function rarest(index: WordRows, query: FindQuery, asked: readonly AskedWord[]): number {
  if (asked.length < 2 || query.isNear) return 0;
  const count = (text: string | null): number =>
    text === null ? 0 : Math.min(index.count(text), wordCandidatesMax + 1);
  const counts = asked.map((word) => count(word.text) + (query.hasParts === true ? count(partBeginning(word)) : 0));
  return counts.indexOf(Math.min(...counts));
}

function sourcesOf(
  { isNear, hasParts, ofPosts }: FindQuery,
  asked: readonly AskedWord[],
  by: number,
): readonly Source[] {
  const word = asked[by];
  if (word === undefined) return [];
  if (isNear)
    return asked.map(({ near }, nth) => ({
      stage: 'near',
      by: nth,
      ranges: [...near].map(wordKey).sort().map(rangeOfKey),
    }));
  const [exact, beginning] = [rangeOfKey(wordKey(word.text)), rangeOfBeginning(word.text)];
  const hasWords = asked.length > 1 || ofPosts === true;
  // With one word, its own rows are all in the first stage.
  const longer = hasWords && asked.length === 1 ? narrowed(beginning, { from: exact.to }) : beginning;
  const parts = asked.flatMap((each, nth): readonly Source[] => {
    const part = hasParts === true ? partBeginning(each) : null;
    return part === null ? [] : [{ stage: 'parts', by: nth, ranges: [rangeOfBeginning(part)] }];
  });
  return [
    { stage: 'words', by, ranges: hasWords ? [exact] : [] },
    { stage: 'beginnings', by, ranges: [longer] },
    ...parts,
  ];
}

/** Splits the texts of an entity. */
export function wordsOf(
  read: IndexRead,
  { hasParts }: Pick<FindQuery, 'hasParts'>,
  searched: SearchedType,
  id: EntityId,
) {
  const entity = read.entity(id);
  const texts = entity?.type === searched.type ? searchedTexts(searched, entity) : [];
  read.charge(stepsForTexts(texts));
  const words = searchedWords(searched, texts);
  const parts = hasParts === true ? indexParts(words, searched) : [];
  return { words: words.toSorted(compareValues), parts: parts.toSorted(compareValues) };
}
