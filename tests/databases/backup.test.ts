// Goal: a backup holds the graph as it was at one moment, although the database is written to all the time, and can be restored into every
// kind of database. An incomplete backup is refused, and changes nothing.
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, it } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { valueForm } from '#server/graph/query/property-indexes.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { restore } from '#server/node/backup.ts';
import { backUpStore, markAt, propertiesAt, restoreStore } from '#server/store/backup-store.ts';
import { runCommand } from '#tests/support/command-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { countPut, entryWith, friendPut, userPut } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryStore, withStore } from '#tests/support/services/test-databases.ts';

const options = { timeoutMs: 60_000, log: { info: () => {}, warn: () => {} } };
const folder = testFolder();
let files = 0;
const newFile = (): string => join(folder, `backup-${++files}.db`);

const names = [`O'Brien \\ "x"?`, '李 小龙 🎈', 'trailing ', '', 'é'] as const;
/** More rows than a backup reads, or a restore writes, with one statement. */
const entriesMin = 45;
const peoplePerEntry = 50;
const owner = claimOf(4);
/** An index makes the store create further tables. */
const name = { name: 'name', kind: 'String', list: false, required: true, defaultValue: undefined } as const;
const indexes = [{ type: 'User', property: name, form: valueForm(name) }];

/** Entry n creates the nth group of people, and makes each of them a friend of the first person. */
function entry(index: number) {
  const ids = Array.from({ length: peoplePerEntry }, (_, nth) => (index - 1) * peoplePerEntry + nth + 1);
  return entryWith(
    index,
    ids.flatMap((id) => [
      userPut(id, { handle: `person ${id}`, name: names[id % names.length] ?? '' }),
      ...(id === 1 ? [] : [friendPut(1, id, id), friendPut(id, 1, id), countPut(id, 1), countPut(1, id - 1)]),
    ]),
  );
}

async function writeEntry(store: GraphStore, index: number): Promise<void> {
  await store.materialize({ ...owner, after: (index - 1) as LogIndex, entries: [entry(index)] });
}

/** Every row of every table, but for what the owner of the database changes in it. */
function rowsOf(backup: string): Readonly<Record<string, unknown>> {
  const database = new DatabaseSync(backup, { readOnly: true });
  const tables = database.prepare(`select name from sqlite_master where type = 'table' order by name`).all();
  const rows = tables.map(({ name }) => [name, database.prepare(`select * from ${String(name)}`).all()] as const);
  database.close();
  return Object.fromEntries(rows);
}

await describeEveryStore('a backup', (databases) => {
  it('has nothing of deleted entities, not even in an index that has left the schema', async () => {
    const [url, file] = [databases.freshUrl(), newFile()];
    const ids = Array.from({ length: 200 }, (_, nth) => (nth + 1) as EntityId);
    const entries = [
      entryWith(
        1,
        ids.map((id) => userPut(id, { handle: `p${id}`, name: id === 1 ? 'stays' : 'secret' })),
      ),
      entryWith(
        2,
        ids.slice(1).map((id) => ({ kind: 'entity-removed', id, type: 'User' })),
      ),
    ];
    for (const [after, each] of entries.entries()) {
      const write = async (store: GraphStore): Promise<void> => {
        await store.claim(owner);
        await store.materialize({ ...owner, after: after as LogIndex, entries: [each] });
      };
      await withStore(url, write, after === 0 ? { indexes } : {});
    }
    await backUpStore(url, file, options);
    expect(['stays', 'secret'].filter((text) => readFileSync(file).includes(text))).toEqual(['stays']);
    expect([...(await propertiesAt(url, ids, options))]).toEqual([[1, { handle: 'p1', name: 'stays' }]]);
  });

  it('holds the graph of one moment while it is written to, and can be restored into this database and into SQLite', async () => {
    const url = databases.freshUrl();
    const backup = newFile();
    await withStore(
      url,
      async (store) => {
        await store.claim(owner);
        const entries = Array.from({ length: entriesMin }, (_, nth) => entry(nth + 1));
        await store.materialize({ ...owner, after: 0 as LogIndex, entries });
        let written = entriesMin;
        const making = { isDone: false };
        const made = backUpStore(url, backup, options).finally(() => (making.isDone = true));
        while (!making.isDone) await writeEntry(store, ++written);
        const { index } = await made;
        expect(index).toBeGreaterThanOrEqual(entriesMin);
        expect(written).toBeGreaterThan(entriesMin);
        const { entity, association, applied_mutation: mutations } = rowsOf(backup);
        expect(entity).toHaveLength(index * peoplePerEntry);
        expect(association).toHaveLength(2 * (index * peoplePerEntry - 1));
        expect(mutations).toHaveLength(index);
        expect(Object.keys(rowsOf(backup))).toEqual(expect.arrayContaining(['entity_value', 'migration']));
      },
      { indexes },
    );
    for (const target of [databases.freshUrl(), `sqlite:${newFile()}`, url]) {
      await restoreStore(backup, target, options);
      const again = newFile();
      expect(await backUpStore(target, again, options)).toEqual(await markAt(target, options));
      expect(rowsOf(again)).toEqual(rowsOf(backup));
    }
    // A store can go on from there.
    await withStore(url, async (store) => {
      const { index } = await store.claim(claimOf(5));
      await store.materialize({ ...claimOf(5), after: index, entries: [entry(index + 1)] });
    });
  });

  it('of more pictures than the heap has space for is written and restored', async () => {
    const url = databases.freshUrl();
    const [pictures, heapMegabytes] = [250, 64];
    await withStore(url, async (store) => {
      await store.claim(owner);
      for (let index = 1; index <= pictures; index++) {
        const put = userPut(index, { handle: `${index}`, name: 'picture.'.repeat(50_000) });
        await store.materialize({ ...owner, after: (index - 1) as LogIndex, entries: [entryWith(index, [put])] });
      }
    });
    const nowhere = `http://127.0.0.1:${(await freePorts(1))[0]}`;
    const [backup, copy] = [newFile(), databases.freshUrl()];
    const run = (...words: readonly string[]) =>
      runCommand([...words, '--data', folder, '--url', nowhere], {
        nodeOptions: [`--max-old-space-size=${heapMegabytes}`],
      });
    await run('backup', backup, '--database', url);
    expect(statSync(backup).size).toBeGreaterThan(pictures * 400_000);
    await run('restore', backup, '--database', copy);
    expect(await markAt(copy, options)).toEqual({ cluster: 'test-cluster', index: pictures });
  });

  it('that is incomplete is refused, and the database stays as it is', async () => {
    const url = databases.freshUrl();
    await withStore(url, async (store) => {
      await store.claim(owner);
      await writeEntry(store, 1);
    });
    const [whole, part] = [newFile(), newFile()];
    await backUpStore(url, whole, options);
    await withStore(url, async (store) => {
      await store.claim(owner);
      await writeEntry(store, 2);
    });
    const bytes = readFileSync(whole);
    for (const share of [0.1, 0.5, 0.99]) {
      writeFileSync(part, bytes.subarray(0, Math.floor(bytes.length * share)));
      const restored = restore({
        file: part,
        databaseUrl: url,
        dataFolder: folder,
        confirm: () => Promise.resolve(true),
      });
      await expect(restored).rejects.toThrow('is incomplete');
    }
    expect(await markAt(url, options)).toEqual({ cluster: 'test-cluster', index: 2 });
  });
});
