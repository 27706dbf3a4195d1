import Papa from 'papaparse';
import { withoutApostrophe, type Column, type Writing } from './column.ts';
import { nameIn } from './cell-values.ts';
import { FormatError } from './format-error.ts';
import type { TableColumn } from './columns.ts';
import type { Fields, PlainEdge, PlainNode } from './graph-record.ts';
import type { FileValues } from './file-values.ts';

/** The separator between the cells of a row. `white space`: any number of spaces and tabs. `no-break spaces`: also of those. */
export type Separator = '\t' | ';' | ',' | '|' | 'white space' | 'no-break spaces';

export function isSpace(separator: Separator): boolean {
  return separator === 'white space' || separator === 'no-break spaces';
}

export interface Splitting {
  readonly separator: Separator;
  /** Finds the sign that stands between the two ends of an edge, such as ` -> `. It separates them like the separator. */
  readonly arrow: RegExp | null;
}

// The look-ahead comes first: looking back from every character of a long text would take minutes.
const arrow = /(?=\s*(?:<?[-=]+>|[→↔⇒⇔⟶]))(?<=^[^\t;,|]*)\s*(?:<?[-=]+>|[→↔⇒⇔⟶])\s*/;
const dash = /(?=\s+(?:--?|–|—)\s)(?<=^[^\t;,|]*)\s+(?:--?|–|—)\s+(?=[^\t;,|]*$)/;

/**
 * The sign that nearly all of these lines have behind their first name. Names may contain dashes, so a dash counts only without another
 * separator.
 */
export function arrowIn(lines: readonly string[]): RegExp | null {
  const filled = lines.filter((line) => line.trim() !== '');
  const isUsual = (sign: RegExp): boolean => filled.filter((line) => sign.test(line)).length > 0.8 * filled.length;
  return [arrow, dash].find(isUsual) ?? null;
}

export interface Row {
  readonly line: number;
  readonly text: string;
  readonly cells: readonly string[] | FormatError;
}

