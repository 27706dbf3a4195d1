import { assert } from '#server/graph/errors.ts';
import type { RowWrite, SqlValue } from '../engine.ts';

/** A statement stays below 1 MiB, which many servers have as their `max_allowed_packet`. */
const textBytesMax = 1_000_000;

/**
 * Joins many rows into few statements and writes their values into the texts, one statement at a time. The driver would do that too, but it
 * scans each text for placeholders. `escape`: that of the driver, for texts.
 */
export function* multiRowTexts(write: RowWrite, escape: (text: string) => string): Generator<string> {
  const { head, row, joiner, tail, width, values, rowsMax } = write;
  const [before = '', ...between] = row.split('?');
  assert(between.length === width, `${width} values in ${row}`);
  let text = '';
  let bytes = 0;
  let rows = 0;
  for (let at = 0; at < values.length; at += width) {
    let written = before;
    // Measuring the whole row would copy it. All but the escaped texts are ASCII.
    let extraBytes = 0;
    for (let column = 0; column < width; column++) {
      const value = values[at + column];
      const isEscaped = typeof value === 'string' && !plainText.test(value);
      if (isEscaped) extraBytes += Buffer.byteLength(value) - value.length;
      written += (isEscaped ? escape(value) : plainLiteral(value)) + between[column];
    }
    const writtenBytes = written.length + extraBytes + joiner.length;
    if (rows === rowsMax || (rows > 0 && bytes + writtenBytes > textBytesMax)) {
      yield head + text + tail;
      text = '';
      bytes = 0;
      rows = 0;
    }
    text += rows === 0 ? written : joiner + written;
    bytes += writtenBytes;
    rows += 1;
  }
  if (rows > 0) yield head + text + tail;
}

/** Most texts are names, keys and hashes, which have nothing to escape. */
const plainText = /^[\w-]*$/;

function plainLiteral(value: SqlValue | undefined): string {
  if (typeof value === 'string') return `'${value}'`;
  return typeof value === 'number' ? String(value) : 'NULL';
}

/** In `on duplicate key update`, `values(column)` is the value that the insert offered. */
const offered = /\bvalues\((`\w+`)\)/gi;
const clause = ' on duplicate key update ';

/**
 * Rewrites the end of an insert for MySQL. From 8.0.20 on, MySQL deprecates `values(column)` and leaves a warning for each statement that
 * uses it. Its replacement, an alias for the offered row, is unknown to MariaDB.
 */
export function withRowAlias(tail: string): string {
  return tail.replace(clause, ` as offered${clause}`).replaceAll(offered, 'offered.$1');
}

/** Whether a server knows the alias. `version`: its answer to `select version()`. */
export function knowsRowAlias(version: string): boolean {
  if (/mariadb/i.test(version)) return false;
  const [major = 0, minor = 0, patch = 0] = version.split(/[.-]/).map(Number);
  return major > 8 || (major === 8 && (minor > 0 || patch >= 20));
}
