/** The conditions of a query, as the rows of the tables show whether they hold. Each look-up is by the id of the entity. */
import { sql, type RawBuilder } from 'kysely';
import { bound } from '#server/graph/bound.ts';
import { assert } from '#server/graph/errors.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import type {
  AnyIndexedQuery,
  AssociatedCondition,
  Condition,
  Conditions,
  IndexCondition,
} from '#server/graph/query/indexed-query.ts';
import { isScattered, isWholeTextOperator } from '#server/graph/query/operators.ts';
import { soughtBeginnings } from '#server/graph/query/has-words.ts';
import { sqlOfOperators } from './operator-sql.ts';
import type { Flavour } from './tables.ts';
import { beginsWith, wordRows } from './word-rows.ts';

export type Expression = RawBuilder<unknown>;

/** What one row can show: all conditions on one property, or that the entity is in the list. */
export type Criterion =
  | ValueCriterion
  | { readonly kind: 'listed' }
  /** The entity has not been deleted, and has one of these types. */
  | { readonly kind: 'exists'; readonly types: readonly string[] }
  | Extract<Condition, { readonly kind: 'ids' | 'type' | 'deleting' | 'time' | 'words' }>
  | { readonly kind: 'any'; readonly of: readonly Criteria[] }
  | { readonly kind: 'not'; readonly criteria: Criteria }
  | AssociatedCriterion;

/** All of them must be met. */
export type Criteria = readonly Criterion[];

export interface ValueCriterion {
  readonly kind: 'value';
  readonly property: string;
  /** The associations of the list have the property, and not its entities. */
  readonly isOfAssociation: boolean;
  /** Either ranges of the index, or one that no range can show (`contains`). */
  readonly conditions: readonly IndexCondition[];
}

export type AssociatedCriterion = Omit<AssociatedCondition, 'where'> & { readonly criteria: Criteria };

/** A list of at most this length is searched even if there is a reverse lookup. */
const shortList = bound(16, { small: 1 });
/** The most rows in one step of a reverse lookup. */
const reverseRowsMax = bound(10_000, { small: 4 });
/** The most ids of one condition that are passed as parameters. Ids that replace a repeated step then take no more of them than its eight repetitions. */
const idParametersMax = bound(24, { small: 2 });

/** The row of an entity on which criteria are checked. */
export interface EntityRow {
  readonly id: Expression;
  /** The list in which they are. */
  readonly list: { readonly from: Expression; readonly association: AssociationType } | null;
  /** Selects the ids of all rows that are checked. Null: the statement ends when it has found enough. */
  readonly among?: Expression | null;
}

export function entityRowOf({ within }: Pick<AnyIndexedQuery, 'within'>, id: Expression): EntityRow {
  return { id, list: within && { from: sql`${within.from}`, association: within.association } };
}

export function criteriaOf(where: Conditions): Criteria {
  const criteria: (Criterion | (ValueCriterion & { readonly conditions: IndexCondition[] }))[] = [];
  for (const condition of where) {
    const known = condition.kind === 'value' ? criteria.find((each) => isOnSameRow(each, condition)) : undefined;
    if (known?.kind === 'value' && condition.kind === 'value') (known.conditions as IndexCondition[]).push(condition);
    else criteria.push(criterionOf(condition));
  }
  return criteria;
}

function criterionOf(condition: Condition): Criterion {
  switch (condition.kind) {
    case 'value': {
      const { property, isOfAssociation = false } = condition;
      return { kind: 'value', property, isOfAssociation, conditions: [condition] };
    }
    case 'ids':
    case 'time':
    case 'type':
    case 'deleting':
    case 'words':
      return condition;
    case 'any':
      return { kind: 'any', of: condition.of.map(criteriaOf) };
    case 'not':
      return { kind: 'not', criteria: criteriaOf(condition.where) };
    case 'associated': {
      const { where, ...rest } = condition;
      return { ...rest, criteria: criteriaOf(where) };
    }
  }
}

