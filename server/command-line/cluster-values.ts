import type { Client } from '#server/client/client.ts';
import { inHalves } from '#server/graph/schema-change/read-stored-values.ts';
import type { StoredValues } from '#server/graph/schema-change/stored-values.ts';

const idsPerQueryMax = 1_000;

/** The stored values of a running cluster, read through its API. Only operators may. */
export function valuesAt(client: Pick<Client, 'query'>): StoredValues {
  async function ask<Value>(parameters: string, field: string, variables: Record<string, unknown>): Promise<Value> {
    const document = `query Stored(${parameters}) { undeclared { value: ${field} } }`;
    return (await client.query<{ undeclared: { value: Value } }>(document, variables)).undeclared.value;
  }
  const values: StoredValues = {
    count: (type) => ask('$type: String!', 'storedCount(type: $type)', { type }),
    async ids(type, before, wanted) {
      const length = Math.min(wanted, idsPerQueryMax);
      const ids = await ask<Awaited<ReturnType<StoredValues['ids']>>>(
        '$type: String!, $before: Float, $length: Int!',
        'storedIds(type: $type, before: $before, length: $length)',
        { type, before, length },
      );
      const last = length < wanted ? ids.at(length - 1) : undefined;
      return last === undefined ? ids : [...ids, ...(await values.ids(type, last, wanted - length))];
    },
    entities: (all) => inHalves(all, (ids) => ask('$ids: [Float!]!', 'storedEntities(ids: $ids)', { ids })),
    lists: (all, type, length) =>
      inHalves(all, (from) =>
        ask(
          '$from: [Float!]!, $type: String!, $length: Int!',
          'storedLists(from: $from, type: $type, length: $length)',
          { from, type, length },
        ),
      ),
  };
  return values;
}
