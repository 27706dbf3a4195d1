import { hash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { createLocalJWKSet, errors, jwtVerify, type JSONWebKeySet, type JWTPayload, type JWTVerifyOptions } from 'jose';
import { LRUCache } from 'lru-cache';
import { clientRoles, type ClientRole } from '#server/config/config.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Log } from '#server/observability/logger.ts';
import { andThen, isPromise, orElse, type MaybePromise } from '../context/maybe-promise.ts';
import type { SessionCheck } from '../context/module-services.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import type { Client, Identity, KnownClient } from './client.ts';
import { clientAt } from './client-limits.ts';
import type { TokenProblem } from './reply.ts';

/** The longest delay of a timer in Node.js, about 25 days. Then the connection is closed, and a client whose token is valid comes again. */
const waitMsMax = 2 ** 31 - 1;
/** How the owner of a JSON Web Token begins. */
const ownerOfSubject = 'subject ';

/** The accepted tokens: fixed ones, and JSON Web Tokens of an issuer. */
export type Credentials = Pick<GatewayConfig, 'tokenRoles' | 'tokenNames' | 'jsonWebTokens'>;

/** A connection or streamed answer. It may continue as long as its token is valid and its role allows what is open. */
export interface Held {
  readonly client: Identity;
  readonly token: string | undefined;
  /** The address of the client, which names it if no tokens are required. */
  readonly address?: string | undefined;
  readonly end: () => void;
  /** Called with the client when its token was checked again. False: it may no longer use what is open. Default: true. */
  readonly update?: (client: KnownClient) => boolean;
}

/** Identifies clients and their roles by their tokens. If no tokens are configured, everyone who reaches the port may do everything. */
export class Access {
  readonly #log: Log;
  /** Null: nobody signs in here. */
  readonly sessions: SessionCheck | null;
  readonly #held = new Set<Held>();
  #credentials: Credentials;
  #jsonWebTokens: TokenVerifier | null;

  constructor(credentials: Credentials, log: Log, sessions: SessionCheck | null = null) {
    this.#log = log;
    this.sessions = sessions;
    this.#credentials = credentials;
    this.#jsonWebTokens = this.#issuerOf(credentials);
  }

  /**
   * Whether the client is a person who has signed in, a visitor who may do so, or a person whose JSON Web Token the rules bind. They learn
   * nothing about the nodes but what the client shows.
   */
  isPerson({ owner, role, session, subject }: Client, { hasSubject }: { readonly hasSubject: boolean }): boolean {
    if (role === 'operate') return false;
    if (hasSubject && subject !== null && owner?.startsWith(ownerOfSubject) === true) return true;
    return this.sessions !== null && (owner === null || session !== undefined);
  }

  /** Replaces the accepted tokens. Connections continue with their present role, and end if that does not allow what is open. */
  renew(credentials: Credentials): void {
    this.#credentials = credentials;
    this.#jsonWebTokens = this.#issuerOf(credentials);
    for (const held of this.#held) void this.check(held);
  }

  /**
   * Calls `end` when the token expires, is revoked, or no longer allows what is open. The returned function cancels this. The tokens may
   * have changed since the client was found, so they are checked at once.
   */
  hold(held: Held): () => void {
    const { client, end } = held;
    this.#held.add(held);
    void this.check(held);
    const waitMs = client.expiresAtMs === null ? null : Math.max(0, client.expiresAtMs - Date.now());
    const timer = waitMs === null ? undefined : setTimeout(end, Math.min(waitMs, waitMsMax)).unref();
    const stopFollowing = client.session && this.sessions?.follow(client.session, () => void this.check(held));
    return () => {
      stopFollowing?.();
      clearTimeout(timer);
      this.#held.delete(held);
    };
  }

  /** Checks the token of a connection now, and ends the connection if need be. Never rejects. */
  check(held: Held): MaybePromise<void> {
    return andThen(this.clientOf(held.token, held.address), (client) => {
      if (!this.#held.has(held)) return;
      if (client.role === null || held.update?.(client) === false) held.end();
    });
  }

  /** The client, according to the tokens that are accepted when the result is ready. Never rejects. */
  clientOf(token: string | undefined, address: string | undefined): MaybePromise<Client> {
    const found = this.#find(token, address);
    if (!isPromise(found)) return found;
    const issuer = this.#jsonWebTokens;
    return found.then((client) => (issuer === this.#jsonWebTokens ? client : this.clientOf(token, address)));
  }

  #find(token: string | undefined, address: string | undefined): MaybePromise<Client> {
    const { sessions } = this;
    if (this.#credentials.tokenRoles === null && this.#jsonWebTokens === null && sessions === null)
      return token?.startsWith(actingAs) ? actorNamed(token.slice(actingAs.length), address) : everyone(address);
    if (token === undefined) return sessions === null ? stranger(address, 'TOKEN_MISSING') : visitor(address);
    return (
      this.#withFixedToken(token) ??
      andThen(this.#jsonWebTokens?.clientOf(token) ?? 'TOKEN_UNKNOWN', (found) => {
        if (typeof found !== 'string') return found;
        if (sessions === null) return stranger(address, found);
        return orElse(
          () => andThen(sessions.clientOf(token), (client) => client ?? stranger(address, 'TOKEN_EXPIRED')),
          (error) => stranger(address, this.#unchecked(error)),
        );
      })
    );
  }

  #unchecked(error: unknown): GraphError {
    if (error instanceof GraphError) return error;
    this.#log.error({ err: error }, 'the token of a session could not be checked');
    return new GraphError(
      'INTERNAL_SERVER_ERROR',
      'the token could not be checked; the log of this node has the details',
    );
  }

  #issuerOf({ jsonWebTokens }: Credentials): TokenVerifier | null {
    return jsonWebTokens === null ? null : new TokenVerifier(jsonWebTokens, this.#log);
  }

  #withFixedToken(token: string): Client | null {
    const { tokenRoles, tokenNames } = this.#credentials;
    if (tokenRoles === null) return null;
    // Looked up by its digest, so that the response time reveals nothing about the valid tokens.
    const digest = hash('sha256', token, 'hex');
    const role = tokenRoles.get(digest);
    if (role === undefined) return null;
    const name = tokenNames?.get(digest);
    const owner = name === undefined ? `token ${digest.slice(0, 32)}` : `client ${name}`;
    return { name: digest, owner, subject: name ?? null, role, problem: null, expiresAtMs: null };
  }
}

export function bearerToken({ headers }: IncomingMessage): string | undefined {
  const { authorization } = headers;
  return authorization === undefined ? undefined : /^Bearer +(\S+) *$/i.exec(authorization)?.[1];
}

function everyone(address: string | undefined): Client {
  return { name: clientAt(address), owner: null, subject: null, role: 'operate', problem: null, expiresAtMs: null };
}

/** How the token of a person begins where nobody needs one. So rules and functions can be tried before there is an issuer of tokens. */
const actingAs = 'as:';

function actorNamed(subject: string, address: string | undefined): Client {
  return {
    ...everyone(address),
    owner: `person ${hash('sha256', subject, 'base64url')}`,
    subject,
    role: 'write',
    problem: null,
  };
}

/** People can look around before they sign in, as far as everybody may read. */
function visitor(address: string | undefined): Client {
  return { ...everyone(address), role: 'read', problem: null };
}

function stranger(address: string | undefined, problem: TokenProblem | GraphError): Client {
  return { name: clientAt(address), owner: null, subject: null, role: null, problem, expiresAtMs: null };
}

/** The algorithms for each kind of key, apart so that a public key is never used as a secret. Unsigned tokens are never accepted. */
const algorithms = {
  secret: ['HS256', 'HS384', 'HS512'],
  keys: ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA', 'Ed25519'],
};
/** How many verified tokens are cached, each until it expires: verifying a signature takes longer than a query. */
const knownMax = 10_000;
const tokenCharactersMax = 8_192;
/** By how much the clocks of the issuer and of this node may differ. */
const clockToleranceSeconds = 5;

/** Identifies clients by JSON Web Tokens: signed with the configured key, by the issuer, for this audience, not expired, with a role. */
class TokenVerifier {
  readonly #config: NonNullable<GatewayConfig['jsonWebTokens']>;
  readonly #log: Log;
  readonly #verify: (token: string) => Promise<JWTPayload>;
  readonly #known = new LRUCache<string, KnownClient>({ max: knownMax });

  constructor(config: NonNullable<GatewayConfig['jsonWebTokens']>, log: Log) {
    this.#config = config;
    this.#log = log;
    const { key, issuer } = config;
    const options = {
      issuer,
      algorithms: algorithms[key.kind],
      requiredClaims: ['exp'],
      clockTolerance: clockToleranceSeconds,
    };
    if (key.kind === 'secret') {
      this.#verify = async (token) => (await jwtVerify(token, key.secret, options)).payload;
    } else {
      // The configuration has checked the type of each key. Any other error in a key appears when it is used.
      const keys = createLocalJWKSet({ keys: key.keys } as unknown as JSONWebKeySet);
      this.#verify = (token) => verifyWithEach(token, keys, options);
    }
  }

  /** The client, or what is wrong with its token. Never rejects. */
  clientOf(token: string): MaybePromise<KnownClient | TokenProblem> {
    if (token.length > tokenCharactersMax) return 'TOKEN_TOO_LONG';
    const digest = hash('sha256', token, 'hex');
    const known = this.#known.get(digest);
    if (known !== undefined && (known.expiresAtMs ?? 0) > Date.now()) return known;
    this.#known.delete(digest);
    return this.#verify(token).then(
      (claims) => this.#remember(digest, claims),
      (error: unknown) => {
        this.#log.debug({ reason: error instanceof Error ? error.message : 'unknown' }, 'a token was refused');
        return problemOf(error);
      },
    );
  }

  #remember(digest: string, claims: JWTPayload): KnownClient | TokenProblem {
    const { audience, roleClaim, rolePrefix } = this.#config;
    if (!isMeantFor(audience, claims)) return 'TOKEN_AUDIENCE_WRONG';
    const role = roleIn(claims, { claim: roleClaim, prefix: rolePrefix });
    if (role === null) return 'TOKEN_ROLE_MISSING';
    if (claims.exp === undefined) return 'TOKEN_INCOMPLETE';
    // Operations are counted by subject, so a new token does not bring a new allowance.
    const name = claims.sub === undefined ? digest : `subject ${claims.sub}`;
    const expiresAtMs = (claims.exp + clockToleranceSeconds) * 1_000;
    const subject = claims.sub ?? null;
    const client: KnownClient = { name, owner: ownerOf(claims), subject, role, problem: null, expiresAtMs };
    this.#known.set(digest, client);
    return client;
  }
}

/** A token that does not name its key may match several: one of them must have signed it. Rejects if none has. */
async function verifyWithEach(
  token: string,
  keys: ReturnType<typeof createLocalJWKSet>,
  options: JWTVerifyOptions,
): Promise<JWTPayload> {
  try {
    return (await jwtVerify(token, keys, options)).payload;
  } catch (error) {
    if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error;
    for await (const key of error)
      try {
        return (await jwtVerify(token, key, options)).payload;
      } catch (refusal) {
        if (!(refusal instanceof errors.JWSSignatureVerificationFailed)) throw refusal;
      }
    throw new errors.JWSSignatureVerificationFailed();
  }
}

/** The owner of idempotency keys: the subject, or else the program that the token was issued to. Both outlast the token. */
function ownerOf({ iss, sub, client_id: program }: JWTPayload): string | null {
  const about = sub ?? program;
  if (about === undefined) return null;
  return `${ownerOfSubject}${hash('sha256', JSON.stringify([iss, about]), 'base64url').slice(0, 32)}`;
}

/** The claims are only looked at after the signature was found to be valid, so a stranger learns nothing about what is expected. */
function problemOf(error: unknown): TokenProblem {
  if (error instanceof errors.JWTExpired) return 'TOKEN_EXPIRED';
  if (error instanceof errors.JWTClaimValidationFailed) {
    if (error.reason !== 'check_failed') return 'TOKEN_INCOMPLETE';
    return error.claim === 'nbf' ? 'TOKEN_NOT_YET_VALID' : 'TOKEN_ISSUER_WRONG';
  }
  if (error instanceof errors.JWKSNoMatchingKey) return 'TOKEN_KEY_UNKNOWN';
  const isUnreadable = error instanceof errors.JWSInvalid || error instanceof errors.JWTInvalid;
  return isUnreadable ? 'TOKEN_UNKNOWN' : 'TOKEN_SIGNATURE_INVALID';
}

/**
 * Keycloak's own services. Unless an audience is configured, a token of Keycloak names each service in which the person has a role: `account`
 * for everybody, the others for administrators.
 */
const keycloakServices: ReadonlySet<string> = new Set(['account', 'broker', 'realm-management']);

/**
 * Whether a token is meant for this audience. If the token names no audience, or only Keycloak's own services, the program that it was issued
 * to counts instead: `client_id` in access tokens of Cognito, `azp` in those of Keycloak.
 */
function isMeantFor(audience: string, { aud, azp, client_id: program }: JWTPayload): boolean {
  const named = aud === undefined ? [] : [aud].flat();
  const isOpen = named.every((name) => keycloakServices.has(name));
  return named.includes(audience) || (isOpen && (azp === audience || program === audience));
}

/**
 * The highest role in a claim, which holds a list, or a text with spaces between its parts. Unknown roles are ignored.
 *
 * `prefix`: stands before each role, as in `instaface/write`.
 */
function roleIn(
  claims: JWTPayload,
  { claim, prefix }: { readonly claim: string; readonly prefix: string },
): ClientRole | null {
  const value = valueAt(claims, claim);
  const claimed: readonly unknown[] = typeof value === 'string' ? value.split(' ') : Array.isArray(value) ? value : [];
  return clientRoles.findLast((role) => claimed.includes(`${prefix}${role}`)) ?? null;
}

/**
 * The value with this name, or else at this path, such as `realm_access.roles`. Names may contain dots, as in `https://example.com/roles`,
 * so each step takes the longest name that exists.
 */
function valueAt(value: unknown, path: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  if (Object.hasOwn(value, path)) return (value as Readonly<Record<string, unknown>>)[path];
  for (let dot = path.lastIndexOf('.'); dot > 0; dot = path.lastIndexOf('.', dot - 1)) {
    const name = path.slice(0, dot);
    if (Object.hasOwn(value, name))
      return valueAt((value as Readonly<Record<string, unknown>>)[name], path.slice(dot + 1));
  }
  return undefined;
}