function isOnSameRow(criterion: Criterion, condition: IndexCondition): boolean {
  return criterion.kind === 'value' && isRange(criterion) && !isScattered(condition) && isOn(criterion, condition);
}

/** Whether the entities that meet it are one range of the index. */
export function isRange({ conditions }: ValueCriterion): boolean {
  return !conditions.some(isScattered);
}

export function isOn(
  criterion: Criterion,
  by: Pick<IndexCondition, 'property' | 'isOfAssociation'> | null,
): criterion is ValueCriterion {
  return (
    by !== null &&
    criterion.kind === 'value' &&
    criterion.property === by.property &&
    criterion.isOfAssociation === (by.isOfAssociation === true)
  );
}

/**
 * Whether a row meets all criteria. `depth`: how many associations away it is from the entities of the query. Planners turn `exists` into
 * joins, which may begin with all entities that have a value. They leave a select with a limit as it is.
 */
export function meetsAll(flavour: Flavour, criteria: Criteria, entity: EntityRow, depth = 0): Expression {
  if (criteria.length === 0) return sql`1 = 1`;
  return sql`(${sql.join(
    criteria.map((each) => meets(flavour, each, entity, depth)),
    sql` and `,
  )})`;
}

export function meets(flavour: Flavour, criterion: Criterion, entity: EntityRow, depth = 0): Expression {
  const { id, list } = entity;
  switch (criterion.kind) {
    case 'value': {
      const conditions = [...listMembership(criterion, list, sql`o`), sql`o.id = ${id}`, ...rowOf(criterion, sql`o`)];
      const isMet = isAny(sql`${tableOf(criterion)} as o`, conditions);
      const inPieces = isInPieces(criterion, entity);
      return inPieces === null ? isMet : sql`(${isMet} or ${inPieces})`;
    }
    case 'listed':
    case 'time':
      return list === null
        ? sql`1 = 0`
        : isAny(sql`association as o`, [...edgeOf(criterion, list, sql`o`), sql`o.to_id = ${id}`]);
    case 'ids':
      return criterion.ids.length === 0 ? sql`1 = 0` : sql`${id} in (${idList(criterion.ids)})`;
    case 'type':
      return isAny(sql`entity as o`, [sql`o.id = ${id}`, sql`o.type = ${criterion.type}`]);
    case 'exists':
      return isAny(sql`entity as o`, [sql`o.id = ${id}`, sql`o.type in (${sql.join(criterion.types)})`]);
    case 'deleting':
      return isAny(sql`entity_deleting as o`, [sql`o.id = ${id}`]);
    case 'words': {
      const hasOneOf = (beginnings: readonly string[]): Expression =>
        isAny(wordRows(criterion, 'o', flavour), [
          sql`o.id = ${id} and o.type = ${criterion.type}`,
          sql`(${sql.join(
            beginnings.map((each) => beginsWith(sql`o`, each)),
            sql` or `,
          )})`,
        ]);
      const all = soughtBeginnings(criterion).map(hasOneOf);
      return all.length === 0 ? sql`1 = 0` : sql`(${sql.join(all, sql` and `)})`;
    }
    case 'any': {
      const alternatives = criterion.of.map((each) => meetsAll(flavour, each, entity, depth));
      return alternatives.length === 0 ? sql`1 = 0` : sql`(${sql.join(alternatives, sql` or `)})`;
    }
    case 'not':
      return sql`not ${meetsAll(flavour, criterion.criteria, entity, depth)}`;
    case 'associated': {
      // The first step of a repetition chooses the side for all of them.
      const search = searchesList(criterion) && criterion.repetition === undefined ? fromEitherSide : isAssociated;
      const isMet = (row: EntityRow): Expression => search(flavour, criterion, row, depth + 1);
      return depth > 0 && searchesList(criterion) ? oncePerEntity(flavour, entity, { isMet, depth }) : isMet(entity);
    }
  }
}

/** A statement may repeat a long list, and has a limited number of parameters. So its ids are written into the text. */
export function idList(ids: readonly EntityId[]): Expression {
  return ids.length > idParametersMax ? sql.raw(ids.map(Number).join()) : sql.join(ids);
}

