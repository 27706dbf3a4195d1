/**
 * Finds, counts and groups the entities that meet several conditions. If only few entities meet one of the conditions, the database checks and
 * sorts these few. Otherwise it reads the list in its order: so many entities meet every condition that a page is soon full. Either way, what the
 * database reads for a page does not grow with the number of entities. If no index says how many meet a condition, the number of entities
 * that are checked is bounded.
 */
import { sql, type Kysely } from 'kysely';
import { typesIn } from '#server/graph/declarations.ts';
import { hasAscendingIds, largestFirst, ordersOf } from '#server/graph/query/indexed-query.ts';
import type {
  AnyIndexedQuery,
  Direction,
  GroupsQuery,
  IndexedCountQuery,
  IndexedQuery,
  IndexOrder,
} from '#server/graph/query/indexed-query.ts';
import { absentValue, edgeTime, numberOf } from '#server/graph/query/property-indexes.ts';
import { aggregatedKeys } from '#server/graph/query/touched-by.ts';
import { branchOf, columns } from './branch-templates.ts';
import {
  criteriaOf,
  edgeOf,
  isOn,
  isRange,
  listMembership,
  meets,
  meetsAll,
  newestEnd,
  rowOf,
  entityRowOf,
  tableOf,
  joinInOrder,
} from './criteria.ts';
import type { Criteria, Criterion, Expression, ValueCriterion } from './criteria.ts';
import { statementOf, type SqlTarget, type Statement } from './engine.ts';
import { fewest, idsOf, isUnindexed, planOf } from './index-starts.ts';
import type { EntityIndexes } from './schema-indexes.ts';
import type { Flavour, Tables } from './tables.ts';

/** If at most this many entities meet a condition, all of them are checked. */
const candidatesMax = 5_000;
/** Checking a list of up to this length costs less than counting the other starts, each up to `candidatesMax`. */
const uncomparedListMax = 2_000;
/** The most entities that are checked for conditions that no index finds. */
export const checkedMax = 50_000;
/** The same in a short read. Most pages are full long before, and the database checks up to the bound even then. */
const checkedAtFirstMax = 500;
/** Without a limit, planners ignore the order of a derived table. */
const allRows = Number.MAX_SAFE_INTEGER;

/** The database for which a statement is written. `isShort`: see `StoreRead`. */
export interface ReadTarget extends SqlTarget {
  readonly isShort?: boolean;
  readonly indexes: Pick<EntityIndexes, 'hasFewValues'>;
}

/**
 * How many entities each start of the query has, up to `candidatesMax` + 1. For a count or a sum without a start: how many the type has. Null: the query
 * does not need these numbers.
 */
export function conditionCounts(db: Kysely<Tables>, query: AnyIndexedQuery): Statement | null {
  if (isOneRange(query)) return null;
  if (planOf(query).starts.length > 0) return statementOf(db, sql`select ${sql.join(startCounts(query))}`);
  const ofType = db.selectFrom('entity_type_count').select('count').where('type', '=', query.type);
  return query.kind === 'indexed' ? null : statementOf(db, ofType);
}

/** The same for a query that starts from its list without a comparison, given the length of that. Null: another start may be far better. */
export function countsWithin(query: AnyIndexedQuery, length: number): readonly number[] | null {
  const { starts } = planOf(query);
  const isNamed = starts.some(({ meets: met }) => met?.kind === 'ids');
  return length <= uncomparedListMax && starts[0]?.meets?.kind === 'listed' && !isNamed ? [length] : null;
}

/** Whether one range of an index has exactly the entities of the list, in their order. */
function isOneRange(query: AnyIndexedQuery): boolean {
  const { criteria } = planOf(query);
  if (query.kind === 'groups') return false;
  if (query.kind === 'count-indexed')
    return criteria.length === 1 && criteria.every((each) => each.kind === 'value' && isRange(each));
  const order = firstOrder(query);
  return order === null
    ? criteria.length === 1 && criteria.some(isOneValue)
    : criteria.every((each) => isOn(each, order));
}

