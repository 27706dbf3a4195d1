/** Counts and adds up the entities of a list in groups. It must agree with `groupsBranch` in `server/store/index-branches.ts`. */
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Group, GroupsQuery } from '#server/graph/query/indexed-query.ts';
import { absentValue, numberOf } from '#server/graph/query/property-indexes.ts';
import type { IndexRead } from './index-read.ts';
import { rowsOfList, type Plan } from './list-query.ts';
import { idOf } from './ordered-index.ts';
import { firstValues, valueInKey } from './sort-keys.ts';

/** It reads the list in the order of the grouped values and then of the added one. So the keys of the rows have all values. */
export function groupsOfList(read: IndexRead, query: GroupsQuery, plan: Plan): readonly Group[] {
  const { type, within, where, by, of, length } = query;
  const order = (of === null ? by : [...by, of]).map((property) => ({ property, isDescending: false }));
  const { rows, ordersAt } = rowsOfList(
    read,
    { kind: 'indexed', type, within, where, order, after: null, length: Infinity },
    plan,
  );
  const tallies: Tally[] = [];
  let tally: Tally | undefined;
  let [lastKey, prefix, value, number] = ['', '', absentValue, 0];
  for (const row of rows) {
    const { key } = row;
    if (tally === undefined || (key !== lastKey && !key.startsWith(prefix))) {
      if (!read.charge(1 / 2)) return [];
      prefix = firstValues(key, ordersAt + by.length);
      tally = new Tally(
        by.map((_, nth) => valueInKey(key, ordersAt + nth)),
        idOf(row),
      );
      tallies.push(tally);
    }
    if (of !== null && key !== lastKey) {
      if (!read.charge(1 / 4)) return [];
      value = valueInKey(key, ordersAt + by.length);
      number = value === absentValue ? 0 : numberOf(value);
    }
    lastKey = key;
    tally.add(idOf(row), value, number);
  }
  const groups = tallies.map((each) => each.group());
  return groups.sort((one, other) => other.count - one.count).slice(0, length);
}

/** The numbers of one group. Its values must be added in ascending order. */
class Tally {
  readonly #values: readonly string[];
  #example: EntityId;
  #count = 0;
  #present = 0;
  #sum = 0;
  /** What rounding has lost of the sum. This is the Kahan-Babuška summation, as in SQLite. */
  #lost = 0;
  #least: string | null = null;
  #greatest: string | null = null;

  constructor(values: readonly string[], example: EntityId) {
    this.#values = values;
    this.#example = example;
  }

  add(id: EntityId, value: string, number: number): void {
    this.#count += 1;
    if (id < this.#example) this.#example = id;
    if (value === absentValue) return;
    this.#present += 1;
    this.#least ??= value;
    this.#greatest = value;
    const sum = this.#sum + number;
    this.#lost += Math.abs(this.#sum) > Math.abs(number) ? this.#sum - sum + number : number - sum + this.#sum;
    this.#sum = sum;
  }

  group(): Group {
    const [present, least, greatest] = [this.#present, this.#least, this.#greatest];
    const mayOverflow = [least, greatest].some((each) => each !== null && !Number.isFinite(present * numberOf(each)));
    const sum = mayOverflow ? Infinity : this.#sum + this.#lost;
    return { values: this.#values, example: this.#example, count: this.#count, present, sum, least, greatest };
  }
}
