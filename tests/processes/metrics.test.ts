/**
 * Goal: the metrics of a node are right, and it has every metric that the dashboard and the alerts use. Method: three node processes, and their
 * files.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { removeNode } from '#server/command-line/cluster-commands.ts';
import { ask, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { createAuthor } from '#tests/support/load/recording-client.ts';
import { waitFor } from '#tests/support/wait.ts';

const server = join(import.meta.dirname, '../../server');
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startSteadyCluster();
});

afterAll(() => cluster.stop());

async function metricsOf(url: string): Promise<string> {
  return (await fetch(`${url}/metrics`)).text();
}

/** The sum of a metric over all lines whose labels contain this text. */
function sumOf(metrics: string, name: string, labels = ''): number {
  return metrics
    .split('\n')
    .filter((line) => line.startsWith(`${name}{`) && line.includes(labels))
    .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

test('operations, errors, subscriptions, syncs of the log and closed links are counted', async () => {
  const leader = await cluster.leader();
  const [follower] = await cluster.followers();
  if (follower === undefined) throw new Error('no follower');
  await createAuthor(leader.url);
  await ask(leader.url, '{ user(id: "nonsense") { id } }').catch(() => undefined);
  // A node shows the earlier numbers of a thread that is slow to answer.
  const metrics = await waitFor('the error to be counted', async () => {
    const text = await metricsOf(leader.url);
    return sumOf(text, 'instaface_operation_errors_total', 'code="BAD_INPUT"') > 0 && text;
  });
  expect(sumOf(metrics, 'instaface_operation_seconds_count', 'kind="mutation"')).toBeGreaterThan(0);
  expect(sumOf(metrics, 'instaface_operation_runs_count')).toBeGreaterThan(1);
  expect(sumOf(metrics, 'instaface_operation_errors_total', 'code="BAD_INPUT"')).toBe(1);
  expect(sumOf(metrics, 'instaface_log_sync_seconds_count')).toBeGreaterThan(0);

  for (let times = 0; times < 3; times += 1) await ask(leader.url, '{ users(first: 1) { nodes { handle } } }');
  await expect.poll(async () => sumOf(await metricsOf(leader.url), 'instaface_kept_answer_hits_total')).toBe(1);

  const stop = new AbortController();
  const stream = await fetch(`${leader.url}/graphql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', accept: 'text/event-stream' },
    body: JSON.stringify({ query: 'subscription { cluster { term } }' }),
    signal: stop.signal,
  });
  const open = async (): Promise<number> => sumOf(await metricsOf(leader.url), 'instaface_subscriptions');
  await waitFor('the subscription to be counted', async () => (await open()) === 1);
  stop.abort();
  await stream.text().catch(() => undefined);
  await waitFor('its end to be counted', async () => (await open()) === 0);

  await follower.kill();
  await waitFor('the closed links to be counted', async () => {
    return sumOf(await metricsOf(leader.url), 'instaface_links_closed_total') > 0;
  });
});

test('each log line is JSON without repeated names, and elections are logged', async () => {
  const leader = await cluster.leader();
  const lines = readFileSync(join(leader.folder, 'node.log'), 'utf8').trim().split('\n');
  // If a name occurs twice, the parser keeps one of them, but a log collector may refuse the line.
  for (const line of lines) expect(JSON.stringify(JSON.parse(line))).toBe(line);
  expect(lines.some((line) => line.includes('won the election of term'))).toBe(true);
});

test('a node has every metric that the dashboard shows or an alert needs', async () => {
  const [ofDashboard, ofAlerts] = ['observability/dashboards/instaface.json', 'operations/alerts.yml'].map((file) =>
    readFileSync(join(server, file), 'utf8').match(/\b(?:instaface|process|nodejs)_[a-z0-9_]+/g),
  );
  const names = new Set([...(ofDashboard ?? []), ...(ofAlerts ?? [])]);
  expect(new Set(ofDashboard).size).toBeGreaterThan(25);
  expect(new Set(ofAlerts).size).toBeGreaterThan(10);
  // The test before may have left a new leader, which first opens the database.
  const metrics = await waitFor('the leader to use its database', async () => {
    const text = await metricsOf((await cluster.leader()).url);
    return sumOf(text, 'instaface_database_available') === 1 && text;
  });
  const missing = [...names].filter((name) => {
    const family = name.replace(/_(bucket|count|sum)$/, '');
    return !metrics.includes(`# TYPE ${name} `) && !metrics.includes(`# TYPE ${family} histogram`);
  });
  expect(missing).toEqual([]);
});

test('a removed node does not count as a closed link', async () => {
  const leader = await cluster.leader();
  const gone = cluster.nodes.find((node) => !node.running)?.options.id ?? '';
  const linkTo = async (id: string): Promise<boolean> =>
    (await metricsOf(leader.url)).includes(`instaface_link_open{to="${id}"`);
  expect(await linkTo(gone)).toBe(true);
  await removeNode({ urls: [leader.url], json: false }, gone);
  expect(await linkTo(gone)).toBe(false);
});
