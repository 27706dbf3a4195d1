import { DatabaseSync } from 'node:sqlite';
import { encodeCursor, encodeGlobalId } from '#server/graph/opaque-text.ts';
import { idsPerEntryMax, type EntityId } from '#server/graph/identifiers.ts';
import { sqliteFileOf } from '#server/store/open-store.ts';
import { connectToMysql } from '#tests/support/services/mysql-connection.ts';

/** Number of friends of the person. The data looks as if a thousand commits had added a thousand each. */
export const longListLength = 1_000_000;
/**
 * Number of entries that must be in the log first. The new ids refer to these entries, at positions within an entry
 * that are rarely used.
 */
export const entriesNeeded = 1_000;

const perEntry = 1_000;
const firstPosition = 2_048;
const firstTimeMs = 1_700_000_000_000;
const entryMs = 60_000;
/** Two hundred lists with a hundred friends each. Their owners are not among the person's oldest friends. */
const shortListEntries = [500, 700] as const;
const shortListLength = 100;

const digits = Array.from({ length: 10 }, (_, digit) => `select ${digit}${digit === 0 ? ' as d' : ''}`).join(
  ' union all ',
);
export const numbers = `with digit as (${digits}), number as (select a.d * 100 + b.d * 10 + c.d as n from digit a, digit b, digit c)`;
export const people = 'number e, number p';
/** Expressions of the entry `e.n` and the position in it, `p.n`. */
export const id = idAt('e.n', 'p.n');
const time = `${firstTimeMs} + e.n * ${entryMs}`;
const name = `e.n * ${perEntry} + p.n`;

/**
 * Writes a person's million friends directly into the tables while no node runs: entities, keys, both directions of
 * each friendship, and counts, but no search words. A thousand friendships share the same time, as after an import.
 */
export async function writeLongList(databaseUrl: string, person: EntityId): Promise<void> {
  const inOrder = 'order by e.n, p.n';
  const isShort = `e.n >= ${shortListEntries[0]} and e.n < ${shortListEntries[1]} and p.n between 1 and ${shortListLength}`;
  const shortOwner = idAt('e.n', '0');
  const edges = (from: string, to: string, where: string): string =>
    `insert into association (from_id, type, to_id, time, properties, version) ${numbers}
     select ${from}, 'friend', ${to}, ${time}, '{}', e.n + 1 from ${people} where ${where} ${inOrder}`;
  await runAll(databaseUrl, [
    `insert into entity (id, type, properties, created_at, updated_at, version, deleting_key, shuffle) ${numbers}
     select ${id}, 'User', concat('{"handle":"m', ${name}, '","name":"Friend ', ${name}, '"}'), ${time}, ${time}, e.n + 1, null, ${id}
     from ${people} where true ${inOrder}`,
    `insert into entity_key (type, unique_key, id) ${numbers}
     select 'User', concat('m', ${name}), ${id} from ${people} where true ${inOrder}`,
    `update entity_type_count set count = count + ${longListLength} where type = 'User'`,
    edges(String(person), id, 'true'),
    edges(id, String(person), 'true'),
    edges(shortOwner, id, isShort),
    edges(id, shortOwner, isShort),
    `insert into association_count (from_id, type, count)
     select from_id, type, count(*) from association where type = 'friend' group by from_id, type`,
  ]);
}

/** The nth friend, latest first. */
export function friendAt(position: number): { readonly id: EntityId; readonly cursor: string } {
  const number = longListLength - 1 - position;
  const entry = Math.floor(number / perEntry);
  const to = idOf(entry, number % perEntry);
  return { id: to, cursor: encodeCursor({ time: firstTimeMs + entry * entryMs, to }) };
}

/** People with a list of a hundred friends. */
export function shortListOwners(): readonly string[] {
  const [first, end] = shortListEntries;
  return Array.from({ length: end - first }, (_, position) => encodeGlobalId('User', idOf(first + position, 0)));
}

function idOf(entry: number, position: number): EntityId {
  return ((entry + 1) * idsPerEntryMax + firstPosition + position) as EntityId;
}

function idAt(entry: string, position: string): string {
  return `((${entry} + 1) * ${idsPerEntryMax} + ${firstPosition} + ${position})`;
}

export async function runAll(databaseUrl: string, statements: readonly string[]): Promise<void> {
  const file = sqliteFileOf(databaseUrl);
  if (file !== null) {
    const database = new DatabaseSync(file);
    for (const sql of statements) database.exec(sql);
    database.close();
    return;
  }
  const connection = await connectToMysql(databaseUrl);
  try {
    for (const sql of statements) await connection.query(sql);
  } finally {
    await connection.end();
  }
}
