/** Counts and adds up the entities of a list or a type in groups. */
import type { EntityId } from '#server/graph/identifiers.ts';
import { Groups, type GroupCell, type GroupKey } from '#server/graph/query/groups.ts';
import { groupedWhen, type Group, type GroupsQuery } from '#server/graph/query/indexed-query.ts';
import { aggregatedKeys } from '#server/graph/query/touched-by.ts';
import { noEnd } from './column-table.ts';
import type { IndexRead } from './index-read.ts';
import type { ColumnName } from './index-shapes.ts';
import { visitAllMatches } from './matching.ts';
import { planOf, type Attempt, type WantedList } from './planner.ts';
import { cellsOf, testOf, type Plan, type Source } from './sources.ts';

export function groupsOfList(read: IndexRead, query: GroupsQuery, attempt: Attempt): readonly Group[] {
  const { type, within, where } = query;
  const list = { type, within, where, order: null, after: null, length: Infinity, ...columnsOf(read, query) };
  const groups = new Groups(query);
  const plan = planOf(read, list, attempt);
  if (plan === null) return [];
  visitAllMatches(read, plan, (source) => {
    const add = groups.adder((key) => cellsOfKey(read, plan, source, key));
    return (id) => add(id, id);
  });
  return groups.sorted();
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

function cellsOfKey(read: IndexRead, plan: Plan, source: Source, key: GroupKey): (id: EntityId) => GroupCell {
  const cellOf = cellsOf(read, plan, source, columnOfKey(key));
  if (typeof key === 'string') return cellOf;
  const tests = key.when.map((condition) => testOf(read, plan, source, condition));
  return (id) => {
    const cell = tests.every((test) => test(id)) ? cellOf(id) : noEnd;
    return cell === noEnd ? null : cell;
  };
}
