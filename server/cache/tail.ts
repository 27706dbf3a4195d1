import type { CacheKey } from '#server/graph/cache-key.ts';
import { changesCountOfType, changesValueOf } from '#server/graph/payload/log-payload.ts';
import type {
  Effect,
  EffectHead,
  AppliedEntry,
  RecordedMutation,
  ScannedPayload,
} from '#server/graph/payload/log-payload.ts';
import { entityOfKey } from '#server/graph/deletion/delete-entity.ts';
import type { Entity } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import { createdIn } from '#server/graph/identifiers.ts';
import type { EntityId, EntityType, LogIndex, Term, TimeMs } from '#server/graph/identifiers.ts';
import {
  LoggedEntry,
  decodeEffect,
  decodeHead,
  decodeRecord,
  scanPayload,
} from '#server/graph/payload/decode-payload.ts';
import type { PayloadHead } from '#server/graph/payload/decode-payload.ts';
import { findTouches, touchOfEntity, touchOfKey, touchOfMutation, touchOfType } from '#server/graph/dependencies.ts';
import type { Touch, OnTouch } from '#server/graph/dependencies.ts';

const noEffects: readonly Effect[] = [];

/** The bytes of the objects that hold an entry, here and in the log. Both share the data of the entry, which is counted separately. */
const entryBytes = 320;

/** The most effects that one look-up decodes, which takes some milliseconds. */
const effectsPerLookMax = 16_384;
/** The most effects that one look-up passes in search of a single value. With more of them, the database answers faster. */
const effectsPassedMax = 1_024;
/** Through how many dependent entities a deletion is traced back to its beginning. */
const deletionLevelsMax = 1_000;

/** An entry, and where an effect is in its bytes. */
export interface EffectPosition {
  readonly index: LogIndex;
  readonly offset: number;
}

/** The bounds for `trim`. It removes the oldest entries until the tail is within them, but never one after `keepAfter`. */
interface TailBounds {
  /** Entries after this index are not in the database yet. */
  readonly keepAfter: LogIndex;
  readonly bytesMax: number;
  readonly entriesMax: number;
}

/**
 * The applied entries after the horizon. They bring fills up to date, answer for idempotency keys, and feed subscriptions. They are kept as
 * the bytes that the log has, and decoded only when they are needed: as objects they would take ten to twenty times as much memory, and the
 * garbage collector would have to traverse them. Invariant: it holds every entry in (horizon, lastIndex], without a gap.
 */
export class Tail {
  /** The payload of each entry, or null for an entry without one. */
  #data: (Uint8Array | null)[] = [];
  #terms: Term[] = [];
  /** The position of the first entry that is held. The positions before it are null; they are cut off from time to time, not at every trim. */
  #start = 0;
  #horizon: LogIndex;
  #dataBytes = 0;
  readonly #touched = new TouchedIndex();
  readonly #recent = new RecentEntries();
  /** Of the entry that an effect was read from last: the next one is often in the same entry. */
  #head: { readonly data: Uint8Array; readonly head: PayloadHead } | null = null;
  /** Subscribers ask about the same entry for each of its effects. */
  #lastStep: { readonly step: LogIndex; readonly begunAt: LogIndex | null } | null = null;
  /** The time of the oldest entry. Null if there is none, or if it is unknown since the oldest entry was removed. */
  #oldestTime: TimeMs | null = null;
  /** From the last expiry: mutations recorded before this time are forgotten. */
  #expiredBefore: TimeMs = Number.NEGATIVE_INFINITY;

  constructor(horizon: LogIndex) {
    this.#horizon = horizon;
  }

  /** The index before the first entry that is held. */
  get horizon(): LogIndex {
    return this.#horizon;
  }

