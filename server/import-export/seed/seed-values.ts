/** Gives the values of a seed their meaning with the reader of `import`: all values of a property are one column, and decide together. */
import { hasBrackets } from '#server/import-export/formats/cell-lists.ts';
import { Column, noHabits, writtenByPrograms } from '#server/import-export/formats/column.ts';
import { FormatError } from '#server/import-export/formats/format-error.ts';
import type { PropertyValue } from '#server/import-export/formats/cell-values.ts';
import { plainValue, stringOrJson } from '#server/import-export/formats/json-values.ts';
import type { DeclaredProperty } from '#schema/generated/server.ts';
import { kindOfValue } from './declared-entities.ts';

type Property = Pick<DeclaredProperty, 'name' | 'type' | 'values' | 'isList'>;

/** People type numbers into texts as they would into a spreadsheet. */
const writing = { ...writtenByPrograms, hasDecimalCommas: true, hasGroupingDots: true };

/** All functions throw FormatError, with the line and the name of the property. */
export class SeedValues {
  readonly #columns = new Map<string, Column>();
  #areAllSeen = false;

  /**
   * The value of a property of `owner`, or null if it has none. The first reading only shows most values to their
   * columns, and gets null for them. It gets strings at once, since they may name an entity.
   */
  read(owner: string, property: Property, given: unknown, line: number): PropertyValue | null {
    const { name, isList } = property;
    const kind = isList ? (`${kindOfValue(property)}[]` as const) : kindOfValue(property);
    if (given === null || kind === 'given') return given as PropertyValue | null;
    // Unlike an empty cell, an empty string in JSON is a value.
    if (kind === 'text') return stringOrJson(plainValue(given));
    // Unlike in a cell, semicolons do not separate strings.
    const isOneString = (kind === 'text[]' || kind === 'given[]') && typeof given === 'string' && !hasBrackets(given);
    const value = isOneString ? [given] : given;
    const form = { title: name, name, kind, isDeclared: true, writing };
    const column = this.#columns.getOrInsertComputed(`${owner} ${name} ${kind}`, () => new Column(form));
    if (this.#areAllSeen) return inLine({ name, line }, () => column.valueOf(value, noHabits) ?? null);
    inLine({ name, line }, () => column.see(value, line));
    return null;
  }

  /** Refuses a value whose meaning the other values of its property leave open. */
  endFirstReading(): void {
    for (const { form, refusal } of this.#columns.values())
      if (refusal !== null) throw new FormatError(`${form.name}: ${refusal.cause}`, refusal.line);
    this.#areAllSeen = true;
  }

  /** Values that were read in one of two possible ways. */
  get doubts(): readonly string[] {
    return [...this.#columns.values()].flatMap((column) => column.doubts(noHabits));
  }
}

export function inLine<Result>(
  { name, line }: { readonly name: string; readonly line: number },
  read: () => Result,
): Result {
  try {
    return read();
  } catch (error) {
    throw error instanceof FormatError ? new FormatError(`${name}: ${error.message}`, line) : error;
  }
}
