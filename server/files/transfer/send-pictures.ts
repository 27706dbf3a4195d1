import type { Client } from '#server/client/client.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { sendPictureAgain } from '#server/modules/pictures/exported-pictures.ts';
import type { PicturesOfLine } from './import-records.ts';

/** Sends the pictures of one line of an export. Sent again, they take no effect. */
export async function sendPictures(
  client: Client,
  file: string,
  { line, pictures = {} }: PicturesOfLine,
): Promise<void> {
  for (const [address, data] of Object.entries(pictures)) {
    const sent = await sendPictureAgain(client, address, Buffer.from(data, 'base64'));
    if (sent !== address)
      throw new UsageError(`${file}, line ${line}: the file of ${address} was changed; it is ${sent} now`);
  }
}
