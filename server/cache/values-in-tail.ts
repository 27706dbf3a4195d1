import { absentValue, withChanges, type CacheKey, type CacheValue } from '#server/graph/cache-key.ts';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { changedKey, type Effect, type ScannedEffect } from '#server/graph/payload/log-payload.ts';
import { heldPropertiesBytes } from '#server/graph/payload/large-properties.ts';
import type { EffectPosition, Tail } from './tail.ts';

/** Brings a value up to date with effects that concern its key, in the order of the log. */
export function rollForward(value: CacheValue, effects: readonly Effect[]): CacheValue {
  const last = effects.at(-1);
  if (last === undefined) return value;
  if (value.kind !== 'list') return valueOf(last);
  const changes = new Map<EntityId, Association | null>();
  for (const effect of effects) {
    if (effect.kind === 'association-put') changes.set(effect.association.to, effect.association);
    if (effect.kind === 'association-removed') changes.set(effect.to, null);
  }
  return { kind: 'list', prefix: withChanges(value.prefix, changes) };
}

/**
 * Finds the value of a key at P in the tail. This is possible because an effect holds the whole new value, and because the tail has
 * everything about an entity that was created in it. Undefined if the tail does not show the value, or if reading it would take too long.
 */
export function valueInTail(key: CacheKey, tail: Tail): CacheValue | undefined {
  if (key.kind !== 'list') {
    const newest = tail.lastEffect(key);
    if (newest !== null) return newest === undefined ? undefined : valueOf(newest);
  }
  if (key.kind === 'entity' || key.kind === 'unique' || tail.created(key.from) === null) return undefined;
  const effects = key.kind === 'list' ? tail.allTouched(key) : [];
  return effects && rollForward(absentValue(key), effects);
}

/** The new value that an effect holds; for an edge, that of the single edge. */
export function valueOf(effect: Effect): CacheValue {
  switch (effect.kind) {
    case 'entity-put':
      return { kind: 'entity', entity: effect.entity };
    case 'entity-removed':
      return { kind: 'entity', entity: null };
    case 'key-put':
      return { kind: 'unique', id: effect.id };
    case 'key-removed':
      return { kind: 'unique', id: null };
    case 'association-put':
      return { kind: 'association', association: effect.association };
    case 'association-removed':
      return { kind: 'association', association: null };
    case 'count-put':
      return { kind: 'count', count: effect.count };
  }
}

/** For how many entries after a request all replaced values are kept. A node that asks the database for nothing keeps only entities. */
const entriesKeptFor = 65_536;
/** A value takes a few hundred bytes, so this is enough for ten thousands of them. The oldest are dropped first. */
const pastBytesMax = 8 * 1024 * 1024;
/** A `Replaced`, and the object of the value without its properties. */
const valueBytes = 200;
/** A list is not traced back over more changed edges than this. */
const edgesTracedMax = 1_024;

type EdgeKey = Extract<CacheKey, { kind: 'association' }>;
type ListKey = Extract<CacheKey, { kind: 'list' }>;
type Current = (key: CacheKey) => CacheValue | undefined;

/** An effect that is decoded when it is first needed. */
export interface LazyEffect extends ScannedEffect {
  readonly decode: () => Effect;
}

/** What the key of an effect had before the entry. */
interface Replaced extends EffectPosition {
  readonly value: CacheValue;
  readonly bytes: number;
}

/**
 * Finds out what a value was at an index before P. A result of the database is some entries behind the log, and the rest of the answer must belong
 * to the same index. The tail has the values that its entries wrote. This keeps the values that were there before them.
 */
export class PastValues {
  readonly #tail: Tail;
  /** In the order of the log. */
  #replaced: Replaced[] = [];
  #bytes = 0;
  #keptUpTo = 0 as LogIndex;

  constructor(tail: Tail) {
    this.#tail = tail;
  }

  expectReaders(): void {
    this.#keptUpTo = (this.#tail.lastIndex + entriesKeptFor) as LogIndex;
  }

