import type { Client } from '#server/client/client.ts';

/** How export and import carry pictures with the entities that refer to them (`server/files/transfer`). */
export const exportedPictures = {
  /** The member of an entity's line that holds the files in base64, by their addresses. */
  member: 'pictures',
  /** The addresses in a text of JSON, whatever the schema declares them as. */
  addressesIn: (json: string): ReadonlySet<string> => new Set(json.match(/(?<=")pictures\/[\w-]{43}(?=")/g)),
  /** Resolves to the address of the file. */
  send: (client: Client, file: Blob): Promise<string> => client.sendPicture(file),
} as const;
