import { StoreError } from '#server/graph/store-port.ts';
import { LockWait } from '../engine.ts';
import { TooLarge } from '../write-in-parts.ts';
import { type MysqlAddress, describeAddress } from './mysql-address.ts';

/** Error numbers of the servers (dev.mysql.com/doc/mysql-errors, mariadb.com/kb/en/mariadb-error-codes). */
export const errorNumbers = {
  unknownDatabase: 1049,
  /** MariaDB from 11.6 on: the row changed after the transaction's snapshot. */
  rowChanged: 1020,
  noSuchThread: 1094,
  noSuchTable: 1146,
} as const;

const lockWaits = new Set([1205, 1213]);
/** Advice for errors of the connection, by code. They do not come from the server, so they have no number. */
const adviceOn: Readonly<Record<string, string>> = {
  ENOTFOUND: 'unknown host: check the host in DATABASE_URL',
  EAI_AGAIN: 'host names cannot be resolved: check DNS, or use an IP address in DATABASE_URL',
  ECONNREFUSED: 'nothing listens there: start the server, or check host and port in DATABASE_URL',
  ETIMEDOUT: 'no MySQL server answered: check host and port in DATABASE_URL, and the network',
  PROTOCOL_CONNECTION_LOST: 'it is starting or stopping, or is not a MySQL server: check host and port in DATABASE_URL',
  HANDSHAKE_NO_SSL_SUPPORT:
    'the server does not support TLS: give it a certificate, or remove tls or ssl-mode from DATABASE_URL',
  HANDSHAKE_SSL_ERROR:
    'its certificate is not trusted: it must name the host in DATABASE_URL, and this machine must know its authority (NODE_EXTRA_CA_CERTS)',
};

/** By number: the user exists, but cannot log in. */
const lockedOut: Readonly<Record<number, string>> = {
  1862: 'its password has expired: set a new one (`alter user … identified by …`)',
  3118: 'the account is locked: `alter user … account unlock`',
};
const passwordRefused = new Set([1045, 1251, 1524, 1698, 1820]);
/** The server does not accept this user from the address of this node. */
const hostRefused = 1130;
const tlsNeeded = 3159;
const rightsMissing = new Set([1044, 1142, 1143, 1227, 1370]);
const readOnly = new Set([1036, 1290, 1792, 1836, 1874]);
const tablesChanged = new Set<number>([1054, errorNumbers.noSuchTable]);
/**
 * Temporary errors: disk full, which also shows as a file that cannot be written (1, 3, 20, 1026); shutting down, too many connections,
 * killed, interrupted, still starting; a Galera node that is not ready (1047); a commit that the server or its replication group took back
 * (3101); a statement that took too long (1969, 3024); a server in offline mode (3032); a connection that the server closed
 * because it was idle (4031); a member of a replication group that cannot wait for earlier commits (3781 to 3783, 3796 to 3799).
 */
const transientCodes = new Set([
  1, 3, 20, 1021, 1026, 1040, 1041, 1047, 1053, 1077, 1114, 1129, 1152, 1158, 1159, 1160, 1161, 1184, 1203, 1226, 1317,
  1927, 1969, 3024, 3032, 3101, 3169, 3781, 3782, 3783, 3796, 3797, 3798, 3799, 4031,
]);

/**
 * Errors for a transaction that is too large: for Galera (1180), the cache of the binary log (1197, 1534), the table of
 * locks (1206) and Group Replication (3100, 3231). 1180 and 3100 have other causes too.
 */
const tooLarge = new Set([1180, 1197, 1206, 1534, 3100, 3231]);
/** Galera also reports its limit in bytes under the number for unknown errors. */
const unknownError = 1105;

/** The server's number of an error; null if the error comes from the connection or from this program. */
export function errorNumberOf(error: unknown): number | null {
  if (typeof error !== 'object' || error === null || !('errno' in error) || !('sqlState' in error)) return null;
  return typeof error.errno === 'number' && error.errno > 0 ? error.errno : null;
}

/** Converts an error to a StoreError that explains what to do, or to a LockWait. Errors of these kinds are returned as they are. */
export function storeErrorOf(error: unknown, address: MysqlAddress): Error {
  if (error instanceof StoreError || error instanceof LockWait) return error;
  const number = errorNumberOf(error);
  const message = error instanceof Error ? error.message || String(error) : String(error);
  const options = { cause: error };
  const where = `the database at ${describeAddress(address)}`;
  const refused = (what: string): StoreError => new StoreError('refused', `${where} ${what}`, options);
  const unavailable = (what: string): StoreError => new StoreError('unavailable', `${where}${what}`, options);
  if (number === null) return unavailable(` is unavailable: ${message}${adviceFor(error)}`);
  if (lockWaits.has(number)) return new LockWait(message, options);
  if (tooLarge.has(number) || (number === unknownError && /writeset size/i.test(message)))
    return new TooLarge(`${where}: ${message}`, options);
  if (transientCodes.has(number)) return unavailable(`: ${message}`);
  if (readOnly.has(number))
    return unavailable(` is read-only (${message}): point DATABASE_URL at the primary, or promote this replica`);
  const closed = lockedOut[number];
  if (closed !== undefined) return refused(`refuses its user: ${closed}`);
  if (passwordRefused.has(number)) return refused(`refuses the user or the password (${message}): check DATABASE_URL`);
  if (number === hostRefused)
    return refused(
      `refuses this machine (${message}): create a user for this machine: \`create user '${address.user}'@'%' …\``,
    );
  if (number === tlsNeeded) return refused(`requires TLS (${message}): add ?tls=on to DATABASE_URL`);
  if (rightsMissing.has(number)) return refused(rightsMessage(message, address));
  if (tablesChanged.has(number)) return refused(`has lost tables or columns (${message}): restore it`);
  return refused(`answers with error ${number}: ${message}`);
}

function adviceFor(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const advice = adviceOn[code];
  return advice === undefined ? '' : ` (${advice})`;
}

function rightsMessage(message: string, { user, schema }: MysqlAddress): string {
  const grant = (rights: string) => `grant ${rights} on \`${schema}\`.* to '${user}'@'…'`;
  return (
    `refuses its user some rights (${message}): \`${grant('select, insert, update, delete')}\` ` +
    `if the tables exist, otherwise \`${grant('all')}\` to create them`
  );
}
