import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { databaseOwner } from './backup.ts';

test('a SQLite file outside the data folder says whose graph it holds', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'database-owner-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'graph.db');
  const place = { databaseUrl: `sqlite:${file}`, dataFolder: join(folder, 'data') };
  expect(await databaseOwner(place), 'no file').toBeNull();
  const database = new DatabaseSync(file);
  expect(await databaseOwner(place), 'no tables').toBeNull();
  database.exec(
    "create table materialized (id int, cluster text, log_index int); insert into materialized values (1, '', 0)",
  );
  expect(await databaseOwner(place), 'tables of nobody').toBeNull();
  database.exec("update materialized set cluster = 'abc'");
  database.close();
  expect(await databaseOwner(place)).toBe('abc');
  expect(await databaseOwner({ ...place, dataFolder: folder }), 'it goes with the folder').toBeNull();
});
