import { hash } from 'node:crypto';
import type { JWTPayload } from 'jose';
import * as errors from 'jose/errors';
import { createLocalJWKSet } from 'jose/jwks/local';
import { jwtVerify, type JWTVerifyOptions } from 'jose/jwt/verify';
import { LRUCache } from 'lru-cache';
import { clientRoles, type ClientRole } from '#server/config/config.ts';
import type { Log } from '#server/observability/logger.ts';
import type { MaybePromise } from '../context/maybe-promise.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import type { KnownClient } from '../clients/client.ts';
import type { TokenProblem } from './reply.ts';
import { secretKeys } from './secret-keys.ts';

/** How the owner of a JSON Web Token begins. */
export const ownerOfSubject = 'subject ';
/** The algorithms for each kind of key, apart so that a public key is never used as a secret. Unsigned tokens are never accepted. */
const algorithms = {
  secret: ['HS256', 'HS384', 'HS512'],
  keys: ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA', 'Ed25519'],
};
const tokenCharactersMax = 8_192;
/** By how much the clocks of the issuer and of this node may differ. */
const clockToleranceSeconds = 5;

/** Identifies clients by JSON Web Tokens: signed with the configured key, by the issuer, for this audience, not expired, with a role. */
export class TokenVerifier {
  readonly #config: NonNullable<GatewayConfig['jsonWebTokens']>;
  readonly #log: Log;
  readonly #verify: (token: string) => Promise<JWTPayload>;
  /** The verified tokens, each until it expires. */
  readonly #known: LRUCache<string, KnownClient>;

  constructor(config: NonNullable<GatewayConfig['jsonWebTokens']>, log: Log, knownMax: number) {
    this.#known = new LRUCache({ max: knownMax });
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
      const keys = secretKeys(key.secret);
      this.#verify = async (token) => (await jwtVerify(token, keys, options)).payload;
    } else {
      // The configuration has checked the type of each key. Any other error in a key appears when it is used.
      const keys = createLocalJWKSet({ keys: [...key.keys] });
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
    const subject = subjectOf(claims.sub);
    // Operations are counted by subject, so a new token does not bring a new allowance.
    const name = subject === null ? digest : `subject ${subject}`;
    const expiresAtMs = (claims.exp + clockToleranceSeconds) * 1_000;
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

/** jose does not check the type of `sub`. A number counts only if it is a safe integer, since a rounded one could name another person. */
function subjectOf(sub: unknown): string | null {
  return typeof sub === 'string' || Number.isSafeInteger(sub) ? String(sub) : null;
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
