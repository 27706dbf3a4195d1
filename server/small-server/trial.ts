/** Watches a version that has just started. */
import { request } from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';
import { healthAt, type Health } from '#server/client/node-health.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { Report } from './report.ts';
import { nodeUrlOf, siteUrlOf, type Settings } from './settings.ts';
import { backupUnit, journalOf, nodeUnit, proxyUnit, stateOf } from './systemd.ts';

/** A new node must run for this long after it has become ready. */
export const steadyMs = 15_000;
const answerMsMax = 5_000;
const lookMs = 500;
/** A node opens its port long before it is ready. So one that does not even answer gets only this share of the time. */
const silentShare = 1 / 5;

/** What worked before a switch must also work after it. */
export interface Working {
  readonly node: boolean;
  /** The id of the cluster that the node served. */
  readonly cluster: string | null;
  readonly backup: boolean;
  /** The URL at which Caddy on this server led to a node. */
  readonly site: string | null;
}

export async function whatWorks(settings: Settings): Promise<Working> {
  const site = siteUrlOf(settings);
  const health = (await stateOf(nodeUnit)).isRunning ? await healthAt(nodeUrlOf(settings), answerMsMax) : null;
  const hasProxy = site !== null && (await stateOf(proxyUnit)).isRunning;
  const backup = await stateOf(backupUnit);
  return {
    node: health?.ready === true,
    cluster: clusterOf(health),
    backup: backup.isRunning && !backup.hasFailed,
    site: hasProxy && (await siteProblem(site)) === null ? site : null,
  };
}

/** Null unless the node is ready. */
function clusterOf(health: Health | null): string | null {
  return health?.ready && typeof health['cluster'] === 'string' ? health['cluster'] : null;
}

const otherGraph =
  'The node serves another graph than before: compare DATABASE_URL and INSTAFACE_DATA with those of the former version. If you want that, stop the node before you deploy.';

interface NodeTrial extends Partial<Pick<Working, 'cluster'>> {
  readonly settings: Settings;
  /** When it was started, as `Date.now()`. */
  readonly sinceMs: number;
  readonly waitMs: number;
  readonly steadyMs: number;
  /** Whether it is enough that the node runs without a leader. */
  readonly mayLackLeader: boolean;
  readonly report: Report;
}

/** Rejects with a UsageError that names the cause if the node ends, or does not become ready. */
export async function watchNode(trial: NodeTrial): Promise<'ready' | 'leaderless'> {
  const { settings, sinceMs, waitMs, report } = trial;
  const failure = async (what: string) => new UsageError(`${await journalOf(nodeUnit, sinceMs)}\n${what}`);
  const { invocation } = await stateOf(nodeUnit);
  const url = nodeUrlOf(settings);
  const startMs = performance.now();
  let [answeredMs, readyMs] = [startMs, Infinity];
  for (; ; await pause(lookMs)) {
    const health = await healthAt(url, answerMsMax);
    const state = await stateOf(nodeUnit);
    const nowMs = performance.now();
    if (!state.isRunning || state.invocation !== invocation)
      throw await failure(`The node has ended ${readyMs < nowMs ? 'soon after' : 'before'} it became ready.`);
    if (health !== null) answeredMs = nowMs;
    if (health?.ready) {
      // With wrong paths, a node begins with an empty graph.
      if (trial.cluster && clusterOf(health) !== trial.cluster) throw new UsageError(otherGraph);
      readyMs = Math.min(readyMs, nowMs);
      if (nowMs - readyMs >= trial.steadyMs) return 'ready';
    } else if (health !== null && trial.mayLackLeader && !health['leader'] && nowMs - startMs > 2 * steadyMs) {
      return 'leaderless';
    } else if (nowMs - startMs > waitMs || nowMs - answeredMs > Math.max(waitMs * silentShare, 2 * steadyMs)) {
      const seconds = Math.round((nowMs - startMs) / 1_000);
      throw await failure(`The node is not ready after ${seconds} s: ${reasonsOf(health, url)}.`);
    }
    report.tick();
  }
}

function reasonsOf(health: Health | null, url: string): string {
  return health === null ? `it does not answer at ${url}` : [health['reasons']].flat().join('; ');
}

/** Rejects with a UsageError if the backup or the site no longer works. A new domain is not tried, since its certificate takes time. */
export async function checkServices(
  { backup, site }: Working,
  { settings, sinceMs }: Pick<NodeTrial, 'settings' | 'sinceMs'>,
): Promise<void> {
  // It may be stopped, if the new unit of the node no longer wants it.
  const state = await stateOf(backupUnit);
  if (backup && (state.hasFailed || !state.isLoaded))
    throw new UsageError(`${await journalOf(backupUnit, sinceMs)}\nThe service ${backupUnit} no longer runs.`);
  if (site === null || site !== siteUrlOf(settings)) return;
  for (const untilMs = performance.now() + steadyMs; ; await pause(lookMs)) {
    const problem = await siteProblem(site);
    if (problem === null) return;
    if (performance.now() > untilMs)
      throw new UsageError(`Caddy no longer leads from ${site} to a node: ${problem}. Compare Caddyfile and node.env.`);
  }
}

/** Asks the Caddy of this server, whatever the name of the site resolves to. Any answer of a node or of Caddy's own rules will do. */
function siteProblem(site: string): Promise<string | null> {
  const { host, hostname, port } = new URL(site);
  const target = { host: '127.0.0.1', port: port || 443, servername: hostname, path: '/health/live' };
  // The request holds no secret, and the certificate may be one that Caddy has signed itself.
  const options = { headers: { host }, rejectUnauthorized: false, signal: AbortSignal.timeout(answerMsMax) };
  return new Promise((resolve) => {
    request({ ...target, ...options, agent: false }, (response) => {
      const { statusCode = 0 } = response.destroy();
      resolve(statusCode >= 500 ? `it answers with status ${statusCode}` : null);
    })
      .on('error', (error) => resolve(error.name === 'AbortError' ? 'it does not answer' : error.message.trim()))
      .end();
  });
}
