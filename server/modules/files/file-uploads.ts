import { createHash, randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import type { Actor } from '#server/gateway/rules/actors.ts';
import { authorizeAction } from '#server/gateway/rules/authorize-action.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { PropertyChanges, Session } from '#server/graph/evaluation/command.ts';
import { sendingPictures } from '#server/graph/rules/actions.ts';
import { isClosed } from '#server/graph/rules/access-rules.ts';
import type { Decoded, DecoderTask } from './decoder-process.ts';
import { decoder } from './decoder.ts';
import { pictureUploadBytesMax, uploadBytesMax } from './file-limits.ts';
import { readAs, readFileEntity, type FileStorage } from './file-server.ts';
import type { CopySize } from './picture-sizes.ts';
import { senderName } from './signed-urls.ts';
import {
  checkedMediaType,
  keyOfPlainFile,
  keyOfPicture,
  objectName,
  filePath,
  pictureBytesMax,
  privateKeyOf,
  sizedName,
  type FileLabel,
} from './stored-files.ts';
import { transferPool } from './pools.ts';
import { payerKey } from './unused-bytes.ts';
import { UploadRoom, type CheckRoom, type RoomHost } from './upload-room.ts';

/** How many small pictures a gateway sends to the leader at once. Each takes its size several times until it is in the log. */
const smallUploadsMax = { all: 32, ofClient: 16 };
/** Uploads may arrive slowly, and each holds up to the size of a small picture in memory. */
const uploadsMax = { all: 512, ofClient: 128 };
/** Large ones also take space in the scratch folder. */
const largeUploadsMax = { all: 64, ofClient: 16 };
/** An upload checks the free space again after this many bytes. */
const uncheckedBytesMax = 256 * 1_024;

export interface Upload {
  /** The name and the type of a file. Null if it is a picture. */
  readonly file: FileLabel | null;
  readonly isPrivate: boolean;
  /** The name under which the uploads of a client are counted. */
  readonly client: string;
  /** The size that the sender has announced, or 0. */
  readonly bytes: number;
  /** Who is charged until the file is used. It stays when a token is renewed. Null for operators. */
  readonly payer: string | null;
  /** The sender, as rules see them. Undefined if no rules bind the client. */
  readonly actor: Actor | undefined;
  readonly session?: Session | undefined;
  readonly requestId: string;
  readonly traceparent: string | null;
}

/** An upload that has begun. */
interface Admitted extends Upload {
  readonly checkRoom: CheckRoom;
  readonly checkSize: (bytes: number) => void;
}

/** `input`: the path of the scratch file. `facts`: the properties of its entity. */
interface Received {
  readonly key: string;
  readonly input: string;
  readonly size: number;
  readonly tiny?: Uint8Array;
  readonly facts: PropertyChanges;
}

type UploadHost = FileStorage & RoomHost & Parameters<typeof authorizeAction>[0];
type Chunks = AsyncIterator<Uint8Array>;

/** Adds small pictures to the log, and large pictures and all other files to the store. */
export class FileUploads {
  readonly #storage: UploadHost;
  readonly #room: UploadRoom;
  readonly #all = transferPool(uploadsMax);
  readonly #small = transferPool(smallUploadsMax);
  readonly #large = transferPool(largeUploadsMax);

  constructor(storage: UploadHost) {
    this.#storage = storage;
    this.#room = new UploadRoom(storage);
  }

  /** Rejects as `add` would, as far as that is known without the bytes. */
  async check(upload: Upload): Promise<void> {
    await this.#admit(upload, async () => null);
  }

  /** Resolves to the path of the picture, once it is committed. Rejects with GraphError, and may then leave chunks unread. */
  add(chunks: Chunks, announced: Upload): Promise<string> {
    return this.#admit(announced, async (upload) => {
      if (upload.file !== null) return this.#addFile(upload.file, chunks, upload);
      const head = await readHead(chunks);
      checkedMediaType(head);
      upload.checkSize(head.length);
      if (head.length > pictureBytesMax) return this.#addLarge(head, chunks, upload);
      return this.#small.run(upload.client, () => this.#addSmall(head, upload));
    }).then(filePath);
  }

  async #admit<Result>(upload: Upload, add: (upload: Admitted) => Promise<Result>): Promise<Result> {
    const { actor, bytes, client, file, isPrivate } = upload;
    await authorizeAction(this.#storage, actor, sendingPictures);
    const { declarations } = this.#storage;
    const bytesMax = file
      ? uploadBytesMax(declarations, file, isPrivate)
      : pictureUploadBytesMax(declarations, isPrivate);
    const checkSize = (size: number): void => {
      if (size > bytesMax)
        throw new GraphError('TOO_LARGE', `${file ? 'such a file' : 'a picture'} may have at most ${bytesMax} bytes`);
    };
    checkSize(bytes);
    const isForStore = file !== null || bytes > pictureBytesMax;
    if (isForStore && this.#storage.scratch === null) throw missingStore(upload);
    return this.#all.run(client, () =>
      this.#room.during(payerOf(upload), async (checkRoom) => {
        await checkRoom({ local: bytes, store: isForStore ? bytes : 0 });
        return add({ ...upload, checkRoom, checkSize });
      }),
    );
  }

  async #addSmall(input: Buffer, upload: Upload): Promise<string> {
    const [data, key] = [input.toString('base64'), keyOfPicture(input)];
    const sent = { data, ...senderInput(upload, input.length) };
    if (upload.isPrivate) {
      const { original } = await this.#decode(upload, { input, size: 'tiny' });
      await this.#commit('add-private-picture', { ...sent, ...original }, upload);
      return privateKeyOf(key);
    }
    // A small public picture needs no sharp, so it is taken even if it cannot be decoded.
    const decoded = await this.#decode(upload, { input, size: null }).catch(() => null);
    await this.#commit('add-picture', { ...sent, ...decoded?.original }, upload);
    return key;
  }

  #addLarge(head: Buffer, rest: Chunks, upload: Admitted): Promise<string> {
    return this.#withScratchFile(upload, async (input) => {
      const { hash, size } = await receive({ head, rest }, input, upload);
      const key = upload.isPrivate ? privateKeyOf(hash) : hash;
      // Only decoding all of it shows whether a file is damaged.
      const { original, copy } = await this.#decode(upload, { input, size: 'tiny' });
      const facts = { type: checkedMediaType(head), size, ...original };
      return this.#store({ key, input, size, tiny: copy, facts }, upload);
    });
  }

  /** A picture that is accepted must be usable in every size. Only an app with rules makes a copy in full size. */
  #decode({ client }: Upload, task: Pick<DecoderTask, 'input' | 'size'>): Promise<Decoded> {
    const { declarations, decoderBytes } = this.#storage;
    const laterSizes: readonly CopySize[] = isClosed(declarations.rules) ? ['large', 'full'] : ['large'];
    return decoder.decode(client, { ...task, laterSizes, bytesMax: decoderBytes() });
  }

  #addFile(label: FileLabel, rest: Chunks, upload: Admitted): Promise<string> {
    return this.#withScratchFile(upload, async (input) => {
      const { hash, size } = await receive({ head: Buffer.alloc(0), rest }, input, upload);
      const key = keyOfPlainFile(hash, label, upload.isPrivate);
      return this.#store({ key, input, size, facts: { ...label, size } }, upload);
    });
  }

  #withScratchFile(upload: Upload, add: (path: string) => Promise<string>): Promise<string> {
    const { scratch } = this.#storage;
    if (scratch === null) throw missingStore(upload);
    return this.#large.run(upload.client, () => scratch.withFile(add));
  }

  /** The graph learns of an object before it is written, so that it can remove what an interrupted upload has left. */
  async #store({ key, input, size, tiny, facts }: Received, upload: Admitted): Promise<string> {
    const { service, space, store } = this.#storage;
    const kind = upload.file === null ? 'picture' : 'file';
    await this.#commit(`begin-${kind}`, { key, ...senderInput(upload, size) }, upload);
    const begun = await readAs(service, { consistency: 'LINEARIZABLE', client: upload.client }, (reader) =>
      readFileEntity(reader, key),
    );
    if (begun === null) throw new GraphError('BUSY', `the ${kind} was removed during its upload: send it again`);
    const name = objectName(key, begun.id);
    await store.put(name, space.hasStore ? () => whileRoomLasts(input, size, upload) : input);
    if (tiny) await store.put(sizedName(name, 'tiny'), tiny);
    await this.#commit(`finish-${kind}`, { key, id: begun.id, ...facts }, upload);
    return key;
  }

  async #commit(
    name: string,
    input: PropertyChanges,
    { client, session, requestId, traceparent }: Upload,
  ): Promise<void> {
    const command = { operations: [{ kind: 'module', name, input }], ...(session && { session }) } as const;
    await this.#storage.service.mutate({ command, idempotencyKey: null, sender: client, requestId, traceparent });
  }
}

