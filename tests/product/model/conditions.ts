/** The conditions of `where`, in queries and in rules. */
import { shades, type Condition, type Operator, type Value } from './app.ts';

/** How a condition sees the graph: a rule sees all of it, and a query what its client may read. */
export interface Sight<Entity> {
  /** The person who acts. */
  readonly me?: Entity | undefined;
  ends(entity: Entity, field: string): readonly Entity[];
  /** The value of a property. Undefined if it is not known. */
  value(entity: Entity, property: string): Value | undefined;
}

/** If values are not known, it says whether the condition may be met. With `ifUnknown: false`, it says whether it must be. */
export function meets<Entity extends { readonly tag: string }>(
  sight: Sight<Entity>,
  entity: Entity,
  condition: Condition,
  ifUnknown = true,
): boolean {
  if (condition.kind === 'id') return entity.tag === condition.tag;
  if (condition.kind === 'isMe') return (entity.tag === sight.me?.tag) === condition.value;
  if (condition.kind === 'unset') return sight.ends(entity, condition.field).length === 0;
  if (condition.kind === 'value') {
    const own = sight.value(entity, condition.property);
    return own === undefined ? ifUnknown : compares(own, condition.operator, condition.value);
  }
  const isNegated = condition.kind === 'not' || condition.kind === 'none';
  const met =
    'of' in condition
      ? condition.of.map((each) => meets(sight, entity, each, ifUnknown !== isNegated))
      : sight.ends(entity, condition.field).map((end) => meets(sight, end, condition.to, ifUnknown !== isNegated));
  if (condition.kind === 'and' || condition.kind === 'every') return !met.includes(false);
  return met.includes(true) !== isNegated;
}

/** The condition and those that it combines. They are all about the same entity. */
export function partsOf(condition: Condition): readonly Condition[] {
  return 'of' in condition ? [condition, ...condition.of.flatMap(partsOf)] : [condition];
}

/** The condition and all within it, also those about other entities. */
export function allPartsOf(condition: Condition | undefined): readonly Condition[] {
  if (condition === undefined) return [];
  return partsOf(condition).flatMap((part) => ('to' in part ? [part, ...allPartsOf(part.to)] : part));
}

/** The fields of the paths that a condition spells out with `isMe`, and that must all lead to the client. */
export function pathsToMe(condition: Condition | undefined, isNegated = false): readonly (readonly string[])[] {
  if (condition?.kind === 'isMe') return condition.value === isNegated ? [] : [[]];
  if (condition?.kind === 'not') return pathsToMe(condition.of[0], !isNegated);
  if (condition === undefined || isNegated) return [];
  if (condition.kind === 'and') return condition.of.flatMap((each) => pathsToMe(each));
  if (condition.kind !== 'some' && condition.kind !== 'leadsTo') return [];
  return pathsToMe(condition.to).map((rest) => [condition.field, ...rest]);
}

function compares(own: Value, operator: Operator, value: Value): boolean {
  if (operator === 'eq' || own === null) return operator === 'eq' && own === value;
  if (operator === 'startsWith') return String(own).startsWith(String(value));
  if (operator === 'contains') return String(own).includes(String(value));
  return rankOf(own) < rankOf(value) === (operator === 'lt');
}

/** Missing values come first. No number is negative. */
export function rankOf(value: Value): number {
  if (typeof value !== 'string') return value ?? -1;
  return shades.includes(value) ? shades.indexOf(value) : Date.parse(value);
}
