import { LRUCache } from 'lru-cache';
import { bound } from '#server/graph/bound.ts';
import { ownCopy } from '#server/graph/heap-bytes.ts';

/** Of the lists that one index keeps. `perList`: beside its entities. */
const listBytes = { max: bound(4_000_000, { small: 2_000 }), perList: 400 };
/** Of the words of queries whose near words one index keeps. */
const nearBytes = { max: bound(2_000_000, { small: 2_000 }), perWord: 400, perItem: 16 };
/** A key holds what a client has sent, such as its conditions. Nothing is kept under a longer one. */
const keyLengthMax = 2_000;

/**
 * What searches have worked out, for later ones. It keeps the last used values. The _version_ of a value grows whenever it may have
 * changed, like the last entry that touched its dependencies. It is null for a run at an earlier log index, which gets and keeps nothing.
 */
export class KeptValues<Value> {
  readonly #byKey: LRUCache<string, { readonly version: number; readonly value: Value }>;

  constructor(maxSize: number, sizeOf: (value: Value) => number = () => 1) {
    this.#byKey = new LRUCache({ maxSize, sizeCalculation: ({ value }) => Math.ceil(sizeOf(value)) });
  }

  /** `versionOf`: the version that the kept value would have now. */
  get(key: string, versionOf: (value: Value) => number | null): Value | undefined {
    const kept = this.#byKey.get(key);
    return kept !== undefined && kept.version === versionOf(kept.value) ? kept.value : undefined;
  }

  set(key: string, version: number | null, value: Value): void {
    if (version !== null && key.length <= keyLengthMax) this.#byKey.set(ownCopy(key), { version, value });
  }
}

export function keptLists<Members>(bytesOf: (members: Members) => number): KeptValues<Members> {
  return new KeptValues(listBytes.max, (members) => listBytes.perList + bytesOf(members));
}

/** `itemsOf`: how many words and dependencies a value has. */
export function keptNearWords<Near>(itemsOf: (near: Near) => number): KeptValues<Near> {
  return new KeptValues(nearBytes.max, (near) => nearBytes.perWord + nearBytes.perItem * itemsOf(near));
}
