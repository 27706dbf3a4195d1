/** The entity types that the nodes declare, and what their fields take. */
import type { DeclaredEntityType, DeclaredProperty } from '#schema/generated/server.ts';
import type { Client } from '#server/client/client.ts';
import type { ItemKind } from '#server/import-export/formats/column.ts';

/** What a single value of the property is. Enums and all other scalars are written as text. */
export function kindOfValue({ type, values }: DeclaredProperty): ItemKind {
  if (values !== null) return 'text';
  if (type === 'JSON') return 'given';
  if (type === 'DateTime') return 'time';
  if (type === 'Int' || type === 'Float') return 'number';
  return type === 'Boolean' ? 'boolean' : 'text';
}

export type DeclaredType = Omit<DeclaredEntityType, 'combinations'>;

// A fragment would have to name the type, which gets a prefix if the app uses its name.
const properties = 'properties { name type values isList isRequired isUnique isComputed defaultValue }';
const document = `query Declared { declared { entityTypes {
  type key singular plural update ${properties} renamed { property value was }
  associations { field input type inverse isList isRequired to ${properties} } } } }`;

export async function askForDeclaredTypes(client: Client): Promise<readonly DeclaredType[]> {
  const { declared } = await client.query<{ readonly declared: { readonly entityTypes: readonly DeclaredType[] } }>(
    document,
  );
  return declared.entityTypes;
}

/** The fields of the unique combinations, by type. It is a query of its own, since `check` and `export` also ask nodes that lack them. */
export async function askForCombinations(
  client: Client,
): Promise<ReadonlyMap<string, DeclaredEntityType['combinations']>> {
  const { declared } = await client.query<{
    readonly declared: { readonly entityTypes: readonly Pick<DeclaredEntityType, 'type' | 'combinations'>[] };
  }>('query Combinations { declared { entityTypes { type combinations } } }');
  return new Map(declared.entityTypes.map(({ type, combinations }) => [type, combinations]));
}

export async function maySetCreatedAt(client: Client): Promise<boolean> {
  const { declared } = await client.query<{ readonly declared: { readonly maySetCreatedAt: boolean } }>(
    'query MaySetCreatedAt { declared { maySetCreatedAt } }',
  );
  return declared.maySetCreatedAt;
}

/** Whether only operators read undeclared properties. */
export async function hidesUndeclared(client: Client): Promise<boolean> {
  const { declared } = await client.query<{ readonly declared: { readonly hidesUndeclared: boolean } }>(
    'query HidesUndeclared { declared { hidesUndeclared } }',
  );
  return declared.hidesUndeclared;
}

/** Whether undeclared properties are hidden from this client. Under rules, only operators may set `createdAt`. */
export async function missesUndeclared(client: Client): Promise<boolean> {
  return (await hidesUndeclared(client)) && !(await maySetCreatedAt(client));
}
