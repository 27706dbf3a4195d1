/** The entity types that the nodes declare, and what their fields take. */
import type { Declared, DeclaredAssociation, DeclaredEntityType, DeclaredProperty } from '#schema/generated/server.ts';
import type { Client } from '#server/client/client.ts';
import type { ItemKind } from '#server/import-export/formats/column.ts';

/** What a single value of the property is. Enums and all other scalars are written as text. */
export function kindOfValue({ type, values }: Pick<DeclaredProperty, 'type' | 'values'>): ItemKind {
  if (values !== null) return 'text';
  if (type === 'JSON') return 'given';
  if (type === 'DateTime') return 'time';
  if (type === 'Int' || type === 'Float') return 'number';
  return type === 'Boolean' ? 'boolean' : 'text';
}

export type DeclaredType = DeclaredEntityType;

/** Only operators get `digest` and `abandoned`. */
export type DeclaredSchema = Pick<
  Declared,
  'entityTypes' | 'maySetCreatedAt' | 'hidesUndeclared' | 'digest' | 'abandoned'
>;

// A fragment would have to name the type, which gets a prefix if the app uses its name.
const properties = `properties { name type values isList isRequired isUnique isComputed defaultValue
  min max minLength maxLength maxItems }`;
const document = `query Declared { declared { maySetCreatedAt hidesUndeclared digest abandoned entityTypes {
  type key singular plural combinations mayReadAll ${properties} renamed { property value was }
  associations { field type inverse isList isRequired to ${properties} } } } }`;

export async function askForDeclared(client: Client): Promise<DeclaredSchema> {
  return (await client.query<{ readonly declared: DeclaredSchema }>(document)).declared;
}

/** The name under which the entities of a type are stored, which may be a former one. */
export function storedTypeOf({ type, renamed }: DeclaredType): string {
  return renamed.find(({ property }) => property === null)?.was ?? type;
}

/** The properties by which an entity is found, the key first. */
export function uniqueNamesOf({ key, properties }: DeclaredType): readonly string[] {
  const others = properties.filter(({ name, isUnique }) => isUnique && name !== key).map(({ name }) => name);
  return key === null ? others : [key, ...others];
}

export function singlesOf({ associations }: DeclaredType): readonly DeclaredAssociation[] {
  return associations.filter(({ isList }) => !isList);
}
