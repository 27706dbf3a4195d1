import { moduleLimits } from './module-settings.ts';

/** A setting that is a whole number, with its default and its range. The unit is in its name. */
interface NumberSetting {
  readonly fallback: number;
  readonly min: number;
  readonly max: number;
  /** One line, for docs/reference/configuration.md and `instaface config`. */
  readonly about: string;
}

const kibibyte = 1_024;
const mebibyte = 1_024 * kibibyte;
const gibibyte = 1_024 * mebibyte;

/** docs/reference/configuration.md holds the same table; a test compares them. */
export const timingSettings = {
  tickMs: { fallback: 25, min: 5, max: 1_000, about: 'one tick of the consensus' },
  heartbeatTicks: { fallback: 4, min: 1, max: 100, about: 'between two heartbeats of a leader' },
  electionTimeoutTicks: {
    fallback: 14,
    min: 4,
    max: 1_000,
    about:
      'time without a message from the leader before an election; up to twice as long if the leader has paused before',
  },
  mutationDeadlineMs: {
    fallback: 1_800,
    min: 100,
    max: 60_000,
    about: 'wait for a commit at the node that took the mutation, and 20 ms for each further operation of a batch',
  },
  readDeadlineMs: { fallback: 5_000, min: 100, max: 60_000, about: 'wait for all data of a query' },
  callDeadlineMs: {
    fallback: 8_000,
    min: 100,
    max: 60_000,
    about: 'time of an async function that answers its caller',
  },
  slowOperationMs: { fallback: 250, min: 0, max: 60_000, about: 'operations that take so long are logged; 0: none' },
  keepAliveMs: {
    fallback: 620_000,
    min: 1_000,
    max: 7_200_000,
    about: 'idle connections of clients stay open; longer than a proxy keeps its own, or some requests get a 502',
  },
  databaseTimeoutMs: { fallback: 5_000, min: 100, max: 60_000, about: 'wait for one statement of the database' },
  warmUpMsMax: {
    fallback: 240_000,
    min: 0,
    max: 3_600_000,
    about: 'how long a starting node may leave its clients to warm nodes, while it preloads and builds indexes',
  },
  idempotencyKeyHours: {
    fallback: 24,
    min: 1,
    max: 720,
    about: 'how long retries are recognised by their idempotency key',
  },
} as const satisfies Record<string, NumberSetting>;

