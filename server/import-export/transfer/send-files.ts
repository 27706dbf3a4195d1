import type { Client } from '#server/client/client.ts';
import { filePathsIn, sendPartsAgain, sendPictureAgain, takeDownAgain } from '#server/modules/files/exported-files.ts';
import type { RescuedFiles } from '#server/modules/files/rescued-files.ts';
import type { FileLine } from './graph-file.ts';
import type { EntityRecord } from './import-records.ts';

/** Sends the pictures in the lines of these entities, and keeps all their paths. Sent again, they take no effect. */
export async function sendInlineFiles(
  client: Client,
  files: RescuedFiles,
  entities: readonly EntityRecord[],
): Promise<void> {
  for (const [address, data] of entities.flatMap(({ pictures = {} }) => Object.entries(pictures)))
    await files.send(address, () => sendPictureAgain(client, address, Buffer.from(data, 'base64')));
  await files.keep(filePathsIn(JSON.stringify(entities.map(({ properties }) => properties))));
}

/** Sends the pictures and files that have lines of their own. */
export async function sendFileLines(
  client: Client,
  files: RescuedFiles,
  lines: AsyncIterable<FileLine>,
): Promise<void> {
  const rest = lines[Symbol.asyncIterator]();
  let next = await rest.next();
  async function* partsOf(address: string): AsyncGenerator<Uint8Array> {
    for (; !next.done && next.value.kind === 'file' && next.value.address === address; next = await rest.next())
      yield Buffer.from(next.value.data, 'base64');
  }
  const upload = (line: FileLine): Promise<string> => {
    const { address } = line;
    if (line.kind === 'taken-down') return takeDownAgain(client, address);
    if (line.kind === 'picture') return sendPictureAgain(client, address, Buffer.from(line.data, 'base64'));
    return sendPartsAgain(client, { address, file: line }, partsOf(address));
  };
  try {
    while (!next.done) {
      const first = next.value;
      await files.send(first.address, () => upload(first), { needsStore: first.kind !== 'taken-down' });
      // The upload of a file has read on by itself.
      if (next.value === first) next = await rest.next();
    }
  } finally {
    await rest.return?.();
  }
}
