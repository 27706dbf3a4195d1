/** Checks for common mistakes before a node is started. Takes the flags and the environment of that node, and changes nothing. */
import { existsSync, accessSync, constants } from 'node:fs';
import { mkdtempDisposable, open, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { randomBytes } from 'node:crypto';
import { localUrl, writeAddress, listenError } from '#server/config/address.ts';
import { readConfig } from '#server/config/read-config.ts';
import { ConfigError, type Config, type PeerAddress } from '#server/config/config.ts';
import { unknownVariables, type ConfigInput } from '#server/config/config-source.ts';
import { withoutPassword } from '#server/config/service-url.ts';
import { errorNumberOf, errorNumbers, storeErrorOf } from '#server/store/mysql/mysql-errors.ts';
import { parseMysqlUrl } from '#server/store/mysql/mysql-address.ts';
import { findPrimary } from '#server/store/mysql/primary-server.ts';
import { withSession } from '#server/store/backup-store.ts';
import { serverUrls } from '#server/graph/server-urls.ts';
import { MysqlSession } from '#server/store/mysql/mysql-session.ts';
import { sqliteFileOf } from '#server/store/open-store.ts';
import { findSplitDatabase } from '#server/config/open-config.ts';
import type { NodeId } from '#consensus/core/types.ts';
import { Connection, type CloseReason } from '#consensus/transport/peer-connection.ts';
import { FlushQueue } from '#consensus/transport/frame-writer.ts';
import { defaultLinkLimits } from '#consensus/transport/link-limits.ts';
import { dial } from '#consensus/transport/sockets.ts';
import { certificateMistakes } from '#server/cluster/telemetry/health.ts';
import { SchemaError } from '#server/declarations/schema-errors.ts';
import { healthChecks, type HealthCheck } from '#server/modules/files/health-checks.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { sizesOfDisk } from '#server/observability/disk-space.ts';
import { backupStateAt, describeBackup } from './backup-state.ts';

const answerMsMax = 3_000;
/** The `Date` header has a resolution of one second. */
const grainMs = 1_000;
const farMsMax = 5_000;

/** All findings, in the order in which a node would meet them. An invalid configuration ends it early. */
export async function examine(input: ConfigInput): Promise<readonly Finding[]> {
  const unknown = unknownVariables(input.env).map((name) =>
    warning('CONFIG', name, {
      message: 'unknown variable',
      advice: 'probably a typing error: docs/reference/configuration.md lists all variables',
    }),
  );
  let config: Config;
  try {
    config = readConfig(input);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const advice = 'correct the setting, then run doctor again';
    return [...error.problems.map((message) => problem('CONFIG', error.code, { message, advice })), ...unknown];
  }
  // Reading the schema blocks the thread, so it comes before the checks that measure time.
  const ofApp = checkApp(config);
  const ownUrl = localUrl(config.listen);
  const nodeRuns = (await liveAt(ownUrl))?.node === config.nodeId;
  const others = [...config.peers].filter(([id]) => id !== config.nodeId);
  const otherUrls = [...config.publicUrls].filter(([id]) => id !== config.nodeId);
  const findings = await Promise.all([
    checkPort(config.listen, { name: 'clients', flag: '--port', nodeRuns }),
    checkPort(config.peerListen, { name: 'nodes', flag: '--peer-port', nodeRuns }),
    checkDisk(config.dataFolder, config.limits.retainedBytes + config.limits.behindBytesMax),
    checkDatabase(config.databaseUrl, config.timings.databaseTimeoutMs),
    checkEachServer(config.databaseUrl, config.timings.databaseTimeoutMs),
    checkDatabaseHolder(input, config),
    checkBackup(nodeRuns ? [ownUrl] : otherUrls.map(([, url]) => url)),
    ofApp,
    ...others.map(([id, address]) => checkPeer(id, address, config)),
    ...otherUrls.map(([id, url]) => checkClock(id, url)),
  ]);
  const ignored = config.ignored.map((message) =>
    warning('CONFIG', config.nodeId, { message, advice: 'correct the setting, or remove it' }),
  );
  return [fine('CONFIG', config.nodeId, 'can be used'), ...unknown, ...ignored, ...findings.flat()];
}

/** Checks the schema, and what its pictures need. */
async function checkApp(config: Config): Promise<readonly Finding[]> {
  try {
    return await Promise.all(healthChecks(config, readNodeSchema(config.schema).declarations).map(checkPictures));
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    return [problem('CONFIG', 'schema', { message: error.message, advice: 'correct it, then run doctor again' })];
  }
}

async function checkPictures({ part, message, advice, run }: HealthCheck): Promise<Finding> {
  const cause = await run();
  if (cause === null) return fine('PICTURES', part, 'works');
  return problem('PICTURES', part, { message: `${message} (${cause})`, advice });
}

/** Checks whether the node could listen at this address. If it already runs there, that is fine. Leaves nothing open. */
async function checkPort(
  address: PeerAddress,
  of: { readonly name: string; readonly flag: string; readonly nodeRuns: boolean },
): Promise<Finding> {
  const subject = `${of.name} ${writeAddress(address)}`;
  const code = await listenError(address);
  if (code === null) return fine('PORT', subject, 'free');
  if (code === 'EADDRINUSE' && of.nodeRuns) return fine('PORT', subject, 'in use by this node, which is running');
  const remedies: Readonly<Record<string, Advised>> = {
    EADDRINUSE: {
      message: 'another process listens there',
      advice: `stop it (\`ss -ltnp 'sport = :${address.port}'\` names it), or give another ${of.flag}`,
    },
    EACCES: {
      message: 'this user is not allowed to listen on that port',
      advice: `give a ${of.flag} from 1024 up, or the right to listen on low ports`,
    },
  };
  const other = {
    message: `nothing can listen there (${code})`,
    advice: `the address must be one of this machine: 127.0.0.1, one that \`ip address\` shows, or 0.0.0.0`,
  };
  return problem('PORT', subject, remedies[code] ?? other);
}

/** Only running nodes know how far their logs reach, so there is no finding without one. */
async function checkBackup(urls: readonly string[]): Promise<readonly Finding[]> {
  const state = await backupStateAt(urls);
  if (state === undefined) return [];
  const { message, advice } = describeBackup(state);
  return [{ level: advice === null ? 'ok' : 'warning', code: 'BACKUP', subject: 'last backup', message, advice }];
}

/** The time and the name in an answer of `/health/live`. Null: nothing answers there. */
async function liveAt(url: string): Promise<{ readonly date: string | null; readonly node: unknown } | null> {
  const response = await fetch(`${url}/health/live`, { signal: AbortSignal.timeout(answerMsMax) }).catch(() => null);
  // Another program may answer, with any body.
  const body: unknown = await response?.json().catch(() => null);
  return response && { date: response.headers.get('date'), node: Reflect.get(Object(body), 'node') };
}

/**
 * Compares the clock of this machine with that of another node, which its HTTP answers contain. Consensus does not depend on clocks. But
 * the leader's clock sets the times of entities, and how long idempotency keys are kept.
 */
async function checkClock(id: string, publicUrl: string): Promise<Finding> {
  const subject = `${id} at ${publicUrl}`;
  const sentMs = Date.now();
  const there = Date.parse((await liveAt(publicUrl))?.date ?? '');
  if (Number.isNaN(there))
    return warning('CLOCK', subject, {
      message: 'it does not answer, so its clock cannot be checked',
      advice: 'start it, or correct its address (--public-urls)',
    });
  const receivedMs = Date.now();
  // The difference that is certain: how far the other clock lies outside the time between request and answer.
  const aheadMs = Math.max(0, there - receivedMs);
  const behindMs = Math.max(0, sentMs - (there + grainMs));
  const offMs = Math.max(aheadMs, behindMs);
  if (offMs <= farMsMax) return fine('CLOCK', subject, 'differs from this machine by at most a few seconds');
  return problem('CLOCK', subject, {
    message: `its clock is ${Math.round(offMs / 1_000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'} the clock of this machine`,
    advice: 'one of them is wrong: synchronise both by NTP (`timedatectl set-ntp true`, or chrony)',
  });
}

const marks = { ok: 'ok      ', warning: 'warning ', problem: 'PROBLEM ' } as const;

/** Returns the text to print. `healthy` is false if a node with these flags would have a problem. */
export async function doctorCommand(
  flags: Readonly<Record<string, string | undefined>>,
  { json }: { readonly json: boolean },
): Promise<{ readonly text: string; readonly healthy: boolean }> {
  const findings = await examine({ flags, env: process.env });
  const healthy = findings.every(({ level }) => level !== 'problem');
  const text = json ? JSON.stringify({ healthy, findings }) : findings.map(describeFinding).join('\n');
  return { text, healthy };
}

function describeFinding({ level, code, subject, message, advice }: Finding): string {
  return `${marks[level]} ${code.toLowerCase().replace('_', ' ').padEnd(11)} ${subject}: ${message}${advice === null ? '' : `\n         → ${advice}`}`;
}

/** The space and the speed of a disk. The doctor measures them; tests pass their own. */
export interface DiskFacts {
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** Median and maximum of some appends of 4 KiB, each followed by an fdatasync. */
  readonly syncMsP50: number;
  readonly syncMsMax: number;
}

const gibibyte = 1024 ** 3;
const syncs = 20;
/** Every mutation waits for one append of the leader and one of a follower. */
const slowMsP50 = 10;
/** A voter that receives nothing from the leader for a few heartbeats begins an election. */
const slowMsMax = 200;

/** Checks the disk with a small temporary file in the data folder, or in the nearest parent folder that exists. */
export async function checkDisk(
  dataFolder: string,
  neededBytes: number,
  measure: (folder: string) => Promise<DiskFacts> = measureDisk,
): Promise<readonly Finding[]> {
  const folder = nearestExisting(dataFolder);
  try {
    return diskFindings(dataFolder, neededBytes, await measure(folder));
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : String(error);
    return [
      problem('DISK_ACCESS', dataFolder, {
        message: `${folder} cannot be written (${code})`,
        advice:
          code === 'ENOSPC'
            ? 'free space on this disk, or choose another --data'
            : 'give this user the folder (chown, chmod u+rwx), or give another --data',
      }),
    ];
  }
}

/** `neededBytes`: the space that the retained log may take. */
function diskFindings(folder: string, neededBytes: number, facts: DiskFacts): readonly Finding[] {
  const { freeBytes, totalBytes, syncMsP50, syncMsMax } = facts;
  const space = `${(freeBytes / gibibyte).toFixed(1)} of ${(totalBytes / gibibyte).toFixed(1)} GiB free`;
  const needed = `the log may take ${(neededBytes / gibibyte).toFixed(1)} GiB`;
  const full = { message: `${space}; ${needed}`, advice: 'free space, or put --data on a larger disk' };
  const pace = `an append with fdatasync takes ${syncMsP50.toFixed(2)} ms, at most ${syncMsMax.toFixed(1)} ms of ${syncs}`;
  const isSlow = syncMsP50 > slowMsP50 || syncMsMax > slowMsMax;
  return [
    freeBytes < neededBytes
      ? problem('DISK_SPACE', folder, full)
      : freeBytes < 2 * neededBytes || freeBytes < totalBytes * 0.05
        ? warning('DISK_SPACE', folder, full)
        : fine('DISK_SPACE', folder, space),
    isSlow
      ? warning('DISK_SPEED', folder, {
          message: pace,
          advice: 'every mutation waits for this: use a local SSD that no other program writes to',
        })
      : fine('DISK_SPEED', folder, pace),
  ];
}

async function measureDisk(folder: string): Promise<DiskFacts> {
  const { bytes: totalBytes, freeBytes } = sizesOfDisk(await statfs(folder));
  await using scratch = await mkdtempDisposable(join(folder, '.doctor-'));
  await using opened = new AsyncDisposableStack();
  const file = opened.adopt(await open(join(scratch.path, 'appends'), 'w'), (handle) => handle.close());
  const times: number[] = [];
  for (let nth = 0; nth < syncs; nth += 1) {
    const startMs = performance.now();
    await file.write(Buffer.alloc(4_096, nth));
    await file.datasync();
    times.push(performance.now() - startMs);
  }
  times.sort((a, b) => a - b);
  return { freeBytes, totalBytes, syncMsP50: times[syncs / 2] ?? 0, syncMsMax: times.at(-1) ?? 0 };
}

function nearestExisting(folder: string): string {
  return existsSync(folder) || dirname(folder) === folder ? folder : nearestExisting(dirname(folder));
}

/** The statements of a leader, without any affected row: the server checks rights before rows. */
const rightsOnTables = [
  'select log_index from materialized where 1 = 0',
  'insert into materialized select * from materialized where 1 = 0',
  'update materialized set log_index = log_index where 1 = 0',
  'delete from materialized where 1 = 0',
];

/** Whether a leader on this machine could write to the database. Leaves it unchanged: a table made to test the rights is removed. */
export async function checkDatabase(url: string, timeoutMs: number): Promise<Finding> {
  const subject = withoutPassword(url);
  const file = sqliteFileOf(url);
  return file === null ? checkServer(subject, url, timeoutMs) : checkFile(subject, file);
}

function checkFile(subject: string, file: string): Finding {
  const folder = dirname(file);
  // SQLite writes its journal beside the file.
  const paths = [file, folder].filter((path) => existsSync(path));
  try {
    for (const path of paths) accessSync(path, constants.R_OK | constants.W_OK);
    return fine('DATABASE', subject, existsSync(file) ? 'can be written' : 'the first leader will create it');
  } catch (error) {
    return problem('DATABASE', subject, {
      message: error instanceof Error ? error.message : String(error),
      advice: `give this user the file and its folder ${folder} (chown, chmod u+rw)`,
    });
  }
}

async function checkServer(subject: string, url: string, timeoutMs: number): Promise<Finding> {
  let address = parseMysqlUrl(serverUrls(url)[0]);
  try {
    address = await findPrimary(url, timeoutMs);
    return await MysqlSession.during(address, { schema: address.schema, timeoutMs }, async (session) => {
      const [row] = await session.rows('select version()', []);
      return fine('DATABASE', subject, `${String(row?.[0])}: ${await tryRights(session)}`);
    });
  } catch (error) {
    if (errorNumberOf(error) === errorNumbers.unknownDatabase)
      return warning('DATABASE', subject, {
        message: `there is no schema ${address.schema} yet`,
        advice: `the first leader creates it if its user has the rights; otherwise run: create database \`${address.schema}\``,
      });
    return problem('DATABASE', subject, {
      message: storeErrorOf(error, address).message,
      advice:
        'nodes work without their database as long as the log has room: check DATABASE_URL, the server and the rights',
    });
  }
}

/** If the URL names several servers: whether each lets this machine in. Otherwise a mistake would show only when the primary fails. */
export function checkEachServer(url: string, timeoutMs: number): Promise<readonly Finding[]> {
  const servers = serverUrls(url);
  const check = (server: string): Promise<Finding> =>
    withSession(server, timeoutMs, async () => fine('DATABASE', withoutPassword(server), 'answers')).catch(
      ({ message }: Error) =>
        warning('DATABASE', withoutPassword(server), { message, advice: 'this server cannot take over: repair it' }),
    );
  return Promise.all(servers.length === 1 ? [] : servers.map(check));
}

async function tryRights(session: MysqlSession): Promise<string> {
  try {
    for (const statement of rightsOnTables) await session.query(statement);
    return 'the tables exist and can be written';
  } catch (error) {
    if (errorNumberOf(error) !== errorNumbers.noSuchTable) throw error;
  }
  const name = `instaface_doctor_${randomBytes(6).toString('hex')}`;
  // `drop` is tried before `create`: a user who may not remove tables must not leave one behind.
  await session.query(`drop table if exists ${name}`);
  try {
    await session.query(`create table ${name} (id int primary key, key by_id (id)) engine = InnoDB`);
  } finally {
    await session.query(`drop table if exists ${name}`);
  }
  return 'no tables yet; this user can create them';
}

/** Whether the nodes on other machines have the same database. No finding if they do, because `checkDatabase` reports it. */
export async function checkDatabaseHolder(input: ConfigInput, config: Config): Promise<readonly Finding[]> {
  const split = await findSplitDatabase(input, config);
  if (split === null) return [];
  const subject = withoutPassword(config.databaseUrl);
  const move =
    'a node with these settings does not start. To keep the graph of an existing cluster, use `export` and `import`';
  const share =
    'put the file on a disk that all machines share, or give every node the same mysql:// address (--database)';
  return [
    split.problem === null
      ? warning('DATABASE', subject, { message: split.warning, advice: share })
      : problem('DATABASE', subject, { message: split.problem, advice: move }),
  ];
}

/**
 * Checks whether the node at this address accepts the cluster secret. The doctor uses its own node name, so that it replaces no link
 * between two nodes. It says that it belongs to no cluster yet, so that it may do nothing but authenticate. Waits three seconds at most.
 */
async function checkPeer(id: string, address: PeerAddress, config: Config): Promise<Finding> {
  const subject = `${id} at ${writeAddress(address)}`;
  const reason = await shakeHands(id as NodeId, address, config);
  if (reason === null) return fine('PEER', subject, 'accepts the cluster secret of this node');
  const { code, message } = reason;
  if (!away.has(code))
    return problem('PEER', subject, {
      message: `${code}: ${message}`,
      advice: certificateMistakes.get(code) ?? adviceOn[code] ?? adviceOnTls,
    });
  return warning('PEER', subject, {
    message: `${code}: ${message}`,
    advice: 'no node answers there: start it, or check its address (--peers) and the network',
  });
}

const away: ReadonlySet<string> = new Set([
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
  'ETIMEDOUT',
  'HANDSHAKE_TIMEOUT',
]);

/**
 * The default advice: a process listens there, but closes the connection before the handshake. Errors of TLS have OpenSSL's codes, of which
 * there are many.
 */
const adviceOnTls =
  'all nodes need TLS or none, with certificates of one authority that are valid for servers and clients (INSTAFACE_TLS_…_FILE); or the address in --peers is not that of a node';

const adviceOn: Readonly<Record<string, string>> = {
  WRONG_SECRET:
    'INSTAFACE_CLUSTER_SECRET (or …_FILE) must be the same text on every node, without extra spaces or lines',
  WRONG_TARGET: 'another node uses this address: correct --peers or its --peer-address',
  MALFORMED: 'the program there is not a node of this version, or uses TLS while this node does not: check --peers',
};

/** Null if both sides have authenticated each other. */
function shakeHands(to: NodeId, address: PeerAddress, config: Config): Promise<CloseReason | null> {
  const { nodeId, peerTls, clusterSecret } = config;
  return new Promise((resolve) => {
    const name = `doctor-${nodeId}`.slice(0, 64) as NodeId;
    const self = { self: name, clusterId: null, secret: clusterSecret };
    const socket = dial(address, peerTls, () => connection.begin());
    const timer = setTimeout(
      () => connection.close({ code: 'HANDSHAKE_TIMEOUT', message: `no answer within ${answerMsMax} ms` }),
      answerMsMax,
    );
    let isOpen = false;
    const connection = new Connection(socket, to, {
      self,
      limits: defaultLinkLimits,
      queue: new FlushQueue(),
      events: {
        onOpen: () => {
          isOpen = true;
          connection.close({ code: 'DONE', message: 'the check is complete' });
        },
        onFrame: () => {},
        onClosed: (_connection, reason) => {
          clearTimeout(timer);
          resolve(isOpen ? null : reason);
        },
      },
    });
  });
}

/** The result of one check. `code` is stable. `advice` explains how to fix the problem; null if there is none. */
export interface Finding {
  readonly level: 'ok' | 'warning' | 'problem';
  readonly code:
    | 'CONFIG'
    | 'PORT'
    | 'DISK_ACCESS'
    | 'DISK_SPACE'
    | 'DISK_SPEED'
    | 'DATABASE'
    | 'BACKUP'
    | 'PICTURES'
    | 'PEER'
    | 'CLOCK';
  /** The checked address, folder or node. */
  readonly subject: string;
  readonly message: string;
  readonly advice: string | null;
}

function fine(code: Finding['code'], subject: string, message: string): Finding {
  return { level: 'ok', code, subject, message, advice: null };
}

function warning(code: Finding['code'], subject: string, text: Advised): Finding {
  return { level: 'warning', code, subject, ...text };
}

function problem(code: Finding['code'], subject: string, text: Advised): Finding {
  return { level: 'problem', code, subject, ...text };
}

interface Advised {
  readonly message: string;
  readonly advice: string;
}
