import { withoutApostrophe, type Column } from './column.ts';
import { nameIn } from './cell-values.ts';
import { FormatError } from './format-error.ts';
import { columnsOf, partsOfName, type ColumnOptions, type NamedColumns, type TableColumn } from './columns.ts';
import { nameOfLine, type Fields, type PlainEdge, type PlainNode } from './graph-record.ts';
import { hasNeedlessQuotes, isAmbiguous, LiteralText, RecordCells, type Cell } from './quoted-cells.ts';

/** The separator between the cells of a row. `white space`: any number of spaces and tabs. `no-break spaces`: also of those. */
export type Separator = '\t' | ';' | ',' | '|' | 'white space' | 'no-break spaces';

export function isSpace(separator: Separator): boolean {
  return separator === 'white space' || separator === 'no-break spaces';
}

export interface Splitting {
  readonly separator: Separator;
  /** Finds the sign that stands between the two ends of an edge, such as ` -> `. It separates them like the separator. */
  readonly arrow: RegExp | null;
  /** Set for a table with a header. A record of its width is then read by RFC 4180, and no guess applies to it. */
  readonly table?: TableShape | undefined;
}

export interface TableShape {
  readonly width: number;
  readonly holds: 'edges' | 'nodes';
  /** Even the header has quotes, so they do not tell a text from a missing value. */
  readonly quotesAll: boolean;
}

/** Some lines of a file. `ends`: the characters that ended each, unless all ended with a line feed. */
export type Lines = readonly string[] & { readonly ends?: readonly string[] };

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
  /** Without the white space around them. */
  readonly cells: readonly string[] | FormatError;
  /** The same, with the texts that their quotes protect. Absent: the row has no quotes. */
  readonly values?: readonly (string | LiteralText)[];
}

