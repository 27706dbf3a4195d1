import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { readTextFile, type ReadOptions } from '#server/import-export/text/read-text-file.ts';
import { TextFileError } from '#server/import-export/text/text-file-error.ts';
import type { Log } from '#server/observability/logger.ts';
import { ConfigError } from './config.ts';
import { switchVariables } from './module-settings.ts';
import { numberSettings, variableOf, type SettingName } from './number-settings.ts';

/** What Redis holds about the cluster, read but not checked. */
export interface SharedConfig {
  /** The list of initial members, written once; null until then. */
  readonly members: readonly string[] | null;
  readonly addresses: ReadonlyMap<string, { readonly peer: string; readonly publicUrl: string }>;
  /** Timings and limits for the whole cluster, by the name of the setting. */
  readonly settings: ReadonlyMap<string, string>;
}

export interface ConfigInput {
  /** As the command line has them, in camelCase. */
  readonly flags: Readonly<Record<string, string | undefined>>;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly shared?: SharedConfig;
  /** The SDL of an app whose schema is in no file. */
  readonly schemaText?: string | undefined;
}

/** Each text setting: its flag and its variable. */
export const textSettings = {
  id: 'INSTAFACE_NODE_ID',
  host: 'INSTAFACE_HOST',
  port: 'INSTAFACE_PORT',
  readyPort: 'INSTAFACE_READY_PORT',
  peerHost: 'INSTAFACE_PEER_HOST',
  peerPort: 'INSTAFACE_PEER_PORT',
  peerTls: 'INSTAFACE_PEER_TLS',
  peerAddress: 'INSTAFACE_PEER_ADDRESS',
  peers: 'INSTAFACE_PEERS',
  members: 'INSTAFACE_MEMBERS',
  publicUrl: 'INSTAFACE_PUBLIC_URL',
  publicUrls: 'INSTAFACE_PUBLIC_URLS',
  siteUrl: 'INSTAFACE_SITE_URL',
  data: 'INSTAFACE_DATA',
  database: 'DATABASE_URL',
  redis: 'REDIS_URL',
  redisTls: 'REDIS_TLS',
  cluster: 'INSTAFACE_CLUSTER',
  schema: 'INSTAFACE_SCHEMA',
  ...switchVariables,
  functions: 'INSTAFACE_FUNCTIONS',
  pages: 'INSTAFACE_PAGES',
  jobs: 'INSTAFACE_JOBS',
  archive: 'INSTAFACE_ARCHIVE',
  archiveHours: 'INSTAFACE_ARCHIVE_HOURS',
  pictureStore: 'INSTAFACE_PICTURE_STORE',
  logLevel: 'INSTAFACE_LOG_LEVEL',
  trustedNetwork: 'INSTAFACE_TRUSTED_NETWORK',
  trustedProxies: 'INSTAFACE_TRUSTED_PROXIES',
  allowedOrigins: 'INSTAFACE_ALLOWED_ORIGINS',
  linkPage: 'INSTAFACE_LINK_PAGE',
  signInByLink: 'INSTAFACE_SIGN_IN_BY_LINK',
  tokenFile: 'INSTAFACE_TOKEN_FILE',
  trustedDocuments: 'INSTAFACE_TRUSTED_DOCUMENTS',
  documents: 'INSTAFACE_DOCUMENTS',
} as const;
export type TextSetting = keyof typeof textSettings;

/** Read only from the environment: every user of the machine can see arguments. */
const secretVariables = [
  'INSTAFACE_CLUSTER_SECRET',
  'INSTAFACE_CLUSTER_SECRET_FILE',
  'INSTAFACE_TLS_CERT_FILE',
  'INSTAFACE_TLS_KEY_FILE',
  'INSTAFACE_TLS_CA_FILE',
  'INSTAFACE_JWT_JWKS_FILE',
  'INSTAFACE_JWT_SECRET_FILE',
  'INSTAFACE_JWT_ISSUER',
  'INSTAFACE_JWT_AUDIENCE',
  'INSTAFACE_JWT_ROLE_CLAIM',
  'INSTAFACE_JWT_ROLE_PREFIX',
  'INSTAFACE_UP_TOKEN_SHA256',
] as const;

/** The variables of the providers of OpenID Connect, such as `INSTAFACE_OIDC_GOOGLE_ISSUER`. The group is the name, which one provider may lack. */
export const providerVariable =
  /^INSTAFACE_OIDC_(?:([A-Z][A-Z\d]*)_)?(?:ISSUER|CLIENT_ID|SECRET|SECRET_FILE|KEY_ID|KEY_OWNER|RESPONSE_MODE)$/;

/** A value that was given, and the name of its flag or variable. */
export interface Given {
  readonly text: string;
  readonly name: string;
}

/** Looks a setting up: a flag wins over the environment, the environment over Redis. Empty texts count as not given. */
export class ConfigSource {
  readonly problems: string[] = [];
  /** Values that count as not given. */
  readonly ignored: string[] = [];
  readonly shared: SharedConfig | null;
  readonly schemaText: string | undefined;
  readonly #flags: ConfigInput['flags'];
  readonly env: ConfigInput['env'];

  constructor(input: ConfigInput) {
    this.#flags = input.flags;
    this.env = input.env;
    this.shared = input.shared ?? null;
    this.schemaText = input.schemaText;
  }

  text(setting: TextSetting): Given | null {
    const flag = this.#flags[setting];
    if (flag !== undefined && flag !== '') return { text: flag, name: `--${kebab(setting)}` };
    return this.variable(textSettings[setting]);
  }

