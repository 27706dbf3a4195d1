/** Counts and adds up entries in groups. It must agree with `groupsBranch` in `server/store/index-branches.ts`. */
import type { EntityId } from '../identifiers.ts';
import { compareInDirection } from './directions.ts';
import { largestFirst, type Group, type GroupsQuery } from './indexed-query.ts';
import { compareValues } from './operators.ts';
import { absentValue, endValue, numberOf, sortableNumber } from './property-indexes.ts';

export type Grouping = Pick<GroupsQuery, 'by' | 'of' | 'order' | 'length'>;
export type GroupKey = Grouping['by'][number];

/** The value of a property in its index, or the end of a single association. That is null if there is none. */
export type GroupCell = string | EntityId | null;

export class Groups {
  readonly #grouping: Grouping;
  readonly #tallies: Tally[] = [];
  readonly #root = new Tally([]);
  /** Many entities have the same number, which is parsed only once. */
  #numbers: Map<string, number> | undefined;

  constructor(grouping: Grouping) {
    this.#grouping = grouping;
  }

  /** Returns a function that adds one entry, given how to read its cells. */
  adder<Entry>(cellsOf: (key: GroupKey) => (entry: Entry) => GroupCell): (id: EntityId, entry: Entry) => void {
    const { by, of, order: { sumOf } = largestFirst } = this.#grouping;
    const grouping = by.map(cellsOf);
    const added = of === null ? null : cellsOf(of);
    const sorting = sumOf === null || sumOf === of ? null : cellsOf(sumOf);
    return (id, entry) => {
      let tally = this.#root;
      for (const cellOf of grouping) tally = tally.within(cellOf(entry));
      if (tally.count === 0) this.#tallies.push(tally);
      const value = added === null ? absentValue : String(added(entry));
      tally.add(id, value, this.#numberIn(value));
      if (sorting !== null) (tally.sorting ??= new Sum()).add(this.#numberIn(String(sorting(entry))));
    };
  }

  /** The first groups, in their order. */
  sorted(): readonly Group[] {
    const { of, order = largestFirst, length } = this.#grouping;
    const sign = order.isDescending ? -1 : 1;
    const sumOf = (tally: Tally): string => (order.sumOf === of ? tally.sum : tally.sorting)?.sortable ?? absentValue;
    const byNumber = (one: Tally, other: Tally): number =>
      order.sumOf === null ? sign * (one.count - other.count) : compareInDirection(order, sumOf(one), sumOf(other));
    this.#tallies.sort((one, other) => byNumber(one, other) || compareKeys(one.values, other.values));
    return this.#tallies.slice(0, length).map((tally) => tally.group());
  }

  #numberIn(value: string): number | null {
    if (value === absentValue) return null;
    let number = (this.#numbers ??= new Map<string, number>()).get(value);
    if (number === undefined) this.#numbers.set(value, (number = numberOf(value)));
    return number;
  }
}

function compareKeys(one: readonly string[], other: readonly string[]): number {
  let order = 0;
  for (let nth = 0; order === 0 && nth < one.length; nth++) order = compareValues(one[nth] ?? '', other[nth] ?? '');
  return order;
}

/** The numbers of one group. If it has only the first values, it leads to the groups that begin with them. */
class Tally {
  readonly values: readonly string[];
  count = 0;
  sum: Sum | null = null;
  /** Of the property by whose sum the groups are sorted, if that is another one. */
  sorting: Sum | null = null;
  #next: Map<GroupCell, Tally> | null = null;
  #example = 0 as EntityId;
  #least: string | null = null;
  #greatest: string | null = null;

  constructor(values: readonly string[]) {
    this.values = values;
  }

  within(cell: GroupCell): Tally {
    let tally = (this.#next ??= new Map<GroupCell, Tally>()).get(cell);
    if (tally === undefined)
      this.#next.set(cell, (tally = new Tally(this.values.concat(typeof cell === 'string' ? cell : endValue(cell)))));
    return tally;
  }

  add(id: EntityId, value: string, number: number | null): void {
    if (this.count++ === 0 || id < this.#example) this.#example = id;
    if (number === null) return;
    if (this.#least === null || value < this.#least) this.#least = value;
    if (this.#greatest === null || value > this.#greatest) this.#greatest = value;
    (this.sum ??= new Sum()).add(number);
  }

  group(): Group {
    const { present, total } = this.sum ?? { present: 0, total: 0 };
    const sum = mayOverflow(present, this.#least) || mayOverflow(present, this.#greatest) ? Infinity : total;
    const { values, count } = this;
    return { values, example: this.#example, count, present, sum, least: this.#least, greatest: this.#greatest };
  }
}

function mayOverflow(count: number, value: string | null): boolean {
  return value !== null && !Number.isFinite(count * numberOf(value));
}

/** The Kahan-Babuška summation, as in SQLite. */
class Sum {
  /** How many values were added. */
  present = 0;
  #sum = 0;
  /** What rounding has lost of the sum. */
  #lost = 0;
  #sortable: string | undefined;

  /** Read it only after the last value was added. */
  get sortable(): string {
    return (this.#sortable ??= this.present === 0 ? absentValue : sortableNumber(this.total));
  }

  get total(): number {
    return Number.isFinite(this.#sum) ? this.#sum + this.#lost : this.#sum;
  }

  add(number: number | null): void {
    if (number === null) return;
    const sum = this.#sum + number;
    this.#lost += Math.abs(this.#sum) > Math.abs(number) ? this.#sum - sum + number : number - sum + this.#sum;
    this.#sum = sum;
    this.present += 1;
  }
}
