import { open } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { DeleteObjectCommand, GetObjectCommand, NoSuchKey, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import type { PictureStoreAddress } from '#server/config/config.ts';
import type { ObjectStore, StoredObject } from './object-store.ts';

type Bucket = Extract<PictureStoreAddress, { kind: 's3' }>;

/** A download holds its socket for as long as its client reads. */
const agent = { maxSockets: 1_024 };
const timeouts = { connectionTimeout: 10_000, socketTimeout: 30_000, requestTimeout: 120_000 };

export class S3Store implements ObjectStore {
  readonly #client: S3Client;
  readonly #address: Bucket;

  constructor(address: Bucket) {
    const { credentials, endpoint, region } = address;
    this.#address = address;
    this.#client = new S3Client({
      region,
      credentials: { ...credentials },
      ...(endpoint !== null && { endpoint, forcePathStyle: true }),
      // The mode `auto`, which the environment may set, would ask the metadata service of the machine.
      defaultsMode: 'standard',
      // Many other servers do not know the newer checksums of AWS.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      requestHandler: { ...timeouts, throwOnRequestTimeout: true, httpAgent: agent, httpsAgent: agent },
      // Otherwise it prints warnings between the lines of the log.
      logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    });
  }

  async put(name: string, content: Uint8Array | string): Promise<void> {
    if (typeof content !== 'string') return this.#put(name, content, content.length);
    const file = await open(content);
    try {
      const { size } = await file.stat();
      await this.#put(name, file.createReadStream().on('error', ignore), size);
    } finally {
      await file.close();
    }
  }

  async #put(name: string, body: Uint8Array | Readable, bytes: number): Promise<void> {
    await this.#client.send(new PutObjectCommand({ ...this.#locate(name), Body: body, ContentLength: bytes }));
  }

  async get(name: string): Promise<StoredObject | null> {
    try {
      const { Body: body, ContentLength: bytes } = await this.#client.send(new GetObjectCommand(this.#locate(name)));
      if (body instanceof Readable && bytes !== undefined) return { body, bytes };
      throw new Error(`the answer for ${name} has no body or no length`);
    } catch (error) {
      if (error instanceof NoSuchKey) return null;
      throw error;
    }
  }

  async remove(name: string): Promise<void> {
    await this.#client.send(new DeleteObjectCommand(this.#locate(name)));
  }

  #locate(name: string) {
    return { Bucket: this.#address.bucket, Key: `${this.#address.prefix}${name}` };
  }
}

function ignore(): void {}
