/** Reads the numbers of one aggregate: by the loop of its field if it can, and otherwise by a query. */
import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Declarations, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Association } from '#server/graph/entity.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { Groups, type GroupKey, type Grouping } from '#server/graph/query/groups.ts';
import type { Conditions, Group, GroupOrder, IndexedList } from '#server/graph/query/indexed-query.ts';
import { absentValue, indexValue, valueForm, valueOfEntity } from '#server/graph/query/property-indexes.ts';
import { associated, propertyNamed, type Filterable } from '#server/graph/query/where.ts';
import { planned } from '../context/explain-lists.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { numberIn } from './connections.ts';
import { conditionsForReader } from './caller-in-where.ts';
import { available, tooMany, type RowList } from './filtered-list.ts';
import type { ListField } from './list-field.ts';
import type { ListPlan } from './list-plan.ts';
import { isForLoop } from './loop-plan.ts';

/** Some entities of a type: all that meet the conditions, or one group of them. */
export interface Summary {
  readonly count: () => MaybePromise<number>;
  /** The numbers about the values of a property. Null: there are no entities. */
  readonly about: (property: string) => MaybePromise<Group | null>;
}

export interface GroupSummary extends Summary, Pick<Group, 'values' | 'example'> {
  readonly by: readonly string[];
}

/** The groups that a client asks for. Properties and associations have the names of the schema here. */
interface AskedGroups {
  readonly by: readonly string[];
  readonly order?: GroupOrder | undefined;
  readonly length: number;
}

/** The same with the keys of indexes, and with one property that is added up. */
interface GroupsPlan {
  readonly grouping: Grouping;
  readonly isForLoop: boolean;
  readonly properties: ReadonlyMap<string, PropertyDeclaration>;
}

const oneGroup: AskedGroups = { by: [], length: 1 };
const noGroups: readonly never[] = [];
const reads = {
  count: { wanted: 'count', list: 'parent' },
  groups: { wanted: 'groups', list: 'parent' },
  totals: { wanted: 'totals', list: 'parent' },
} as const;

export class Aggregation implements Summary {
  readonly #context: OperationContext;
  readonly #plan: ListPlan;
  /** Null for all entities of a type. */
  readonly #row: RowList | null;
  /** Each group asks for the numbers of all, and so do `sum`, `min` and the others. */
  #results: Map<GroupsPlan, MaybePromise<readonly Group[]>> | undefined;

  constructor(context: OperationContext, plan: ListPlan, row: RowList | null) {
    this.#context = context;
    this.#plan = plan;
    this.#row = row;
  }

