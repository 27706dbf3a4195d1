import type { Redis } from 'ioredis';
import type { Log } from '#server/observability/logger.ts';
import { readAddress, readOrigin, writeAddress } from './address.ts';
import { ConfigError, type Config, type PeerAddress } from './config.ts';
import { refuseForeignData } from './rival-nodes.ts';
import { proposeMembers, readRegistrations, registrationText, sharedKeys, withoutMark } from './shared-config.ts';
import type { Registration, SharedKeys } from './shared-config.ts';
import type { SharedCopy } from './shared-copy.ts';

export interface MemberAddress {
  readonly id: string;
  readonly peer: PeerAddress;
  readonly publicUrl: string;
}

interface DirectoryOptions {
  readonly redis: Redis;
  readonly config: Config;
  readonly copy: SharedCopy;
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
    this.#settings = writeSettings(options.settings);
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
    const subscribe = (): Promise<unknown> => subscriber.subscribe(this.#keys.changes).catch(() => undefined);
    subscriber.on('ready', () => void subscribe());
    // After a failure it reconnects by itself, and every renewal checks the others anyway.
    const connecting = subscriber.connect().then(subscribe, () => undefined);
    if (this.#of.redis.status === 'ready') await connecting;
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
      const before = await registrationText(this.#of.redis, this.#keys, nodeId);
      await this.#of.redis.set(address, text, 'PX', this.#renewMs * renewalsMissedMax);
      if (before !== text) await this.#of.redis.publish(this.#keys.changes, nodeId);
      // Redis may have lost them, and a node without data needs them.
      if (registration.cluster !== null) await proposeMembers(this.#of.redis, this.#keys, this.#of.config.members);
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
    const { copy, redis } = this.#of;
    try {
      do {
        this.#lookAgain = false;
        // If Redis is unreachable or refuses one of them, what is known of that one stays.
        const [registrations, settings] = await Promise.all([
          readRegistrations(redis, this.#keys).catch(() => new Map<string, Registration>()),
          copy.settingsIn(redis).catch(() => null),
        ]);
        if (this.#closed) return;
        copy.keepAddresses(registrations);
        if (settings !== null) copy.keepSettings(settings);
        if (settings !== null || registrations.size > 0) copy.save();
        if (settings !== null) this.#compareSettings(writeSettings(settings));
        for (const [id, registration] of registrations) this.#compare(id, registration);
      } while (this.#lookAgain);
    } catch (error) {
      this.#of.log.warn({ error: String(error) }, 'a registration in Redis cannot be used');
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

function writeSettings(settings: ReadonlyMap<string, string>): string {
  return JSON.stringify(Object.fromEntries(settings), [...withoutMark(settings).keys()].toSorted());
}
