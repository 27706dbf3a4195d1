import { setTimeout as pause } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import type { Log } from '#server/observability/logger.ts';
import { readAddress, readOrigin, writeAddress, isNodeId } from './address.ts';
import { ConfigError, type Config, type PeerAddress } from './config.ts';
import type { SharedConfig } from './config-source.ts';

export interface MemberAddress {
  readonly id: string;
  readonly peer: PeerAddress;
  readonly publicUrl: string;
}

interface DirectoryOptions {
  readonly redis: Redis;
  readonly config: Config;
  /** The timings and limits in Redis from which `config` was read. */
  readonly settings: ReadonlyMap<string, string>;
  readonly log: Pick<Log, 'info' | 'warn'>;
  /** The interval at which this node renews its registration and reads those of the others. */
  readonly renewMs?: number | undefined;
}

/** A registration expires after this many missed renewals. */
const renewalsMissedMax = 3;

/**
 * The addresses of the cluster's nodes, as the nodes register them in Redis. Reports changes. An expired address is kept, since a node that
 * was away usually comes back at the same address. While Redis is unreachable, nothing changes.
 */
export class MemberDirectory {
  readonly #of: DirectoryOptions;
  readonly #keys: SharedKeys;
  readonly #renewMs: number;
  readonly #known = new Map<string, string>();
  #subscriber: Redis | null = null;
  #timer: NodeJS.Timeout | null = null;
  #onAddress: (address: MemberAddress) => void = () => {};
  #cluster: () => string | null = () => null;
  #looking = false;
  #lookAgain = false;
  #settings: string;
  /** The last error with which Redis refused a registration. */
  #refusal: string | null = null;
  #closed = false;

  constructor(options: DirectoryOptions) {
    this.#of = options;
    this.#keys = sharedKeys(options.config.clusterName);
    this.#renewMs = options.renewMs ?? 10_000;
    this.#settings = writeSettings(Object.fromEntries(options.settings));
    for (const [id, peer] of options.config.peers) {
      const publicUrl = options.config.publicUrls.get(id) ?? '';
      this.#known.set(id, JSON.stringify({ peer: writeAddress(peer), publicUrl }));
    }
  }

  /**
   * Registers this node, keeps the registration alive, and calls `onAddress` for each other node that is new or has moved. Call it when
   * this node listens, so that a failed start does not give the others a wrong address. `cluster` returns the identity of the cluster to
   * which this node's data belongs; null until it belongs to one. Rejects only with ConfigError OTHER_CLUSTER.
   */
  async start(cluster: () => string | null, onAddress: (address: MemberAddress) => void): Promise<void> {
    this.#onAddress = onAddress;
    this.#cluster = cluster;
    await refuseForeignData({ ...this.#of, keys: this.#keys }, cluster()).catch((error: unknown) => {
      // Any other error means that Redis is unreachable, which its connection reports. The handshakes of the other nodes refuse a node with
      // foreign data anyway.
      if (error instanceof ConfigError) throw error;
    });
    this.#timer = setInterval(() => void this.#renewAndLook(), this.#renewMs);
    this.#timer.unref();
    // While the connection was lost, the registration may have expired, and others may have moved.
    this.#of.redis.on('ready', () => void this.#renewAndLook());
    await this.#subscribe();
    await this.#renewAndLook();
  }

  close(): void {
    this.#closed = true;
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#subscriber?.disconnect();
    this.#of.redis.disconnect();
  }

  /** Subscribes to the announcements of registrations, so that a change is seen before the next regular check. */
  async #subscribe(): Promise<void> {
    const subscriber = this.#of.redis.duplicate();
    this.#subscriber = subscriber;
    // The main connection reports that Redis is unreachable. The regular checks continue without announcements.
    subscriber.on('error', () => {});
    subscriber.on('message', () => void this.#look());
    try {
      await subscriber.connect();
      await subscriber.subscribe(this.#keys.changes);
    } catch {
      // Every renewal checks the others anyway.
    }
  }

  async #renewAndLook(): Promise<void> {
    await this.#register();
    await this.#look();
  }

  async #register(): Promise<void> {
    if (this.#closed) return;
    const { nodeId, peerAddress, publicUrl } = this.#of.config;
    const registration: Registration = { peer: writeAddress(peerAddress), publicUrl, cluster: this.#cluster() };
    const text = JSON.stringify(registration);
    try {
      await this.#of.redis.sadd(this.#keys.nodes, nodeId);
      const address = this.#keys.address(nodeId);
      // Two commands, since `set … get` needs Redis 6.2. Only this node writes this key.
      const before = await this.#of.redis.get(address);
      await this.#of.redis.set(address, text, 'PX', this.#renewMs * renewalsMissedMax);
      if (before !== text) await this.#of.redis.publish(this.#keys.changes, nodeId);
      this.#refusal = null;
    } catch (error) {
      this.#reportRefusal(error);
    }
  }

  /** Reports each refusal once. An unreachable Redis is reported by its connection. In both cases the next renewal tries again. */
  #reportRefusal(error: unknown): void {
    if (!(error instanceof Error) || error.name !== 'ReplyError' || error.message === this.#refusal) return;
    this.#refusal = error.message;
    const reason = error.message;
    this.#of.log.warn(
      { code: 'REDIS_REFUSED', reason },
      'Redis refused to register this node: other nodes may not find it',
    );
  }

