import type { Dependency } from '#server/graph/dependencies.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { nearMarks, nearWords } from '#server/graph/query/near-words.ts';
import type { QueryWord } from '#server/graph/query/search-words.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import type { IndexRead } from './index-read.ts';
import { wordsShape } from './index-shapes.ts';
import { keptLists, keptNearWords, type KeptValues } from './kept-values.ts';
import { idOf, type OrderedIndex } from './ordered-index.ts';
import { rangeOfPrefix, wordKey, wordOfKey } from './sort-keys.ts';
import type { Range, Row } from './sorted-rows.ts';

/** Reading this many rows is one step. */
export const rowsPerStep = 8;

type Ids = ReadonlySet<EntityId>;

interface Near {
  readonly words: readonly string[];
  readonly dependencies: readonly Dependency[];
}

const bytesPerId = 40;
const keptFor = oncePer<OrderedIndex, { ofLists: KeptValues<Ids>; near: KeptValues<Near> }>(() => ({
  ofLists: keptLists<Ids>(({ size }) => size * bytesPerId),
  near: keptNearWords<Near>(({ words, dependencies }) => words.length + dependencies.length),
}));

/** What one search reads of an index that has a row for each word of each entity. It charges the steps. */
export class WordRows {
  /** The entities of the lists that were searched last. */
  readonly ofLists: KeptValues<Ids>;
  readonly #read: IndexRead;
  readonly #index: OrderedIndex;

  /** The rows of the type's words. If it returns undefined, `read` says why the index cannot be used. */
  static of(read: IndexRead, searched: SearchedType): WordRows | undefined {
    const index = read.indexOfType(wordsShape(searched));
    return index && new WordRows(read, index);
  }

  private constructor(read: IndexRead, index: OrderedIndex) {
    this.ofLists = keptFor(index).ofLists;
    this.#read = read;
    this.#index = index;
  }

  /** The number of all rows. Use it only to choose a plan. */
  get size(): number {
    return this.#index.size;
  }

  /** The result is not recorded as a dependency, so use it only to choose a plan. */
  estimate(range: Range): number {
    return this.#index.count(range, () => undefined);
  }

  count(beginning: string): number {
    return this.#index.count(rangeOfBeginning(beginning), this.#read.note);
  }

  /** The rows of the entities that `isWanted`. They end early if the search may not go on. */
  within(range: Range, step: 1 | -1, isWanted: (id: EntityId) => boolean): Iterable<Row> {
    const keeps = (id: number) => (this.#read.charge(1 / rowsPerStep) ? isWanted(id as EntityId) : undefined);
    return this.#index.within(range, this.#read.note, { step, keeps });
  }

  /** Yields each entity with a row in the ranges once. Only the rows up to the last one taken are read. */
  *idsWithin(ranges: readonly Range[]): Generator<EntityId> {
    const seen = new Set<EntityId>();
    for (const range of ranges)
      for (const row of this.within(range, 1, (id) => !seen.has(id))) {
        seen.add(idOf(row));
        yield idOf(row);
      }
  }

  /** Visits the entities that have a word with this beginning, some of them several times. */
  visitIds(beginning: string, visit: (id: EntityId) => void): void {
    this.visitRange(rangeOfBeginning(beginning), visit);
  }

  /** Visits the entity of each row. */
  visitRange(range: Range, visit: (id: EntityId) => void): void {
    if (!this.#read.charge(this.estimate(range) / rowsPerStep)) return;
    // To pass over a row is several times faster than to yield it.
    const keeps = (id: number): boolean => (visit(idOf({ id })), false);
    this.#index.within(range, this.#read.note, { keeps }).next();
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

  #findNear(word: QueryWord): Near {
    // No key lies between these two. Near words are tried almost in order, so many fall into the last such gap.
    let gap: { readonly from: string; readonly to: string | undefined } | undefined;
    const firstFrom = (text: string): string | undefined => {
      const from = wordKey(text);
      if (gap === undefined || from > (gap.to ?? from) || from < gap.from) {
        this.#read.charge(1 / rowsPerStep);
        gap = { from, to: this.#index.firstKeyFrom(from) };
      }
      return gap.to && wordOfKey(gap.to);
    };
    const words = nearWords(word, { firstFrom, has: (each) => firstFrom(each) === each });
    return { words, dependencies: nearMarks(word).map((mark) => this.#index.dependencyOnMark(mark)) };
  }
}

export function rangeOfBeginning(beginning: string): Range {
  return rangeOfPrefix(wordKey(beginning));
}
