// Goal: a restarted node is ready with the indexes that the cluster uses. Method: only n2 is asked, and then n1 and n2 are restarted while the
// other one leads. n1 has a gateway thread, so indexes pass into a thread and out of it.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { ask, askForData, askUntilAnswered, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { metricOf, untilPreloaded } from '#tests/support/cluster/preloading.ts';
import { writeBatch } from '#tests/support/load/write-batch.ts';

const schema = `
type Shelf @entity(key: "name") {
  name: String!
  books: [Book!]! @association(type: "holds", inverse: "on")
}
type Book @entity {
  title: String! @search
  pages: Int! @index
  year: Int! @index
  shelf: Shelf @association(type: "on", inverse: "holds")
}`;
const lists = `{
  books(orderBy: { pages: DESC }, first: 3) { nodes { title } }
  searchBooks(text: "volume17") { nodes { title } }
  shelf(name: "a") { books(orderBy: { pages: ASC }, first: 3) { nodes { title } } }
}`;

test('indexes outlast a rolling restart, except one that the new schema lacks', async () => {
  const file = join(testFolder(), 'instaface.graphql');
  writeFileSync(file, schema);
  const cluster = await startSteadyCluster({
    env: { INSTAFACE_SCHEMA: file, INSTAFACE_SOCIAL: '0', INSTAFACE_RETAINED_ENTRIES: '0' },
  });
  onTestFinished(() => cluster.stop());
  const { url } = cluster.node('n2');
  const bookOf = (nth: number) => ({ title: `volume${nth}`, pages: (nth * 7) % 400, year: nth, shelf: '#0' });
  await writeBatch(url, [
    { createShelf: { name: 'a' } },
    ...Array.from({ length: 400 }, (_, nth) => ({ createBook: bookOf(nth) })),
  ]);
  for (const each of cluster.urls) await untilPreloaded(each);
  const expected = await askForData(url, lists);
  await askForData(url, '{ books(orderBy: { year: DESC }, first: 1) { nodes { title } } }');

  writeFileSync(file, schema.replace('year: Int! @index', 'year: Int!'));
  for (const [id, to] of [
    ['n1', 'n2'],
    ['n2', 'n1'],
  ] as const) {
    const node = cluster.node(id);
    if ((await cluster.leader()).options.id !== to)
      await askUntilAnswered(url, 'mutation ($to: ID!) { transferLeadership(to: $to) { term } }', { to });
    await node.stop(10_000);
    node.start();
    await cluster.waitUntilReady();
    const caches = 1 + Number(node.options.env?.['INSTAFACE_GATEWAY_THREADS']);
    expect(await metricOf(node.url, 'instaface_cache_whole')).toBe(caches);
    const indexBytes = await metricOf(node.url, 'instaface_cache_index_bytes');
    expect(await ask(node.url, lists)).toMatchObject({
      data: expected,
      extensions: { instaface: { leaderFetches: 0, databaseFetches: 0 } },
    });
    expect(await metricOf(node.url, 'instaface_cache_index_bytes')).toBe(indexBytes);
  }
});
