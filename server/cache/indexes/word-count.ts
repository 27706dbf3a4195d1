/**
 * Counts the results of a search in the index of words. A count needs no positions, so the rows of the words tell it, and hardly any text is
 * split again. It must agree with `positionOfWords`, and with `countBranches` in `server/store/find-branches.ts`.
 */
import type { EntityId } from '#server/graph/identifiers.ts';
import { askedWords, positionOfWords, type AskedWord } from '#server/graph/query/found-position.ts';
import { partBeginning } from '#server/graph/query/search-words.ts';
import { foundCountMax, type FindCountQuery, type SearchedType } from '#server/graph/query/word-search.ts';
import type { IndexRead } from './index-read.ts';
import { IdScope } from './search-scope.ts';
import { wordKey } from './sort-keys.ts';
import { rangeOfKey, type Range } from './sorted-rows.ts';
import { wordsOf } from './word-query.ts';
import { rangeOfBeginning, WordRows } from './word-rows.ts';

/** An entity must have a row in one of the ranges, or in none if `isLacking`. `rows`: about how many these have. */
interface Need {
  readonly ranges: readonly Range[];
  readonly rows: number;
  readonly isLacking: boolean;
}

/** `rowsPerSplit` holds for an entity with up to this many rows. Longer texts take longer to split. */
const usualRowsPerEntity = 10;

/** Counts up to `foundCountMax` + 1. */
export function countOfFound(read: IndexRead, query: FindCountQuery, searched: SearchedType): number {
  const index = WordRows.of(read, searched);
  if (index === undefined) return 0;
  const asked = askedWords(query, (word) => index.nearWords(word));
  const ways = waysToMatch(index, query, asked);
  if (ways.length === 0) return 0;
  const scope = new IdScope(read, query, { ofLists: index.ofLists, generation: 0 });
  scope.narrow(ways.reduce((sum, [rarest]) => sum + (rarest?.rows ?? 0), 0));
  const rowsPerEntity = index.size / Math.max(1, read.graph.countOfType(query.type));
  const rowsPerSplit = read.limits.rowsPerSplit * Math.max(1, rowsPerEntity / usualRowsPerEntity);
  const hasWords = (id: EntityId): boolean =>
    positionOfWords(wordsOf(read, query, searched, id), { ...query, asked, by: 0 }) !== null;
  const found = new Set<EntityId>();
  for (const needs of ways) {
    const { ids, isDecided } = idsFor(index, needs, { candidates: scope.candidates, rowsPerSplit });
    if (ways.length === 1 && 'size' in ids) scope.expect(ids.size);
    for (const id of ids) {
      if (!found.has(id) && scope.meets(id) && (isDecided || hasWords(id))) found.add(id);
      if (found.size > foundCountMax || read.reason !== null) return found.size;
    }
  }
  return found.size;
}

/** An entity is found if it meets all needs of one way. There is one way, or one for each word that may be mistyped. The rarest need is first. */
function waysToMatch(
  index: WordRows,
  { isNear, hasParts }: FindCountQuery,
  asked: readonly AskedWord[],
): readonly (readonly Need[])[] {
  const need = (ranges: readonly Range[], { isLacking = false } = {}): Need => ({
    ranges,
    rows: ranges.reduce((sum, range) => sum + index.estimate(range), 0),
    isLacking,
  });
  const beginnings = (...texts: readonly (string | null)[]) =>
    texts.filter((text) => text !== null).map(rangeOfBeginning);
  const exact = (word: AskedWord) => beginnings(word.text, hasParts === true ? partBeginning(word) : null);
  const rarestFirst = (needs: readonly Need[]) => needs.toSorted((one, other) => one.rows - other.rows);
  if (!isNear) return asked.length === 0 ? [] : [rarestFirst(asked.map((word) => need(exact(word))))];
  return asked.flatMap((mistyped, by) => {
    if (mistyped.near.size === 0) return [];
    const needs = asked.map(({ near, text, otherSpelling }, nth) =>
      need(nth === by ? [...near].map(wordKey).map(rangeOfKey) : beginnings(text, nth > by ? otherSpelling : null)),
    );
    return [[...rarestFirst(needs), need(exact(mistyped), { isLacking: true })]];
  });
}

/** The entities that may meet the needs. If few are left for a frequent word, its rows are not read, and their texts must decide. */
function idsFor(
  index: WordRows,
  needs: readonly Need[],
  { candidates, rowsPerSplit }: { readonly candidates: ReadonlySet<EntityId> | null; readonly rowsPerSplit: number },
): { readonly ids: ReadonlySet<EntityId> | Generator<EntityId>; readonly isDecided: boolean } {
  const [only] = needs.length === 1 && candidates === null ? needs : [];
  // The count of one frequent word ends before its rows do.
  if (only !== undefined) return { ids: index.idsWithin(only.ranges), isDecided: true };
  let ids = candidates;
  for (const { ranges, rows, isLacking } of needs) {
    if (ids !== null && ids.size * rowsPerSplit <= rows) return { ids, isDecided: false };
    const [before, having] = [ids, new Set<EntityId>()];
    for (const range of ranges)
      index.visitRange(range, (id) => {
        if (before?.has(id) !== false) having.add(id);
      });
    ids = isLacking && before !== null ? before.difference(having) : having;
  }
  return { ids: ids ?? new Set(), isDecided: true };
}
