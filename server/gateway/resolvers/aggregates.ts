/** Numbers about the entities of a type: counts, sums, averages and bounds, also in groups (`server/declarations/typed/aggregates.ts`). */
import { isObjectType } from 'graphql';
import type { Aggregate } from '#server/declarations/typed/aggregates.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { groupsMax, type Group, type GroupOrder } from '#server/graph/query/indexed-query.ts';
import { directions, type SortDirection } from '#server/graph/query/directions.ts';
import { absentValue, endIn, numberOf } from '#server/graph/query/property-indexes.ts';
import type { OrderBy } from '#server/graph/query/where.ts';
import { andThen } from '../context/maybe-promise.ts';
import { Aggregation, type GroupSummary, type Summary } from '../lists/aggregation.ts';
import { declaredEntity, pageLength } from './arguments.ts';
import { listFieldOf } from '../lists/list-field.ts';
import { planList, type ListArguments } from '../lists/list-plan.ts';
import { withTraits, type FieldResolvers, type Resolver, type ResolverMap } from './resolver.ts';

const groupingMax = 2;

/** One of the numbers, for each property. */
interface Part {
  readonly summary: Summary;
  readonly numberIn: (group: Group) => number | null;
}

export function aggregateResolvers(aggregate: Aggregate): ResolverMap {
  const { type, field, result, group, keys, numbers, bounds } = aggregate;
  const parts = partResolvers(aggregate.summed.length > 0);
  const isGrouped = aggregate.grouped.length + aggregate.associated.length > 0;
  return {
    Query: {
      [field]: withTraits({ bindsCaller: true }, (_, args: ListArguments, context, info) => {
        const list = { type: declaredEntity(context.declarations, type).type, association: null };
        return new Aggregation(context, planList(context, list, args, info), null);
      }),
    },
    [result]: { ...parts, ...(isGrouped ? groupResolvers : {}) },
    ...(isGrouped
      ? {
          [group]: {
            ...parts,
            keys: (summary: GroupSummary) => summary,
          },
          [keys]: Object.fromEntries([
            ...aggregate.grouped.map((name) => [name, keyResolver(type, name)] as const),
            ...aggregate.associated.map((name) => [name, endResolver(name)] as const),
          ]),
        }
      : {}),
    ...(aggregate.summed.length > 0 ? { [numbers]: numberResolvers(aggregate.summed) } : {}),
    [bounds]: numberResolvers(aggregate.bounded),
  };
}

/** Resolves to the numbers about the entities to which the associations of an entity lead. */
export function aggregateOfList(name: string): Resolver {
  const fieldOf = listFieldOf(name);
  return withTraits({ bindsCaller: true }, ({ id: from }: Entity, args: ListArguments, context, info) => {
    const field = fieldOf(args, context, info);
    return new Aggregation(context, field.plan, { field, from });
  });
}

function partResolvers(hasSums: boolean): FieldResolvers {
  const part =
    (numberIn: Part['numberIn']): Resolver =>
    (summary: Summary): Part => ({ summary, numberIn });
  const sums = {
    sum: part(({ present, sum }) => (present === 0 ? null : sum)),
    avg: part(({ present, sum }) => (present === 0 ? null : sum / present)),
  };
  return {
    count: (summary: Summary) => summary.count(),
    ...(hasSums ? sums : {}),
    min: part(({ least }) => (least === null ? null : numberOf(least))),
    max: part(({ greatest }) => (greatest === null ? null : numberOf(greatest))),
  };
}

function numberResolvers(properties: readonly string[]): FieldResolvers {
  return Object.fromEntries(
    properties.map((name): readonly [string, Resolver] => [
      name,
      ({ summary, numberIn: numberOfGroup }: Part) =>
        andThen(summary.about(name), (found) => {
          const number = found === null ? null : numberOfGroup(found);
          if (number === null || Number.isFinite(number)) return number;
          throw new GraphError('LIMIT_EXCEEDED', `the values of ${name} are too large to be added up`);
        }),
    ]),
  );
}

interface GroupArguments {
  readonly by: readonly string[];
  readonly first?: number | null;
  readonly skip?: number | null;
  readonly orderBy?: { readonly count?: SortDirection | null; readonly sum?: OrderBy | null } | null;
}

/** All rows of a field get the same arguments, so these are read once. */
const pageOfGroups = oncePer(({ by, first = null, skip, orderBy }: GroupArguments) => {
  const start = skip ?? 0;
  const end = start + pageLength(first);
  if (start < 0 || end > groupsMax)
    throw new GraphError('BAD_INPUT', `skip must be from 0 to ${groupsMax - pageLength(first)}, not ${start}`);
  // A client that names no length expects all groups. One more shows whether it gets them.
  return { start, end, by: groupingOf(by), order: orderOf(orderBy), length: first === null ? end + 1 : end };
});

const allGroups = oncePer(({ by }: GroupArguments) => ({ by: groupingOf(by), length: groupsMax + 1 }));

const groupResolvers: FieldResolvers = {
  groups: (aggregation: Aggregation, args: GroupArguments, context) => {
    const page = pageOfGroups(args);
    return andThen(aggregation.groups(page), (groups) => {
      if (groups.length > page.end) context.markPartial('groups');
      return groups.slice(page.start, page.end);
    });
  },
  groupCount: (aggregation: Aggregation, args: GroupArguments) =>
    andThen(aggregation.groups(allGroups(args)), ({ length }) => (length > groupsMax ? null : length)),
};

function groupingOf(by: readonly string[]): readonly string[] {
  const names = [...new Set(by)];
  if (names.length === 0 || names.length > groupingMax)
    throw new GraphError('BAD_INPUT', `by takes one or ${groupingMax} properties, not ${names.length}`);
  return names;
}

/** The order of the groups. Undefined if the largest groups come first, which a leader of any version can answer. */
function orderOf(orderBy: GroupArguments['orderBy']): GroupOrder | undefined {
  const given = [[null, orderBy?.count] as const, ...Object.entries(orderBy?.sum ?? {})].flatMap(([sumOf, direction]) =>
    direction ? { sumOf, ...directions[direction] } : [],
  );
  if (given.length > 1)
    throw new GraphError('BAD_INPUT', `orderBy of groups takes the count or one sum, not ${given.length} numbers`);
  const [order] = given;
  return order?.sumOf === null && order.isDescending ? undefined : order;
}

/** The entity to which a single association leads from all entities of a group. */
function endResolver(name: string): Resolver {
  return ({ by, values }: GroupSummary, _args, { reader }) => {
    const id = endIn(values[by.indexOf(name)] ?? absentValue);
    return id === null ? null : reader.entity(id);
  };
}

/** The value of a group, as the entity type shows that of one of its entities. */
function keyResolver(type: string, name: string): Resolver {
  return ({ example, by }: GroupSummary, args, context, info) => {
    const shown = info.schema.getType(type);
    // The schema has only resolvers of this type (`executable-schema.ts`).
    const resolve: Resolver | undefined = isObjectType(shown) ? shown.getFields()[name]?.resolve : undefined;
    if (!by.includes(name)) return null;
    return andThen(context.reader.entity(example), (entity) => entity && resolve?.(entity, args, context, info));
  };
}
