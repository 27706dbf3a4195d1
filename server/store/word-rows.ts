/** The rows of the index of words. */
import { sql, type RawBuilder } from 'kysely';
import { lastCharacter } from '#server/graph/query/property-indexes.ts';
import type { Flavour } from './tables.ts';

/** The table with the words of the type. `byId`: the database, if it must read the rows by the ids of their entities. */
export function wordRows(
  { isRanked }: { readonly isRanked: boolean },
  alias: 'v' | 'o' | 'w',
  byId: Flavour | null,
): RawBuilder<unknown> {
  const table = isRanked ? 'counted_word' : 'entity_word';
  const hint = byId === 'sqlite' ? `indexed by ${table}_by_id` : `force index (${table}_by_id)`;
  return sql.raw(`${table} as ${alias} ${byId === null ? '' : hint}`);
}

export function beginsWith(row: RawBuilder<unknown>, text: string): RawBuilder<unknown> {
  return sql`${row}.word >= ${text} and ${row}.word < ${text + lastCharacter}`;
}
