/** The conditions and the order of a list, as its URL has them and as the schema takes them. */
import { operatorName } from '#schema/logical-operators.ts';
import { labelOfType, readReference, type Association, type EntityType, type Property } from './entity-types.ts';
import { readField, type Written } from './field-values.ts';

/** Such as `['stars', 'gte', '4']`. The value is written as in a form. */
export type Condition = readonly [field: string, operator: string, value: string];

/** URL parameters of a list. */
export interface ListSearch {
  /** Words to search for. */
  readonly q?: string;
  /** All of them hold. */
  readonly where?: readonly Condition[];
  /** A property, after `-` in descending order. */
  readonly sort?: string;
}

/** What conditions can be about, with the operators that fit. */
export interface ConditionField {
  readonly name: string;
  readonly operators: readonly Operator[];
  /** How a value is written. Null: it is an entity. */
  readonly property: Property | null;
  readonly association: Association | null;
}

export const operatorTexts = {
  eq: 'is',
  not: 'is not',
  in: 'is one of',
  contains: 'contains',
  startsWith: 'begins with',
  lt: 'is less than',
  lte: 'is at most',
  gt: 'is greater than',
  gte: 'is at least',
  some: 'has',
  none: 'has not',
  empty: 'has no value',
  set: 'has a value',
} as const;
export type Operator = keyof typeof operatorTexts;

/** Operators that take no value. */
export function isComplete(operator: Operator): boolean {
  return operator === 'empty' || operator === 'set';
}

const compared = ['lt', 'lte', 'gt', 'gte'] as const;

function operatorsFor({ type, values }: Written): readonly Operator[] {
  if (type === 'Boolean') return ['eq', 'empty', 'set'];
  if (values !== null || type === 'ID') return ['eq', 'not', 'in', 'empty', 'set'];
  const ofText = type === 'String' ? (['contains', 'startsWith'] as const) : [];
  return [...ofText, 'eq', 'not', 'in', ...compared, 'empty', 'set'];
}

const unconstrained = { min: null, max: null, minLength: null, maxLength: null, maxItems: null, defaultValue: null };

const time: Omit<Property, 'name' | 'input'> = {
  description: null,
  type: 'DateTime',
  values: null,
  isList: false,
  isRequired: true,
  isUnique: false,
  isIndexed: true,
  isGuarded: false,
  isComputed: false,
  ...unconstrained,
};

/** The properties by which lists are filtered and sorted, and the times that every entity has. */
export function indexedOf({ properties }: EntityType): readonly Property[] {
  const indexed = properties.filter(({ isIndexed, isList }) => isIndexed && !isList);
  const times = ['createdAt', 'updatedAt'].filter((name) => !properties.some((property) => property.name === name));
  return [...indexed, ...times.map((name) => ({ ...time, name, input: name }))];
}

export function conditionFields(type: EntityType): readonly ConditionField[] {
  const ofProperties = indexedOf(type).map((property) => {
    return { name: property.name, operators: operatorsFor(property), property, association: null };
  });
  // Associations that lead to entities of several types have no conditions.
  const ofAssociations = type.associations
    .filter(({ to }) => to.length === 1)
    .map((association) => {
      const operators: readonly Operator[] = association.isList
        ? ['some', 'none', 'empty', 'set']
        : ['eq', 'not', 'empty', 'set'];
      return { name: association.field, operators, property: null, association };
    });
  return [...ofProperties, ...ofAssociations];
}

/** For a type without `@search`: the texts in which the node can look. Empty if the label is not among them. */
export function searchedOf(type: EntityType): readonly Property[] {
  return type.search === null && labelOfType(type)?.isIndexed
    ? indexedOf(type).filter((each) => each.type === 'String')
    : [];
}

/** The argument `where`. Undefined: there are no conditions. Those that do not fit the type are left out. `ids`: only these entities. */
export function whereOf(
  type: EntityType,
  conditions: readonly Condition[],
  text = '',
  ids?: readonly string[],
): object | undefined {
  const isTaken = (name: string): boolean =>
    type.properties.some((property) => property.name === name) || type.associations.some(({ field }) => field === name);
  const fields = conditionFields(type);
  const joined = conditions.flatMap(([name, operator, written]): readonly object[] => {
    const field = fields.find((each) => each.name === name);
    const known = field?.operators.find((each) => each === operator);
    const filter = field === undefined || known === undefined ? null : filterOf(field, known, written);
    if (filter === null) return [];
    const holds = { [name]: filter.is };
    return [filter.isNegated ? { [operatorName('not', isTaken)]: holds } : holds];
  });
  const searched = text === '' ? [] : searchedOf(type).map(({ name }) => ({ [name]: { contains: text } }));
  if (searched.length > 0) joined.push({ [operatorName('or', isTaken)]: searched });
  if (ids !== undefined) joined.push({ id: { in: ids } });
  if (joined.length === 0) return undefined;
  return joined.length === 1 ? joined[0] : { [operatorName('and', isTaken)]: joined };
}

interface Filter {
  readonly is: object | null;
  readonly isNegated: boolean;
}

function filterOf({ property, association }: ConditionField, operator: Operator, written: string): Filter | null {
  const isNegated = operator === 'not' || operator === 'set';
  if (association !== null) {
    const entity = { id: { eq: readReference(written)?.id ?? '' } };
    if (!association.isList) return { is: isComplete(operator) ? null : entity, isNegated };
    if (operator === 'empty') return { is: { none: {} }, isNegated: false };
    if (operator === 'set') return { is: { some: {} }, isNegated: false };
    return { is: operator === 'none' ? { none: entity } : { some: entity }, isNegated: false };
  }
  if (property === null) return null;
  if (isComplete(operator)) return { is: { eq: null }, isNegated };
  const value = readField(comparedBy(property, operator), written);
  return 'problem' in value ? null : { is: { [operator === 'not' ? 'eq' : operator]: value.value }, isNegated };
}

/** How the value of a condition is written. The constraint is for stored values only: others may be compared with them. */
export function comparedBy(property: Property, operator: Operator): Property {
  return { ...property, ...unconstrained, isRequired: true, isList: operator === 'in' };
}

/** The argument `orderBy`; undefined: the latest first. Entities without a value come last in both directions. */
export function orderOf(type: EntityType, sort: string | undefined): object | undefined {
  const name = sort?.replace(/^-/, '');
  const property = indexedOf(type).find((each) => each.name === name);
  if (property === undefined) return undefined;
  const ascending = property.isRequired ? 'ASC' : 'ASC_NULLS_LAST';
  return { [property.name]: sort === name ? ascending : 'DESC' };
}

/** The next state of a column that is clicked: ascending, descending, and then the latest first again. */
export function nextSort(name: string, sort: string | undefined): string | undefined {
  if (sort === name) return `-${name}`;
  return sort === `-${name}` ? undefined : name;
}