/** An index holds the entities with the same value in the order of their ids. */
function isOneValue(criterion: Criterion | null): criterion is ValueCriterion {
  if (criterion?.kind !== 'value') return false;
  return criterion.conditions.some(({ operator, values }) => operator === '=' && values.length === 1);
}

/** Whether a count or a sum is a short read: it is about few entities, or it only counts a range of an index. */
export function isShortCount(query: AnyIndexedQuery, counts: readonly number[]): boolean {
  return isOneRange(query) || isFew(fewest(query, counts) ?? { count: counts[0] ?? 0 });
}

export function startCounts(query: AnyIndexedQuery): readonly Expression[] {
  return planOf(query).starts.map(({ count }) => count(candidatesMax + 1));
}

/** The few entities among which are all that a query finds. */
export interface FewEntities {
  /** Selects their ids. */
  readonly ids: Expression;
  readonly count: number;
}

/** The few entities from which the query can start. Null if there are many. */
export function fewEntities(query: AnyIndexedQuery, counts: readonly number[]): FewEntities | null {
  const chosen = fewest(query, counts);
  return chosen !== null && isFew(chosen) ? { ids: idsOf(chosen), count: chosen.count } : null;
}

/** A select, and another one that has a row if there are more entities than the first one has checked. Null: it checks all. */
export interface BoundedBranch {
  readonly branch: Statement;
  readonly beyond: Statement | null;
}

/** The branches for one page, in the order of the list. `counts`: the row of `conditionCounts`. */
export function pageBranches(on: ReadTarget, query: IndexedQuery, counts: readonly number[]): readonly BoundedBranch[] {
  const { length } = query;
  const [first = null, ...others] = ordersOf(query);
  const planned = sourceOf(on.flavour, query, counts);
  // Rules may hide a million entities in a row. A short read leaves those to a long one.
  const mayBeLong = on.isShort === true && query.ruleConditions !== undefined && !isFew(fewest(query, counts));
  const source = mayBeLong ? { ...planned, isBounded: true } : planned;
  const isDescending = !hasAscendingIds(query);
  const joined = others.map((order, nth) => joinedValue(query, order, sql.raw(`s${nth}`)));
  const byId = inOrder(sql`v.id`, { isDescending });
  const hasOneValue = first === null || isOneValue(ownCriterion(planOf(query).criteria, first));
  const byOthers = others.map((order, nth) => {
    const value = sql.raw(`s${nth}.value`);
    return inDirection(value, sql`${value} = ${absentValue}`, order);
  });
  const value = first === null ? {} : { t1: sql`cast(v.value as char)` };
  const rowsMax = on.isShort === true ? length + checkedAtFirstMax : checkedMax;
  return rangesAfter(query, isDescending).map(({ pageRange, isOfTies }): BoundedBranch => {
    // MariaDB sorts the whole range if the order names a binary column that has only one value in it.
    const byFirst = hasOneValue || isOfTies ? [] : [inOrder(sql`v.value`, first)];
    const sorted = sql.join([...byFirst, byId]);
    const { rows, conditions, beyond, isSorted } = checkedRows(source, {
      pageRange,
      sorted,
      hasValue: first !== null,
      rowsMax,
    });
    // To sort the rows again, the database would have to check all of them.
    const order = isSorted && others.length === 0 ? sql`` : sql`order by ${sql.join([...byFirst, ...byOthers, byId])}`;
    const page = sql`select ${sql.join(columns({ n1: 'v.id', ...value }))} from ${rows} ${sql.join(joined, sql` `)}
      where ${sql.join(conditions, sql` and `)} ${order} limit ${length}`;
    return { branch: branchOf(on, page), beyond: beyond && branchOf(on, beyond) };
  });
}

/** Selects how many entities meet the conditions, and how many were checked for them: null if it was all. */
export function countBranch(on: SqlTarget, query: IndexedCountQuery, counts: readonly number[]): Statement {
  const { ids, checks, isBounded } = idsInOrder(on.flavour, query, counts);
  const conditions = sql.join([sql`v.id > 0`, ...checks], sql` and `);
  if (!isBounded)
    return branchOf(on, sql`select ${sql.join(columns({ n1: sql`count(*)` }))} from (${ids}) as v where ${conditions}`);
  const numbers = columns({ n1: sql`count(case when ${conditions} then 1 end)`, n2: sql`count(*)` });
  return branchOf(on, sql`select ${sql.join(numbers)} from (${ids} limit ${checkedMax + 1}) as v`);
}

