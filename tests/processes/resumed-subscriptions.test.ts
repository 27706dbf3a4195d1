// Goal: a client that follows a list by WebSocket or server-sent events receives every change of it, in order, even if its connection or
// its node fails. Method: real processes, a client that writes all the time, lost connections, and two leaders killed one after the other.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { followByServerSentEvents, followByWebSocket } from '#tests/support/cluster/followers.ts';
import { createAuthor, checkJournal, readJournal, RecordingClient } from '#tests/support/load/recording-client.ts';
import { missedBy, outOfOrder } from '#tests/support/cluster/received-events.ts';
import { waitFor } from '#tests/support/wait.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startSteadyCluster();
});
afterAll(() => cluster?.stop());

const caughtUpMsMax = 30_000;

test('subscribers get every change in order, despite lost connections and two killed leaders', async () => {
  const author = await createAuthor((await cluster.leader()).url);
  const journal = join(cluster.folder, 'journal.jsonl');
  const { urls } = cluster;
  const writer = new RecordingClient({ urls, author, journal, inFlight: 4, requestTimeoutMs: 3_000, pauseMs: 5 });
  const followers = urls.flatMap((_, nth) => {
    const options = { urls: [...urls.slice(nth), ...urls.slice(0, nth)], from: author, type: 'posted' };
    return [followByWebSocket(options), followByServerSentEvents(options)];
  });
  onTestFinished(async () => {
    await Promise.all(followers.map((follower) => follower.stop()));
  });
  writer.start();
  const progress = async (): Promise<void> => {
    const acknowledged = writer.acknowledgedAtMs.length + 50;
    const received = followers.map((follower) => follower.received.length + 20);
    await waitFor(
      'writes to be acknowledged and received',
      () =>
        writer.acknowledgedAtMs.length >= acknowledged &&
        followers.every((follower, nth) => follower.received.length >= (received[nth] ?? 0)),
      caughtUpMsMax,
    );
  };
  await progress();
  for (const follower of followers) follower.drop();
  await progress();
  for (let kill = 0; kill < 2; kill += 1) {
    const leader = await cluster.leader();
    await leader.kill();
    await progress();
    leader.start();
    await cluster.waitUntilReady();
    await progress();
  }
  await writer.stop();

  const written = readJournal(journal);
  expect(await checkJournal(urls[0] ?? '', author, written)).toMatchObject({ lost: [], doubled: [] });
  const acknowledged = [...written.keys.values()].filter((id) => id !== null);
  // Each follower lost its connection once, and each kill broke the connections of two.
  const connections = followers.map((follower) => follower.connections());
  expect(Math.min(...connections)).toBeGreaterThanOrEqual(2);
  expect(connections.reduce((sum, count) => sum + count, 0)).toBeGreaterThanOrEqual(2 * followers.length + 2 * 2);
  for (const follower of followers) {
    await waitFor(`${follower.name} to have received everything`, () => missedBy(follower, acknowledged).length === 0);
    expect([follower.name, follower.failures]).toEqual([follower.name, []]);
    expect(outOfOrder(follower)).toEqual([]);
  }
});
