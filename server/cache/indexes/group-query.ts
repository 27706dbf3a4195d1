/** Counts and adds up the entities of a list or a type in groups. It must agree with `groupsBranch` in `server/store/index-branches.ts`. */
import { isOneOf } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Group, GroupsQuery, IndexedList } from '#server/graph/query/indexed-query.ts';
import { absentValue, numberOf, valueOfEntity } from '#server/graph/query/property-indexes.ts';
import { compareValues } from '#server/graph/query/scan.ts';
import { reasons, type IndexRead } from './index-read.ts';
import { columnOf } from './index-shapes.ts';
import { countOfList, rowsOfList, type Plan } from './list-query.ts';
import { idOf } from './ordered-index.ts';
import { firstValues, valueInKey } from './sort-keys.ts';
import { shortList } from './sorted-ranges.ts';

/** A larger type gets no index for its aggregates, which would mostly be too long to read. */
const entitiesMax = 40_000;

export function groupsOfList(read: IndexRead, query: GroupsQuery, plan: Plan): readonly Group[] {
  const { within, length } = query;
  // The count only chooses the way, so the answer does not depend on it.
  const isShort = within !== null && (read.graph.view.count(within.from, within.association) ?? Infinity) <= shortList;
  const tallies = isShort ? talliesOfEntities(read, query, within) : talliesOfRows(read, query, plan);
  return tallies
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

/** A short list has no index. */
function talliesOfEntities(
  read: IndexRead,
  { type, where, by, of }: GroupsQuery,
  { from, association }: IndexedList,
): readonly Tally[] {
  const tallies: Tally[] = [];
  const readerOf = (key: string) => {
    const column = columnOf({ declarations: read.graph.declarations, type, association }, { property: key });
    assert(column !== undefined, 'each aggregated property has a declared index');
    return (entity: Entity): string => column.form.valueOf(valueOfEntity(column.property, entity));
  };
  const [grouping, added] = [by.map(readerOf), of === null ? null : readerOf(of)];
  for (const edge of read.list(from, association, shortList + 1)?.edges ?? []) {
    const entity = read.entity(edge.to);
    if (!entity || !isOneOf(type, entity.type) || read.meets(edge.to, where, edge) !== true) continue;
    const values = grouping.map((valueOf) => valueOf(entity));
    let tally = tallies.find((each) => each.isOf(values));
    if (tally === undefined) tallies.push((tally = new Tally(values, edge.to)));
    tally.add(edge.to, added?.(entity) ?? absentValue);
  }
  return tallies;
}

/** Reads the list in the order of the grouped values and then of the added one. So the keys of the rows have all values. */
function talliesOfRows(read: IndexRead, query: GroupsQuery, plan: Plan): readonly Tally[] {
  const { type, within, where, by, of } = query;
  if (
    within === null &&
    plan !== 'few' &&
    countOfList(read, { kind: 'count-indexed', type, within, where: [] }, 'walk') > entitiesMax
  )
    read.giveUp(reasons.tooMany);
  if (!read.isAnswered) return [];
  const order = (of === null ? by : [...by, of]).map((property) => ({ property, isDescending: false }));
  const { rows, ordersAt } = rowsOfList(
    read,
    { kind: 'indexed', type, within, where, order, after: null, length: Infinity },
    plan,
  );
  const tallies: Tally[] = [];
  let tally: Tally | undefined;
  let [lastKey, prefix, value] = ['', '', absentValue];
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
    }
    lastKey = key;
    tally.add(idOf(row), value);
  }
  return tallies;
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

  isOf(values: readonly string[]): boolean {
    return this.#values.every((value, nth) => value === values[nth]);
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
