import { readSettings } from '#server/config/config-source.ts';
import { numberSettings } from '#server/config/number-settings.ts';
import { readRedisUrl } from '#server/config/service-url.ts';
import { ConfigError } from '#server/config/config.ts';
import { readShared, sharedKeys } from '#server/config/shared-config.ts';
import type { Log } from '#server/observability/logger.ts';
import type { SharedConfig } from '../config/config-source.ts';
import { checkSettings } from '../config/shared-copy.ts';
import { connectRedis, isRefusal } from '../config/redis-connection.ts';
import { UsageError } from '#server/config/usage-error.ts';

export interface ConfigCommand {
  readonly redis: string | undefined;
  readonly cluster: string | undefined;
  readonly json: boolean;
}

/** Makes the changes, and returns what to print about the shared settings in Redis. Rejects with ConfigError or UsageError. */
export async function configCommand(changes: readonly string[], options: ConfigCommand): Promise<string> {
  const redisUrl = readSettings({ flags: { redis: options.redis }, env: process.env }, readRedisUrl);
  if (redisUrl === null)
    throw new UsageError('The nodes share settings in Redis: give its URL with --redis or REDIS_URL.');
  const clusterName = options.cluster ?? (process.env['INSTAFACE_CLUSTER']?.trim() || 'instaface');
  const toStderr = (_fields: object, message: string): void => void process.stderr.write(`${message}\n`);
  const log = { info: toStderr, warn: toStderr };
  const shared = await shareSettings({ redisUrl, clusterName, log, changes });
  return options.json ? JSON.stringify(shared) : describeShared(clusterName, shared);
}

function describeShared(cluster: string, { members, addresses, settings }: SharedSettings): string {
  const nodes = Object.entries(addresses).map(([id, { peer, publicUrl }]) => `  ${id}  ${peer}  ${publicUrl}`);
  const rows = Object.entries(numberSettings).map(([name, { fallback, about }]) => {
    const value = settings[name];
    return `  ${name.padEnd(30)} ${(value ?? String(fallback)).padEnd(12)} ${value === undefined ? 'default' : 'Redis  '}  ${about}`;
  });
  return [
    `cluster ${cluster}, founded by ${members?.join(', ') ?? 'nobody yet'}`,
    nodes.length === 0 ? 'no node is registered' : 'registered:',
    ...nodes,
    'settings, which take effect at the next start of a node:',
    ...rows,
  ].join('\n');
}

/** What Redis holds about a cluster, for display. Values are as they were written; null: nothing was written. */
export interface SharedSettings {
  readonly members: readonly string[] | null;
  readonly addresses: Readonly<Record<string, { readonly peer: string; readonly publicUrl: string }>>;
  readonly settings: Readonly<Record<string, string>>;
}

export interface SharedSettingsOptions {
  readonly redisUrl: string;
  readonly clusterName: string;
  readonly log: Pick<Log, 'info' | 'warn'>;
  /** `name=value`; `name=` removes the value. All changes are checked before any is written. */
  readonly changes: readonly string[];
}

/**
 * Writes all changes in one transaction, then reads the result. Rejects with ConfigError (BAD_CONFIG, REDIS_UNREACHABLE, REDIS_REFUSED).
 */
export async function shareSettings(options: SharedSettingsOptions): Promise<SharedSettings> {
  const { redisUrl, clusterName, log, changes } = options;
  const pairs = readChanges(changes);
  const redis = await connectRedis({ url: redisUrl, log, deadlineMs: 2_000 });
  try {
    const keys = sharedKeys(clusterName);
    if (pairs.length > 0) {
      checkAsNode(await readShared(redis, keys), pairs);
      const transaction = redis.multi();
      for (const [name, value] of pairs) {
        if (value === '') transaction.hdel(keys.settings, name);
        else transaction.hset(keys.settings, name, value);
      }
      // Running nodes read the change at once, and log that it takes effect at their next start.
      const results = await transaction.publish(keys.changes, 'settings').exec();
      // A command that fails in a transaction does not fail the whole.
      for (const [error] of results ?? []) if (error !== null) throw error;
    }
    const { members, addresses, settings } = await readShared(redis, keys);
    return { members, addresses: Object.fromEntries(addresses), settings: Object.fromEntries(settings) };
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    // An aborted transaction has its cause in the answer to one of its commands.
    const cause = error instanceof Error && 'previousErrors' in error ? error.previousErrors : error;
    const code = isRefusal(error) ? 'REDIS_REFUSED' : 'REDIS_UNREACHABLE';
    throw new ConfigError(code, [`a command to Redis has failed: ${String(cause)}`]);
  } finally {
    redis.disconnect();
  }
}

/** Checks the settings as a node does at its next start. An invalid value, or combination, would keep every node from starting. */
function checkAsNode(shared: SharedConfig, pairs: ReturnType<typeof readChanges>): void {
  const settings = new Map([...shared.settings, ...pairs]);
  for (const [name] of pairs) if (settings.get(name) === '') settings.delete(name);
  checkSettings(settings);
}

function readChanges(changes: readonly string[]): readonly (readonly [name: string, value: string])[] {
  const names = Object.keys(numberSettings);
  const problems = changes
    .filter((change) => !names.some((name) => change.startsWith(`${name}=`)))
    .map((change) => `${change} is not a setting; allowed: name=value, the name one of ${names.join(', ')}`);
  if (problems.length > 0) throw new ConfigError('BAD_CONFIG', problems);
  return changes.map((change) => change.split('=')).map(([name = '', ...rest]) => [name, rest.join('=').trim()]);
}
