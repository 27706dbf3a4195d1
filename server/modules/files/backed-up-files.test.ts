import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { fromBackup } from './backed-up-files.ts';

test('unreadable files keep no others out, but a store that fails three times in a row is not asked again', async () => {
  const emptyBackup = join(testFolder(), 'backup.db');
  writeFileSync(emptyBackup, '');
  const source = fromBackup(emptyBackup, {
    get: async (name) => {
      if (name === 'bad') throw new Error('the file cannot be read');
      return { bytes: 1, body: Readable.from([Buffer.of(7)]) };
    },
    put: () => expect.unreachable(),
    remove: () => expect.unreachable(),
  });
  for (const [failures, next] of [
    [2, Buffer.of(7)],
    [2, Buffer.of(7)],
    [3, null],
  ] as const) {
    for (let nth = 0; nth < failures; nth++) expect(await source('bad')).toBeNull();
    const read = await source('good');
    expect(read && (await buffer(read()))).toEqual(next);
  }
});
