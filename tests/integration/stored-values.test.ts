// Goal: a node, a database and a running cluster give the same stored values, and no secret. Method: one graph in this
// process, with a cache that is smaller than its data, is read in all three ways.
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { withDatabase } from '#server/checks/changes/database-graph.ts';
import { connect } from '#server/client/client.ts';
import { storedData } from '#server/cluster/read-view/stored-data.ts';
import { valuesAt } from '#server/command-line/cluster-values.ts';
import { defaultDatabase } from '#server/config/service-url.ts';
import { codeOf } from '#tests/functions/app-with-functions.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { accumulatorPrefix } from '#server/graph/computed/accumulator.ts';
import { credentialsProperty } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { isTextReference } from '#server/graph/long-texts.ts';
import { storedValuesOf } from '#server/graph/schema-change/read-stored-values.ts';
import { idsPerReadMax, type StoredValues } from '#server/graph/schema-change/stored-values.ts';
import { schemaEntityId } from '#server/graph/stored-schema.ts';
import { waitFor } from '#tests/support/wait.ts';

vi.mock('#server/cluster/read-view/stored-data.ts', { spy: true });

const timeout = 180_000;
const people = 1_100;
const schema = `extend schema @abandon(data: "accounts")
  type Tie { rank: Int }
  type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
    handle: String!
    essay: String @constraint(maxLength: 20000)
    motto: String
    knows: [Person!]! @association(type: "knows", inverse: "knownby", properties: "Tie")
    known: Int! @computed(count: "knows")
  }`;
const batch = 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }';

async function start(data: string, env = {}, more = '') {
  const graph = await startPatiently({ data, schema: schema + more, social: false, port: 0, env });
  onTestFinished(() => graph.stop());
  return graph;
}

async function fill(data: string): Promise<void> {
  const graph = await start(data, { INSTAFACE_ACCOUNTS: '1', INSTAFACE_CLUSTER_SECRET: 'a secret of this test' });
  await graph
    .as(null)
    .mutate('mutation { signUp(input: { handle: "ada" }, password: "a long and rare password") { token } }');
  for (let first = 0; first < people; first += 100) {
    const numbers = Array.from({ length: 100 }, (_, nth) => nth);
    const tie = (from: number, to: number) => ({
      addAssociation: { from: `#${from}`, type: 'knows', to: `#${to}`, properties: { rank: to } },
    });
    const operations = [
      ...numbers.map((nth) => ({
        createPerson: { handle: `p${first + nth}`, motto: 'x'.repeat(2_000), essay: nth ? null : 'long '.repeat(99) },
      })),
      // The lists have up to four edges.
      ...numbers.flatMap((from) => numbers.slice(0, from % 5).map((to) => tie(from, to))),
    ];
    await graph.mutate(batch, { input: { operations } });
  }
  await graph.stop();
}

async function readAll(values: StoredValues) {
  const ids = await values.ids('Person', null, 2_000);
  const pages = [0, 1, 2].map((page) => ids.slice(page * idsPerReadMax, (page + 1) * idsPerReadMax));
  const entities = (await Promise.all(pages.map((page) => values.entities(page)))).flat();
  const texts = entities.flatMap((entity) => [entity?.properties['essay']].filter(isTextReference));
  return {
    counts: [await values.count('Person'), await values.count('Nothing')],
    ids,
    older: await values.ids('Person', ids[9] ?? null, 3),
    entities,
    texts: texts.length,
    absent: await values.entities([schemaEntityId, (2 ** 50) as EntityId, ...texts.slice(0, 1).map(({ id }) => id)]),
    lists: (await Promise.all(pages.map((page) => values.lists(page, 'knows', 3)))).flat(),
    unknown: await values.lists(ids.slice(0, 1), 'nothing', 3),
  };
}

test('a node, a running cluster and a database give the same values', { timeout }, async () => {
  const data = join(testFolder(), 'data');
  await fill(data);
  vi.mocked(storedData).mockClear();
  const graph = await start(data, { INSTAFACE_CACHE_BYTES_MAX: '1 MiB' }, 'extend schema @abandon(data: "accounts")');
  const ofNode = await waitFor('the comparison', () => {
    const result = vi.mocked(storedData).mock.results.at(-1);
    return result?.type === 'return' ? result.value : null;
  });
  const found = await readAll(ofNode);
  expect(await readAll(valuesAt(connect(graph.url)))).toEqual(found);
  await graph.stop();
  expect(await withDatabase(defaultDatabase(data), ({ values }) => readAll(values))).toEqual(found);

  expect(found).toMatchObject({ counts: [people + 1, 0], texts: people / 100, absent: [null, null, null] });
  expect(found.entities.map((entity) => entity?.id)).toEqual(found.ids);
  expect(found.older).toEqual(found.ids.slice(10, 13));
  expect(found.entities.at(-1)?.properties[credentialsProperty]).toEqual({});
  expect(Object.keys(found.entities[0]?.properties ?? {}).join()).toContain(accumulatorPrefix);
  const shapes = found.lists.slice(0, 5).map(({ edges, complete }) => `${edges.length} ${complete}`);
  expect(shapes).toEqual(['3 false', '3 true', '2 true', '1 true', '0 true']);
  expect(found.lists[3]?.edges[0]?.properties).toEqual({ rank: 0 });
});

test('of the credentials only the confirmed address is kept', async () => {
  const id = 4096 as EntityId;
  const properties = { [credentialsProperty]: { password: 'secret', email: 'a@example.com', pendingEmail: 'secret' } };
  const stamps = { createdAt: 1, updatedAt: 1, version: 1 as LogIndex };
  const entity = { id, type: 'Person', properties, ...stamps, deletingKey: 'secret' };
  const values = storedValuesOf({ values: async () => [{ kind: 'entity', entity }], result: async () => undefined });
  const [found] = await values.entities([id]);
  expect(found?.properties).toEqual({ [credentialsProperty]: { email: 'a@example.com' } });
  expect(found?.deletingKey).toBe('deleting');
});

test('only operators read stored values, and only within bounds', { timeout }, async () => {
  const graph = await start(join(testFolder(), 'data'));
  await graph.mutate('mutation { createPerson(input: { handle: "ada" }) { commit { index } } }');
  const ask = (field: string) => `{ undeclared { ${field} } }`;
  for (const field of [
    'storedCount(type: "Person")',
    'storedIds(type: "Person", length: 1)',
    'storedEntities(ids: [1])',
    'storedLists(from: [1], type: "knows", length: 1)',
  ]) {
    await graph.query(ask(field));
    for (const who of ['ada', null]) expect(await codeOf(graph.as(who).query(ask(field))), field).toBe('FORBIDDEN');
  }
  for (const field of [
    'storedIds(type: "Person", length: 1001)',
    'storedIds(type: "Person", length: 0)',
    'storedIds(type: "Person", length: 1, before: 0.5)',
    `storedEntities(ids: [${'1 '.repeat(idsPerReadMax + 1)}])`,
    'storedLists(from: [1, 2], type: "knows", length: 25001)',
  ])
    expect(await codeOf(graph.query(ask(field))), field).toBe('BAD_INPUT');
});
