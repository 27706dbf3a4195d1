import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createMetrics, type MetricSources, type Metrics } from './metrics.ts';

function newMetrics(): Metrics {
  return createMetrics({ node: 'n1', cluster: 'instaface', version: '0.2.0' });
}

const dashboard = readFileSync(join(import.meta.dirname, 'dashboards/instaface.json'), 'utf8');

/** The value of a metric as a scraper reads it; null when no line has all of these labels. */
async function valueOf(metrics: Metrics, name: string, ...labels: string[]): Promise<number | null> {
  const text = await metrics.registry.metrics();
  const line = text
    .split('\n')
    .find((each) => each.startsWith(`${name}{`) && labels.every((label) => each.includes(label)));
  return line === undefined ? null : Number(line.slice(line.lastIndexOf(' ')));
}

const quiet: MetricSources = {
  cache: () => ({
    entries: 1,
    bytes: 2,
    indexBytes: 0,
    loading: 0,
    whole: 1,
    hits: 3,
    misses: 4,
    leaderFetches: 5,
    databaseFetches: 6,
  }),
  log: () => ({
    term: 7,
    leading: true,
    hasQuorum: true,
    firstIndex: 1,
    lastIndex: 9,
    commitIndex: 8,
    appliedIndex: 8,
  }),
  links: () => [],
  database: () => ({ available: false, materializedIndex: 5, behind: 3 }),
  cacheFill: () => null,
  certificate: () => ({ endMs: null }),
  disk: () => null,
  archive: () => null,
  backup: () => ({ ageSeconds: null, isReached: false }),
};