  get lastIndex(): LogIndex {
    return (this.#horizon + this.size) as LogIndex;
  }

  get size(): number {
    return this.#data.length - this.#start;
  }

  /** The memory that the entries and the index over them take. */
  get bytes(): number {
    return this.#dataBytes + this.size * entryBytes + this.#touched.size * touchBytes;
  }

  /** Log time of the oldest entry that has one; null if none has. It is asked for with every new idempotency key. */
  get oldestTime(): TimeMs | null {
    this.#oldestTime ??= this.#findOldestTime();
    return this.#oldestTime;
  }

  /** The entry's bytes are kept, not copied. Returns what a scan of them finds. */
  append(entry: LoggedEntry): ScannedPayload | null {
    const { index, term, data } = entry;
    assert(index === this.lastIndex + 1, `entry ${index} after ${this.lastIndex} in the tail`);
    const scanned = data === null ? null : scanPayload(data, index);
    this.#data.push(data);
    this.#terms.push(term);
    this.#dataBytes += data?.length ?? 0;
    this.#recent.add(entry);
    if (scanned?.kind === 'expiry') this.#expiredBefore = Math.max(this.#expiredBefore, scanned.before);
    else if (scanned !== null) {
      const onTouch = this.#touched.adding(index);
      for (const record of scanned.records) findTouches(record, onTouch);
    }
    return scanned;
  }

  /** Entries after this index, in order; undefined if some of them are no longer held. */
  since(index: LogIndex): readonly AppliedEntry[] | undefined {
    if (index < this.#horizon) return undefined;
    const entries: AppliedEntry[] = [];
    for (let next = index + 1; next <= this.lastIndex; next++) {
      const entry = this.at(next as LogIndex);
      if (entry !== undefined) entries.push(entry);
    }
    return entries;
  }

  /** What the effects of the entries after this index are about. Undefined if some of them are no longer held, or if there are too many. */
  headsAfter(index: LogIndex): readonly EffectHead[] | undefined {
    if (index < this.#horizon) return undefined;
    const heads: EffectHead[] = [];
    for (let next = index + 1; next <= this.lastIndex; next++) {
      const data = this.#data[this.#positionOf(next as LogIndex)];
      const scanned = data ? scanPayload(data, next as LogIndex) : null;
      if (scanned?.kind !== 'mutations') continue;
      for (const { effects } of scanned.records) for (const { head } of effects) heads.push(head);
      if (heads.length > effectsPerLookMax) return undefined;
    }
    return heads;
  }

  at(index: LogIndex): LoggedEntry | undefined {
    const position = this.#positionOf(index);
    const data = this.#data[position];
    const term = this.#terms[position];
    if (index <= this.#horizon || data === undefined || term === undefined) return undefined;
    return this.#recent.at(index) ?? new LoggedEntry({ index, term, data });
  }

  /** Decodes one effect. `offset`: where it is in the bytes of the entry. */
  effectAt(index: LogIndex, offset: number): Effect {
    const data = this.#dataOf(index);
    if (this.#head?.data !== data) this.#head = { data, head: decodeHead(data) };
    return decodeEffect(data, { index, offset, head: this.#head.head });
  }

  /** The effects of entries after this index, up to another one, that concern a key, in order. `after` must not be before the horizon. */
  touched(key: CacheKey, after: LogIndex, upTo = this.lastIndex): readonly Effect[] {
    if (!this.mayHaveChanged(key, after)) return noEffects;
    return this.#effects(touchOfKey(key), { after, upTo }, (effect) => changesValueOf(effect, key));
  }

  /** Whether an entry after this index may concern the key. It decodes nothing, so it is much faster than `touched`. */
  mayHaveChanged(key: CacheKey, after: LogIndex): boolean {
    return this.#touched.has(touchOfKey(key), after);
  }

  /** The first entry after this index that has changed the value of a key, with the effect; null if none has. */
  nextChange(key: CacheKey, after: LogIndex): (EffectPosition & { readonly effect: Effect }) | null {
    let next: (EffectPosition & { readonly effect: Effect }) | null = null;
    this.#touched.visit(touchOfKey(key), after, (index, offset) => {
      const effect = this.effectAt(index, offset);
      if (changesValueOf(effect, key)) next = { index, offset, effect };
      return false;
    });
    return next;
  }

  /** The last effect up to an index that concerns a key; null if there is none. Undefined if finding it would take too long. */
  lastEffect(key: CacheKey, upTo = this.lastIndex): Effect | null | undefined {
    let newest: Effect | null | undefined = null;
    let passed = 0;
    this.#touched.visit(touchOfKey(key), this.#horizon, (index, offset) => {
      if (index > upTo) return false;
      passed += 1;
      const effect = this.effectAt(index, offset);
      if (changesValueOf(effect, key)) newest = effect;
      else if (passed > effectsPassedMax) newest = undefined;
      return newest !== null;
    });
    return newest;
  }

  /** All effects that concern a key, in order; undefined if there are too many to read at once. */
  allTouched(key: CacheKey): readonly Effect[] | undefined {
    let count = 0;
    this.#touched.visit(touchOfKey(key), this.#horizon, () => {
      count += 1;
      return count > effectsPerLookMax;
    });
    if (count > effectsPerLookMax) return undefined;
    return this.touched(key, this.#horizon);
  }

  /** The entity as its first entry created it; null if that entry is not held. */
  created(id: EntityId): Entity | null {
    const first = createdIn(id);
    if (first <= this.#horizon || first > this.lastIndex) return null;
    let created: Entity | null = null;
    this.#touched.visit(touchOfKey({ kind: 'entity', id }), (first - 1) as LogIndex, (index, offset) => {
      if (index !== first) return false;
      const effect = this.effectAt(index, offset);
      if (effect.kind === 'entity-put' && effect.created && effect.entity.id === id) created = effect.entity;
      return created !== null;
    });
    return created;
  }

  /** The first entry of the large deletion of which this entry is a step. Null: it is none, or the first one is not held. */
  deletionBegunAt(step: LogIndex): LogIndex | null {
    if (this.#lastStep?.step !== step) this.#lastStep = { step, begunAt: this.#findBeginning(step) };
    return this.#lastStep.begunAt;
  }

  /** A deletion with a key of its own began where its entity was marked. Any other has one key in all of its entries. */
  #findBeginning(step: LogIndex): LogIndex | null {
    for (let index: LogIndex | null = step, level = 0; index !== null && level < deletionLevelsMax; level++) {
      const data = index > this.#horizon ? this.#data[this.#positionOf(index)] : null;
      const scanned = data ? scanPayload(data, index) : null;
      const [record, other] = scanned?.kind === 'mutations' ? scanned.records : [];
      if (record === undefined) return null;
      const marking: LogIndex | null = level > 0 ? index : null;
      // A step is alone in its entry.
      if (other !== undefined) return marking;
      const marked = entityOfKey(record.key);
      if (marked === null) return this.#firstPending(record.key, index) ?? marking;
      index = this.#markedAt(marked);
    }
    return null;
  }

  /** The first entry with an unfinished mutation under this key, if that is before another entry. */
  #firstPending(key: string, before: LogIndex): LogIndex | null {
    const found: { readonly index: LogIndex; readonly offset: number }[] = [];
    this.#touched.visit(touchOfMutation(key), this.#horizon, (index, offset) => {
      if (index < before) found.push({ index, offset });
      return false;
    });
    const first = found.findLast((at) => {
      const { record } = decodeRecord(this.#dataOf(at.index), at);
      return record.key === key && record.outcome.kind === 'pending';
    });
    return first?.index ?? null;
  }

  /** The entry that marked an entity for a deletion in several commits; null if none that is held has. */
  #markedAt(id: EntityId): LogIndex | null {
    let marked: LogIndex | null = null;
    this.#touched.visit(touchOfKey({ kind: 'entity', id }), this.#horizon, (index, offset) => {
      const effect = this.effectAt(index, offset);
      if (effect.kind !== 'entity-put' || effect.entity.id !== id) return false;
      if (effect.entity.deletingKey !== null) marked = index;
      return effect.entity.deletingKey === null;
    });
    return marked;
  }

  /** The effects after this index, up to another one, that created or removed an entity of a type, in order. */
  madeOrRemoved(type: EntityType, after: LogIndex, upTo = this.lastIndex): readonly Effect[] {
    return this.#effects(touchOfType(type), { after, upTo }, (effect) => changesCountOfType(effect, type));
  }

  /** The indexes of the first entries after this one that changed any of these entities or their lists, in order; at most `countMax`. */
  about(entities: ReadonlySet<EntityId>, after: LogIndex, countMax: number): readonly LogIndex[] {
    const found = new Set<LogIndex>();
    for (const id of entities) {
      this.#touched.visit(touchOfEntity(id), Math.max(after, this.#horizon) as LogIndex, (index) => {
        found.add(index);
        return false;
      });
    }
    return [...found].sort((a, b) => a - b).slice(0, countMax);
  }

  /** The last outcome of a mutation in an entry held here: a large deletion has several. `after`: only later entries are searched. */
  outcome(idempotencyKey: string, after = 0 as LogIndex): RecordedMutation | undefined {
    const from = Math.max(after, this.#horizon) as LogIndex;
    if (from === this.lastIndex) return undefined;
    let recorded: RecordedMutation | undefined;
    this.#touched.visit(touchOfMutation(idempotencyKey), from, (index, offset) => {
      const { record, time, leader } = decodeRecord(this.#dataOf(index), { index, offset });
      if (record.key !== idempotencyKey) return false;
      const { key, hash, outcome } = record;
      const term = this.#terms[this.#positionOf(index)] ?? (0 as Term);
      if (time >= this.#expiredBefore) recorded = { key, hash, index, term, leader, time, outcome };
      return true;
    });
    return recorded;
  }

  /** Removes the oldest entries until the tail is within its bounds, and so raises the horizon. */
  trim(bounds: TailBounds): void {
    const before = this.#horizon;
    while (this.size > 0 && (this.size > bounds.entriesMax || this.bytes > bounds.bytesMax)) {
      if (this.#horizon >= bounds.keepAfter) break;
      this.#dataBytes -= this.#data[this.#start]?.length ?? 0;
      this.#data[this.#start] = null;
      this.#start += 1;
      this.#horizon = (this.#horizon + 1) as LogIndex;
      this.#touched.trim(this.#horizon);
    }
    this.#recent.trim(this.#horizon);
    if (this.#horizon !== before) this.#oldestTime = null;
    if (this.#horizon === before || this.#start <= 1024 || this.#start <= this.#data.length / 2) return;
    this.#data = this.#data.slice(this.#start);
    this.#terms = this.#terms.slice(this.#start);
    this.#start = 0;
  }

  clear(horizon: LogIndex): void {
    this.#data = [];
    this.#terms = [];
    this.#start = 0;
    this.#dataBytes = 0;
    this.#horizon = horizon;
    this.#oldestTime = null;
    this.#expiredBefore = Number.NEGATIVE_INFINITY;
    this.#recent.clear();
    this.#touched.clear();
  }

  #findOldestTime(): TimeMs | null {
    for (let position = this.#start; position < this.#data.length; position++) {
      const data = this.#data[position];
      if (data !== null && data !== undefined) return decodeHead(data).time;
    }
    return null;
  }

  #positionOf(index: LogIndex): number {
    return this.#start + (index - this.#horizon) - 1;
  }

  #effects(
    touch: Touch,
    { after, upTo }: { readonly after: LogIndex; readonly upTo: LogIndex },
    isWanted: (effect: Effect) => boolean,
  ): readonly Effect[] {
    assert(
      after >= this.#horizon,
      `the tail starts after ${this.#horizon}, so it cannot tell what was touched after ${after}`,
    );
    const newestFirst: Effect[] = [];
    this.#touched.visit(touch, after, (index, offset) => {
      if (index > upTo) return false;
      const effect = this.effectAt(index, offset);
      if (isWanted(effect)) newestFirst.push(effect);
      return false;
    });
    return newestFirst.reverse();
  }

  #dataOf(index: LogIndex): Uint8Array {
    const data = this.#data[this.#positionOf(index)];
    if (data) return data;
    assert(false, `the tail has an index of entry ${index}, but not the entry`);
  }
}

