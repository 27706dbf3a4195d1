/** The texts of an entity whose words are counted. The database and the index in memory divide them alike. */
import { isLongProperty } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import { isTextReference, type TextReference } from '../long-texts.ts';
import { indexParts } from './search-words.ts';
import { WordCounts } from './word-counts.ts';
import { searchedValue, textsIn, type SearchedType } from './word-search.ts';

export type WeightedText = TextReference & { readonly weight: number | undefined };

/** The searched texts that are stored apart from the entity. */
export function longTextsOf({ properties }: SearchedType, entity: Pick<Entity, 'properties'>): readonly WeightedText[] {
  return properties.filter(isLongProperty).flatMap((property) => {
    const value = searchedValue(property, entity);
    return isTextReference(value) ? { ...value, weight: property.searchWeight } : [];
  });
}

/** The words of the texts that are stored in the entity itself. Parts of words have the count 0. */
export function wordsInEntity(searched: SearchedType, entity: Pick<Entity, 'properties'>): WordCounts {
  const words = new WordCounts(searched);
  const add = (properties: SearchedType['properties']): void => {
    for (const property of properties)
      for (const text of textsIn(searchedValue(property, entity))) words.add(text, property.searchWeight);
  };
  add(searched.properties.filter((property) => !isLongProperty(property)));
  // Long properties have no parts of words, which would multiply their rows.
  for (const part of indexParts([...words.counts.keys()], searched)) words.counts.set(part, 0);
  add(searched.properties.filter(isLongProperty));
  return words;
}
