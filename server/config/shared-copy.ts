import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Redis } from 'ioredis';
import * as is from '#consensus/collections/checks.ts';
import type { Log } from '#server/observability/logger.ts';
import type { SharedConfig } from './config-source.ts';
import { ConfigError, type Config } from './config.ts';
import { readConfig } from './read-config.ts';
import { sharedKeys, wholeMark } from './shared-config.ts';

type Settings = SharedConfig['settings'];
type Addresses = SharedConfig['addresses'];

const isContent = is.fields({
  cluster: is.string,
  settings: is.listOf(is.fields({ name: is.string, value: is.string })),
  addresses: is.listOf(is.fields({ id: is.string, peer: is.string, publicUrl: is.string })),
});

/**
 * What a node has last read from Redis, in a file of its data folder. It starts with this copy if Redis cannot be used, and restores the
 * settings if Redis has lost them. Limits protect a node, so a loss must not bring their defaults back.
 */
export class SharedCopy {
  settings: Settings = new Map();
  addresses: Addresses = new Map();
  readonly #file: string;
  readonly #cluster: string;
  readonly #log: Pick<Log, 'warn'>;
  /** The content of the file; null: it is not known. */
  #saved: string | null = null;
  #hasFailed = false;

  constructor({ clusterName, dataFolder }: Pick<Config, 'clusterName' | 'dataFolder'>, log: Pick<Log, 'warn'>) {
    this.#file = join(dataFolder, 'redis-copy.json');
    this.#cluster = clusterName;
    this.#log = log;
  }

  /** Returns false if the folder has no copy for this cluster. */
  load(): boolean {
    const content = is.parsed(isContent, () => readFileSync(this.#file, 'utf8'));
    if (content?.cluster !== this.#cluster) return false;
    this.settings = new Map(content.settings.map(({ name, value }) => [name, value]));
    this.addresses = new Map(content.addresses.map(({ id, ...address }) => [id, address]));
    this.#saved = JSON.stringify(content);
    return true;
  }

  /**
   * The settings in Redis. If they lack the mark, Redis may have lost some, so those of the copy are added and written back. Rejects if
   * they cannot be read.
   */
  async settingsIn(redis: Redis): Promise<Settings> {
    const { settings: key } = sharedKeys(this.#cluster);
    const found = new Map(Object.entries(await redis.hgetall(key)));
    const all = new Map([...this.settings, ...found]);
    // Without any setting, this node cannot vouch for anything: another one may still have a copy.
    if (found.has(wholeMark) || all.size === 0) return found;
    all.set(wholeMark, '1');
    const transaction = redis.multi();
    for (const [name, value] of all) if (!found.has(name)) transaction.hsetnx(key, name, value);
    // If Redis refuses, the registration reports that, and the next look tries again.
    await transaction.exec().catch(() => undefined);
    return all;
  }

  /** Replaces the settings, unless they would keep a node from starting. */
  keepSettings(settings: Settings): void {
    try {
      if (!isDeepStrictEqual(settings, this.settings)) checkSettings(settings);
      this.settings = settings;
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
    }
  }

  /** Adds to the addresses. Those that have expired in Redis stay. */
  keepAddresses(addresses: Addresses): void {
    this.addresses = new Map([...this.addresses, ...addresses]);
  }

  /** Writes the file if something has changed. Never throws. */
  save(): void {
    const text = JSON.stringify({
      cluster: this.#cluster,
      settings: [...this.settings].map(([name, value]) => ({ name, value })),
      addresses: [...this.addresses].map(([id, { peer, publicUrl }]) => ({ id, peer, publicUrl })),
    });
    if (text === this.#saved) return;
    try {
      writeFileSync(`${this.#file}.new`, text, { mode: 0o600, flush: true });
      renameSync(`${this.#file}.new`, this.#file);
      this.#saved = text;
    } catch (error) {
      if (!this.#hasFailed) this.#log.warn({ error: String(error) }, 'the copy of what Redis holds cannot be written');
      this.#hasFailed = true;
    }
  }
}

/** Checks shared settings as a node does at its start. Throws ConfigError BAD_CONFIG for an invalid value or combination. */
export function checkSettings(settings: Settings): void {
  readConfig({
    flags: { id: 'n1', accounts: '0' },
    env: {},
    shared: { members: null, addresses: new Map(), settings },
  });
}
