import type { Dependency } from '#server/graph/dependencies.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { nearWords } from '#server/graph/query/near-words.ts';
import type { QueryWord } from '#server/graph/query/search-words.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import type { IndexRead } from './index-read.ts';
import { wordsShape } from './index-shapes.ts';
import { keptLists, keptNearWords, type KeptValues } from './kept-values.ts';
import { idOf, type OrderedIndex } from './ordered-index.ts';
import type { Members } from './search-scope.ts';
import { rangeOfPrefix, wordKey, wordOfKey } from './sort-keys.ts';
import type { Range, Row } from './sorted-rows.ts';

/** Reading so many rows is one step. */
const rowsPerStep = 8;

type Ids = ReadonlySet<EntityId>;

interface Near {
  readonly words: readonly string[];
  readonly dependencies: readonly Dependency[];
}

const bytesPerId = 40;
const keptFor = oncePer((_: OrderedIndex) => ({
  ofLists: keptLists<Ids>(({ size }) => size * bytesPerId),
  near: keptNearWords<Near>(({ words, dependencies }) => words.length + dependencies.length),
}));

/** What one search reads of an index that has a row for each word of each entity. It charges the steps. */
export class WordRows implements Members<EntityId, Ids> {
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
    this.ofLists = keptFor(index).ofLists;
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

  /** Those that the index has. */
  nearWords(word: QueryWord): readonly string[] {
    const [{ graph, ofRanges }, kept, key] = [this.#read, keptFor(this.#index).near, JSON.stringify(word)];
    let near = kept.get(key, ({ dependencies }) => graph.versionOf(dependencies));
    if (near === undefined) {
      near = this.#findNear(word);
      kept.set(key, graph.versionOf(near.dependencies), near);
    }
    ofRanges.push(...near.dependencies);
    return near.words;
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

  #findNear(word: QueryWord): Near {
    const dependencies = new Set<Dependency>();
    const firstFrom = (text: string): string | undefined => {
      this.#read.charge(1 / rowsPerStep);
      const key = this.#index.firstKeyFrom(wordKey(text), (each) => dependencies.add(each));
      return key && wordOfKey(key);
    };
    const words = nearWords(word, { firstFrom, has: (each) => firstFrom(each) === each });
    return { words, dependencies: [...dependencies] };
  }
}

export function rangeOfBeginning(beginning: string): Range {
  return rangeOfPrefix(wordKey(beginning));
}
