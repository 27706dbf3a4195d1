/** A store names the cluster that may change it. A restored copy has the same files, and would otherwise remove those of the original. */
import { text } from 'node:stream/consumers';
import { GraphError } from '#server/graph/errors.ts';
import type { ObjectStore } from './object-store.ts';

export const ownerObject = '.cluster';

/** Null: the store is new, or for stored data of 0.9.0, which names no cluster. */
export async function ownerOf(store: ObjectStore): Promise<string | null> {
  const found = await store.get(ownerObject);
  return found && (await text(found.body)).trim();
}

export async function setOwner(store: ObjectStore, cluster: string): Promise<string> {
  await store.put(ownerObject, Buffer.from(`${cluster}\n`));
  return cluster;
}

export function describeOwner(owner: string): string {
  return (
    `the store belongs to cluster ${owner}, so this one only reads it. Give a copy its own INSTAFACE_PICTURE_STORE. ` +
    `If that cluster is gone for good, remove the file ${ownerObject} from the store`
  );
}

/** Changes the store only while it belongs to this cluster. One without an owner becomes this cluster's. `cluster` null: there is none. */
export function ownedStore(store: ObjectStore, cluster: () => string | null, onRefused: (cause: string) => void) {
  const claim = async (): Promise<void> => {
    const own = cluster();
    const owner = own && ((await ownerOf(store)) ?? (await setOwner(store, own)));
    if (owner === null || owner === own) return;
    onRefused(describeOwner(owner));
    throw new GraphError('PICTURES_UNAVAILABLE', 'the store of files belongs to another cluster');
  };
  const owned: ObjectStore = {
    get: (name, range) => store.get(name, range),
    put: (name, content) => claim().then(() => store.put(name, content)),
    remove: (name) => claim().then(() => store.remove(name)),
  };
  return { ...owned, claim };
}