/** The most log data that the decoded entries may stand for. They take up to twenty times as much. The newest is always kept. */
const dataBytesMax = 65_536;
const entriesMax = 64;

/** The newest entries. They stay decoded once they are read: subscribers and the database ask for them right after they are applied. */
class RecentEntries {
  /** Consecutive entries, the oldest first. */
  readonly #entries: LoggedEntry[] = [];
  #dataBytes = 0;

  add(entry: LoggedEntry): void {
    this.#entries.push(entry);
    this.#dataBytes += entry.data?.length ?? 0;
    while (this.#entries.length > 1 && (this.#dataBytes > dataBytesMax || this.#entries.length > entriesMax))
      this.#forgetOldest();
  }

  trim(horizon: LogIndex): void {
    while (this.#entries[0] !== undefined && this.#entries[0].index <= horizon) this.#forgetOldest();
  }

  at(index: LogIndex): LoggedEntry | undefined {
    const [oldest] = this.#entries;
    return oldest === undefined ? undefined : this.#entries[index - oldest.index];
  }

  clear(): void {
    this.#entries.length = 0;
    this.#dataBytes = 0;
  }

  #forgetOldest(): void {
    this.#dataBytes -= this.#entries.shift()?.data?.length ?? 0;
  }
}

/** An index of the tail's effects by the things they are about, so that a fill of hundreds of keys does not read thousands of entries. */
class TouchedIndex {
  /** The oldest first. Invariant: each begins with the last entry of the one before, or later. */
  #segments: TouchedSegment[] = [];
  /** The touches of the oldest segment whose entries are no longer held. */
  #gone = 0;
  size = 0;

