import { createPrivateKey, hash } from 'node:crypto';
import { SignJWT } from 'jose';
import type { Configuration } from 'openid-client';
import type { Config } from '#server/config/config.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import type { Log } from '#server/observability/logger.ts';
import type { AccountTokens } from './account-tokens.ts';
import { formPostUrl, originOf } from './form-post.ts';
import { isEmail } from './mailed-links.ts';

/** Loaded when somebody uses the provider, since most nodes have none. */
const library = () => import('openid-client');

export interface OpenIdOptions {
  readonly openId: Config['openId'];
  readonly siteUrl: string;
  readonly log: Log;
  readonly tokens: AccountTokens;
  readonly isAllowedOrigin: (origin: string) => boolean;
}

export interface OpenIdAnswer {
  readonly attempt: string;
  /** The query with which the provider has sent the browser back. */
  readonly answer: string;
}

/** Whom the provider has signed in. */
interface Identified {
  /** Made of issuer and subject, the only stable identifier (OpenID Connect Core, 5.7). */
  readonly identity: string;
  /** Makes a ticket, which creates an account for the identity. It never signs in to another account. */
  readonly ticket: () => Promise<string>;
}

interface Ticket extends Pick<Identified, 'identity'> {
  /** Null unless the provider has verified it. Nobody is ever found by it. */
  readonly email: string | null;
  readonly issuedAtMs: number;
}

/** For an attempt, and for a ticket. */
const validSeconds = 10 * 60;
const timeoutSeconds = 3;
const metadataMs = 3_600_000;
const reasonCharactersMax = 500;
const urlCharactersMax = 8_192;

/**
 * The authorization code flow of OpenID Connect, with PKCE. The page keeps the state of an attempt as a signed token. So any node can take the answer, and
 * only from the page that has asked.
 */
export class OpenId {
  readonly #options: OpenIdOptions;
  #discovered: { readonly provider: Promise<Configuration>; readonly untilMs: number } | null = null;

  constructor(options: OpenIdOptions) {
    this.#options = options;
  }

