import { createHash, randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import type { Actor } from '#server/gateway/rules/actors.ts';
import { authorizeAction } from '#server/gateway/rules/authorize-action.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { PropertyChanges, Session } from '#server/graph/evaluation/command.ts';
import { sendingPictures } from '#server/graph/rules/actions.ts';
import { decoder } from './decoder.ts';
import { uploadBytesMax } from './file-limits.ts';
import { readAs, readPicture, type PictureStorage } from './picture-files.ts';
import { senderName } from './private-pictures.ts';
import {
  checkedMediaType,
  keyOfFile,
  keyOfPicture,
  largePictureBytesMax,
  objectName,
  pictureAddress,
  pictureBytesMax,
  privateKeyOf,
  sizedName,
  type FileLabel,
} from './stored-pictures.ts';

/** How many small pictures a gateway sends to the leader at once. Each takes its size several times until it is in the log. */
const smallUploadsMax = 16;
/** Uploads may arrive slowly, and each holds up to the size of a small picture in memory. */
const uploadsMax = { all: 512, ofClient: 128 };
/** Large ones also take space in the scratch folder. */
const largeUploadsMax = { all: 64, ofClient: 16 };

export interface Upload {
  /** The name and the type of a file. Null if it is a picture. */
  readonly file: FileLabel | null;
  readonly isPrivate: boolean;
  /** The name under which the uploads of a client are counted. */
  readonly client: string;
  /** The sender, as rules see them. Undefined if no rules bind the client. */
  readonly actor: Actor | undefined;
  readonly session?: Session | undefined;
  readonly requestId: string;
  readonly traceparent: string | null;
}

/** `input`: the path of the scratch file. `facts`: the properties of its entity. */
interface Received {
  readonly key: string;
  readonly input: string;
  readonly tiny?: Uint8Array;
  readonly facts: PropertyChanges;
}

type UploadHost = PictureStorage & Parameters<typeof authorizeAction>[0];
type Chunks = AsyncIterator<Uint8Array>;

/** Adds small pictures to the log, and large pictures and all other files to the store. */
export class PictureUploads {
  readonly #storage: UploadHost;
  readonly #all = new Set<Upload>();
  readonly #small = new Set<Upload>();
  readonly #large = new Set<Upload>();

  constructor(storage: UploadHost) {
    this.#storage = storage;
  }

  /** Resolves to the address of the picture, once it is committed. Rejects with GraphError, and may then leave chunks unread. */
  async add(chunks: Chunks, upload: Upload): Promise<string> {
    await authorizeAction(this.#storage, upload.actor, sendingPictures);
    admit(upload, this.#all, uploadsMax);
    try {
      if (upload.file !== null) return pictureAddress(await this.#addFile(upload.file, chunks, upload));
      const head = await readHead(chunks);
      checkedMediaType(head);
      const isSmall = head.length <= pictureBytesMax;
      return pictureAddress(await (isSmall ? this.#addSmall(head, upload) : this.#addLarge(head, chunks, upload)));
    } finally {
      for (const running of [this.#all, this.#small, this.#large]) running.delete(upload);
    }
  }

  async #addSmall(input: Buffer, upload: Upload): Promise<string> {
    if (this.#small.size >= smallUploadsMax)
      throw new GraphError('OVERLOADED', `${smallUploadsMax} pictures wait for the leader already`);
    this.#small.add(upload);
    const [data, key] = [input.toString('base64'), keyOfPicture(input)];
    if (upload.isPrivate) {
      const { original } = await decoder.decode({ input, size: 'tiny' });
      await this.#commit('add-private-picture', { data, ...original, ...privateInput(upload) }, upload);
      return privateKeyOf(key);
    }
    // For clients of 0.3.0: it has checked only the first bytes of such a file, and has not needed sharp.
    const decoded = await decoder.decode({ input, size: null }).catch(() => null);
    await this.#commit('add-picture', { data, ...decoded?.original }, upload);
    return key;
  }

  #addLarge(head: Buffer, rest: Chunks, upload: Upload): Promise<string> {
    const what = `pictures of more than ${pictureBytesMax} bytes`;
    return this.#withScratchFile(upload, what, async (input) => {
      const { hash } = await receive(head, rest, { path: input, what: 'a picture', bytesMax: largePictureBytesMax });
      const key = upload.isPrivate ? privateKeyOf(hash) : hash;
      // Only decoding all of it shows whether a file is damaged.
      const { original, copy } = await decoder.decode({ input, size: 'tiny' });
      return this.#store({ key, input, tiny: copy, facts: { type: checkedMediaType(head), ...original } }, upload);
    });
  }

  #addFile(label: FileLabel, chunks: Chunks, upload: Upload): Promise<string> {
    const bytesMax = uploadBytesMax(this.#storage.declarations, label, upload.isPrivate);
    return this.#withScratchFile(upload, 'files', async (input) => {
      const { hash, size } = await receive(Buffer.alloc(0), chunks, { path: input, what: 'such a file', bytesMax });
      return this.#store({ key: keyOfFile(hash, label, upload.isPrivate), input, facts: { ...label, size } }, upload);
    });
  }

  #withScratchFile(upload: Upload, what: string, add: (path: string) => Promise<string>): Promise<string> {
    const { scratch } = this.#storage;
    if (scratch === null)
      throw new GraphError('TOO_LARGE', `${what} need a store that all nodes share: set INSTAFACE_PICTURE_STORE`);
    admit(upload, this.#large, largeUploadsMax);
    return scratch.withFile(add);
  }

  /** The graph learns of an object before it is written, so that it can remove what an interrupted upload has left. */
  async #store({ key, input, tiny, facts }: Received, upload: Upload): Promise<string> {
    const { service, store } = this.#storage;
    const kind = upload.file === null ? 'picture' : 'file';
    await this.#commit(`begin-${kind}`, { key, ...(upload.isPrivate && privateInput(upload)) }, upload);
    const begun = await readAs(service, 'LINEARIZABLE', (reader) => readPicture(reader, key));
    if (begun === null) throw new GraphError('BUSY', `the ${kind} was removed during its upload: send it again`);
    const name = objectName(key, begun.id);
    await store.put(name, input);
    if (tiny) await store.put(sizedName(name, 'tiny'), tiny);
    await this.#commit(`finish-${kind}`, { key, id: begun.id, ...facts }, upload);
    return key;
  }

  async #commit(name: string, input: PropertyChanges, { session, requestId, traceparent }: Upload): Promise<void> {
    const command = { operations: [{ kind: 'module', name, input }], ...(session && { session }) } as const;
    await this.#storage.service.mutate({ command, idempotencyKey: null, requestId, traceparent });
  }
}

function admit(upload: Upload, running: Set<Upload>, max: typeof uploadsMax): void {
  const ofClient = [...running].filter(({ client }) => client === upload.client);
  if (running.size >= max.all || ofClient.length >= max.ofClient)
    throw new GraphError('OVERLOADED', 'too many files are being sent at once');
  running.add(upload);
}

/** The leader evaluates without random numbers. So each upload offers a secret, and the first one is kept. */
function privateInput({ actor }: Upload): PropertyChanges {
  return { secret: randomBytes(32).toString('base64url'), ...(actor && { sender: senderName(actor) }) };
}

/** All of a small picture, or enough to know that it is a large one. */
async function readHead(chunks: Chunks): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  for (let bytes = 0; bytes <= pictureBytesMax;) {
    const next = await chunks.next();
    if (next.done === true) break;
    parts.push(next.value);
    bytes += next.value.length;
  }
  return Buffer.concat(parts);
}

/** Writes the upload into a file. */
async function receive(
  head: Uint8Array,
  rest: Chunks,
  { path, what, bytesMax }: { readonly path: string; readonly what: string; readonly bytesMax: number },
): Promise<{ readonly hash: string; readonly size: number }> {
  const hash = createHash('sha256');
  let size = 0;
  async function* counted(): AsyncGenerator<Uint8Array> {
    for (let next: IteratorResult<Uint8Array> = { value: head }; next.done !== true; next = await rest.next()) {
      size += next.value.length;
      if (size > bytesMax) throw new GraphError('TOO_LARGE', `${what} may have at most ${bytesMax} bytes`);
      hash.update(next.value);
      yield next.value;
    }
  }
  await writeFile(path, counted(), { mode: 0o600 });
  return { hash: hash.digest('base64url'), size };
}
