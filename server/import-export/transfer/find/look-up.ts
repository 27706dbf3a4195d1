import { GraphError, type Client } from '#server/client/client.ts';
import type { RowMarks } from './row-marks.ts';

/** The value of a key or another unique property. */
export interface UniqueValue {
  readonly type: string;
  /** The query that reads one entity of the type. */
  readonly singular: string;
  readonly property: string;
  readonly value: string;
}

export const lookUpsPerRequest = 500;
export const listsPerRequest = 50;
const idsPerRequest = 200;

/** For each value, the id of the entity that has it, or null. `isLatest`: the read sees what others have just created. */
export async function lookUp(
  client: Client,
  values: readonly UniqueValue[],
  { isLatest = false } = {},
): Promise<readonly (string | null)[]> {
  const ids: (string | null)[] = [];
  for (const some of chunks(values, lookUpsPerRequest)) {
    const fields = some.map((of, nth) => `h${nth}: ${of.singular}(${of.property}: $h${nth}) { id }`);
    const parameters = some.map((_, nth) => `$h${nth}: String!`).join(', ');
    const answers = await client.query<Readonly<Record<string, { readonly id: string } | null>>>(
      `query Named(${parameters}) ${isLatest ? '@read(consistency: LINEARIZABLE) ' : ''}{ ${fields.join(' ')} }`,
      Object.fromEntries(some.map(({ value }, nth) => [`h${nth}`, value])),
    );
    ids.push(...some.map((_, nth) => answers[`h${nth}`]?.id ?? null));
  }
  return ids;
}

/** For each id, the time and the version of its entity. Null if the graph does not show it. */
export async function readEntities(client: Client, all: readonly string[]) {
  const found: (Readonly<Record<'createdAt' | 'version', string>> | null)[] = [];
  const document = 'query Existing($ids: [ID!]!) { nodes(ids: $ids) { ... on Entity { createdAt version } } }';
  for (const ids of chunks(all, idsPerRequest))
    found.push(...(await client.query<{ readonly nodes: typeof found }>(document, { ids })).nodes);
  return found;
}

/** Fills the gaps in the `ids` of a look-up with the entities whose triggers have changed these values. */
export async function orTidied(
  client: Client,
  { values, ids }: { readonly values: readonly UniqueValue[]; readonly ids: readonly (string | null)[] },
  marks: RowMarks | undefined,
): Promise<readonly (string | null)[]> {
  if (marks === undefined) return ids;
  const lacking = values.flatMap((each, position) => (ids[position] === null ? { ...each, position } : []));
  const all = [...ids];
  for (const some of Map.groupBy(lacking, ({ type, property }) => `${type} ${property}`).values()) {
    const { type = '', property = '' } = some[0] ?? {};
    const keys = await marks.tidied(
      { type, property },
      some.map(({ value }) => value),
    );
    const tidied = some.flatMap((each, nth) => (keys[nth] ? { ...each, value: keys[nth] } : []));
    const found = await lookUp(client, tidied, { isLatest: true });
    for (const [nth, { position }] of tidied.entries()) all[position] = found[nth] ?? null;
  }
  return all;
}

interface List {
  readonly edges: readonly { readonly node: { readonly id: string } | null }[];
}

/** Yields each list of associations with the ids of its `first` newest ends. */
export async function* readLists<Wanted extends { readonly id: string; readonly type: string }>(
  client: Client,
  lists: readonly Wanted[],
  first: number,
): AsyncGenerator<readonly [Wanted, readonly string[]]> {
  for (const some of chunks(lists, listsPerRequest)) {
    const parameters = some.map((_, nth) => `$f${nth}: ID!`);
    const fields = some.map(
      ({ type }, nth) =>
        `l${nth}: associations(from: $f${nth}, type: "${type}", first: ${first}) { edges { node { id } } }`,
    );
    const answer = await client.query<Readonly<Record<string, List | null>>>(
      `query Lists(${parameters.join(', ')}) { ${fields.join(' ')} }`,
      Object.fromEntries(some.map(({ id }, nth) => [`f${nth}`, id])),
    );
    for (const [nth, list] of some.entries())
      yield [list, (answer[`l${nth}`]?.edges ?? []).flatMap(({ node }) => node?.id ?? [])];
  }
}

export function chunks<Item>(items: readonly Item[], size: number): readonly (readonly Item[])[] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, nth) => items.slice(nth * size, (nth + 1) * size));
}

/** Makes items of the records that a reader yields, and joins them into lists of the size of one request. */
export async function* inRequests<Read, Item>(
  records: AsyncIterable<readonly Read[]>,
  itemsOf: (record: Read) => readonly Item[],
): AsyncGenerator<readonly Item[]> {
  const joined: Item[] = [];
  for await (const some of records)
    for (const item of some.flatMap(itemsOf)) if (joined.push(item) === lookUpsPerRequest) yield joined.splice(0);
  if (joined.length > 0) yield joined;
}

/** An entity may have 16 KiB, beside its long texts. */
const entitiesPerPage = 100;

export interface EntityPage<Entity> {
  /** An entity is null if it was deleted after the list was read. */
  readonly nodes: readonly (Entity | null)[];
  readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string | null };
  readonly totalCount?: number | null;
}

/** Yields all pages of a list of entities. A page is smaller if their long texts do not fit into one answer. */
export async function* entityPages<Entity>(read: (first: number, after: string | null) => Promise<EntityPage<Entity>>) {
  const fitting = (first: number, after: string | null): Promise<EntityPage<Entity>> =>
    read(first, after).catch((error: unknown) => {
      if (!(error instanceof GraphError && error.code === 'LIMIT_EXCEEDED') || first === 1) throw error;
      return fitting(Math.ceil(first / 2), after);
    });
  for (let after: string | null = null; ;) {
    const { nodes, pageInfo, totalCount = null } = await fitting(entitiesPerPage, after);
    yield { items: nodes.filter((node) => node !== null), totalCount };
    if (!pageInfo.hasNextPage) return;
    after = pageInfo.endCursor;
  }
}
