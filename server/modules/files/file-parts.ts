import { buffer } from 'node:stream/consumers';
import type { Config } from '#server/config/config.ts';
import type { ReadFilePart } from '#server/functions/job-client.ts';
import { bound } from '#server/graph/bound.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import { isClosed } from '#server/graph/rules/access-rules.ts';
import type { Log } from '#server/observability/logger.ts';
import { FileServer, type FileStorage } from './file-server.ts';
import { storageOf } from './file-storage.ts';
import { isPictureSize, pictureSizes, type CopySize } from './picture-sizes.ts';
import { grantIn } from './signed-urls.ts';
import { fileKey, isPlainFileKey, isPrivateKey } from './stored-files.ts';

const partBytesMax = bound(2 ** 20, { small: 1_000 });

interface FilePartsOptions extends Pick<FileStorage, 'service'> {
  readonly config: Config;
  readonly declarations: Declarations;
  readonly log: Log;
}

/**
 * Reads files for jobs. A URL gives a job what it gives a browser, so a path from a client opens no private file. Nothing
 * stays open between two parts, and each part is checked again.
 */
export function fileParts({ config, declarations, log, service }: FilePartsOptions): ReadFilePart {
  const files = new FileServer({ service, ...storageOf(config, log) });
  const defaultSize = isClosed(declarations.rules) ? 'full' : null;
  return async ({ url, start }, client) => {
    const [path, search] = url.split('?');
    const [key, query] = [fileKey(path), new URLSearchParams(search)];
    if (key === null)
      throw new GraphError('BAD_INPUT', 'readFile takes the value of a property with a file or picture');
    const size = sizeIn(query, key) ?? (isPlainFileKey(key) ? null : defaultSize);
    const grant = isPrivateKey(key) ? (grantIn(key, query) ?? unsigned()) : null;
    const content = await files.find(key, grant, client);
    if (content === null) throw new GraphError('NOT_FOUND', 'there is no such picture or file, or its URL has expired');
    const file = await files.open(content, size, client);
    try {
      const end = Math.min(start + partBytesMax, file.bytes) - 1;
      const body = end < start ? Buffer.alloc(0) : await file.read({ start, end });
      return { type: file.type, size: file.bytes, bytes: Buffer.isBuffer(body) ? body : await buffer(body) };
    } finally {
      file.close();
    }
  };
}

function sizeIn(query: URLSearchParams, key: string): CopySize | null {
  const size = query.get('size');
  if (size === null || (isPictureSize(size) && !isPlainFileKey(key))) return size;
  throw new GraphError('BAD_INPUT', `only pictures have a size, one of ${Object.keys(pictureSizes).join(', ')}`);
}

function unsigned(): never {
  throw new GraphError('NOT_FOUND', 'a private file needs a fresh signed URL: read its property with client.query');
}
