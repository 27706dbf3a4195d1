import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { lockFolder, hasUnfinishedRemoval, refuseHalfRemoved } from './folder-lock.ts';
import { isUnused, removeData } from './remove-data.ts';

function dataFolder(): { readonly data: string; readonly node: string } {
  const data = testFolder();
  const node = join(data, 'n1');
  mkdirSync(join(node, 'log'), { recursive: true });
  for (const file of ['secret', 'graph.db', 'n1/identity.json', 'n1/node.log', 'n1/log/1']) {
    writeFileSync(join(data, file), 'x');
  }
  return { data, node };
}

test('everything goes but the locks, which hold on', async () => {
  const { data, node } = dataFolder();
  expect(isUnused(data)).toBe(false);
  const locks = [await lockFolder(data, 'up'), await lockFolder(node, 'up')];
  removeData(data, [node]);
  expect(readdirSync(data).toSorted()).toEqual(['.gitignore', 'folder.holder.json', 'folder.lock', 'n1']);
  expect(readdirSync(node).toSorted()).toEqual(['.gitignore', 'folder.holder.json', 'folder.lock']);
  expect(hasUnfinishedRemoval(data)).toBe(false);
  await expect(lockFolder(node, 'node')).rejects.toMatchObject({ code: 'FOLDER_IN_USE' });
  for (const lock of locks) lock.release();
});

test('a removal that fails in between leaves word, and the next one finishes it', () => {
  const { data, node } = dataFolder();
  // The missing folder of n2 makes the removal fail halfway, as a kill would.
  expect(() => removeData(data, [node, join(data, 'n2')])).toThrow('ENOENT');
  expect(existsSync(join(node, 'log'))).toBe(false);
  expect(existsSync(join(data, 'graph.db')), 'half of it is there').toBe(true);
  expect(() => refuseHalfRemoved(data)).toThrow(/partly deleted.*Run `up` to finish/);
  removeData(data, [node]);
  expect(readdirSync(data)).toEqual(['n1']);
  expect(() => refuseHalfRemoved(data)).not.toThrow();
});