function missingStore({ file }: Upload): GraphError {
  const what = file ? 'files' : `pictures of more than ${pictureBytesMax} bytes`;
  return new GraphError('TOO_LARGE', `${what} need a store that all nodes share: set INSTAFACE_PICTURE_STORE`);
}

/** The key of the total that an upload counts for. A person whom rules know has one total, whatever their token. */
function payerOf({ actor, payer }: Upload): string | null {
  return actor?.subject ? senderName(actor) : payer && payerKey(payer);
}

/** What the leader records about the sender of this many bytes. */
function senderInput(upload: Upload, bytes: number): PropertyChanges {
  const { actor, isPrivate } = upload;
  const payer = payerOf(upload);
  return {
    ...(payer !== null && { charge: { payer, bytes } }),
    // The leader evaluates without random numbers. So each upload offers a secret, and the first one is kept.
    ...(isPrivate && { secret: randomBytes(32).toString('base64url'), ...(actor && { sender: senderName(actor) }) }),
  };
}

/** Reads a scratch file for a store on a disk, which others may fill meanwhile. */
async function* whileRoomLasts(path: string, size: number, { checkRoom }: Admitted): AsyncGenerator<Uint8Array> {
  const parts: AsyncIterable<Buffer> = createReadStream(path, { highWaterMark: uncheckedBytesMax });
  let left = size;
  for await (const part of parts) {
    await checkRoom({ local: 0, store: left });
    left -= part.length;
    yield part;
  }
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
  { head, rest }: { readonly head: Uint8Array; readonly rest: Chunks },
  path: string,
  { bytes, checkRoom, checkSize }: Admitted,
): Promise<{ readonly hash: string; readonly size: number }> {
  const hash = createHash('sha256');
  let [size, checked] = [0, 0];
  async function* counted(): AsyncGenerator<Uint8Array> {
    for (let next: IteratorResult<Uint8Array> = { value: head }; next.done !== true; next = await rest.next()) {
      size += next.value.length;
      checkSize(size);
      if (size - checked >= uncheckedBytesMax) {
        const whole = Math.max(bytes, size);
        await checkRoom({ local: whole - size + next.value.length, store: whole });
        checked = size;
      }
      hash.update(next.value);
      yield next.value;
    }
  }
  await writeFile(path, counted(), { mode: 0o600 });
  return { hash: hash.digest('base64url'), size };
}