function searchesList({ newest, criteria }: AssociatedCriterion): boolean {
  return newest === undefined && criteria.length > 0 && !criteria.some(({ kind }) => kind === 'ids');
}

let searches = 0;

/** Many rows may lead to the same list, as notes to the other notes of their tag. To search it for each of them would take quadratic time. */
function oncePerEntity(
  flavour: Flavour,
  entity: EntityRow,
  { isMet, depth }: { readonly isMet: (row: EntityRow) => Expression; readonly depth: number },
): Expression {
  const { id, among } = entity;
  if (flavour === 'sqlite') {
    // The connection remembers the results (`sqlite-connection.ts`).
    const search = ++searches;
    return sql`coalesce(recall(${search}, ${id}), remember(${search}, ${id}, ${isMet(entity)}))`;
  }
  if (!among) return isMet(entity);
  const owner = sql.raw(`r${depth}`);
  const matches = sql`select ${owner}.id from (${among}) as ${owner} where ${isMet({ id: sql`${owner}.id`, list: null })}`;
  return isAmong(flavour, id, matches);
}

/** `ids`: a select that refers to no outer row. It runs once for the whole statement. */
function isAmong(flavour: Flavour, id: Expression, ids: Expression): Expression {
  if (flavour === 'sqlite') return sql`${id} in (${ids})`;
  // MySQL remembers no results of subqueries, but it computes a derived table with a limit only once.
  return isAny(sql`(${ids} limit ${Number.MAX_SAFE_INTEGER}) as m`, [sql`m.id = ${id}`]);
}

/** A group may have 50,000 memberships, and the client three. So a long list is not searched if a short way leads back from the named entities. */
function fromEitherSide(flavour: Flavour, criterion: AssociatedCriterion, row: EntityRow, depth: number): Expression {
  const forwards = isAssociated(flavour, criterion, row, depth);
  if (!hasReverseLookup(criterion)) return forwards;
  const { ids, isShort } = reverseLookup(flavour, criterion, depth);
  const isLong = sql`(select 1 from association as n where n.from_id = ${row.id} and n.type = ${criterion.association}
    limit 1 offset ${shortList}) is not null`;
  const isWorth = criterion.criteria.some(hasRepetition) ? isShort : sql`${isLong} and ${isShort}`;
  return sql`(case when ${isWorth} then ${isAmong(flavour, row.id, ids)} else ${forwards} end)`;
}

/** Whether it follows a repeated step again. A short list may then lead to long ones. */
function hasRepetition(criterion: Criterion): boolean {
  if (criterion.kind === 'any') return criterion.of.flat().some(hasRepetition);
  return criterion.kind === 'associated' && criterion.repetition !== undefined;
}

interface ReverseLookup {
  /** Selects the entities that meet the criterion. Unless `isExact` holds for it, it may select more. */
  readonly ids: Expression;
  /** The same without any checks, and cut after `reverseRowsMax` rows. */
  readonly rows: Expression;
  /** Whether no step was cut. */
  readonly isShort: Expression;
}

/** As for conditions (`reverse-lookup.ts`). */
function hasReverseLookup(criterion: Criterion): boolean {
  if (criterion.kind === 'any')
    return criterion.of.length > 0 && criterion.of.every((each) => each.some(hasReverseLookup));
  if (criterion.kind !== 'associated') return criterion.kind === 'ids';
  return criterion.inverse !== null && criterion.criteria.some(hasReverseLookup);
}

function startOfReverseLookup(criteria: Criteria): Criterion {
  const start = criteria.find(({ kind }) => kind === 'ids') ?? criteria.find(hasReverseLookup);
  assert(start !== undefined, 'the criteria have a reverse lookup');
  return start;
}

