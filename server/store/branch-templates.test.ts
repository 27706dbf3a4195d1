import { DatabaseSync } from 'node:sqlite';
import { DummyDriver, Kysely, SqliteAdapter, SqliteIntrospector, SqliteQueryCompiler } from 'kysely';
import { expect, onTestFinished, test } from 'vitest';
import { compileBranches } from './branch-templates.ts';
import type { Tables } from './tables.ts';

const branches = compileBranches(
  new Kysely<Tables>({
    dialect: {
      createAdapter: () => new SqliteAdapter(),
      createDriver: () => new DummyDriver(),
      createIntrospector: (db) => new SqliteIntrospector(db),
      createQueryCompiler: () => new SqliteQueryCompiler(),
    },
  }),
  'sqlite',
);

/** The steps in which SQLite would execute the statement on a table with this index. */
function planOf(statement: string, index: string): string {
  const db = new DatabaseSync(':memory:');
  onTestFinished(() => db.close());
  db.exec(`create table association_count (from_id integer, type text, count integer, primary key (from_id, type)) without rowid;
    create index by_count on association_count (${index})`);
  const steps = db.prepare(`explain query plan ${statement}`).all(null, 'friend', 20);
  return steps.map(({ detail }) => detail).join('\n');
}

test('the list of the most connected is read in the order of an index', () => {
  const sort = 'USE TEMP B-TREE';
  expect(planOf(branches.mostConnected, 'type, count desc, from_id')).not.toContain(sort);
  expect(planOf(branches.mostConnected, 'type, count, from_id')).toContain(sort);
});