/** A quoted cell may contain line ends. A quote that is never closed must not take the rest of the file with it. */
const linesPerRowMax = 100;
const dictionaryAtEnd = /[\s,;|]*(\{(?:\s*['"].*)?\})\s*$/;

/** Splits lines into rows and cells. Quotes are read as in RFC 4180. Empty lines are left out. */
export class RowSplitting {
  readonly #separator: Separator;
  readonly #arrow: RegExp | null;
  readonly #isLeftOut: (text: string, line: number) => boolean;
  #lineNumber = 0;
  /** The lines of a row in which a quote is open. */
  #open: string[] = [];

  /** `isLeftOut`: whether to skip a line on which a row could begin, for example because it is a comment. */
  constructor({ separator, arrow: sign }: Splitting, isLeftOut: (text: string, line: number) => boolean = () => false) {
    this.#separator = separator;
    this.#arrow = sign;
    this.#isLeftOut = isLeftOut;
  }

  rows(lines: readonly string[]): Row[] {
    const rows: Row[] = [];
    for (const line of lines) {
      this.#lineNumber += 1;
      if (this.#open.length > 0) this.#continue(line, rows);
      else if (line !== '' && !this.#isLeftOut(line, this.#lineNumber)) this.#add(line, this.#lineNumber, rows);
    }
    return rows;
  }

  /** Returns the remaining rows at the end of the file, if a quote is still open there. */
  end(): Row[] {
    const rows: Row[] = [];
    while (this.#open.length > 0) this.#giveUp(rows);
    return rows;
  }

  #continue(line: string, rows: Row[]): void {
    this.#open.push(line);
    const text = this.#open.join('\n');
    const cells = line.includes('"') ? quotedCells(text, this.#separator) : null;
    if (cells !== null) {
      rows.push({ line: this.#lineNumber - this.#open.length + 1, text, cells });
      this.#open = [];
    } else if (this.#open.length === linesPerRowMax) this.#giveUp(rows);
  }

  /** The first line is wrong. The others are read as if it were not there. */
  #giveUp(rows: Row[]): void {
    const [first = '', ...others] = this.#open;
    const line = this.#lineNumber - others.length;
    rows.push({ line, text: first, cells: new FormatError('a quote is opened and never closed') });
    this.#open = [];
    this.#lineNumber = line;
    rows.push(...this.rows(others));
  }

  #add(text: string, line: number, rows: Row[]): void {
    const separated =
      this.#arrow === null ? text : text.replace(this.#arrow, isSpace(this.#separator) ? ' ' : this.#separator);
    const cells = text.includes('"') ? quotedCells(separated, this.#separator) : plainCells(separated, this.#separator);
    if (cells === null) this.#open = [text];
    else if (cells.some((cell) => cell !== '')) rows.push({ line, text, cells });
  }
}

function plainCells(text: string, separator: Separator): readonly string[] {
  if (text.endsWith('}') && dictionaryAtEnd.test(text)) return withDictionary(text, separator);
  if (isSpace(separator)) return text.trim().split(separator === 'white space' ? /[ \t]+/ : /\s+/);
  const cells = text.split(separator);
  for (const [index, cell] of cells.entries()) cells[index] = cell.trim();
  return cells;
}

/** The line without the dictionary that NetworkX writes behind an edge. */
export function withoutDictionary(text: string): string {
  return text.endsWith('}') ? text.replace(dictionaryAtEnd, '') : text;
}

/** The dictionary behind an edge of NetworkX is one cell, whatever it contains. */
function withDictionary(text: string, separator: Separator): readonly string[] {
  const [whole = '', dictionary = ''] = dictionaryAtEnd.exec(text) ?? [];
  const before = text.slice(0, -whole.length);
  const cells = before.includes('"') ? quotedCells(before, separator) : plainCells(before, separator);
  return [...(cells ?? [before]), dictionary];
}

/** Null: a quote is still open at the end of the text. */
function quotedCells(text: string, separator: Separator): readonly string[] | null {
  if (dictionaryAtEnd.test(text)) return withDictionary(text, separator);
  const isSpaced = isSpace(separator);
  const { data, errors } = Papa.parse<string[]>(isSpaced ? text.trim().replaceAll(/[^\S\n]/g, ' ') : text, {
    delimiter: isSpaced ? ' ' : separator,
    newline: '\n',
  });
  if (errors.some(({ code }) => code === 'MissingQuotes')) return null;
  const isOfR = text.includes('NA') && quotesAllTexts(text, separator);
  const cells = (data[0] ?? []).map((cell) =>
    isOfR && cell === 'NA' && !text.includes('"NA"') ? missingCell : cell.trim(),
  );
  return isSpaced ? cells.filter((cell) => cell !== '') : cells;
}

const missingCell = String.raw`\N`;

/** R writes quotes around every text, so that NA without quotes is a missing value. */
function quotesAllTexts(text: string, separator: Separator): boolean {
  const quoted = [...text.matchAll(/"(?:[^"]|"")*"/g)].map(([cell]) => cell.slice(1, -1));
  const others = text.replaceAll(/"(?:[^"]|"")*"/g, '').split(isSpace(separator) ? /\s+/ : separator);
  const needsNone = (cell: string): boolean => !/["\s]/.test(cell) && !cell.includes(separator);
  return quoted.some(needsNone) && others.every((cell) => /^(?:NA|TRUE|FALSE|Inf|-?[\d.e+-]+)?$/.test(cell.trim()));
}

/** What the rows of a table hold, or the lines of JSON with the same fields. */
export interface RowForm {
  readonly holds: 'edges' | 'nodes';
  readonly columns: readonly TableColumn[];
  /** The columns that together hold the name of a person. Empty if the column `name` has it. */
  readonly partsOfName: readonly number[];
  readonly writing: Writing;
}

type Origin = Pick<PlainEdge, 'line' | 'text'>;

export class RowRecords {
  readonly #form: RowForm;
  readonly #from: number;
  readonly #to: number;
  readonly #id: number;
  readonly #columns: readonly (Column | null)[];
  readonly #valueIndexes: readonly number[];
  readonly #fullName: Column | null;

  constructor(form: RowForm, values: FileValues) {
    this.#form = form;
    const indexOf = (role: TableColumn['role']): number => form.columns.findIndex((column) => column.role === role);
    this.#from = indexOf('from');
    this.#to = indexOf('to');
    this.#id = indexOf('id');
    this.#columns = form.columns.map((column) => (column.role === 'value' ? column.column : null));
    this.#valueIndexes = this.#columns.flatMap((column, index) => (column === null ? [] : [index]));
    const { writing } = form;
    this.#fullName =
      form.partsOfName.length === 0
        ? null
        : values.column('node', { title: 'name', name: 'name', kind: 'text', writing });
  }

  /** `cells`: texts, or values of JSON. Throws FormatError. */
  recordOf(cells: readonly unknown[], origin: Origin): PlainEdge | PlainNode {
    if (this.#form.holds === 'nodes')
      return { kind: 'node', ...origin, name: this.#name(cells, this.#id), fields: this.#fieldsOfNode(cells) };
    const hasValues = this.#valueIndexes.some((index) => !isEmpty(cells[index]));
    return {
      kind: 'edge',
      ...origin,
      from: this.#name(cells, this.#from),
      to: this.#name(cells, this.#to),
      fields: hasValues ? { columns: this.#columns, values: cells } : null,
    };
  }

  #fieldsOfNode(cells: readonly unknown[]): Fields {
    const fields = { columns: this.#columns, values: cells };
    if (this.#fullName === null) return fields;
    const parts = this.#form.partsOfName.map((index) => textOf(cells[index])).filter((part) => part !== '');
    return { columns: [this.#fullName, ...fields.columns], values: [parts.join(' '), ...cells] };
  }

  #name(cells: readonly unknown[], index: number): string {
    const column = this.#form.columns[index];
    const text = textOf(cells[index]);
    const isNumber = column !== undefined && 'isNumber' in column && column.isNumber;
    const { isTable } = this.#form.writing;
    return nameIn(isTable ? withoutApostrophe(text) : text, { isNumber, isOfTable: isTable });
  }
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || value === '';
}

function textOf(value: unknown): string {
  if (value === null || value === undefined) return '';
  return typeof value === 'string' ? value.trim() : JSON.stringify(value);
}
