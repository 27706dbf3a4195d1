import { resolve } from 'node:path';
import { isIP } from 'node:net';
import { changeUrl, serverUrls } from '#server/graph/server-urls.ts';
import { isLoopback } from './address.ts';
import type { ConfigSource, Given } from './config-source.ts';

export function readDatabaseUrl(source: ConfigSource): string | null {
  const given = source.text('database');
  if (given === null) return null;
  const [problem] = serverUrls(given.text).flatMap((url) => databaseUrlProblem(url) ?? []);
  if (problem !== undefined) {
    source.refuseSilently(given, problem, 'sqlite:/path/to/file or mysql://user:password@host:port/schema');
    return given.text;
  }
  return given.text.startsWith('sqlite:')
    ? source.location(given, (url) => decodeURIComponent(url.slice('sqlite:'.length)))
    : withPasswordFile(source, { ...given, text: withOwnTlsName(given.text) }, 'DATABASE_PASSWORD_FILE');
}

export function readRedisUrl(source: ConfigSource): string | null {
  const given = source.text('redis');
  if (given === null) return null;
  const problem = redisUrlProblem(given.text, { mayBePlain: source.text('redisTls')?.text === 'off' });
  if (problem === null) return withPasswordFile(source, given, 'REDIS_PASSWORD_FILE');
  source.refuseSilently(given, problem, 'redis://user:password@host:port/number, or rediss:// for TLS');
  return given.text;
}

/** Adds the password from a file: neither the environment of the process nor the description of a container shows it there. */
function withPasswordFile(source: ConfigSource, given: Given, variable: string): string {
  const file = source.variable(variable);
  if (file === null) return given.text;
  if (new URL(serverUrls(given.text)[0]).password !== '') {
    source.refuseSilently(given, `it holds a password, and ${variable} is given too`, 'one of them');
    return given.text;
  }
  const password = source.fileText(file)?.trim();
  if (password === '') source.refuse(file, 'the path of a file that holds the password');
  if (password === undefined || password === '') return given.text;
  // Encoded before it is set, since the setter of `URL` does not encode a percent sign.
  return changeUrl(given.text, { password: encodeURIComponent(password) });
}

export function sqliteUrlOf(file: string): string {
  return `sqlite:${file.replaceAll('%', '%25')}`;
}

/** Why a text is not a valid `databaseUrl`; null if it is valid. Never repeats the text, which may hold a password. */
function databaseUrlProblem(text: string): string | null {
  const percent = percentProblem(text);
  if (percent !== null) return percent;
  if (text.startsWith('sqlite:'))
    return text.length > 'sqlite:'.length ? null : 'sqlite: is followed by the path of a file';
  const url = URL.parse(text);
  if (url === null) return unencoded(text) ?? 'it is not a valid URL';
  if (url.protocol !== 'mysql:') return `it begins with ${url.protocol}`;
  if (url.hostname === '') return unencoded(text) ?? 'it names no host';
  const missing = [
    ...(url.username === '' ? ['no user before the host'] : []),
    ...(/^\/[^/]+$/.test(url.pathname) ? [] : ['no schema after the host']),
  ];
  if (missing.length > 0) return unencoded(text) ?? `it names ${missing.join(' and ')}`;
  const problem = parametersProblem(url, ['tls', 'ssl-mode'], tlsAdvice);
  if (problem !== null) return problem;
  if (url.searchParams.size > 1) return 'it has both tls and ssl-mode';
  if (url.searchParams.size === 0 && !isLoopback(hostOf(url)))
    return 'its server is on another machine, and it does not say how to encrypt the link: add ?tls=on, or ?tls=off if nobody else can listen on that network';
  const [[name, value] = ['tls', 'off']] = url.searchParams;
  const tls = tlsOf(name, value);
  if (tls === undefined) return `it has ${name}=${value}; ${tlsAdvice}`;
  // With an IP address, mysql2 would check the certificate for the name `localhost`.
  if (tls === 'on' && isIP(hostOf(url)) !== 0)
    return `with ${name}=${value} the host is the name in its certificate, no address; tls=authority does not look at the name`;
  return null;
}

function hostOf(url: URL): string {
  return url.hostname.replace(/^\[|\]$/g, '');
}

/**
 * Our `tls` for each `ssl-mode` of MySQL (dev.mysql.com/doc/refman/8.4/en/connection-options.html). PREFERRED is left out: it would send the
 * password without TLS to any server that claims to have none.
 */
