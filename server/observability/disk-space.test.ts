import { statfsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { sizesOfDisk } from './disk-space.ts';

test.each([
  ['a usual disk', {}, 40_960],
  ['a folder that Docker Desktop shares', { bsize: 2 ** 20 }, 40_960],
  ['a disk without a limit on files', { files: 0, ffree: 0 }, 40_960],
  ['exFAT on macOS', { files: 1, ffree: 0 }, 40_960],
  ['a disk that takes no further files', { ffree: 0 }, 0],
])('the sizes of %s', (_, numbers, freeBytes) => {
  const usual = { bsize: 4_096, frsize: 4_096, blocks: 100, bavail: 10, files: 50, ffree: 5 };
  const stats = Object.assign(statfsSync(import.meta.dirname), usual, numbers);
  expect(sizesOfDisk(stats)).toEqual({ bytes: 409_600, freeBytes });
});
