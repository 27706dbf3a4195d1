import { clusterIn } from '#consensus/driver/identity.ts';
import type { PictureStoreLocation } from '#server/config/config.ts';
import { readSettings } from '#server/config/config-source.ts';
import { defaultPictureStore, describePictureStore, readPictureStore } from '#server/config/picture-settings.ts';
import type { MissingFile } from '#server/modules/files/backed-up-files.ts';
import type { ObjectStore } from '#server/modules/files/store/object-store.ts';
import { openObjectStore } from '#server/modules/files/store/open-object-store.ts';
import { describeOwner, ownerObject, ownerOf } from '#server/modules/files/store/store-owner.ts';
import { nodeFoldersIn } from '#server/node/recover.ts';

export interface PictureStoreFlags {
  readonly data: string;
  readonly pictureStore?: string | undefined;
  /** The cluster of the store is gone, and the recovered one gets its store. */
  readonly takeStore?: boolean;
}

/** The given store, else INSTAFACE_PICTURE_STORE. */
export function namedStore({ pictureStore }: PictureStoreFlags): PictureStoreLocation | null {
  return readSettings({ flags: { pictureStore }, env: process.env }, readPictureStore);
}

/** The named store, else the default of a cluster with this database. */
export function pictureStoreFor(flags: PictureStoreFlags, databaseUrl: string): ObjectStore {
  return pictureStoreAt(namedStore(flags) ?? defaultPictureStore(databaseUrl, flags.data));
}

/**
 * Returns the test whether a command may take the store from its owner. It may if it replaces the nodes of that cluster, or
 * if the store goes with the database. Any other store may be that of the original of a copy. Call it before the nodes are replaced.
 */
export function mayTakeStore(flags: PictureStoreFlags): (owner: string) => boolean {
  const replaced = clustersIn(flags.data);
  return (owner) => flags.takeStore === true || replaced.includes(owner) || !namedStore(flags);
}

/** For `--fresh`: leaves the store of the cluster in this folder to the next one. */
export async function releaseStore(location: PictureStoreLocation, data: string): Promise<void> {
  const store = pictureStoreAt(location);
  const owner = await ownerOf(store).catch(() => null);
  if (owner !== null && clustersIn(data).includes(owner)) await store.remove(ownerObject);
}

function clustersIn(data: string): readonly string[] {
  return nodeFoldersIn(data).flatMap((folder) => clusterIn(folder)?.id ?? []);
}

export function reportOwner(owner: string): void {
  process.stderr.write(`Attention: ${describeOwner(owner)}. With --take-store, \`recover\` takes it over at once.\n`);
}

export function pictureStoreAt(location: PictureStoreLocation): ObjectStore {
  return openObjectStore(location, (cause) => {
    process.stderr.write(`${describePictureStore(location)} cannot be used: ${String(cause)}\n`);
  });
}

/** The graph is worth having without them. So the command goes on, and fails at its end, unless all losses are known. */
export function reportUncopiedFiles(missing: readonly MissingFile[]): void {
  if (missing.length === 0) return;
  for (const { address, isKnownLoss } of missing)
    process.stderr.write(`Left out: ${address}${isKnownLoss ? ' (missing since a restore)' : ''}\n`);
  process.stderr.write(
    `Attention: files or large pictures are missing (${missing.length}). Name their store with --picture-store. ` +
      'If one is lost for good, takeDownFile ends this report.\n',
  );
  if (missing.some(({ isKnownLoss }) => !isKnownLoss)) process.exitCode = 1;
}
