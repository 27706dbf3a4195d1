import { isKept } from '#schema/exact-numbers.ts';
import { bracketedItems, hasBrackets, refuseList } from './cell-lists.ts';
import { beginningOf, timeText, TimesSeen, type Example } from './cell-times.ts';
import { booleanIn, dictionaryIn, exactNumberIn, isMissing, isSurelyMissing, lookOf, numberIn } from './cell-values.ts';
import {
  isWholeNumber,
  jsonIn,
  numberWith,
  refuseSpreadsheetError,
  unescaped,
  withPlainDigits,
} from './cell-values.ts';
import type { Look, PropertyValue } from './cell-values.ts';
import { FormatError } from './format-error.ts';
import { plainValue, statedTimeMs, stringOrJson } from './json-values.ts';
import { LiteralText } from './quoted-cells.ts';

const itemKinds = ['given', 'text', 'number', 'boolean', 'time'] as const;

/** The kind of a single value of a declared property. `given`: as JSON has it. */
export type ItemKind = (typeof itemKinds)[number];

/** The kind of a value. `json`: a cell of a table that holds JSON, or else a string. */
export type ValueKind = ItemKind | `${ItemKind}[]` | 'json' | 'dictionary';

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

export const noHabits: Habits = { missingWords: new Set(), hasEscapes: false };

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
  /** Its values name other entities. */
  readonly isName?: boolean;
  /** An entity without a name is shown with this value. */
  readonly isLabel?: boolean;
  readonly writing: Writing;
}

/** Words among numbers stay strings as long as there are at least this many numbers for each. Otherwise the numbers are strings too. */
const numbersPerWordMin = 10;

/** A text whose backslashes could all be escapes of `mysql -B` or of PostgreSQL's COPY. */
const escaped = /^(?:[^\\]|\\[\\ntrbfv0N])*$/;

