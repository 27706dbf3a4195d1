// Goal: a live async query works in every thread of every node, and outlasts the leader. Method: three real nodes with two gateway threads each.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connect } from '#server/client/client.ts';
import { newFolder } from '#tests/functions/app-with-functions.ts';
import { startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';

const schema = 'type Item @entity { rank: Int @index } extend type Query { best: Int @async(live: true) }';
// An index in memory answers this, and each thread has its own.
const functions = `export async function best(_, client) {
  return (await client.execute('{ items(orderBy: { rank: DESC }, first: 1) { nodes { rank } } }')).items.nodes[0]?.rank;
}`;

test('all holders follow each change, also after the leader is killed', async () => {
  const folder = newFolder();
  writeFileSync(join(folder, 'instaface.graphql'), schema);
  writeFileSync(join(folder, 'instaface.functions.mjs'), functions);
  const env = { INSTAFACE_SCHEMA: join(folder, 'instaface.graphql'), INSTAFACE_GATEWAY_THREADS: '2' };
  const cluster = await startSteadyCluster({ env });
  onTestFinished(() => cluster.stop());
  const options = { timeoutMs: 60_000, patienceMs: 120_000 };
  const firstUrls = cluster.urls.flatMap((url) => Array.from({ length: 6 }, () => url));
  const shown: unknown[] = [];
  for (const [nth, url] of firstUrls.entries()) {
    const client = connect([...new Set([url, ...cluster.urls])], options);
    onTestFinished(() => client.close());
    client.watch(
      { query: '{ best }' },
      { next: ({ data }) => void (shown[nth] = data), error: vi.fn(), complete: vi.fn() },
    );
  }
  const writer = connect(cluster.urls, options);
  for (let best = 1; best <= 6; best++) {
    if (best === 5) await (await cluster.leader()).kill();
    await writer.mutate(`mutation { createItem(input: { rank: ${best} }) { __typename } }`);
    await expect.poll(() => shown, { timeout: 60_000 }).toEqual(firstUrls.map(() => ({ best })));
  }
});
