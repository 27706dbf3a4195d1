/** How export and import carry pictures and files (`server/import-export/transfer`). */
import { openAsBlob } from 'node:fs';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client } from '#server/client/client.ts';
import { labelIn } from '#server/client/file-label.ts';
import { fileMissing, isPrivateKey, fileKey, takenDown, type FileLabel } from './stored-files.ts';

/** A download ends if nothing arrives for this long. That leaves the node time to ask a silent store again. */
const stalledMsMax = 60_000;

/** The paths in a text of JSON, whatever the schema declares them as. */
export function filePathsIn(json: string): ReadonlySet<string> {
  return new Set(json.match(/(?<=")(?:pictures|files)\/(?:private-)?[\w-]{43}(?=")/g));
}

/** Gets the bytes of a download. `file` null: it is a picture. */
export type TakeParts = (parts: AsyncIterable<Uint8Array>, file: FileLabel | null) => Promise<void>;

/** Asks a node for the file of a stored path. `isFileMissing`: the graph has the file, but the store lacks its bytes. */
export async function fetchFile(
  client: Client,
  { origin, address }: Record<'origin' | 'address', string>,
  take: TakeParts,
) {
  const stalled = new AbortController();
  using ending = new DisposableStack();
  const stall = (): void => stalled.abort(new Error('the download has stalled'));
  const timer = ending.adopt(setTimeout(stall, stalledMsMax), clearTimeout);
  async function* watched(parts: AsyncIterable<Uint8Array> | null): AsyncGenerator<Uint8Array> {
    for await (const part of parts ?? []) {
      timer.refresh();
      yield part;
    }
  }
  const response = await requestFile(client, { origin, address, signal: stalled.signal });
  const { body, headers, status } = response;
  if (status === 200) await take(watched(body), labelIn(headers));
  const refusal = status === 200 ? '' : await response.text();
  return {
    status,
    isFileMissing: refusal.includes(`"${fileMissing}"`),
    isUnreadable: refusal.includes('"PICTURES_UNAVAILABLE"'),
    isTakenDown: refusal.includes(`"${takenDown}"`),
  };
}

async function requestFile(
  client: Client,
  { address, origin, signal }: { readonly address: string; readonly origin: string; readonly signal: AbortSignal },
): Promise<Response> {
  const token = await client.token();
  const headers = token === null ? {} : { authorization: `Bearer ${token}` };
  const original = await fetch(`${origin}/pictures/export?address=${address}`, { method: 'POST', headers, signal });
  if (isPrivate(address) || ![401, 403, 404].includes(original.status)) return original;
  if ((await original.clone().text()).includes(`"${takenDown}"`)) return original;
  // A client that is no operator gets what everybody gets. In an app with rules, that is a copy without metadata.
  return fetch(`${origin}/${address}`, { signal });
}

/** Sends the file that had this path. Resolves to its present one, which is the same unless the bytes were changed. */
export function sendPictureAgain(client: Client, address: string, bytes: Uint8Array | Blob): Promise<string> {
  return client.sendPicture(bytes, { private: isPrivate(address) });
}

/** The same for a file of any size. It passes through a temporary file, since the client may have to send it several times. */
export async function sendPartsAgain(
  client: Client,
  { address, file }: { readonly address: string; readonly file: FileLabel | null },
  parts: AsyncIterable<Uint8Array>,
): Promise<string> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'instaface-file-'));
  await writeFile(join(folder.path, 'file'), parts);
  const blob = await openAsBlob(join(folder.path, 'file'));
  if (file === null) return await sendPictureAgain(client, address, blob);
  return await client.sendFile(blob, { name: file.name, type: file.type, private: isPrivate(address) });
}

/** Lets entities that come back keep a path that was taken down. */
export async function takeDownAgain(client: Client, address: string): Promise<string> {
  await client.mutate('mutation ($address: String!) { takeDownFile(address: $address) { index } }', { address });
  return address;
}

function isPrivate(address: string): boolean {
  return isPrivateKey(fileKey(address) ?? '');
}
