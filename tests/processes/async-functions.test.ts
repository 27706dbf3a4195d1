// Goal: calls and migrations keep their promises when their node is killed. Method: three real nodes, of which one has a gateway thread, and functions
// that stand still in their first run.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { migrateCommand } from '#server/command-line/migrate-command.ts';
import { newFolder } from '#tests/functions/app-with-functions.ts';
import { startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';

const schema = `
  type Item @entity { text: String }
  type Visit @entity { of: String }
  extend type Mutation { order(holds: Boolean): Item! @async, draw(idempotencyKey: ID): Float! }`;
const functions = `
  import { appendFileSync, existsSync } from 'node:fs';
  const file = (name) => new URL(name, import.meta.url);
  async function holdOnce(name) {
    if (existsSync(file(name))) return;
    appendFileSync(file(name), '');
    await new Promise(() => {});
  }
  export async function order({ holds }, client) {
    const { createItem } = await client.execute('mutation { createItem(input: {}) { item { id } } }');
    if (holds) await holdOnce('ordering');
    return createItem.item;
  }
  export const draw = () => Math.random();
  export const routes = { echo: { method: 'POST', path: '/api/echo' } };
  export const echo = async (request) => new Response(request.body);
  export const migrations = { visit: 'Item' };
  export async function visit({ ids }, client) {
    appendFileSync(file('pages'), String(ids.length));
    for (const id of ids) await client.execute('mutation ($id: String) { createVisit(input: { of: $id }) { __typename } }', { id });
    if (ids.length === 1) await holdOnce('migrating');
  }`;

test('a call is retried and a migration goes on when their node is killed', async () => {
  const folder = newFolder();
  writeFileSync(join(folder, 'instaface.graphql'), schema);
  writeFileSync(join(folder, 'instaface.functions.mjs'), functions);
  const cluster = await startSteadyCluster({ env: { INSTAFACE_SCHEMA: join(folder, 'instaface.graphql') } });
  onTestFinished(() => cluster.stop());
  const clientAt = (urls: readonly string[]) => connect(urls, { timeoutMs: 60_000, patienceMs: 120_000 });
  const until = (name: string) => expect.poll(() => existsSync(join(folder, name)), { timeout: 60_000 }).toBe(true);
  for (const url of cluster.urls) {
    await clientAt([url]).mutate('mutation { order { id } }');
    expect(await (await fetch(`${url}/api/echo`, { method: 'POST', body: url })).text()).toBe(url);
  }
  const graph = clientAt(cluster.urls);
  const draw = () => graph.mutate('mutation { draw(idempotencyKey: "once") }');
  const drawn = await draw();
  const migrate = (again: boolean) => migrateCommand('visit', { urls: cluster.urls, json: true, page: 2, again });
  const migrating = migrate(false);
  await until('migrating');
  const leader = await cluster.leader();
  const ordering = clientAt([...new Set([leader.url, ...cluster.urls])]).mutate(
    'mutation { order(holds: true) { __typename } }',
  );
  await until('ordering');
  await leader.kill();

  expect(await ordering).toEqual({ order: { __typename: 'Item' } });
  expect(await draw()).toEqual(drawn);
  for (const ended of [await migrating, await migrate(false)])
    expect(JSON.parse(ended)).toEqual({ name: 'visit', done: 3 });
  expect(readFileSync(join(folder, 'pages'), 'utf8')).toMatch(/^2+11+$/);
  const counts = () =>
    graph.query('query @read(consistency: LINEARIZABLE) { items { totalCount } visits { totalCount } }');
  expect(await counts()).toEqual({ items: { totalCount: 4 }, visits: { totalCount: 3 } });
  await migrate(true);
  expect(await counts()).toMatchObject({ visits: { totalCount: 7 } });
});
