import type { StoreResult } from '../cache-key.ts';
import type { Entity } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import { compareValues } from '../query/operators.ts';
import { valueIn } from '../schema-names.ts';
import { findStages } from '../query/word-search.ts';
import type { FindCountQuery, FindPosition, FindQuery, SearchedType } from '../query/word-search.ts';
import { indexParts, indexWords, partBeginning, type WordOptions } from '../query/search-words.ts';
import { askedWords, beginsWith, positionOfWords } from '../query/found-position.ts';

/** The answer that a database gives to a search, found by checking every entity: to test databases. */
export function foundAnswer(
  entities: Iterable<Entity>,
  query: FindQuery | FindCountQuery,
  searched: readonly SearchedType[],
  isAsked: (entity: Entity) => boolean = () => true,
): StoreResult {
  const { properties = [], ofPosts } = searched.find(({ type }) => type === query.type) ?? {};
  const asked = askedWords(query).map((word) => ({ ...word, count: 0 }));
  const beginnings = asked.flatMap((word) => [word.text, word.otherSpelling ?? [], partBeginning(word) ?? []].flat());
  // The other words of all entities together could fill the heap.
  const isNeeded = (word: string): boolean =>
    beginnings.some((text) => word.startsWith(text)) || asked.some(({ near }) => near.has(word));
  const all: { readonly id: EntityId; readonly words: readonly string[]; readonly parts: readonly string[] }[] = [];
  for (const entity of entities) {
    if (entity.type !== query.type) continue;
    const texts = properties.flatMap((each) => valueIn(each, entity.properties) ?? each.defaultValue ?? []);
    const indexed = indexWords(
      texts.filter((value) => typeof value === 'string'),
      { ofPosts },
    );
    const words = indexed.filter(isNeeded).sort(compareValues);
    const parts = query.hasParts === true ? indexParts(indexed, { ofPosts }).filter(isNeeded).sort(compareValues) : [];
    for (const word of asked) {
      const part = partBeginning(word);
      word.count +=
        words.filter(beginsWith(word.text)).length + (part === null ? 0 : parts.filter(beginsWith(part)).length);
    }
    if (words.length + parts.length > 0 && isAsked(entity)) all.push({ id: entity.id, words, parts });
  }
  const after = 'length' in query ? query.after : null;
  const counts = asked.map(({ count }) => count);
  // The frequencies may have been others for the page before, and the order depends on them.
  const by =
    after?.stage === 'words' || after?.stage === 'beginnings'
      ? after.by
      : (query.by ?? counts.indexOf(Math.min(...counts)));
  const compare = (left: FindPosition, right: FindPosition): number => compareFound(left, right, query);
  const positions: FindPosition[] = [];
  for (const { id, words, parts } of all) {
    const position = positionOfWords({ words, parts }, { ...query, asked, by });
    if (position !== null && (after === null || compare({ ...position, id }, after) > 0))
      positions.push({ ...position, id });
  }
  if (!('length' in query)) return { kind: 'number', value: positions.length };
  const sorted = positions.toSorted(compare);
  return { kind: 'found', places: sorted.slice(0, query.length), isPartial: false };
}

function compareFound(left: FindPosition, right: FindPosition, { ofPosts = false }: WordOptions): number {
  return (
    findStages.indexOf(left.stage) - findStages.indexOf(right.stage) ||
    left.by - right.by ||
    compareValues(left.word, right.word) ||
    (ofPosts && left.stage === 'words' ? right.id - left.id : left.id - right.id)
  );
}