  /** Returns the function that adds the touches of an entry. Entries must come in the order of the log. */
  adding(index: LogIndex): OnTouch {
    let segment = this.#segments.at(-1) ?? this.#begin(index);
    return (identity, aspect, offset) => {
      if (!segment.add({ identity, aspect, index, offset })) {
        segment = this.#begin(index);
        segment.add({ identity, aspect, index, offset });
      }
      this.size += 1;
    };
  }

  /** Whether an entry after the index has this touch. */
  has(touch: Touch, after: LogIndex): boolean {
    for (let position = this.#segments.length - 1; position >= 0; position--) {
      const segment = this.#segments[position];
      if (segment === undefined || segment.last <= after) break;
      if (segment.visit(touch, after, endAtFirst)) return true;
    }
    return false;
  }

  /** Calls `onFound` once for each effect with this touch in entries after an index, the newest first, until it returns true. */
  visit(touch: Touch, after: LogIndex, onFound: OnFound): void {
    // Two things that an effect is about may have the same numbers. Its touches then follow each other, also across segments.
    let last: { readonly index: LogIndex; readonly offset: number } | null = null;
    const onTouch: OnFound = (index, offset) => {
      if (last !== null && last.index === index && last.offset === offset) return false;
      last = { index, offset };
      return onFound(index, offset);
    };
    for (let position = this.#segments.length - 1; position >= 0; position--) {
      const segment = this.#segments[position];
      if (segment === undefined || segment.last <= after || segment.visit(touch, after, onTouch)) return;
    }
  }

