/** The few entities with which the database can begin: those in one range of an index, or those to which their associations lead. */
import { sql } from 'kysely';
import { typesIn } from '#server/graph/declarations.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { AnyIndexedQuery } from '#server/graph/query/indexed-query.ts';
import { soughtBeginnings } from '#server/graph/query/has-words.ts';
import { edgeTime } from '#server/graph/query/property-indexes.ts';
import { narrowedType } from '#server/graph/query/touched-by.ts';
import { criteriaOf, edgeOf, idList, isRange, listMembership, rowOf, entityRowOf, tableOf } from './criteria.ts';
import type { Criteria, Criterion, Expression, EntityRow } from './criteria.ts';
import { beginsWith, wordRows } from './word-rows.ts';

export interface Start {
  /** Selects their ids. `limit`: the most rows of each step; null: all. An id may come several times. */
  readonly ids: (limit: number | null) => Expression;
  /** The number of rows of all steps together. */
  readonly count: (limit: number) => Expression;
  /** What all of them meet. Null: only some of what the query asks for. */
  readonly meets: Criterion | null;
}

/** One start, or one for each alternative of an `or`. */
type Choice = Start | { readonly each: readonly (readonly Choice[])[] };

/** The criteria of a query, and the starts from which it can be answered. The same objects for the same query, since counts belong to them. */
export const planOf = oncePer((query: AnyIndexedQuery) => {
  const { type, where, within } = query;
  const own = criteriaOf(where);
  const orders = query.kind === 'indexed' ? [query.order ?? []].flat() : [];
  // A row with the time or a property of the list's associations also shows that the entity is in the list.
  const isInList =
    own.some((criterion) => criterion.kind === 'time' || (criterion.kind === 'value' && criterion.isOfAssociation)) ||
    orders.some(({ isOfAssociation, property }) => isOfAssociation === true && property !== edgeTime.name);
  const criteria: Criterion[] = within === null || isInList ? [...own] : [{ kind: 'listed' }, ...own];
  // An edge without an inverse outlives the entity to which it leads.
  if (within !== null && within.isIntact !== true) criteria.push({ kind: 'exists', types: typesIn(type) });
  const choices = choicesIn(criteria, { type, list: entityRowOf(query, sql`v.id`).list });
  return { criteria, choices, starts: startsIn(choices) };
});

interface Scope {
  readonly type: string;
  /** Null for entities at the other end of an association: there, a range would belong to one of many lists. */
  readonly list: EntityRow['list'];
}

function choicesIn(criteria: Criteria, outer: Scope): readonly Choice[] {
  const scope = { ...outer, type: narrowedType(outer.type, criteria) };
  // Beside one named entity, the other starts are not worth counting.
  const named = criteria.find((each) => each.kind === 'ids' && each.ids.length === 1);
  return (named ? [named] : criteria).flatMap((criterion): readonly Choice[] => {
    switch (criterion.kind) {
      case 'value': {
        if (!isRange(criterion) || (criterion.isOfAssociation && scope.list === null)) return [];
        const kind = criterion.isOfAssociation
          ? listMembership(criterion, scope.list, sql`i`)
          : [sql`i.type = ${scope.type}`];
        const conditions = sql.join([...kind, ...rowOf(criterion, sql`i`)], sql` and `);
        return [startAt(sql`select i.id from ${tableOf(criterion)} as i where ${conditions}`, criterion)];
      }
      case 'listed':
      case 'time': {
        if (scope.list === null) return [];
        const conditions = sql.join(edgeOf(criterion, scope.list, sql`i`), sql` and `);
        return [startAt(sql`select i.to_id as id from association as i where ${conditions}`, criterion)];
      }
      case 'ids': {
        const ids = criterion.ids.length === 0 ? sql`1 = 0` : sql`i.id in (${idList(criterion.ids)})`;
        return [startAt(sql`select i.id from entity as i where ${ids}`, criterion)];
      }
      case 'deleting': {
        const isOfType = sql`(select o.type from entity as o where o.id = i.id) in (${sql.join(typesIn(scope.type))})`;
        return [startAt(sql`select i.id from entity_deleting as i where ${isOfType}`, criterion)];
      }
      case 'words': {
        const withBeginning = (text: string): readonly Choice[] => {
          const isFound = sql`w.type = ${criterion.type} and ${beginsWith(sql`w`, text)}`;
          return [startAt(sql`select w.id from ${wordRows(criterion, 'w', null)} where ${isFound}`, null)];
        };
        const words = soughtBeginnings(criterion);
        return words.length === 0
          ? [{ each: [] }]
          : words.map((beginnings) => ({ each: beginnings.map(withBeginning) }));
      }
      case 'any': {
        const each = criterion.of.map((alternative) => choicesIn(alternative, scope));
        return each.some((choices) => choices.length === 0) ? [] : [{ each }];
      }
      case 'associated': {
        const { inverse, type, criteria: inner, isShared = false } = criterion;
        const types = isShared ? typesIn(scope.type) : null;
        return inverse === null
          ? []
          : choicesIn(inner, { type, list: null }).map((choice) => ledFrom(choice, inverse, types));
      }
      case 'exists':
      case 'not':
      case 'type':
        return [];
    }
  });
}

