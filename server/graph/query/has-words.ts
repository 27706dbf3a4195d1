import type { Entity } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import { textIn } from '../long-texts.ts';
import { longTextsOf, wordsInEntity } from './counted-texts.ts';
import type { WordsCondition } from './indexed-query.ts';
import { partBeginning, queryWords } from './search-words.ts';
import { searchedTexts, searchedWords, wordsAndParts, type SearchedType } from './word-search.ts';
import { stepsForTexts, type Meter } from './steps.ts';

/** For each word of the text, how the words of the index begin that match it. */
export function soughtBeginnings(condition: WordsCondition): readonly (readonly string[])[] {
  return queryWords(condition.text, condition).map((word) => {
    const part = condition.ofPosts === true ? null : partBeginning(word);
    return part === null ? [word.text] : [word.text, part];
  });
}

/** Decides a `WordsCondition` without an index, by splitting the texts of an entity. Undefined: `graph` does not have a long text yet, or refuses the work. */
export function hasWords(
  searched: SearchedType,
  sought: ReturnType<typeof soughtBeginnings>,
  entity: Entity,
  graph: Meter & { entity(id: EntityId): Entity | null | undefined },
): boolean | undefined {
  const stored = longTextsOf(searched, entity).map(({ id }) => graph.entity(id));
  if (stored.includes(undefined)) return undefined;
  const [own, long] = [searchedTexts(searched, entity), stored.map(textIn)];
  if (!graph.charge(stepsForTexts([...own, ...long]))) return undefined;
  const words =
    searched.isRanked === true
      ? [...wordsInEntity(searched, entity).counts.keys(), ...searchedWords(searched, long)]
      : wordsAndParts(searched, own);
  const isFound = (beginning: string): boolean => words.some((word) => word.startsWith(beginning));
  return sought.length > 0 && sought.every((beginnings) => beginnings.some(isFound));
}