/**
 * Selects the entities among which are all that a count or a sum is about, and gives the conditions that are left. Many entities come in the order of
 * their ids if further values are looked up: the look-ups then go through the index once. In any other order, each of them may read a page from disk.
 */
function idsInOrder(flavour: Flavour, query: IndexedCountQuery | GroupsQuery, counts: readonly number[]) {
  const chosen = fewest(query, counts);
  const covered = coveredBy(chosen);
  const others = planOf(query).criteria.filter((criterion) => criterion !== covered);
  const ofClient = criteriaOf(query.where.slice(0, query.where.length - (query.ruleConditions ?? 0)));
  const isBounded = !isFew(chosen) && ofClient.some((criterion) => isUnindexed(criterion, query));
  // Planners would also take the index of the shuffled order.
  const byType = flavour === 'sqlite' ? sql`indexed by entity_by_type` : sql`force index (entity_by_type)`;
  const all =
    chosen === null ? sql`select i.id from entity as i ${byType} where i.type = ${query.type}` : idsOf(chosen);
  const entity = { ...entityRowOf(query, sql`v.id`), among: isBounded ? sql`${all} limit ${checkedMax}` : all };
  const checks = others.map((criterion) => meets(flavour, criterion, entity));
  if (chosen === null) return { ids: all, checks, isBounded };
  const hasLookUps = others.length > 0 || query.kind === 'groups';
  const isInOrder = isOneValue(covered) || covered?.kind === 'listed';
  if (isFew(chosen) || isBounded || !hasLookUps || isInOrder) return { ids: all, checks, isBounded };
  // Without `distinct`, MariaDB sorts whole rows, which takes eight times as long.
  const ids = sql`select distinct u.id from (${all}) as u order by u.id limit ${allRows}`;
  return { ids, checks, isBounded };
}

/**
 * Selects the first groups: an example, how many entities each has, how many of them have a value, the sum of the values, the values of the group, the
 * smallest and the greatest value.
 */
export function groupsBranch(on: ReadTarget, query: GroupsQuery, counts: readonly number[]): BoundedBranch {
  const { by, of, order = largestFirst, length } = query;
  const { beyond, ...members } = groupedRows(on, query, counts);
  const { rows, conditions, valueOf, keys } = withEnds(on.flavour, query, members);
  const sumOf = (key: string): Expression =>
    sql`sum(case when ${valueOf(key)} > ${absentValue} then ${numberIn(on.flavour, valueOf(key))} end)`;
  const measure = order.sumOf === null ? sql`count(*)` : sumOf(order.sumOf);
  const sorted = [inDirection(measure, sql`${measure} is null`, order), ...keys];
  const present = of === null ? null : sql`nullif(${valueOf(of)}, ${absentValue})`;
  const numbers = columns({
    n1: sql`min(v.id)`,
    n2: sql`count(*)`,
    n3: present === null ? sql`0` : sql`count(${present})`,
    ...Object.fromEntries(keys.map((key, nth) => [`t${nth + 1}`, sql`cast(${key} as char)`])),
    ...(of !== null && {
      n4: sumOf(of),
      t3: sql`cast(min(${present}) as char)`,
      t4: sql`cast(max(${present}) as char)`,
    }),
  });
  const inGroups = by.length === 0 ? sql`` : sql`group by ${sql.join(keys)} order by ${sql.join(sorted)}`;
  const groups = sql`select ${sql.join(numbers)} from ${rows} where ${sql.join(conditions, sql` and `)}
    ${inGroups} limit ${length}`;
  return { branch: branchOf(on, groups), beyond: beyond && branchOf(on, beyond) };
}

