import type { TracingOptions } from '#server/observability/tracing.ts';
import type { ModuleSwitches } from './module-settings.ts';
import type { limitSettings, timingSettings } from './number-settings.ts';

/** Where a member of the cluster listens for its peers. */
export interface PeerAddress {
  readonly host: string;
  readonly port: number;
}

/** The roles that a client's token can have. Each role includes the rights of those before it. */
export const clientRoles = ['read', 'write', 'operate'] as const;
export type ClientRole = (typeof clientRoles)[number];

export const logLevels = ['debug', 'info', 'warn', 'error', 'silent'] as const;
type LogLevel = (typeof logLevels)[number];

/** The user's own types, and where they are. */
export interface OwnSchema extends ModuleSwitches {
  /** A `.graphql` file, or a folder with such files. Null: there are only the types of the program. */
  readonly path: string | null;
  /** The file with the functions of the app. Absent: there is none. */
  readonly functions?: string;
  /** The folder in which the command was typed. Errors name files relative to it. */
  readonly workingFolder: string;
}

/** Where the files of large pictures are. `prefix` is empty or ends with a slash. `endpoint` null: that of AWS. */
export type PictureStoreLocation =
  | { readonly kind: 'folder'; readonly path: string }
  | {
      readonly kind: 's3';
      readonly bucket: string;
      readonly prefix: string;
      readonly region: string;
      readonly endpoint: string | null;
      /** Never logged. */
      readonly credentials: {
        readonly accessKeyId: string;
        readonly secretAccessKey: string;
        readonly sessionToken?: string;
      };
    };

/** The whole configuration of a node, read once from flags, environment and Redis, then frozen. Units are in the names. */
export interface Config {
  readonly nodeId: string;
  /** The folder that only this node uses: its log, identity and `node.pid`. */
  readonly dataFolder: string;
  readonly listen: { readonly host: string; readonly port: number };
  /** Everybody who reaches the port is trusted. Without credentials, a node needs this to listen beyond loopback, under any host name. */
  readonly trustedNetwork: boolean;
  /** Proxies whose `X-Forwarded-For` is trusted: IP addresses, and networks such as `10.0.0.0/8`. */
  readonly trustedProxies: readonly string[];
  /** Further origins whose pages may query this node, such as `https://example.org`. The origins of the members always may. */
  readonly allowedOrigins: readonly string[];
  /** The role of each client's token, by the SHA-256 of the token in hex. Null without a file of tokens. Never logged. */
  readonly tokenRoles: ReadonlyMap<string, ClientRole> | null;
  /** The names of the clients, by the same digests, if the file contains any. */
  readonly tokenNames?: ReadonlyMap<string, string>;
  /**
   * Which JSON Web Tokens are accepted as well. `roleClaim`: the name of the claim that holds the role, or its path. `rolePrefix`: what
   * stands before the role there. Null: none. Never logged.
   */
  readonly jsonWebTokens: {
    readonly key:
      | { readonly kind: 'secret'; readonly secret: Uint8Array }
      | { readonly kind: 'keys'; readonly keys: readonly Readonly<Record<string, unknown>>[] };
    readonly issuer: string;
    readonly audience: string;
    readonly roleClaim: string;
    readonly rolePrefix: string;
  } | null;
  /** The providers through which people may sign in. Never logged. */
  readonly openId?: readonly OpenIdProvider[];
  /** Documents that clients may name by id. `only`: all others are reserved for operators. Null: there are none. */
  readonly trustedDocuments: { readonly texts: ReadonlyMap<string, string>; readonly only: boolean } | null;
  readonly peerListen: PeerAddress;
  /** The URL that clients are given, such as `http://127.0.0.1:4000`. */
  readonly publicUrl: string;
  /** Where people open the console, such as the URL of a load balancer. Undefined: at `publicUrl`. */
  readonly siteUrl?: string | undefined;
  /** The app's own page for mailed links: a path at `siteUrl`, or a URL. Undefined: they lead to the plain page. */
  readonly linkPage?: string | undefined;
  /** Who can sign in by a mailed link. `existing`: only those who have an account. */
  readonly signInByLink?: 'off' | 'all' | 'existing';
  /** The folder of the app's built pages, which are served at `/`. The console is then at `/_/`. Absent: it is at `/`. */
  readonly pages?: string;
  /** A second port for clients, which is open only while the node is ready. */
  readonly readyPort?: number | undefined;
  /** Where the other nodes reach this one; differs from `peerListen` behind a wildcard or a container's network. */
  readonly peerAddress: PeerAddress;
  /** The initial members, sorted. With Redis the list is written once, and does not change when members are added or removed. */
  readonly members: readonly string[];
  /** The members whose addresses are known, including this node. With Redis others may become known later. */
  readonly peers: ReadonlyMap<string, PeerAddress>;
  readonly publicUrls: ReadonlyMap<string, string>;
  readonly schema: OwnSchema;
  /** Whether this node does the jobs of the app's functions while it leads. Otherwise they stay in the graph, and wait. */
  readonly doesJobs: boolean;
  /** Where this node keeps its committed entries, and for how long. Absent: nowhere. */
  readonly archive?: { readonly folder: string; readonly keptHours: number };
  /** `scratch`: this node's folder for files on their way. Absent: the nodes share no store, and refuse large pictures. */
  readonly pictures?: { readonly store: PictureStoreLocation; readonly scratch: string };
  /** `sqlite:/path/to/file` or `mysql://user:password@host:port/schema`. Never logged with its password. */
  readonly databaseUrl: string;
  readonly redisUrl: string | null;
  /** Names the cluster in Redis and, with its identity, in the database. */
  readonly clusterName: string;
  /** Empty only if all nodes are on this machine, or with `peerTls`. Never logged. */
  readonly clusterSecret: string;
  /** PEM texts for the links between nodes; null: TCP. Never logged. `chain`: the node's certificate and those above it. */
  readonly peerTls: {
    readonly cert: string;
    readonly key: string;
    readonly ca: string;
    readonly chain: readonly { readonly subject: string; readonly fromMs: number; readonly untilMs: number }[];
  } | null;
  /** `timingSettings` and `limitSettings` say what each of them means. */
  readonly timings: Readonly<Record<keyof typeof timingSettings, number>>;
  readonly limits: Readonly<Record<keyof typeof limitSettings, number>> & PlannedLimits;
  readonly logLevel: LogLevel;
  /** A line for the log about each value that is ignored. */
  readonly ignored: readonly string[];
  /** How traces are delivered; null: no traces. */
  readonly traces: Pick<TracingOptions, 'ratio' | 'ignoresParent' | 'protocol' | 'variables'> | null;
}

