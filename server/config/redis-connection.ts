import { isIP } from 'node:net';
import { Redis } from 'ioredis';
import { growingPauseMs, retry } from '#consensus/collections/retry.ts';
import type { Log } from '#server/observability/logger.ts';
import { ConfigError } from './config.ts';
import { withoutPassword } from './service-url.ts';

export interface RedisOptions {
  readonly url: string;
  readonly log: Pick<Log, 'info' | 'warn'>;
  /** How long a start waits for a Redis that cannot be reached yet. */
  readonly deadlineMs: number;
}

const connectPauses = { firstMs: 200, maxMs: 1_000 };
const reconnectPauses = { firstMs: 100, maxMs: 5_000 };
const commandTimeoutMs = 2_000;
const refusal = /^(NOAUTH|WRONGPASS|NOPERM|ERR AUTH)/;

/**
 * Connects at the start of a node, and retries until `deadlineMs` is over. Rejects with ConfigError REDIS_UNREACHABLE, or at once with
 * REDIS_REFUSED if a retry cannot help. Once connected, it reconnects by itself after each loss, without a limit and with pauses up to 5 s.
 * Until then commands fail at once. Errors of the connection itself are never thrown.
 */
export async function connectRedis({ url, log, deadlineMs }: RedisOptions): Promise<Redis> {
  const startMs = performance.now();
  const state = { connected: false, lastError: 'no answer' };
  const redis = newClient(url, state);
  const where = `Redis at ${withoutPassword(url)} (--redis, REDIS_URL)`;
  let tries = 0;
  const connect = async (): Promise<void> => {
    tries += 1;
    try {
      await redis.connect();
      await redis.ping();
    } catch (error) {
      if (error instanceof Error && error.name === 'ReplyError') state.lastError = error.message;
      redis.disconnect();
      if (refusal.test(state.lastError))
        throw new ConfigError('REDIS_REFUSED', [`${where} refuses this node: ${state.lastError}`]);
      if (tries === 1) log.warn({ code: 'REDIS_UNREACHABLE', reason: state.lastError }, `waiting for ${where}`);
      const waited = `tried ${tries} times in ${Math.round((performance.now() - startMs) / 1_000)} s`;
      throw new ConfigError('REDIS_UNREACHABLE', [`${where} cannot be reached: ${state.lastError}; ${waited}`]);
    }
  };
  const isLast = (failure: unknown): boolean =>
    (failure instanceof ConfigError && failure.code === 'REDIS_REFUSED') || performance.now() - startMs >= deadlineMs;
  await retry(connect, { ...connectPauses, until: isLast });
  state.connected = true;
  reportLosses(redis, log);
  return redis;
}

function newClient(url: string, state: { connected: boolean; lastError: string }): Redis {
  const { protocol, hostname } = new URL(url);
  const isTls = protocol === 'rediss:';
  const redis = new Redis(url, {
    lazyConnect: true,
    enableOfflineQueue: false,
    maxRetriesPerRequest: 0,
    connectTimeout: commandTimeoutMs,
    commandTimeout: commandTimeoutMs,
    ...(isTls ? { tls: isIP(hostname) === 0 ? { servername: hostname } : {} } : {}),
    // This primary was demoted. The host name may already lead to the new one.
    reconnectOnError: ({ message }) => message.startsWith('READONLY'),
    // Until the first success, `connectRedis` retries by itself.
    retryStrategy: (times) => (state.connected ? growingPauseMs(times, reconnectPauses) : null),
  });
  redis.on('error', (error: Error) => {
    state.lastError = error.message;
  });
  return redis;
}

function reportLosses(redis: Redis, log: Pick<Log, 'info' | 'warn'>): void {
  let away = false;
  redis.on('close', () => {
    // Closing the connection on purpose is not a loss.
    if (away || redis.status === 'end') return;
    away = true;
    log.warn({ code: 'REDIS_LOST' }, 'Redis is unavailable: this node uses the addresses that it knows');
  });
  redis.on('ready', () => {
    if (away) log.info({}, 'Redis is back');
    away = false;
  });
}
