/** Finds the entities that meet a `WordsCondition`, in the index that other searches of their type use. */
import { isLongProperty } from '#server/graph/declarations.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { soughtBeginnings } from '#server/graph/query/has-words.ts';
import type { WordsCondition } from '#server/graph/query/indexed-query.ts';
import { searchedType, type SearchedType } from '#server/graph/query/word-search.ts';
import { reasons, type IndexRead } from './index-read.ts';
import { documentsShape, wordsShape } from './index-shapes.ts';
import { idOf } from './ordered-index.ts';
import { rangeOfPrefix, wordKey } from './sort-keys.ts';

/** Reading so many rows or postings is one step. */
const perStep = { rows: 8, postings: 32 };

interface WordIndex {
  /** How many rows it has for the words with this beginning. 0: it cannot tell. */
  readonly count: (beginning: string) => number;
  /** Visits the entities with such a word, some of them several times. */
  readonly visit: (beginning: string, visit: (id: EntityId) => void) => void;
}

/** Both results mean nothing unless `read` is answered afterwards. `rows`: how many rows `ids` reads. */
export function wordMatches(read: IndexRead, condition: WordsCondition) {
  const searched = searchedType(read.graph.declarations, condition.type) ?? read.giveUp(reasons.undeclared);
  const index = searched && (searched.properties.some(isLongProperty) ? ofDocuments : ofWords)(read, searched);
  const sought = soughtBeginnings(condition);
  const ids = (): readonly EntityId[] => {
    let found: ReadonlySet<EntityId> | undefined;
    for (const beginnings of sought) {
      const [before, next] = [found, new Set<EntityId>()];
      for (const each of beginnings) index?.visit(each, (id) => void (before?.has(id) === false || next.add(id)));
      found = next;
    }
    return [...(found ?? [])];
  };
  return { rows: () => sought.flat().reduce((sum, each) => sum + (index?.count(each) ?? 0), 0), ids };
}

function ofWords(read: IndexRead, searched: SearchedType): WordIndex | undefined {
  const index = read.indexOfType(wordsShape(searched));
  if (index === undefined) return undefined;
  const count = (beginning: string): number => index.count(rangeOfPrefix(wordKey(beginning)), () => undefined);
  return {
    count,
    visit: (beginning, visit) => {
      if (!read.charge(count(beginning) / perStep.rows)) return;
      for (const row of index.within(rangeOfPrefix(wordKey(beginning)), read.note)) visit(idOf(row));
    },
  };
}

function ofDocuments(read: IndexRead, searched: SearchedType): WordIndex | undefined {
  const index = read.indexOfType(documentsShape(searched));
  const words = index?.words;
  if (!index || !words) return undefined;
  read.note(index.dependencyOnWords);
  return {
    count: () => 0,
    visit: (beginning, visit) => {
      for (const word of words.wordsBeginning(beginning)) {
        const postings = words.visit(word, read.stepsLeft * perStep.postings, ({ id }) => visit(id));
        if (!read.charge(1 / 4 + postings / perStep.postings)) return;
      }
    },
  };
}
