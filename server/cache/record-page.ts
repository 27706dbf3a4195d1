/**
 * Records of a cache on their way to another one: a row of numbers and a row of texts, which are read in the order in which they were written.
 * A page is never stored.
 */

/** Raise it with every change of what a page holds, also of `packed-values.ts`. Caches with different formats exchange no pages. */
export const pageFormat = 1;

export interface RecordPage {
  /** Doubles, little-endian. */
  readonly numbers: Uint8Array;
  /** A JSON array. Unlike UTF-8, JSON keeps half of a surrogate pair, and parsing gives each text its own memory. */
  readonly texts: string;
}

/**
 * Types, layouts of entities and shared properties of edges have codes that mean something only in one cache. So the first use of a code in a
 * page is followed by its meaning.
 */
type CodeKind = 'type' | 'layout' | 'tag';

const numberBytes = 8;

export class PageWriter {
  #numbers = new DataView(new ArrayBuffer(1_024));
  #end = 0;
  readonly #texts: string[] = [];
  #characters = 0;
  readonly #explained: Record<CodeKind, Set<number>> = { type: new Set(), layout: new Set(), tag: new Set() };

  /** An estimate. */
  get bytes(): number {
    return this.#end + this.#characters;
  }

  number(value: number): void {
    if (this.#end === this.#numbers.byteLength) {
      const larger = new Uint8Array(2 * this.#end);
      larger.set(new Uint8Array(this.#numbers.buffer));
      this.#numbers = new DataView(larger.buffer);
    }
    this.#numbers.setFloat64(this.#end, value, true);
    this.#end += numberBytes;
  }

  text(value: string): void {
    this.#texts.push(value);
    this.#characters += value.length;
  }

  /** Writes the meaning of a code, unless the page has it. */
  explain(kind: CodeKind, code: number, meaning: () => string): void {
    if (this.#explained[kind].has(code)) return;
    this.#explained[kind].add(code);
    this.text(meaning());
  }

  finish(): RecordPage {
    return { numbers: new Uint8Array(this.#numbers.buffer, 0, this.#end), texts: JSON.stringify(this.#texts) };
  }
}

export class PageReader {
  readonly #numbers: DataView;
  #offset = 0;
  readonly #texts: readonly unknown[];
  #nth = 0;

  constructor({ numbers, texts }: RecordPage) {
    const parsed: unknown = JSON.parse(texts);
    this.#numbers = new DataView(numbers.buffer, numbers.byteOffset, numbers.byteLength);
    this.#texts = Array.isArray(parsed) ? parsed : [];
  }

  get isDone(): boolean {
    return this.#offset === this.#numbers.byteLength;
  }

  number(): number {
    return this.#numbers.getFloat64((this.#offset += numberBytes) - numberBytes, true);
  }

  text(): string {
    const text = this.#texts[this.#nth++];
    if (typeof text !== 'string') throw new Error('a page of records lacks a text');
    return text;
  }

  /** Returns a function that translates the codes of one kind. Call that wherever the writer has called `explain`. */
  codes<Meaning, Context = void>(translate: (meaning: string, context: Context) => Meaning) {
    const known = new Map<number, Meaning>();
    return (code: number, context: Context): Meaning => {
      const meaning = known.get(code) ?? translate(this.text(), context);
      known.set(code, meaning);
      return meaning;
    };
  }
}
