// Goal: if the database stays unreachable, writes are refused with a code, but no node dies. Method: a real process with a small heap and a
// small bound, whose database server is killed under load. The node is restarted without the server, which then comes back.
import { expect, onTestFinished, test } from 'vitest';
import { askUntilAnswered, startCluster, type NodeExit } from '#tests/support/cluster/cluster-process.ts';
import { likeUntilRefused } from '#tests/support/load/like-until-refused.ts';
import { describeWithService, privateDatabase } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';
import { writeBatch } from '#tests/support/load/write-batch.ts';

const people = 200;
const behindBytesMax = 8 * 1024 * 1024;
/**
 * The node itself takes half of it. The entries that the database lacks at the bound would take three times as much if they were held as
 * objects.
 */
const heapMegabytesMax = 128;
const refusedBoundMs = 180_000;
const caughtUpBoundMs = 120_000;
const likes = 'query ($id: ID!) { user(id: $id) { likes(first: 1) { totalCount } } }';

const server = await privateDatabase();

describeWithService('a database that is away for long', server, (database) => {
  test(
    'makes nodes refuse writes with a code, even after a restart, and later gets every commit',
    { timeout: 600_000 },
    async () => {
      const exits: NodeExit[] = [];
      const cluster = await startCluster({
        nodes: 1,
        databaseUrl: database.freshUrl(),
        env: {
          INSTAFACE_BEHIND_BYTES_MAX: String(behindBytesMax),
          NODE_OPTIONS: `--max-old-space-size=${heapMegabytesMax} --max-semi-space-size=4`,
        },
        onExit: (_id, exit) => exits.push(exit),
      });
      onTestFinished(() => cluster.stop());
      const node = await cluster.leader();
      const users = await writeBatch(
        node.url,
        Array.from({ length: people }, (_, nth) => ({
          createEntity: { type: 'User', properties: { handle: `away.${nth}`, name: 'Away' } },
        })),
      );
      await database.kill();
      const taken = await likeUntilRefused(cluster.urls, users, refusedBoundMs);
      expect(exits).toEqual([]);
      await node.stop(10_000);
      cluster.start();
      await cluster.waitUntilReady();
      // The bound also covers the entries that the log already held.
      expect(await likeUntilRefused(cluster.urls, users, refusedBoundMs)).toBeLessThan(taken / 4);
      expect(exits).toEqual([{ code: 0, signal: null }]);
      await database.restart();
      await waitFor(
        'the database to have every commit',
        async () => {
          const health = await node.health(1_000);
          return health !== null && health['materializedIndex'] === health['commitIndex'];
        },
        caughtUpBoundMs,
      );
      const [id] = users;
      const { user } = await askUntilAnswered<{ user: { likes: { totalCount: number } } }>(node.url, likes, { id });
      // A like whose answer was lost may have been committed too.
      expect(user.likes.totalCount).toBeGreaterThanOrEqual(taken / people);
      expect(exits).toHaveLength(1);
    },
  );
});
