/** What a single text of a file can mean. What it does mean depends on the rest of its column. */
import { isKept, roundedNumber } from '#schema/exact-numbers.ts';
import { FormatError } from './format-error.ts';

/** Only lines of JSON and dictionaries of Python have objects as values. */
export type PropertyValue =
  | string
  | number
  | boolean
  | readonly PropertyValue[]
  | { readonly [name: string]: PropertyValue };

const spreadsheetError =
  /^#(?:N\/A|REF!|VALUE!|DIV\/0!|NAME\?|NULL!|NUM!|SPILL!|CALC!|FIELD!|BLOCKED!|CONNECT!|BUSY!|UNKNOWN!|GETTING_DATA)/;
const digits = /^\d+$/;
const missing = /^(?:nan|null|none|nil|na|n\/a|-)?$/i;
/** The form of texts that `mysql -B`, PostgreSQL and pandas write for a missing value, and nobody for anything else. */
const surelyMissing = /^(?:\\N|NULL|NaN)?$/;
const zeros = /^(\d+)[.,]0+$/;
/** As numpy writes whole numbers, and spreadsheets write long ones. */
const scientific = /^\d+(?:[.,]\d*)?e[+-]?\d+$/i;

export function isSpreadsheetError(cell: string): boolean {
  return cell.startsWith('#') && spreadsheetError.test(cell);
}

export function refuseSpreadsheetError(cell: string): void {
  // A text may begin with such a word.
  if (isSpreadsheetError(cell) && !/\s/.test(cell))
    throw new FormatError(`${cell} is an error of a spreadsheet, not a value`);
}

/** Whether the cell stands for a missing value if its column holds numbers. */
export function isMissing(cell: string): boolean {
  return missing.test(cell) || isSurelyMissing(cell);
}

/** Whether the cell stands for a missing value in any column. */
export function isSurelyMissing(cell: string): boolean {
  return surelyMissing.test(cell);
}

export function isWholeNumber(cell: string): boolean {
  if (digits.test(cell)) return true;
  return !isGrouped(cell) && (zeros.test(cell) || (scientific.test(cell) && Number.isInteger(valueOf(cell))));
}

/** `1.000` and `1,000` may be 1 or 1000. */
function isGrouped(cell: string): boolean {
  return /^-?[1-9]\d{0,2}[.,]\d{3}$/.test(cell);
}

function valueOf(cell: string): number {
  return Number(cell.replace(',', '.'));
}

/**
 * The name of an entity. `isNumber`: all names of the column are whole numbers, so `1.0` and `1.0e+00`, which some programs write, become
 * `1`, and a word such as `none` stands for a missing name. `isOfTable`: so does `NULL`. Throws FormatError.
 */
export function nameIn(cell: string, { isNumber = false, isOfTable = false } = {}): string {
  if (digits.test(cell)) return cell;
  if (cell === '' || (isOfTable && isSurelyMissing(cell)) || (isNumber && isMissing(cell)))
    throw new FormatError('an id is missing');
  refuseSpreadsheetError(cell);
  if (scientific.test(cell) && (isNumber || /E\+/.test(cell))) return wholeNumberIn(cell);
  if (isNumber && isWholeNumber(cell)) return zeros.exec(cell)?.[1] ?? cell;
  const typed = withPlainDigits(cell);
  if (digits.test(typed)) return typed;
  const [, address] = /^<([^\s<>@]+@[^\s<>@]+)>$/.exec(cell) ?? [];
  return (address ?? cell).normalize('NFC');
}

function wholeNumberIn(cell: string): string {
  const value = valueOf(cell);
  if (!Number.isInteger(value)) return cell;
  const [mantissa = '', exponent = '0'] = cell.replace(',', '.').toLowerCase().split('e');
  const decimals = mantissa.split('.')[1]?.length ?? 0;
  if (!Number.isSafeInteger(value) || decimals < Number(exponent))
    throw new FormatError(`the id ${cell} was rounded by a spreadsheet: save that column as text`);
  return String(value);
}

/** Null if the cell is not a number. `hasDecimalCommas`: `1,5` is a number too, because commas do not separate the cells. */
export function numberIn(cell: string, hasDecimalCommas = false): number | null {
  const text = hasDecimalCommas && /^[+-]?\d+,\d+$/.test(cell) ? cell.replace(',', '.') : cell;
  if (!/^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i.test(text)) return null;
  const value = Number(text);
  return Number.isFinite(value) ? value : null;
}

/**
 * How a text looks. `1.5` and `1,5`: a number with a decimal point or comma, also `1,250.75` and `1.250,75`. `1.234` and `1,234`: that, or
 * thousands. `1 234`: thousands, or a code, as `1,234,567` too. `code`: digits that would change if they became a number, such as those of
 * `02139`, `12e5` and of numbers beyond 2^53. `+1`: a number, or a code such as `+41`.
 */
export type Look =
  | 'whole'
  | '1.5'
  | '1,5'
  | '1.234'
  | '1,234'
  | '1 234'
  | '+1'
  | 'code'
  | 'boolean'
  | 'missing'
  | 'word';

