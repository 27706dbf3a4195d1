import { isLongProperty, type Declarations, type PropertyDeclaration } from '../declarations.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import type { Conditions } from './indexed-query.ts';
import { GraphError } from '../errors.ts';
import { decodeIndexCursor, encodeIndexCursor } from '../opaque-text.ts';
import type { Entity, JsonValue } from '../entity.ts';
import { oncePer } from '../once-per.ts';
import { valueIn } from '../schema-names.ts';
import { indexParts, indexWords } from './search-words.ts';
import { WordCounts } from './word-counts.ts';

/** An entity type whose entities are found by the words of some properties (`@search`). */
export interface SearchedType {
  readonly type: EntityType;
  readonly properties: readonly PropertyDeclaration[];
  /** People post these entities. Then `#boat` and `@ada` are words of their own, and the newest entity with a word comes first. */
  readonly ofPosts?: boolean;
  /** A property is long or has a weight. Then its words are counted, and a search can be ordered by relevance. */
  readonly isRanked?: boolean;
}

export function searchedTypes({ entities }: Pick<Declarations, 'entities'>): readonly SearchedType[] {
  return [...entities.values()].flatMap(({ type, properties }) => {
    const searched = [...properties.values()].filter(({ isSearched }) => isSearched === true);
    const ofPosts = hasPosts({ entities }, type);
    const isRanked = searched.some((each) => each.searchWeight !== undefined || isLongProperty(each));
    return searched.length === 0
      ? []
      : [{ type, properties: searched, ...(ofPosts && { ofPosts }), ...(isRanked && { isRanked }) }];
  });
}

const searchedByType = oncePer(
  (declarations: Pick<Declarations, 'entities'>) =>
    new Map(searchedTypes(declarations).map((each) => [each.type, each])),
);

export function searchedType(declarations: Pick<Declarations, 'entities'>, type: EntityType): SearchedType | undefined {
  return searchedByType(declarations).get(type);
}

/** See `SearchedType`. */
function hasPosts({ entities }: Pick<Declarations, 'entities'>, type: EntityType): boolean {
  return (
    entities
      .get(type)
      ?.properties.values()
      .some(({ isPost }) => isPost === true) ?? false
  );
}

/** The texts by whose words an entity is found, without those that are stored apart from it. */
export function searchedTexts(searched: SearchedType, entity: Pick<Entity, 'properties'>): readonly string[] {
  const texts: string[] = [];
  for (const property of searched.properties) texts.push(...textsIn(searchedValue(property, entity)));
  return texts;
}

export function searchedValue(property: PropertyDeclaration, { properties }: Pick<Entity, 'properties'>): JsonValue {
  return valueIn(property, properties) ?? property.defaultValue ?? null;
}

export function textsIn(value: JsonValue | undefined): readonly string[] {
  const values: readonly unknown[] = Array.isArray(value) ? value : [value];
  return values.filter((each) => typeof each === 'string');
}

/** The words by which these texts are found. */
export function searchedWords(searched: SearchedType, texts: readonly string[]): readonly string[] {
  if (searched.isRanked !== true) return indexWords(texts, searched);
  const words = new WordCounts(searched);
  for (const text of texts) words.add(text);
  return [...words.counts.keys()];
}

/** What an index holds of these texts: their words, and then the parts of those. */
export function wordsAndParts(searched: SearchedType, texts: readonly string[]): readonly string[] {
  const words = searchedWords(searched, texts);
  return [...words, ...indexParts(words, searched)];
}

/** The groups of results of a search, in the order in which they are listed. */
export const findStages = ['words', 'beginnings', 'parts', 'near'] as const;
/**
 * `words`: entities that have all words of the query. `beginnings`: others, where every word of the query is the beginning of some word.
 * `parts`: those where some words are only within longer ones. `near`: those that have one of the words with a typing error.
 */
export type FindStage = (typeof findStages)[number];

/** A position in the results of a search. It stays valid while the results change. */
export interface FindPosition {
  readonly stage: FindStage;
  /** The word of the query by which the index was read, as its position among `queryWords`. */
  readonly by: number;
  /** The word in the index. */
  readonly word: string;
  readonly id: EntityId;
}

interface Find {
  readonly type: EntityType;
  readonly text: string;
  /** Whether this is the stage `near`, or the stages `words` and `beginnings`. */
  readonly isNear: boolean;
  /** The stage `parts`, too. Posts have no parts. */
  readonly hasParts?: boolean;
  /** Whether the type is one of posts: see `SearchedType`. */
  readonly ofPosts?: boolean;
  /** Conditions on the entities. */
  readonly where?: Conditions;
  /** The word by which the index is read, as in `FindPosition`. Absent: the rarest one. */
  readonly by?: number;
}

/** The entities of a type that have the words of a text. */
export interface FindQuery extends Find {
  readonly kind: 'find';
  /** Exclusive. */
  readonly after: FindPosition | null;
  readonly length: number;
  /** While the index is built, the result has what it holds so far, and is partial. */
  readonly takesPartial?: boolean;
}

/** The number of entities that such a query finds, counted up to `foundCountMax` + 1. */
export interface FindCountQuery extends Find {
  readonly kind: 'count-found';
}

export const foundCountMax = 10_000;
/** The most entities with the rarest word that the database checks for the other words. Words are counted only so far. */
export const wordCandidatesMax = 50_000;

/** In cursors. The numbers never change. */
const stageNumbers: Readonly<Record<FindStage, number>> = { words: 0, beginnings: 1, near: 2, parts: 3 };

/** Clients see it as the position in a list that is sorted by a text. */
export function encodeFindCursor({ stage, by, word, id }: FindPosition): string {
  return encodeIndexCursor({ value: `${stageNumbers[stage]}${by.toString(16)}${word}`, id });
}

/** BAD_INPUT for the cursor of another kind of list. */
export function decodeFindCursor(text: string): FindPosition {
  const { value, id, order } = decodeIndexCursor(text);
  const [, stageNumber = '', by = '', word = ''] = /^([0-3])([0-9a-f])(.+)$/su.exec(String(value)) ?? [];
  const stage = findStages.find((each) => String(stageNumbers[each]) === stageNumber);
  if (word === '' || stage === undefined || order !== undefined)
    throw new GraphError('BAD_INPUT', 'after is not a cursor of a search with this order');
  return { stage, by: Number.parseInt(by, 16), word, id };
}
