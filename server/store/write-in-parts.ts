/**
 * Galera and Group Replication limit the size of a transaction. Rows that exceed the limit are written in several.
 * If they are those of one entry, the database is between two entries for a while. A second row of `materialized` says
 * so, and nothing reads the graph until the entry is complete. Effects are absolute, so any leader can write it again.
 */
import { sql, type Kysely } from 'kysely';
import { StoreError } from '#server/graph/store-port.ts';
import type { Engine, Guard, Parts, RowWrite, Statement, WriteTransaction } from './engine.ts';
import type { Tables } from './tables.ts';

/** The server has refused a transaction, as it does with one that is too large. Nothing of it was written. */
export class TooLarge extends StoreError {
  constructor(message: string, options?: ErrorOptions) {
    super('unavailable', message, options);
  }
}

export class PartlyWritten extends StoreError {
  constructor() {
    super(
      'unavailable',
      'the database holds only a part of a large commit: try again when the leader has written the rest',
    );
  }
}

/** The id of the second row. It counts only while it has the log index of the first. */
const partlyWrittenId = 2;

export function selectPartlyWritten(table = 'materialized'): string {
  return `select 1 from ${table} where id = ${partlyWrittenId} and log_index = (select log_index from ${table} where id = 1)`;
}

export async function isPartlyWritten(db: Kysely<Tables>): Promise<boolean> {
  return (await sql.raw(selectPartlyWritten()).execute(db)).rows.length > 0;
}

/**
 * The statements around rows that only the owner may write. They change the row of `materialized` and change it back:
 * a claim on another server of a group conflicts with a change, but not with a lock.
 */
export function asOwner({ cluster, epoch, owner }: Guard): Parts {
  const owned = 'update materialized set epoch = epoch + 1 where id = 1 and cluster = ? and epoch = ? and owner = ?';
  return {
    first: { sql: owned, parameters: [cluster, epoch, owner] },
    last: [{ sql: 'update materialized set epoch = ? where id = 1', parameters: [epoch] }],
  };
}

/** The statements around each part of the entry that follows `after`. */
export function partsOfEntry(guard: Guard, after: number): Parts {
  const { first, last } = asOwner(guard);
  const mark = `replace into materialized (id, cluster, epoch, log_index, log_term, owner, expired_before)
    values (${partlyWrittenId}, '', 0, ?, 0, '', 0)`;
  return {
    first: { sql: `${first.sql} and log_index = ?`, parameters: [...first.parameters, after] },
    last: [...last, { sql: mark, parameters: [after] }],
  };
}

/** For the transaction that completes the entry. */
export const endOfParts: Statement = { sql: `delete from materialized where id = ${partlyWrittenId}`, parameters: [] };

/** Tries one transaction first. It is for rows that nobody relies on before all of them are written. */
export function writeAnySize(engine: Engine, whole: WriteTransaction, parts: Parts): ReturnType<Transact> {
  return engine.write(whole).catch((error: unknown) => {
    if (error instanceof TooLarge) return engine.write({ ...whole, parts });
    throw error;
  });
}

const partRowsMax = 8_192;

type Transact = (transaction: WriteTransaction) => Promise<readonly number[] | null>;

/** As `Engine.write`. `transact` must stay on one session: another one could lead to a replica that lacks earlier parts. */
export async function writeInParts(whole: WriteTransaction, parts: Parts, transact: Transact): ReturnType<Transact> {
  for (const write of whole.rows) if (write.kind !== 'sum' && !(await writeRows(write, parts, transact))) return null;
  return transact({ ...whole, rows: whole.rows.filter(({ kind }) => kind === 'sum') });
}

/** Halves the parts until the server takes them. False: the writer is fenced. */
async function writeRows(write: RowWrite, { first, last }: Parts, transact: Transact): Promise<boolean> {
  const { head, row, joiner, tail, width } = write;
  const isRemoval = write.kind === 'removal';
  let rowsMax = isRemoval ? partRowsMax : Math.min(partRowsMax, write.values.length / width);
  for (let at = 0; at < write.values.length;) {
    const values = write.values.slice(at, at + width * (isRemoval ? write.rowsMax : rowsMax));
    // One condition can match any number of rows, such as all words of an entity.
    const limited = (): Statement => ({
      sql: `${head}${Array.from({ length: values.length / width }, () => row).join(joiner)}${tail} limit ${rowsMax}`,
      parameters: values,
    });
    try {
      const changed = await transact(
        isRemoval ? { first, rows: [], last: [limited(), ...last] } : { first, rows: [{ ...write, values }], last },
      );
      if (changed === null) return false;
      if (!isRemoval || changed[0] !== rowsMax) at += values.length;
    } catch (error) {
      if (!(error instanceof TooLarge) || rowsMax === 1) throw error;
      rowsMax = Math.ceil(rowsMax / 2);
    }
  }
  return true;
}
