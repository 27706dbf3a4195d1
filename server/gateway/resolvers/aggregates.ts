/** Numbers about the entities of a type: counts, sums, averages and bounds, also in groups (`server/declarations/typed/aggregates.ts`). */
import { isObjectType } from 'graphql';
import type { Aggregate } from '#server/declarations/typed/aggregates.ts';
import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { groupsMax, type Conditions, type Group, type GroupsQuery } from '#server/graph/query/indexed-query.ts';
import { numberOf, valueForm } from '#server/graph/query/property-indexes.ts';
import { propertyNamed, type Filterable, type Where } from '#server/graph/query/where.ts';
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
  const isGrouped = aggregate.grouped.length > 0;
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
            keys: ({ example, by }: GroupSummary, _args, { reader }) =>
              andThen(reader.entity(example), (entity) => entity && { entity, by }),
          },
          [keys]: Object.fromEntries(aggregate.grouped.map((name) => [name, keyResolver(type, name)])),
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
}

const groupResolvers: FieldResolvers = {
  groups: (aggregation: Aggregation, { by, first = null, skip }: GroupArguments, context) => {
    const start = skip ?? 0;
    const end = start + pageLength(first);
    if (start < 0 || end > groupsMax)
      throw new GraphError('BAD_INPUT', `skip must be from 0 to ${groupsMax - pageLength(first)}, not ${start}`);
    // A client that names no length expects all groups. One more shows whether it gets them.
    return andThen(aggregation.groups(groupingOf(by), first === null ? end + 1 : end), (groups) => {
      if (groups.length > end) context.markPartial('groups');
      return groups.slice(start, end);
    });
  },
  groupCount: (aggregation: Aggregation, { by }: GroupArguments) =>
    andThen(aggregation.groups(groupingOf(by), groupsMax + 1), ({ length }) => (length > groupsMax ? null : length)),
};

function groupingOf(by: readonly string[]): readonly string[] {
  const names = [...new Set(by)];
  if (names.length === 0 || names.length > groupingMax)
    throw new GraphError('BAD_INPUT', `by takes one or ${groupingMax} properties, not ${names.length}`);
  return names;
}

/** The value of a group, as the entity type shows that of one of its entities. */
function keyResolver(type: string, name: string): Resolver {
  return ({ entity, by }: { readonly entity: Entity; readonly by: readonly string[] }, args, context, info) => {
    const shown = info.schema.getType(type);
    // The schema has only resolvers of this type (`executable-schema.ts`).
    const resolve: Resolver | undefined = isObjectType(shown) ? shown.getFields()[name]?.resolve : undefined;
    return by.includes(name) ? resolve?.(entity, args, context, info) : null;
  };
}

interface GroupSummary extends Summary {
  readonly by: readonly string[];
  readonly example: Group['example'];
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
    return andThen(this.#groups([], property, 1), ([all = null]) => all);
  }

  groups(by: readonly string[], length: number): MaybePromise<readonly GroupSummary[]> {
    return andThen(this.#groups(by, null, length), (groups) =>
      groups.map(({ values, example, count }): GroupSummary => ({
        by,
        example,
        count: () => count,
        about: (property) =>
          andThen(
            this.#groups(by, property, length),
            (all) => all.findLast((each) => each.values.every((value, position) => value === values[position])) ?? null,
          ),
      })),
    );
  }

  #groups(by: readonly string[], of: string | null, length: number): MaybePromise<readonly Group[]> {
    const key = `${by.join()} ${of ?? ''} ${length}`;
    const groups = this.#results.get(key) ?? this.#askGroups(by, of, length);
    this.#results.set(key, groups);
    return groups;
  }

  #askGroups(by: readonly string[], of: string | null, length: number): MaybePromise<readonly Group[]> {
    if (length === 0) return [];
    const query = {
      kind: 'groups',
      ...this.#list,
      where: this.#where,
      by: by.map((name) => this.#keyOf(name)),
      of: of === null ? null : this.#keyOf(of),
      length,
    } as const;
    return andThen(this.#ask(query), (result) => (result.kind === 'groups' ? result.groups : []));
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
