import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import {
  DeleteObjectCommand,
  GetObjectCommand,
  PutObjectCommand,
  S3Client,
  S3ServiceException,
} from '@aws-sdk/client-s3';
import type { PictureStoreLocation } from '#server/config/config.ts';
import { streamOf, type ByteRange, type Content, type ObjectStore, type StoredObject } from './object-store.ts';

type Bucket = Extract<PictureStoreLocation, { kind: 's3' }>;

/** A download holds its socket while its client reads, so no request may wait for one. A `transferPool` bounds them. */
const agent = { maxSockets: Infinity };
/** A request may take any time while bytes move: `socketTimeout` counts from the last one. */
const timeouts = { connectionTimeout: 10_000, socketTimeout: 30_000 };

export class S3Store implements ObjectStore {
  readonly #client: S3Client;
  readonly #location: Bucket;

  constructor(location: Bucket) {
    const { credentials, endpoint, region } = location;
    this.#location = location;
    this.#client = new S3Client({
      region,
      credentials: { ...credentials },
      ...(endpoint !== null && { endpoint, forcePathStyle: true }),
      // The mode `auto`, which the environment may set, would ask the metadata service of the machine.
      defaultsMode: 'standard',
      // The SDK cannot send a stream again, so `openObjectStore` repeats all requests.
      maxAttempts: 1,
      // Many other servers do not know the newer checksums of AWS. `put` sends Content-MD5 instead.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      requestHandler: { ...timeouts, httpAgent: agent, httpsAgent: agent },
      // Otherwise it prints warnings between the lines of the log.
      logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    });
  }

  async put(name: string, content: Content): Promise<void> {
    const headers = await lengthAndChecksum(streamOf(content));
    const body = streamOf(content).on('error', ignore);
    try {
      await this.#client.send(new PutObjectCommand({ ...this.#locate(name), ...headers, Body: body }));
    } finally {
      body.destroy();
    }
  }

  async get(name: string, range?: ByteRange): Promise<StoredObject | null> {
    const asked = { ...this.#locate(name), ...(range && { Range: `bytes=${range.start}-${range.end}` }) };
    try {
      const { Body: body, ContentLength: bytes } = await this.#client.send(new GetObjectCommand(asked));
      if (body instanceof Readable && bytes !== undefined) return { body, bytes };
      throw new Error(`the answer for ${name} has no body or no length`);
    } catch (error) {
      if (isMissingObject(error)) return null;
      throw error;
    }
  }

  async remove(name: string): Promise<void> {
    try {
      await this.#client.send(new DeleteObjectCommand(this.#locate(name)));
    } catch (error) {
      // For a missing object AWS answers 204, and Google Cloud Storage 404.
      if (!isMissingObject(error)) throw error;
    }
  }

  #locate(name: string) {
    return { Bucket: this.#location.bucket, Key: `${this.#location.prefix}${name}` };
  }
}

async function lengthAndChecksum(parts: AsyncIterable<Uint8Array>) {
  const md5 = createHash('md5');
  let bytes = 0;
  for await (const part of parts) {
    md5.update(part);
    bytes += part.length;
  }
  return { ContentLength: bytes, ContentMD5: md5.digest('base64') };
}

function isMissingObject(error: unknown): boolean {
  return error instanceof S3ServiceException && error.$metadata.httpStatusCode === 404 && error.name !== 'NoSuchBucket';
}

function ignore(): void {}
