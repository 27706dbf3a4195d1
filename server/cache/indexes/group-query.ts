/** Counts and adds up the entities of a list or a type in groups. It must agree with `groupsBranch` in `server/store/index-branches.ts`. */
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Group, GroupsQuery } from '#server/graph/query/indexed-query.ts';
import { compareValues } from '#server/graph/query/operators.ts';
import { absentValue, numberOf } from '#server/graph/query/property-indexes.ts';
import type { Cell } from './column-table.ts';
import type { IndexRead } from './index-read.ts';
import type { ColumnName } from './index-shapes.ts';
import { visitAllMatches } from './matching.ts';
import { planOf, type Attempt } from './planner.ts';

export function groupsOfList(read: IndexRead, query: GroupsQuery, attempt: Attempt): readonly Group[] {
  const { type, within, where, length } = query;
  const named = (property: string): ColumnName => ({ property, isOfAssociation: false });
  const [by, added] = [query.by.map(named), query.of === null ? null : named(query.of)];
  const columns = added === null ? by : [...by, added];
  const plan = planOf(read, { type, within, where, order: null, after: null, length: Infinity, columns }, attempt);
  const tallies = new Tallies();
  visitAllMatches(read, plan, (source) => {
    const [grouping, valueOf] = [by.map(source.cellsOf), added && source.cellsOf(added)];
    return (id) => tallies.of(id, grouping).add(id, String(valueOf?.(id) ?? absentValue));
  });
  return tallies.all
    .map((each) => each.group())
    .sort(compareGroups)
    .slice(0, length);
}

function compareGroups(one: Group, other: Group): number {
  return one.values.reduce(
    (order, value, nth) => order || compareValues(value, other.values[nth] ?? ''),
    other.count - one.count,
  );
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
    const values = grouping.map((cellOf) => String(cellOf(id)));
    this.all.push((branch.tally = new Tally(values, id)));
    return branch.tally;
  }
}

/** The numbers of one group. */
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

  add(id: EntityId, value: string): void {
    this.#count += 1;
    if (id < this.#example) this.#example = id;
    if (value === absentValue) return;
    this.#present += 1;
    if (this.#least === null || value < this.#least) this.#least = value;
    if (this.#greatest === null || value > this.#greatest) this.#greatest = value;
    const number = numberOf(value);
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
