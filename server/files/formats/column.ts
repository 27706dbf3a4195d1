import { isKept } from '#schema/exact-numbers.ts';

/** The kind of a value. `texts` and `numbers` are lists with semicolons between the items. `given`: as JSON has it. */
export type ValueKind = 'given' | 'text' | 'number' | 'boolean' | 'time' | 'dictionary' | 'texts' | 'numbers';

/** How a file writes its values. */
export interface Writing {
  /** People or spreadsheets may have written the file: texts have no kinds, and a word such as NULL stands for a missing value. */
  readonly isTable: boolean;
  /** `1,5` is a number, because commas do not separate the values. */
  readonly hasDecimalCommas: boolean;
  /** `1.234` may be 1234, as spreadsheets show it in many languages. */
  readonly hasGroupingDots: boolean;
  /** `\n` may be the end of a line, as `mysql -B` and PostgreSQL write it between tabs. */
  readonly mayHaveEscapes: boolean;
}

/** What all columns of a file have shown together. */
export interface Habits {
  /** The words that stand for missing values between numbers. They do so between texts too. */
  readonly missingWords: ReadonlySet<string>;
  /** Backslashes begin escapes, because a database wrote the file. */
  readonly hasEscapes: boolean;
}

/** GraphML, GEXF and JSON lines: programs write numbers for programs. */
export const writtenByPrograms: Writing = {
  isTable: false,
  hasDecimalCommas: false,
  hasGroupingDots: false,
  mayHaveEscapes: false,
};

export interface ColumnForm {
  readonly title: string;
  /** The property that gets its values. */
  readonly name: string;
  /** The kind of its values, if the file or a declared type tells it. */
  readonly kind: ValueKind | null;
  /** A declared type requires this kind, so a value that is not of it is refused. */
  readonly isDeclared?: boolean;
  /** Its values are the times of edges, if they can be. */
  readonly isTime?: boolean;
  /** An entity without a name is shown with this value. */
  readonly isLabel?: boolean;
  readonly writing: Writing;
}

/** Words among numbers stay texts as long as there are at least so many numbers for each. Otherwise the numbers are texts too. */
const numbersPerWordMin = 10;
/** Years of friendships. Other small numbers count steps. */
const years = { min: 1800, max: 2200 };
/** KONECT and others write one of these for an unknown time. */
const unknownTimes: ReadonlySet<number> = new Set([0, -1]);

/** The escapes of `mysql -B` and of PostgreSQL's COPY. */
const escapes: ReadonlyMap<string, string> = new Map([
  ['n', '\n'],
  ['t', '\t'],
  ['r', '\r'],
  ['b', '\b'],
  ['f', '\f'],
  ['v', '\v'],
  ['0', ''],
]);
const escaped = /^(?:[^\\]|\\[\\ntrbfv0N])*$/;

const unclear = ['1,234', '1.234', '1 234'] as const;

interface Example {
  readonly line: number;
  readonly text: string;
}

interface Meaning {
  readonly are: 'numbers' | 'booleans' | 'texts';
  /** A value that keeps the column, or only itself, from being numbers. */
  readonly but?: Example | undefined;
}

/**
 * A column of a table, a field of JSON lines or a property of an XML file. The first reading of the file shows it all values (`see`), the
 * second one gets their meaning (`valueOf`, `timeOf`). **A value whose meaning is not sure stays the text that stands in the file.**
 */
export class Column {
  readonly form: ColumnForm;
  /** The first value of each look, and how many there are. */
  readonly #looks = new Map<Look, Example & { count: number }>();
  /** The words that may stand for a missing value, each with its first line. */
  readonly #missing = new Map<string, number>();
  readonly #times = new TimesSeen();
  #hasOtherBackslashes = false;
  #hasMinus = false;
  #known: Meaning | null = null;

  constructor(form: ColumnForm) {
    this.form = form;
  }

