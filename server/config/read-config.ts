import { hostname } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import {
  isLoopback,
  isNetwork,
  isNodeId,
  isPort,
  isWildcard,
  readAddress,
  readOrigin,
  readPageOrigin,
  readPairs,
  writeAddress,
} from './address.ts';
import { readArchiveSettings } from './archive-settings.ts';
import { readLinkSettings } from './link-settings.ts';
import { isOnHold } from './hold-file.ts';
import { machineShare } from '#server/observability/machine.ts';
import { logLevels, ConfigError, type Config, type PeerAddress } from './config.ts';
import { ConfigSource, type ConfigInput, type TextSetting } from './config-source.ts';
import { limitSettings, numberSettings, readNumber, timingSettings, type SettingName } from './number-settings.ts';
import { readJsonWebTokens } from './credentials/read-json-web-tokens.ts';
import { readOpenId } from './credentials/read-open-id.ts';
import { readClusterSecret } from './credentials/secret-files.ts';
import { signingSecretProblem } from './module-settings.ts';
import { checkDates, readPeerTls } from './credentials/peer-certificates.ts';
import { readDatabaseUrl, readRedisUrl, withoutPassword, defaultDatabase } from './service-url.ts';
import { inFlightBytesFor, planMemory } from './memory.ts';
import { readOwnSchema } from './own-schema.ts';
import { readPagesFolder } from './pages-folder.ts';
import { readTokens } from './credentials/token-file.ts';
import { readTraces } from './traces.ts';
import { readTrustedDocuments } from './read-trusted-documents.ts';
import { defaultPictureStore, describePictureStore, readPictureStore } from './picture-settings.ts';
import { readReadyPort } from './ready-port.ts';

/**
 * Reads, checks and freezes the configuration of a node. Throws a ConfigError (BAD_CONFIG) that lists every problem, each with its flag or
 * variable, its value and what is allowed. Apart from its input, it reads only the schema, and files that settings name (secrets, certificates).
 */
export function readConfig(input: ConfigInput): Config {
  const source = new ConfigSource(input);
  const nodeId = readNodeId(source);
  const listen = { host: source.text('host')?.text ?? '127.0.0.1', port: readPort(source, 'port', 4_000) };
  const peerListen = { host: source.text('peerHost')?.text ?? '127.0.0.1', port: readPort(source, 'peerPort', 4_100) };
  const peers = readPeers(source, nodeId, peerListen);
  const publicUrls = readPublicUrls(source, nodeId, listen);
  const trustedNetwork = source.isOn('trustedNetwork', false);
  const data = source.text('data');
  const dataFolder = resolve(data === null ? join('.instaface', nodeId) : source.location(data));
  const config: Config = {
    nodeId,
    dataFolder,
    listen: Object.freeze(listen),
    readyPort: readReadyPort(source, [listen.port, peerListen.port]),
    trustedNetwork,
    trustedProxies:
      source.read(
        'trustedProxies',
        '10.0.0.0/8,192.168.1.1,fd00::/8,…: addresses and networks',
        commaListReader(only(isNetwork)),
      ) ?? [],
    // Each origin must be listed by itself: patterns and wildcards are refused.
    allowedOrigins:
      source.read(
        'allowedOrigins',
        'https://example.org,http://127.0.0.1:5173,…: origins, without a path',
        commaListReader((text) => (text.includes('*') ? null : readPageOrigin(text))),
      ) ?? [],
    ...readTokens(source),
    jsonWebTokens: readJsonWebTokens(source),
    ...readOpenId(source),
    ...readLinkSettings(source),
    trustedDocuments: readTrustedDocuments(source),
    peerListen: Object.freeze(peerListen),
    peerAddress: Object.freeze(peers.get(nodeId) ?? peerListen),
    publicUrl: publicUrls.get(nodeId) ?? '',
    siteUrl: source.read('siteUrl', 'an http or https URL without a path', readOrigin) ?? undefined,
    members: Object.freeze(readMembers(source, peers)),
    peers,
    publicUrls,
    schema: readOwnSchema(source),
    doesJobs: source.isOn('jobs', true, '1 or 0 (jobs wait)') && !isOnHold(dataFolder),
    ...readArchiveSettings(source, dataFolder),
    // The file belongs to the cluster, not to the node: the leader opens it.
    databaseUrl: readDatabaseUrl(source) ?? defaultDatabase(dirname(dataFolder)),
    redisUrl: readRedisUrl(source),
    clusterName: source.read('cluster', '1 to 64 letters, digits, "_" and "-"', only(isClusterName)) ?? 'instaface',
    clusterSecret: readClusterSecret(source),
    peerTls: readPeerTls(source),
    timings: Object.freeze(readNumbers(source, timingSettings)),
    limits: Object.freeze(readLimits(source, { isOpen: !isLoopback(listen.host) && !trustedNetwork })),
    logLevel:
      source.read('logLevel', logLevels.join(', '), (text) => logLevels.find((level) => level === text) ?? null) ??
      'info',
    traces: readTraces(source),
    ignored: source.ignored,
  };
  const pictures = readPictures(source, config);
  const pages = readPagesFolder(source, { ...config, ...pictures });
  checkDates(source, config.peerTls);
  checkTogether(source, config);
  if (source.problems.length > 0) throw new ConfigError('BAD_CONFIG', source.problems);
  return Object.freeze({ ...config, ...pictures, ...pages });
}

