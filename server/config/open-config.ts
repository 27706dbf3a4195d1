import { setTimeout as pause } from 'node:timers/promises';
import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import type { Redis } from 'ioredis';
import type { Log } from '#server/observability/logger.ts';
import { ConfigError, type Config } from './config.ts';
import { ConfigSource, type ConfigInput, type SharedConfig } from './config-source.ts';
import { MemberDirectory } from './member-directory.ts';
import { readConfig } from './read-config.ts';
import { isLoopback, writeAddress } from './address.ts';
import { refuseRivals } from './rival-nodes.ts';
import { proposeMembers, readShared, sharedKeys, type SharedKeys } from './shared-config.ts';

export interface OpenConfigOptions extends ConfigInput {
  readonly log: Pick<Log, 'info' | 'warn'>;
  /** How long a start waits for Redis, and for the list of initial members in it. */
  readonly deadlineMs?: number;
  readonly renewMs?: number;
  /** Default: the name resolution of the system. */
  readonly lookUp?: LookUp;
}

export interface OpenedConfig {
  readonly config: Config;
  /** Start it when the node listens, close it when the node ends; null without Redis. */
  readonly directory: MemberDirectory | null;
}

/**
 * Reads the configuration from flags, environment and, if its URL is given, Redis. Rejects with ConfigError (BAD_CONFIG, REDIS_UNREACHABLE,
 * REDIS_REFUSED, NO_FOUNDING_LIST, ID_TAKEN, ADDRESS_TAKEN).
 */
export async function openConfig(options: OpenConfigOptions): Promise<OpenedConfig> {
  const { flags, env, log, renewMs, deadlineMs = 10_000 } = options;
  // Checks flags and variables before waiting for Redis.
  const local = readConfig({ flags, env });
  if (local.redisUrl === null) {
    await refuseSplitDatabase(options, local);
    return { config: local, directory: null };
  }
  // A node without Redis does not load its client.
  const { connectRedis } = await import('./redis-connection.ts');
  const redis = await connectRedis({ url: local.redisUrl, log, deadlineMs });
  try {
    const keys = sharedKeys(local.clusterName);
    if (namesMembers(options)) await proposeMembers(redis, keys, local.members);
    const shared = await untilMemberList(redis, keys, deadlineMs);
    const config = readConfig({ flags, env, shared });
    if (namesMembers(options) && config.members.join() !== local.members.join()) {
      log.warn(
        { given: local.members, redis: config.members },
        'Redis has another list of initial members, which takes precedence',
      );
    }
    await refuseSplitDatabase(options, config);
    await refuseRivals({ redis, keys, config, log });
    return { config, directory: new MemberDirectory({ redis, config, settings: shared.settings, log, renewMs }) };
  } catch (error) {
    redis.disconnect();
    if (error instanceof ConfigError) throw error;
    throw new ConfigError('REDIS_UNREACHABLE', [`Redis became unavailable during the start: ${String(error)}`]);
  }
}

async function refuseSplitDatabase(options: OpenConfigOptions, config: Config): Promise<void> {
  const split = await findSplitDatabase(options, config, options.lookUp);
  if (split === null) return;
  if (split.problem !== null) throw new ConfigError('BAD_CONFIG', [split.problem]);
  options.log.warn({ code: 'DATABASE_IS_A_FILE' }, split.warning);
}

/** Whether this node was given the initial members. If so, it may write them to Redis; otherwise it waits until another node has. */
function namesMembers(input: ConfigInput): boolean {
  const source = new ConfigSource(input);
  return source.text('members') !== null || source.text('peers') !== null;
}

async function untilMemberList(redis: Redis, keys: SharedKeys, deadlineMs: number): Promise<SharedConfig> {
  const startMs = performance.now();
  for (;;) {
    const shared = await readShared(redis, keys);
    if (shared.members !== null) return shared;
    if (performance.now() - startMs >= deadlineMs) {
      throw new ConfigError('NO_FOUNDING_LIST', [
        `${keys.members} in Redis holds no list of initial members, and neither --members (INSTAFACE_MEMBERS) nor --peers ` +
          '(INSTAFACE_PEERS) was given; allowed: n1,n2,n3 for --members on at least one node',
      ]);
    }
    await pause(Math.min(200, deadlineMs));
  }
}

/** Returns all addresses of a host. Rejects if the name cannot be resolved. */
type LookUp = (host: string) => Promise<readonly string[]>;

const lookUpMsMax = 10_000;

/**
 * Finds a node that would have another database than this one; null if all nodes have the same. A SQLite database is a file, by default
 * next to the data folder. Nodes on several machines would each have their own file: each leader would write to its own, and what is no
 * longer in the log would exist on one machine only.
 */
export async function findSplitDatabase(
  input: ConfigInput,
  config: Pick<Config, 'nodeId' | 'peers' | 'databaseUrl'>,
  lookUp: LookUp = lookUpHost,
) {
  const { databaseUrl, nodeId, peers } = config;
  if (!databaseUrl.startsWith('sqlite:')) return null;
  const others = [...peers].filter(([id]) => id !== nodeId);
  const areElsewhere = await Promise.all(others.map(([, { host }]) => isElsewhere(host, lookUp)));
  const [id, address] = others[areElsewhere.indexOf(true)] ?? [];
  if (id === undefined || address === undefined) return null;
  const where = `${id} (${writeAddress(address)}) is on another machine`;
  const isChosen = new ConfigSource(input).text('database') !== null;
  return {
    /** What is wrong with the file. Null if the operator named it, since it may be on a disk that all machines share. */
    problem: isChosen
      ? null
      : `--database (DATABASE_URL) is missing, and ${where}: each machine would write a database file of its own, and none would hold the ` +
        `whole graph; allowed: mysql://user:password@host:port/schema, the same for every node, or ${databaseUrl} where that file is on a disk ` +
        'that all nodes share',
    warning: `the database is the file ${databaseUrl}, and ${where}: all nodes have to reach this same file`,
  };
}

/** Whether a host is another machine. A name that cannot be resolved here is not the name of this machine either. */
async function isElsewhere(host: string, lookUp: LookUp): Promise<boolean> {
  if (isLoopback(host)) return false;
  const own = new Set(
    Object.values(networkInterfaces())
      .flat()
      .map((each) => each?.address),
  );
  const addresses = await lookUp(host).catch(() => []);
  return !addresses.some((address) => isLoopback(address) || own.has(address));
}

async function lookUpHost(host: string): Promise<readonly string[]> {
  const late = pause(lookUpMsMax, [], { ref: false });
  const found = await Promise.race([lookup(host, { all: true }), late]);
  return found.map(({ address }) => address);
}
