import type { EntityId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import type { Vocabulary } from '#server/graph/query/near-words.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import type { IndexRead } from './index-read.ts';
import { wordsShape } from './index-shapes.ts';
import { keptLists, type KeptValues } from './kept-values.ts';
import { idOf, type OrderedIndex } from './ordered-index.ts';
import type { Members } from './search-scope.ts';
import { rangeOfPrefix, wordKey, wordOfKey } from './sort-keys.ts';
import type { Range, Row } from './sorted-rows.ts';

/** Reading so many rows is one step. */
const rowsPerStep = 8;

type Ids = ReadonlySet<EntityId>;

const bytesPerId = 40;
const listsOf = oncePer((_: OrderedIndex) => keptLists<Ids>(({ size }) => size * bytesPerId));

/** What one search reads of an index that has a row for each word of each entity. It charges the steps. */
export class WordRows implements Vocabulary, Members<EntityId, Ids> {
  readonly type: string;
  readonly ofLists: KeptValues<Ids>;
  readonly generation = 0;
  readonly #read: IndexRead;
  readonly #index: OrderedIndex;

  /** Undefined: `read` says why the index cannot be used. */
  static of(read: IndexRead, searched: SearchedType): WordRows | undefined {
    const index = read.indexOfType(wordsShape(searched));
    return index && new WordRows(read, index);
  }

  private constructor(read: IndexRead, index: OrderedIndex) {
    this.type = index.definition.shape.type;
    this.ofLists = listsOf(index);
    this.#read = read;
    this.#index = index;
  }

  /** The answer does not depend on it, so it may only choose the way. */
  estimate(range: Range): number {
    return this.#index.count(range, () => undefined);
  }

  count(beginning: string): number {
    return this.#index.count(rangeOfBeginning(beginning), this.#read.note);
  }

  /** Goes on while `visit` returns true. Returns whether it has reached the end. */
  every(range: Range, step: 1 | -1, visit: (row: Row) => boolean): boolean {
    for (const row of this.#index.within(range, this.#read.note, step))
      if (!this.#read.charge(1 / rowsPerStep) || !visit(row)) return false;
    return true;
  }

  /** Visits the entities that have a word with this beginning, some of them several times. */
  visitIds(beginning: string, visit: (id: EntityId) => void): void {
    const range = rangeOfBeginning(beginning);
    if (this.#read.affords(this.estimate(range) / rowsPerStep)) this.every(range, 1, (row) => (visit(idOf(row)), true));
  }

  has(word: string): boolean {
    return this.firstFrom(word) === word;
  }

  firstFrom(text: string): string | undefined {
    this.#read.charge(1 / rowsPerStep);
    const key = this.#index.firstKeyFrom(wordKey(text), this.#read.note);
    return key && wordOfKey(key);
  }

  memberOf(id: EntityId): EntityId {
    return id;
  }

  setOf(ids: readonly EntityId[]): Ids {
    return new Set(ids);
  }

  testOf(where: Conditions): (id: EntityId) => boolean {
    return (id) => this.#read.meets(id, where) !== false;
  }
}

export function rangeOfBeginning(beginning: string): Range {
  return rangeOfPrefix(wordKey(beginning));
}
