/**
 * Answers indexed queries by looking at entities one by one: for clients that may read only a part of the graph, and for tests, where it is
 * compared with the databases.
 */
import type { ListPrefix } from '../cache-key.ts';
import { oncePer } from '../once-per.ts';
import type { PropertyDeclaration } from '../declarations.ts';
import type { Association, Entity } from '../entity.ts';
import { assert, GraphError } from '../errors.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import type {
  AssociatedCondition,
  Condition,
  Conditions,
  Group,
  GroupsQuery,
  IndexCondition,
} from './indexed-query.ts';
import { absentValue, indexedProperties, numberOf, valueOfEntity } from './property-indexes.ts';
import type { IndexForm, IndexDeclarations } from './property-indexes.ts';
import { valueIn } from '../schema-names.ts';
import { sortInSteps, type Steps } from './steps.ts';

/** Undefined: the value is not known yet. */
export interface ScannedGraph {
  entity(id: EntityId): Entity | null | undefined;
  /** At least the newest `length` edges, or all. */
  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined;
}

export const noOthers: ScannedGraph = { entity: () => null, list: () => ({ edges: [], complete: true }) };

/** An entity, and the association by which it is in its list; null: it is in none. */
export interface Scanned {
  readonly entity: Entity;
  readonly edge: Association | null;
}

/** How many entities of a list are looked at for one condition. */
export const associatedMax = 10_000;

type Indexed = { readonly property: PropertyDeclaration; readonly form: IndexForm };

const indexesByKey = oncePer(
  (declarations: IndexDeclarations) =>
    new Map<string, Indexed>(
      indexedProperties(declarations).map(({ type, from, property, form }) => [
        keyOf(type, form.key, from !== undefined),
        { property, form },
      ]),
    ),
);

function keyOf(type: string, property: string, isOfAssociation: boolean): string {
  return `${isOfAssociation ? 'association' : 'entity'} ${type} ${property}`;
}

/** The value of an entity, or of its association, in an index; for `contains`, all of it. Undefined: the schema declares no such index. */
export function indexedValue(
  declarations: IndexDeclarations,
  { entity, edge }: Scanned,
  {
    property,
    isOfAssociation = false,
    operator,
  }: Pick<IndexCondition, 'property' | 'isOfAssociation'> & Partial<IndexCondition>,
): string | undefined {
  const type = isOfAssociation ? (edge?.type ?? '') : entity.type;
  const index = indexesByKey(declarations).get(keyOf(type, property, isOfAssociation));
  if (index === undefined) return undefined;
  const { valueOf, wholeOf = valueOf } = index.form;
  return (operator === 'contains' ? wholeOf : valueOf)(
    isOfAssociation ? valueIn(index.property, edge?.properties ?? {}) : valueOfEntity(index.property, entity),
  );
}

/**
 * Conditions that an entity meets in the whole graph if it meets `where` in a part of it. `isOpen`: whether that part has everything that conditions
 * on other entities are about. Otherwise they cannot be negated: an entity that is not in the part would decide them. Null: nothing is known of
 * other entities.
 */
export function weakened(where: Conditions, isOpen: ((where: Conditions) => boolean) | null): Conditions {
  return where.flatMap((condition): Conditions => {
    switch (condition.kind) {
      case 'any':
        return [{ ...condition, of: condition.of.map((each) => weakened(each, isOpen)) }];
      case 'associated': {
        if (isOpen === null) return [];
        // A value that is hidden may be any.
        return [{ ...condition, where: isOpen([condition]) ? condition.where : [] }];
      }
      case 'not': {
        const isKnown = isOpen?.(condition.where) ?? !isAboutOthers(condition.where);
        return isKnown ? [condition] : [];
      }
      default:
        return [condition];
    }
  });
}

export function isAboutOthers(where: Conditions): boolean {
  return where.some((condition) => {
    if (condition.kind === 'any') return condition.of.some(isAboutOthers);
    return condition.kind === 'associated' || (condition.kind === 'not' && isAboutOthers(condition.where));
  });
}

/** Decides whether entities meet conditions. */
export class Scan {
  readonly #declarations: IndexDeclarations;
  readonly #graph: ScannedGraph;

  constructor(declarations: IndexDeclarations, graph: ScannedGraph) {
    this.#declarations = declarations;
    this.#graph = graph;
  }

  /** Undefined: this depends on values that are not known yet. All of them have then been looked up. */
  meets(scanned: Scanned, where: Conditions): boolean | undefined {
    return meets(this.#declarations, scanned, where, (id, condition) => this.#leadsTo(id, condition));
  }

  #leadsTo(id: EntityId, { association, where }: AssociatedCondition): boolean | undefined {
    const prefix = this.#graph.list(id, association, associatedMax);
    if (prefix === undefined) return undefined;
    const results = prefix.edges.map((edge): boolean | undefined => {
      const entity = this.#graph.entity(edge.to);
      if (entity === undefined || entity === null) return entity === null ? false : undefined;
      return this.meets({ entity, edge }, where);
    });
    const isNone = allOf(results.map(negated));
    if (isNone !== true) return negated(isNone);
    if (prefix.complete) return false;
    throw tooManyAssociated();
  }
}

