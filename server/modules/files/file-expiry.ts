import { stat } from 'node:fs/promises';
import type { KeyWatch, LeaderTask, LeaderTools } from '#server/cluster/leader/background-work.ts';
import type { PictureStoreLocation } from '#server/config/config.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { pictureSizes } from './picture-sizes.ts';
import type { ObjectStore } from './store/object-store.ts';
import {
  leasesId,
  fileLease,
  fileTombstone,
  sizedName,
  lossNoteName,
  unusedFileMs,
  urgentTombstone,
} from './stored-files.ts';

/** How often the leader looks for leases that have ended. */
const lookMs = 3_600_000;
/** The pause after the database did not answer, and between two parts of a long list. */
const pauseMs = 10_000;
/** Files that are taken down one after the other are removed together. */
const urgentPauseMs = 1_000;
const filesMax = 100;
/** An object that the store refuses to remove must not keep the others. After this many, the store itself has failed. */
const failuresMax = 10;

/**
 * Removes files to which nothing has referred for a day: the leader ends their leases, and the same commit removes those that are still unused
 * (`file-operations.ts`). So none is lost to which another commit refers in the meantime.
 */
export function fileExpiry(leader: LeaderTools): LeaderTask {
  const run = async (): Promise<number> => {
    const before = leader.clock.nowMs() - unusedFileMs;
    const edges = await edgesBefore(leader, fileLease.type, before);
    const hashes = edges.map(({ properties }) => properties['hash']).filter((hash) => typeof hash === 'string');
    if (hashes.length > 0) await leader.commit('expire-pictures', { hashes, before });
    return hashes.length === filesMax ? pauseMs : lookMs;
  };
  return { name: 'unused pictures', firstMs: pauseMs, retryMs: pauseMs, run };
}

/** Removes the objects of removed files. They stay for a day, since a backup may be copying them, and for as long as the archive can bring them back. */
export function objectRemoval(leader: LeaderTools, store: Pick<ObjectStore, 'remove'>, archiveHours = 0): LeaderTask {
  const run = async (): Promise<number> => {
    const before = leader.clock.nowMs() - Math.max(unusedFileMs, archiveHours * 3_600_000);
    const edges = await edgesBefore(leader, fileTombstone.type, before);
    await removeAll(edges, store, (ids) => leader.commit('forget-pictures', { ids }));
    return edges.length === filesMax ? pauseMs : lookMs;
  };
  return { name: 'files of removed pictures', firstMs: lookMs / 12, retryMs: lookMs / 12, run };
}

/** Removes the objects of files that were taken down or discarded. The list is in the graph, so the next leader goes on with it. */
export function urgentRemoval(leader: LeaderTools & KeyWatch, store: Pick<ObjectStore, 'remove'>): LeaderTask {
  const { type } = urgentTombstone;
  const run = async (signal: AbortSignal): Promise<number> => {
    const done = new AbortController();
    const changed = leader.untilChanged(
      { kind: 'count', from: leasesId, type },
      AbortSignal.any([signal, done.signal]),
    );
    try {
      const edges = await edgesBefore(leader, type, null);
      await removeAll(edges, store, (ids) => leader.commit('forget-urgent-pictures', { ids }));
      if (edges.length === 0) await changed;
      return urgentPauseMs;
    } finally {
      done.abort();
    }
  };
  return { name: 'files that were taken down', firstMs: pauseMs, retryMs: pauseMs, run };
}

/** Names this cluster in a store that names none, before a copy can. A missing folder is left to the first upload. */
export function storeClaim(location: PictureStoreLocation, store: { claim(): Promise<void> }): LeaderTask {
  const run = async (): Promise<number> => {
    if (location.kind !== 'folder' || (await stat(location.path).catch(() => null))) await store.claim();
    return lookMs;
  };
  return { name: 'the cluster of the store', firstMs: 0, retryMs: lookMs / 60, run };
}

/** `forget` gets the tombstones whose objects are gone. */
async function removeAll(
  tombstones: Awaited<ReturnType<typeof edgesBefore>>,
  store: Pick<ObjectStore, 'remove'>,
  forget: (ids: readonly EntityId[]) => Promise<void>,
): Promise<void> {
  const ids: EntityId[] = [];
  const failures: unknown[] = [];
  for (const { properties, to } of tombstones) {
    await removeObjects(store, properties['name']).then(
      () => ids.push(to),
      (error: unknown) => failures.push(error),
    );
    if (failures.length === failuresMax) break;
  }
  if (ids.length > 0) await forget(ids);
  if (failures.length > 0) throw failures[0];
}

async function removeObjects(store: Pick<ObjectStore, 'remove'>, name: unknown): Promise<void> {
  if (typeof name !== 'string') return;
  const sizes = [...Object.keys(pictureSizes), 'full'];
  for (const each of [name, lossNoteName(name), ...sizes.map((size) => sizedName(name, size))])
    await store.remove(each);
}

async function edgesBefore(leader: LeaderTools, type: string, until: number | null) {
  const list = { from: leasesId, type, after: null, since: null, until };
  const page = await leader.query({ kind: 'page', ...list, length: filesMax });
  return page?.kind === 'page' ? page.edges : [];
}
