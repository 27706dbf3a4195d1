/** Decides conditions in memory, for one entity at a time: in rules, in bulk mutations, and in tests, where it is compared with the databases. */
import type { ListPrefix } from '../cache-key.ts';
import { oncePer } from '../once-per.ts';
import type { PropertyDeclaration } from '../declarations.ts';
import type { Association, Entity, Properties } from '../entity.ts';
import { GraphError } from '../errors.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import type { AssociatedCondition, Condition, Conditions, IndexCondition } from './indexed-query.ts';
import { indexedProperties, valueOfEntity } from './property-indexes.ts';
import type { IndexForm, IndexDeclarations } from './property-indexes.ts';
import { valueIn } from '../schema-names.ts';

/** Undefined: the value is not known yet. */
export interface ScannedGraph {
  entity(id: EntityId): Entity | null | undefined;
  /** At least the newest `length` edges, or all. */
  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined;
  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined;
}

/** The properties of something that was removed. Conditions on them stay undecided. */
export const lostProperties: Properties = {};

/** An entity, and the association by which it is in its list; null: it is in none. */
export interface Scanned {
  readonly entity: Entity;
  readonly edge: Association | null;
}

/** How many entities of a list are looked at for one condition. */
export const associatedMax = 10_000;
/** Most lists are short, or have a match near their head. So this many entries are checked before the rest is loaded. */
export const headLength = 16;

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
  return comparedForm(
    index.form,
    operator,
  )(isOfAssociation ? valueIn(index.property, edge?.properties ?? {}) : valueOfEntity(index.property, entity));
}

/** Whether an entity of the type meets the condition if it has no value of the property. */
export function isMetWithoutValue(declarations: IndexDeclarations, type: string, condition: IndexCondition): boolean {
  const form = indexesByKey(declarations).get(keyOf(type, condition.property, false))?.form;
  return isInRange(form && comparedForm(form, condition.operator)(undefined), condition);
}

function comparedForm(
  { valueOf, wholeOf = valueOf }: IndexForm,
  operator?: IndexCondition['operator'],
): IndexForm['valueOf'] {
  return operator === 'contains' ? wholeOf : valueOf;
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

  #leadsTo(id: EntityId, condition: AssociatedCondition, length = condition.newest ?? headLength): boolean | undefined {
    const { association, where, newest } = condition;
    const [only] = where;
    // The list may be long, so the edge itself is looked up.
    if (only?.kind === 'ids' && only.ids.length === 1 && newest === undefined)
      return this.#isAny(
        only.ids.map((to) => this.#graph.association(id, association, to)),
        where,
      );
    const prefix = this.#graph.list(id, association, length);
    if (prefix === undefined) return undefined;
    const isMet = this.#isAny(prefix.edges.slice(0, length), where);
    if (isMet !== false || newest !== undefined || (prefix.complete && prefix.edges.length <= length)) return isMet;
    if (length < associatedMax) return this.#leadsTo(id, condition, associatedMax);
    throw tooManyAssociated();
  }

  /** Whether one of the edges leads to an entity that meets the conditions. */
  #isAny(edges: readonly (Association | null | undefined)[], where: Conditions): boolean | undefined {
    const results = edges.map((edge) => {
      const entity = edge && this.#graph.entity(edge.to);
      return edge && entity ? this.meets({ entity, edge }, where) : entity === null ? false : undefined;
    });
    return negated(allOf(results.map(negated)));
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
        return (condition.isOfAssociation === true ? scanned.edge : scanned.entity)?.properties === lostProperties
          ? undefined
          : isInRange(valueFor(condition), condition);
      case 'type':
        return condition.type === scanned.entity.type;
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
