import { storedValuesOf } from '#server/graph/schema-change/read-stored-values.ts';
import { schemaEntityId, storedSchemaOf } from '#server/graph/stored-schema.ts';
import { commandOptions, openStore } from '#server/store/open-store.ts';
import { checkPresent } from '#server/store/recovered-store.ts';
import type { StoredGraph } from './compare-schema.ts';

/** Reads the graph from its database, whose file no node may have open. Rejects with StoreError if that is not possible. */
export async function withDatabase<Result>(url: string, act: (graph: StoredGraph) => Promise<Result>): Promise<Result> {
  await checkPresent(url, commandOptions);
  const store = openStore(url, commandOptions);
  const nothing = { keys: [], queries: [], mutations: [] };
  try {
    await store.open();
    const [recorded] = (await store.read({ ...nothing, keys: [{ kind: 'entity', id: schemaEntityId }] })).values;
    const values = storedValuesOf({
      values: async (keys) => (await store.read({ ...nothing, keys })).values,
      result: async (query) => (await store.read({ ...nothing, queries: [query] })).results[0],
    });
    return await act({ record: storedSchemaOf(recorded?.kind === 'entity' ? recorded.entity : null), values });
  } finally {
    await store.close();
  }
}
