import type { CacheKey } from './cache-key.ts';
import { dependencyOnKey } from './dependencies.ts';

/** The keys with one hash are a chain. A link that is deleted loses its value, for the reason that `BriefMap` gives. */
interface Link<Value> {
  readonly key: CacheKey;
  value: Value | undefined;
  next: Link<Value> | undefined;
}

/** A map by the keys of the cache, which makes no text of them. All prefixes of a list have the same key. */
export class KeyMap<Value> {
  readonly #chains = new Map<number, Link<Value>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(key: CacheKey): Value | undefined {
    return linkOf(key, this.#chains.get(dependencyOnKey(key)))?.value;
  }

  set(key: CacheKey, value: Value): void {
    const hash = dependencyOnKey(key);
    const first = this.#chains.get(hash);
    const link = linkOf(key, first);
    if (link !== undefined) return void (link.value = value);
    this.#chains.set(hash, { key, value, next: first });
    this.#size += 1;
  }

  delete(key: CacheKey): void {
    const hash = dependencyOnKey(key);
    let before = this.#chains.get(hash);
    const link = linkOf(key, before);
    if (link === undefined) return;
    link.value = undefined;
    this.#size -= 1;
    while (before !== undefined && before.next !== link) before = before.next;
    if (before !== undefined) before.next = link.next;
    else if (link.next === undefined) this.#chains.delete(hash);
    else this.#chains.set(hash, link.next);
  }
}

function linkOf<Value>(key: CacheKey, first: Link<Value> | undefined): Link<Value> | undefined {
  let link = first;
  while (link !== undefined && link.key !== key && !isSame(link.key, key)) link = link.next;
  return link;
}

function isSame(one: CacheKey, other: CacheKey): boolean {
  if (one.kind === 'entity') return other.kind === 'entity' && one.id === other.id;
  if (one.kind === 'unique') return other.kind === 'unique' && one.type === other.type && one.key === other.key;
  if (one.kind !== other.kind || one.from !== other.from || one.type !== other.type) return false;
  return one.kind !== 'association' || (other.kind === 'association' && one.to === other.to);
}
