import { GraphError, type Client } from '#server/client/client.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { sendPartsAgain, sendPictureAgain, takeDownAgain } from '#server/modules/pictures/exported-pictures.ts';
import { takenDown } from '#server/modules/pictures/stored-pictures.ts';
import type { FileLine, PicturesOfLine } from './import-records.ts';

/** Sends the pictures of one line of an export. Sent again, they take no effect. */
export async function sendPictures(
  client: Client,
  file: string,
  { line, pictures = {} }: PicturesOfLine,
): Promise<void> {
  for (const [address, data] of Object.entries(pictures))
    await checkSent(sendPictureAgain(client, address, Buffer.from(data, 'base64')), { file, line, address });
}

/** The same for the pictures and files that have lines of their own. */
export async function sendFileLines(
  client: Client,
  file: string,
  lines: AsyncIterable<FileLine & { readonly line: number }>,
): Promise<void> {
  const rest = lines[Symbol.asyncIterator]();
  let next = await rest.next();
  async function* partsOf(address: string): AsyncGenerator<Uint8Array> {
    for (; !next.done && next.value.kind === 'file' && next.value.address === address; next = await rest.next())
      yield Buffer.from(next.value.data, 'base64');
  }
  try {
    while (!next.done) {
      const first = next.value;
      const { address, line } = first;
      if (first.kind === 'file') {
        await checkSent(sendPartsAgain(client, { address, file: first }, partsOf(address)), { file, line, address });
        continue;
      }
      if (first.kind === 'taken-down') await takeDownAgain(client, address);
      else await sendPictures(client, file, { line, pictures: { [address]: first.data } });
      next = await rest.next();
    }
  } finally {
    await rest.return?.();
  }
}

async function checkSent(
  sending: Promise<string>,
  { file, line, address }: { readonly file: string; readonly line: number; readonly address: string },
): Promise<void> {
  const sent = await sending.catch((error: unknown) => {
    // What was taken down after the export stays so.
    if (error instanceof GraphError && error.errors[0]?.extensions['reason'] === takenDown) return address;
    throw error;
  });
  if (sent !== address)
    throw new UsageError(`${file}, line ${line}: the file of ${address} was changed; it is ${sent} now`);
}