  /** Forgets the entries up to an index. The newest segment is kept, because it has space for more. */
  trim(horizon: LogIndex): void {
    let [oldest] = this.#segments;
    while (oldest !== undefined && oldest.last <= horizon && this.#segments.length > 1) {
      this.size -= oldest.size - this.#gone;
      this.#gone = 0;
      this.#segments.shift();
      [oldest] = this.#segments;
    }
    if (oldest === undefined) return;
    const gone = oldest.countTo(horizon);
    this.size -= gone - this.#gone;
    this.#gone = gone;
  }

  clear(): void {
    this.#segments = [];
    this.#gone = 0;
    this.size = 0;
  }

  #begin(index: LogIndex): TouchedSegment {
    const segment = new TouchedSegment(index);
    this.#segments.push(segment);
    return segment;
  }
}

/** Touches are numbered from 1, in 16 bits; 0 means none. */
const touchesMax = 65_535;
const numbers = touchesMax + 1;

/** The bytes of one touch: the head of a chain, the link to the next, a tag, an entry and an offset. */
const touchBytes = 2 + 2 + 4 + 2 + 4;

/** `offset`: where an effect or a record is in the bytes of the entry. Returns true to end the search. */
type OnFound = (index: LogIndex, offset: number) => boolean;

const endAtFirst: OnFound = () => true;

