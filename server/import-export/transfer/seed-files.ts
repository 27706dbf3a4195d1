/** The files that a seed brings along in `$files`: data URLs by their paths. A path follows from the bytes, so it holds in any cluster. */
import type { Client } from '#server/client/client.ts';
import { isObject } from '#server/import-export/formats/json-values.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { filesMember } from '#server/import-export/seed/seed-forms.ts';

const lookMsMax = 10_000;

/** Sends those that the cluster lacks. So a seed that has met the limit of uploads for an hour goes on where it stopped. */
export async function sendSeedFiles(client: Client, file: string, seed: unknown): Promise<void> {
  const urls = (isObject(seed) ? seed[filesMember] : null) ?? {};
  for (const [address, url] of Object.entries(urls)) {
    const content = /^\w+\/[\w-]+$/.test(address) ? fileIn(url) : null;
    const options = { private: /\/private-.{43}$/.test(address) };
    if (
      content !== null &&
      ((await isThere(client, address)) || (await client.sendPicture(content, options)) === address)
    )
      continue;
    throw new UsageError(
      `${file}: ${filesMember} has no data URL that fits the address ${address.slice(0, 60)}. No entity was written.`,
    );
  }
}

function fileIn(url: unknown): Blob | null {
  const [, type, data] = /^data:(\w+\/\w+);base64,([a-z\d+/]+={0,2})$/i.exec(String(url)) ?? [];
  if (type === undefined || data === undefined || data.length % 4 !== 0) return null;
  return new Blob([Buffer.from(data, 'base64')], { type });
}

function isThere({ connection }: Client, address: string): Promise<boolean> {
  const request = { method: 'HEAD', cache: 'no-store', signal: AbortSignal.timeout(lookMsMax) } as const;
  return fetch(`${connection.origin}/${address}`, request).then(
    ({ ok }) => ok,
    () => false,
  );
}