/** The configuration cannot be used. Every problem is named at once, each with its variable, its value and what is allowed. */
export class ConfigError extends Error {
  readonly code:
    | 'BAD_CONFIG'
    | 'REDIS_UNREACHABLE'
    | 'REDIS_REFUSED'
    | 'NO_FOUNDING_LIST'
    | 'ID_TAKEN'
    | 'ADDRESS_TAKEN'
    | 'OTHER_CLUSTER';
  readonly problems: readonly string[];

  constructor(code: ConfigError['code'], problems: readonly string[]) {
    super(problems.join('\n'));
    this.name = 'ConfigError';
    this.code = code;
    this.problems = problems;
  }
}

/** A provider of OpenID Connect. */
export interface OpenIdProvider {
  /** The name in its variables, in small letters. Absent for the one of `INSTAFACE_OIDC_ISSUER`. */
  readonly name?: string;
  readonly issuer: string;
  readonly clientId: string;
  /** The client secret. Null if the client is public. */
  readonly secret: string | null;
  /** If set, `secret` is a private key in PEM, and the provider gets a token that is signed with it. */
  readonly key?: { readonly id: string; readonly owner: string };
  /** The provider answers with `form_post`, and not with a redirect. */
  readonly postsForm?: boolean;
}

/** Limits that no setting names. `planMemory` derives them. */
interface PlannedLimits {
  /** The node may give up gateway threads for a growing graph, down to this many. Default: it keeps all. */
  readonly gatewayThreadsMin?: number;
  /** The part of each cache from which answers, tokens and the tail of the log get their sizes. Default: all of it. */
  readonly cacheBaseBytes?: number;
}
