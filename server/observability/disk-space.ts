/** The free space of a disk, and how much of it a node needs. */
import { statfsSync, statSync, type StatsFs } from 'node:fs';
import { dirname } from 'node:path';

export interface DiskSpace {
  readonly device: number;
  readonly bytes: number;
  /** What this user may still write. It is 0 if the disk can hold no further files. */
  readonly freeBytes: number;
  /** With less free space, the disk counts as full. The rest is for the writes that are under way. */
  readonly floorBytes: number;
  /** A full disk must have this much free space again, so that a node does not change its mind at every write. Copies leave it free. */
  readonly neededBytes: number;
}

/** The floor is a sixteenth of a disk, or this much of a larger one. */
const floorBytesMax = 64 * 2 ** 20;
const neededPerFloor = 1.25;

/** Reads an answer of `statfs`. It counts blocks of `frsize`. In a folder that Docker Desktop shares, `bsize` is 256 times that. */
export function sizesOfDisk({ bavail, blocks, ffree, files, frsize }: StatsFs): Pick<DiskSpace, 'bytes' | 'freeBytes'> {
  // File systems without a limit on files report no free ones, out of 0. On macOS, exFAT reports none out of 1.
  return { bytes: blocks * frsize, freeBytes: files > 1 && ffree === 0 ? 0 : bavail * frsize };
}

/** Measures the disk on which a folder is, or would be created. Null if the system does not tell. */
export function measureDisk(folder: string): DiskSpace | null {
  try {
    const { bytes, freeBytes } = sizesOfDisk(statfsSync(folder));
    if (bytes === 0) return null;
    const floorBytes = Math.min(bytes / 16, floorBytesMax);
    return { device: statSync(folder).dev, bytes, freeBytes, floorBytes, neededBytes: floorBytes * neededPerFloor };
  } catch (error) {
    const isMissing = error instanceof Error && 'code' in error && error.code === 'ENOENT';
    return isMissing && dirname(folder) !== folder ? measureDisk(dirname(folder)) : null;
  }
}

/** How much a backup or another copy may write into a folder, so that a node on the same disk goes on. It may be negative. */
export function spareBytesIn(folder: string): number {
  const space = measureDisk(folder);
  return space === null ? Infinity : space.freeBytes - space.neededBytes;
}