  /** `session`: the one whose account gets the identity. Null: the attempt is for signing in. */
  async request(
    returnTo: string,
    session: Session | null,
  ): Promise<{ readonly url: string; readonly attempt: string }> {
    const page = returnTo.length > urlCharactersMax ? null : URL.parse(returnTo);
    if (page === null || page.href !== originOf(page) + page.pathname || !this.#options.isAllowedOrigin(originOf(page)))
      throw new GraphError('BAD_INPUT', 'returnTo must be a page of a node or of --allowed-origins, without a query', {
        field: 'returnTo',
      });
    const [provider, client] = [await this.#provider(), await library()];
    const [state, nonce, verifier] = [client.randomState(), client.randomNonce(), client.randomPKCECodeVerifier()];
    const { openId, siteUrl } = this.#options;
    const redirect = openId?.postsForm ? formPostUrl(siteUrl, page) : page.href;
    const url = client.buildAuthorizationUrl(provider, {
      redirect_uri: redirect,
      ...(openId?.postsForm && { response_mode: 'form_post' }),
      scope: 'openid email',
      state,
      nonce,
      code_challenge: await client.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    });
    const token = {
      subject: ownerOf(session),
      untilSeconds: endSeconds(),
      claims: { state, nonce, verifier, redirect },
    };
    return { url: url.href, attempt: await this.#options.tokens.sign('open-id attempt', token) };
  }

  /** Redeems the code, which the provider takes once. Rejects with UNAUTHENTICATED. */
  async identify({ answer, attempt }: OpenIdAnswer, session: Session | null): Promise<Identified> {
    const asked = await this.#options.tokens.read(attempt, 'open-id attempt');
    if (asked?.sub !== ownerOf(session)) return refuse('the attempt has expired, or is that of somebody else');
    if (answer.length > urlCharactersMax) return refuse('its answer is too long');
    const [provider, { authorizationCodeGrant, fetchUserInfo }] = [await this.#provider(), await library()];
    const url = Object.assign(new URL(String(asked['redirect'])), { search: answer });
    const granted = await authorizationCodeGrant(provider, url, {
      expectedState: String(asked['state']),
      expectedNonce: String(asked['nonce']),
      pkceCodeVerifier: String(asked['verifier']),
    }).catch((error: unknown) => {
      // With this code, the person has declined.
      if (reasonOf(error) !== 'access_denied') this.#warn('token', error);
      return refuse(error);
    });
    const claims = granted.claims() ?? refuse('it has sent no ID token');
    const identity = hash('sha256', JSON.stringify([claims.iss, claims.sub]), 'base64url');
    const ticket = async (): Promise<string> => {
      let email = verifiedEmail(claims);
      // In this flow, only the UserInfo endpoint has to give the address (OpenID Connect Core, 5.4).
      const isInToken = 'email' in claims && 'email_verified' in claims;
      if (!isInToken && provider.serverMetadata().userinfo_endpoint !== undefined)
        email = await fetchUserInfo(provider, granted.access_token, claims.sub).then(
          verifiedEmail,
          (error: unknown) => {
            this.#warn('user info', error);
            return null;
          },
        );
      const token = { subject: identity, untilSeconds: endSeconds(), claims: { email, issuedAtMs: Date.now() } };
      return this.#options.tokens.sign('open-id ticket', token);
    };
    return { identity, ticket };
  }

  async readTicket(ticket: string): Promise<Ticket> {
    const { sub, email, issuedAtMs = 0 } = (await this.#options.tokens.read(ticket, 'open-id ticket')) ?? {};
    return {
      identity: sub ?? refuse('the ticket has expired'),
      email: typeof email === 'string' ? email : null,
      issuedAtMs: Number(issuedAtMs),
    };
  }

  async #provider(): Promise<Configuration> {
    const { openId } = this.#options;
    if (openId === undefined) throw new GraphError('BAD_INPUT', 'this node has no INSTAFACE_OIDC_ISSUER');
    if (this.#discovered === null || this.#discovered.untilMs < Date.now())
      this.#discovered = { provider: discover(openId), untilMs: Date.now() + metadataMs };
    return this.#discovered.provider.catch((error: unknown) => {
      this.#discovered = null;
      this.#warn('discovery', error);
      throw new GraphError('BUSY', `the provider ${openId.issuer} cannot be used now: ${reasonOf(error)}`);
    });
  }

  /** The error itself is not logged, since its cause may hold tokens and claims. */
  #warn(step: 'discovery' | 'token' | 'user info', error: unknown): void {
    const { log, openId } = this.#options;
    const reason = [reasonOf(error), ...detailsOf(error)].join(': ').slice(0, reasonCharactersMax);
    log.warn(
      { code: 'PROVIDER_FAILED', issuer: openId?.issuer, step, reason },
      'signing in through the provider has failed',
    );
  }
}

function verifiedEmail({ email, email_verified: verified }: Readonly<Record<string, unknown>>): string | null {
  // Apple may send it as a string.
  const isVerified = verified === true || verified === 'true';
  return isVerified && typeof email === 'string' && isEmail(email) ? email : null;
}

async function discover(openId: NonNullable<Config['openId']>): Promise<Configuration> {
  const { allowInsecureRequests, discovery, enableNonRepudiationChecks } = await library();
  const url = new URL(openId.issuer);
  // The first checks each ID token with the keys of the issuer. The configuration allows HTTP only on loopback.
  const execute = [enableNonRepudiationChecks, ...(url.protocol === 'http:' ? [allowInsecureRequests] : [])];
  return discovery(url, openId.clientId, await secretOf(openId), undefined, { execute, timeout: timeoutSeconds });
}

/** A signed secret is made anew with each discovery, and outlasts it. */
async function secretOf({ clientId, issuer, key, secret }: NonNullable<Config['openId']>): Promise<string | undefined> {
  if (key === undefined || secret === null) return secret ?? undefined;
  return new SignJWT({ iss: key.owner, sub: clientId, aud: issuer })
    .setProtectedHeader({ alg: 'ES256', kid: key.id })
    .setIssuedAt()
    .setExpirationTime(new Date(Date.now() + 2 * metadataMs))
    .sign(createPrivateKey(secret));
}

function ownerOf(session: Session | null): string {
  return session === null ? 'visitor' : `${session.person} ${session.number}`;
}

function endSeconds(): number {
  return Math.floor(Date.now() / 1_000) + validSeconds;
}

/** A refusal of the provider has a code, such as `invalid_client`. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return 'error' in error ? String(error.error).slice(0, 100) : error.message;
}

/** What the provider or the network has said about a failure. */
function detailsOf(error: unknown): readonly string[] {
  if (!(error instanceof Error)) return [];
  if ('error_description' in error && typeof error.error_description === 'string') return [error.error_description];
  const { cause } = error;
  // The challenges of a header `WWW-Authenticate`.
  if (Array.isArray(cause)) return [JSON.stringify(cause)];
  if (cause instanceof Response) return [`status ${cause.status}`];
  return cause instanceof Error ? [cause.message] : [];
}

function refuse(error: unknown): never {
  throw new GraphError('UNAUTHENTICATED', `signing in through the provider has failed: ${reasonOf(error)}`);
}