/** The same rows with the keys of their groups. The ends of associations need a derived table, in which each is looked up once. */
function withEnds(flavour: Flavour, query: GroupsQuery, members: Omit<ReturnType<typeof groupedRows>, 'beyond'>) {
  const { by } = query;
  if (by.every((key) => typeof key === 'string')) return { ...members, keys: by.map(members.valueOf) };
  const properties = aggregatedKeys(query);
  const entity = entityRowOf(query, sql`v.id`);
  const keyOf = (key: GroupsQuery['by'][number]): Expression =>
    typeof key === 'string'
      ? members.valueOf(key)
      : sql`case when ${meetsAll(flavour, criteriaOf(key.when), entity)} then ${newestEnd(key.association, entity.id)} end`;
  const selected = [
    ...by.map((key, nth) => sql`${keyOf(key)} as ${sql.raw(`k${nth}`)}`),
    ...properties.map((name, nth) => sql`${members.valueOf(name)} as ${sql.raw(`p${nth}`)}`),
  ];
  return {
    rows: sql`(select v.id, ${sql.join(selected)} from ${members.rows}
      where ${sql.join(members.conditions, sql` and `)} limit ${allRows}) as v`,
    conditions: [sql`1 = 1`],
    valueOf: (name: string) => sql.raw(`v.p${properties.indexOf(name)}`),
    keys: by.map((_, nth) => sql.raw(`v.k${nth}`)),
  };
}

/** A row `v` for each entity, with the values by which it is grouped and added up. */
function groupedRows({ flavour, indexes }: ReadTarget, query: GroupsQuery, counts: readonly number[]) {
  const { criteria } = planOf(query);
  const properties = aggregatedKeys(query);
  const rowFor = (name: string): Expression => sql.raw(`p${properties.indexOf(name)}`);
  const joined = properties.map(
    (name) => sql`${joinInOrder(flavour)} entity_value as ${rowFor(name)}
      on ${rowFor(name)}.id = v.id and ${rowFor(name)}.property = ${name}`,
  );
  // The index of the first property saves a look-up. But the look-ups of the others then go through their index once for each of its values.
  const [property] = properties;
  const isFirstRead = property !== undefined && (properties.length === 1 || indexes.hasFewValues(query.type, property));
  if (isFirstRead && criteria.every((each) => isOn(each, { property }) && isRange(each)))
    return {
      rows: sql`entity_value as v ${sql.join(joined.slice(1), sql` `)}`,
      conditions: [sql`v.type = ${query.type}`, ...rowOf(ownCriterion(criteria, { property }), sql`v`)],
      valueOf: (name: string) => (name === property ? sql`v.value` : sql`${rowFor(name)}.value`),
      beyond: null,
    };
  const { ids, checks, isBounded } = idsInOrder(flavour, query, counts);
  return {
    rows: sql`(${ids} ${isBounded ? sql`limit ${checkedMax}` : sql``}) as v ${sql.join(joined, sql` `)}`,
    conditions: [sql`v.id > 0`, ...checks],
    valueOf: (name: string) => sql`${rowFor(name)}.value`,
    beyond: isBounded
      ? sql`select ${sql.join(columns({ n1: 'v.id' }))} from (${ids}) as v limit 1 offset ${checkedMax}`
      : null,
  };
}

/** The number that `indexValue` has turned into a text. */
function numberIn(flavour: Flavour, value: Expression): Expression {
  // The connection has this function (`sqlite-connection.ts`), because SQLite cannot read such texts.
  if (flavour === 'sqlite') return sql`number_of(${value})`;
  // Three hexadecimal digits hold the sign and the exponent, and 13 the fraction. For negative numbers, all are inverted.
  const [head, fraction] = [sql`conv(substr(${value}, 2, 3), 16, 10)`, sql`conv(substr(${value}, 5), 16, 10)`];
  // The server would refuse to compute an infinite value. `groupOf` finds it among the bounds.
  return sql`if(${value} >= '18',
    pow(2, least(${head} - 3123, 971)) * (${2 ** 52} + ${fraction}),
    -pow(2, least(972 - ${head}, 971)) * (${2 ** 53 - 1} - ${fraction}))`;
}

function firstOrder(query: IndexedQuery): IndexOrder | null {
  return ordersOf(query)[0] ?? null;
}

function isByEdgeTime(query: IndexedQuery): boolean {
  return firstOrder(query)?.property === edgeTime.name;
}