  /** What `read` makes of a setting. Null: it is not given, or `read` returns null for it, which is reported with what is allowed. */
  read<Value>(setting: TextSetting, allowed: string, read: (text: string) => Value | null): Value | null {
    const given = this.text(setting);
    const value = given === null ? null : read(given.text);
    if (given !== null && value === null) this.refuse(given, allowed);
    return value;
  }

  /** A setting that is 1 or 0. An invalid one counts as the opposite of what is usual, so that it causes no second problem. */
  isOn(setting: TextSetting, isUsual: boolean, allowed = '1 or 0'): boolean {
    const given = this.text(setting);
    if (given === null) return isUsual;
    if (given.text !== '0' && given.text !== '1') this.refuse(given, allowed);
    return isUsual ? given.text === '1' : given.text !== '0';
  }

  /** Removes a carriage return at the end. A shell leaves it there if it reads a file of settings that was saved on Windows. */
  variable(name: string): Given | null {
    const text = this.env[name]?.replace(/\r+$/, '');
    return text === undefined || text === '' ? null : { text, name };
  }

  /**
   * The value of a setting that locates data, such as a path. For stored data of 0.1.0: that version kept a carriage return at the end, so
   * the name with it is used if there is data under that name.
   */
  location(given: Given, pathOf = (text: string): string => text): string {
    const exact = this.env[given.name] ?? '';
    return exact.trimEnd() === given.text && exact !== given.text && existsSync(pathOf(exact)) ? exact : given.text;
  }

  number(setting: SettingName): Given | null {
    const given = this.variable(variableOf(setting));
    if (given !== null) return given;
    const text = this.shared?.settings.get(setting);
    return text === undefined ? null : { text, name: `${setting} in Redis` };
  }

  /** Reports an invalid value. The message shows the value, so never call this for a secret. User and password in a URL are left out. */
  refuse(given: Given, allowed: string): void {
    const shown = withoutUser(given.text).slice(0, 200);
    this.problems.push(`${given.name} is "${shown}"; allowed: ${withoutUser(allowed)}`);
  }

  /** Treats an invalid value as not given, where the standard that defines the variable demands that. */
  ignore(given: Given, allowed: string): void {
    this.ignored.push(
      `${given.name} is "${withoutUser(given.text).slice(0, 200)}", which is ignored; allowed: ${allowed}`,
    );
  }

  /** Reports a file that cannot be read or has invalid content: `--token-file: tokens.txt, line 3: …`. */
  refuseFile(given: Given, { message }: TextFileError, allowed: string | null = null): void {
    this.problems.push(`${given.name} cannot be used: ${message}${allowed === null ? '' : `; allowed: ${allowed}`}`);
  }

  /** Returns null, and reports a problem, if the file cannot be read or is not a text. */
  fileText(file: Given, options: ReadOptions = {}): string | null {
    return this.orProblem(file, () => readTextFile(file.text, options));
  }

  /** Returns the result of `read`. If it throws a TextFileError, reports a problem with `allowed` and returns null. */
  orProblem<Read>(file: Given, read: () => Read, allowed: string | null = null): Read | null {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof TextFileError)) throw error;
      this.refuseFile(file, error, allowed);
      return null;
    }
  }

  refuseSilently(given: Given, why: string, allowed: string): void {
    this.problems.push(`${given.name} cannot be used: ${why}; allowed: ${allowed}`);
  }
}

/** What `read` makes of the settings. Throws a ConfigError (BAD_CONFIG) with all problems that it reports. */
export function readSettings<Read>(input: ConfigInput, read: (source: ConfigSource) => Read): Read {
  const source = new ConfigSource(input);
  const result = read(source);
  if (source.problems.length > 0) throw new ConfigError('BAD_CONFIG', source.problems);
  return result;
}

/** Variables with our prefix that are not settings: most likely typing errors. */
export function unknownVariables(env: ConfigInput['env']): readonly string[] {
  const known = new Set<string>([
    ...Object.values(textSettings),
    ...secretVariables,
    // For clients that are started beside a node.
    'INSTAFACE_TOKEN',
    ...Object.keys(numberSettings).map((name) => variableOf(name)),
  ]);
  return Object.keys(env)
    .filter((name) => name.startsWith('INSTAFACE_') && !known.has(name) && !providerVariable.test(name))
    .toSorted();
}

/** `http://user:password@host` → `http://host`, wherever it stands in the text. */
function withoutUser(text: string): string {
  return text.replaceAll(/:\/\/[^\s/,]*@/g, '://');
}

/** peerPort → peer-port */
export function kebab(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** How long an outdated secret may still be used after its file was replaced. */
const everyMs = 5_000;

/**
 * Reads files that settings name again and again, so that an operator or a program can replace them while the node serves. Files are compared
 * by content, since they may be replaced by a link, by another file or in place. A file that cannot be used changes nothing. Returns a
 * function that stops this.
 */
export function watchFiles<Values>(options: {
  readonly input: ConfigInput;
  /** What the files held at the start. */
  readonly values: Values;
  /** Reports problems to the source. Then the last usable values stay in use. */
  readonly read: (source: ConfigSource, current: Values) => Values;
  readonly onChange: (values: Values) => void;
  readonly log: Pick<Log, 'warn'>;
  /** Logged with the problems of files that cannot be used. */
  readonly refusal: string;
}): () => void {
  const { input, log, onChange, read, refusal } = options;
  let current = options.values;
  let logged = '';
  const look = (): void => {
    const source = new ConfigSource(input);
    const values = read(source, current);
    const problems = source.problems.join('; ');
    if (problems !== logged && problems !== '') log.warn({ code: 'BAD_CONFIG', problems: source.problems }, refusal);
    logged = problems;
    if (problems !== '' || isDeepStrictEqual(values, current)) return;
    current = values;
    onChange(values);
  };
  const timer = setInterval(look, everyMs).unref();
  return () => clearInterval(timer);
}