function readPictures(source: ConfigSource, { databaseUrl, dataFolder, peers }: Config): Pick<Config, 'pictures'> {
  const sharesDisk = databaseUrl.startsWith('sqlite:') || peers.values().every(({ host }) => isLoopback(host));
  const store = readPictureStore(source) ?? (sharesDisk ? defaultPictureStore(databaseUrl, dirname(dataFolder)) : null);
  return store === null ? {} : { pictures: { store, scratch: join(dataFolder, 'uploads') } };
}

/** For `ConfigSource.read`: takes the texts that are allowed as they are. */
function only(isAllowed: (text: string) => boolean): (text: string) => string | null {
  return (text) => (isAllowed(text) ? text : null);
}

/** For `ConfigSource.read`: takes a list with commas, if it takes every item. */
function commaListReader<Item>(read: (text: string) => Item | null): (text: string) => readonly Item[] | null {
  return (text) => {
    const items = text.split(',').map((item) => read(item.trim()));
    return items.every((item) => item !== null) ? Object.freeze(items) : null;
  };
}

function isClusterName(text: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$/.test(text);
}

function readNodeId(source: ConfigSource): string {
  if (source.text('id') === null)
    source.problems.push('--id (INSTAFACE_NODE_ID) is missing: the name of this node in the cluster, such as n1');
  return source.read('id', '1 to 64 letters, digits, ".", "_" and "-"', only(isNodeId)) ?? 'n1';
}

function readPort(source: ConfigSource, setting: TextSetting, usual: number): number {
  const portIn = (text: string): number | null => (/^\d+$/.test(text) && isPort(Number(text)) ? Number(text) : null);
  return source.read(setting, 'a port, 0 to 65535 (0: any that is free)', portIn) ?? usual;
}

/** The addresses of the members, including this node. */
function readPeers(source: ConfigSource, nodeId: string, peerListen: PeerAddress): ReadonlyMap<string, PeerAddress> {
  const form = { example: 'n2=host:port,n3=host:port', what: 'host:port', read: readAddress };
  const peers = readByMember(source, { ...form, nodeId, setting: 'peers', registered: 'peer' });
  const own = source.read('peerAddress', 'host:port under which the other nodes reach this one', readAddress);
  return peers.set(nodeId, own ?? peers.get(nodeId) ?? { ...peerListen, host: dialable(peerListen.host) });
}

