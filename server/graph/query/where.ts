/** Turns `where` and the orders, as clients give them, into conditions on the values of indexes (`indexed-query.ts`). */
import { notComputedYet } from '../computed/progress.ts';
import { typesIn } from '../declarations.ts';
import type { AssociationDeclaration, Computation, EntityDeclaration, PropertyDeclaration } from '../declarations.ts';
import type { JsonValue } from '../entity.ts';
import { assert, GraphError } from '../errors.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import { isClient } from '../rules/client-conditions.ts';
import { conditionCount, never, stepsIn } from '../rules/logic.ts';
import { directions, type SortDirection } from './directions.ts';
import type { AssociatedCondition, Conditions, IndexCondition, IndexOrder } from './indexed-query.ts';
import { isWholeTextOperator } from './operators.ts';
import {
  absentValue,
  entityTimes,
  formerTextForm,
  lastCharacter,
  sortedCharactersMax,
  sortForm,
  valueForm,
  valuePrefix,
  type IndexForm,
} from './property-indexes.ts';
import { textOrder } from './sorted-text.ts';
import { associationName, propertyName, shownProperties, storedValue } from '../schema-names.ts';

/** The conditions of a client, by the names of properties, associations and operators. */
export type Where = Readonly<Record<string, unknown>>;
export type OrderBy = Readonly<Record<string, SortDirection | null>>;

/** The value of `isMe`, once the gateway knows the caller. */
export class IsCaller {
  /** The id of the client's entity. Empty if the client has no entity. */
  readonly ids: readonly string[];
  readonly isWanted: boolean;

  constructor(id: string | null, isWanted: boolean) {
    this.ids = id === null ? [] : [id];
    this.isWanted = isWanted;
  }
}

/** What clients can ask of the entities of a list. */
export interface Filterable {
  readonly properties: ListProperties;
  /** What a field means that is not a property. */
  readonly meaningOf: (field: string) => Meaning;
  /** Whether every entity has its value of a computed property. */
  readonly isComputed: (computation: Computation) => boolean;
}

export type Meaning =
  | { readonly kind: 'and' | 'or' | 'not' }
  | { readonly kind: 'id'; readonly idOf: (id: string) => EntityId }
  | {
      readonly kind: 'association';
      readonly declaration: AssociationDeclaration;
      /** See `AssociatedCondition`. */
      readonly inverse: AssociationType | null;
      readonly target: () => Filterable;
    }
  | {
      readonly kind: 'through';
      /** See `ThroughConditions`. */
      readonly some: (where: Conditions, isListed: boolean) => Conditions;
      readonly target: () => Filterable;
    };

/** The properties of the entities of a list, and those of the associations that lead to them, by their names in the schema. */
export type ListProperties = ReadonlyMap<string, ListProperty>;

export interface ListProperty {
  readonly property: PropertyDeclaration;
  readonly isOfAssociation: boolean;
}

/** The most values in one `in`. */
const alternativesMax = 100;
/** The most conditions in one `where`, at all levels together. */
export const conditionsMax = 100;
/** Reading stops after this many objects. Some of them, such as those in `and`, are no conditions themselves. */
const objectsMax = 3 * conditionsMax;
/** Conditions can be about entities that are this many associations away. */
const stepsMax = 4;
/** The same if each step of a field with `@through` counts. For `stepsMax`, such a field is one association. */
const pathStepsMax = 8;
/** The same in a rule, with all that it inherits. Each step is a look-up, for which the next one has to wait. */
export const ruleStepsMax = 12;
const ordersMax = 4;
/** No entity has this value in an index. */
const noValue = '';

const comparisons = new Map(Object.entries({ lt: '<', lte: '<=', gt: '>', gte: '>=' } as const));

/** `entity`: undefined where a list holds entities of several types. */
export function listProperties(
  entity: EntityDeclaration | undefined,
  association: AssociationDeclaration | null,
): ListProperties {
  if (entity === undefined) return joinedProperties(entity, association);
  return association === null ? propertiesOfType(entity) : propertiesInList(entity)(association);
}