export const limitSettings = {
  nodesPerMachine: {
    fallback: 1,
    min: 1,
    max: 64,
    about: 'nodes that share the memory and the cores of this machine; `up` sets it',
  },
  cores: {
    fallback: 0,
    min: 0,
    max: 4_096,
    about: 'cores that a node plans with, for threads; 0: its share of the machine, or the quota of its container',
  },
  memoryBytes: {
    fallback: 0,
    min: 0,
    max: 65_536 * gibibyte,
    about:
      'memory that a node plans with, for caches, threads, pictures and garbage; 0: its share of the machine, or its container',
  },
  cacheBytesMax: {
    fallback: 128 * mebibyte,
    min: mebibyte,
    max: 64 * gibibyte,
    about:
      'memory of each cache; the default is computed: all share up to half of the memory, and each has this value or more',
  },
  inFlightBytesMax: {
    fallback: 0,
    min: 0,
    max: 64 * gibibyte,
    about:
      'memory for requests and their answers until they are read; 0: an eighth of the memory, or more on a small node',
  },
  preloadPercent: {
    fallback: 75,
    min: 0,
    max: 100,
    about: 'share of the time in which a starting node loads the graph into its cache; 0: only misses fill it',
  },
  memoryIndexes: {
    fallback: 1,
    min: 0,
    max: 1,
    about: '1: sorted lists, counts and searches come from indexes in memory; 0: the database answers them',
  },
  responseCache: {
    fallback: 1,
    min: 0,
    max: 1,
    about: '1: answers and their parts are cached; 0: every query is executed, which shows what it costs',
  },
  behindEntriesMax: {
    fallback: 32_768,
    min: 16,
    max: 16_777_216,
    about: 'committed entries that are not in the database yet; at the limit, mutations get DATABASE_BEHIND',
  },
  behindBytesMax: { fallback: 64 * mebibyte, min: 64 * kibibyte, max: 16 * gibibyte, about: 'the same, in bytes' },
  retainedEntries: {
    fallback: 16_384,
    min: 0,
    max: 16_777_216,
    about: 'entries kept in the log after the database has them',
  },
  retainedBytes: { fallback: 32 * mebibyte, min: 0, max: 16 * gibibyte, about: 'the same, in bytes' },
  archiveBytesMax: {
    fallback: 0,
    min: 0,
    max: 65_536 * gibibyte,
    about: "the node's archive; 0: a tenth of the node's disk, or all of another disk",
  },
  batchCommandsMax: { fallback: 512, min: 1, max: 4_096, about: 'commands in one entry of the log' },
  batchBytesMax: { fallback: mebibyte, min: kibibyte, max: 8 * mebibyte, about: 'the same, in bytes' },
  queueCommandsMax: {
    fallback: 8_192,
    min: 1,
    max: 1_000_000,
    about: 'commands that wait at the leader; further ones get OVERLOADED',
  },
  callsMax: {
    fallback: 128,
    min: 4,
    max: 4_096,
    about: 'async functions that answer callers at once; a quarter for one client, half for visitors',
  },
  recentKeysMax: {
    fallback: 1_048_576,
    min: 2,
    max: 1_073_741_824,
    about: 'idempotency keys kept in memory, at two bytes each',
  },
  changeBufferEntriesMax: {
    fallback: 1_024,
    min: 1,
    max: 1_000_000,
    about: 'commits that a slow subscriber may be behind; then it gets HISTORY_GONE',
  },
  eventsMax: {
    fallback: 16_384,
    min: 256,
    max: 1_000_000,
    about: 'events of each node kept for the cluster page, at 384 bytes each',
  },
  requestBodyBytesMax: { fallback: 4 * mebibyte, min: kibibyte, max: 64 * mebibyte, about: 'body of one HTTP request' },
  queryDepthMax: { fallback: 16, min: 1, max: 64, about: 'levels of one query' },
  operationCostMax: {
    fallback: 10_000_000,
    min: 1,
    max: 1_000_000_000,
    about: 'objects that the answer of an operation may contain, with all lists full; beyond it LIMIT_EXCEEDED',
  },
  subscriptionsPerConnectionMax: {
    fallback: 100,
    min: 1,
    max: 10_000,
    about: 'operations at once on one WebSocket, of every kind',
  },
  subscriptionsPerClientMax: {
    fallback: 10_000,
    min: 1,
    max: 1_000_000,
    about: 'subscriptions of one client, by token or else by IP address; beyond it LIMIT_EXCEEDED',
  },
  connectionsPerClientMax: {
    fallback: 2_000,
    min: 1,
    max: 10_000,
    about: 'WebSockets of one client, by token or else by IP address; beyond it 429, or close code 1013',
  },
  gatewayThreads: {
    fallback: 16,
    min: 0,
    max: 64,
    about:
      'threads that serve clients; the default is computed, up to this value, and falls as the graph grows; 0: none',
  },
  operationsPerSecondMax: {
    fallback: 1_000,
    min: 0,
    max: 1_000_000,
    about: 'operations of one client; beyond it RATE_LIMITED; 0: no limit',
  },
  ...moduleLimits,
} as const satisfies Record<string, NumberSetting>;

export type SettingName = keyof typeof timingSettings | keyof typeof limitSettings;

export const numberSettings: Readonly<Record<SettingName, NumberSetting>> = { ...timingSettings, ...limitSettings };

/** tickMs → INSTAFACE_TICK_MS */
export function variableOf(name: string): string {
  return `INSTAFACE_${name.replaceAll(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`;
}

const byteUnits: Readonly<Record<string, number>> = { KiB: kibibyte, MiB: mebibyte, GiB: gibibyte };

/** Reads `4096`, and for settings in bytes also `4 MiB`; null if it is not a whole number. */
export function readNumber(name: string, text: string): number | null {
  const match = /^(\d{1,15})(?:\s*(KiB|MiB|GiB))?$/.exec(text.trim());
  if (match === null) return null;
  const [, digits = '', unit] = match;
  if (unit === undefined) return Number(digits);
  if (!/bytes/i.test(name)) return null;
  return Number(digits) * (byteUnits[unit] ?? 1);
}
