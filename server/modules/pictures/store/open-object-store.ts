import type { PictureStoreAddress } from '#server/config/config.ts';
import { GraphError } from '#server/graph/errors.ts';
import { FolderStore } from './folder-store.ts';
import type { ObjectStore } from './object-store.ts';

/**
 * Touches nothing before its first use. Its methods reject with PICTURES_UNAVAILABLE. Only `onFailure` gets the cause, since that may name paths and hosts.
 */
export function openObjectStore(
  address: PictureStoreAddress | undefined,
  onFailure: (cause: unknown) => void,
): ObjectStore {
  let opened: Promise<ObjectStore> | undefined;
  const use = async <Result>(act: (store: ObjectStore) => Promise<Result>): Promise<Result> => {
    try {
      return await act(await (opened ??= open(address)));
    } catch (cause) {
      onFailure(cause);
      throw new GraphError('PICTURES_UNAVAILABLE', 'the store of large pictures cannot be used now');
    }
  };
  return {
    put: (name, content) => use((store) => store.put(name, content)),
    get: (name) => use((store) => store.get(name)),
    remove: (name) => use((store) => store.remove(name)),
  };
}

async function open(address: PictureStoreAddress | undefined): Promise<ObjectStore> {
  if (address === undefined) throw new Error('INSTAFACE_PICTURE_STORE is not set');
  if (address.kind === 'folder') return new FolderStore(address.path);
  const { S3Store } = await import('./s3-store.ts');
  return new S3Store(address);
}
