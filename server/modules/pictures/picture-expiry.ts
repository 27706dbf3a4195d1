import type { LeaderTask, LeaderTools } from '#server/cluster/leader/background-work.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { pictureSizes } from './picture-sizes.ts';
import type { ObjectStore } from './store/object-store.ts';
import { leasesId, pictureLease, pictureTombstone, sizedName, unusedPictureMs } from './stored-pictures.ts';

/** How often the leader looks for leases that have ended. */
const lookMs = 3_600_000;
/** The pause after the database did not answer, and between two parts of a long list. */
const pauseMs = 10_000;
const picturesMax = 100;
/** An object that the store refuses to remove must not keep the others. After so many, the store itself has failed. */
const failuresMax = 10;

/**
 * Removes pictures to which nothing has referred for a day: the leader ends their leases, and the same commit removes those that are still unused
 * (`picture-operations.ts`). So none is lost to which another commit refers in the meantime.
 */
export function pictureExpiry(leader: LeaderTools): LeaderTask {
  const run = async (): Promise<number> => {
    const before = leader.clock.nowMs() - unusedPictureMs;
    const edges = await edgesBefore(leader, pictureLease.type, before);
    const hashes = edges.map(({ properties }) => properties['hash']).filter((hash) => typeof hash === 'string');
    if (hashes.length > 0) await leader.commit('expire-pictures', { hashes, before });
    return hashes.length === picturesMax ? pauseMs : lookMs;
  };
  return { name: 'unused pictures', firstMs: pauseMs, retryMs: pauseMs, run };
}

/** Removes the objects of removed pictures. They stay for a day, since a backup may be copying them, and for as long as the archive can bring them back. */
export function objectRemoval(leader: LeaderTools, store: Pick<ObjectStore, 'remove'>, archiveHours = 0): LeaderTask {
  const run = async (): Promise<number> => {
    const before = leader.clock.nowMs() - Math.max(unusedPictureMs, archiveHours * 3_600_000);
    const edges = await edgesBefore(leader, pictureTombstone.type, before);
    const ids: EntityId[] = [];
    const failures: unknown[] = [];
    for (const { properties, to } of edges) {
      await removeObjects(store, properties['name']).then(
        () => ids.push(to),
        (error: unknown) => failures.push(error),
      );
      if (failures.length === failuresMax) break;
    }
    if (ids.length > 0) await leader.commit('forget-pictures', { ids });
    if (failures.length > 0) throw failures[0];
    return edges.length === picturesMax ? pauseMs : lookMs;
  };
  return { name: 'files of removed pictures', firstMs: lookMs / 12, retryMs: lookMs / 12, run };
}

async function removeObjects(store: Pick<ObjectStore, 'remove'>, name: unknown): Promise<void> {
  if (typeof name !== 'string') return;
  const sizes = [...Object.keys(pictureSizes), 'full'];
  for (const each of [name, ...sizes.map((size) => sizedName(name, size))]) await store.remove(each);
}

async function edgesBefore(leader: LeaderTools, type: string, until: number) {
  const list = { from: leasesId, type, after: null, since: null, until };
  const page = await leader.query({ kind: 'page', ...list, length: picturesMax });
  return page?.kind === 'page' ? page.edges : [];
}