function readPublicUrls(source: ConfigSource, nodeId: string, listen: PeerAddress): ReadonlyMap<string, string> {
  const form = { example: 'n1=http://host:port,n2=http://host:port', what: 'an http URL without a path' };
  const urls = readByMember(source, {
    ...form,
    read: readOrigin,
    nodeId,
    setting: 'publicUrls',
    registered: 'publicUrl',
  });
  const own = source.read('publicUrl', 'an http or https URL without a path', readOrigin);
  const listening = `http://${writeAddress({ host: dialable(listen.host), port: listen.port })}`;
  return urls.set(nodeId, own ?? urls.get(nodeId) ?? listening);
}

/** An address for each member. Those in Redis are newer than those on the command line, and replace them. */
function readByMember<Address>(
  source: ConfigSource,
  of: {
    readonly nodeId: string;
    readonly setting: 'peers' | 'publicUrls';
    readonly registered: 'peer' | 'publicUrl';
    readonly example: string;
    readonly what: string;
    readonly read: (text: string) => Address | null;
  },
): Map<string, Address> {
  const { nodeId, setting, registered, example, what, read } = of;
  const found = new Map<string, Address>();
  for (const [id, text] of source.read(setting, `${example}, each id once`, readPairs) ?? []) {
    const address = source.read(setting, `${example}; "${text}" is not ${what}`, () => read(text));
    if (address !== null) found.set(id, address);
  }
  for (const [id, registration] of source.shared?.addresses ?? []) {
    const address = read(registration[registered]);
    if (address !== null && id !== nodeId) found.set(id, address);
  }
  return found;
}

/** The initial members: the list in Redis, which was written once; otherwise the given list; otherwise all nodes with a known address. */
function readMembers(source: ConfigSource, peers: ReadonlyMap<string, PeerAddress>): readonly string[] {
  if (source.shared?.members) return source.shared.members.toSorted();
  const idsIn = commaListReader(only(isNodeId));
  const given = source.read('members', 'n1,n2,n3: node ids, each once', (text) => {
    const ids = idsIn(text);
    return new Set(ids).size === ids?.length ? ids : null;
  });
  return (given ?? [...peers.keys()]).toSorted();
}

function dialable(host: string): string {
  return isWildcard(host) ? hostname() : host;
}

/** `isOpen`: untrusted clients can reach the node. Only then is there a rate limit by default. Threads and caches depend on the machine. */
function readLimits(source: ConfigSource, { isOpen }: { readonly isOpen: boolean }): Config['limits'] {
  const limits = readNumbers(source, limitSettings);
  const { cores, memoryBytes } = machineShare(limits.nodesPerMachine);
  limits.memoryBytes ||= memoryBytes;
  limits.inFlightBytesMax ||= inFlightBytesFor(limits.memoryBytes);
  const ifSet = (name: keyof typeof limits): number | null => (source.number(name) === null ? null : limits[name]);
  const given = { cacheBytesMax: ifSet('cacheBytesMax'), gatewayThreads: ifSet('gatewayThreads') };
  return {
    ...limits,
    ...planMemory({ cores: limits.cores || cores, memoryBytes: limits.memoryBytes }, given),
    ...(isOpen || source.number('operationsPerSecondMax') !== null ? {} : { operationsPerSecondMax: 0 }),
  };
}

function readNumbers<Name extends SettingName>(
  source: ConfigSource,
  settings: Readonly<Record<Name, unknown>>,
): Record<Name, number> {
  const names = Object.keys(settings) as Name[];
  return Object.fromEntries(names.map((name) => [name, readSetting(source, name)])) as Record<Name, number>;
}

function readSetting(source: ConfigSource, name: SettingName): number {
  const { fallback, min, max } = numberSettings[name];
  const given = source.number(name);
  if (given === null) return fallback;
  const value = readNumber(name, given.text);
  if (value !== null && value >= min && value <= max) return value;
  const units = /bytes/i.test(name) ? ', also with KiB, MiB or GiB' : '';
  source.refuse(given, `a whole number, ${min} to ${max}${units}`);
  return fallback;
}

