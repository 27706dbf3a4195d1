import { setTimeout as pause } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import type { Log } from '#server/observability/logger.ts';
import { writeAddress } from './address.ts';
import { ConfigError, type Config } from './config.ts';
import { readRegistrations, type SharedKeys } from './shared-config.ts';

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
 * Rejects with ConfigError OTHER_CLUSTER if the data folder belongs to one cluster, and most initial members are running and belong to another:
 * the operator mounted the wrong volume, or gave the wrong name. It takes a majority, so that a single wrong node that starts first does
 * not keep the others out.
 */
export async function refuseForeignData(options: RivalOptions, cluster: string | null): Promise<void> {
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
    // The answers may be read much later, so they only show that the registration existed at this time.
    const askedAtMs = performance.now();
    const nowMs = await redis.pttl(keys.address(id));
    if ((await readRegistrations(redis, keys)).get(id)?.peer !== peer) return false;
    if (nowMs > leftMs + renewalMsMin || askedAtMs > endMs + pollMs) return true;
    leftMs = nowMs;
  }
  // A registration without an expiry (-1) was written by hand. It does not show that a node is running.
  return false;
}
