/** Finds the rows in which a spreadsheet sums up the rows above them. In a table of entities, they look like one more entity. */
import { numberIn } from './cell-values.ts';
import type { PlainNode } from './graph-record.ts';

const sumName =
  /^(?:(?:grand |sub-? ?)?totals?|sum|(?:gesamt|zwischen)?summe|gesamt(?:ergebnis)?|ergebnis|total général|somme|suma|soma|totale|totaal|итого|всего|合計|合计|总计)[:：]?$/iu;
const doubtsMax = 10;

/** Sees the rows of a table in their order. A row is left out only if both its name and its numbers say that it has sums. */
export class SumRows {
  /** By column: of all rows so far, and of those since the last row of sums. */
  readonly #totals: number[] = [];
  #subtotals: number[] = [];
  #rows = 0;
  /** The latest row, if its numbers are the sums of all rows above it. */
  #latest: PlainNode | null = null;
  readonly #doubts: string[] = [];
  readonly leftOut = new Set<number>();

  /** Returns whether the row is an entity. */
  see(row: PlainNode): boolean {
    const { line, name, fields } = row;
    const numbers = fields.columns.map((column, index) => {
      const cell = fields.values[index];
      return column !== null && typeof cell === 'string' ? numberIn(cell, true) : null;
    });
    const areSums = (sums: readonly number[]): readonly boolean[] =>
      numbers.flatMap((number, index) => (number === null || number === 0 ? [] : [isNear(number, sums[index] ?? 0)]));
    if (sumName.test(name)) {
      const isSure = this.#rows > 1 && [this.#totals, this.#subtotals].some((sums) => areSums(sums).includes(true));
      if (this.#doubts.length < doubtsMax) this.#doubts.push(isSure ? sure(row) : unsure(row));
      if (isSure) this.leftOut.add(line);
      this.#subtotals = [];
      this.#latest = null;
      return !isSure;
    }
    const matches = areSums(this.#totals);
    // One number that is the sum of two others is often chance.
    const isTelling = this.#rows > 1 && matches.length > 0 && matches.length + this.#rows > 3;
    this.#latest = isTelling && !matches.includes(false) ? row : null;
    this.#rows += 1;
    for (const [index, number] of numbers.entries())
      for (const sums of [this.#totals, this.#subtotals]) sums[index] = (sums[index] ?? 0) + (number ?? 0);
    return true;
  }

  /** After the last row. */
  get doubts(): readonly string[] {
    return this.#latest === null ? this.#doubts : [...this.#doubts, unsure(this.#latest)];
  }
}

/** Spreadsheets show sums rounded. */
function isNear(shown: number, sum: number): boolean {
  return Math.abs(shown - sum) < 0.011;
}

function sure({ line, name }: PlainNode): string {
  return `line ${line}: ${name} has the sums of the rows above it, and is left out`;
}

function unsure({ line, name }: PlainNode): string {
  return `line ${line}: ${name} counts as an entity: if it is a row of sums, remove the line`;
}
