/**
 * Unique combinations of properties and single associations (`@unique(fields:)`). Each has a key space, like a unique
 * property. The key of an entity is a hash of its values.
 */
import { hash } from 'node:crypto';
import { instantOf } from './date-time.ts';
import { propertyOfSpace, spaceOf } from './declarations.ts';
import type { Combination, CombinedProperty, Declarations, EntityDeclaration } from './declarations.ts';
import type { JsonValue, Properties } from './entity.ts';
import type { EntityId, EntityType } from './identifiers.ts';
import { oncePer } from './once-per.ts';
import { valueIn } from './schema-names.ts';

type Parts = Pick<Combination, 'properties' | 'associations'>;

/** No name of a property begins with it. */
const spaceMark = '#';

/** The order of the parts does not matter. Any other change gives a new space, whose keys the leader then builds. */
export function combinationOf(type: EntityType, parts: Parts): Combination {
  const properties = parts.properties.toSorted((one, other) => (one.name < other.name ? -1 : 1));
  const associations = parts.associations.toSorted();
  const property = JSON.stringify({ properties, associations });
  const space = spaceOf(type, spaceMark + hash('sha256', property).slice(0, 10));
  const fields = [...associations, ...properties.map(({ name }) => name)];
  return { type, space, property, properties, associations, fields };
}

/** The combination that the record of the schema describes by this `Combination.property`. */
export function recordedCombination(type: EntityType, property: string): Combination {
  return combinationOf(type, JSON.parse(property) as Parts);
}

export function isCombinationSpace(space: string): boolean {
  return propertyOfSpace(space)?.startsWith(spaceMark) === true;
}

/** The combinations of all types, by their spaces. */
export const combinationsOf = oncePer(({ entities, removed }: Declarations): ReadonlyMap<string, Combination> => {
  const all = [...entities.values(), ...(removed?.values() ?? [])].flatMap(({ combinations = [] }) => combinations);
  return new Map(all.map((each) => [each.space, each]));
});

/** For messages: `message, person and emoji`. */
export function listText(fields: readonly string[]): string {
  return fields.join(', ').replace(/, (?=[^,]*$)/, ' and ');
}

/** How warnings and the log name a key space: `Photo.slug`, or `Reaction(message, person, emoji)`. */
export function spaceName(declarations: Declarations, space: string): string {
  const combination = combinationsOf(declarations).get(space);
  if (combination === undefined) return space;
  const { type, fields } = combination;
  return `${declarations.entities.get(type)?.renamed ?? type}(${fields.join(', ')})`;
}

/** The key of a unique combination. Null if a part is missing. `ends`: where each association of the combination leads. */
export function combinedKey(
  combination: Combination,
  declaration: EntityDeclaration | undefined,
  { properties, ends }: { readonly properties: Properties; readonly ends: readonly (EntityId | string | null)[] },
): string | null {
  const all = [...combinedValues(combination, declaration, properties), ...ends];
  return all.includes(null) ? null : keyOfValues(all);
}

/** The values of its properties, in the form in which they are compared. */
export function combinedValues(
  combination: Combination,
  declaration: EntityDeclaration | undefined,
  properties: Properties,
): JsonValue[] {
  return combination.properties.map((part) => {
    const declared = declaration?.properties.get(part.name);
    const value = declared === undefined ? properties[part.name] : valueIn(declared, properties);
    return comparable(part, value ?? part.defaultValue);
  });
}

/** `values`: those of the properties, and then the ends of the associations. */
export function keyOfValues(values: readonly JsonValue[]): string {
  return hash('sha256', JSON.stringify(values), 'base64url');
}

/** Texts are equal however their accents are typed, and times whatever their offset. */
function comparable({ isTime }: CombinedProperty, value: JsonValue): JsonValue {
  if (typeof value !== 'string') return value;
  const instant = isTime ? instantOf(value) : Number.NaN;
  return Number.isNaN(instant) ? value.normalize('NFC') : instant;
}
