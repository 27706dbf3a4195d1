import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { databaseOwner } from './backup.ts';

test('a SQLite file outside the data folder says whose graph it holds', async () => {
  const folder = testFolder();
  const file = join(folder, 'graph.db');
  const config = { databaseUrl: `sqlite:${file}`, dataFolder: join(folder, 'data') };
  expect(await databaseOwner(config), 'no file').toBeNull();
  const database = new DatabaseSync(file);
  expect(await databaseOwner(config), 'no tables').toBeNull();
  database.exec(
    "create table materialized (id int, cluster text, log_index int); insert into materialized values (1, '', 0)",
  );
  expect(await databaseOwner(config), 'tables of nobody').toBeNull();
  database.exec("update materialized set cluster = 'abc'");
  database.close();
  expect(await databaseOwner(config)).toBe('abc');
  expect(await databaseOwner({ ...config, dataFolder: folder }), 'it goes with the folder').toBeNull();
});
