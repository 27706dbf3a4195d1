/** Checks whether a node can take files, for `doctor` and for the health of a running node. */
import { randomUUID } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { clusterIn } from '#consensus/driver/identity.ts';
import type { Config, PictureStoreLocation } from '#server/config/config.ts';
import { describePictureStore } from '#server/config/picture-settings.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { tryDecoder } from './decoder.ts';
import { DiskSpace } from './store/disk-space.ts';
import { tryFolder } from './store/folder-store.ts';
import type { ObjectStore } from './store/object-store.ts';
import { openObjectStore } from './store/open-object-store.ts';
import { describeOwner, ownerOf } from './store/store-owner.ts';
import { plainFileKinds, storedKinds } from './stored-files.ts';

export interface HealthCheck {
  readonly part: 'decoder' | 'store' | 'disk';
  /** What a failure means. Everybody may read it, so it names no path or host. */
  readonly message: string;
  readonly advice: string;
  /** Resolves to the cause of a failure, which is for operators only, or to null. Never rejects. */
  readonly run: () => Promise<string | null>;
}

/** The console makes these pictures small, so they need no store. */
const builtInProperties: ReadonlySet<string> = new Set(['User.picture', 'Status.pictures']);

/** The checks that an app needs: none if it has no files. */
export function healthChecks(
  config: Pick<Config, 'pictures' | 'schema'> & Partial<Pick<Config, 'dataFolder'>>,
  { entities }: Declarations,
): readonly HealthCheck[] {
  const { dataFolder, pictures, schema } = config;
  const stored = [...entities].flatMap(([type, { properties }]) =>
    [...properties.values()].flatMap(({ kind, name }) =>
      storedKinds.has(kind) ? { kind, name: `${type}.${name}` } : [],
    ),
  );
  if (stored.length === 0) return [];
  const ofDecoder = stored.every(({ kind }) => plainFileKinds.has(kind)) ? [] : [decoderCheck];
  const ofDisk = dataFolder === undefined ? [] : [diskCheck(new DiskSpace(config))];
  if (pictures !== undefined) return [...ofDecoder, storeCheck(pictures.store, dataFolder), ...ofDisk];
  const own = stored.map(({ name }) => name).filter((name) => !(schema.social && builtInProperties.has(name)));
  return [...ofDecoder, ...(own.length === 0 ? [] : [missingStore(own)]), ...ofDisk];
}

const decoderCheck: HealthCheck = {
  part: 'decoder',
  message: 'pictures cannot be decoded',
  advice: 'install the optional package sharp for this platform',
  run: () => tryDecoder().then(() => null, messageOf),
};

function diskCheck(space: DiskSpace): HealthCheck {
  return {
    part: 'disk',
    message: 'the disk has little space left, so uploads may be refused',
    advice: 'free some space, or enlarge the disk',
    run: () => space.shortage(),
  };
}

function missingStore(properties: readonly string[]): HealthCheck {
  return {
    part: 'store',
    message: 'large pictures are refused, since there is no store for them',
    advice: 'give all nodes the same INSTAFACE_PICTURE_STORE',
    run: async () => `the schema has pictures in ${properties.join(', ')}`,
  };
}

function storeCheck(location: PictureStoreLocation, dataFolder: string | undefined): HealthCheck {
  const store = openObjectStore(location, (cause) => {
    throw cause;
  });
  const probe = location.kind === 'folder' ? () => tryFolder(location.path) : bucketProbe(store);
  const tryStore = async (): Promise<void> => {
    await probe();
    const own = dataFolder === undefined ? null : clusterIn(dataFolder);
    const owner = own && (await ownerOf(store));
    if (owner !== null && owner !== own?.id) throw new Error(describeOwner(owner));
  };
  return {
    part: 'store',
    message: 'the store of large pictures cannot be written or read',
    advice: 'check INSTAFACE_PICTURE_STORE, its rights, its free space, and that no other cluster has it',
    run: () =>
      tryStore().then(
        () => null,
        (error: unknown) => `${describePictureStore(location)}: ${messageOf(error)}`,
      ),
  };
}

/** Returns a function that writes, reads and removes an object. The name stays, so failed removals leave only one. */
function bucketProbe(store: ObjectStore): () => Promise<void> {
  const name = `.probe-${randomUUID()}`;
  return async () => {
    await store.put(name, Buffer.from(name));
    try {
      const found = await store.get(name);
      if (found === null || (await text(found.body)) !== name) throw new Error('it does not return what was written');
      // A node looks for each copy of a picture before it makes one.
      const missing = await store.get(`${name}.missing`).catch((cause: unknown) => {
        throw new Error(`a missing object must give 404, which needs the right to list: ${messageOf(cause)}`);
      });
      missing?.body.destroy();
    } finally {
      await store.remove(name);
    }
  };
}

function messageOf(error: unknown): string {
  return (error instanceof Error && error.message) || String(error);
}
