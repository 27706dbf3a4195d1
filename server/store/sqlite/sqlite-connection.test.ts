import { once } from 'node:events';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { RowWrite } from '../engine.ts';
import { SqliteConnection } from './sqlite-connection.ts';

const walBytesMax = 1_000_000;
const text = 'x'.repeat(100_000);

/** Two connections read alternately. Each begins before the other one ends, so there is always a reader. */
const readers = `
  const { DatabaseSync } = require('node:sqlite');
  const { parentPort, workerData } = require('node:worker_threads');
  let [last, next] = [0, 1].map(() => {
    const database = new DatabaseSync(workerData, { timeout: 5000 });
    return { database, read: database.prepare('select count(*) from note') };
  });
  const begin = ({ database, read }) => {
    database.exec('begin');
    read.get();
  };
  begin(last);
  parentPort.postMessage('reading');
  for (;;) {
    begin(next);
    last.database.exec('rollback');
    [last, next] = [next, last];
  }`;

/** On a busy machine an attempt may fail, and the next one comes seconds later. */
const timeout = 60_000;

test('a large WAL is emptied although somebody reads at every moment', { timeout }, async () => {
  const folder = testFolder();
  const file = join(folder, 'graph.db');
  const writer = new SqliteConnection({ file, use: 'write', lockWaitMs: 1_000, walBytesMax });
  writer.execute('create table note (id integer primary key, text text)', []);
  writer.execute('insert into note values (0, ?)', ['']);
  const reading = new Worker(readers, { eval: true, workerData: file });
  onTestFinished(async () => {
    await reading.terminate();
    writer.close();
  });
  await once(reading, 'message');

  const first = { sql: 'update note set text = text where id = 0', parameters: [] };
  const row = { head: 'insert into note values ', row: '(?, ?)', joiner: ', ', tail: '', width: 2, rowsMax: 1 };
  const walBytes = (): number => statSync(`${file}-wal`).size;
  let before = 0;
  for (let id = 1; walBytes() >= before; id++) {
    before = walBytes();
    const rows: readonly RowWrite[] = [{ ...row, values: [id, text] }];
    expect(writer.write({ first, rows, last: [] })).toEqual([]);
  }
  expect(before).toBeGreaterThan(walBytesMax);
  expect(walBytes()).toBeLessThan(walBytesMax);
});
