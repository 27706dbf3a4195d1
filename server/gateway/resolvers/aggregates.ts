/** Numbers about the entities of a type: counts, sums, averages and bounds, also in groups (`server/declarations/typed/aggregates.ts`). */
import { isObjectType } from 'graphql';
import type { Aggregate } from '#server/declarations/typed/aggregates.ts';
import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import {
  groupsMax,
  type Conditions,
  type Group,
  type GroupOrder,
  type GroupsQuery,
} from '#server/graph/query/indexed-query.ts';
import { directions, type SortDirection } from '#server/graph/query/directions.ts';
import { absentValue, endIn, numberOf, valueForm } from '#server/graph/query/property-indexes.ts';
import { associated, propertyNamed, type Filterable, type OrderBy, type Where } from '#server/graph/query/where.ts';
import { planned } from '../context/list-plans.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { declaredAssociation, declaredEntity, pageLength } from './arguments.ts';
import { numberIn } from './connections.ts';
import { filterableOf, statedConditions, indexedListOf } from './filterable.ts';
import { available, tooMany } from './filtered-list.ts';
import type { FieldResolvers, Resolver, ResolverMap } from './resolver.ts';

const groupingMax = 2;

/** Some entities of a type: all that meet the conditions, or one group of them. */
interface Summary {
  readonly count: () => MaybePromise<number>;
  /** The numbers about the values of a property. Null: there are no entities. */
  readonly about: (property: string) => MaybePromise<Group | null>;
}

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
      [field]: (_, { where }: Filtered, context, info) => {
        const list = { type: declaredEntity(context.declarations, type).type, association: null };
        return new Aggregation(context, { ...list, within: null }, filterableOf(context, info, list), where ?? {});
      },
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

interface Filtered {
  readonly where?: Where | null;
}

/** Resolves to the numbers about the entities to which the associations of an entity lead. */
export function aggregateOfList(name: string): Resolver {
  return ({ id: from }: Entity, { where }: Filtered, context, info) => {
    const association = declaredAssociation(context.declarations, name);
    const list = { type: association.toType, association };
    const within = indexedListOf(context, from, association);
    return new Aggregation(context, { ...list, within }, filterableOf(context, info, list), where ?? {});
  };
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

/** The groups that a client asks for. Properties and associations have the names of the schema here. */
interface Grouping extends Pick<GroupsQuery, 'length'> {
  readonly by: readonly string[];
  readonly order?: GroupOrder | undefined;
}

const groupResolvers: FieldResolvers = {
  groups: (aggregation: Aggregation, { by, first = null, skip, orderBy }: GroupArguments, context) => {
    const start = skip ?? 0;
    const end = start + pageLength(first);
    if (start < 0 || end > groupsMax)
      throw new GraphError('BAD_INPUT', `skip must be from 0 to ${groupsMax - pageLength(first)}, not ${start}`);
    // A client that names no length expects all groups. One more shows whether it gets them.
    const grouping = { by: groupingOf(by), order: orderOf(orderBy), length: first === null ? end + 1 : end };
    return andThen(aggregation.groups(grouping), (groups) => {
      if (groups.length > end) context.markPartial('groups');
      return groups.slice(start, end);
    });
  },
  groupCount: (aggregation: Aggregation, { by }: GroupArguments) =>
    andThen(aggregation.groups({ by: groupingOf(by), length: groupsMax + 1 }), ({ length }) =>
      length > groupsMax ? null : length,
    ),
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

interface GroupSummary extends Summary, Pick<Group, 'values' | 'example'> {
  readonly by: readonly string[];
}

class Aggregation implements Summary {
  readonly #context: OperationContext;
  readonly #list: Pick<GroupsQuery, 'type' | 'within'>;
  readonly #asked: Filterable;
  readonly #where: Conditions;
  /** Each group asks for the numbers of all, and so do `sum`, `min` and the others. */
  readonly #results = new Map<string, MaybePromise<readonly Group[]>>();

  constructor(
    context: OperationContext,
    { type, within }: Pick<GroupsQuery, 'type' | 'within'>,
    asked: Filterable,
    where: Where,
  ) {
    this.#context = context;
    this.#list = { type, within };
    this.#asked = asked;
    this.#where = statedConditions(context, asked, where);
  }

  count(): MaybePromise<number> {
    return planned(this.#context.plans, { wanted: 'count', list: 'parent' }, () => this.#count());
  }

  #count(): MaybePromise<number> {
    const { type, within } = this.#list;
    const where = this.#where;
    if (within?.isIntact === true && where.length === 0)
      return this.#context.reader.count(within.from, within.association);
    const query: StoreQuery =
      where.length === 0 && within === null
        ? { kind: 'count-of-type', type }
        : { kind: 'count-indexed', type, within, where };
    return andThen(this.#ask(query), numberIn);
  }

  about(property: string): MaybePromise<Group | null> {
    return andThen(this.#groups({ by: [], length: 1 }, property), ([all = null]) => all);
  }

  groups(grouping: Grouping): MaybePromise<readonly GroupSummary[]> {
    const { by, order, length } = grouping;
    // The sum that sorts the groups is mostly shown too, and then takes no second query.
    return andThen(this.#groups(grouping, order?.sumOf ?? null), (groups) =>
      groups.slice(0, length).map(({ values, example, count }): GroupSummary => ({
        by,
        values,
        example,
        count: () => count,
        about: (property) =>
          andThen(
            this.#groups(grouping, property),
            (all) => all.findLast((each) => each.values.every((value, position) => value === values[position])) ?? null,
          ),
      })),
    );
  }

  #groups(grouping: Grouping, of: string | null): MaybePromise<readonly Group[]> {
    const key = JSON.stringify([grouping, of]);
    const groups = this.#results.get(key) ?? this.#askGroups(grouping, of);
    this.#results.set(key, groups);
    return groups;
  }

  #askGroups({ by, order, length }: Grouping, of: string | null): MaybePromise<readonly Group[]> {
    if (length === 0) return [];
    const query = {
      kind: 'groups',
      ...this.#list,
      where: this.#where,
      by: by.map((name) => this.#groupedBy(name)),
      of: of === null ? null : this.#keyOf(of),
      ...(order && { order: { ...order, sumOf: order.sumOf && this.#keyOf(order.sumOf) } }),
      length,
    } as const;
    const read = { wanted: by.length > 0 ? 'groups' : 'totals', list: 'parent' } as const;
    const found = planned(this.#context.plans, read, () => this.#ask(query));
    return andThen(found, (result) => (result.kind === 'groups' ? result.groups : []));
  }

  #groupedBy(name: string): GroupsQuery['by'][number] {
    const meaning = this.#asked.properties.get(name)?.property.isIndexed === true ? null : this.#asked.meaningOf(name);
    if (meaning?.kind !== 'association') return this.#keyOf(name);
    const { declaration, inverse } = meaning;
    return { association: declaration.type, when: [associated(declaration, inverse, [])] };
  }

  #keyOf(name: string): string {
    return valueForm(propertyNamed(this.#asked, name).property).key;
  }

  #ask(query: StoreQuery): MaybePromise<StoreResult> {
    return andThen(this.#context.reader.query(query), (result) => {
      if (result.kind === 'too-many') throw tooMany(result.checked, this.#where);
      return available(result, this.#asked);
    });
  }
}
