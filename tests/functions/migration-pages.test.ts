import { expect, test } from 'vitest';
import { appWith, change } from './app-with-functions.ts';

test('a failing migration that is started again with shorter pages gets each entity once, in such pages', async () => {
  const { graph } = await appWith(
    'type Post @entity { text: String } type Call @entity { ids: [String!]! key: String! @unique }',
    `export const migrations = { translate: 'Post' };
    export async function translate({ ids }, client) {
      if (ids.length > 10) throw new Error('too many');
      const create = 'mutation ($input: CreateCallInput!) { createCall(input: $input) { __typename } }';
      await client.execute(create, { input: { ids, key: client.key } });
    }`,
  );
  const input = { operations: Array.from({ length: 40 }, () => ({ createPost: {} })) };
  await change(graph, '($input: BatchInput!) { batch(input: $input) { ids } }', { input });
  const start = (length?: number) =>
    change(graph, '($length: Int) { startMigration(name: "translate", pageLength: $length) { done } }', { length });
  const until = (now: object) =>
    expect
      .poll(() => graph.query('{ now: migrationProgress(name: "translate") { done isComplete error } }'), {
        timeout: 40_000,
      })
      .toMatchObject({ now });
  await start(25);
  await until({ error: 'too many' });
  await start(10);
  // Without a length, it keeps the one that it has.
  await start();
  await until({ done: 40, isComplete: true });
  const { calls } = await graph.query<{ calls: { nodes: { ids: string[] }[] } }>('{ calls { nodes { ids } } }');
  expect(calls.nodes.map(({ ids }) => ids.length).reverse()).toEqual([10, 10, 5, 10, 5]);
  expect(new Set(calls.nodes.flatMap(({ ids }) => ids)).size).toBe(40);
});
