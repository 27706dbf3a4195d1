import type { PictureStoreLocation } from '#server/config/config.ts';
import { readSettings } from '#server/config/config-source.ts';
import { defaultPictureStore, describePictureStore, readPictureStore } from '#server/config/picture-settings.ts';
import type { MissingFile } from '#server/modules/files/backed-up-files.ts';
import type { ObjectStore } from '#server/modules/files/store/object-store.ts';
import { openObjectStore } from '#server/modules/files/store/open-object-store.ts';

export interface PictureStoreFlags {
  readonly data: string;
  readonly pictureStore?: string | undefined;
}

/** The given store, else INSTAFACE_PICTURE_STORE, else the default of a cluster with this database. */
export function pictureStoreFor({ data, pictureStore }: PictureStoreFlags, databaseUrl: string): ObjectStore {
  const named = readSettings({ flags: { pictureStore }, env: process.env }, readPictureStore);
  return pictureStoreAt(named ?? defaultPictureStore(databaseUrl, data));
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