  /** Reads registrations and settings and reports changes. One check runs at a time; an announcement during a check causes another one. */
  async #look(): Promise<void> {
    if (this.#looking) {
      this.#lookAgain = true;
      return;
    }
    this.#looking = true;
    try {
      do {
        this.#lookAgain = false;
        const [registrations, settings] = await Promise.all([
          readRegistrations(this.#of.redis, this.#keys),
          this.#of.redis.hgetall(this.#keys.settings),
        ]);
        for (const [id, registration] of registrations) this.#compare(id, registration);
        this.#compareSettings(writeSettings(settings));
      } while (this.#lookAgain && !this.#closed);
    } catch {
      // Redis is unreachable: the known addresses stay.
    } finally {
      this.#looking = false;
    }
  }

  #compare(id: string, registration: Registration): void {
    if (id === this.#of.config.nodeId || this.#closed) return;
    const text = JSON.stringify({ peer: registration.peer, publicUrl: registration.publicUrl });
    if (this.#known.get(id) === text) return;
    this.#known.set(id, text);
    const peer = readAddress(registration.peer);
    const publicUrl = readOrigin(registration.publicUrl);
    if (peer === null || publicUrl === null) {
      this.#of.log.warn({ peer: id, registration }, 'a registration in Redis is not a valid address and is ignored');
      return;
    }
    this.#of.log.info({ peer: id, registration }, 'a node has registered a new address');
    this.#onAddress({ id, peer, publicUrl });
  }

  #compareSettings(text: string): void {
    if (this.#settings === text) return;
    this.#settings = text;
    this.#of.log.warn(
      { settings: text },
      'timings or limits in Redis have changed; they take effect at the next start of a node',
    );
  }
}

function writeSettings(settings: Readonly<Record<string, string>>): string {
  return JSON.stringify(settings, Object.keys(settings).toSorted());
}

const pollMs = 200;
/** A renewal raises the remaining lifetime of a registration by more than this. Clocks and round trips change it by less. */
const renewalMsMin = 20;

interface RivalOptions {
  readonly redis: Redis;
  readonly keys: SharedKeys;
  readonly config: Config;
  readonly log: Pick<Log, 'info' | 'warn'>;
}

/**
 * Rejects with ConfigError ID_TAKEN or ADDRESS_TAKEN while another running node uses this node's id or its address: two nodes under one
 * name would receive each other's messages. A registration that is not renewed belongs to a node that is gone. The start waits until it has
 * expired.
 */
export async function refuseRivals({ redis, keys, config, log }: RivalOptions): Promise<void> {
  const { nodeId } = config;
  const own = writeAddress(config.peerAddress);
  for (const [id, { peer }] of await readRegistrations(redis, keys)) {
    const isRival = id === nodeId ? peer !== own : peer === own;
    if (!isRival || !(await isRenewed({ redis, keys, log }, id, peer))) continue;
    if (id === nodeId) {
      throw new ConfigError('ID_TAKEN', [
        `--id (INSTAFACE_NODE_ID) is ${id}, and a node of that name lives at ${peer}, where this one is at ${own}; allowed: a name of its own, ` +
          'or the end of that node first',
      ]);
    }
    throw new ConfigError('ADDRESS_TAKEN', [
      `--peer-address (INSTAFACE_PEER_ADDRESS) is ${own}, and ${id} lives there; allowed: an address of its own, or the end of that node first`,
    ]);
  }
}

/**
 * Rejects with ConfigError OTHER_CLUSTER if the data folder belongs to one cluster, and most founders are running and belong to another:
 * the operator mounted the wrong volume, or gave the wrong name. It takes a majority, so that a single wrong node that starts first does
 * not keep the others out.
 */
async function refuseForeignData(options: RivalOptions, cluster: string | null): Promise<void> {
  if (cluster === null) return;
  const { redis, keys, config } = options;
  const foreign = [...(await readRegistrations(redis, keys))].filter(
    ([id, of]) => id !== config.nodeId && config.members.includes(id) && (of.cluster ?? cluster) !== cluster,
  );
  const isMost = (count: number): boolean => count > config.members.length / 2;
  if (!isMost(foreign.length)) return;
  const lives = await Promise.all(foreign.map(([id, { peer }]) => isRenewed(options, id, peer)));
  // Nodes of a recovered cluster that start together see each other's old registrations, and write new ones in the meantime.
  const now = await readRegistrations(redis, keys);
  const living = foreign.filter(([id, before], at) => lives[at] && now.get(id)?.cluster === before.cluster);
  if (!isMost(living.length)) return;
  const names = living.map(([id]) => id);
  throw new ConfigError('OTHER_CLUSTER', [
    `--data (INSTAFACE_DATA) is ${config.dataFolder}, which belongs to cluster ${cluster}; ${names.toSorted().join(', ')}, which live under ` +
      `--cluster (INSTAFACE_CLUSTER) ${config.clusterName}, are of cluster ${living[0]?.[1].cluster}; allowed: the folder of this node in that cluster, or an empty one`,
  ]);
}

/** Waits until the registration is renewed (true), or has expired or changed its address (false). */
async function isRenewed(
  { redis, keys, log }: Pick<RivalOptions, 'redis' | 'keys' | 'log'>,
  id: string,
  peer: string,
): Promise<boolean> {
  let leftMs = await redis.pttl(keys.address(id));
  if (leftMs > 0) log.info({ peer: id, address: peer, leftMs }, 'waiting to see whether a registration is renewed');
  // A registration that outlives the lifetime seen first has been renewed.
  const endMs = performance.now() + leftMs;
  while (leftMs > 0) {
    await pause(Math.min(pollMs, leftMs));
    const nowMs = await redis.pttl(keys.address(id));
    if ((await readRegistrations(redis, keys)).get(id)?.peer !== peer) return false;
    if (nowMs > leftMs + renewalMsMin || performance.now() > endMs + pollMs) return true;
    leftMs = nowMs;
  }
  // A registration without an expiry (-1) was written by hand. It does not show that a node is running.
  return false;
}

interface Registration {
  /** host:port */
  readonly peer: string;
  readonly publicUrl: string;
  /** The identity of the cluster to which its data folder belongs; null: none yet. */
  readonly cluster: string | null;
}

/** All of the cluster's keys begin with its name, so one Redis serves many clusters. */
export function sharedKeys(clusterName: string) {
  const prefix = `instaface:${clusterName}`;
  return {
    /** JSON list of node ids: the initial members. Written once, by the first node that knows them. */
    members: `${prefix}:members`,
    /** Hash: name of a timing or limit → value. Written by people. */
    settings: `${prefix}:settings`,
    /** Set of the ids of all nodes that ever registered. */
    nodes: `${prefix}:nodes`,
    /** Channel: an id, when that node registered or its address changed. */
    changes: `${prefix}:changes`,
    /** JSON of a Registration; expires when its node no longer renews it. */
    address: (id: string): string => `${prefix}:address:${id}`,
  };
}

export type SharedKeys = ReturnType<typeof sharedKeys>;

/** Reads everything that Redis holds about the cluster, in a few round trips. Rejects if Redis does not answer. */
export async function readShared(redis: Redis, keys: SharedKeys): Promise<SharedConfig> {
  const [members, settings, addresses] = await Promise.all([
    redis.get(keys.members),
    redis.hgetall(keys.settings),
    readRegistrations(redis, keys),
  ]);
  return { members: readMemberList(members), addresses, settings: new Map(Object.entries(settings)) };
}

async function readRegistrations(redis: Redis, keys: SharedKeys): Promise<ReadonlyMap<string, Registration>> {
  const ids = (await redis.smembers(keys.nodes)).filter(isNodeId);
  // One command per key: a Redis with several shards refuses an `mget` of keys in different shards.
  const found = await Promise.all(
    ids.map(async (id) => [id, readRegistration(await redis.get(keys.address(id)))] as const),
  );
  return new Map(found.flatMap(([id, registration]) => (registration === null ? [] : [[id, registration]])));
}

/** Proposes the founding list. The first proposal is kept for ever. */
export async function proposeMembers(redis: Redis, keys: SharedKeys, members: readonly string[]): Promise<void> {
  await redis.set(keys.members, JSON.stringify(members.toSorted()), 'NX');
}

function readMemberList(text: string | null): readonly string[] | null {
  const value = readJson(text);
  if (!Array.isArray(value) || value.length === 0) return null;
  const ids = value.filter((id) => typeof id === 'string' && isNodeId(id)) as string[];
  return ids.length === value.length ? ids : null;
}

function readRegistration(text: string | null): Registration | null {
  const value = readJson(text);
  if (typeof value !== 'object' || value === null) return null;
  const { peer, publicUrl, cluster } = value as Readonly<Record<keyof Registration, unknown>>;
  if (typeof peer !== 'string' || typeof publicUrl !== 'string') return null;
  return { peer, publicUrl, cluster: typeof cluster === 'string' ? cluster : null };
}

function readJson(text: string | null): unknown {
  if (text === null) return null;
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
