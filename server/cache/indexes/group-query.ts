/** Counts and adds up the entities of a list or a type in groups. It must agree with `groupsBranch` in `server/store/index-branches.ts`. */
import type { EntityId } from '#server/graph/identifiers.ts';
import { compareInDirection } from '#server/graph/query/directions.ts';
import { groupedWhen, largestFirst, type Group, type GroupsQuery } from '#server/graph/query/indexed-query.ts';
import { compareValues } from '#server/graph/query/operators.ts';
import { absentValue, endValue, numberOf, numberValue } from '#server/graph/query/property-indexes.ts';
import { aggregatedKeys } from '#server/graph/query/touched-by.ts';
import { noEnd, type Cell } from './column-table.ts';
import type { IndexRead } from './index-read.ts';
import type { ColumnName } from './index-shapes.ts';
import { visitAllMatches } from './matching.ts';
import { planOf, type Attempt, type WantedList } from './planner.ts';
import type { Source } from './sources.ts';

type GroupKey = GroupsQuery['by'][number];

export function groupsOfList(read: IndexRead, query: GroupsQuery, attempt: Attempt): readonly Group[] {
  const { type, within, where, by, of, order = largestFirst, length } = query;
  const list = { type, within, where, order: null, after: null, length: Infinity, ...columnsOf(read, query) };
  const tallies = new Tallies();
  const isSortedByOther = order.sumOf !== of;
  const numberIn = knownNumbers();
  visitAllMatches(read, planOf(read, list, attempt), (source) => {
    const grouping = by.map((key) => cellsOfKey(source, key));
    const [added, sorting] = [of, isSortedByOther ? order.sumOf : null].map((key) =>
      key === null ? undefined : cellsOfKey(source, key),
    );
    return (id) => {
      const tally = tallies.of(id, grouping);
      const value = String(added?.(id) ?? absentValue);
      tally.add(id, value, numberIn(value));
      if (sorting !== undefined) tally.sorting.add(numberIn(String(sorting(id))));
    };
  });
  return tallies.all
    .map((tally) => {
      const group = tally.group();
      const { present, total } = isSortedByOther ? tally.sorting : tally.sum;
      const sum = present === 0 ? absentValue : numberValue(total);
      return { group, value: order.sumOf === null ? numberValue(group.count) : sum };
    })
    .sort((one, other) => compareInDirection(order, one.value, other.value) || compareKeys(one.group, other.group))
    .slice(0, length)
    .map(({ group }) => group);
}

/** Reads the number in a value of an index, or null if there is none. Many entities have the same one, which is parsed only once. */
function knownNumbers(): (value: string) => number | null {
  const known = new Map<string, number>();
  return (value) => {
    if (value === absentValue) return null;
    let number = known.get(value);
    if (number === undefined) known.set(value, (number = numberOf(value)));
    return number;
  };
}

/** Only a whole cache can keep an association in a table. Without the columns, each entity is read. */
function columnsOf({ graph }: IndexRead, query: GroupsQuery): Pick<WantedList, 'columns' | 'asked'> {
  const associations = query.by.filter((key) => typeof key !== 'string');
  if (associations.length > 0 && !graph.isWhole(query.type)) return {};
  return { columns: [...aggregatedKeys(query), ...associations].map(columnOfKey), asked: groupedWhen(query) };
}

function columnOfKey(key: GroupKey): ColumnName {
  return typeof key === 'string' ? { property: key, isOfAssociation: false } : { association: key.association };
}

function cellsOfKey(source: Source, key: GroupKey): (id: EntityId) => Cell {
  const cellOf = source.cellsOf(columnOfKey(key));
  if (typeof key === 'string') return cellOf;
  const tests = key.when.map(source.testOf);
  return (id) => (tests.every((test) => test(id)) ? cellOf(id) : noEnd);
}

function valueOfCell(cell: Cell): string {
  return typeof cell === 'string' ? cell : endValue(cell === noEnd ? null : cell);
}

function compareKeys(one: Group, other: Group): number {
  return one.values.reduce((order, value, nth) => order || compareValues(value, other.values[nth] ?? ''), 0);
}

/** The groups that have the same first values. */
interface Branch {
  readonly next: Map<Cell, Branch>;
  tally: Tally | null;
}

class Tallies {
  readonly all: Tally[] = [];
  readonly #root: Branch = { next: new Map(), tally: null };

  /** The tally of the group of an entity. */
  of(id: EntityId, grouping: readonly ((id: EntityId) => Cell)[]): Tally {
    let branch = this.#root;
    for (const cellOf of grouping) {
      const [cell, { next }] = [cellOf(id), branch];
      const known = next.get(cell);
      branch = known ?? { next: new Map(), tally: null };
      if (known === undefined) next.set(cell, branch);
    }
    if (branch.tally !== null) return branch.tally;
    const values = grouping.map((cellOf) => valueOfCell(cellOf(id)));
    this.all.push((branch.tally = new Tally(values, id)));
    return branch.tally;
  }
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
