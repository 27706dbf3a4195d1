// Goal: a cluster whose graph fits into its caches needs no database for reads by key and for mutations. Method: real processes whose logs keep
// nothing old are restarted. Their database server is then killed, and so is the leader.
import { expect, onTestFinished, test } from 'vitest';
import { ask, askForData, askUntilAnswered } from '#tests/support/cluster/cluster-process.ts';
import { coolDown, startForgetfulCluster } from '#tests/support/cluster/cold-cluster.ts';
import { metricOf, untilPreloaded } from '#tests/support/cluster/preloading.ts';
import { writeBatch } from '#tests/support/load/write-batch.ts';
import { describeWithService, privateDatabase } from '#tests/support/services/services.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

const people = 700;
const createUser = `mutation ($handle: String!, $key: String!) {
  createUser(input: { handle: $handle, name: "New", idempotencyKey: $key }) { user { id } } }`;
const befriend =
  'mutation ($user: ID!, $friend: ID!) { befriend(input: { user: $user, friend: $friend }) { changed } }';
const circle = '{ user(handle: "p0") { friends(first: 1000) { nodes { handle likes { totalCount } } } } }';

const server = await privateDatabase();

describeWithService('a restarted cluster', server, (database) => {
  test('reads and writes without its database, also under a new leader', async () => {
    const cluster = await startForgetfulCluster({
      databaseUrl: database.freshUrl(),
      env: { ...steadyEnv, INSTAFACE_PRELOAD_PERCENT: '75' },
    });
    onTestFinished(() => cluster.stop());
    const [url = ''] = cluster.urls;
    const [first, ...others] = await writeBatch(
      url,
      Array.from({ length: people }, (_, nth) => ({
        createEntity: { type: 'User', properties: { handle: `p${nth}`, name: 'P' } },
      })),
    );
    await writeBatch(
      url,
      others.map((to) => ({ addAssociation: { from: first, type: 'friend', to } })),
    );
    const early = { handle: 'early', key: 'order-1' };
    const created = await askForData(url, createUser, early);
    await askForData(url, createUser, { handle: 'last', key: 'order-2' });
    await coolDown(cluster);
    for (const each of cluster.urls) await untilPreloaded(each);
    // The first node has a gateway thread.
    await expect
      .poll(() => Promise.all(cluster.urls.map((each) => metricOf(each, 'instaface_cache_whole'))))
      .toEqual([2, 1, 1]);
    expect(await askForData(url, createUser, early)).toEqual(created);

    await database.kill();
    const leader = await cluster.leader();
    await leader.kill();
    for (const [nth, { url: left }] of cluster.nodes.filter((node) => node !== leader).entries()) {
      await askUntilAnswered(left, createUser, { handle: `new${nth}`, key: `order-${3 + nth}` });
      const taken = await ask(left, createUser, { handle: 'p5', key: `order-${5 + nth}` });
      expect(taken.errors?.[0]?.extensions).toHaveProperty('commit');
      expect(await askForData(left, befriend, { user: others[nth], friend: others.at(-1) })).toEqual({
        befriend: { changed: true },
      });
      const { data, extensions } = await ask(left, circle);
      expect(data).toHaveProperty('user.friends.nodes.length', people - 1);
      expect(extensions?.instaface).toMatchObject({ cacheMisses: 0 });
    }
  });
});