/** The criterion that all entities of the start meet. */
function coveredBy(chosen: ReturnType<typeof fewest>): Criterion | null {
  return chosen?.starts.length === 1 ? (chosen.starts[0]?.meets ?? null) : null;
}

function isFew(chosen: { readonly count: number } | null): boolean {
  return chosen !== null && chosen.count <= candidatesMax;
}

interface Source {
  /** With one row \`v\` for each entity. */
  readonly rows: Expression;
  /** By them, the rows are one range of an index. */
  readonly range: readonly Expression[];
  /** They are checked for each row. `among`: selects these rows, if they are bounded. */
  readonly checks: (among?: Expression) => readonly Expression[];
  /** Whether so many rows may have to be checked that there must be a bound. */
  readonly isBounded: boolean;
  /** No index has the rows in their order. If they are sorted before they are checked, the checks end when the page is full. */
  readonly sortsFirst?: boolean;
}

/** The entities of a query, in its first order: read from the few that meet one of its conditions, or else from all. */
function sourceOf(flavour: Flavour, query: IndexedQuery, counts: readonly number[]): Source {
  const { type } = query;
  const { criteria } = planOf(query);
  const entity = entityRowOf(query, sql`v.id`);
  const order = firstOrder(query);
  const own = order === null ? null : ownCriterion(criteria, order);
  const chosen = fewest(query, counts);
  const covered = coveredBy(chosen);
  const fewIds = fewEntities(query, counts)?.ids ?? null;
  const source = (rows: Expression, range: readonly Expression[], covers: readonly (Criterion | null)[]): Source => {
    const others = criteria.filter((criterion) => !covers.includes(criterion));
    const checks = (among = fewIds) => others.map((criterion) => meets(flavour, criterion, { ...entity, among }));
    return { rows, range, checks, isBounded: !isFew(chosen) && others.some((each) => isUnindexed(each, query)) };
  };
  const rangeOf = (criterion: ValueCriterion): readonly Expression[] => [
    ...(criterion.isOfAssociation ? listMembership(criterion, entity.list, sql`v`) : [sql`v.type = ${type}`]),
    ...rowOf(criterion, sql`v`),
  ];
  if (entity.list !== null && isByEdgeTime(query)) {
    const listed = criteria.find((each) => each.kind === 'listed' || each.kind === 'time') ?? { kind: 'listed' };
    const few = covered === listed ? null : fewIds;
    const rows = edgeRows(flavour, edgeOf(listed, entity.list, sql`a`), few);
    return { ...source(rows, [sql`1 = 1`], [listed, few && covered]), sortsFirst: few !== null };
  }
  if (own === null) {
    // Entities of several types are not in one range of ids, but those of a list are.
    const isListed = typesIn(type).length > 1 && chosen !== null;
    if (chosen !== null && (isFew(chosen) || isListed))
      return { ...source(sql`(${idsOf(chosen)}) as v`, [sql`v.id > 0`], [covered]), sortsFirst: covered === null };
    const same = criteria.find(isOneValue);
    // Without the hint, MariaDB may read a type from its start up to the position of the page.
    const byType = flavour === 'sqlite' ? sql`` : sql`force index (entity_by_type)`;
    if (same === undefined) return source(sql`entity as v ${byType}`, [sql`v.type = ${type}`], []);
    return source(sql`${tableOf(same)} as v`, rangeOf(same), [same]);
  }
  if (chosen === null || !isFew(chosen) || covered === own)
    return source(sql`${tableOf(own)} as v`, rangeOf(own), [own]);
  const range = [...listMembership(own, entity.list, sql`v`), ...rowOf(own, sql`v`)];
  // The values of one list are one range, and databases tend to read all of it first. This makes them begin with the few entities.
  const joined = own.isOfAssociation ? joinInOrder(flavour) : sql`inner join`;
  const rows = sql`(${idsOf(chosen)}) as few ${joined} ${tableOf(own)} as v on v.id = few.id`;
  return { ...source(rows, range, [own, covered]), sortsFirst: ordersOf(query).length === 1 };
}