function reverseLookup(flavour: Flavour, criterion: Criterion, depth: number): ReverseLookup {
  if (criterion.kind === 'any') {
    const ways = criterion.of.map((each) => reverseLookupOfAlternative(flavour, each, depth));
    const all = (part: 'ids' | 'rows') =>
      sql.join(
        ways.map((way) => sql`select u.id from (${way[part]}) as u`),
        sql` union `,
      );
    return {
      ids: all('ids'),
      rows: all('rows'),
      isShort: sql.join(
        ways.map(({ isShort }) => isShort),
        sql` and `,
      ),
    };
  }
  if (criterion.kind !== 'associated') {
    const ids = sql`select i.id from entity as i where ${meets(flavour, criterion, { id: sql`i.id`, list: null })}`;
    return { ids, rows: ids, isShort: sql`1 = 1` };
  }
  const start = startOfReverseLookup(criterion.criteria);
  const before = reverseLookup(flavour, start, depth + 1);
  const edge = sql.raw(`b${depth}`);
  const edgesFrom = (ends: Expression): Expression => sql`${edge}.to_id as id from (${ends}) as f
    ${joinInOrder(flavour)} association as ${edge} on ${edge}.from_id = f.id and ${edge}.type = ${criterion.inverse}`;
  const rest = criterion.criteria.filter((each) => each !== start || !isExact(each));
  const owner = { id: sql`${edge}.to_id`, list: null, end: sql`${edge}.from_id` };
  const rows = sql`select ${edgesFrom(before.rows)} limit ${reverseRowsMax + 1}`;
  return {
    ids: sql`select distinct ${edgesFrom(before.ids)} where ${isAssociated(flavour, { ...criterion, criteria: rest }, owner, depth)}`,
    rows,
    isShort: sql`${before.isShort} and (select count(*) from (${rows}) as found) <= ${reverseRowsMax}`,
  };
}

function reverseLookupOfAlternative(flavour: Flavour, criteria: Criteria, depth: number): ReverseLookup {
  const start = startOfReverseLookup(criteria);
  const way = reverseLookup(flavour, start, depth);
  const rest = criteria.filter((each) => each !== start && !needsList(each));
  if (rest.length === 0) return way;
  const isMet = meetsAll(flavour, rest, { id: sql`k.id`, list: null }, depth);
  return { ...way, ids: sql`select k.id from (${way.ids}) as k where ${isMet}` };
}

/**
 * Whether its reverse lookup finds only entities that meet it. They are then not checked again. For a repeated
 * step, that check would search all that lies below them.
 */
function isExact(criterion: Criterion): boolean {
  return criterion.kind !== 'any' || !needsList(criterion);
}

/** Whether it is about the association by which the entity is listed. */
function needsList(criterion: Criterion): boolean {
  if (criterion.kind === 'any') return criterion.of.flat().some(needsList);
  if (criterion.kind === 'not') return criterion.criteria.some(needsList);
  return criterion.kind === 'value'
    ? criterion.isOfAssociation
    : criterion.kind === 'time' || criterion.kind === 'listed';
}

/** The key of the index that has the pieces of long texts (`piecesOf`). `order`: the key by which these texts are sorted. */
export function piecesKey(order: string): string {
  return `+${order}`;
}

/** Whether a piece of a long text meets the criterion. Null if its operator needs only the beginning of a text. */
function isInPieces(criterion: ValueCriterion, { id, list }: EntityRow): Expression | null {
  const [condition] = criterion.conditions;
  if (condition === undefined || !isWholeTextOperator(condition.operator)) return null;
  const table = tableOf(criterion);
  const isPiece = (row: Expression): readonly Expression[] => [
    ...listMembership(criterion, list, row),
    sql`${row}.id = ${id}`,
    sql`${row}.property = ${piecesKey(criterion.property)}`,
  ];
  const next = sql`(select min(n.value) from ${table} as n where ${sql.join(isPiece(sql`n`), sql` and `)} and n.value > o.value)`;
  const letters = { piece: sql`substr(o.value, 4)`, next: sql`substr(${next}, 4)` };
  const isMet = sqlOfOperators[condition.operator].ofPiece(letters, condition.values);
  return isAny(sql`${table} as o`, [...isPiece(sql`o`), isMet]);
}

