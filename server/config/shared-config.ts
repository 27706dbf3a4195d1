import type { Redis } from 'ioredis';
import * as is from '#consensus/collections/checks.ts';
import { isNodeId } from './address.ts';
import type { SharedConfig } from './config-source.ts';

export interface Registration {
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
    /** JSON list of node ids: the initial members. Written by the first node that knows them, and again if Redis has lost them. */
    members: `${prefix}:members`,
    /** Hash: name of a timing or limit → value. Written by people, and restored by the nodes (`wholeMark`). */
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

/**
 * A field that the nodes add to the settings. Redis drops a hash without fields, so only this one tells a removed setting from one that Redis
 * has lost.
 */
export const wholeMark = 'kept-by-nodes';

/** The settings that people have written. */
export function withoutMark(settings: SharedConfig['settings']): SharedConfig['settings'] {
  return new Map([...settings].filter(([name]) => name !== wholeMark));
}

/** Reads everything that Redis holds about the cluster, in a few round trips. Rejects if Redis does not answer. */
export async function readShared(redis: Redis, keys: SharedKeys): Promise<SharedConfig> {
  const [members, settings, addresses] = await Promise.all([
    redis.get(keys.members),
    redis.hgetall(keys.settings),
    readRegistrations(redis, keys),
  ]);
  return { members: readMemberList(members), addresses, settings: withoutMark(new Map(Object.entries(settings))) };
}

export async function readRegistrations(redis: Redis, keys: SharedKeys): Promise<ReadonlyMap<string, Registration>> {
  const ids = (await redis.smembers(keys.nodes)).filter(isNodeId);
  // One command per key: a Redis with several shards refuses an `mget` of keys in different shards.
  const found = await Promise.all(
    ids.map(async (id) => [id, readRegistration(await registrationText(redis, keys, id))] as const),
  );
  return new Map(found.flatMap(([id, registration]) => (registration === null ? [] : [[id, registration]])));
}

/** Null if there is none. A key of another type counts as missing: its node replaces it when it registers. */
export function registrationText(redis: Redis, keys: SharedKeys, id: string): Promise<string | null> {
  return redis.get(keys.address(id)).catch((error: unknown) => {
    if (error instanceof Error && error.message.startsWith('WRONGTYPE')) return null;
    throw error;
  });
}

/** Proposes the list of initial members. The first proposal is kept for ever. */
export async function proposeMembers(redis: Redis, keys: SharedKeys, members: readonly string[]): Promise<void> {
  await redis.set(keys.members, JSON.stringify(members.toSorted()), 'NX');
}

function readMemberList(text: string | null): readonly string[] | null {
  const ids = is.parsed(is.listOf(is.string), () => text ?? '');
  return ids?.length && ids.every(isNodeId) ? ids : null;
}

function readRegistration(text: string | null): Registration | null {
  const { peer, publicUrl, cluster } = is.parsed(is.record, () => text ?? '') ?? {};
  if (typeof peer !== 'string' || typeof publicUrl !== 'string') return null;
  return { peer, publicUrl, cluster: typeof cluster === 'string' ? cluster : null };
}