/** Reports settings that are valid by themselves but not together. A setting that was refused before causes no second problem here. */
function checkTogether(source: ConfigSource, config: Config): void {
  checkTimings(source, config);
  checkPorts(source, config);
  checkPeers(source, config);
  checkDocuments(source, config);
  checkWhoMayAsk(source, config);
  checkSecret(source, config);
  if (config.openId && !config.schema.accounts)
    source.problems.push('OpenID Connect needs accounts: add `extend schema @accounts` to the schema');
}

function checkTimings(source: ConfigSource, { timings }: Config): void {
  const { heartbeatTicks, electionTimeoutTicks } = timings;
  if (electionTimeoutTicks >= 3 * heartbeatTicks) return;
  source.problems.push(
    `INSTAFACE_ELECTION_TIMEOUT_TICKS is ${electionTimeoutTicks}; allowed: at least three times ` +
      `INSTAFACE_HEARTBEAT_TICKS (${heartbeatTicks}), otherwise one late heartbeat causes an election`,
  );
}

function checkPorts(source: ConfigSource, { listen, peerListen }: Config): void {
  const isSameHost = listen.host === peerListen.host || isWildcard(listen.host) || isWildcard(peerListen.host);
  if (listen.port === 0 || listen.port !== peerListen.port || !isSameHost) return;
  source.problems.push(
    `--port (INSTAFACE_PORT) and --peer-port (INSTAFACE_PEER_PORT) are both ${listen.port}; allowed: a port for clients and another one ` +
      'for the other nodes',
  );
}

/** Checks only the addresses that were given. Those in Redis may be outdated. */
function checkPeers(source: ConfigSource, { peers }: Config): void {
  if (source.shared !== null) return;
  const ids = new Map<string, string>();
  for (const [id, peer] of peers) {
    const address = writeAddress(peer);
    const other = ids.get(address);
    ids.set(address, id);
    if (other === undefined || peer.port === 0) continue;
    source.problems.push(
      `--peers (INSTAFACE_PEERS), or where this node listens, gives ${other} and ${id} the same address ${address}; allowed: an address of its own for each`,
    );
  }
}

function checkDocuments(source: ConfigSource, config: Config): void {
  if (config.trustedDocuments?.only !== true || needsToken(source, config)) return;
  source.problems.push(
    '--documents (INSTAFACE_DOCUMENTS) is trusted; needed with it: --token-file (INSTAFACE_TOKEN_FILE) or INSTAFACE_JWT_…, ' +
      'since everybody is an operator without tokens, and operators may send any document',
  );
}

function checkWhoMayAsk(source: ConfigSource, config: Config): void {
  if (isLoopback(config.listen.host) || config.trustedNetwork || needsToken(source, config)) return;
  source.problems.push(
    `--host (INSTAFACE_HOST) is ${config.listen.host}; allowed: loopback, since clients need no credentials here, or any address ` +
      `with @accounts in the schema, --token-file FILE (INSTAFACE_TOKEN_FILE) or INSTAFACE_JWT_…, or with --trusted-network 1 (INSTAFACE_TRUSTED_NETWORK=1) where only those reach it who may read and change everything`,
  );
}

function needsToken(source: ConfigSource, { schema, tokenRoles, jsonWebTokens }: Config): boolean {
  return schema.accounts === true || tokenRoles !== null || jsonWebTokens !== null || source.text('tokenFile') !== null;
}

