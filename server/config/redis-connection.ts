import { isIP } from 'node:net';
import { Redis } from 'ioredis';
import * as is from '#consensus/collections/checks.ts';
import { growingPauseMs, retry } from '#consensus/collections/retry.ts';
import type { Log } from '#server/observability/logger.ts';
import { ConfigError } from './config.ts';
import { withoutPassword } from './service-url.ts';

export interface RedisOptions {
  readonly url: string;
  readonly log: Pick<Log, 'info' | 'warn'>;
  /** How long a start waits for a Redis that cannot be reached yet. */
  readonly deadlineMs: number;
  /** Gets the error in place of a rejection. The client is then returned unconnected, and keeps trying. */
  readonly onFailure?: (error: ConfigError) => void;
}

const connectPauses = { firstMs: 200, maxMs: 1_000 };
const reconnectPauses = { firstMs: 100, maxMs: 5_000 };
const commandTimeoutMs = 2_000;
const refusal = /^(NOAUTH|WRONGPASS|NOPERM|ERR AUTH)/;

interface ConnectionState {
  /** Whether the client reconnects by itself. */
  reconnects: boolean;
  lastError: string;
  /** Why Redis has refused the database of the URL. */
  databaseRefusal: string | null;
}

/**
 * Connects at the start of a node, and retries until `deadlineMs` is over. Rejects with ConfigError REDIS_UNREACHABLE, or at once with
 * REDIS_REFUSED if a retry cannot help. Once connected, it reconnects by itself after each loss, without a limit and with pauses up to 5 s.
 * Until then commands fail at once. Errors of the connection itself are never thrown.
 */
export async function connectRedis({ url, log, deadlineMs, onFailure }: RedisOptions): Promise<Redis> {
  const startMs = performance.now();
  const state: ConnectionState = { reconnects: false, lastError: 'no answer', databaseRefusal: null };
  const redis = newClient(url, state);
  const where = `Redis at ${withoutPassword(url)} (--redis, REDIS_URL)`;
  let tries = 0;
  const connect = async (): Promise<void> => {
    tries += 1;
    try {
      await redis.connect();
      await redis.ping();
    } catch (error) {
      if (isRefusal(error)) state.lastError = error.message;
      redis.disconnect();
      const refused = refusal.test(state.lastError) ? state.lastError : state.databaseRefusal;
      if (refused !== null) throw new ConfigError('REDIS_REFUSED', [`${where} refuses this node: ${refused}`]);
      if (tries === 1) log.warn({ code: 'REDIS_UNREACHABLE', reason: state.lastError }, `waiting for ${where}`);
      const waited = `tried ${tries} times in ${Math.round((performance.now() - startMs) / 1_000)} s`;
      throw new ConfigError('REDIS_UNREACHABLE', [`${where} cannot be reached: ${state.lastError}; ${waited}`]);
    }
  };
  const isLast = (failure: unknown): boolean =>
    (failure instanceof ConfigError && failure.code === 'REDIS_REFUSED') || performance.now() - startMs >= deadlineMs;
  try {
    await retry(connect, { ...connectPauses, until: isLast });
  } catch (error) {
    if (onFailure === undefined || !(error instanceof ConfigError)) throw error;
    onFailure(error);
    return keptTrying(newClient(url, { ...state, reconnects: true }), log);
  }
  state.reconnects = true;
  reportLosses(redis, { log, isAway: false });
  return redis;
}

/** Whether an error is an answer of Redis, and not a failure of the connection. */
export function isRefusal(error: unknown): error is Error {
  return error instanceof Error && error.name === 'ReplyError';
}

function keptTrying(redis: Redis, log: RedisOptions['log']): Redis {
  reportLosses(redis, { log, isAway: true });
  // After a failure it reconnects by itself.
  redis.connect().catch(() => undefined);
  return redis;
}

function newClient(url: string, state: ConnectionState): Redis {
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
    retryStrategy: (times) => (state.reconnects ? growingPauseMs(times, reconnectPauses) : null),
  });
  redis.on('error', (error: Error) => {
    state.lastError = error.message;
    if (!isAnswerToSelect(error)) return;
    // ioredis would go on in database 0, also after a later reconnection.
    state.databaseRefusal = `database ${redis.options.db} cannot be used (${error.message})`;
    redis.disconnect(state.reconnects);
  });
  return redis;
}

const isAnswerToSelect = is.fields({ command: is.fields({ name: is.oneOf(['select']) }) });

function reportLosses(
  redis: Redis,
  { isAway, log }: { readonly isAway: boolean; readonly log: RedisOptions['log'] },
): void {
  let away = isAway;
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