  /** Throws FormatError if the value must be refused. */
  see(value: unknown, line: number): void {
    const { isDeclared = false, isTime: isOfTime = false, kind, writing } = this.form;
    if (writing.isTable && typeof value === 'string') refuseSpreadsheetError(value);
    if (isDeclared && kind !== 'text') this.#declaredValue(value, { isKnown: false });
    const hasTimes = isOfTime || kind === 'time';
    const text = hasTimes && typeof value === 'number' ? String(value) : value;
    const isCertain = kind === 'given' || (kind === 'text' && !writing.isTable);
    if (typeof text !== 'string' || text === '' || (isCertain && !isOfTime)) return;
    if (hasTimes && this.#times.see(beginningOf(text), line) === 'date') return;
    if (writing.mayHaveEscapes && text.includes('\\') && !escaped.test(text)) this.#hasOtherBackslashes = true;
    const look = this.#lookOf(text);
    this.#hasMinus ||= text.startsWith('-') && !['word', 'missing'].includes(look);
    const seen = this.#looks.get(look);
    if (seen === undefined) this.#looks.set(look, { line, text, count: 1 });
    else seen.count += 1;
    if (look === 'missing' && !this.#missing.has(text)) this.#missing.set(text, line);
    this.#known = null;
  }

  #lookOf(text: string): Look {
    const look = lookOf(text);
    const { hasDecimalCommas, hasGroupingDots } = this.form.writing;
    if (look === '1,5' && !hasDecimalCommas) return 'code';
    return look === '1.234' && !hasGroupingDots ? '1.5' : look;
  }

  /** After the first reading: a value that a declared type does not take, because the whole column leaves its meaning open. */
  get refusal(): { readonly line: number; readonly cause: string } | null {
    if (this.form.isDeclared !== true || this.form.kind === 'text') return null;
    for (const example of [this.#looks.get('1,234'), this.#looks.get('1.234'), this.#times.openDate]) {
      if (!example) continue;
      try {
        this.#declaredValue(example.text, { isKnown: true });
      } catch (error) {
        if (!(error instanceof FormatError)) throw error;
        return { line: example.line, cause: error.message };
      }
    }
    return null;
  }

  /**
   * A value for a declared property. Undefined: it is missing. Throws FormatError if it is not of the kind. Until the whole column `isKnown`, any
   * meaning that a value can have will do.
   */
  #declaredValue(value: unknown, { isKnown }: { readonly isKnown: boolean }): PropertyValue | undefined {
    const { kind } = this.form;
    if (value === null || value === undefined || value === '') return undefined;
    const text = typeof value === 'number' && (kind === 'time' || kind === 'boolean') ? String(value) : value;
    if (typeof text !== 'string') return value as PropertyValue;
    if (kind === 'texts') return text.split(';');
    if (kind === 'numbers')
      return text.split(';').map((item) => (/^-?\d+$/.test(item) && !isKept(item) ? null : numberIn(item)) ?? item);
    if (isMissing(text) || isSurelyMissing(text)) return undefined;
    if (kind === 'time') return timeIn(text, isKnown ? this.#times.order : (ordersOf(text)?.[0] ?? null));
    const shown = JSON.stringify(text.slice(0, 60));
    if (kind === 'boolean') return booleanIn(text) ?? refuse(`${shown} is neither true nor false`);
    const look = this.#lookOf(text);
    const ungrouped = look === '1 234' ? withPlainDigits(text).replaceAll(/[.,'’\s]/g, '') : text;
    if (/^[+-]?\d+$/.test(ungrouped) && !isKept(ungrouped.replace('+', '')))
      refuse(`${shown} has more digits than a number keeps`);
    const sign =
      look === '1.234' || look === '1,234' ? (isKnown ? this.#signOfGrouped(look) : '.') : look === '1,5' ? ',' : '.';
    if (sign === null)
      refuse(`${shown} may have thousands or decimals: write it without the ${look === '1,234' ? 'comma' : 'dot'}`);
    const isNumber = ['1.5', '1,5', '1.234', '1,234'].includes(look);
    return (
      (isNumber ? numberWith(text, sign) : numberIn(ungrouped, this.form.writing.hasDecimalCommas)) ??
      refuse(`${shown} is no number`)
    );
  }

  /** The decimal sign that other values of the column show. Null: none of them does, or they contradict each other. */
  get #decimalSign(): '.' | ',' | null {
    const [hasPoints, hasCommas] = [this.#countOf('1.5') > 0, this.#countOf('1,5') > 0];
    return hasPoints === hasCommas ? null : hasPoints ? '.' : ',';
  }

  /** For a declared number. Without any sign of decimal commas, `1.250` has decimals, as databases write them. */
  #signOfGrouped(look: '1.234' | '1,234'): '.' | ',' | null {
    return this.#decimalSign ?? (look === '1.234' && this.#countOf('1,5') === 0 ? '.' : null);
  }

  /** The words that stand for missing values here: those among numbers or booleans. */
  get missingWords(): readonly string[] {
    return this.#hasWordsForMissing() ? [...this.#missing.keys()] : [];
  }

  /** Whether a database wrote the column: null means that it does not tell. */
  get isOfDatabase(): boolean | null {
    if (!this.form.writing.mayHaveEscapes || this.#hasOtherBackslashes) return false;
    return this.#missing.has('NULL') || this.#missing.has(String.raw`\N`) ? true : null;
  }

  /** Undefined: the value is missing. */
  valueOf(value: unknown, habits: Habits): PropertyValue | undefined {
    const { kind, isDeclared = false, writing } = this.form;
    if (value === null || value === undefined || value === '') return undefined;
    if (kind === 'given') return value as PropertyValue;
    if (isDeclared && kind !== 'text') return this.#declaredValue(value, { isKnown: true });
    if (typeof value !== 'string') return kind === 'text' ? JSON.stringify(value) : (value as PropertyValue);
    const { are } = this.#meaning;
    if (writing.isTable && (isSurelyMissing(value) || habits.missingWords.has(value))) return undefined;
    if (this.#hasWordsForMissing() && isMissing(value)) return undefined;
    if (kind === 'dictionary') return dictionaryIn(value) ?? value;
    if (kind === 'texts') return value.split(';');
    if (kind === 'numbers') return value.split(';').map((item) => exactNumberIn(item) ?? item);
    if (kind === 'boolean') return booleanIn(value) ?? value;
    if (are === 'booleans') return value.toLowerCase() === 'true';
    return (are === 'numbers' ? this.#numberOf(value) : null) ?? this.#textOf(value, habits);
  }

  /** The time of an edge as ISO 8601. Undefined: it is missing. Null: the value is no time, or not surely one. */
  timeOf(value: unknown): string | null | undefined {
    const text = typeof value === 'string' ? value : JSON.stringify(value ?? '');
    return isMissing(text) || isSurelyMissing(text) ? undefined : this.#times.timeOf(beginningOf(text));
  }

  /** Which value stays a text although it, or the rest of the column, looks like something else. */
  doubts(habits: Habits): readonly string[] {
    const { title, kind, isDeclared = false, isTime: isOfTime = false } = this.form;
    if (isDeclared && kind !== 'text') {
      const grouped = kind === 'number' && this.#decimalSign === null ? this.#looks.get('1.234') : undefined;
      if (grouped === undefined) return [];
      return [
        `${title}: "${grouped.text}" in line ${grouped.line} is read with decimals: write thousands without the dot`,
      ];
    }
    const isUnsure = ([text]: readonly [string, number]): boolean =>
      !isSurelyMissing(text) && !habits.missingWords.has(text);
    const [text = '', line = 0] = [...this.#missing].find(isUnsure) ?? [];
    const { are, but } = this.#meaning;
    const example = isOfTime ? this.#times.doubt : (but ?? (text === '' ? null : { text, line }));
    if (example === null) return [];
    const shown = `${title}: ${JSON.stringify(example.text.slice(0, 60))} in line ${example.line}`;
    if (isOfTime) return [`${shown} is not surely a time, and becomes a property`];
    return [`${shown} stays a text${example === but && are === 'texts' ? ', and so does the column' : ''}`];
  }

  #numbers(): number {
    return [...this.#looks].reduce(
      (sum, [look, { count }]) => (['word', 'boolean', 'missing'].includes(look) ? sum : sum + count),
      0,
    );
  }

  #numberOf(text: string): number | null {
    const look = this.#lookOf(text);
    if (look === 'word' || look === 'boolean') return null;
    const isAfterComma = look === '1,5' || (look !== '1.5' && this.#countOf('1,5') > 0);
    return numberWith(text, isAfterComma ? ',' : '.');
  }

  #countOf(look: Look): number {
    return this.#looks.get(look)?.count ?? 0;
  }

  /** Among numbers, a word such as NA stands for a missing one. */
  #hasWordsForMissing(): boolean {
    return this.form.kind === 'number' || this.#meaning.are !== 'texts';
  }

  get #meaning(): Meaning {
    this.#known ??= this.#decide();
    return this.#known;
  }

  #decide(): Meaning {
    const numbers = this.#numbers();
    const words = this.#countOf('word') + (numbers > 0 ? this.#countOf('boolean') : 0);
    if (this.form.kind === 'text') return { are: 'texts' };
    if (numbers === 0) return { are: words === 0 && this.#countOf('boolean') > 0 ? 'booleans' : 'texts' };
    // +1 and -1 are numbers, +41 and +49 are not.
    const code = this.#looks.get('code') ?? (this.#hasMinus ? undefined : this.#looks.get('+1'));
    if (code !== undefined) return { are: 'texts', but: code };
    // Whether 1,234 has decimals or thousands, only a number with the other sign, or with surely one of them, can tell.
    const either = unclear.map((look) => this.#looks.get(look)).find((example) => example !== undefined);
    if (either !== undefined && this.#decimalSign === null) return { are: 'texts', but: either };
    const word = this.#looks.get('word') ?? this.#looks.get('boolean');
    if (numbers >= words * numbersPerWordMin) return { are: 'numbers', but: word };
    return { are: 'texts', but: numbers > words ? word : undefined };
  }

  /** An export of tables puts an apostrophe before texts that a spreadsheet would take for a formula. */
  #textOf(text: string, { hasEscapes }: Habits): string {
    if (!this.form.writing.isTable) return text;
    return withoutApostrophe(
      hasEscapes ? text.replaceAll(/\\(.)/gs, (_, sign: string) => escapes.get(sign) ?? sign) : text,
    );
  }
}

function refuse(cause: string): never {
  throw new FormatError(cause);
}

/**
 * The texts that get an apostrophe in front in an exported table: those that a spreadsheet may take for a formula (owasp.org, CSV Injection), and
 * those that would lose an apostrophe of their own in an import.
 */
export const formulaStart = /^'*(?:[\t\r\n]|\s*[=+\-@＝＋－＠])/;

export function withoutApostrophe(text: string): string {
  return text.startsWith("'") && formulaStart.test(text) ? text.slice(1) : text;
}

/** Gephi writes spans and several times as `<[2013-01-01, 2014-01-01]>`. The first one is the time of an edge. */
function beginningOf(text: string): string {
  return /^<?[[(]\s*([^\s,;\])>]+)/.exec(text)?.[1] ?? text;
}

/** Whether the value has more than one time. */
export function isSpan(value: unknown): boolean {
  return typeof value === 'string' && /^<?[[(].*[,;]/.test(value);
}

/** The values of a column of times. Whether a number is a year, a step or seconds since 1970 shows only in all of them. */
class TimesSeen {
  #min = Number.POSITIVE_INFINITY;
  #max = Number.NEGATIVE_INFINITY;
  #isWhole = true;
  #orders: readonly DateOrder[] = ['day first', 'month first'];
  #number: Example | null = null;
  #date: Example | null = null;
  #other: Example | null = null;

  see(text: string, line: number): 'date' | 'other' {
    if (isMissing(text) || isSurelyMissing(text)) return 'other';
    const value = numberIn(text);
    if (value !== null) {
      if (unknownTimes.has(value)) return 'other';
      this.#min = Math.min(this.#min, value);
      this.#max = Math.max(this.#max, value);
      this.#isWhole &&= Number.isInteger(value);
      this.#number ??= { text, line };
      return 'other';
    }
    const orders = ordersOf(text);
    if (orders !== null) {
      this.#orders = this.#orders.filter((order) => orders.includes(order));
      this.#date ??= { text, line };
    } else if (isTime(text)) return 'date';
    else this.#other ??= { text, line };
    return 'other';
  }

  get #numbersAre(): 'seconds' | 'years' | 'steps' {
    if (this.#min >= secondsMin && this.#max < microsecondsMax) return 'seconds';
    return this.#isWhole && this.#min >= years.min && this.#max < years.max ? 'years' : 'steps';
  }

  /** The first date that needs the order of day and month. */
  get openDate(): Example | null {
    return this.#date;
  }

  get order(): DateOrder | null {
    const [order = null, other] = this.#orders;
    return other === undefined ? order : null;
  }

  timeOf(text: string): string | null | undefined {
    const value = numberIn(text);
    if (value === null) {
      try {
        return timeIn(text, this.order);
      } catch {
        return null;
      }
    }
    const are = this.#numbersAre;
    if (are === 'steps') return null;
    if (unknownTimes.has(value)) return undefined;
    return are === 'years' ? `${value}-01-01T00:00:00.000Z` : timeSince1970(value);
  }

  /** A value that is not surely a time. */
  get doubt(): Example | null {
    const step = this.#numbersAre === 'steps' ? this.#number : null;
    return step ?? (this.order === null ? this.#date : null) ?? this.#other;
  }
}

// What a single text of a file can mean. What it does mean depends on the rest of its column.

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

function refuseSpreadsheetError(cell: string): void {
  if (isSpreadsheetError(cell)) throw new FormatError(`${cell} is an error of a spreadsheet, not a value`);
}

/** Whether the cell stands for a missing value if its column holds numbers. */
export function isMissing(cell: string): boolean {
  return missing.test(cell);
}

/** Whether the cell stands for a missing value in any column. */
function isSurelyMissing(cell: string): boolean {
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
type Look = 'whole' | '1.5' | '1,5' | '1.234' | '1,234' | '1 234' | '+1' | 'code' | 'boolean' | 'missing' | 'word';

const plain = /^-?(?:0|[1-9]\d*|(?=\.\d))(?:\.(\d*))?(?:(e[+-]?)(\d+))?$/i;
const grouped = /^-?[1-9]\d{0,2}(?:([.,'’\s])\d{3})(?:\1\d{3})*(?:(?!\1)([.,])\d+)?$/;

function lookOf(cell: string): Look {
  if (/^-?(?:0|[1-9]\d{0,14})$/.test(cell)) return 'whole';
  const text = withPlainDigits(cell);
  if (!/^[+-]?[.,]?\d/.test(text)) {
    if (missing.test(text) || isSurelyMissing(text)) return 'missing';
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
function exactNumberIn(text: string): number | null {
  return /^[\d.e+-]+$/i.test(text) && ['whole', '1.5', '1.234'].includes(lookOf(text)) ? Number(text) : null;
}

/** The value of a text that looks like a number. `point`: the decimal sign of its column. Null: it is none after all. */
function numberWith(cell: string, point: '.' | ','): number | null {
  const text = withPlainDigits(cell);
  const written = point === '.' ? text.replaceAll(/[,'’\s]/g, '') : text.replaceAll(/[.'’\s]/g, '').replace(',', '.');
  const value = Number(written);
  return Number.isFinite(value) ? value : null;
}

/** Digits as Japanese and Chinese keyboards type them become the usual ones. */
function withPlainDigits(text: string): string {
  return /^[\uFF0B-\uFF19]+$/.test(text) ? text.normalize('NFKC') : text;
}

const truths: ReadonlyMap<string, boolean> = new Map([
  ...['true', 't', 'yes', 'y', '1'].map((word) => [word, true] as const),
  ...['false', 'f', 'no', 'n', '0'].map((word) => [word, false] as const),
]);

/** As programs write it: `True`, the `t` of PostgreSQL, the `1` of MySQL. Null if the cell is none of these words. */
function booleanIn(cell: string): boolean | null {
  return truths.get(cell.toLowerCase()) ?? null;
}

/** Also `2024/1/5 9:30`, as spreadsheets write it in Japan and China, and the zone `+00` of PostgreSQL. */
const dateTime =
  /^(\d{4})[-/](\d{1,2})[-/](\d{1,2})(?:[T ](\d{1,2}:\d\d)(?::(\d\d(?:\.\d+)?))?(?: ?([AP])M)?)?\s*(Z|UTC|[+-]\d\d:?\d\d|(?<=:[\d.]+)[+-]\d\d)?$/i;
/** `31.12.2024`, `12/31/2024`, `31-12-2024`. */
const yearLast = /^(\d{1,2})([./-])(\d{1,2})\2(\d{4})(?=$| )/;
/** `5 January 2024`, `Jan 5, 2024`, `Wed, 10 Oct 2018 20:19:24 +0000` of mails, `Wed Oct 10 20:19:24 +0000 2018` of Twitter. */
const withMonthName =
  /^(?:[A-Z][a-z]{2},? )?(?:\d{1,2} [A-Z][a-z]{2,8}|[A-Z][a-z]{2,8} \d{1,2},?)(?: \d{4})?(?: \d{1,2}:\d\d(?::\d\d)?)?( [+-]\d{4}| GMT)?(?: \d{4})?$/;
/** For times from 1973 on, the ranges of seconds, milliseconds and microseconds since 1970 do not overlap. */
export const secondsMin = 1e8;
const microsecondsMax = 1e17;

type DateOrder = 'day first' | 'month first';

/** Which orders of day and month the date allows. Null: it does not begin with a day or a month, or has dots, so that the day comes first. */
function ordersOf(cell: string): readonly DateOrder[] | null {
  const [, first, sign, second] = yearLast.exec(cell) ?? [];
  if (sign === undefined || sign === '.') return null;
  return [
    ...(Number(second) <= 12 ? ['day first' as const] : []),
    ...(Number(first) <= 12 ? ['month first' as const] : []),
  ];
}

function timeSince1970(value: number): string {
  const milliseconds = value < 1e11 ? value * 1000 : value < 1e14 ? value : value / 1000;
  return new Date(Math.round(milliseconds)).toISOString();
}

/** A time as ISO 8601, in UTC if it names no zone. `order`: how to read `02/01/2024`, refused without it. Throws FormatError. */
function timeIn(cell: string, order: DateOrder | null = null): string {
  const value = numberIn(cell);
  if (value !== null && value >= 1000 && value < 3000 && Number.isInteger(value)) return `${value}-01-01T00:00:00.000Z`;
  if (value !== null && value >= secondsMin && value < microsecondsMax) return timeSince1970(value);
  const [named, zoneOfNamed] = withMonthName.exec(cell) ?? [];
  if (named !== undefined && /\d{4}/.test(cell)) {
    const time = new Date(zoneOfNamed === undefined ? `${cell} UTC` : cell);
    if (!Number.isNaN(time.getTime())) return time.toISOString();
  }
  const written = cell.replace(yearLast, (whole, first: string, sign: string, second: string, year: string) => {
    if (sign === '.' || order === 'day first') return [year, second, first].join('-');
    return order === 'month first' ? [year, first, second].join('-') : whole;
  });
  const [, year, month = '', day = '', clock = '0:00', seconds = '00', half, zone = 'Z'] = dateTime.exec(written) ?? [];
  const date = [year, month.padStart(2, '0'), day.padStart(2, '0')].join('-');
  const offset = zone.toUpperCase() === 'UTC' ? 'Z' : /^[+-]\d\d$/.test(zone) ? `${zone}:00` : zone;
  const time = new Date(`${date}T${in24Hours(clock, half)}:${seconds}${offset}`);
  // Date takes 2024-02-30 for a day in March.
  const isDay = new Date(`${date}T00:00Z`).getUTCDate() === Number(day);
  if (!Number.isNaN(time.getTime()) && isDay) return time.toISOString();
  throw new FormatError(
    `${JSON.stringify(cell.slice(0, 60))} is no time that can be read: write it like 2024-12-31T18:30:00Z`,
  );
}

/** `half`: the first letter of AM or PM. */
function in24Hours(clock: string, half: string | undefined): string {
  const [hours = '', minutes] = clock.split(':');
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (half.toUpperCase() === 'P' ? 12 : 0);
  return `${String(hour).padStart(2, '0')}:${minutes}`;
}

export function isTime(cell: string): boolean {
  try {
    timeIn(cell);
    return true;
  } catch {
    return false;
  }
}

/** In Python: a text in quotes, a bracket of a tuple, a comma before the end of a list, or a word such as `7` or `datetime.date(2020, 1, 1)`. */
const pythonToken =
  /'((?:[^'\\]|\\.)*)'|"((?:[^"\\]|\\.)*)"|([()])|,\s*(?=[\])}])|([^[\](){},:'"\s][^[\](){},:'"]*(?:\([^()]*\))?)/g;
const pythonWords: ReadonlyMap<string, string> = new Map([
  ['True', 'true'],
  ['False', 'false'],
  ['None', 'null'],
  ['nan', 'null'],
]);

/** What NetworkX writes behind an edge: `{'weight': 7}`. Words, and numbers that would be rounded, become texts. Null: not readable. */
function dictionaryIn(text: string): PropertyValue | null {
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

function unescaped(text: string): string {
  return text.replaceAll(/\\(.)/g, (_, sign: string) => (sign === 'n' ? '\n' : sign === 't' ? '\t' : sign));
}

export class FormatError extends Error {
  override readonly name = 'FormatError';
  readonly line: number | null;

  constructor(cause: string, line: number | null = null) {
    super(cause);
    this.line = line;
  }
}