const propertiesOfType = oncePer((entity: EntityDeclaration) => joinedProperties(entity, null));
const propertiesInList = oncePer((entity: EntityDeclaration) =>
  oncePer((association: AssociationDeclaration) => joinedProperties(entity, association)),
);

function joinedProperties(
  entity: EntityDeclaration | undefined,
  association: AssociationDeclaration | null,
): ListProperties {
  const own = [...shownProperties(entity?.properties ?? new Map())];
  const others = [...shownProperties(association?.properties?.properties ?? new Map())];
  const properties = new Map<string, ListProperty>();
  for (const [name, property] of others) properties.set(name, { property, isOfAssociation: true });
  for (const [name, property] of entity === undefined ? [] : [...own, ...Object.entries(entityTimes)])
    // The schema refuses an index on both of two properties with the same name. Only the times may have that of another one.
    if (properties.get(name)?.property.isIndexed !== true) properties.set(name, { property, isOfAssociation: false });
  return properties;
}

/** `sortForm`, or `valueForm` while the index of the order is not built. It also decides how values are compared. */
export type FormOf = (property: PropertyDeclaration) => IndexForm;

/** Without any, the list has its usual order. */
export function ordersIn(asked: Filterable, orders: readonly OrderBy[], formOf: FormOf): readonly IndexOrder[] {
  if (orders.length > ordersMax)
    throw new GraphError('BAD_INPUT', `a list is sorted by at most ${ordersMax} properties, not ${orders.length}`);
  const found = orders.flatMap((orderBy): readonly IndexOrder[] => {
    const given = membersOf(orderBy).flatMap(([name, direction]) => (direction ? { name, direction } : []));
    if (given.length > 1)
      throw new GraphError(
        'BAD_INPUT',
        `orderBy takes one property, not ${given.map(({ name }) => name).join(' and ')}: give the others in thenBy, in their order`,
      );
    return given.map(({ name, direction }) => {
      const property = propertyNamed(asked, name);
      return { ...indexOf(property, formOf(property.property)), ...directions[direction] };
    });
  });
  const isRepeated = ({ property, isOfAssociation }: IndexOrder, position: number): boolean =>
    found.findIndex((other) => other.property === property && other.isOfAssociation === isOfAssociation) < position;
  return found.filter((order, position) => !isRepeated(order, position));
}

interface WhereOptions {
  /** A part that states no condition is refused. In a query it asks for nothing, like an empty field of a form. */
  readonly isStrict?: boolean;
  /** An empty part that is a condition is refused too, if it widens the result: `author: {}`, `some: {}` or `startsWith: ""`. */
  readonly refusesAll?: boolean;
  /** The conditions of a rule may have more steps, and those on texts also have their `former` form. */
  readonly isRule?: boolean;
}

export function conditionsOf(asked: Filterable, where: Where, formOf: FormOf, options: WhereOptions = {}): Conditions {
  const conditions = new WhereReader(formOf, options).conditions(asked, where, 0);
  const count = conditionCount(conditions);
  if (count <= conditionsMax) return conditions;
  throw new GraphError('BAD_INPUT', `where takes at most ${conditionsMax} conditions, not ${count}`);
}

/** The refusal of a mutation of many entities, a part of whose conditions is empty. */
export function meansAll(name: string): GraphError {
  const message = `${name} is empty and would match all entities, so nothing was changed: give it a value, or add all: true to the input`;
  return new GraphError('BAD_INPUT', message, { field: 'where', reason: 'EMPTY_CONDITION' });
}

class WhereReader {
  readonly #formOf: FormOf;
  readonly #isStrict: boolean;
  readonly #isRule: boolean;
  readonly #refusesAll: boolean;
  #objects = 0;
  /** Whether the present part is within an odd number of `not` and `none`. */
  #isNegated = false;

  constructor(formOf: FormOf, { isStrict = false, isRule = false, refusesAll = false }: WhereOptions) {
    this.#formOf = formOf;
    this.#isStrict = isStrict;
    this.#isRule = isRule;
    this.#refusesAll = refusesAll;
  }

