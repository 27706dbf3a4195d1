import type { Readable } from 'node:stream';

export interface StoredObject {
  readonly bytes: number;
  /** The caller must read or destroy it. */
  readonly body: Readable;
}

/** Files by their names. A name always stands for the same picture, so writing it again is harmless. */
export interface ObjectStore {
  /** `content`: the bytes, or the path of a file. Resolves once the object is durable. Nobody sees a part of it. */
  put(name: string, content: Uint8Array | string): Promise<void>;
  /** Null: there is no such object. */
  get(name: string): Promise<StoredObject | null>;
  /** It is no error if the object is missing. */
  remove(name: string): Promise<void>;
}
