// An app with the type `Person` of `instaface init`, in the process of the test.
import { expect } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { appWith } from '#tests/functions/app-with-functions.ts';
import type { Page } from './page.ts';

/** Its schema must have no warnings. */
export async function startApp(schema: string, functions: Parameters<typeof appWith>[1] = {}) {
  const { folder, graph, lines } = await appWith(schema, functions, { memory: true, accounts: true, social: false });
  expect(lines.filter((line) => line.includes('SCHEMA_WARNING'))).toEqual([]);
  const operator = writer(graph);
  async function person(handle: string) {
    const id = await operator.create('Person', { handle });
    const client = graph.as(handle);
    const writes = writer(client);
    return { ...client, ...writes, id, updateSelf: (input: object) => writes.update('Person', { id, ...input }) };
  }
  return { folder, graph, operator, person };
}

type Writer = Pick<Graph, 'mutate'>;

export const batchMutation =
  'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';

/** Resolves to the ids of what the operations create or change. */
export async function batchIds(client: Writer, ...operations: readonly object[]): Promise<readonly string[]> {
  return (await client.mutate<{ batch: { ids: string[] } }>(batchMutation, { operations })).batch.ids;
}

/** Resolves to the first id. */
export async function batch(client: Writer, ...operations: readonly object[]): Promise<string> {
  return (await batchIds(client, ...operations))[0] ?? '';
}

function writer(client: Writer) {
  return {
    batch: (...operations: readonly object[]) => batch(client, ...operations),
    create: (type: string, input: object) => batch(client, { [`create${type}`]: input }),
    update: (type: string, input: object) => batch(client, { [`update${type}`]: input }),
    delete: (type: string, id: string) => batch(client, { [`delete${type}`]: { id } }),
  };
}

/** The schema that the blocks of docs/types.md add up to, before its last chapter changes it. */
export function marketplaceOf(page: Page): string {
  const parts = [
    '@accounts',
    'enum Condition',
    'isSold:',
    'type Offer',
    'of: "category"',
    'favourites:',
    'type Question',
  ];
  return [...parts, 'type Wish', 'union Pinnable', 'type Review', '@through'].map((part) => page.take(part)).join('\n');
}
