/**
 * A server takes longer to plan a branch than to read a dozen edges. So lists that are probably short are read whole, all in one branch. That has a limit,
 * since the guess may be wrong.
 */
import { bound } from '#server/graph/bound.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';

export type ListKey = Extract<CacheKey, { kind: 'list' }>;

/** Reading so many edges in vain takes about as long as planning a branch. */
export const spareEdgesMax = bound(12, { small: 1 });
/** One longer list among short ones should not make the whole read fail. */
const spareEdgesOfRead = bound(256, { small: 0 });
/** The edges that a list is assumed to have beyond an incomplete prefix. */
const assumedRest = 4 * spareEdgesMax;
/** In edges. The maximum makes the recent lists count. */
const savings = { trusted: bound(500, { small: 1 }), max: bound(1_500, { small: 4 }) };
const listsMax = 500;
const typesMax = 10_000;

/** The guessed lists have more edges than their branch may read. */
export class ListsTooLong extends Error {}

/** Learns for which types of associations it pays to read whole lists. */
export class ShortLists {
  /** What reading whole lists has saved lately, or would have saved. */
  readonly #saved = new Map<AssociationType, number>();

  guess(keys: readonly CacheKey[]): ReadonlySet<ListKey> {
    const lists = keys.filter((key) => key.kind === 'list');
    const short = lists.filter(({ type, isShort }) => isShort ?? (this.#saved.get(type) ?? 0) >= savings.trusted);
    return new Set(short.length > 1 ? short.slice(0, listsMax) : []);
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
