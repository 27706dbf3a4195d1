import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { StatementTooLarge } from '#server/graph/store-port.ts';
import { MemoryEngine, SqliteEngine } from './sqlite-engine.ts';
import { SqliteThread, timeFor } from './sqlite-thread.ts';

it('gives a transaction more time if it has many rows', () => {
  const first = { sql: '', parameters: [] };
  const timeOf = (count: number): number => {
    const rows = [{ head: '', row: '', joiner: '', tail: '', width: 2, rowsMax: 1, values: Array(2 * count).fill(0) }];
    return timeFor({ first, rows, last: [] }, 5_000);
  };
  expect(timeOf(100)).toBe(5_000);
  expect(timeOf(500_000)).toBeGreaterThanOrEqual(100_000);
});

it('answers after it was prepared, closed, and prepared again', async () => {
  const folder = testFolder();
  const file = join(folder, 'graph.db');
  const thread = new SqliteThread({ file, use: 'write', timeoutMs: 60_000, lockWaitMs: 1_000 });
  for (let times = 0; times < 2; times += 1) {
    thread.prepare();
    expect(existsSync(file)).toBe(times > 0);
    const { rows } = await thread.execute('select 1 as one', []);
    expect(rows).toEqual([{ one: 1 }]);
    await thread.close();
  }
  thread.prepare();
  await thread.close();
});

it('reads nothing between being closed and being opened again', async () => {
  const file = join(testFolder(), 'graph.db');
  const engine = new SqliteEngine({ file, timeoutMs: 60_000, log: { info: () => undefined, warn: () => undefined } });
  onTestFinished(() => engine.close());
  const read = () => engine.read([[{ sql: 'select 1 as one', parameters: [] }]]);
  await engine.open();
  await engine.close();
  rmSync(file);
  await expect(read()).rejects.toThrow('the database was closed');
  expect(existsSync(file)).toBe(false);
  await engine.open();
  expect(await read()).toHaveLength(1);
});

it('tells a statement that is too large from other failures', async () => {
  const memory = new MemoryEngine();
  const thread = new SqliteThread({ file: ':memory:', use: 'write', timeoutMs: 60_000, lockWaitMs: 1_000 });
  onTestFinished(async () => {
    await Promise.all([memory.close(), thread.close()]);
  });
  for (const send of [
    (sql: string) => memory.read([[{ sql, parameters: [] }]]),
    (sql: string) => thread.execute(sql, []),
  ]) {
    await expect(send(`select ?${' or ?'.repeat(1_100)}`)).rejects.toBeInstanceOf(StatementTooLarge);
    await expect(send(`select 1 in (?${',?'.repeat(40_000)})`)).rejects.toBeInstanceOf(StatementTooLarge);
    await expect(send('select 1 from missing')).rejects.not.toBeInstanceOf(StatementTooLarge);
  }
});
