import { GraphError, type Client } from '#server/client/client.ts';
import { importMarkProperty } from '#server/graph/entity.ts';
import { markOfKey, marksMax, shortHash } from './tidied-keys.ts';

/** Makes and reads marks for `import` and `seed`. Undefined if this client cannot use any. */
export async function askForMarks(client: Client) {
  const ask = async (document: string, variables: Readonly<Record<string, unknown>>) => {
    try {
      return (await client.query<{ found: (string | null)[] }>(document, variables)).found;
    } catch (error) {
      if (error instanceof GraphError && error.code === 'FORBIDDEN') return null;
      throw error;
    }
  };
  const read = (ids: readonly string[]) => ask('query ($ids: [ID!]!) { found: importMarks(ids: $ids) }', { ids });
  const tidied = async (of: Readonly<Record<'type' | 'property', string>>, all: readonly string[]) => {
    const document = `query ($type: String!, $property: String!, $values: [String!]!) @read(consistency: LINEARIZABLE) {
      found: tidiedKeys(type: $type, property: $property, values: $values) }`;
    const found: (string | null)[] = [];
    while (found.length < all.length) {
      const values = all.slice(found.length, found.length + marksMax);
      found.push(...((await ask(document, { ...of, values })) ?? values.map(() => null)));
    }
    return found;
  };
  if ((await read([])) === null) return undefined;
  return {
    /** The hidden property that takes the mark of a new entity. */
    property: importMarkProperty,
    hash: shortHash,
    /** The mark of a row with this unique value. */
    ofKey: markOfKey,
    /** The marks of a page of entities. Null if the node does not tell. */
    read,
    /** For each unique value of a row, what a trigger has made of it. Null if none has changed it. */
    tidied,
  };
}