function checkSecret(source: ConfigSource, config: Config): void {
  const isGiven =
    source.variable('INSTAFACE_CLUSTER_SECRET') !== null || source.variable('INSTAFACE_CLUSTER_SECRET_FILE') !== null;
  const isPublic = isServedBeyondLoopback(config);
  const problem = config.schema.accounts && signingSecretProblem(isGiven ? config.clusterSecret : null, { isPublic });
  if (problem) source.problems.push(problem);
  const outside = [config.peerListen, ...config.peers.values()].find(({ host }) => !isLoopback(host));
  if (config.peerTls !== null || outside === undefined) return;
  if (source.text('peerTls')?.text !== 'off')
    source.problems.push(
      `the links between nodes leave this machine (${writeAddress(outside)}), and would carry all data unencrypted; needed: certificates ` +
        'in INSTAFACE_TLS_CERT_FILE, INSTAFACE_TLS_KEY_FILE and INSTAFACE_TLS_CA_FILE, or INSTAFACE_PEER_TLS=off if nobody else can listen on that network',
    );
  if (isGiven) return;
  source.problems.push(
    `INSTAFACE_CLUSTER_SECRET (or …_FILE) is missing; needed as soon as nodes talk over more than this machine ` +
      `(${writeAddress(outside)}): the same text of at least 16 characters on every node`,
  );
}

/** A node that listens on loopback may be behind a proxy. */
function isServedBeyondLoopback({ listen, publicUrl, siteUrl = publicUrl, trustedProxies }: Config): boolean {
  const hosts = [publicUrl, siteUrl].flatMap((url) => URL.parse(url)?.hostname.replace(/^\[(.*)\]$/, '$1') ?? []);
  return ![listen.host, ...hosts].every(isLoopback) || trustedProxies.length > 0;
}

/**
 * The configuration in a form that may be logged and shown, without passwords, secrets and keys. It contains only the settings that are
 * listed here. So a new setting stays out of the logs until a developer adds it as harmless.
 */
export function describeConfig(config: Config): Readonly<Record<string, unknown>> {
  const { databaseUrl, redisUrl, jsonWebTokens, tokenRoles, trustedDocuments, traces } = config;
  return {
    nodeId: config.nodeId,
    dataFolder: config.dataFolder,
    listen: writeAddress(config.listen),
    trustedNetwork: config.trustedNetwork,
    trustedProxies: config.trustedProxies,
    allowedOrigins: config.allowedOrigins,
    peerListen: writeAddress(config.peerListen),
    peerAddress: writeAddress(config.peerAddress),
    readyPort: config.readyPort ?? null,
    publicUrl: config.publicUrl,
    siteUrl: config.siteUrl ?? config.publicUrl,
    members: config.members,
    peers: Object.fromEntries([...config.peers].map(([id, address]) => [id, writeAddress(address)])),
    publicUrls: Object.fromEntries(config.publicUrls),
    schema: config.schema.path ?? 'built-in',
    social: config.schema.social,
    linkPage: config.linkPage ?? null,
    signInByLink: config.signInByLink,
    pages: config.pages ?? null,
    doesJobs: config.doesJobs,
    archive: config.archive ?? null,
    pictureStore: config.pictures ? describePictureStore(config.pictures.store) : 'none',
    databaseUrl: withoutPassword(databaseUrl),
    redisUrl: redisUrl === null ? null : withoutPassword(redisUrl),
    clusterName: config.clusterName,
    clusterSecret: config.clusterSecret === '' ? 'none' : 'given',
    tokens: tokenRoles === null ? 'none' : tokenRoles.size,
    trustedDocuments: trustedDocuments?.texts.size ?? 'none',
    documents: trustedDocuments?.only === true ? 'trusted' : 'any',
    jsonWebTokens: jsonWebTokens === null ? 'none' : `of ${jsonWebTokens.issuer}`,
    traces: traces === null ? 'none' : `${traces.ratio} of them`,
    peerTls: config.peerTls === null ? 'none' : 'given',
    timings: listed(config.timings, timingSettings),
    limits: listed(config.limits, { ...limitSettings, cacheBaseBytes: true, gatewayThreadsMin: true }),
    logLevel: config.logLevel,
  };
}

/** The numbers that the table lists, without any other field of `values`. */
function listed<Name extends string>(
  values: Readonly<Partial<Record<Name, number>>>,
  table: Readonly<Record<Name, unknown>>,
): Readonly<Record<string, number | undefined>> {
  return Object.fromEntries((Object.keys(table) as Name[]).map((name) => [name, values[name]]));
}
