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

/** The groups that have the same first values. */
interface Branch {
  next: Map<GroupCell, Branch> | null;
  tally: Tally | null;
}

export class Groups {
  readonly #grouping: Grouping;
  readonly #tallies: Tally[] = [];
  readonly #root: Branch = { next: null, tally: null };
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
      const tally = this.#tallyOf(id, entry, grouping);
      const value = added === null ? absentValue : String(added(entry));
      tally.add(id, value, this.#numberIn(value));
      if (sorting !== null) tally.sorting.add(this.#numberIn(String(sorting(entry))));
    };
  }

  /** The first groups, in their order. */
  sorted(): readonly Group[] {
    const { of, order = largestFirst, length } = this.#grouping;
    const sign = order.isDescending ? -1 : 1;
    const rows = this.#tallies.map((tally) => {
      const { present, total } = order.sumOf === of ? tally.sum : tally.sorting;
      return { group: tally.group(), sum: present === 0 ? absentValue : sortableNumber(total) };
    });
    rows.sort(({ group: one, sum }, { group: other, sum: otherSum }) => {
      const byNumber =
        order.sumOf === null ? sign * (one.count - other.count) : compareInDirection(order, sum, otherSum);
      return byNumber || compareKeys(one, other);
    });
    return rows.slice(0, length).map(({ group }) => group);
  }

  #tallyOf<Entry>(id: EntityId, entry: Entry, grouping: readonly ((entry: Entry) => GroupCell)[]): Tally {
    let branch = this.#root;
    const cells = grouping.map((cellOf) => cellOf(entry));
    for (const cell of cells) {
      const next = (branch.next ??= new Map<GroupCell, Branch>());
      const known = next.get(cell);
      branch = known ?? { next: null, tally: null };
      if (known === undefined) next.set(cell, branch);
    }
    if (branch.tally === null) this.#tallies.push((branch.tally = new Tally(cells.map(valueOfCell), id)));
    return branch.tally;
  }

  #numberIn(value: string): number | null {
    if (value === absentValue) return null;
    let number = (this.#numbers ??= new Map<string, number>()).get(value);
    if (number === undefined) this.#numbers.set(value, (number = numberOf(value)));
    return number;
  }
}

function valueOfCell(cell: GroupCell): string {
  return typeof cell === 'string' ? cell : endValue(cell);
}

function compareKeys(one: Group, other: Group): number {
  return one.values.reduce((order, value, nth) => order || compareValues(value, other.values[nth] ?? ''), 0);
}

/** The numbers of one group. */
class Tally {
  readonly sum = new Sum();
  /** Of the property by whose sum the groups are sorted, if that is another one. */
  readonly sorting = new Sum();
  readonly #values: readonly string[];
  #example: EntityId;
  #count = 0;
  #least: string | null = null;
  #greatest: string | null = null;

  constructor(values: readonly string[], example: EntityId) {
    this.#values = values;
    this.#example = example;
  }

  add(id: EntityId, value: string, number: number | null): void {
    this.#count += 1;
    if (id < this.#example) this.#example = id;
    if (number === null) return;
    if (this.#least === null || value < this.#least) this.#least = value;
    if (this.#greatest === null || value > this.#greatest) this.#greatest = value;
    this.sum.add(number);
  }

  group(): Group {
    const [{ present, total }, least, greatest] = [this.sum, this.#least, this.#greatest];
    const mayOverflow = [least, greatest].some((each) => each !== null && !Number.isFinite(present * numberOf(each)));
    const sum = mayOverflow ? Infinity : total;
    return { values: this.#values, example: this.#example, count: this.#count, present, sum, least, greatest };
  }
}

/** The Kahan-Babuška summation, as in SQLite. */
class Sum {
  /** How many values were added. */
  present = 0;
  #sum = 0;
  /** What rounding has lost of the sum. */
  #lost = 0;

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
