/** Finds the entities that meet a `WordsCondition`, in the index that other searches of their type use. */
import { isLongProperty } from '#server/graph/declarations.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { soughtBeginnings } from '#server/graph/query/has-words.ts';
import type { WordsCondition } from '#server/graph/query/indexed-query.ts';
import { searchedType } from '#server/graph/query/word-search.ts';
import { reasons, type IndexRead } from './index-read.ts';
import { WordRead } from './word-read.ts';
import { rangeOfBeginning, WordRows } from './word-rows.ts';

/** Both results mean nothing unless `read` is answered afterwards. `rows`: how many rows `ids` reads, or 0 for an inverted index, which cannot tell. */
export function wordMatches(read: IndexRead, condition: WordsCondition) {
  const searched = searchedType(read.graph.declarations, condition.type) ?? read.giveUp(reasons.undeclared);
  const index = searched && (searched.properties.some(isLongProperty) ? WordRead : WordRows).of(read, searched);
  const sought = soughtBeginnings(condition);
  const ids = (): readonly EntityId[] => (index === undefined ? [] : [...idsWithAll(index, sought)]);
  const rowsOf = (beginning: string) => (index instanceof WordRows ? index.estimate(rangeOfBeginning(beginning)) : 0);
  return { rows: () => sought.flat().reduce((sum, each) => sum + rowsOf(each), 0), ids };
}

/** The entities that have a word with one of the beginnings of each group. Only those of the first group are gathered. */
export function idsWithAll(index: WordRead | WordRows, sought: readonly (readonly string[])[]): ReadonlySet<EntityId> {
  let found: ReadonlySet<EntityId> | undefined;
  for (const beginnings of sought) {
    const [before, next] = [found, new Set<EntityId>()];
    for (const each of beginnings)
      index.visitIds(each, (id) => {
        if (before?.has(id) !== false) next.add(id);
      });
    found = next;
  }
  return found ?? new Set();
}
