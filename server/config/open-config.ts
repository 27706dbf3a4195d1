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
import { proposeMembers, readRegistrations, readShared, sharedKeys, type SharedKeys } from './shared-config.ts';
import { SharedCopy } from './shared-copy.ts';

export interface OpenConfigOptions extends ConfigInput {
  readonly log: Pick<Log, 'info' | 'warn'>;
  /** How long a start waits for Redis, and for the list of initial members in it. */
  readonly deadlineMs?: number;
  readonly renewMs?: number;
  /** The initial members according to the data folder. Absent or null: it belongs to no cluster yet. */
  readonly ownMembers?: readonly string[] | null;
  /** Default: the name resolution of the system. */
  readonly lookUp?: LookUp;
}

export interface OpenedConfig {
  readonly config: Config;
  /** Start it when the node listens, close it when the node ends; null without Redis. */
  readonly directory: MemberDirectory | null;
}

/** How long a start waits for Redis. A node that has its data needs nothing from it. */
const deadlinesMs = { withoutData: 10_000, withData: 2_000 };

/**
 * Reads the configuration from flags, environment and, if its URL is given, Redis. Rejects with ConfigError (BAD_CONFIG, ID_TAKEN,
 * ADDRESS_TAKEN; without data also REDIS_UNREACHABLE, REDIS_REFUSED, NO_FOUNDING_LIST).
 */
export async function openConfig(options: OpenConfigOptions): Promise<OpenedConfig> {
  const { flags, env, log, ownMembers = null, renewMs } = options;
  // Checks flags and variables before waiting for Redis.
  const local = readConfig({ flags, env });
  if (local.redisUrl === null) {
    await refuseSplitDatabase(options, local);
    return { config: local, directory: null };
  }
  // A node without Redis does not load its client.
  const { connectRedis, isRefusal } = await import('./redis-connection.ts');
  const { deadlineMs = ownMembers === null ? deadlinesMs.withoutData : deadlinesMs.withData } = options;
  const asConfigError = (error: unknown): ConfigError => {
    if (error instanceof ConfigError) return error;
    return isRefusal(error)
      ? new ConfigError('REDIS_REFUSED', [`Redis refuses a command of this node: ${error.message}`])
      : new ConfigError('REDIS_UNREACHABLE', [`Redis became unavailable during the start: ${String(error)}`]);
  };
  const failures: ConfigError[] = [];
  const onFailure = (error: unknown): void => void failures.push(asConfigError(error));
  const redis = await connectRedis({ url: local.redisUrl, log, deadlineMs, ...(ownMembers && { onFailure }) });
  try {
    const start = { ...options, deadlineMs, local, redis, keys: sharedKeys(local.clusterName) };
    const copy = new SharedCopy(local, log);
    const { config, settings } =
      ownMembers === null
        ? await withoutData(start)
        : await withData(start, { members: ownMembers, copy, failures, onFailure });
    await refuseSplitDatabase(options, config);
    await refuseRivals({ ...start, config }).catch((error: unknown) => {
      // Without Redis, no rival can be seen.
      if (ownMembers === null || error instanceof ConfigError) throw error;
    });
    copy.keepSettings(settings);
    return { config, directory: new MemberDirectory({ redis, config, copy, settings, log, renewMs }) };
  } catch (error) {
    redis.disconnect();
    throw asConfigError(error);
  }
}

interface Start extends OpenConfigOptions {
  readonly deadlineMs: number;
  /** The configuration without Redis. */
  readonly local: Config;
  readonly redis: Redis;
  readonly keys: SharedKeys;
}

interface SharedStart {
  readonly config: Config;
  /** The shared settings from which it was read. */
  readonly settings: SharedConfig['settings'];
}

async function withoutData(start: Start): Promise<SharedStart> {
  const { deadlineMs, env, flags, keys, local, log, redis } = start;
  if (namesMembers(start)) await proposeMembers(redis, keys, local.members);
  const shared = await untilMemberList(redis, keys, deadlineMs);
  const config = readConfig({ flags, env, shared });
  if (namesMembers(start) && config.members.join() !== local.members.join()) {
    log.warn(
      { given: local.members, redis: config.members },
      'Redis has another list of initial members, which takes precedence',
    );
  }
  return { config, settings: shared.settings };
}

interface OwnData {
  readonly members: readonly string[];
  readonly copy: SharedCopy;
  /** What has failed in Redis so far. `onFailure` adds to it. */
  readonly failures: readonly ConfigError[];
  readonly onFailure: (error: unknown) => void;
}

/** Takes from Redis what it can, and the rest from the data folder. */
async function withData(start: Start, { copy, failures, members, onFailure }: OwnData): Promise<SharedStart> {
  const { env, flags, keys, local, log, redis } = start;
  const hasCopy = copy.load();
  const [registered, found] = await Promise.all([
    readRegistrations(redis, keys).catch(onFailure),
    copy.settingsIn(redis).catch(onFailure),
    proposeMembers(redis, keys, members).catch(onFailure),
  ]);
  // If Redis works, the other nodes register there. Members that were added later have their addresses in the log.
  const remembered = [...copy.addresses].filter(
    ([id]) => failures.length > 0 && members.includes(id) && !local.peers.has(id),
  );
  const addresses = new Map([...remembered, ...(registered ?? [])]);
  const [failure] = failures;
  if (failure !== undefined) {
    const instead = hasCopy
      ? 'what it has last read there'
      : 'its own settings, since it has no copy of those in Redis';
    log.warn({ code: failure.code, reason: failure.message }, `Redis cannot be used: this node starts with ${instead}`);
  }
  const read = (settings: SharedConfig['settings']): SharedStart => ({
    config: readConfig({ flags, env, shared: { members, addresses, settings } }),
    settings,
  });
  try {
    return read(found ?? copy.settings);
  } catch (error) {
    if (!hasCopy || !(error instanceof ConfigError)) throw error;
    log.warn(
      { code: error.code, reason: error.message },
      'the settings in Redis are invalid: this node starts with the last valid ones',
    );
    return read(copy.settings);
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