interface AddedTouch {
  readonly identity: number;
  readonly aspect: number;
  readonly index: LogIndex;
  readonly offset: number;
}

/**
 * Up to 65,535 touches of consecutive entries, in typed arrays, so that the garbage collector has nothing to traverse. The whole segment is
 * released with its last entry. Touches whose identities have the same low 16 bits form a chain, from the newest to the oldest.
 */
class TouchedSegment {
  /** The index that entries are counted from. */
  readonly first: LogIndex;
  last: LogIndex;
  readonly #newest = new Uint16Array(numbers);
  readonly #older = new Uint16Array(numbers);
  /** The high 16 bits of the identity, and the aspect in the low bits. */
  readonly #tags = new Uint32Array(numbers);
  /** Counted from `first`. Touches come in the order of the log, so this column is ascending. */
  readonly #entries = new Uint16Array(numbers);
  readonly #offsets = new Uint32Array(numbers);
  size = 0;

  constructor(first: LogIndex) {
    this.first = first;
    this.last = first;
  }

  /** Adds a touch. They must come in the order of the log. False: the segment is full, and a new one has to begin. */
  add(touch: AddedTouch): boolean {
    const { identity, aspect, index, offset } = touch;
    const entry = index - this.first;
    if (this.size === touchesMax || entry >= numbers) return false;
    const chain = identity & 0xffff;
    this.size += 1;
    this.#older[this.size] = this.#newest[chain] ?? 0;
    this.#tags[this.size] = tagOf(identity, aspect);
    this.#entries[this.size] = entry;
    this.#offsets[this.size] = offset;
    this.#newest[chain] = this.size;
    this.last = index;
    return true;
  }

  /** Calls `onFound` for each such touch in entries after an index, the newest first, until it returns true. Returns whether it did. */
  visit({ identity, aspect }: Touch, after: LogIndex, onFound: OnFound): boolean {
    const mask = aspect === null ? 0xffff_0000 : 0xffff_ffff;
    const tag = tagOf(identity, aspect ?? 0);
    let number = this.#newest[identity & 0xffff] ?? 0;
    while (number > 0 && this.#entryOf(number) > after) {
      const isFound = (((this.#tags[number] ?? 0) ^ tag) & mask) === 0;
      if (isFound && onFound(this.#entryOf(number), this.#offsets[number] ?? 0)) return true;
      number = this.#older[number] ?? 0;
    }
    return false;
  }

  countTo(index: LogIndex): number {
    let low = 0;
    let high = this.size;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.#entryOf(middle) <= index) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  #entryOf(number: number): LogIndex {
    return (this.first + (this.#entries[number] ?? 0)) as LogIndex;
  }
}

function tagOf(identity: number, aspect: number): number {
  return ((identity & 0xffff_0000) | aspect) >>> 0;
}
