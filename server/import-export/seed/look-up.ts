import { GraphError, type Client } from '#server/client/client.ts';
import type { RowMarks } from './row-marks.ts';

/** The value of a key or another unique property. */
export interface UniqueValue<Value = string> {
  /** The query that reads one entity of the type. */
  readonly singular: string;
  readonly property: string;
  readonly value: Value;
  /** What to select of the entity besides its id. */
  readonly fields?: string;
}

export const lookUpsPerRequest = 500;
const listsPerRequest = 50;

/** An entity in an answer, with the fields that were selected. */
export type Found = Readonly<Record<string, unknown>> & { readonly id: string };

/** For each value, the entity that has it, or null. `isLatest`: the read sees what others have just created. */
export async function lookUp(
  client: Client,
  values: readonly UniqueValue<unknown>[],
  { isLatest = false, perRequest = lookUpsPerRequest } = {},
): Promise<readonly (Found | null)[]> {
  const found: (Found | null)[] = [];
  for (const some of chunks(values, perRequest)) {
    const fields = some.map((of, nth) => `h${nth}: ${of.singular}(${of.property}: $h${nth}) { id ${of.fields ?? ''} }`);
    const parameters = some.map((_, nth) => `$h${nth}: String!`).join(', ');
    const answers = await client.query<Readonly<Record<string, Found | null>>>(
      `query Named(${parameters}) ${isLatest ? '@read(consistency: LINEARIZABLE) ' : ''}{ ${fields.join(' ')} }`,
      Object.fromEntries(some.map(({ value }, nth) => [`h${nth}`, value])),
    );
    found.push(...some.map((_, nth) => answers[`h${nth}`] ?? null));
  }
  return found;
}

/** Like `lookUp`, for values that no entity has: it finds the entities whose triggers have changed these values. */
export async function lookUpTidied(
  client: Client,
  values: readonly (UniqueValue<unknown> & { readonly type: string })[],
  marks: RowMarks,
): Promise<readonly (Found | null)[]> {
  const tidied = new Map<UniqueValue<unknown>, UniqueValue>();
  for (const some of Map.groupBy(values, ({ type, property }) => `${type} ${property}`).values()) {
    const { type = '', property = '' } = some[0] ?? {};
    const keys = await marks.tidied(
      { type, property },
      some.map(({ value }) => String(value)),
    );
    for (const [nth, each] of some.entries()) if (keys[nth]) tidied.set(each, { ...each, value: keys[nth] });
  }
  const wanted = values.flatMap((each) => tidied.get(each) ?? []);
  const found = (await lookUp(client, wanted, { isLatest: true, perRequest: listsPerRequest })).values();
  return values.map((each) => (tidied.has(each) ? (found.next().value ?? null) : null));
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

/** Joins what a reader yields into lists of about the size of one request. */
export async function* inRequests<Item>(items: AsyncIterable<readonly Item[]>): AsyncGenerator<readonly Item[]> {
  const joined: Item[] = [];
  for await (const some of items) {
    for (const item of some) if (joined.push(item) === lookUpsPerRequest) yield joined.splice(0);
  }
  if (joined.length > 0) yield joined;
}

/** Reads a page of `first` entities, or of fewer if their long texts do not fit into one answer. */
export async function fittingPage<Page>(first: number, read: (first: number) => Promise<Page>): Promise<Page> {
  try {
    return await read(first);
  } catch (error) {
    if (!(error instanceof GraphError && error.code === 'LIMIT_EXCEEDED') || first === 1) throw error;
    return fittingPage(Math.ceil(first / 2), read);
  }
}