  /** Call this before the cache applies the effects of an entry. `current`: finds a value without the tail, which has the entry already. */
  beforeEntry(index: LogIndex, effects: readonly LazyEffect[], current: Current): void {
    for (const { head, offset, decode } of effects) {
      // Rules need the former properties of entities, also for a subscriber who comes from another node later.
      const replacesEntity = head.kind === 'entity-removed' || (head.kind === 'entity-put' && !head.created);
      if (index > this.#keptUpTo && !replacesEntity) continue;
      // A new entity or edge replaces nothing.
      if (head.kind === 'entity-put' ? head.created : head.kind === 'association-put' && isCreation(decode())) continue;
      const value = current(changedKey(head));
      if (value === undefined) continue;
      const bytes = bytesOf(value);
      this.#replaced.push({ index, offset, value, bytes });
      this.#bytes += bytes;
    }
    if (this.#bytes <= pastBytesMax) return;
    // Many are dropped at once, because the others have to be copied.
    let dropped = 0;
    for (const { bytes } of this.#replaced) {
      if (this.#bytes <= pastBytesMax * 0.75) break;
      dropped += 1;
      this.#bytes -= bytes;
    }
    this.#replaced = this.#replaced.slice(dropped);
  }

  clear(): void {
    this.#replaced = [];
    this.#bytes = 0;
  }

  /** The value at an index between the horizon and P. Undefined: it is not known. */
  valueAt(key: CacheKey, index: LogIndex, current: Current): CacheValue | undefined {
    if (index < this.#tail.horizon) return undefined;
    if (!this.#tail.mayHaveChanged(key, index)) return current(key);
    if (key.kind === 'list') return this.#listAt(key, index, current);
    const next = this.#tail.nextChange(key, index);
    if (next === null) return current(key);
    if (isCreation(next.effect)) return absentValue(key);
    const replaced = this.#replacedAt(next);
    if (replaced !== undefined) return replaced.value;
    const last = this.#tail.lastEffect(key, index);
    if (last === undefined) return undefined;
    if (last !== null) return valueOf(last);
    // Everything about an entity that was created in the tail is in the tail.
    const isNew = (key.kind === 'count' || key.kind === 'association') && this.#tail.created(key.from) !== null;
    return isNew ? absentValue(key) : undefined;
  }

  #replacedAt({ index, offset }: EffectPosition): Replaced | undefined {
    for (let low = 0, high = this.#replaced.length; low < high;) {
      const middle = (low + high) >>> 1;
      const replaced = this.#replaced[middle];
      const order = replaced === undefined ? 0 : replaced.index - index || replaced.offset - offset;
      if (order === 0) return replaced;
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return undefined;
  }

  /** Undoes the changes of single edges in the present list. */
  #listAt(key: ListKey, index: LogIndex, current: Current): CacheValue | undefined {
    const { from, type, length } = key;
    const effects = this.#tail.touched(key, index);
    if (effects.length === 0) return current(key);
    const first = new Map<EntityId, Effect>();
    for (const effect of effects) {
      const to = endOf(effect);
      if (to !== null && !first.has(to)) first.set(to, effect);
    }
    if (first.size > edgesTracedMax) return undefined;
    const now = current({ ...key, length: length + first.size }) ?? current(key);
    if (now === undefined) return undefined;
    const undone: Effect[] = [];
    for (const [to, effect] of first) {
      const edge: EdgeKey = { kind: 'association', from, type, to };
      const before = isCreation(effect) ? absentValue(edge) : this.valueAt(edge, index, current);
      if (before?.kind !== 'association') return undefined;
      const { association } = before;
      undone.push(
        association === null ? { ...edge, kind: 'association-removed' } : { kind: 'association-put', association },
      );
    }
    return rollForward(now, undone);
  }
}

/** Whether there was nothing of this before the effect. */
function isCreation(effect: Effect): boolean {
  return (effect.kind === 'entity-put' || effect.kind === 'association-put') && effect.created === true;
}

function endOf(effect: Effect): EntityId | null {
  if (effect.kind === 'association-put') return effect.association.to;
  return effect.kind === 'association-removed' ? effect.to : null;
}

function bytesOf(value: CacheValue): number {
  const holder = value.kind === 'entity' ? value.entity : value.kind === 'association' ? value.association : null;
  return valueBytes + (holder === null ? 0 : heldPropertiesBytes(holder));
}
