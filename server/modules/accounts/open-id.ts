import { createPrivateKey, hash } from 'node:crypto';
import { SignJWT } from 'jose/jwt/sign';
import type { Configuration } from 'openid-client';
import type { Config, OpenIdProvider } from '#server/config/config.ts';
import { normalizedEmail } from '#server/graph/email.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import type { Log } from '#server/observability/logger.ts';
import type { AccountTokens } from './account-tokens.ts';
import type { StatedEmail } from './emails.ts';
import type { Identity } from './identities.ts';
import { isAnswerOf, originOf, redirectUri } from './open-id-callback.ts';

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
  readonly identity: Identity;
  /** Returns their email address. That may take another request to the provider. */
  readonly readEmail: () => Promise<StatedEmail | null>;
}

/** What creates an account for an identity. It never signs in to another account. */
interface Ticket extends Pick<Identified, 'identity'> {
  readonly stated: StatedEmail | null;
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
  /** The metadata of the providers, by their issuers. */
  readonly #discovered = new Map<string, { readonly metadata: Promise<Configuration>; readonly untilMs: number }>();

  constructor(options: OpenIdOptions) {
    this.#options = options;
  }

  /** The names by which clients choose a provider. */
  get names(): readonly string[] {
    return (this.#options.openId ?? []).map(providerName);
  }

  /** The name of an identity's provider. One that the node no longer has is named by its host. */
  nameOf({ issuer }: Identity): string {
    const { openId = [] } = this.#options;
    const isOwn = (each: OpenIdProvider): boolean =>
      issuer === null ? each.name === undefined : each.issuer === issuer;
    const provider = openId.find(isOwn) ?? (issuer === null ? null : { issuer });
    return provider === null ? 'unknown' : providerName(provider);
  }

  /** The provider with this name, or the first one. Throws BAD_INPUT. */
  provider(name: string | null): OpenIdProvider {
    const { openId = [] } = this.#options;
    const found = openId.find((each) => name === null || providerName(each) === name);
    if (found !== undefined) return found;
    if (openId.length === 0) throw new GraphError('BAD_INPUT', 'this node has no INSTAFACE_OIDC_ISSUER');
    throw new GraphError('BAD_INPUT', `provider must be one of ${this.names.join(', ')}`, { field: 'provider' });
  }

  /** `session`: the one whose account gets the identity. Null: the attempt is for signing in. */
  async request(
    returnTo: string,
    name: string | null,
    session: Session | null,
  ): Promise<{ readonly url: string; readonly attempt: string }> {
    const page = returnTo.length > urlCharactersMax ? null : URL.parse(returnTo);
    if (page === null || page.href !== originOf(page) + page.pathname || !this.#options.isAllowedOrigin(originOf(page)))
      throw new GraphError('BAD_INPUT', 'returnTo must be a page of a node or of --allowed-origins, without a query', {
        field: 'returnTo',
      });
    const provider = this.provider(name);
    const [metadata, client] = [await this.#metadata(provider), await library()];
    const [state, nonce, verifier] = [client.randomState(), client.randomNonce(), client.randomPKCECodeVerifier()];
    const redirect = redirectUri(provider, this.#options.siteUrl, page);
    const url = client.buildAuthorizationUrl(metadata, {
      redirect_uri: redirect,
      ...(provider.postsForm && { response_mode: 'form_post' }),
      scope: 'openid email',
      state,
      nonce,
      code_challenge: await client.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    });
    // Apple asks for %20 between scopes. A plus within a value is already written as %2B.
    url.search = url.search.replaceAll('+', '%20');
    const token = {
      subject: ownerOf(session),
      untilSeconds: endSeconds(),
      claims: { state, nonce, verifier, redirect, issuer: provider.issuer },
    };
    return { url: url.href, attempt: await this.#options.tokens.sign('open-id attempt', token) };
  }

  /** Redeems the code, which the provider takes once. Rejects with UNAUTHENTICATED. */
  async identify({ answer, attempt }: OpenIdAnswer, session: Session | null): Promise<Identified> {
    const asked = await this.#options.tokens.read(attempt, 'open-id attempt');
    if (asked?.sub !== ownerOf(session)) return refuse('the attempt has expired, or is that of somebody else');
    if (answer.length > urlCharactersMax) return refuse('its answer is too long');
    const provider =
      this.#options.openId?.find(({ issuer }) => issuer === asked['issuer']) ??
      refuse('this node does not have the provider');
    if (!isAnswerOf(provider, answer)) return refuse('the answer is that of another provider');
    const [metadata, { authorizationCodeGrant, fetchUserInfo }] = [await this.#metadata(provider), await library()];
    const url = Object.assign(new URL(String(asked['redirect'])), { search: answer });
    const granted = await authorizationCodeGrant(metadata, url, {
      expectedState: String(asked['state']),
      expectedNonce: String(asked['nonce']),
      pkceCodeVerifier: String(asked['verifier']),
    }).catch((error: unknown) => {
      // With this code, the person has declined.
      if (reasonOf(error) !== 'access_denied') this.#warn(provider, 'token', error);
      return refuse(error);
    });
    const claims = granted.claims() ?? refuse('it has sent no ID token');
    const id = hash('sha256', JSON.stringify([claims.iss, claims.sub]), 'base64url');
    const readEmail = async (): Promise<StatedEmail | null> => {
      const inToken = statedEmail(claims);
      // In this flow, only the UserInfo endpoint has to give the email address (OpenID Connect Core, 5.4).
      const isComplete = inToken !== null && (inToken.isVerified || 'email_verified' in claims);
      if (isComplete || metadata.serverMetadata().userinfo_endpoint === undefined) return inToken;
      const info = await fetchUserInfo(metadata, granted.access_token, claims.sub).catch((error: unknown) => {
        this.#warn(provider, 'user info', error);
        return {};
      });
      return statedEmail(info) ?? inToken;
    };
    return { identity: { id, issuer: provider.issuer }, readEmail };
  }

  newTicket({ id, issuer }: Identity, stated: StatedEmail | null): Promise<string> {
    const ofEmail = stated && { [stated.isVerified ? 'email' : 'unverifiedEmail']: stated.email };
    const claims = { ...ofEmail, issuer, issuedAtMs: Date.now() };
    return this.#options.tokens.sign('open-id ticket', { subject: id, untilSeconds: endSeconds(), claims });
  }

  async readTicket(ticket: string): Promise<Ticket> {
    const claims = await this.#options.tokens.read(ticket, 'open-id ticket');
    const { sub, email, unverifiedEmail, issuer, issuedAtMs = 0 } = claims ?? {};
    return {
      identity: { id: sub ?? refuse('the ticket has expired'), issuer: typeof issuer === 'string' ? issuer : null },
      stated: statedEmail({ email, email_verified: true }) ?? statedEmail({ email: unverifiedEmail }),
      issuedAtMs: Number(issuedAtMs),
    };
  }

  async #metadata(provider: OpenIdProvider): Promise<Configuration> {
    const { issuer } = provider;
    let known = this.#discovered.get(issuer);
    if (known === undefined || known.untilMs < Date.now()) {
      known = { metadata: discover(provider), untilMs: Date.now() + metadataMs };
      this.#discovered.set(issuer, known);
    }
    return known.metadata.catch((error: unknown) => {
      this.#discovered.delete(issuer);
      this.#warn(provider, 'discovery', error);
      throw new GraphError('BUSY', `the provider ${issuer} cannot be used now: ${reasonOf(error)}`);
    });
  }

  /** The error itself is not logged, since its cause may hold tokens and claims. */
  #warn({ issuer }: OpenIdProvider, step: 'discovery' | 'token' | 'user info', error: unknown): void {
    const { log } = this.#options;
    const reason = [reasonOf(error), ...detailsOf(error)].join(': ').slice(0, reasonCharactersMax);
    log.warn({ code: 'PROVIDER_FAILED', issuer, step, reason }, 'signing in through the provider has failed');
  }
}

function providerName({ issuer, name }: Pick<OpenIdProvider, 'issuer' | 'name'>): string {
  return name ?? new URL(issuer).host;
}

function statedEmail(claims: Readonly<Record<string, unknown>>): StatedEmail | null {
  const email = typeof claims['email'] === 'string' ? normalizedEmail(claims['email']) : null;
  // Microsoft has only its optional claim «email domain owner verified». Apple may send a string.
  const verified = claims['email_verified'] ?? claims['xms_edov'];
  return email === null ? null : { email, isVerified: verified === true || verified === 'true' };
}

async function discover(openId: OpenIdProvider): Promise<Configuration> {
  const { allowInsecureRequests, discovery, enableNonRepudiationChecks } = await library();
  const url = new URL(openId.issuer);
  // The first checks each ID token with the keys of the issuer. The configuration allows HTTP only on loopback.
  const execute = [enableNonRepudiationChecks, ...(url.protocol === 'http:' ? [allowInsecureRequests] : [])];
  return discovery(url, openId.clientId, await secretOf(openId), undefined, { execute, timeout: timeoutSeconds });
}

/** A signed secret is made anew with each discovery, and outlasts it. */
async function secretOf({ clientId, issuer, key, secret }: OpenIdProvider): Promise<string | undefined> {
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
