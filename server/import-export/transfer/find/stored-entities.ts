/** Reads all entities of a type, and compares them with those of a file. `seed` and `import` find entities without a key so. */
import { GraphError, type Client } from '#server/client/client.ts';
import { isObject } from '#server/import-export/formats/json-values.ts';
import { entityPages, readLists, type EntityPage } from './look-up.ts';
import type { RowMarks } from './row-marks.ts';
import { singlesOf, uniqueNamesOf, type DeclaredType } from '#server/import-export/seed/declared-entities.ts';

export interface EntityValues {
  readonly properties: ReadonlyMap<string, unknown>;
  /** The ids at the other ends of its single associations, by field. */
  readonly ends: ReadonlyMap<string, string | null>;
}

export interface StoredEntity extends EntityValues {
  readonly id: string;
  readonly createdAtMs: number;
  /** The mark of the row from which it was made. Null if it has none, or none was asked for. */
  readonly mark: string | null;
}

/** An entity in an answer, with the fields that were selected. */
type Found = Readonly<Record<string, unknown>> & { readonly id: string };

/** Yields pages, the newest entities first. Those that lack a required association are among them. */
export async function* storedEntities(
  client: Client,
  type: DeclaredType,
  marks?: RowMarks,
): AsyncGenerator<readonly StoredEntity[]> {
  for await (const { items: nodes } of entityPages((first, after) => pageWithEnds(client, type, { first, after }))) {
    const marked = await marks?.read(nodes.map(({ id }) => id));
    yield nodes.map((node, nth) => ({
      mark: marked?.[nth] ?? null,
      id: node.id,
      ends: new Map(
        singlesOf(type).map(({ field }) => [field, isObject(node[field]) ? String(node[field]['id']) : null]),
      ),
      createdAtMs: Date.parse(String(node['createdAt'])),
      properties: new Map(Object.entries(isObject(node['properties']) ? node['properties'] : {})),
    }));
  }
}

async function pageWithEnds(client: Client, type: DeclaredType, page: { first: number; after: string | null }) {
  const read = async (ends: string) => {
    const document = `query Alike($first: Int!, $after: String) { page: ${type.plural}(first: $first, after: $after) {
      nodes { id createdAt properties ${ends} } pageInfo { hasNextPage endCursor } } }`;
    return (await client.query<{ page: EntityPage<Found> }>(document, page)).page;
  };
  const singles = singlesOf(type);
  try {
    return await read(singles.map(({ field }) => `${field} { ... on Node { id } }`).join(' '));
  } catch (error) {
    if (!(error instanceof GraphError) || (error.code === 'LIMIT_EXCEEDED' && page.first > 1)) throw error;
  }
  // The field of a required association fails until an import has added it. Its list can be read, but more slowly.
  const { nodes, pageInfo } = await read('');
  const found = nodes.filter((node) => node !== null);
  const lists = found.flatMap((node) => singles.map(({ field, type }) => ({ node, field, type, id: node.id })));
  for await (const [{ node, field }, [id]] of readLists(client, lists, 1))
    if (id !== undefined) Object.assign(node, { [field]: { id } });
  return { nodes: found, pageInfo };
}

/** A string for each unique property and combination of which the entity has all values. No other entity has it. */
export function identitiesOf(type: DeclaredType, { properties, ends }: EntityValues): readonly string[] {
  const valueOf = (field: string): unknown => {
    const property = type.properties.find(({ name }) => name === field);
    if (property === undefined) return ends.get(field) ?? null;
    const value = comparable(properties.get(field) ?? property.defaultValue, property.type);
    return typeof value === 'string' ? value.normalize('NFC') : value;
  };
  return [...uniqueNamesOf(type).map((name) => [name]), ...type.combinations].flatMap((fields) => {
    const values = fields.map(valueOf);
    return values.includes(null) ? [] : JSON.stringify([fields, values]);
  });
}

/** Equal for entities with the same values, whichever order and form they have. A missing value is the default. */
export function looks(type: DeclaredType, given: readonly (readonly [name: string, value: unknown])[]): string {
  const declared = new Map(type.properties.map((each) => [each.name, each]));
  const defaults = type.properties.map(({ name, defaultValue }) => [name, defaultValue] as const);
  const values = new Map(
    [...defaults, ...given].filter(([name, value]) => value !== null && !declared.get(name)?.isComputed),
  );
  const compared = [...values].map(([name, value]) => [name, comparable(value, declared.get(name)?.type)] as const);
  return JSON.stringify([type.type, ...compared.toSorted(([left], [right]) => (left < right ? -1 : 1))]);
}

function comparable(value: unknown, scalar?: string): unknown {
  if (value === null || value === undefined) return null;
  if (Array.isArray(value)) return value.map((item) => comparable(item, scalar));
  if (scalar === 'DateTime' && typeof value === 'string') return Date.parse(value);
  if (!isObject(value)) return value;
  const members = Object.entries(value).toSorted(([left], [right]) => (left < right ? -1 : 1));
  return members.map(([name, member]) => [name, comparable(member)]);
}