  /** `steps`: how many associations away the entities are. */
  conditions(asked: Filterable, where: Where, steps: number): Conditions {
    if (++this.#objects > objectsMax)
      throw new GraphError('BAD_INPUT', `where takes at most ${conditionsMax} conditions`);
    return membersOf(where).flatMap(([name, filter]) => this.#stated(name, this.#ofMember(asked, name, filter, steps)));
  }

  #ofMember(asked: Filterable, name: string, filter: unknown, steps: number): Conditions {
    const isIndexed = asked.properties.get(name)?.property.isIndexed === true;
    if (isIndexed)
      return withIsMe((filter ?? { eq: null }) as Where, (each) => this.#ofProperty(propertyNamed(asked, name), each));
    const meaning = asked.meaningOf(name);
    const each = (): readonly Conditions[] =>
      [(filter ?? []) as Where | Where[]].flat().map((one) => this.#stated(name, this.conditions(asked, one, steps)));
    switch (meaning.kind) {
      case 'and':
        return each().flat();
      case 'or':
        return isAbsent(filter) ? [] : [{ kind: 'any', of: each() }];
      case 'not':
        return this.#negated(each).flatMap(not);
      case 'id':
        return isAbsent(filter) ? [] : this.#ofId(filter as Where, meaning.idOf);
      case 'association':
        return this.#ofAssociation(meaning, filter as Where | null, steps + 1);
      case 'through':
        return this.#ofThrough(meaning, (filter ?? {}) as Where, steps + 1);
    }
  }

  #negated<Result>(read: () => Result): Result {
    this.#isNegated = !this.#isNegated;
    const result = read();
    this.#isNegated = !this.#isNegated;
    return result;
  }

  /** Call it for an empty part, with the entities that meet it. */
  #checkEmpty(name: string, matches: 'all' | 'none'): void {
    if (this.#refusesAll && this.#isNegated === (matches === 'none')) throw meansAll(`${name} in where`);
  }

  #ofId(filter: Where, idOf: (id: string) => EntityId): Conditions {
    if (filter['eq'] === null || filter['in'] === null) this.#checkEmpty('id', 'none');
    if (typeof filter['isMe'] !== 'boolean') return withIsMe(filter, (each) => idsIn(each, idOf));
    return [...(filter['isMe'] ? [isClient] : not([isClient])), ...idsIn(filter, idOf)];
  }

  #stated(name: string, conditions: Conditions): Conditions {
    if (conditions.length > 0 || !this.#isStrict) return conditions;
    throw new GraphError(
      'BAD_INPUT',
      `${name} in where states no condition, so nothing was changed: give it a value, or leave it out`,
    );
  }

  #ofProperty(found: ListProperty, filter: Where): Conditions {
    const { property } = found;
    return membersOf(filter).flatMap(([operator, value]) => {
      if (operator === 'eq' || operator === 'in')
        return { kind: 'value', ...sameValues(property, operator, value), ...indexOf(found, valueForm(property)) };
      if (value === '' && (operator === 'startsWith' || isWholeTextOperator(operator)))
        this.#checkEmpty(operator, 'all');
      const conditionsOn = (form: IndexForm): readonly IndexCondition[] =>
        rangesOf(property, { operator, value, form }).map((range) => ({
          kind: 'value',
          ...range,
          ...indexOf(found, form),
        }));
      const form = this.#formOf(property);
      // Only the index of the order leads to a whole text.
      const conditions = conditionsOn(
        isWholeTextOperator(operator) && form.textOrder === undefined ? sortForm(property) : form,
      );
      if (!this.#isRule || form.textOrder === undefined) return conditions;
      return conditionsOn(formerTextForm(property)).map((former, nth) => ({ ...former, ...conditions[nth], former }));
    });
  }

  #ofAssociation(
    { declaration, inverse, target }: Extract<Meaning, { kind: 'association' }>,
    filter: Where | null,
    steps: number,
  ): Conditions {
    this.#checkSteps(steps);
    const some = (where: Conditions): Conditions => [associated(declaration, inverse, where)];
    const conditions = (where: Where): Conditions => this.conditions(target(), where, steps);
    if (declaration.single && filter && membersOf(filter).length === 0)
      this.#checkEmpty(associationName(declaration), 'all');
    if (declaration.single) return filter === null ? not(some([])) : some(conditions(filter));
    return this.#ofList(filter ?? {}, conditions, some);
  }

