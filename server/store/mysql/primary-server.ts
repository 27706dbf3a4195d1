import { setTimeout as pause } from 'node:timers/promises';
import { retry } from '#consensus/collections/retry.ts';
import { serverUrls } from '#server/graph/server-urls.ts';
import { StoreError } from '#server/graph/store-port.ts';
import { describeAddress, parseMysqlUrl, type MysqlAddress } from './mysql-address.ts';
import { storeErrorOf } from './mysql-errors.ts';
import { MysqlSession } from './mysql-session.ts';

/** Once a server takes writes, those before it in the URL have this much longer to answer. */
const preferenceMs = 250;
const checkPauses = { firstMs: 250, maxMs: 500 };
/** Each of these variables prevents writes. A reader of Amazon Aurora has only `innodb_read_only` on. */
const readOnlySwitches = new Set<unknown>(['read_only', 'innodb_read_only', 'transaction_read_only', 'tx_read_only']);

/**
 * The first server of the URL that takes writes. All are asked at once, so one that hangs does not hide the others. A single server is
 * not asked. Rejects with a StoreError that has the reason for each server.
 */
export async function findPrimary(url: string, timeoutMs: number): Promise<MysqlAddress> {
  const servers = serverUrls(url).map(parseMysqlUrl);
  if (servers.length === 1) return parseMysqlUrl(url);
  const checks = servers.map((server) => ({ server, answer: checkWritable(server, timeoutMs) }));
  const answers = checks.map(({ answer }) => answer);
  let isOver = false;
  void Promise.allSettled(answers).then(() => (isOver = true));
  // While the former primary hangs, the others elect a new one. So they are asked again.
  const repeated = checks.map(({ server, answer }) => {
    const begun = [answer];
    return retry(() => begun.pop() ?? checkWritable(server, timeoutMs), { ...checkPauses, until: () => isOver });
  });
  const quickest = await Promise.any(repeated).catch(({ errors }: AggregateError) => {
    const isRefused = errors.every((error) => error instanceof StoreError && error.kind === 'refused');
    const reasons = errors.map(({ message }: Error) => message).join('; ');
    throw new StoreError(isRefused ? 'refused' : 'unavailable', `no server takes writes: ${reasons}`);
  });
  isOver = true;
  const first = answers.reduce((earlier, later) => earlier.catch(() => later)).catch(() => quickest);
  return Promise.race([first, pause(preferenceMs, quickest)]);
}

async function checkWritable(server: MysqlAddress, timeoutMs: number): Promise<MysqlAddress> {
  const obstacle = await MysqlSession.during(server, { schema: null, timeoutMs }, obstacleOf).catch(
    (error: unknown) => {
      throw storeErrorOf(error, server);
    },
  );
  if (obstacle !== null) throw new StoreError('unavailable', `the database at ${describeAddress(server)} ${obstacle}`);
  return server;
}

/**
 * Why a server takes no writes; null: it does. A member that is cut off from its group may still call itself writable. So it must also
 * answer a read that waits for all earlier commits of the group, which it can do only with a majority. None of this needs rights.
 */
async function obstacleOf(session: MysqlSession): Promise<string | null> {
  const shown = async (what: 'variables' | 'status', name: string) =>
    (await session.rows(`show ${what} like ?`, [name]))[0]?.[1];
  const switches = await session.rows('show variables like ?', ['%read_only']);
  if (switches.some(([name, value]) => readOnlySwitches.has(name) && value !== 'OFF')) return 'is read-only';
  if ((await shown('variables', 'wsrep_on')) === 'ON') {
    // A donor, which copies its data to another member, may block writes until it is done.
    const state = await shown('status', 'wsrep_local_state_comment');
    if (state !== 'Synced') return `is in the Galera state ${state}`;
    await session.query('set wsrep_sync_wait = 1');
  } else if (await shown('variables', 'group_replication_group_name'))
    await session.query(`set group_replication_consistency = 'BEFORE'`);
  await session.query('start transaction');
  return null;
}
