import { StoreError } from '#server/graph/store-port.ts';

export interface MysqlAddress {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly schema: string;
  readonly tls: Tls;
}

/**
 * `on`: encrypted; the certificate must be signed by a known authority and name the host. `authority`: the name is not checked. This is for
 * managed databases whose certificates name no host, and whose authority signs for one customer only. `unverified`: encrypted, with any certificate.
 */
const tlsChoices = ['off', 'on', 'authority', 'unverified'] as const;
type Tls = (typeof tlsChoices)[number];

const defaultPort = 3306;

/** Reads the URL of one server, `mysql://user:password@host:port/schema`, also with `?tls=…`. Errors never contain the password. */
export function parseMysqlUrl(text: string): MysqlAddress {
  const wanted = 'write mysql://user:password@host:port/schema';
  const url = URL.parse(text);
  if (url === null)
    throw new StoreError('refused', `DATABASE_URL is not a URL: ${wanted}, with special characters percent-encoded`);
  const schema = decodeURIComponent(url.pathname.slice(1));
  if (schema === '' || schema.includes('/')) throw new StoreError('refused', `DATABASE_URL names no schema: ${wanted}`);
  if (url.username === '') throw new StoreError('refused', `DATABASE_URL names no user: ${wanted}`);
  const unknown = url.searchParams.keys().find((name) => name !== 'tls');
  if (unknown !== undefined) throw new StoreError('refused', `DATABASE_URL has the unknown parameter ${unknown}`);
  const given = url.searchParams.get('tls') ?? 'off';
  const tls = tlsChoices.find((choice) => choice === given);
  if (tls === undefined)
    throw new StoreError('refused', `DATABASE_URL has tls=${given}; allowed: ${tlsChoices.join(', ')}`);
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port || defaultPort),
    user: decodeURIComponent(url.username),
    password: decodeURIComponent(url.password),
    schema,
    tls,
  };
}

/** The address without the password, for messages. */
export function describeAddress({ user, host, port, schema }: MysqlAddress): string {
  return `${user}@${host}:${port}/${schema}`;
}
