import { Readable } from 'node:stream';
import { GraphError } from '#server/graph/errors.ts';
import { inParts } from '../files/in-parts.ts';
import { readFileEntity, type FileServer } from '../files/file-server.ts';
import { contentOf, isPlainFileKey, isTakenDown, filePath } from '../files/stored-files.ts';
import type { DataLine } from './lines.ts';
import type { ReadAsPerson } from './person-walk.ts';

interface Reading {
  readonly read: ReadAsPerson;
  readonly files: FileServer;
  readonly client: string;
}

/** The bytes of a picture or a file, since its path ends with its entity. One that cannot be read is named. */
export async function* fileLines(key: string, { read, files, client }: Reading): AsyncGenerator<DataLine> {
  const address = filePath(key);
  const entity = await read(async ({ unfiltered }) => readFileEntity(unfiltered, key));
  try {
    const content = entity && contentOf(key, entity);
    if (content === null)
      throw new GraphError('NOT_FOUND', `the file ${isTakenDown(entity) ? 'was taken down' : 'is gone'}`);
    // Only operators get the metadata of a picture, which another person may have sent.
    const file = await files.open(content, isPlainFileKey(key) ? null : 'full', client);
    const label = { ...(content.kind === 'large' && content.file && { name: content.file.name }), type: file.type };
    const body = await file.read();
    let part = 0;
    // Leaving the loop closes the stream.
    for await (const bytes of inParts(Buffer.isBuffer(body) ? Readable.from([body]) : body))
      yield { kind: 'file', address, ...label, part: part++, data: bytes.toString('base64') };
  } catch (error) {
    if (!(error instanceof GraphError)) throw error;
    yield { kind: 'left-out', address, code: error.code, message: error.message };
  }
}
