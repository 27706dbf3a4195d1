// Goal: whatever makes a transaction too large for the server, its rows arrive, and nobody reads half an entry. Method: a
// server whose binary log takes transactions of 32 KiB.
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { newFolder } from '#tests/functions/app-with-functions.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { AppliedEntry, Effect } from '#server/graph/payload/log-payload.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { backUpStore, restoreStore } from '#server/store/backup-store.ts';
import { openRecoveredStore } from '#server/store/recovered-store.ts';
import { entryWith, expiryEntry, userPut } from '#tests/support/graphs/store-entries.ts';
import { privateDatabaseServer } from '#tests/support/services/private-database.ts';
import type { DatabaseService } from '#tests/support/services/service.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { claimOf, withStore } from '#tests/support/services/test-databases.ts';
import { connectToMysql } from '#tests/support/services/mysql-connection.ts';

const options = { timeoutMs: 10_000, log: { info: () => {}, warn: () => {} } };
const ids = Array.from({ length: 100 }, (_, nth) => (nth + 1) as EntityId);
const name = Array.from({ length: 79 }, (_, nth) => `w${nth}`).join(' ');
const puts = ids.map((id) => userPut(id, { handle: 'h', name }));
const removals = ids.map((id): Effect => ({ kind: 'entity-removed', id, type: 'User' }));
const [full, empty] = [
  { entities: 100, words: 8_000, counted: 100, marks: 1 },
  { entities: 0, words: 0, counted: 0, marks: 1 },
];

async function run(url: string, statement: string): Promise<unknown> {
  const connection = await connectToMysql(url);
  const [rows] = await connection.query(statement);
  await connection.end();
  return [rows].flat()[0];
}

const rowsAt = (url: string) =>
  run(
    url,
    `select (select count(*) from entity) entities, (select count(*) from entity_word) words,
      (select count from entity_type_count) counted, (select count(*) from materialized) marks`,
  );

function write(store: GraphStore, entries: readonly AppliedEntry[], epoch = 1): Promise<void> {
  return store.materialize({ ...claimOf(epoch), after: ((entries[0]?.index ?? 0) - 1) as LogIndex, entries });
}

/** The index of a read, and how many people it finds. */
async function read(store: GraphStore): Promise<string> {
  const keys = ids.map((id) => ({ kind: 'entity', id }) as const);
  const { asOfIndex, values } = await store.read({ keys, queries: [], mutations: [] });
  return `${asOfIndex}: ${values.filter((value) => value.kind === 'entity' && value.entity !== null).length}`;
}

const server = await privateDatabaseServer({ serverId: 1, flushLogAtCommit: 0 });

describeWithService<DatabaseService>(
  'a server that limits transactions',
  server ?? { kind: 'none', reason: 'no mariadbd or mysqld' },
  (service) => {
    const limit = (bytes: number) =>
      run(
        new URL('/', service.url).href,
        `set global binlog_format = 'ROW', global binlog_cache_size = 4096, global max_binlog_cache_size = ${bytes}`,
      );
    beforeAll(async () => {
      await limit(32_768);
    });

    it.each([
      ['one entry', [entryWith(2, removals)]],
      ['many entries', removals.map((effect, nth) => entryWith(2 + nth, [effect]))],
    ])('takes a large entry, which is read whole or not at all, and its deletion by %s', async (_, deletion) => {
      const url = service.freshUrl();
      await withStore(url, async (store) => {
        await store.claim(claimOf(1));
        const readAlong = async (): Promise<string> => {
          const found = await read(store);
          return found === '0: 0' ? readAlong() : found;
        };
        const [found] = await Promise.all([readAlong(), write(store, [entryWith(1, puts)])]);
        expect([found, await rowsAt(url)]).toEqual(['1: 100', full]);
        await write(store, deletion);
        expect(await rowsAt(url)).toEqual(empty);
      });
    });

    it('takes a backfill, a restore and the expiry of keys', async () => {
      const [url, copy, file] = [service.freshUrl(), service.freshUrl(), join(newFolder(), 'backup.db')];
      const entries = Array.from({ length: 1_000 }, (_, nth) => entryWith(1 + nth, nth === 0 ? puts : []));
      await withStore(url, (store) => store.claim(claimOf(1)).then(() => write(store, entries)), { searched: [] });
      await withStore(url, async (store) => {
        await store.claim(claimOf(1));
        await expect.poll(() => rowsAt(url), { timeout: 60_000 }).toEqual(full);
        await backUpStore(url, file, options);
        for (let index = 1_001; index < 1_020; index++) await write(store, [expiryEntry(index, 1_001)]);
        expect(await run(url, 'select count(*) kept from applied_mutation')).toEqual({ kept: 0 });
      });
      await restoreStore(file, copy, options);
      expect(await rowsAt(copy)).toEqual(full);
    });

    it('is not read or recovered with a part of an entry, and the next leader writes the rest', async () => {
      const url = service.freshUrl();
      const entry = entryWith(1, [...puts, userPut(101, { handle: '', name: ' '.repeat(50_000) })]);
      await withStore(url, async (store) => {
        await store.claim(claimOf(1));
        await expect(write(store, [entry])).rejects.toMatchObject({ kind: 'unavailable' });
      });
      await expect(openRecoveredStore(url, options)).rejects.toThrow('only a part of a large commit');
      await limit(131_072);
      await withStore(url, async (store) => {
        await store.claim(claimOf(2));
        await expect(read(store)).rejects.toThrow('only a part of a large commit');
        await write(store, [entry, entryWith(2, [{ kind: 'entity-removed', id: 101 as EntityId, type: 'User' }])], 2);
        expect([await read(store), await rowsAt(url)]).toEqual(['2: 100', full]);
      });
    });
  },
);