  get #within(): IndexedList | null {
    return this.#row && this.#row.field.listOf(this.#row.from);
  }

  count(): MaybePromise<number> {
    return planned(this.#context.plans, reads.count, () => this.#count());
  }

  #count(): MaybePromise<number> {
    const [{ type, isPlain }, within] = [this.#plan, this.#within];
    if (within?.isIntact === true && isPlain) return this.#context.reader.count(within.from, within.association);
    const queryOf = (where: Conditions): StoreQuery => ({ kind: 'count-indexed', type, within, where });
    return andThen(this.#row?.field.count(this.#row), (count) => count ?? andThen(this.#ask(queryOf), numberIn));
  }

  about(property: string): MaybePromise<Group | null> {
    return andThen(this.#groups(oneGroup, property), ([all = null]) => all);
  }

  groups(asked: AskedGroups): MaybePromise<readonly GroupSummary[]> {
    const { by, order, length } = asked;
    // The sum that sorts the groups is mostly shown too, and then takes no second query.
    return andThen(this.#groups(asked, order?.sumOf ?? null), (groups) =>
      groups.slice(0, length).map(({ values, example, count }): GroupSummary => ({
        by,
        values,
        example,
        count: () => count,
        about: (property) =>
          andThen(
            this.#groups(asked, property),
            (all) => all.findLast((each) => each.values.every((value, position) => value === values[position])) ?? null,
          ),
      })),
    );
  }

  #groups(asked: AskedGroups, of: string | null): MaybePromise<readonly Group[]> {
    if (asked.length === 0) return noGroups;
    const plans = plansOf(this.#plan.asked)(asked);
    let plan = plans.get(of);
    if (plan === undefined) plans.set(of, (plan = planGroups(this.#context.inForce, this.#plan, asked, of)));
    const read = asked.by.length > 0 ? reads.groups : reads.totals;
    const groups = this.#results?.get(plan) ?? planned(this.#context.plans, read, () => this.#readGroups(plan));
    if (of !== null) (this.#results ??= new Map()).set(plan, groups);
    return groups;
  }

  #readGroups(plan: GroupsPlan): MaybePromise<readonly Group[]> {
    const row = plan.isForLoop ? this.#row : null;
    const looped = row?.field.withMatches(row, null, (edges) => groupsOf(edges, row.field, plan));
    return andThen(looped, (groups) => groups ?? this.#groupsByQuery(plan));
  }

  #groupsByQuery(plan: GroupsPlan): MaybePromise<readonly Group[]> {
    const list = { type: this.#plan.type, within: this.#within };
    const found = this.#ask((where) => ({ kind: 'groups', ...list, where, ...plan.grouping }));
    return andThen(found, (result) => (result.kind === 'groups' ? result.groups : noGroups));
  }

  #ask(queryOf: (where: Conditions) => StoreQuery): MaybePromise<StoreResult> {
    const { asked, where } = this.#plan;
    const found = andThen(
      this.#row?.field.conditionsAt(this.#row.from, where) ?? conditionsForReader(this.#context, where),
      (own) => this.#context.reader.query(queryOf(own)),
    );
    return andThen(found, (result) => {
      if (result.kind === 'too-many') throw tooMany(result.checked, where);
      return available(result, asked);
    });
  }
}

/** Each plan of a list has its own `Filterable`, so these plans end with it. */
const plansOf = oncePer((_list: Filterable) => oncePer((_groups: AskedGroups) => new Map<string | null, GroupsPlan>()));

function planGroups(
  declarations: Declarations,
  { asked, type }: ListPlan,
  { by, order, length }: AskedGroups,
  of: string | null,
): GroupsPlan {
  const properties = new Map<string, PropertyDeclaration>();
  const keyOf = (name: string): string => {
    const { property } = propertyNamed(asked, name);
    properties.set(valueForm(property).key, property);
    return valueForm(property).key;
  };
  const groupKeyOf = (name: string): GroupKey => {
    const meaning = asked.properties.get(name)?.property.isIndexed === true ? null : asked.meaningOf(name);
    if (meaning?.kind !== 'association') return keyOf(name);
    const { declaration, inverse } = meaning;
    return { association: declaration.type, when: [associated(declaration, inverse, [])] };
  };
  const grouping = {
    by: by.map(groupKeyOf),
    of: of === null ? null : keyOf(of),
    ...(order && { order: { ...order, sumOf: order.sumOf && keyOf(order.sumOf) } }),
    length,
  };
  return {
    grouping,
    properties,
    isForLoop: isForLoop(declarations, { kind: 'groups', type, within: null, where: [], ...grouping }),
  };
}

function groupsOf(
  edges: readonly Association[],
  field: ListField,
  { grouping, properties }: GroupsPlan,
): readonly Group[] {
  if (edges.length === 0) return noGroups;
  const groups = new Groups(grouping);
  const add = groups.adder<Association>((key) => {
    if (typeof key !== 'string') return (edge) => field.endOf(edge, key.association);
    const property = properties.get(key);
    return (edge) => (property ? indexValue(property, valueOfEntity(property, field.entityOf(edge))) : absentValue);
  });
  for (const edge of edges) add(edge.to, edge);
  return groups.sorted();
}
