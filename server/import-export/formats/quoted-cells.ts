/** Cells in quotes, as RFC 4180 defines them. */
import { isMissing } from './cell-values.ts';

/** A text whose quotes say that it is meant as it stands. */
export class LiteralText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Whether an import might take this text for something else, unless it has quotes. */
export function isAmbiguous(text: string): boolean {
  // Comments, frames and errors of spreadsheets; addresses and numbers that are rewritten in a column of names.
  const isMarked = /^[#%`|(\uFF0B-\uFF19]|^<[^\s@]+@|^\d+\.0+$|^[\d.]+e[+-]?\d+$/i.test(text);
  return isMarked || text !== text.trim() || isMissing(text);
}

export interface Cell {
  readonly text: string;
  readonly isQuoted: boolean;
}

/** Whether the writer puts quotes around texts that need none. Its quotes then say nothing about a value. */
export function hasNeedlessQuotes(cells: readonly Cell[], separator: string): boolean {
  return cells.some(
    ({ text, isQuoted }) =>
      isQuoted && !/^'|["\r\n\uFEFF]/.test(text) && !text.includes(separator) && !isAmbiguous(text),
  );
}

/** Reads the cells of one record line by line, so that each character is read once. */
export class RecordCells {
  readonly cells: Cell[] = [];
  /** A quote within quotes was not doubled. It counts as a part of the text. */
  hasStrayQuote = false;
  readonly #separator: string;
  /** The text so far of the cell whose quote is open. Null: none is. */
  #open: string | null = null;

  constructor(separator: string) {
    this.#separator = separator;
  }

  get isComplete(): boolean {
    return this.#open === null;
  }

  /** `lineEnd`: the characters that ended the line. They belong to a cell that goes on. */
  add(line: string, lineEnd: string): this {
    for (let at = 0; at <= line.length; at += 1) {
      if (this.#open !== null) at = this.#readQuoted(line, at);
      else if (line[at] === '"') this.#open = '';
      else {
        const separator = line.indexOf(this.#separator, at);
        const end = separator < 0 ? line.length : separator;
        this.cells.push({ text: line.slice(at, end), isQuoted: false });
        at = end;
      }
    }
    if (this.#open !== null) this.#open += lineEnd;
    return this;
  }

  /** Reads up to the next quote. Returns the last position that it has dealt with. */
  #readQuoted(line: string, from: number): number {
    const quote = line.indexOf('"', from);
    const text = (this.#open ?? '') + line.slice(from, quote < 0 ? line.length : quote);
    this.#open = quote < 0 ? text : `${text}"`;
    if (quote < 0) return line.length;
    if (line[quote + 1] === '"') return quote + 1;
    let end = quote + 1;
    while (line[end] !== this.#separator && line[end]?.trim() === '') end += 1;
    if (end < line.length && line[end] !== this.#separator) {
      this.hasStrayQuote = true;
      return quote;
    }
    this.cells.push({ text, isQuoted: true });
    this.#open = null;
    return end;
  }
}
