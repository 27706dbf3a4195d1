/**
 * The names of the schema where they differ from the stored ones. Types, properties and enum values that are renamed with `@was` stay
 * stored under their former names. So nothing is rewritten, and nodes that run with the schema before and after the change read and write
 * the same data. Declarations hold the stored names; `renamed` is what clients see. No two things of a kind share a name, former ones
 * included.
 */
import { computedValue, accumulatorPrefix } from './computed/accumulator.ts';
import { typesIn } from './declarations.ts';
import type { AssociationDeclaration, Declarations, EntityDeclaration, PropertyDeclaration } from './declarations.ts';
import { isInverseName } from './derived-names.ts';
import {
  credentialsProperty,
  importMarkProperty,
  replyMarkProperty,
  type JsonValue,
  type Properties,
} from './entity.ts';
import { oncePer } from './once-per.ts';
import { GraphError } from './errors.ts';

interface Typed {
  readonly type: string;
  readonly renamed?: string;
}
type DeclaredMap = ReadonlyMap<string, PropertyDeclaration>;

/** The name of an entity type, which may be undeclared. For an end of an association that may have several types, `Comment or Photo`. */
export function entityTypeName({ entities }: Pick<Declarations, 'entities'>, types: string): string {
  const declared = entities.get(types);
  if (declared !== undefined) return declared.renamed ?? types;
  return typesIn(types)
    .map((type) => entities.get(type)?.renamed ?? type)
    .join(' or ');
}

export function associationTypeName({ associations }: Pick<Declarations, 'associations'>, type: string): string {
  return associations.get(type)?.renamed ?? type;
}

/** How messages name an association: by its field, which is what the author of a schema and its users know. */
export function associationName({ type, renamed = type, field = renamed }: AssociationDeclaration): string {
  return field;
}

export function propertyName({ name, renamed = name }: PropertyDeclaration): string {
  return renamed;
}

export interface RenamedPart {
  /** The name of the property in the schema; null: the entity type itself. */
  readonly property: string | null;
  /** A value of the property; null: the property itself. */
  readonly value: string | null;
  readonly was: string;
}

/** The renamed parts of an entity type: the type itself, its properties and their enum values. */
export function renamedParts({ type, renamed, properties }: EntityDeclaration): readonly RenamedPart[] {
  const own = renamed === undefined ? [] : [{ property: null, value: null, was: type }];
  const parts = [...properties.values()].flatMap((each): readonly RenamedPart[] => {
    const property = propertyName(each);
    const values = [...(each.renamedValues ?? [])].map(([was, value]) => ({ property, value, was }));
    return each.renamed === undefined ? values : [{ property, value: null, was: each.name }, ...values];
  });
  return [...own, ...parts];
}

const renamedTypes = oncePer(
  (declared: ReadonlyMap<string, Typed>) =>
    new Map([...declared.values()].flatMap((each) => (each.renamed === undefined ? [] : [[each.renamed, each]]))),
);

/** The entity or association type that the schema calls so now, or did formerly. It wins over a removed type that was stored under this name. */
export function typeNamed<Declaration extends Typed>(
  declared: ReadonlyMap<string, Declaration>,
  name: string,
): Declaration | undefined {
  return (renamedTypes(declared).get(name) as Declaration | undefined) ?? declared.get(name);
}

/**
 * Whether the schema declares this stored name, or has renamed a type to it. The name of a field with `of` does not
 * count. Associations under that name were stored before the field got `of`, so they belong to a removed type.
 */
export function isOwnAssociationName({ associations }: Pick<Declarations, 'associations'>, name: string): boolean {
  const found = typeNamed(associations, name);
  return found !== undefined && (found.type === name || !isInverseName(found.type));
}

/** The properties by their names in the schema. */
export const shownProperties = oncePer((declared: DeclaredMap): DeclaredMap => {
  const isAsStored = [...declared.values()].every(({ renamed }) => renamed === undefined);
  return isAsStored ? declared : new Map([...declared.values()].map((each) => [propertyName(each), each]));
});

/** A value of the property as clients see it: those of an enum may have been renamed. */
export function shownValue(property: PropertyDeclaration, value: JsonValue): JsonValue {
  return property.renamedValues === undefined ? value : eachValue(value, (text) => shownText(property, text));
}

/** The same for a value of the enum. */
export function shownText({ renamedValues }: PropertyDeclaration, text: string): string {
  return renamedValues?.get(text) ?? text;
}

/** The opposite of `shownValue`. Former names are taken as well. */
export function storedValue({ renamedValues }: PropertyDeclaration, value: JsonValue): JsonValue {
  if (renamedValues === undefined) return value;
  return eachValue(value, (text) => [...renamedValues].find(([, shown]) => shown === text)?.[0] ?? text);
}

