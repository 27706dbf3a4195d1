import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Identity } from '#consensus/driver/identity.ts';
import { listenError } from '#server/config/address.ts';
import { variablesOfSwitches, switchVariables, type ModuleSwitches } from '#server/config/module-settings.ts';
import { defaultDatabase } from '#server/config/service-url.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { OwnSchema } from '#server/config/config.ts';
import { parseJson } from '#server/import-export/text/parse-json.ts';
import { readTextFile } from '#server/import-export/text/read-text-file.ts';
import { commandName } from '#server/config/program-folder.ts';
import type { NodeProcessOptions } from './node-process.ts';

export interface UpOptions {
  readonly nodes: number;
  readonly port: number;
  readonly peerPort: number;
  readonly dataFolder: string;
  readonly databaseUrl: string | null;
  readonly redisUrl: string | null;
  /** The user's own types, as the first node reads the setting: all nodes get the same. Default: only the built-in types. */
  readonly ownSchema?: Pick<OwnSchema, 'path' | keyof ModuleSwitches>;
}

export const nodesMax = 9;
/** Names go up to n99. */
const namesMax = 99;

/** Plans the nodes of a cluster on this machine: n1 uses the given ports, n2 the next ones. Creates the data folder and the secret. */
export function planCluster(
  options: UpOptions,
  env: Readonly<Record<string, string>> = {},
): readonly NodeProcessOptions[] {
  const dataFolder = resolve(options.dataFolder);
  mkdirSync(dataFolder, { recursive: true, mode: 0o700 });
  const secretFile = join(dataFolder, 'secret');
  if (!existsSync(secretFile)) writeWhole(secretFile, randomBytes(32).toString('base64url'));
  const plan = outlineCluster(options, { secret: readFileSync(secretFile, 'utf8').trim(), env });
  const databaseUrl = options.databaseUrl ?? defaultDatabase(dataFolder);
  const { port, peerPort, ownSchema } = options;
  const saved: SavedCluster = { port, peerPort, databaseUrl, schemaVariables: schemaVariables(ownSchema) };
  writeWhole(join(dataFolder, clusterFile), `${JSON.stringify(saved)}\n`);
  return plan;
}

/** Plans the same nodes without creating anything. */
export function outlineCluster(
  options: UpOptions,
  { secret, env }: { readonly secret: string; readonly env: Readonly<Record<string, string>> },
): readonly NodeProcessOptions[] {
  const nodes = Array.from({ length: options.nodes }, (_, offset) => ({
    id: `n${offset + 1}`,
    port: options.port + offset,
    peerPort: options.peerPort + offset,
  }));
  const dataFolder = resolve(options.dataFolder);
  return nodes.map((node) => ({
    ...node,
    peers: nodes.map(({ id, peerPort }) => `${id}=127.0.0.1:${peerPort}`).join(','),
    publicUrls: nodes.map(({ id, port }) => `${id}=http://127.0.0.1:${port}`).join(','),
    dataFolder,
    databaseUrl: options.databaseUrl ?? defaultDatabase(dataFolder),
    redisUrl: options.redisUrl,
    secret,
    env: { ...env, ...schemaVariables(options.ownSchema) },
  }));
}

/** Variables that give a node or a command the same types in whichever folder it is started. */
export function schemaVariables(schema: UpOptions['ownSchema']): Readonly<Record<string, string>> {
  if (schema === undefined) return {};
  return { ...(schema.path && { INSTAFACE_SCHEMA: schema.path }), ...variablesOfSwitches(schema) };
}

/**
 * The secret of the cluster of `up` in this folder, if its people sign in and the URLs are those of its nodes. Otherwise null: what is signed
 * with the secret must not be sent to another machine or cluster.
 */
export function signingSecretOf(dataFolder: string, urls: readonly string[]): string | null {
  const folder = resolve(dataFolder);
  if (!urls.every(isOnThisMachine) || !existsSync(join(folder, 'secret'))) return null;
  const saved = readSavedCluster(folder);
  if (saved === null || saved.schemaVariables[switchVariables.accounts] !== '1') return null;
  const isOfNode = (url: string): boolean => existsSync(join(folder, `n${Number(new URL(url).port) - saved.port + 1}`));
  return urls.some(isOfNode) ? readFileSync(join(folder, 'secret'), 'utf8').trim() : null;
}

function isOnThisMachine(url: string): boolean {
  return ['127.0.0.1', 'localhost'].includes(new URL(url).hostname);
}

/** The ports and the database of a cluster of `up`, saved in its data folder for later commands. */
interface SavedCluster {
  /** The port of n1; the other nodes use the following ports. */
  readonly port: number;
  readonly peerPort: number;
  /** May hold a password. */
  readonly databaseUrl: string;
  readonly schemaVariables: Readonly<Record<string, string>>;
}

