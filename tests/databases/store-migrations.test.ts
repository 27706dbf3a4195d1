// Goal: a database is migrated to the tables of a newer version while it serves, even if this is interrupted or other versions write.
// Method: a migration that copies the properties of entities into a new table, two rows per transaction.
import { sql } from 'kysely';
import { expect, it, onTestFinished } from 'vitest';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { StoreError } from '#server/graph/store-port.ts';
import { insertInto } from '#server/store/engine.ts';
import type { Migration } from '#server/store/migrations.ts';
import { engineAt, openStore } from '#server/store/open-store.ts';
import { entryWith, userPut } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryStore } from '#tests/support/services/test-databases.ts';
import { waitFor } from '#tests/support/wait.ts';

const log = { info: () => undefined, warn: () => undefined };
const rowsPerStep = 2;

/** `stepsMax`: the step after these fails, as if the node had been killed. */
function titles(stepsMax = Number.POSITIVE_INFINITY): Migration & { steps: number } {
  const migration: Migration & { steps: number } = {
    steps: 0,
    name: 'titles',
    tables: { entity_title: { columns: { id: 'number', title: 'json' }, primaryKey: ['id'], indexes: {} } },
    backfill: async (db, { after, flavour }) => {
      if (migration.steps === stepsMax) throw new Error('killed');
      const page = await db
        .selectFrom('entity')
        .select(['id', 'properties'])
        .where('id', '>', after as never)
        .orderBy('id')
        .limit(rowsPerStep)
        .execute();
      const position = page.at(-1)?.id;
      if (position === undefined) return { rows: [], position: null };
      migration.steps += 1;
      const head = `${flavour === 'sqlite' ? 'insert or replace' : 'replace'} into entity_title (id, title) values `;
      const values = page.flatMap(({ id, properties }) => [id, properties]);
      return { rows: [{ ...insertInto('entity_title', ['id', 'title'], values), head }], position };
    },
  };
  return migration;
}

function userEntry(index: number): ReturnType<typeof entryWith> {
  return entryWith(index, [userPut(index, { handle: `u${index}`, name: 'A name' })]);
}

await describeEveryStore('migrations of a store', (position) => {
  const open = async (url: string, migrations: readonly Migration[]) => {
    const store = openStore(url, { timeoutMs: 60_000, log, migrations });
    onTestFinished(() => store.close());
    await store.open();
    return store;
  };
  const titled = async (url: string): Promise<number> => {
    const engine = engineAt(url, { timeoutMs: 60_000, log });
    try {
      await engine.open();
      const { rows } = await sql<{ n: number }>`select count(*) as n from entity_title`.execute(engine.db);
      return Number(rows[0]?.n);
    } finally {
      await engine.close();
    }
  };
  const write = (from: number, count: number) => {
    const entries = Array.from({ length: count }, (_, nth) => userEntry(from + nth + 1));
    return { after: from as LogIndex, entries };
  };

  it('include rows that an older version wrote before them or between them', async () => {
    const url = position.freshUrl();
    const old = await open(url, []);
    await old.claim(claimOf(1));
    await old.materialize({ ...claimOf(1), ...write(0, 5) });
    await old.close();

    const killed = titles(1);
    const first = await open(url, [killed]);
    await first.claim(claimOf(2));
    await waitFor('one step', () => killed.steps === 1);
    // The store accepts writes during the migration.
    await first.materialize({ ...claimOf(2), ...write(5, 1) });
    expect(await titled(url)).toBe(rowsPerStep);
    await first.close();

    const rest = titles();
    const second = await open(url, [rest]);
    await second.claim(claimOf(3));
    await waitFor('all rows', async () => (await titled(url)) === 6);
    // The migration continued where the first one was interrupted.
    expect(rest.steps).toBe(2);
    await second.close();

    const older = await open(url, []);
    await older.claim(claimOf(4));
    await older.materialize({ ...claimOf(4), ...write(6, 1) });
    await older.close();
    const again = titles();
    const third = await open(url, [again]);
    await third.claim(claimOf(5));
    await waitFor('the row of the older version', async () => (await titled(url)) === 7);
    await third.close();

    const done = titles();
    const last = await open(url, [done]);
    await last.claim(claimOf(6));
    await last.materialize({ ...claimOf(6), ...write(7, 1) });
    expect(done.steps).toBe(0);
  });

  it('go on after a step that failed, also if nothing is written', async () => {
    const url = position.freshUrl();
    const old = await open(url, []);
    await old.claim(claimOf(1));
    await old.materialize({ ...claimOf(1), ...write(0, 5) });
    await old.close();

    let failures = 0;
    const { backfill, ...rest } = titles();
    const failing: Migration = {
      ...rest,
      backfill: async (...step) => {
        failures += 1;
        if (failures % 2 === 1) throw new StoreError('unavailable', 'the database restarts');
        return backfill(...step);
      },
    };
    const store = await open(url, [failing]);
    await store.claim(claimOf(2));
    await waitFor('all rows', async () => (await titled(url)) === 5);
  });

  it('run once if two nodes begin them at the same time', async () => {
    const url = position.freshUrl();
    const [one, other] = [await open(url, [titles()]), await open(url, [titles()])];
    await Promise.allSettled([one.claim(claimOf(1, 'n1')), other.claim(claimOf(2, 'n2'))]);
    await waitFor('the later claim', () => other.claim(claimOf(2, 'n2')).then(() => true));
    await other.materialize({ ...claimOf(2, 'n2'), ...write(0, 1) });
    expect(await titled(url)).toBe(0);
  });
});
