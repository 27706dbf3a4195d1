import type { Association, Properties } from '#server/graph/entity.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from '#server/graph/identifiers.ts';
import { notShared } from './edge-properties.ts';

/** How many words each edge of a list has. A list is as wide as its widest edge needs. */
const narrow = 4;
const wide = 5;
const withProperties = 6;
export const widths = { narrow, wide, withProperties } as const;
export const tagsMax = idsPerEntryMax;

const twoTo32 = 2 ** 32;
const twoTo42 = 2 ** 42;

export interface EdgeNumbers {
  readonly to: number;
  readonly time: number;
  readonly version: number;
  /** Of its shared properties, or `notShared`. */
  readonly tag: number;
  /** With `notShared`: the position of its own properties. */
  readonly own: number;
}

/**
 * A view of the edges of a list prefix in a block of words. The oldest is first, so that a new edge, which nearly always is the newest, goes to the end.
 * The view is valid until the next block is resized or freed.
 *
 * The block begins with the number of edges and their width in one word. With own properties, a word for the sum of their bytes follows.
 * An edge has these words:
 * - 0 to 2: the low 32 bits of `to`, of the time and of the version.
 * - 3: the next 10 bits of `to` and of the time, and the tag. That is enough for a billion log entries, and for the years 1970 to 2108.
 * - 4, if it is wide: the other 11 bits of `to`, 9 of the version, and 12 of the time with its sign.
 * - 5, with properties: their position.
 */
export class PackedEdges {
  // With `declare`, the fields are not first set to undefined, and V8 knows their types.
  declare words: Int32Array;
  /** Where the oldest edge begins. */
  declare start: number;
  declare count: number;
  declare width: number;

  constructor(words: Int32Array, offset: number) {
    this.moveTo(words, offset);
  }

  /** Makes it the view of another block. */
  moveTo(words: Int32Array, offset: number): this {
    const head = words[offset] ?? 0;
    this.words = words;
    this.count = head >> 3;
    this.width = head & 7;
    this.start = offset + headWordsFor(head & 7);
    return this;
  }

  /** Writes the head of a block, and leaves its edges as they are. */
  static begin(words: Int32Array, offset: number, { count, width }: Pick<PackedEdges, 'count' | 'width'>): PackedEdges {
    words[offset] = (count << 3) | width;
    return new PackedEdges(words, offset);
  }

  get ownBytes(): number {
    return this.width === withProperties ? (this.words[this.start - 1] ?? 0) : 0;
  }

  set ownBytes(bytes: number) {
    if (this.width === withProperties) this.words[this.start - 1] = bytes;
  }

  to(nth: number): number {
    const { words, width } = this;
    const at = this.start + nth * width;
    const low = ((words[at] ?? 0) >>> 0) + ((words[at + 3] ?? 0) & 1_023) * twoTo32;
    return width === narrow ? low : low + ((words[at + 4] ?? 0) & 2_047) * twoTo42;
  }

  time(nth: number): number {
    const { words, width } = this;
    const at = this.start + nth * width;
    const low = ((words[at + 1] ?? 0) >>> 0) + (((words[at + 3] ?? 0) >> 10) & 1_023) * twoTo32;
    return width === narrow ? low : low + ((words[at + 4] ?? 0) >> 20) * twoTo42;
  }

  version(nth: number): number {
    const { words, width } = this;
    const at = this.start + nth * width;
    const low = (words[at + 2] ?? 0) >>> 0;
    return width === narrow ? low : low + (((words[at + 4] ?? 0) >> 11) & 511) * twoTo32;
  }

  tag(nth: number): number {
    return (this.words[this.start + nth * this.width + 3] ?? 0) >>> 20;
  }

  /** Only for an edge with the tag `notShared`. */
  own(nth: number): number {
    return this.words[this.start + nth * this.width + 5] ?? 0;
  }