/** Plans a further node of a cluster on this machine. Its addresses follow from the number in its name, as in `up`. */
export function planNewNode(options: Pick<NodeProcessOptions, 'id' | 'dataFolder'>) {
  const { id } = options;
  const offset = portOffsetOf(id);
  const dataFolder = resolve(options.dataFolder);
  const cluster = readSavedCluster(dataFolder);
  if (cluster === null)
    throw new UsageError(
      `${dataFolder} is not the data folder of a cluster: name it with --data, or give --peer-url and --public-url.`,
    );
  const { port, peerPort, databaseUrl, schemaVariables: ownTypes } = cluster;
  const peerUrl = `127.0.0.1:${peerPort + offset}`;
  const publicUrl = `http://127.0.0.1:${port + offset}`;
  const flags = {
    id,
    port: port + offset,
    'peer-port': peerPort + offset,
    // One peer is enough: it knows the addresses of the others. With no peer but itself, a node would found another cluster.
    peers: offset === 0 ? `n2=127.0.0.1:${peerPort + 1}` : `n1=127.0.0.1:${peerPort}`,
    data: join(dataFolder, id),
    'public-url': publicUrl,
  };
  const words = Object.entries(flags).map(([name, value]) => `--${name} ${quoted(String(value))}`);
  // The URL may hold a password, and every user of the machine can see arguments.
  const variables = {
    INSTAFACE_CLUSTER_SECRET_FILE: join(dataFolder, 'secret'),
    DATABASE_URL: databaseUrl,
    ...ownTypes,
  };
  const environment = Object.entries(variables).map(([name, value]) => `${name}=${quoted(value)}`);
  return { peerUrl, publicUrl, command: `${environment.join(' ')} ${commandName} node ${words.join(' ')}` };
}

/** Whether this is the address that `up` gives the node. If so, `up` also runs it. */
export function isPlannedAddress(
  { id, dataFolder }: Pick<NodeProcessOptions, 'id' | 'dataFolder'>,
  peerUrl: string,
): boolean {
  const cluster = readSavedCluster(dataFolder);
  return cluster !== null && /^n[1-9]\d?$/.test(id) && peerUrl === `127.0.0.1:${cluster.peerPort + portOffsetOf(id)}`;
}

/** The distance of the node's ports from those of n1. */
export function portOffsetOf(id: string): number {
  const number = /^n([1-9]\d?)$/.exec(id)?.[1];
  if (number === undefined)
    throw new UsageError(
      `An id like n4 tells \`up\` which ports to use, but ${id} does not: give --peer-url HOST:PORT and --public-url http://HOST:PORT.`,
    );
  return Number(number) - 1;
}

function quoted(text: string): string {
  return /^[\w./:=,@+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

const clusterFile = 'cluster.json';

/** Null if this is not the data folder of a cluster of `up`. */
function readSavedCluster(dataFolder: string): SavedCluster | null {
  const file = resolve(dataFolder, clusterFile);
  if (!existsSync(file)) return null;
  const saved = (parseJson(file, readTextFile(file)) ?? {}) as Partial<SavedCluster>;
  // For stored data of 0.1.0: its file may lack the variables.
  const { port, peerPort, databaseUrl, schemaVariables: ownTypes = {} } = saved;
  if (typeof port !== 'number' || typeof peerPort !== 'number' || typeof databaseUrl !== 'string')
    throw new UsageError(`${file} lacks the addresses of the cluster: start the cluster again, or give the addresses.`);
  return { port, peerPort, databaseUrl, schemaVariables: ownTypes };
}

/** The number of nodes with which the cluster in this folder began. Null if there is none, or `up` has not named its nodes. */
export function foundingSizeOf(dataFolder: string): number | null {
  try {
    const { members, state } = JSON.parse(readFileSync(resolve(dataFolder, 'n1', 'identity.json'), 'utf8')) as Identity;
    return state.kind !== 'empty' && members.every((id, offset) => id === `n${offset + 1}`) ? members.length : null;
  } catch {
    // If the file is damaged, its node says so.
    return null;
  }
}

/** The database URL of the cluster of `up` in this folder; null if there is no such cluster. */
export function databaseOf(dataFolder: string): string | null {
  return readSavedCluster(dataFolder)?.databaseUrl ?? null;
}

/** The addresses of the first nodes of the cluster of `up` in this folder; null if there is no such cluster. */
export function urlsOf(dataFolder: string): readonly string[] | null {
  const port = readSavedCluster(dataFolder)?.port;
  return port === undefined ? null : [0, 1, 2].map((offset) => `http://127.0.0.1:${port + offset}`);
}

/** Whether one of these URLs belongs to the cluster of `up` in this folder. */
export function isClusterAt(dataFolder: string, urls: readonly string[]): boolean {
  const first = readSavedCluster(dataFolder)?.port;
  return urls.some((url) => {
    const offset = Number(new URL(url).port) - (first ?? Infinity);
    return isOnThisMachine(url) && offset >= 0 && offset < namesMax;
  });
}

/** Rejects with a UsageError if a port is taken or needed twice. The message names the first such port and the remedy. */
export async function refuseTakenPorts(plan: readonly NodeProcessOptions[]): Promise<void> {
  const wanted = new Set<number>();
  for (const { id, port, peerPort } of plan) {
    for (const [what, flag, number] of [
      ['clients', '--port', port],
      ['its peers', '--peer-port', peerPort],
    ] as const) {
      const isTwice = wanted.has(number);
      wanted.add(number);
      if (isTwice || (await listenError({ host: '127.0.0.1', port: number })) !== null) {
        const taken = isTwice
          ? 'is needed twice. Give --port and --peer-port further apart'
          : `is taken on 127.0.0.1. Stop what uses it, or give another with ${flag}; a second cluster needs a folder of its own as well (--data)`;
        throw new UsageError(`Port ${number}, which node ${id} needs for ${what}, ${taken}. Nothing was started.`);
      }
    }
  }
}

/** Writes a file and then renames it to its name, so that nobody finds half of it, not even after a full disk or a kill. */
export function writeWhole(file: string, content: string): void {
  // A cluster whose settings are the same also starts on a full disk.
  if (existsSync(file) && readFileSync(file, 'utf8') === content) return;
  const unfinished = `${file}.new`;
  try {
    writeFileSync(unfinished, content, { mode: 0o600 });
    renameSync(unfinished, file);
  } catch (error) {
    rmSync(unfinished, { force: true });
    throw error;
  }
}