/** `31.12.2024`, `12/31/2024`, `31-12-2024`. */
export const yearLast = /^(\d{1,2})([./-])(\d{1,2})\2(\d{4})(?=$| )/;
const plain = /^-?(?:0|[1-9]\d*|(?=\.\d))(?:\.(\d*))?(?:(e[+-]?)(\d+))?$/i;
const grouped = /^-?[1-9]\d{0,2}(?:([.,'’\s])\d{3})(?:\1\d{3})*(?:(?!\1)([.,])\d+)?$/;

export function lookOf(cell: string): Look {
  if (/^-?(?:0|[1-9]\d{0,14})$/.test(cell)) return 'whole';
  const text = withPlainDigits(cell);
  if (!/^[+-]?[.,]?\d/.test(text)) {
    if (isMissing(text)) return 'missing';
    return /^(?:true|false)$/i.test(text) ? 'boolean' : 'word';
  }
  // Dates and times are words.
  if (yearLast.test(text)) return 'word';
  if (text.startsWith('+')) return ['whole', '1.5', '1.234'].includes(lookOf(text.slice(1))) ? '+1' : 'code';
  const [thousands, sign = '', point] = grouped.exec(text) ?? [];
  if (thousands !== undefined) {
    if (point !== undefined) return point === ',' ? '1,5' : '1.5';
    return isGrouped(text) ? (sign === ',' ? '1,234' : '1.234') : '1 234';
  }
  if (/^-?(?:0|[1-9]\d*),\d+$/.test(text)) return '1,5';
  const [number, decimals, exponent = '', power = ''] = plain.exec(text) ?? [];
  if (number === undefined) return /^[+-]?[\d.,'’\s]+(?:e[+-]?\d+)?$/i.test(text) ? 'code' : 'word';
  // Programs write 1e+05, 1.5e-7 and 1.0E10. A spreadsheet shortens 123456789012 to 1.23457E+11.
  const isShortened = exponent === 'E+' && (decimals ?? '').length < Number(power);
  const isHash = exponent.length === 1 && decimals === undefined;
  const isExact = !isShortened && !isHash && Number.isFinite(Number(text)) && isKept(text.replace(/[.e].*$/i, ''));
  return isExact ? '1.5' : 'code';
}

/** A number as programs write it, if it keeps all digits. */
export function exactNumberIn(text: string): number | null {
  return /^[\d.e+-]+$/i.test(text) && ['whole', '1.5', '1.234'].includes(lookOf(text)) ? Number(text) : null;
}

/** The value of a text that looks like a number. `point`: the decimal sign of its column. Null: it is none after all. */
export function numberWith(cell: string, point: '.' | ','): number | null {
  const text = withPlainDigits(cell);
  const written = point === '.' ? text.replaceAll(/[,'’\s]/g, '') : text.replaceAll(/[.'’\s]/g, '').replace(',', '.');
  const value = Number(written);
  return Number.isFinite(value) ? value : null;
}

/** Digits as Japanese and Chinese keyboards type them become the usual ones. */
export function withPlainDigits(text: string): string {
  return /^[\uFF0B-\uFF19]+$/.test(text) ? text.normalize('NFKC') : text;
}

const truths: ReadonlyMap<string, boolean> = new Map([
  ...['true', 't', 'yes', 'y', '1'].map((word) => [word, true] as const),
  ...['false', 'f', 'no', 'n', '0'].map((word) => [word, false] as const),
]);

/** As programs write it: `True`, the `t` of PostgreSQL, the `1` of MySQL. Null if the cell is none of these words. */
export function booleanIn(cell: string): boolean | null {
  return truths.get(cell.toLowerCase()) ?? null;
}

/** In Python: a string in quotes, a bracket of a tuple, a comma before the end of a list, or a word such as `7` or `datetime.date(2020, 1, 1)`. */
const pythonToken =
  /'((?:[^'\\]|\\.)*)'|"((?:[^"\\]|\\.)*)"|([()])|,\s*(?=[\])}])|([^[\](){},:'"\s][^[\](){},:'"]*(?:\([^()]*\))?)/g;
const pythonWords: ReadonlyMap<string, string> = new Map([
  ['True', 'true'],
  ['False', 'false'],
  ['None', 'null'],
  ['nan', 'null'],
]);

/** What NetworkX writes behind an edge: `{'weight': 7}`. Words, and numbers that would be rounded, become texts. Null: not readable. */
export function dictionaryIn(text: string): PropertyValue | null {
  const json = text.replaceAll(
    pythonToken,
    (_, single?: string, double?: string, bracket?: string, written?: string): string => {
      const quoted = single ?? double;
      if (quoted !== undefined) return JSON.stringify(unescaped(quoted));
      if (written === undefined) return bracket === undefined ? '' : bracket === '(' ? '[' : ']';
      const word = written.trim();
      return pythonWords.get(word) ?? JSON.stringify(exactNumberIn(word) ?? word);
    },
  );
  try {
    return JSON.parse(json, (_name, value: unknown) => value ?? undefined) as PropertyValue;
  } catch {
    return null;
  }
}

/** The escapes of Python, `mysql -B` and PostgreSQL's COPY. */
const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f', v: '\v', 0: '' };

export function unescaped(text: string): string {
  return text.replaceAll(/\\(.)/gs, (_, sign: string) => escapes[sign] ?? sign);
}

/** `otherwise`: the result if the text is no JSON. Throws FormatError if a number in it would lose digits. */
export function jsonIn(text: string, otherwise: string | null): PropertyValue | null {
  const rounded = roundedNumber(text);
  if (rounded !== null) throw new FormatError(rounded);
  try {
    return JSON.parse(text) as PropertyValue | null;
  } catch {
    return otherwise;
  }
}
