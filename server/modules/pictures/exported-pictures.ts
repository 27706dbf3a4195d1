/** How export and import carry pictures (`server/files/transfer`). */
import type { Client } from '#server/client/client.ts';
import { fileMissing, isPrivateKey, pictureKey } from './stored-pictures.ts';

/** A download ends if nothing arrives for this long. That leaves the node time to ask a silent store again. */
const stalledMsMax = 60_000;

/** The addresses in a text of JSON, whatever the schema declares them as. */
export function pictureAddressesIn(json: string): ReadonlySet<string> {
  return new Set(json.match(/(?<=")pictures\/(?:private-)?[\w-]{43}(?=")/g));
}

/** Asks a node for the file of a stored address. `isFileMissing`: the graph has the picture, but the store does not. */
export async function fetchPicture(client: Client, origin: string, address: string) {
  const stalled = new AbortController();
  const timer = setTimeout(() => stalled.abort(new Error('the download has stalled')), stalledMsMax);
  try {
    const response = await requestPicture(client, { origin, address, signal: stalled.signal });
    const stream: AsyncIterable<Uint8Array> | null = response.body;
    const parts: Uint8Array[] = [];
    for await (const part of stream ?? []) {
      parts.push(part);
      timer.refresh();
    }
    const [{ status }, body] = [response, Buffer.concat(parts)];
    return { status, body, isFileMissing: status === 503 && body.includes(`"${fileMissing}"`) };
  } finally {
    clearTimeout(timer);
  }
}

async function requestPicture(
  client: Client,
  { address, origin, signal }: { readonly address: string; readonly origin: string; readonly signal: AbortSignal },
): Promise<Response> {
  const token = await client.token();
  const headers = token === null ? {} : { authorization: `Bearer ${token}` };
  const original = await fetch(`${origin}/pictures/export?address=${address}`, { method: 'POST', headers, signal });
  // For stored data of 0.3.0: it may be exported through its own nodes, which lack the route.
  if (isPrivate(address) || ![401, 403, 404, 405].includes(original.status)) return original;
  await original.body?.cancel();
  // A client that is no operator gets what everybody gets. In a strict app, that is a copy without metadata.
  return fetch(`${origin}/${address}`, { signal });
}

/** Sends the file that had this address. Resolves to its present one, which is the same unless the bytes were changed. */
export function sendPictureAgain(client: Client, address: string, bytes: Uint8Array): Promise<string> {
  return client.sendPicture(bytes, { private: isPrivate(address) });
}

function isPrivate(address: string): boolean {
  return isPrivateKey(pictureKey(address) ?? '');
}
