/**
 * A server takes longer to plan a branch than to read a dozen edges. So short lists are read whole, in a shared branch. Counting their edges first
 * costs a statement. That is saved for types whose lists have been short so far; their branch has a limit, since the guess may be wrong.
 */
import { bound } from '#server/graph/bound.ts';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';
import type { StoreAnswer } from '#server/graph/store-port.ts';
import type { Engine } from './engine.ts';

export type ListKey = Extract<CacheKey, { kind: 'list' }>;

/** Reading this many edges in vain takes about as long as planning a branch. */
export const spareEdgesMax = bound(12, { small: 1 });
/** One longer list among short ones should not make the whole read fail. */
const spareEdgesOfRead = bound(256, { small: 0 });
/** The edges that a list is assumed to have beyond an incomplete prefix. */
const assumedRest = 4 * spareEdgesMax;
/** In edges. The maximum makes the recent lists count. */
const savings = { trusted: bound(500, { small: 1 }), max: bound(1_500, { small: 4 }) };
/** For fewer lists, a statement for their counts costs more than it saves. */
const countedListsMin = 8;
const listsMax = 500;
const typesMax = 10_000;

/** The guessed lists have more edges than their branch may read. */
export class ListsTooLong extends Error {}

/** Chooses the lists that are read whole. */
export class ShortLists {
  /** What reading whole lists has saved lately, or would have saved. */
  readonly #saved = new Map<AssociationType, number>();
  /** SQLite plans each branch only once, so sharing one gains nothing. */
  readonly #isPlanningSlow: boolean;

  constructor(flavour: Engine['flavour']) {
    this.#isPlanningSlow = flavour !== 'sqlite';
  }

  /** The lists that are probably short. */
  guess(keys: readonly CacheKey[]): ReadonlySet<ListKey> {
    if (!this.#isPlanningSlow) return new Set();
    const lists = keys.filter((key) => key.kind === 'list');
    const short = lists.filter(({ type, isShort }) => isShort ?? (this.#saved.get(type) ?? 0) >= savings.trusted);
    return new Set(short.length > 1 ? short.slice(0, listsMax) : []);
  }

  /** The short lists among those that were not guessed. The counts only choose branches, so they need not come from the snapshot that is read. */
  async count(
    keys: readonly CacheKey[],
    guessed: ReadonlySet<ListKey>,
    read: (keys: readonly CacheKey[]) => Promise<StoreAnswer>,
  ): Promise<ReadonlySet<ListKey>> {
    const all = keys.filter((key) => key.kind === 'list').filter((key) => !guessed.has(key));
    const [known, lists] = [all.filter(({ isShort }) => isShort), all.filter(({ isShort }) => !isShort)];
    if (lists.length < countedListsMin || !this.#isPlanningSlow) return new Set(known);
    const { values } = await read(lists.map(({ from, type }) => ({ kind: 'count', from, type })));
    const isShort = ({ length }: ListKey, value: CacheValue | undefined): boolean =>
      value?.kind === 'count' && value.count <= length + spareEdgesMax;
    return new Set([...known, ...lists.filter((key, position) => isShort(key, values[position]))]);
  }

  /** Call it for a list that has made a guess fail. Its type must prove to be short again. */
  distrust({ type }: ListKey): void {
    this.#saved.set(type, -savings.max);
  }

  /** `edges`: how many were read. `isWhole`: the read did not stop after the wanted ones. */
  learn({ type, length }: ListKey, edges: number, isWhole: boolean): void {
    const rest = Math.max(0, edges - length);
    const saved = (this.#saved.get(type) ?? 0) + spareEdgesMax - (isWhole || rest === 0 ? rest : assumedRest);
    if (this.#saved.size >= typesMax) this.#saved.clear();
    this.#saved.set(type, Math.max(-savings.max, Math.min(saved, savings.max)));
  }
}

/** The most edges that are read for these guesses. */
export function edgesMaxOf(lists: ReadonlySet<ListKey>): number {
  return lists.values().reduce((sum, { length }) => sum + length + spareEdgesMax, spareEdgesOfRead);
}
