/** Orders a search by relevance, from an index of counted words. It must agree with `server/store/rank-branch.ts`. */
import type { EntityId } from '#server/graph/identifiers.ts';
import { compareRanks, sampleSize, scoreOf, shareOfLonger } from '#server/graph/query/relevance.ts';
import type { RankPosition, RankQuery, Sample } from '#server/graph/query/relevance.ts';
import { queryWords, type QueryWord } from '#server/graph/query/search-words.ts';
import { lengthWord, WordCounts } from '#server/graph/query/word-counts.ts';
import { searchedValue, textsIn, type SearchedType } from '#server/graph/query/word-search.ts';
import type { IndexRead } from './index-read.ts';
import type { IndexShape } from './index-shapes.ts';
import { idOf, type OrderedIndex } from './ordered-index.ts';
import { rangeOfPrefix, wordKey } from './sort-keys.ts';

/** The entities that have one word of the query. */
type Matches = ReadonlyMap<EntityId, { readonly frequency: number; readonly length: number }>;

const stepsPerRow = 1 / 2;
const idDigits = 16;
const lengthKey = wordKey(lengthWord);

/** A key has a word, its count, and the length of the entity. That of `lengthWord` has the id as its count, so these rows are sorted by age. */
function countsShape(searched: SearchedType): IndexShape {
  const { type, properties } = searched;
  return {
    name: `${type} counted words`,
    type,
    groupedBy: 0,
    sign: 1,
    needsEdge: false,
    valuesOf: (entity) => [entity.id, ...properties.map((property) => searchedValue(property, entity))],
    keysOf: ([id, ...values]) => {
      const words = new WordCounts(searched);
      for (const [nth, { searchWeight }] of properties.entries())
        for (const text of textsIn(values[nth])) words.add(text, searchWeight);
      const rows = [...words.counts, [lengthWord, JSON.stringify(id).padStart(idDigits, '0')]];
      return rows.map(([word, count]) => Buffer.from(`${word} ${count} ${words.length}`).toString('latin1'));
    },
  };
}

export function rankedPositions(read: IndexRead, query: RankQuery, searched: SearchedType): readonly RankPosition[] {
  const { after, where = [] } = query;
  const index = read.indexOfType(countsShape(searched));
  if (index === undefined) return [];
  const matches = queryWords(query.text, query).map((word) => matchesOf(read, index, word));
  const found = [...(matches[0] ?? [])].filter(([id]) => matches.every((each) => each.has(id)));
  if (found.length === 0 || !read.charge(found.length * stepsPerRow)) return [];
  const sample = after?.sample ?? sampleOf(read, index, query, matches);
  const ranked = found.map(([id, { length }]) => {
    const frequencies = matches.map((each) => each.get(id)?.frequency ?? 0);
    return { score: scoreOf(sample, frequencies, length), id, sample };
  });
  const isListed = (position: RankPosition): boolean =>
    (after === null || compareRanks(position, after) > 0) && read.meets(position.id, where) !== false;
  return ranked.sort(compareRanks).values().filter(isListed).take(query.length).toArray();
}

function matchesOf(read: IndexRead, index: OrderedIndex, asked: QueryWord): Matches {
  const [matches, exact] = [new Map<EntityId, { frequency: number; length: number }>(), wordKey(asked.text)];
  for (const row of index.within(rangeOfPrefix(exact), read.note)) {
    const [word, count, length] = row.key.split(' ');
    if (word === lengthKey || !read.charge(stepsPerRow)) break;
    const before = matches.get(idOf(row))?.frequency ?? 0;
    const frequency = before + Number(count) * (word === exact ? 1 : shareOfLonger(asked));
    matches.set(idOf(row), { frequency, length: Number(length) });
  }
  return matches;
}

function sampleOf(read: IndexRead, index: OrderedIndex, query: RankQuery, matches: readonly Matches[]): Sample {
  const ids: EntityId[] = [];
  let words = 0;
  for (const row of index.within(rangeOfPrefix(lengthKey), read.note, -1)) {
    if (ids.length === sampleSize || !read.charge(stepsPerRow)) break;
    if (read.meets(idOf(row), query.where ?? []) === false) continue;
    ids.push(idOf(row));
    words += Number(row.key.slice(row.key.lastIndexOf(' ')));
  }
  return { entities: ids.length, words, having: matches.map((each) => ids.filter((id) => each.has(id)).length) };
}