const tlsOfMode: ReadonlyMap<string, string> = new Map([
  ['DISABLED', 'off'],
  ['REQUIRED', 'unverified'],
  ['VERIFY_CA', 'authority'],
  ['VERIFY_IDENTITY', 'on'],
]);
const tlsAdvice = `write tls= with one of ${[...tlsOfMode.values()].join(', ')}, or ssl-mode= with one of ${[...tlsOfMode.keys()].join(', ')}`;

function tlsOf(name: string, value: string): string | undefined {
  return name === 'tls' ? tlsOfMode.values().find((tls) => tls === value) : tlsOfMode.get(value.toUpperCase());
}

/** The store knows only `tls`. */
function withOwnTlsName(text: string): string {
  const mode = new URL(serverUrls(text)[0]).searchParams.get('ssl-mode');
  return mode === null ? text : changeUrl(text, { search: `tls=${tlsOf('ssl-mode', mode)}` });
}

/** A parameter that had no effect could be one that asks for encryption. Values are not repeated, since one may be a password. */
function parametersProblem({ searchParams }: URL, known: readonly string[], advice: string): string | null {
  const names = [...searchParams.keys()];
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) return `it has the unknown parameter ${unknown}: leave it out, or ${advice}`;
  const twice = names.find((name, nth) => names.indexOf(name) < nth);
  return twice === undefined ? null : `it has the parameter ${twice} twice`;
}

export function percentProblem(text: string): string | null {
  try {
    decodeURIComponent(text);
    return null;
  } catch {
    return 'it has a percent sign without a code: write % as %25';
  }
}

const encodings: readonly (readonly [string, string])[] = [
  ['#', '%23'],
  ['/', '%2F'],
  ['?', '%3F'],
];

/** The usual mistake in an invalid URL: a password with a character that ends it too early. Null: it is another mistake. */
function unencoded(text: string): string | null {
  const [, credentials = ''] = /^[a-z]+:\/\/(.*)@/i.exec(text) ?? [];
  const found = encodings.filter(([character]) => credentials.includes(character));
  if (found.length === 0) return null;
  const advice = found.map(([character, code]) => `${character} as ${code}`).join(', ');
  return `its user or password contains a character that must be encoded: write ${advice}`;
}

function redisUrlProblem(text: string, { mayBePlain }: { readonly mayBePlain: boolean }): string | null {
  const url = URL.parse(text);
  if (url === null) return unencoded(text) ?? 'it is not a valid URL';
  if (url.protocol !== 'redis:' && url.protocol !== 'rediss:') return `it begins with ${url.protocol}`;
  if (url.hostname === '') return 'it names no host';
  // If the password was cut at such a character, the real host comes after it.
  const cut = `${url.pathname}${url.hash}${[...url.searchParams.keys()].join()}`.includes('@') ? unencoded(text) : null;
  if (cut !== null) return cut;
  if (!/^\/?\d*$/.test(url.pathname)) return 'its path is not the number of a database';
  // ioredis would take any other text for database 0.
  if (!/^\d*$/.test(url.searchParams.get('db') ?? '')) return 'its parameter db is not the number of a database';
  const inAddress = {
    db: url.pathname.slice(1),
    username: url.username + url.password,
    password: url.username + url.password,
  };
  const [overridden] =
    Object.entries(inAddress).find(([name, part]) => part !== '' && url.searchParams.has(name)) ?? [];
  if (overridden !== undefined) return `its parameter ${overridden} has no effect beside what stands before the "?"`;
  const advice = `begin with rediss:// for TLS. Known are ${redisParameters.join(', ')}`;
  const problem = percentProblem(`${url.username}:${url.password}`) ?? parametersProblem(url, redisParameters, advice);
  if (problem !== null || mayBePlain || url.protocol === 'rediss:' || isLoopback(hostOf(url))) return problem;
  return 'its server is on another machine, and the link is not encrypted: begin with rediss://, or set REDIS_TLS=off if nobody else can listen on that network';
}

/** The options of ioredis that take a text, and that this program does not set itself. */
const redisParameters = ['family', 'db', 'username', 'password', 'keyPrefix', 'connectionName'];

/** The URL without user and password, for logs. */
export function withoutPassword(text: string): string {
  if (text.startsWith('sqlite:')) return text;
  if (!serverUrls(text).every((url) => URL.canParse(url))) return '(no URL)';
  // A driver may accept credentials as parameters too.
  return changeUrl(text, { username: '', password: '', search: '' });
}

/** The database of a cluster for which none is named: a file in its data folder. */
export function defaultDatabase(clusterFolder: string): string {
  return sqliteUrlOf(resolve(clusterFolder, 'graph.db'));
}
