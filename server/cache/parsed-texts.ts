import { bound } from '#server/graph/bound.ts';
import { TextPool } from './text-pool.ts';

/** How many values that are read often are held as objects as well: a power of two, one for about this many bytes of the cache. */
const objects = { min: 16_384, max: bound(65_536, { small: 8 }), cacheBytesEach: 8_192 };
/** The same for those that were added or read last. Most are displaced while they are young, which costs the garbage collector nothing. */
const recentObjects = bound(1_024, { small: 4 });
/** Only for texts up to this length, so that the objects have a bound in bytes: 2 KB each, though 250 bytes are usual. */
const objectTextMax = 1_024;
/** The same for longer texts that were read last, so that an operation does not copy one for each time that it reads it. */
const largeObjects = bound(64, { small: 1 });

/** Values that are held as texts outside the heap, each found by its position. Some are held as objects too, and are not parsed. */
export class ParsedTexts<Value> {
  readonly #texts = new TextPool();
  /** For reading. Only this class adds and removes texts. */
  readonly texts: Pick<TextPool, 'get' | 'byteAt' | 'bytes'> = this.#texts;
  readonly #valueOf: (text: string, position: number) => Value;
  readonly #recent = new Objects<Value>(recentObjects);
  readonly #large = new Objects<Value>(largeObjects);
  readonly #frequent: Objects<Value>;
  /** The positions that were parsed last, by their low bits. A value that is parsed again counts as frequent, so a scan displaces none of those. */
  readonly #parsed: Int32Array;

  constructor(parse: (text: string, position: number) => Value, cacheBytes = 0) {
    const wanted = Math.min(objects.max, Math.max(objects.min, cacheBytes / objects.cacheBytesEach));
    const length = 2 ** Math.floor(Math.log2(wanted));
    this.#valueOf = parse;
    this.#frequent = new Objects(length);
    this.#parsed = new Int32Array(length).fill(-1);
  }

  /** `value`: what the text stands for, if the caller has it. */
  add(text: string, value?: Value): number {
    const position = this.#texts.add(text);
    if (value !== undefined && text.length <= objectTextMax) this.#recent.set(position, value);
    return position;
  }

  get(position: number): Value {
    return this.#frequent.get(position) ?? this.#recent.get(position) ?? this.#parse(position);
  }

  remove(position: number): void {
    this.#texts.remove(position);
    this.#recent.delete(position);
    this.#large.delete(position);
    this.#frequent.delete(position);
  }

  clear(): void {
    this.#texts.clear();
    this.#recent.clear();
    this.#large.clear();
    this.#frequent.clear();
  }

  #parse(position: number): Value {
    const large = this.#large.get(position);
    if (large !== null) return large;
    const text = this.#texts.get(position);
    const value = this.#valueOf(text, position);
    const slot = position & (this.#parsed.length - 1);
    if (text.length > objectTextMax) this.#large.set(position, value);
    else (this.#parsed[slot] === position ? this.#frequent : this.#recent).set(position, value);
    this.#parsed[slot] = position;
    return value;
  }
}

/** Values by the low bits of their positions. Each displaces the one that has its slot. */
class Objects<Value> {
  readonly #values: (Value | null)[];
  readonly #positions: Int32Array;
  readonly #mask: number;

  /** `length`: a power of two. */
  constructor(length: number) {
    this.#values = Array.from({ length }, () => null);
    this.#positions = new Int32Array(length).fill(-1);
    this.#mask = length - 1;
  }

  get(position: number): Value | null {
    const slot = position & this.#mask;
    return this.#positions[slot] === position ? (this.#values[slot] ?? null) : null;
  }

  set(position: number, value: Value | null): void {
    const slot = position & this.#mask;
    this.#values[slot] = value;
    this.#positions[slot] = position;
  }

  delete(position: number): void {
    if (this.get(position) !== null) this.set(position, null);
  }

  clear(): void {
    this.#values.fill(null);
  }
}