export function tooManyAssociated(): GraphError {
  return new GraphError(
    'LIMIT_EXCEEDED',
    `a condition is about a list with more than ${associatedMax} entities: ask about the entities at its other end`,
  );
}

/** Whether an entity meets all conditions. `leadsTo`: decides those about other entities. Undefined: one of these is not known yet. */
export function meets(
  declarations: IndexDeclarations,
  scanned: Scanned,
  where: Conditions,
  leadsTo: (from: EntityId, condition: AssociatedCondition) => boolean | undefined,
): boolean | undefined {
  // Folding a long text takes milliseconds, and a hundred conditions may be about it.
  const values = new Map<string, string | undefined>();
  const valueFor = (condition: IndexCondition): string | undefined => {
    const key = `${condition.operator === 'contains'} ${condition.isOfAssociation === true} ${condition.property}`;
    if (!values.has(key)) values.set(key, indexedValue(declarations, scanned, condition));
    return values.get(key);
  };
  const meetsAll = (some: Conditions): boolean | undefined => allOf(some.map(meetsOne));
  const meetsOne = (condition: Condition): boolean | undefined => {
    switch (condition.kind) {
      case undefined:
        return isInRange(valueFor(condition), condition);
      case 'ids':
        return condition.ids.includes(scanned.entity.id);
      case 'any':
        return negated(allOf(condition.of.map((each) => negated(meetsAll(each)))));
      case 'not':
        return negated(meetsAll(condition.where));
      case 'associated':
        return leadsTo(scanned.entity.id, condition);
    }
  };
  return meetsAll(where);
}

function allOf(results: readonly (boolean | undefined)[]): boolean | undefined {
  if (results.includes(false)) return false;
  return results.includes(undefined) ? undefined : true;
}

function negated(result: boolean | undefined): boolean | undefined {
  return result === undefined ? undefined : !result;
}

function isInRange(value: string | undefined, { operator, values }: IndexCondition): boolean {
  if (value === undefined) return false;
  if (operator === '=') return values.includes(value);
  const [bound = ''] = values;
  if (operator === 'contains') return value.includes(bound);
  const order = compareValues(value, bound);
  if (order === 0) return operator.endsWith('=');
  return order < 0 === operator.startsWith('<');
}

/** As databases compare them: by their UTF-8. */
export function compareValues(left: string, right: string): number {
  if (left === right) return 0;
  // Below the surrogates, UTF-16 has the same order.
  if (!highUnits.test(left) || !highUnits.test(right)) return left < right ? -1 : 1;
  return Buffer.compare(Buffer.from(left), Buffer.from(right));
}

const highUnits = /[\ud800-\uffff]/;

/** The groups of the entities, the largest ones first. */
export function* groupsOf(
  declarations: IndexDeclarations,
  members: readonly Scanned[],
  { by, of, length }: Pick<GroupsQuery, 'by' | 'of' | 'length'>,
): Steps<readonly Group[]> {
  const valueOf = (each: Scanned, property: string): string => {
    const value = indexedValue(declarations, each, { property });
    assert(value !== undefined, `${property} has an index`);
    return value;
  };
  const groups = new Map<string, { -readonly [Field in keyof Group]: Group[Field] }>();
  for (const member of members) {
    const { id } = member.entity;
    const values = by.map((property) => valueOf(member, property));
    const key = JSON.stringify(values);
    const group = groups.get(key) ?? { values, example: id, count: 0, present: 0, sum: 0, least: null, greatest: null };
    groups.set(key, group);
    group.count += 1;
    if (id < group.example) group.example = id;
    const value = of === null ? absentValue : valueOf(member, of);
    if (value !== absentValue) {
      group.present += 1;
      group.sum += numberOf(value);
      if (group.least === null || compareValues(value, group.least) < 0) group.least = value;
      if (group.greatest === null || compareValues(value, group.greatest) > 0) group.greatest = value;
    }
    yield;
  }
  const largestFirst = (left: Group, right: Group): number =>
    right.count - left.count || compareLists(left.values, right.values);
  return (yield* sortInSteps([...groups.values()], largestFirst)).slice(0, length);
}

/** Negative if the first list comes first, by its first different value. */
export function compareLists(left: readonly string[], right: readonly string[]): number {
  for (const [position, value] of left.entries()) {
    const order = compareValues(value, right[position] ?? '');
    if (order !== 0) return order;
  }
  return 0;
}
