import type { Client } from '#server/client/client.ts';

/** The value of a key or another unique property. */
export interface UniqueValue {
  /** The query that reads one entity of the type. */
  readonly singular: string;
  readonly property: string;
  readonly value: string;
}

export const lookUpsPerRequest = 500;

/** For each value, the id of the entity that has it, or null. `isLatest`: the read sees what others have just created. */
export async function lookUpIds(
  client: Client,
  values: readonly UniqueValue[],
  { isLatest = false } = {},
): Promise<readonly (string | null)[]> {
  const ids: (string | null)[] = [];
  for (const some of chunks(values, lookUpsPerRequest)) {
    const fields = some.map(({ singular, property }, nth) => `h${nth}: ${singular}(${property}: $h${nth}) { id }`);
    const parameters = some.map((_, nth) => `$h${nth}: String!`).join(', ');
    const answers = await client.query<Readonly<Record<string, { readonly id: string } | null>>>(
      `query Named(${parameters}) ${isLatest ? '@read(consistency: LINEARIZABLE) ' : ''}{ ${fields.join(' ')} }`,
      Object.fromEntries(some.map(({ value }, nth) => [`h${nth}`, value])),
    );
    ids.push(...some.map((_, nth) => answers[`h${nth}`]?.id ?? null));
  }
  return ids;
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
