import { dirname } from 'node:path';
import { StoreError } from '#server/graph/store-port.ts';
import { spareBytesIn } from '#server/observability/disk-space.ts';

/** Throws unless a backup can write these bytes to a file, and still leave the space that a node on the same disk needs. */
export function checkRoomFor(file: string, bytes: number): void {
  const folder = dirname(file);
  const lackingBytes = bytes - spareBytesIn(folder);
  if (lackingBytes <= 0) return;
  throw new StoreError(
    'unavailable',
    `the disk of ${folder} is too full for the backup, which leaves some space for the nodes: free at least ` +
      `${Math.ceil(lackingBytes / 1e6)} MB there, or choose another disk`,
  );
}