/** A record may have any number of lines. This is more than the largest entity takes with all its quotes doubled. */
export const recordBytesMax = 4 * 2 ** 20;
const dictionaryAtEnd = /[\s,;|]*(\{(?:\s*['"].*)?\})\s*$/;
const neverClosed = 'a quote is opened and never closed';

/** A record in which a quote is open. */
interface OpenRecord {
  readonly cells: RecordCells;
  readonly lines: string[];
  bytes: number;
}

/** Splits lines into rows and cells. Quotes are read as in RFC 4180. Empty lines are left out. */
export class RowSplitting {
  readonly #splitting: Splitting;
  readonly #isLeftOut: (text: string, line: number) => boolean;
  #lineNumber = 0;
  #open: OpenRecord | null = null;

  /** `isLeftOut`: whether to skip a line on which a row could begin, for example because it is a comment. */
  constructor(splitting: Splitting, isLeftOut: (text: string, line: number) => boolean = () => false) {
    this.#splitting = splitting;
    this.#isLeftOut = isLeftOut;
  }

  /** Throws FormatError if a record of a table of entities is too large, since the next one cannot be found. */
  rows(lines: Lines, rows: Row[] = []): Row[] {
    for (const [index, line] of lines.entries()) {
      this.#lineNumber += 1;
      const end = lines.ends?.[index] ?? '\n';
      if (this.#open !== null) this.#continue(this.#open, { line, end }, rows);
      else if (line !== '' && !this.#isLeftOut(line, this.#lineNumber)) this.#begin(line, end, rows);
    }
    return rows;
  }

  /** Returns the remaining rows at the end of the file, if a quote is still open there. */
  end(): Row[] {
    const rows: Row[] = [];
    while (this.#open !== null) this.#giveUp(this.#open, rows);
    return rows;
  }

  /** The lines within a broken record may be those of an article, which must not become entities. */
  get #hasLongTexts(): boolean {
    return this.#splitting.table?.holds === 'nodes';
  }

  #begin(text: string, end: string, rows: Row[]): void {
    const { separator, arrow: sign } = this.#splitting;
    const line = this.#lineNumber;
    const separated = sign === null ? text : text.replace(sign, isSpace(separator) ? ' ' : separator);
    const mayEndInDictionary = text.trimEnd().endsWith('}');
    const dictionary =
      mayEndInDictionary && !beginsRecord(text, this.#splitting) ? dictionaryAtEnd.exec(separated) : null;
    const before = dictionary === null ? separated : separated.slice(0, dictionary.index);
    const record = before.includes('"') ? recordIn(before, separator, end) : null;
    if (record?.isComplete === false) {
      const cells = recordIn(separated, separator, end);
      if (cells.hasStrayQuote || cells.isComplete) rows.push({ line, text, cells: new FormatError(neverClosed) });
      else this.#open = { cells, lines: [text], bytes: Buffer.byteLength(text) };
      return;
    }
    const row = record
      ? { line, text, ...this.#cellsOf(record) }
      : { line, text, cells: plainCells(before, separator) };
    // The dictionary behind an edge of NetworkX is one cell, whatever it contains.
    if (dictionary !== null) rows.push({ line, text, cells: [...row.cells, dictionary[1] ?? ''] });
    else if (row.cells.some((cell) => cell !== '')) rows.push(row);
  }

  #continue(open: OpenRecord, { line: text, end }: Record<'line' | 'end', string>, rows: Row[]): void {
    const { cells, lines } = open;
    const line = this.#lineNumber - lines.length;
    lines.push(text);
    open.bytes += Buffer.byteLength(text) + end.length;
    cells.add(isSpace(this.#splitting.separator) ? text.replaceAll(/\s/g, ' ') : text, end);
    const isTooLarge = open.bytes > recordBytesMax;
    if (isTooLarge && this.#hasLongTexts)
      throw new FormatError(`the row has more than ${recordBytesMax} bytes, or ${neverClosed}`, line);
    if (isTooLarge || (cells.hasStrayQuote && (cells.isComplete || !this.#hasLongTexts))) this.#giveUp(open, rows);
    else if (cells.isComplete) {
      rows.push({ line, text: lines.join('\n'), ...this.#cellsOf(cells) });
      this.#open = null;
    }
  }

  /** In a list of edges only the first line is wrong. The others are read as if it were not there. */
  #giveUp({ lines }: OpenRecord, rows: Row[]): void {
    const [first = '', ...others] = lines;
    const line = this.#lineNumber - others.length;
    this.#open = null;
    if (this.#hasLongTexts) {
      const cause = `${neverClosed}, or one within it is not doubled: the row goes on to line ${this.#lineNumber}`;
      rows.push({ line, text: lines.join('\n'), cells: new FormatError(cause) });
      return;
    }
    rows.push({ line, text: first, cells: new FormatError(neverClosed) });
    this.#lineNumber = line;
    this.rows(others, rows);
  }

  #cellsOf(record: RecordCells) {
    const { separator, table } = this.#splitting;
    const all = isSpace(separator) ? record.cells.filter(({ text }) => text.trim() !== '') : record.cells;
    const quotesAll = table?.quotesAll === true || hasNeedlessQuotes(all, isSpace(separator) ? ' ' : separator);
    // R writes quotes around every text, so that NA without quotes is a missing value.
    const isOfR = quotesAll && all.every(({ text, isQuoted }) => isQuoted || unquotedInR.test(text.trim()));
    const cells = all.map(({ text, isQuoted }) => (isOfR && !isQuoted && text === 'NA' ? missingCell : text.trim()));
    const isLiteral = ({ text, isQuoted }: Cell): boolean =>
      isQuoted && !isSpace(separator) && (quotesAll || table === undefined ? text !== text.trim() : isAmbiguous(text));
    return {
      cells,
      values: all.map((cell, index) => (isLiteral(cell) ? new LiteralText(cell.text) : (cells[index] ?? ''))),
    };
  }
}

const missingCell = String.raw`\N`;
const unquotedInR = /^(?:NA|TRUE|FALSE|Inf|-?[\d.e+-]+)?$/;

/** Whether the line is a record with the width of the header, or the first line of one. */
export function beginsRecord(text: string, { separator, table }: Splitting): boolean {
  if (table === undefined) return false;
  const { cells, isComplete, hasStrayQuote } = new RecordCells(separator).add(text, '');
  return isComplete ? cells.length === table.width : !hasStrayQuote && cells.length < table.width;
}

function recordIn(text: string, separator: Separator, end: string): RecordCells {
  if (isSpace(separator)) return new RecordCells(' ').add(text.trim().replaceAll(/\s/g, ' '), end);
  return new RecordCells(separator).add(text, end);
}

function plainCells(text: string, separator: Separator): readonly string[] {
  if (isSpace(separator)) return text.trim().split(separator === 'white space' ? /[ \t]+/ : /\s+/);
  const cells = text.split(separator);
  for (const [index, cell] of cells.entries()) cells[index] = cell.trim();
  return cells;
}

/** The line without the dictionary that NetworkX writes behind an edge. */
export function withoutDictionary(text: string): string {
  return text.endsWith('}') ? text.replace(dictionaryAtEnd, '') : text;
}

type Origin = Pick<PlainEdge, 'line' | 'text'>;

/** Makes records of the rows of a table, or of the lines of JSON with the same fields. */
export class RowRecords {
  readonly holds: 'edges' | 'nodes';
  readonly columns: readonly TableColumn[];
  readonly #isTable: boolean;
  /** The columns that together hold the name of a person. Empty if the column `name` has it. */
  readonly #partsOfName: readonly number[];
  readonly #from: number;
  readonly #to: number;
  readonly #id: number;
  readonly #columns: readonly (Column | null)[];
  readonly #valueIndexes: readonly number[];
  readonly #fullName: Column | null;

  constructor(named: NamedColumns, options: ColumnOptions) {
    const { declared, values, writing } = options;
    this.holds = named.holds;
    this.columns = columnsOf(named, options);
    this.#isTable = writing.isTable;
    this.#partsOfName = named.holds === 'nodes' && declared.kinds?.has('name') ? partsOfName(named.titles) : [];
    const indexOf = (role: TableColumn['role']): number => this.columns.findIndex((column) => column.role === role);
    this.#from = indexOf('from');
    this.#to = indexOf('to');
    this.#id = indexOf('id');
    this.#columns = this.columns.map((column) => (column.role === 'value' ? column.column : null));
    this.#valueIndexes = this.#columns.flatMap((column, index) => (column === null ? [] : [index]));
    const name = { title: 'name', name: 'name', kind: 'text', writing } as const;
    this.#fullName = this.#partsOfName.length === 0 ? null : values.column('node', name);
  }

  /** `cells`: texts, or values of JSON. Throws FormatError. */
  recordOf(cells: readonly unknown[], origin: Origin): PlainEdge | PlainNode {
    if (this.holds === 'nodes') {
      const name = this.#id < 0 ? nameOfLine(origin.line) : this.#name(cells, this.#id);
      return { kind: 'node', ...origin, name, fields: this.#fieldsOfNode(cells) };
    }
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
    const parts = this.#partsOfName.map((index) => cellText(cells[index])).filter((part) => part !== '');
    return { columns: [this.#fullName, ...fields.columns], values: [parts.join(' '), ...cells] };
  }

  #name(cells: readonly unknown[], index: number): string {
    const column = this.columns[index];
    const cell = cells[index];
    const text = cellText(cell);
    // An apostrophe says, as quotes do, that the text is meant as it stands.
    const isLiteral = cell instanceof LiteralText || (this.#isTable && withoutApostrophe(text) !== text);
    if (isLiteral && text !== '') return withoutApostrophe(text).normalize('NFC');
    const isNumber = column !== undefined && 'isNumber' in column && column.isNumber;
    return nameIn(text, { isNumber, isOfTable: this.#isTable });
  }
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || value === '';
}

function cellText(value: unknown): string {
  if (value === null || value === undefined) return '';
  if (value instanceof LiteralText) return value.text.trim();
  return typeof value === 'string' ? value.trim() : JSON.stringify(value);
}
