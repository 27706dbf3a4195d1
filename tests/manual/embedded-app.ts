// An app with the type `Person` of `instaface init`, in the process of the test.
import { expect } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { appWith, change } from '#server/embedded/testing/app-with-functions.ts';
import type { Page } from './page.ts';

/** Its schema must have no warnings. */
export async function startApp(schema: string, functions: Parameters<typeof appWith>[1] = {}) {
  const { graph, lines } = await appWith(schema, functions, { memory: true, accounts: true, social: false });
  expect(lines.filter((line) => line.includes('SCHEMA_WARNING'))).toEqual([]);
  const operator = writer(graph);
  async function person(handle: string) {
    const id = await operator.create('Person', { handle });
    const client = graph.as(handle);
    const writes = writer(client);
    return { ...client, ...writes, id, updateSelf: (input: object) => writes.update('Person', { id, ...input }) };
  }
  return { graph, operator, person };
}

function writer(client: Pick<Graph, 'mutate'>) {
  /** Resolves to the first id. */
  async function batch(...operations: readonly object[]): Promise<string> {
    const text = '($input: BatchInput!) { batch(input: $input) { ids } }';
    return (await change<{ batch: { ids: [string] } }>(client, text, { input: { operations } })).batch.ids[0];
  }
  return {
    batch,
    create: (type: string, input: object) => batch({ [`create${type}`]: input }),
    update: (type: string, input: object) => batch({ [`update${type}`]: input }),
    delete: (type: string, id: string) => batch({ [`delete${type}`]: { id } }),
  };
}

/** The schema that the blocks of docs/types.md add up to, before its last chapter changes it. */
export function marketplaceOf(page: Page): string {
  const parts = [
    '@strict',
    'enum Condition',
    'isSold:',
    'type Offer',
    'of: "category"',
    'favourites:',
    'type Question',
  ];
  return [...parts, 'type Wish', 'union Pinnable', 'type Review', '@through'].map((part) => page.take(part)).join('\n');
}
