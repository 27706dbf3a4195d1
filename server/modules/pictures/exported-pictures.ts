/** How export and import carry pictures (`server/files/transfer`). */
import type { Client } from '#server/client/client.ts';
import { isPrivateKey, pictureKey } from './stored-pictures.ts';

const downloadMsMax = 120_000;

/** The addresses in a text of JSON, whatever the schema declares them as. */
export function pictureAddressesIn(json: string): ReadonlySet<string> {
  return new Set(json.match(/(?<=")pictures\/(?:private-)?[\w-]{43}(?=")/g));
}

/** Asks a node for the file of a stored address. */
export async function fetchPicture(client: Client, origin: string, address: string): Promise<Response> {
  const signal = AbortSignal.timeout(downloadMsMax);
  if (!isPrivate(address)) return fetch(`${origin}/${address}`, { signal });
  const token = await client.token();
  const headers = token === null ? {} : { authorization: `Bearer ${token}` };
  return fetch(`${origin}/pictures/export?address=${address}`, { method: 'POST', headers, signal });
}

/** Sends the file that had this address. Resolves to its present one, which is the same unless the bytes were changed. */
export function sendPictureAgain(client: Client, address: string, bytes: Uint8Array): Promise<string> {
  return client.sendPicture(new Blob([new Uint8Array(bytes)]), { private: isPrivate(address) });
}

function isPrivate(address: string): boolean {
  return isPrivateKey(pictureKey(address) ?? '');
}
