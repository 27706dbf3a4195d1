import { instantOf, isDateTime } from '../date-time.ts';
import type { PropertyDeclaration } from '../declarations.ts';
import type { Entity, JsonValue } from '../entity.ts';
import { jsonEqual } from '../json.ts';
import { valueIn } from '../schema-names.ts';

type Holder = Pick<Entity, 'properties'>;

/** Whether a property reads the same in both, however it is stored. */
export function hasSameValue(property: PropertyDeclaration, one: Holder, other: Holder): boolean {
  return jsonEqual(valueOf(property, one), valueOf(property, other));
}

/** The value of a property, in a form that can be compared. A time can be written in several ways. */
function valueOf(property: PropertyDeclaration, { properties }: Holder): JsonValue {
  const value = valueIn(property, properties) ?? property.defaultValue ?? null;
  if (property.kind !== 'DateTime' || value === null) return value;
  const instant = (time: JsonValue): JsonValue =>
    typeof time === 'string' && isDateTime(time) ? instantOf(time) : time;
  return Array.isArray(value) ? value.map(instant) : instant(value);
}