/** `end`: the association must lead to this entity. */
function isAssociated(
  flavour: Flavour,
  { association, inverse, criteria, newest }: AssociatedCriterion,
  { id, among, end }: EntityRow & { readonly end?: Expression },
  depth: number,
): Expression {
  const edge = sql.raw(`a${depth}`);
  // Lists may lead to far more entities than are checked before a match is found.
  const reached =
    among && newest === 1
      ? sql`select distinct e.to_id as id from (${among}) as f
      inner join association as e on e.from_id = f.id and e.type = ${association}`
      : null;
  const other = { id: sql`${edge}.to_id`, list: { from: id, association }, among: reached };
  // An edge without an inverse outlives the entity to which it leads.
  const isThere = inverse === null ? [isAny(sql`entity as o`, [sql`o.id = ${other.id}`])] : [];
  const isListed = sql`${edge}.from_id = ${id} and ${edge}.type = ${association}`;
  const checks = [...(end ? [sql`${other.id} = ${end}`] : []), ...isThere, meetsAll(flavour, criteria, other, depth)];
  if (newest === undefined) return isAny(sql`association as ${edge}`, [isListed, ...checks]);
  return sql`(select case when ${sql.join(checks, sql` and `)} then 1 end from association as ${edge}
    where ${isListed} ${newestFirst(edge)} limit 1) is not null`;
}

/** The id to which the newest association of a type leads from an entity, or null. */
export function newestEnd(association: AssociationType, id: Expression): Expression {
  return sql`(select n.to_id from association as n where n.from_id = ${id} and n.type = ${association}
    ${newestFirst(sql`n`)} limit 1)`;
}

/** The order of the index. Without `from_id` MySQL would sort the whole list, and with `type` MariaDB would. */
function newestFirst(edge: Expression): Expression {
  return sql`order by ${edge}.from_id, ${edge}.time desc, ${edge}.to_id desc`;
}

/** A join whose left side the database must read first. */
export function joinInOrder(flavour: Flavour): Expression {
  return flavour === 'sqlite' ? sql`cross join` : sql`straight_join`;
}

function isAny(rows: Expression, conditions: readonly Expression[]): Expression {
  return sql`(select 1 from ${rows} where ${sql.join(conditions, sql` and `)} limit 1) is not null`;
}

export function tableOf({ isOfAssociation }: Pick<ValueCriterion, 'isOfAssociation'>): Expression {
  return isOfAssociation ? sql`association_value` : sql`entity_value`;
}

/** The conditions by which a row belongs to the list, if the property is that of its associations. */
export function listMembership(
  { isOfAssociation }: Pick<ValueCriterion, 'isOfAssociation'>,
  list: EntityRow['list'],
  row: Expression,
): readonly Expression[] {
  if (!isOfAssociation) return [];
  return list === null ? [sql`1 = 0`] : [sql`${row}.from_id = ${list.from}`, sql`${row}.type = ${list.association}`];
}

/** The conditions by which a row of `association` is in the list, and has the right time. */
export function edgeOf(
  criterion: Extract<Criterion, { readonly kind: 'listed' | 'time' }>,
  { from, association }: NonNullable<EntityRow['list']>,
  row: Expression,
): readonly Expression[] {
  const { since = null, until = null } = criterion.kind === 'time' ? criterion : {};
  return [
    sql`${row}.from_id = ${from}`,
    sql`${row}.type = ${association}`,
    ...(since === null ? [] : [sql`${row}.time >= ${since}`]),
    ...(until === null ? [] : [sql`${row}.time < ${until}`]),
  ];
}

/** The conditions by which a row of the property's table has the right value. */
export function rowOf({ property, conditions }: ValueCriterion, row: Expression): readonly Expression[] {
  const tests = conditions.map(({ operator, values }) => sqlOfOperators[operator].ofValue(sql`${row}.value`, values));
  return [sql`${row}.property = ${property}`, ...tests];
}
