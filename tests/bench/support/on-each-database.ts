import { privateDatabase } from '#tests/support/services/services.ts';
import type { DatabaseService } from '#tests/support/services/service.ts';
import { zero, type BenchRow } from './row.ts';

/**
 * Runs the same with SQLite and then with the available database server. `databaseUrl` and `server` are null for
 * SQLite.
 */
export async function onEachDatabase(
  measure: (name: string, databaseUrl: string | null, server: DatabaseService | null) => Promise<readonly BenchRow[]>,
): Promise<readonly BenchRow[]> {
  const rows = await measure('SQLite', null, null);
  const database = await privateDatabase();
  if (database.kind === 'none') return [...rows, leftOut(database.reason)];
  try {
    return [...rows, ...(await measure(database.name, database.url, database))];
  } finally {
    await database.stop();
  }
}

/** A run that could not measure everything fails, since it may hide a regression. */
export function leftOut(reason: string): BenchRow {
  return { name: 'left out', measured: 1, unit: 'runs', target: zero, note: reason };
}