  #ofThrough({ some, target }: Extract<Meaning, { kind: 'through' }>, filter: Where, steps: number): Conditions {
    this.#checkSteps(steps);
    const alongPaths = (where: Conditions): Conditions => {
      const all = some(where, steps === 1);
      if (steps - 1 + stepsIn(all) > pathStepsMax)
        throw new GraphError(
          'BAD_INPUT',
          `with the steps of @through, where can ask about entities that are ${pathStepsMax} associations away, not more`,
        );
      // The path `self` may always hold. That is still a condition, which `not` must negate.
      return all.length === 0 ? not(never) : all;
    };
    return this.#ofList(filter, (where) => this.conditions(target(), where, steps), alongPaths);
  }

  #checkSteps(steps: number): void {
    const farthest = this.#isRule ? ruleStepsMax : stepsMax;
    if (steps > farthest)
      throw new GraphError(
        'BAD_INPUT',
        `where can ask about entities that are ${farthest} associations away, not more`,
      );
  }

  /** `conditions` reads those on an entry. `some` returns what holds if an entry of the list meets them. */
  #ofList(
    filter: Where,
    conditions: (where: Where) => Conditions,
    some: (where: Conditions) => Conditions,
  ): Conditions {
    return membersOf(filter).flatMap(([quantifier, where]) => {
      if (isAbsent(where)) return this.#stated(quantifier, []);
      const read = (): Conditions => {
        if (membersOf(where as Where).length === 0) this.#checkEmpty(quantifier, 'all');
        return conditions(where as Where);
      };
      if (quantifier === 'some') return some(read());
      if (quantifier === 'none') return not(some(this.#negated(read)));
      const inner = read();
      // Every one meets them: there is none that does not.
      return inner.length === 0 ? this.#stated(quantifier, []) : not(some(not(inner)));
    });
  }
}

/** A single association may have been a list before. Only its newest edge counts then. */
export function associated(
  { type: association, fromType, toType: type, single }: AssociationDeclaration,
  inverse: AssociationType | null,
  where: Conditions,
): AssociatedCondition {
  return {
    kind: 'associated',
    association,
    inverse,
    type,
    where,
    ...(typesIn(fromType).length > 1 && { isShared: true }),
    ...(single && { newest: 1 }),
  };
}

/** `Object.entries` is several times slower for the objects of arguments, which have no prototype. */
function membersOf<Value>(object: Readonly<Record<string, Value>>): readonly (readonly [string, Value | undefined])[] {
  return Object.keys(object).map((name) => [name, object[name]]);
}

function isAbsent(value: unknown): value is null | undefined {
  return value === null || value === undefined;
}

/** Without conditions, there is nothing to negate: a form that was left empty asks for nothing. */
function not(where: Conditions): Conditions {
  return where.length === 0 ? [] : [{ kind: 'not', where }];
}

/** `read`: reads a filter that has no `isMe`. */
function withIsMe(filter: Where, read: (filter: Where) => Conditions): Conditions {
  if (filter['isMe'] === undefined) return read(filter);
  const { isMe, ...others } = filter;
  if (isMe === null) throw new GraphError('BAD_INPUT', 'isMe must be true or false');
  if (!(isMe instanceof IsCaller))
    throw new GraphError('BAD_INPUT', 'in a rule, isMe stands only at id: use an association to the person');
  const isCaller = read({ in: isMe.ids });
  return [...(isMe.isWanted ? isCaller : not(isCaller)), ...read(others)];
}

function idsIn({ eq, in: given }: Where, idOf: (id: string) => EntityId): Conditions {
  const lists: (readonly unknown[])[] = [];
  if (eq !== undefined) lists.push(eq === null ? [] : [eq]);
  if (given !== undefined) lists.push(alternatives(given ?? [], 'id'));
  return lists.map((ids) => ({ kind: 'ids', ids: ids.map((id) => idOf(String(id))) }));
}

/** A property by which entities can be found, sorted and grouped now. */
export function propertyNamed({ properties, isComputed }: Filterable, name: string): ListProperty {
  const found = properties.get(name);
  if (found === undefined) throw new GraphError('BAD_INPUT', `there is no property ${name}`);
  const { computed } = found.property;
  if (computed !== undefined && !isComputed(computed)) throw notComputedYet(name);
  return found;
}

function indexOf(
  { isOfAssociation }: ListProperty,
  { key }: IndexForm,
): Pick<IndexCondition, 'property' | 'isOfAssociation'> {
  return { property: key, ...(isOfAssociation ? { isOfAssociation } : {}) };
}

type Range = Pick<IndexCondition, 'operator' | 'values'>;

/** `eq` and `in` compare exactly. */
function sameValues(property: PropertyDeclaration, operator: string, value: unknown): Range {
  const given = operator === 'eq' ? [value] : alternatives(required(property, operator, value), propertyName(property));
  const values = given.map((each) => comparable(property, valueForm(property), each));
  return { operator: '=', values: values.length === 0 ? [noValue] : values };
}

function comparable(property: PropertyDeclaration, form: IndexForm, value: unknown): string {
  const given = (value ?? null) as JsonValue;
  // No default applies to what is searched for.
  return given === null ? absentValue : form.valueOf(storedValue(property, given));
}

function required(property: PropertyDeclaration, operator: string, value: unknown): unknown {
  if (!isAbsent(value)) return value;
  const name = propertyName(property);
  throw new GraphError('BAD_INPUT', `${operator} of ${name} needs a value: leave it out where there is none`);
}

function rangesOf(
  property: PropertyDeclaration,
  { operator, value, form }: { readonly operator: string; readonly value: unknown; readonly form: IndexForm },
): readonly Range[] {
  const given = required(property, operator, value);
  if (operator === 'startsWith' && typeof given === 'string') return beginsWith(propertyName(property), given, form);
  const isPresent: Range = { operator: '>', values: [absentValue] };
  if (isWholeTextOperator(operator) && typeof given === 'string')
    return [isPresent, { operator, values: [partOf(propertyName(property), operator, given, form)] }];
  const comparison = comparisons.get(operator);
  assert(comparison !== undefined, `the operator ${operator} has conditions on an index`);
  // Entities without a value sort before all others, but no comparison holds for them.
  const withValue: readonly Range[] = operator.startsWith('l') ? [isPresent] : [];
  if (typeof given === 'string' && form.textOrder !== undefined) {
    const [from, to] = form.textOrder.sameTexts(given).map(valuePrefix);
    const isAfter = operator === 'lte' || operator === 'gt';
    return [{ operator: operator.startsWith('l') ? '<' : '>=', values: [(isAfter ? to : from) ?? ''] }, ...withValue];
  }
  return [{ operator: comparison, values: [comparable(property, form, given)] }, ...withValue];
}

function alternatives(value: unknown, name: string): readonly unknown[] {
  const values: readonly unknown[] = Array.isArray(value) ? value : [value];
  if (values.length > alternativesMax)
    throw new GraphError('BAD_INPUT', `in of ${name} takes at most ${alternativesMax} values, not ${values.length}`);
  return values;
}

function beginsWith(name: string, text: string, form: IndexForm): readonly Range[] {
  const part = partOf(name, 'startsWith', text, form);
  const prefix = valuePrefix(form.textOrder === undefined ? text : part);
  return [
    { operator: '>=', values: [prefix] },
    { operator: '<', values: [prefix + lastCharacter] },
  ];
}

/** A part of a text as it is in the value by which the text is sorted. */
function partOf(name: string, operator: string, text: string, form: IndexForm): string {
  const isShort = text.length <= 2 * sortedCharactersMax && Array.from(text).length <= sortedCharactersMax;
  const part = isShort ? (form.textOrder ?? textOrder).sortedBeginning(text) : null;
  if (part !== null) return part;
  throw new GraphError('BAD_INPUT', `${operator} of ${name} takes at most ${sortedCharactersMax} characters`);
}
