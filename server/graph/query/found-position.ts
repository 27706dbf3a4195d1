/** Where an entity is in the results of a search, by its words. */
import { nearWords } from './near-words.ts';
import { compareValues } from './operators.ts';
import { partBeginning, queryWords, type QueryWord } from './search-words.ts';
import { findStages, type FindPosition, type FindQuery } from './word-search.ts';

export interface AskedWord extends QueryWord {
  /** The words that differ from it by a typing error, if the search is for those. */
  readonly near: ReadonlySet<string>;
}

type Position = Omit<FindPosition, 'id'>;

type Search = Pick<FindQuery, 'text' | 'isNear' | 'ofPosts'>;

/** `near` may leave out the words that no entity has. */
export function askedWords(
  search: Search,
  near: (word: QueryWord) => readonly string[] = nearWords,
): readonly AskedWord[] {
  return queryWords(search.text, search).map((word) => ({
    ...word,
    near: new Set(search.isNear ? near(word) : []),
  }));
}

/** `words` and `parts` must be sorted. Null: the search does not find the entity. */
export function positionOfWords(
  { words, parts }: Readonly<Record<'words' | 'parts', readonly string[]>>,
  { asked, by, isNear, ofPosts = false }: Search & { readonly asked: readonly AskedWord[]; readonly by: number },
): Position | null {
  if (isNear) return nearPosition(words, parts, asked);
  return exactPosition(words, asked, { by, ofPosts }) ?? partPosition(words, parts, asked);
}

function exactPosition(
  words: readonly string[],
  asked: readonly QueryWord[],
  { by, ofPosts }: { readonly by: number; readonly ofPosts: boolean },
): Position | null {
  if (asked.length === 0 || !asked.every(({ text }) => words.some(beginsWith(text)))) return null;
  const { text } = asked[by] ?? { text: '' };
  if ((asked.length > 1 || ofPosts) && asked.every((each) => words.includes(each.text)))
    return { stage: 'words', by, word: text };
  return { stage: 'beginnings', by, word: words.find(beginsWith(text)) ?? '' };
}

function partOf(parts: readonly string[], each: QueryWord): string | undefined {
  const part = partBeginning(each);
  return part === null ? undefined : parts.find(beginsWith(part));
}

function partPosition(
  words: readonly string[],
  parts: readonly string[],
  asked: readonly QueryWord[],
): Position | null {
  const by = asked.findIndex(({ text }) => !words.some(beginsWith(text)));
  const word = asked[by] && partOf(parts, asked[by]);
  const isMet = asked.every((each) => words.some(beginsWith(each.text)) || partOf(parts, each) !== undefined);
  return word !== undefined && isMet ? { stage: 'parts', by, word } : null;
}

function nearPosition(
  words: readonly string[],
  parts: readonly string[],
  asked: readonly AskedWord[],
): Position | null {
  for (const [by, each] of asked.entries()) {
    const word = words.find((one) => each.near.has(one));
    const isMet = asked.every((other, position) => {
      const { text, otherSpelling } = other;
      const isExact = words.some(beginsWith(text));
      if (position === by) return !isExact && partOf(parts, other) === undefined;
      return isExact || (position > by && otherSpelling !== null && words.some(beginsWith(otherSpelling)));
    });
    if (word !== undefined && isMet) return { stage: 'near', by, word };
  }
  return null;
}

export function beginsWith(text: string): (word: string) => boolean {
  return (word) => word.startsWith(text);
}

/** The order of the results of a search. */
export function comparingPositions({ ofPosts = false }: Search) {
  return (one: FindPosition, other: FindPosition): number =>
    findStages.indexOf(one.stage) - findStages.indexOf(other.stage) ||
    one.by - other.by ||
    compareValues(one.word, other.word) ||
    (ofPosts && one.stage === 'words' ? other.id - one.id : one.id - other.id);
}
