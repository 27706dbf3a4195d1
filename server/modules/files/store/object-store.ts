import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';

/** The positions of the first and the last byte. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** Reads a file from its start. It may be called several times. */
export type ReadParts = () => AsyncIterable<Uint8Array>;
/** Bytes, the path of a file, or a function that reads one. */
export type Content = Uint8Array | string | ReadParts;

export function streamOf(content: Content): Readable {
  if (typeof content === 'string') return createReadStream(content);
  return Readable.from(typeof content === 'function' ? content() : [content], { objectMode: false });
}

export interface StoredObject {
  /** The length of the body. */
  readonly bytes: number;
  /** The caller must read or destroy it. */
  readonly body: Readable;
}

/** Files by their names. A name always stands for the same file, so writing it again is harmless. */
export interface ObjectStore {
  /** Resolves once the object is durable. Nobody sees a part of it. */
  put(name: string, content: Content): Promise<void>;
  /** Opens an object, or a range of it. Null if there is no such object. */
  get(name: string, range?: ByteRange): Promise<StoredObject | null>;
  /** It is no error if the object is missing. */
  remove(name: string): Promise<void>;
}