function startAt(select: Expression, meets: Criterion | null): Start {
  const ids = (limit: number | null): Expression => (limit === null ? select : sql`${select} limit ${limit}`);
  return { ids, count: (limit) => sql`(select count(*) from (${ids(limit)}) as found)`, meets };
}

/** The entities to which associations lead from those of the choice. `types`: only those that have one of these; null: all. */
function ledFrom(choice: Choice, association: string, types: readonly string[] | null): Choice {
  if ('each' in choice) return { each: choice.each.map((some) => some.map((one) => ledFrom(one, association, types))) };
  const ofTypes =
    types === null ? sql`` : sql`where (select o.type from entity as o where o.id = e.to_id) in (${sql.join(types)})`;
  const ids = (limit: number | null): Expression => {
    // Many entities may have led to the same one, whose list would then be read once for each of them.
    const owners = limit === null ? idsOf({ starts: [choice] }) : choice.ids(limit);
    const edges = sql`select e.to_id as id from (${owners}) as f
      inner join association as e on e.from_id = f.id and e.type = ${association} ${ofTypes}`;
    return limit === null ? edges : sql`${edges} limit ${limit}`;
  };
  const count = (limit: number): Expression =>
    sql`(${choice.count(limit)} + (select count(*) from (${ids(limit)}) as found))`;
  return { ids, count, meets: null };
}

function startsIn(choices: readonly Choice[]): readonly Start[] {
  return choices.flatMap((choice) => ('each' in choice ? choice.each.flatMap(startsIn) : [choice]));
}

interface Chosen {
  readonly starts: readonly Start[];
  readonly count: number;
}

/** The choice with the fewest entities. `counts`: those of the starts, in order; a missing one counts as infinite. Null: no index finds them. */
export function fewest(query: AnyIndexedQuery, counts: readonly number[]): Chosen | null {
  const { choices, starts } = planOf(query);
  const countOf = new Map(starts.map((start, index) => [start, counts[index] ?? Number.POSITIVE_INFINITY]));
  const best = (from: readonly Choice[]): Chosen | null =>
    from
      .map((choice): Chosen => {
        if (!('each' in choice)) return { starts: [choice], count: countOf.get(choice) ?? Number.POSITIVE_INFINITY };
        const parts = choice.each.flatMap((some) => best(some) ?? []);
        return {
          starts: parts.flatMap((part) => part.starts),
          count: parts.reduce((sum, part) => sum + part.count, 0),
        };
      })
      .reduce<Chosen | null>((least, each) => (least === null || each.count < least.count ? each : least), null);
  return best(choices);
}

/** Selects the ids of all entities from which a choice starts, each once. */
export function idsOf({ starts }: Pick<Chosen, 'starts'>): Expression {
  const [only, ...others] = starts;
  if (only === undefined) return sql`select i.id from entity as i where 1 = 0`;
  if (others.length === 0 && only.meets !== null) return only.ids(null);
  return sql`select distinct u.id from (${sql.join(
    starts.map(({ ids }) => ids(null)),
    sql` union all `,
  )}) as u`;
}

/** Whether some entity may have to be checked for this although no index says how many meet it. */
export function isUnindexed(criterion: Criterion, query: AnyIndexedQuery): boolean {
  const { type } = query;
  // Nearly all entries meet it, so it must not limit the length of a list.
  if (criterion.kind === 'exists') return false;
  return choicesIn([criterion], { type, list: entityRowOf(query, sql`v.id`).list }).length === 0;
}