describe('metrics', () => {
  it('count the answers that are given again, and why others are dropped', async () => {
    const metrics = newMetrics();
    metrics.gateway.exposeResponseCache(() => ({ answers: 1, bytes: 2, hits: 3, outdated: 4, crowdedOut: 5 }));
    expect(await valueOf(metrics, 'instaface_kept_answers')).toBe(1);
    expect(await valueOf(metrics, 'instaface_kept_answer_bytes')).toBe(2);
    expect(await valueOf(metrics, 'instaface_kept_answer_hits_total')).toBe(3);
    expect(await valueOf(metrics, 'instaface_kept_answer_drops_total', 'reason="touched"')).toBe(4);
    expect(await valueOf(metrics, 'instaface_kept_answer_drops_total', 'reason="room"')).toBe(5);
  });

  it('say which node and cluster they are of, and what runs', async () => {
    const metrics = newMetrics();
    expect(await valueOf(metrics, 'instaface_build_info', 'version="0.2.0"')).toBe(1);
    expect(await metrics.registry.metrics()).toContain('node="n1",cluster="instaface"');
  });

  it('count operations by kind, and measure them in seconds', async () => {
    const metrics = newMetrics();
    metrics.gateway.operation('query', 2);
    metrics.gateway.operation('query', 500);
    metrics.gateway.operation('mutation', 7);
    expect(await valueOf(metrics, 'instaface_operation_seconds_count', 'kind="query"')).toBe(2);
    expect(await valueOf(metrics, 'instaface_operation_seconds_sum', 'kind="query"')).toBeCloseTo(0.502);
    expect(await valueOf(metrics, 'instaface_operation_seconds_bucket', 'le="0.0025"', 'kind="query"')).toBe(1);
  });

  it('know the codes of the API, and count all others as one, so clients cannot make series', async () => {
    const metrics = newMetrics();
    metrics.gateway.error('NO_LEADER');
    for (let number = 0; number < 100; number += 1) metrics.gateway.error(`made up ${number}`);
    expect(await valueOf(metrics, 'instaface_operation_errors_total', 'code="NO_LEADER"')).toBe(1);
    expect(await valueOf(metrics, 'instaface_operation_errors_total', 'code="INTERNAL_SERVER_ERROR"')).toBe(100);
    const text = await metrics.registry.metrics();
    expect(text.split('\n').filter((line) => line.startsWith('instaface_operation_errors_total{'))).toHaveLength(2);
  });

  it('expose counters of rare events before the first one, which `increase` would miss otherwise', async () => {
    const metrics = newMetrics();
    for (const [name, labels] of [
      ['instaface_elections_total', 'outcome="lost"'],
      ['instaface_database_errors_total', 'kind="takeover"'],
      ['instaface_operation_errors_total', 'code="INTERNAL_SERVER_ERROR"'],
    ] as const)
      expect(await valueOf(metrics, name, labels)).toBe(0);
  });

  it('count commits, syncs, elections, links and statements', async () => {
    const metrics = newMetrics();
    metrics.log.committed({ mutations: 3, bytes: 500, ms: 4 });
    metrics.log.committed({ mutations: 2, bytes: 100, ms: 4 });
    metrics.log.synced(1);
    metrics.elections.ended('won');
    metrics.elections.leaderChanged();
    metrics.links.closed();
    metrics.links.dropped('raft');
    metrics.database.statement('read', 3);
    metrics.database.error('materialize');
    metrics.database.materialized(40);
    expect(await valueOf(metrics, 'instaface_committed_entries_total')).toBe(2);
    expect(await valueOf(metrics, 'instaface_committed_mutations_total')).toBe(5);
    expect(await valueOf(metrics, 'instaface_committed_bytes_total')).toBe(600);
    expect(await valueOf(metrics, 'instaface_log_sync_seconds_count')).toBe(1);
    expect(await valueOf(metrics, 'instaface_elections_total', 'outcome="won"')).toBe(1);
    expect(await valueOf(metrics, 'instaface_leader_changes_total')).toBe(1);
    expect(await valueOf(metrics, 'instaface_links_closed_total')).toBe(1);
    expect(await valueOf(metrics, 'instaface_messages_dropped_total', 'channel="raft"')).toBe(1);
    expect(await valueOf(metrics, 'instaface_database_seconds_count', 'kind="read"')).toBe(1);
    expect(await valueOf(metrics, 'instaface_database_errors_total', 'kind="materialize"')).toBe(1);
    expect(await valueOf(metrics, 'instaface_materialized_entries_total')).toBe(40);
  });

  it('know how many subscriptions are open', async () => {
    const metrics = newMetrics();
    metrics.gateway.subscriptionOpened();
    metrics.gateway.subscriptionOpened();
    metrics.gateway.subscriptionClosed();
    expect(await valueOf(metrics, 'instaface_subscriptions')).toBe(1);
  });

  it('count the polls of live queries', async () => {
    const metrics = newMetrics();
    expect(await valueOf(metrics, 'instaface_live_query_polls_total')).toBe(0);
    metrics.gateway.liveQueryPolled();
    expect(await valueOf(metrics, 'instaface_live_query_polls_total')).toBe(1);
  });

  it('show what the parts say at that moment, scrape after scrape', async () => {
    const metrics = newMetrics();
    let hits = 10;
    metrics.expose({ ...quiet, cache: () => ({ ...quiet.cache(), hits }) });
    expect(await valueOf(metrics, 'instaface_cache_hits_total')).toBe(10);
    hits = 12;
    expect(await valueOf(metrics, 'instaface_cache_hits_total')).toBe(12);
    expect(await valueOf(metrics, 'instaface_leading')).toBe(1);
    expect(await valueOf(metrics, 'instaface_applied_index')).toBe(8);
    expect(await valueOf(metrics, 'instaface_database_available')).toBe(0);
    expect(await valueOf(metrics, 'instaface_database_behind_entries')).toBe(3);
  });

  it('do not call a database away that only the leader asks', async () => {
    const metrics = newMetrics();
    let available: boolean | null = true;
    metrics.expose({ ...quiet, database: () => ({ ...quiet.database(), available }) });
    expect(await valueOf(metrics, 'instaface_database_available')).toBe(1);
    available = null;
    expect(await valueOf(metrics, 'instaface_database_available')).toBe(null);
  });

  it('tell when the certificate expires, if there is one', async () => {
    const metrics = newMetrics();
    let endMs: number | null = 1_900_000_000_500;
    metrics.expose({ ...quiet, certificate: () => ({ endMs }) });
    expect(await valueOf(metrics, 'instaface_certificate_expires_seconds')).toBe(1_900_000_000.5);
    endMs = null;
    expect(await valueOf(metrics, 'instaface_certificate_expires_seconds')).toBe(null);
  });

  it('show a failing archive, and nothing without one', async () => {
    const [failing, none] = [newMetrics(), newMetrics()];
    failing.expose({ ...quiet, archive: () => ({ writable: false, archivedIndex: 7, gapMs: 5_000 }) });
    none.expose(quiet);
    expect(await valueOf(failing, 'instaface_archive_writable')).toBe(0);
    expect(await valueOf(failing, 'instaface_archive_last_gap_seconds')).toBe(5);
    expect(await valueOf(none, 'instaface_archive_writable')).toBe(null);
  });

  it('show how full the disk and the memory may become', async () => {
    const metrics = newMetrics();
    metrics.expose({ ...quiet, disk: () => ({ bytes: 100, freeBytes: 9, isFull: true }) });
    expect(await valueOf(metrics, 'instaface_disk_full')).toBe(1);
    expect(await valueOf(metrics, 'instaface_disk_bytes')).toBe(100);
    expect(await valueOf(metrics, 'instaface_disk_free_bytes')).toBe(9);
    const [limit, used] = ['instaface_memory_limit_bytes', 'process_resident_memory_bytes'];
    expect(await valueOf(metrics, limit)).toBeGreaterThan((await valueOf(metrics, used)) ?? Infinity);
    const [heapLimit, heapUsed] = ['instaface_heap_limit_bytes', 'nodejs_heap_size_used_bytes'];
    expect(await valueOf(metrics, heapLimit)).toBeGreaterThan((await valueOf(metrics, heapUsed)) ?? Infinity);
  });

  it('show links that are there, and no round trip of one that is closed', async () => {
    const metrics = newMetrics();
    let links = [{ to: 'n2', open: true, roundTripMs: 5 as number | null }];
    metrics.expose({ ...quiet, links: () => links });
    expect(await valueOf(metrics, 'instaface_link_open', 'to="n2"')).toBe(1);
    expect(await valueOf(metrics, 'instaface_link_round_trip_seconds', 'to="n2"')).toBe(0.005);
    links = [{ to: 'n2', open: false, roundTripMs: null }];
    expect(await valueOf(metrics, 'instaface_link_open', 'to="n2"')).toBe(0);
    expect(await valueOf(metrics, 'instaface_link_round_trip_seconds', 'to="n2"')).toBe(null);
    links = [];
    expect(await valueOf(metrics, 'instaface_link_open', 'to="n2"')).toBe(null);
  });

  it('tell how long the event loop has worked, and of no lag that is a timer of their own', async () => {
    const metrics = newMetrics();
    const before = await valueOf(metrics, 'nodejs_eventloop_active_seconds_total');
    const until = performance.now() + 20;
    while (performance.now() < until);
    const after = await valueOf(metrics, 'nodejs_eventloop_active_seconds_total');
    expect((after ?? 0) - (before ?? 0)).toBeGreaterThanOrEqual(0.019);
    expect(await metrics.registry.metrics()).not.toMatch(/lag_\w+_seconds/);
  });

  // https://prometheus.io/docs/practices/naming/: the suffix `_total` is for counts that accumulate.
  it('end in _total if they are counters, and otherwise only if they are deprecated', async () => {
    const metrics = newMetrics();
    metrics.expose(quiet);
    const all = await metrics.registry.getMetricsAsJSON();
    const isCounter = ({ type }: (typeof all)[number]): boolean => String(type) === 'counter';
    expect(all.filter((metric) => isCounter(metric) && !metric.name.endsWith('_total'))).toEqual([]);
    const misnamed = all.filter((metric) => !isCounter(metric) && metric.name.endsWith('_total'));
    for (const { name, help } of misnamed)
      expect(help).toBe(`Deprecated, because it is a gauge: use sum(${name.replace(/_total$/, '')})`);
    for (const { name } of misnamed) expect(dashboard).not.toContain(name);
  });

  it('include the memory of the process', async () => {
    expect(await newMetrics().registry.metrics()).toContain('process_resident_memory_bytes');
  });

  it('of two nodes in one process do not mix', async () => {
    const [one, two] = [newMetrics(), newMetrics()];
    one.elections.leaderChanged();
    expect(await valueOf(two, 'instaface_leader_changes_total')).toBe(0);
  });
});