/** The edges of a list as rows `v`, whose value is their time. `few`: selects the only ends that count. */
function edgeRows(flavour: Flavour, isListed: readonly Expression[], few: Expression | null): Expression {
  const byTime = flavour === 'sqlite' ? sql`indexed by association_by_time` : sql`force index (association_by_time)`;
  const edges =
    few === null
      ? sql`association as a ${byTime}`
      : sql`(${few}) as few ${joinInOrder(flavour)} association as a on a.to_id = few.id`;
  return sql`(select a.to_id as id, a.time as value from ${edges} where ${sql.join(isListed, sql` and `)}) as v`;
}

/** The conditions on the property of the order. */
function ownCriterion(
  criteria: Criteria,
  { property, isOfAssociation = false }: Pick<IndexOrder, 'property' | 'isOfAssociation'>,
): ValueCriterion {
  const own = criteria.find(
    (each): each is ValueCriterion => isOn(each, { property, isOfAssociation }) && isRange(each),
  );
  return own ?? { kind: 'value', property, isOfAssociation, conditions: [] };
}

/** The rows of the source that are checked, and what selects a row if there are more. */
function checkedRows(
  { rows, range, checks, isBounded, sortsFirst = false }: Source,
  {
    pageRange,
    sorted,
    hasValue,
    rowsMax,
  }: {
    readonly pageRange: readonly Expression[];
    readonly sorted: Expression;
    readonly hasValue: boolean;
    readonly rowsMax: number;
  },
) {
  const first = [...range, ...pageRange];
  const found = sql`from ${rows} where ${sql.join(first, sql` and `)} order by ${sorted}`;
  const selected = hasValue ? sql`v.id, v.value` : sql`v.id`;
  if (!isBounded) {
    const conditions = checks();
    if (!sortsFirst || conditions.length === 0)
      return { rows, conditions: [...first, ...conditions], beyond: null, isSorted: false };
    return { rows: sql`(select ${selected} ${found} limit ${allRows}) as v`, conditions, beyond: null, isSorted: true };
  }
  const checked = sql`select ${selected} ${found} limit ${rowsMax}`;
  return {
    rows: sql`(${checked}) as v`,
    conditions: [sql`v.id > 0`, ...checks(checked)],
    beyond: sql`select ${sql.join(columns({ n1: 'v.id' }))} ${found} limit 1 offset ${rowsMax}`,
    isSorted: true,
  };
}

/** The value of another property of the entities `v`. */
function joinedValue(
  query: AnyIndexedQuery,
  order: Pick<IndexOrder, 'property' | 'isOfAssociation'>,
  row: Expression,
): Expression {
  const own = ownCriterion([], order);
  const conditions = [
    ...listMembership(own, entityRowOf(query, sql`v.id`).list, row),
    sql`${row}.id = v.id`,
    ...rowOf(own, row),
  ];
  return sql`inner join ${tableOf(own)} as ${row} on ${sql.join(conditions, sql` and `)}`;
}

function inOrder(value: Expression, { isDescending }: Pick<IndexOrder, 'isDescending'>): Expression {
  return isDescending ? sql`${value} desc` : sql`${value} asc`;
}

/** The value must be smaller than all others if it `isMissing`, as null is. */
function inDirection(value: Expression, isMissing: Expression, direction: Direction): Expression {
  const byPresence = direction.isMissingGreatest === true ? [inOrder(sql`(${isMissing})`, direction)] : [];
  return sql.join([...byPresence, inOrder(value, direction)]);
}

/** The conditions of each branch: first the entities with the value of the position, then those after it. */
function rangesAfter(
  query: IndexedQuery,
  isDescending: boolean,
): readonly { readonly pageRange: readonly Expression[]; readonly isOfTies?: true }[] {
  const { after } = query;
  if (after === null) return [{ pageRange: [] }];
  const beyond = isDescending ? sql`<` : sql`>`;
  const { id } = after;
  if (after.value === null) return [{ pageRange: [sql`v.id ${beyond} ${id}`] }];
  const value = isByEdgeTime(query) ? numberOf(String(after.value)) : after.value;
  return [
    { pageRange: [sql`v.value = ${value}`, sql`v.id ${beyond} ${id}`], isOfTies: true },
    { pageRange: [sql`v.value ${beyond} ${value}`] },
  ];
}