const unclear = ['1,234', '1.234', '1 234'] as const;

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
  /** For a declared list: the items of all its values, which decide together. */
  readonly #items: Column | null;
  #hasOtherBackslashes = false;
  #hasMinus = false;
  /** Its values name entities, and so far all are whole numbers. pandas writes these as `11.0` if a cell is empty. */
  #areNumberedNames: boolean;
  #known: Meaning | null = null;

  constructor(form: ColumnForm) {
    this.form = form;
    this.#areNumberedNames = form.isName === true && form.writing.isTable;
    const kind = itemKinds.find((each) => form.isDeclared === true && form.kind === `${each}[]`);
    this.#items = kind === undefined ? null : new Column({ ...form, kind, writing: writtenByPrograms });
  }

  /** Throws FormatError if the value must be refused. */
  see(value: unknown, line: number): void {
    const { isDeclared = false, isTime: isOfTime = false, kind, writing } = this.form;
    if (value instanceof LiteralText) {
      const isText = kind === 'text' || kind === 'json' || (kind === null && /^\s*#/.test(value.text));
      return isText ? undefined : this.see(value.text.trim(), line);
    }
    if (writing.isTable && typeof value === 'string') refuseSpreadsheetError(value);
    if (this.#items !== null) for (const item of this.#itemsIn(value, noHabits) ?? []) this.#items.see(item, line);
    else if (isDeclared && kind !== 'text') this.#declaredValue(value, { isKnown: false });
    const hasTimes = isOfTime || kind === 'time';
    const text = hasTimes ? timeText(value) : value;
    const isCertain = kind === 'given' || kind === 'json' || (kind === 'text' && !writing.isTable);
    if (typeof text !== 'string' || text === '' || (isCertain && !isOfTime)) return;
    if (hasTimes && this.#times.see(beginningOf(text), line) === 'date') return;
    if (writing.mayHaveEscapes && text.includes('\\') && !escaped.test(text)) this.#hasOtherBackslashes = true;
    const look = this.#lookOf(text);
    this.#hasMinus ||= text.startsWith('-') && !['word', 'missing'].includes(look);
    this.#areNumberedNames &&= look === 'missing' || isWholeNumber(text);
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
    if (this.#items !== null) return this.#items.refusal;
    if (this.form.isDeclared !== true || this.form.kind === 'text') return null;
    for (const example of [this.#looks.get('1,234'), this.#looks.get('1.234'), ...this.#times.open]) {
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
    if (kind === 'given') return value as PropertyValue;
    const plain = kind === 'time' ? timeText(value) : plainValue(value);
    const text = typeof plain === 'number' && kind === 'boolean' ? String(plain) : plain;
    if (typeof text !== 'string') return text as PropertyValue;
    if (kind === 'json')
      return isSurelyMissing(text) ? undefined : (jsonIn(text, withoutApostrophe(text)) ?? undefined);
    if (isMissing(text)) return undefined;
    if (kind === 'time') return this.#times.declaredTime(text, { isKnown });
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

  /** The items of a declared list. Undefined: the list is missing. Throws FormatError. */
  #itemsIn(value: unknown, habits: Habits): readonly unknown[] | undefined {
    const { kind } = this.form;
    const isAbsent = (each: unknown): boolean =>
      each === null || (kind !== 'text[]' && typeof each === 'string' && isMissing(each));
    if (value === undefined || value === 'null' || isAbsent(value)) return undefined;
    if (typeof value === 'string' && (isSurelyMissing(value) || habits.missingWords.has(value))) return undefined;
    const items = typeof value === 'string' ? this.#split(value, habits) : [value].flat();
    if (kind === 'given[]') return items;
    if (items.some(isAbsent))
      refuse(`${stringOrJson(value).slice(0, 60)} has a missing value, which a list cannot hold`);
    const isNested = (item: unknown): boolean => typeof plainValue(item) === 'object' && statedTimeMs(item) === null;
    return items.some(isNested) ? refuseList(stringOrJson(value)) : items;
  }

  #split(text: string, habits: Habits): readonly unknown[] {
    const { kind, writing } = this.form;
    if (hasBrackets(text)) {
      const read = (form: string) => bracketedItems(form, { areJson: kind === 'given[]' });
      // The first reading does not know yet whether the file has escapes, so both readings accept both forms.
      const [plain, other] = [read(text), writing.mayHaveEscapes ? read(unescaped(text)) : null];
      return (habits.hasEscapes ? (other ?? plain) : (plain ?? other)) ?? refuseList(text);
    }
    // `100,200,300` may be one number or three.
    if (kind === 'number[]' && /,|\d\s+\d/.test(text)) refuseList(text);
    const items = this.#textOf(text, habits).split(';');
    return kind === 'text[]' ? items : items.map((item) => item.trim());
  }

  /** Unlike an empty cell, an empty string in a list is a value. */
  #itemOf(item: unknown): PropertyValue {
    if (this.form.kind === 'text') return stringOrJson(plainValue(item));
    return this.#declaredValue(item, { isKnown: true }) ?? (item as PropertyValue);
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

  /** The property value of a cell. Undefined if the value is missing. */
  valueOf(value: unknown, habits: Habits): PropertyValue | undefined {
    const { kind, isDeclared = false, writing } = this.form;
    if (value === null || value === undefined || value === '') return undefined;
    if (value instanceof LiteralText) {
      if (kind === 'json') return jsonIn(value.text, withoutApostrophe(value.text)) ?? undefined;
      if (kind === 'text[]' && /^(?:NULL|null|NaN)$/.test(value.text)) return [value.text];
      const isText = (kind === 'text' || kind === null) && this.#meaning.are === 'texts';
      return isText ? this.#textOf(value.text, habits) : this.valueOf(value.text.trim(), habits);
    }
    if (kind === 'given') return value as PropertyValue;
    const items = this.#items;
    if (items !== null) return this.#itemsIn(value, habits)?.map((item) => items.#itemOf(item));
    const isEscapedJson = kind === 'json' && habits.hasEscapes && typeof value === 'string' && escaped.test(value);
    if (isDeclared && kind !== 'text')
      return (isEscapedJson ? jsonIn(unescaped(value), null) : null) ?? this.#declaredValue(value, { isKnown: true });
    if (typeof value !== 'string') return kind === 'text' ? stringOrJson(plainValue(value)) : (value as PropertyValue);
    const { are } = this.#meaning;
    if (writing.isTable && (isSurelyMissing(value) || habits.missingWords.has(value))) return undefined;
    if (this.#hasWordsForMissing() && isMissing(value)) return undefined;
    if (this.#areNumberedNames) return value.replace(/[.,]0+$/, '');
    if (kind === 'dictionary') return dictionaryIn(value) ?? value;
    if (kind === 'text[]') return value.split(';');
    if (kind === 'number[]') return value.split(';').map((item) => exactNumberIn(item) ?? item);
    if (kind === 'boolean') return booleanIn(value) ?? value;
    if (are === 'booleans') return value.toLowerCase() === 'true';
    return (are === 'numbers' ? this.#numberOf(value) : null) ?? this.#textOf(value, habits);
  }

  /** The time of an edge as ISO 8601. Undefined: it is missing. Null: the value is no time, or not surely one. */
  timeOf(value: unknown): string | null | undefined {
    if (value instanceof LiteralText) return this.timeOf(value.text.trim());
    const text = timeText(value);
    return isMissing(text) ? undefined : this.#times.timeOf(beginningOf(text));
  }

  /** Which value stays a string although it, or the rest of the column, looks like something else. */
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
    return [`${shown} stays a string${example === but && are === 'texts' ? ', and so does the column' : ''}`];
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
    return withoutApostrophe(hasEscapes ? unescaped(text) : text);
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
