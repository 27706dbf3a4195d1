/** Finds and sends the files of a folder. Each request reads the disk, so a new build is served at once. */
import { hash } from 'node:crypto';
import { open, realpath, stat, type FileHandle } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { Readable } from 'node:stream';
import { buffer as wholeBuffer } from 'node:stream/consumers';
import { acceptsCoding } from '../http/content-codings.ts';
import { hasEntityTag } from '../http/entity-tags.ts';
import { replyFile, type FileContent } from '../http/reply-file.ts';
import { reply, type Exchange } from '../http/reply.ts';
import { contentTypeOf } from './file-names.ts';

/** A build may store compressed copies beside each file, so that nobody has to compress it for visitors. The best coding comes first. */
const codings = [
  { name: 'br', suffix: '.br' },
  { name: 'gzip', suffix: '.gz' },
] as const;
/** A file up to this size is read at once. A larger one is sent in parts of this size. */
const partBytes = 256 * 1024;
/** A compressed copy that is this much older than its file is left from a former build. Some tools round times. */
const staleMs = 2_000;
const absentCodes: ReadonlySet<unknown> = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'ELOOP', 'EINVAL']);

export interface StaticFile {
  readonly folder: string;
  /** The decoded path in the folder. It begins with a slash. */
  readonly path: string;
  /** The name changes with the content, so browsers need not check for a newer version. */
  readonly isImmutable?: boolean;
  readonly headers?: Readonly<Record<string, string>>;
  /** It is sent whole, with the status 404. */
  readonly isErrorPage?: boolean;
  /** Changes the first 256 KiB before they are sent. Each character stands for one byte. */
  readonly edit?: ((text: string) => string) | undefined;
}

/** The path without its percent-encoding. Null if the encoding is invalid. */
export function decoded(path: string): string | null {
  try {
    return decodeURIComponent(path);
  } catch {
    return null;
  }
}

/** Whether a path may be served. Names that begin with a dot lead upwards, or are for tools. */
export function isPublicPath(path: string): boolean {
  return path.startsWith('/') && !path.includes('\0') && !/\/[./]|\\/.test(path.replace(/^\/\.well-known\//, '/'));
}

/** The place of a file on the disk. Null if there is none, or if a link leads out of the folder or to a hidden file. */
export async function findFile(folder: string, path: string): Promise<string | null> {
  if (!isPublicPath(path)) return null;
  try {
    const file = await realpath(join(folder, path));
    const root = await realpath(folder);
    const isInside = file.startsWith(root + sep) && isPublicPath(file.slice(root.length).replaceAll(sep, '/'));
    return isInside && (await stat(file)).isFile() ? file : null;
  } catch (error) {
    return nullIfAbsent(error);
  }
}

/** Throws the error again, unless it says that there is no such file. */
export function nullIfAbsent(error: unknown): null {
  if (error instanceof Error && 'code' in error && absentCodes.has(error.code)) return null;
  throw error;
}

/** Returns false, and sends nothing, if there is no such file. */
export async function serveFile(exchange: Exchange, file: StaticFile): Promise<boolean> {
  const plain = await findFile(file.folder, file.path);
  if (plain === null) return false;
  const compressed = await findCompressed(exchange, file, plain).catch(nullIfAbsent);
  const handle = await open(compressed?.place ?? plain).catch(nullIfAbsent);
  if (handle === null) return false;
  try {
    const content = await readContent(handle, file);
    const headers = {
      'cache-control': file.isImmutable ? 'public, max-age=31536000, immutable' : 'no-cache',
      etag: content.etag,
      vary: 'Accept-Encoding',
      ...file.headers,
    };
    const type = {
      'content-type': contentTypeOf(file.path) ?? 'application/octet-stream',
      ...(compressed && { 'content-encoding': compressed.coding }),
    };
    if (file.isErrorPage) await replyFile(exchange, content, { ...headers, ...type, 'cache-control': 'no-store' }, 404);
    else if (hasEntityTag(exchange.request, content.etag)) reply(exchange, { status: 304, headers });
    else await replyFile(exchange, content, { ...headers, ...type, 'accept-ranges': 'bytes' });
    return true;
  } finally {
    await handle.close();
  }
}

async function findCompressed({ request: { headers } }: Exchange, { edit, folder, path }: StaticFile, plain: string) {
  if (edit !== undefined || headers.range !== undefined) return null;
  for (const { name, suffix } of codings) {
    const place = acceptsCoding(headers['accept-encoding'], name) ? await findFile(folder, path + suffix) : null;
    if (place !== null && (await stat(place)).mtimeMs > (await stat(plain)).mtimeMs - staleMs)
      return { coding: name, place };
  }
  return null;
}

/** A small file is tagged by its content: two builds of a page often have the same size, and in images the same time. */
async function readContent(handle: FileHandle, { edit }: StaticFile): Promise<FileContent & { readonly etag: string }> {
  const { mtimeMs, size } = await handle.stat();
  const edited = (stored: Buffer): Buffer => (edit ? Buffer.from(edit(stored.toString('latin1')), 'latin1') : stored);
  if (size > partBytes) {
    const headBytes = edit ? partBytes : 0;
    const head = edited(await wholeBuffer(readParts(handle, 0, headBytes)));
    const added = head.length - headBytes;
    const parts = async function* ({ start, end } = { start: 0, end: size + added - 1 }): AsyncGenerator<Buffer> {
      if (start < head.length) yield head.subarray(start, end + 1);
      yield* readParts(handle, Math.max(start - added, headBytes), end + 1 - added);
    };
    return {
      bytes: size + added,
      etag: `"${size + added}-${mtimeMs}"`,
      read: async (range) => Readable.from(parts(range), { objectMode: false }),
    };
  }
  const body = edited(await handle.readFile());
  return {
    bytes: body.length,
    etag: `"${hash('sha256', body, 'base64url')}"`,
    read: async (range) => (range ? body.subarray(range.start, range.end + 1) : body),
  };
}

/** Fails if a build shortens the file. Otherwise the client would wait for the rest. */
async function* readParts(handle: FileHandle, start: number, end: number): AsyncGenerator<Buffer> {
  for (let position = start; position < end;) {
    const buffer = Buffer.allocUnsafe(Math.min(partBytes, end - position));
    const { bytesRead } = await handle.read({ buffer, position });
    if (bytesRead === 0) throw new Error('the file has changed');
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}