function eachValue(value: JsonValue, change: (text: string) => string): JsonValue {
  if (typeof value === 'string') return change(value);
  return Array.isArray(value) ? value.map((each: JsonValue) => eachValue(each, change)) : value;
}

/**
 * The stored value of a property, by the stored names of an enum's values. It may be stored under the new name of the property: a schema may
 * have had that name before `@was` stated the former one. Such a value is the newer one, because every later change removes it.
 */
export function valueIn(property: PropertyDeclaration, properties: Properties): JsonValue | undefined {
  const { name, renamed, computed } = property;
  if (computed !== undefined) return computedValue(computed, properties);
  const value = (renamed === undefined ? undefined : properties[renamed]) ?? properties[name];
  return value === undefined ? undefined : storedValue(property, value);
}

/** All properties, with the declared ones as `valueIn` gives them. */
export function inStoredNames(properties: Properties, declared: DeclaredMap): Properties {
  if (!areRenamed(declared)) return properties;
  const own = [...declared.values()].map((property) => [property.name, valueIn(property, properties)] as const);
  return {
    ...properties,
    ...Object.fromEntries(own.filter((each): each is [string, JsonValue] => each[1] !== undefined)),
  };
}

/** The changes, with the removal of the values that `valueIn` would find under the new names. */
export function replacingNewNames<Changes extends Properties>(
  changes: Changes,
  declared: DeclaredMap | undefined,
): Changes {
  if (declared === undefined || !areRenamed(declared)) return changes;
  const names = Object.keys(changes).flatMap((name) => declared.get(name)?.renamed ?? []);
  return { ...changes, ...Object.fromEntries(names.map((name) => [name, null])) };
}

/** Whether any of the names or values differ from the stored ones. Asked for every entity that is read as JSON. */
const areRenamed = oncePer((declared: DeclaredMap) =>
  [...declared.values()].some((each) => each.renamed !== undefined || each.renamedValues !== undefined),
);

/** All properties of an entity or association as clients see them, those that are not declared included. */
export function toSchemaNames(properties: Properties, declared: DeclaredMap | undefined): Properties {
  const stored = withoutHidden(properties, declared);
  if (declared === undefined || !areRenamed(declared)) return stored;
  const byName = shownProperties(declared);
  return Object.fromEntries(
    Object.entries(stored).flatMap(([name, value]) => {
      const property = declared.get(name) ?? byName.get(name);
      if (property === undefined) return [[name, value]];
      const isOlder = name !== propertyName(property) && Object.hasOwn(stored, propertyName(property));
      return isOlder ? [] : [[propertyName(property), shownValue(property, value)]];
    }),
  );
}

/** The stored properties without those that no client sees: credentials, marks, accumulators, and values from before a property was computed. */
export function withoutHidden(properties: Properties, declared: DeclaredMap | undefined): Properties {
  const isHidden = (name: string): boolean =>
    name === credentialsProperty ||
    name === importMarkProperty ||
    name === replyMarkProperty ||
    name.startsWith(accumulatorPrefix) ||
    declared?.get(name)?.computed !== undefined;
  if (!Object.keys(properties).some(isHidden)) return properties;
  return Object.fromEntries(Object.entries(properties).filter(([name]) => !isHidden(name)));
}

/** The stored properties that are declared, under their former or their present name. The same object if all are. */
export function withoutUndeclared(properties: Properties, declared: DeclaredMap | undefined): Properties {
  if (Object.keys(properties).every((name) => declaresProperty(declared, name))) return properties;
  return Object.fromEntries(Object.entries(properties).filter(([name]) => declaresProperty(declared, name)));
}

/** Whether a property has this name now, or had it formerly. */
export function declaresProperty(declared: DeclaredMap | undefined, name: string): boolean {
  return declared !== undefined && (declared.has(name) || shownProperties(declared).has(name));
}

/** The opposite of `toSchemaNames`: properties that a client gives, under the names by which they are stored. */
export function toStoredNames(given: Properties, declared: DeclaredMap | undefined): Properties {
  if (declared === undefined || !areRenamed(declared)) return given;
  const byName = shownProperties(declared);
  const stored = new Map<string, JsonValue>();
  for (const [name, value] of Object.entries(given)) {
    const property = byName.get(name) ?? declared.get(name);
    const own = property?.name ?? name;
    if (stored.has(own))
      throw new GraphError('BAD_INPUT', `${name} is given twice: ${own} is the former name of the same property`);
    stored.set(own, property === undefined ? value : storedValue(property, value));
  }
  return Object.fromEntries(stored);
}
