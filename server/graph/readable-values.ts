/** Which stored values a field can show. They may have been written under another schema. */
import type { PropertyDeclaration, PropertyKind } from './declarations.ts';
import type { JsonValue } from './entity.ts';
import { isOfKind } from './evaluation/validate-properties.ts';
import { timeMsMax, timeMsMin } from './limits.ts';

/** How stored times begin. The complete check, which inputs get, would take longer than the rest of reading a property. */
const timeBeginning = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/;

/** Whether clients can get the value as the type that the schema declares. The values of an enum count as any text. */
export function isReadable(property: PropertyDeclaration, value: JsonValue): boolean {
  if (!property.list) return isReadableAs(property, value);
  return Array.isArray(value) && value.every((item) => item === null || isReadableAs(property, item));
}

function isReadableAs(property: PropertyDeclaration, value: JsonValue): boolean {
  const { kind } = property;
  if (kind === 'DateTime')
    return typeof value === 'string'
      ? timeBeginning.test(value)
      : typeof value === 'number' && value >= timeMsMin && value <= timeMsMax;
  return isOfKind(property, value) || isConvertible(kind, value);
}

/** Whether the scalar converts the value, such as the text "12" to a number. */
function isConvertible(kind: PropertyKind, value: JsonValue): boolean {
  const number = typeof value === 'object' || value === '' ? Number.NaN : Number(value);
  switch (kind) {
    case 'String':
      return typeof value !== 'object';
    case 'ID':
      return Number.isInteger(value);
    case 'Int':
      return Number.isInteger(number) && Math.abs(number + 0.5) < 2 ** 31;
    case 'Float':
      return Number.isFinite(number);
    case 'Boolean':
      return typeof value === 'number';
    default:
      return true;
  }
}
