/** Goal: long names of types work in MySQL and MariaDB as they do in SQLite, also in tables that version 0.1.0 has created. */
import { expect, it } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { entryWith } from '#tests/support/graphs/store-entries.ts';
import { describeWithService, sharedDatabase } from '#tests/support/services/services.ts';
import { claimOf, withStore } from '#tests/support/services/test-databases.ts';
import { connectToMysql } from '#tests/support/services/mysql-connection.ts';

const database = await sharedDatabase();

describeWithService('names in MySQL', database, (service) => {
  it.each([
    ['an entity type', (name: string) => `type ${name} @entity { text: String }`],
    ['an association type', (name: string) => `type Note @entity { links: [Note!]! @association(type: "${name}") }`],
    ['an indexed property', (name: string) => `type Note @entity { ${name}: Int @index }`],
  ])('starts only if the name of %s fits', async (_kind, schemaWith) => {
    const options = { data: testFolder(), env: { DATABASE_URL: service.freshUrl() } };
    await expect(startPatiently({ ...options, schema: schemaWith('t'.repeat(192)) })).rejects.toMatchObject({
      code: 'SCHEMA_CONTRADICTION',
      message: expect.stringContaining('192 characters; in MySQL at most 191 fit'),
    });
    const graph = await startPatiently({ ...options, schema: schemaWith('t'.repeat(191)) });
    await graph.stop();
  });

  it('takes long names of types, also in the tables of version 0.1.0', async () => {
    const url = service.freshUrl();
    await withStore(url, async (store) => {
      await store.claim(claimOf(1));
    });
    const type = 'T'.repeat(100);
    const write = (store: GraphStore, epoch: number, id: number): Promise<void> => {
      const entity = {
        id: id as EntityId,
        type,
        properties: {},
        createdAt: 1,
        updatedAt: 1,
        version: id as LogIndex,
        deletingKey: null,
      };
      const key = { kind: 'key-put', type, key: `h${id}`, id: id as EntityId } as const;
      const effects = [{ kind: 'entity-put', created: true, entity } as const, key];
      return store.materialize({ ...claimOf(epoch), after: (id - 1) as LogIndex, entries: [entryWith(id, effects)] });
    };
    await withStore(url, async (store) => {
      await store.claim(claimOf(2));
      await write(store, 2, 1);
    });
    const tables = ['entity', 'entity_key', 'entity_type_count'];
    const connection = await connectToMysql(url);
    for (const table of tables) {
      await connection.query(`delete from ${table}`);
      await connection.query(`alter table ${table} modify type varchar(64) not null`);
    }
    await connection.query('create table of_another_app (name varchar(64) null)');
    await connection.end();
    await withStore(url, async (store) => {
      await store.claim(claimOf(3));
      await write(store, 3, 2);
    });
    const later = await connectToMysql(url);
    const [rows] = await later.query(
      "select table_name as tableName, character_maximum_length as length from information_schema.columns where table_schema = database() and column_name in ('type', 'name') and data_type = 'varchar'",
    );
    const lengths = new Map(
      (rows as { tableName: string; length: number }[]).map((row) => [row.tableName, row.length]),
    );
    expect([...tables, 'of_another_app'].map((table) => lengths.get(table))).toEqual([191, 191, 191, 64]);
    await later.end();
  });
});