  set(nth: number, { to, time, version, tag, own }: EdgeNumbers): void {
    const { words, width } = this;
    const at = this.start + nth * width;
    const toHigh = Math.floor(to / twoTo32);
    const timeHigh = Math.floor(time / twoTo32);
    words[at] = to;
    words[at + 1] = time;
    words[at + 2] = version;
    words[at + 3] = (toHigh & 1_023) | ((timeHigh & 1_023) << 10) | (tag << 20);
    if (width > narrow) words[at + 4] = (toHigh >> 10) | ((version / twoTo32) << 11) | ((timeHigh >> 10) << 20);
    if (width > wide) words[at + 5] = own;
  }

  /** The width that the widest edge needs. */
  leastWidth(): number {
    let least: number = narrow;
    for (let nth = 0; nth < this.count && least < this.width; nth++) {
      if (this.tag(nth) === notShared) least = withProperties;
      else if (this.words[this.start + nth * this.width + 4] !== 0) least = wide;
    }
    return least;
  }

  /** Where an edge at this position is or would go. */
  placeOf(time: number, to: number): number {
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.time(middle);
      if (other < time || (other === time && this.to(middle) < to)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Reads each word once. */
  association(nth: number, { from, type }: Pick<Association, 'from' | 'type'>, properties: Properties): Association {
    const { words, width } = this;
    const at = this.start + nth * width;
    const high = words[at + 3] ?? 0;
    const highest = width === narrow ? 0 : (words[at + 4] ?? 0);
    const to = joined(words[at] ?? 0, (high & 1_023) | ((highest & 2_047) << 10)) as EntityId;
    const time = joined(words[at + 1] ?? 0, ((high >> 10) & 1_023) | ((highest >> 20) << 10));
    return { from, type, to, time, properties, version: joined(words[at + 2] ?? 0, (highest >> 11) & 511) as LogIndex };
  }

  /** Fills both arrays with the edges before `end`, newest first. */
  readEnds(end: number, ids: number[], times: number[]): void {
    const { words, width } = this;
    for (let nth = 0, at = this.start + (end - 1) * width; nth < ids.length; nth++, at -= width) {
      const to = words[at] ?? 0;
      const high = words[at + 3] ?? 0;
      const highest = width === narrow ? 0 : (words[at + 4] ?? 0);
      const toHigh = (high & 1_023) | ((highest & 2_047) << 10);
      // V8 allocates no memory for an integer of 32 bits, but only if it knows that the number is one.
      if (toHigh === 0 && to >= 0) ids[nth] = to;
      else ids[nth] = joined(to, toHigh);
      times[nth] = joined(words[at + 1] ?? 0, ((high >> 10) & 1_023) | ((highest >> 20) << 10));
    }
  }

  /** The edge to `to`, or -1. Goes from the newest one back to `oldest`: recent edges are undone and looked up most often. */
  scan(to: number, oldest: number): number {
    const { words, width } = this;
    const low = to | 0;
    for (let nth = this.count - 1, at = this.start + nth * width; nth >= oldest; nth--, at -= width)
      if (words[at] === low && this.to(nth) === to) return nth;
    return -1;
  }

  /** Moves the edges from `from` up to `end`, so that they begin at `target`. */
  move(target: number, from: number, end: number): void {
    const { start, width } = this;
    if (target !== from && from < end)
      this.words.copyWithin(start + target * width, start + from * width, start + end * width);
  }

  /** Returns the target, which has as many edges, and is wide enough for these. */
  copyTo(target: PackedEdges): PackedEdges {
    const { words, width, count } = this;
    for (let nth = 0, from = this.start, to = target.start; nth < count; nth++, from += width)
      for (let word = 0; word < target.width; word++) target.words[to++] = word < width ? (words[from + word] ?? 0) : 0;
    target.ownBytes = this.ownBytes;
    return target;
  }
}

export function widthFor({ to, time, version, tag }: EdgeNumbers): number {
  if (tag === notShared) return withProperties;
  return to < twoTo42 && time >= 0 && time < twoTo42 && version < twoTo32 ? narrow : wide;
}

export function wordsFor(count: number, width: number): number {
  return headWordsFor(width) + count * width;
}

function joined(low: number, high: number): number {
  return (low >>> 0) + high * twoTo32;
}

function headWordsFor(width: number): number {
  return width === withProperties ? 2 : 1;
}
