// Goal: a growing graph takes the memory of gateway threads, stays whole, and no request fails.
// Method: a node with two threads and caches of 1 MiB in this process. Clients of every kind are busy while the graph grows.
import '#tests/product/small-bounds.ts';

import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { Agent, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect } from '#server/client/client.ts';
import { listenError } from '#server/config/address.ts';
import { readConfig } from '#server/config/read-config.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { startNode } from '#server/node/start-node.ts';
import { createLogger } from '#server/observability/logger.ts';
import { createMetrics } from '#server/observability/metrics.ts';
import { askForData } from '#tests/support/cluster/cluster-process.ts';
import { metricOf, untilPreloaded } from '#tests/support/cluster/preloading.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';
import { freePorts } from '#tests/support/free-ports.ts';

const schema = `
  type Item @entity { rank: Int! @index, text: String }
  extend type Query { best: Int @async(live: true) }`;
const functions = `export async function best(_, client) {
  return (await client.execute('{ items(orderBy: { rank: DESC }, first: 1) { nodes { rank } } }')).items.nodes[0]?.rank;
}`;
const patiently = { timeout: 60_000, interval: 100 };

async function startWithThreads(folder: string, gatewayThreadsMin = 0) {
  const [port, peerPort] = (await freePorts(2)).map(String);
  const file = join(folder, 'instaface.graphql');
  writeFileSync(file, schema);
  writeFileSync(join(folder, 'instaface.functions.mjs'), functions);
  // A thread that leaves waits for its idle connections.
  const sizes = { INSTAFACE_KEEP_ALIVE_MS: '5000', INSTAFACE_CACHE_BYTES_MAX: '1 MiB', INSTAFACE_GATEWAY_THREADS: '2' };
  const env = {
    ...steadyEnv,
    ...sizes,
    INSTAFACE_SOCIAL: '0',
    INSTAFACE_IN_FLIGHT_BYTES_MAX: '64 MiB',
    INSTAFACE_CALL_DEADLINE_MS: '60000',
    INSTAFACE_LOG_LEVEL: 'error',
  };
  const input = { flags: { id: 'n1', port, peerPort, data: join(folder, 'n1'), schema: file }, env };
  const set = readConfig(input);
  const config = { ...set, limits: { ...set.limits, gatewayThreadsMin } };
  const names = { node: 'n1', cluster: config.clusterName, version: 'test' };
  const lines: string[] = [];
  const node = await startNode({
    config,
    input,
    schema: readNodeSchema(config.schema),
    log: createLogger({ ...names, level: 'warn', destination: { write: (line: string) => void lines.push(line) } }),
    metrics: createMetrics({ ...names, ofProcess: false }),
    lock: null,
    directory: null,
    version: names.version,
    isServed: true,
    signal: AbortSignal.timeout(patiently.timeout),
    ended: (error) => void lines.push(`error: ${error.stack}`),
  });
  onTestFinished(() => node.stop());
  const url = `http://127.0.0.1:${port}`;
  await untilPreloaded(url);
  return { node, url, lines, metric: (name: string) => metricOf(url, `instaface_${name}`) };
}

/** Adds about 40 KB. */
async function grow(url: string, rank: number): Promise<void> {
  const operations = Array.from({ length: 50 }, () => ({ createItem: { rank, text: 'x'.repeat(800) } }));
  await askForData(url, 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }', { input: { operations } });
}

/** Sends one request after the other, and never one again. Returns a function that stops it, and resolves to its failures. */
function keepAsking(url: string, query: string, agent: Agent): () => Promise<readonly string[]> {
  const over = new AbortController();
  const failures: string[] = [];
  const ask = () =>
    new Promise<string>((resolve, reject) => {
      const options = { agent, method: 'POST', headers: { 'content-type': 'application/json' } };
      request(`${url}/graphql`, options, (response) => resolve(text(response)))
        .on('error', reject)
        .end(JSON.stringify({ query }));
    });
  const asking = (async () => {
    while (!over.signal.aborted) {
      const answer = await ask().catch(String);
      if (!answer.startsWith('{"data":') || answer.includes('"errors"')) failures.push(answer);
    }
    agent.destroy();
    return failures.slice(0, 3);
  })();
  onTestFinished(() => over.abort());
  return () => (over.abort(), asking);
}

/** Clients on several connections, which follow a live function and a subscription. */
function watchers(url: string) {
  return Array.from({ length: 6 }, () => {
    const seen = { best: null as unknown, commits: new Set<string>() };
    const client = connect([url], { timeoutMs: 60_000, patienceMs: 120_000 });
    onTestFinished(() => client.close());
    const rest = { error: (error: unknown) => void seen.commits.add(JSON.stringify(error)), complete: vi.fn() };
    client.watch(
      { query: 'subscription { entitiesChanged(types: ["Item"]) { commit { index } } }' },
      { ...rest, next: ({ data }) => void seen.commits.add(JSON.stringify(data)) },
    );
    client.watch({ query: '{ best }' }, { ...rest, next: ({ data }) => void (seen.best = data) });
    return seen;
  });
}

test('threads are given up one by one while the graph grows, and again while it is preloaded', async () => {
  const folder = testFolder();
  const { lines, metric, node, url } = await startWithThreads(folder);
  const stops = ['{ best }', '{ items(first: 1) { totalCount } }'].flatMap((query) =>
    [true, false].map((keepAlive) => keepAsking(url, query, new Agent({ keepAlive }))),
  );
  const watching = watchers(url);
  await expect.poll(() => watching.every(({ best }) => best !== null), patiently).toBe(true);
  let rank = 0;
  // Such a small cache keeps only a few commits for a subscription that resumes, so the watchers keep pace.
  const growOnce = async () => {
    await grow(url, ++rank);
    const shown = () => watching.map(({ best, commits }) => [best, commits.size]);
    await expect.poll(shown, patiently).toEqual(watching.map(() => [{ best: rank }, rank]));
  };
  for (const threads of [1, 0]) {
    while ((await metric('gateway_threads')) > threads) await growOnce();
    // Each cache is whole, and that of the thread has gone.
    await expect.poll(() => metric('cache_whole'), patiently).toBe(threads + 1);
    expect(await metric('cache_limit_bytes')).toBe((3 * 2 ** 20) / (threads + 1));
    expect(await metric('in_flight_limit_bytes')).toBe(2 ** 26);
  }
  while ((await metric('cache_fill_ratio')) < 0.6) await growOnce();
  expect((await Promise.all(stops.map((stop) => stop()))).flat()).toEqual([]);
  expect([await metric('cache_whole'), await metric('gateway_threads_given_up')]).toEqual([1, 2]);
  expect(node.service.health().degraded).toEqual([expect.stringContaining('given up 2 of its 2 gateway threads')]);
  expect(lines.filter((line) => line.includes('THREADS_GIVEN_UP'))).toHaveLength(2);
  expect(lines.filter((line) => /"level":"error"|^error|adopted/.test(line))).toEqual([]);

  // A process that has begun meanwhile, such as that of jobs, does not keep the port open.
  const child = spawn(process.execPath, ['--eval', 'process.stdin.resume()']);
  onTestFinished(() => void child.kill());
  await node.stop();
  expect(await listenError({ host: '127.0.0.1', port: Number(new URL(url).port) })).toBeNull();
  const again = await startWithThreads(folder);
  await expect.poll(() => again.metric('gateway_threads'), patiently).toBe(0);
  expect(await again.metric('cache_whole')).toBe(1);
  expect(await askForData(again.url, '{ best }')).toEqual({ best: rank });
}, 300_000);
