import { hash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { unescape } from 'node:querystring';
import { cacheBaseOf, verifiedTokensFor } from '#server/config/memory.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Caller, CallerCheck } from '../context/caller.ts';
import { andThen, isPromise, orElse, type MaybePromise } from '../context/maybe-promise.ts';
import type { SessionCheck } from '../context/module-services.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import { lackOfRole } from '../rules/roles.ts';
import type { Client, Identity, KnownClient } from '../clients/client.ts';
import { clientAt } from './client-addresses.ts';
import { TokenVerifier, ownerOfSubject } from './json-web-tokens.ts';
import { tokenProblems, type TokenProblem } from './reply.ts';

/** The longest delay of a timer in Node.js, about 25 days. Then the connection is closed, and a client whose token is valid comes again. */
const waitMsMax = 2 ** 31 - 1;

/** How long a download may go on after its token has expired. */
const downloadGraceMs = 24 * 3_600_000;

/** The accepted tokens: fixed ones, and JSON Web Tokens of an issuer. */
export type Credentials = Pick<GatewayConfig, 'tokenRoles' | 'tokenNames' | 'jsonWebTokens'>;

/** A connection or streamed answer. It may continue as long as its token is valid and its role allows what is open. */
export interface Held {
  readonly client: Identity;
  readonly token: string | undefined;
  /** The IP address of the client, which names it if no tokens are required. */
  readonly address?: string | undefined;
  readonly end: () => void;
  /** Called with the client when its token was checked again. False: it may no longer use what is open. Default: true. */
  readonly update?: (client: KnownClient) => boolean;
}

/** Identifies clients and their roles by their tokens. If no tokens are configured, everyone who reaches the port may do everything. */
export class Access implements CallerCheck {
  readonly #log: Log;
  /** Checks the sessions of accounts. Null if nobody signs in here. */
  readonly sessions: SessionCheck | null;
  /** The stored spelling of a name with which a person signs in. Fails with GraphError. */
  readonly #storedName: (name: string) => MaybePromise<string>;
  readonly #held = new Set<Held>();
  readonly #verifiedMax: number;
  #credentials: Credentials;
  #jsonWebTokens: TokenVerifier | null;

  constructor(
    config: Credentials & Partial<Pick<GatewayConfig, 'limits'>>,
    log: Log,
    sessions: SessionCheck | null = null,
    storedName: (name: string) => MaybePromise<string> = (name) => name,
  ) {
    this.#storedName = storedName;
    this.#log = log;
    this.sessions = sessions;
    this.#verifiedMax = verifiedTokensFor(config.limits ? cacheBaseOf(config.limits) : 0);
    this.#credentials = config;
    this.#jsonWebTokens = this.#issuerOf(config);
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
    const session = client.session ?? client.operatorSession;
    const stopFollowing = session && this.sessions?.follow(session, () => void this.check(held));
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

  async refusalOf({
    role,
    sent,
    session,
    subject,
  }: Pick<Caller, 'role' | 'sent' | 'session' | 'subject'>): Promise<GraphError | null> {
    if (sent === null) return null;
    const now = await this.clientOf(sent.token, undefined);
    if (now.role === null) {
      const reason = now.problem;
      return typeof reason === 'string' ? new GraphError('UNAUTHENTICATED', tokenProblems[reason], { reason }) : reason;
    }
    // A session stays with its person when they get another name.
    const isSameClient = session !== undefined || now.subject === subject;
    if (isSameClient && role !== null && lackOfRole(role, now.role) === null) return null;
    return new GraphError('FORBIDDEN', 'the caller has lost rights while the request was running');
  }

  /**
   * Makes the check that a download repeats. Its client cannot send a newer token, so expiry alone does not end it.
   * The end of its session still does, and so does any change of the accepted tokens.
   */
  checkOfDownload(client: KnownClient, token: string | undefined): () => Promise<GraphError | null> {
    const credentials = this.#credentials;
    return async () => {
      const refusal = await this.refusalOf({ ...client, session: client.session, sent: { token } });
      const expiredMs = Date.now() - (client.expiresAtMs ?? Infinity);
      if (refusal === null || expiredMs < 0 || expiredMs > downloadGraceMs || credentials !== this.#credentials)
        return refusal;
      const session = client.session ?? client.operatorSession;
      if (session === undefined || this.sessions === null) return null;
      return this.sessions.confirm(session).then(
        () => null,
        (error: unknown) => this.#unchecked(error),
      );
    };
  }

  /** The client, according to the tokens that are accepted when the result is ready. Never rejects. */
  clientOf(token: string | undefined, address: string | undefined): MaybePromise<Client> {
    const [, subject, own] = actingBy.exec(token ?? '') ?? [];
    const found =
      subject === undefined
        ? this.#find(token, address)
        : this.#findActing(unescape(subject), own || undefined, address);
    if (!isPromise(found)) return found;
    const issuer = this.#jsonWebTokens;
    return found.then((client) => (issuer === this.#jsonWebTokens ? client : this.clientOf(token, address)));
  }

  /** `token`: that of the operator. */
  #findActing(subject: string, token: string | undefined, address: string | undefined): MaybePromise<Client> {
    return andThen(this.#find(token, address), (operator): MaybePromise<Client> => {
      if (operator.role === null) return operator;
      if (operator.role !== 'operate') return stranger(address, 'TOKEN_NOT_OPERATOR');
      const { name, expiresAtMs, session } = operator;
      // The commands of the person carry no session that the leader could check, and this node may lag.
      return Promise.all([this.#storedName(subject), session && this.sessions?.confirm(session)]).then(
        ([stored]) => ({
          ...actorNamed(stored, address),
          name,
          expiresAtMs,
          ...(session && { operatorSession: session }),
        }),
        (error: unknown) => {
          const problem = this.#unchecked(error);
          return stranger(address, problem.code === 'UNAUTHENTICATED' ? 'TOKEN_EXPIRED' : problem);
        },
      );
    });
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
    return jsonWebTokens === null ? null : new TokenVerifier(jsonWebTokens, this.#log, this.#verifiedMax);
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
/** The same in any cluster: a percent-encoded subject, and the token of an operator. */
const actingBy = /^as:([^;]+);by=(.*)$/;

function actorNamed(subject: string, address: string | undefined): Client {
  return {
    ...everyone(address),
    owner: `person ${hash('sha256', subject, 'base64url')}`,
    subject,
    isOfOperator: true,
    role: 'write',
    problem: null,
  };
}

/** People can look around before they sign in, as far as everybody may read. */
function visitor(address: string | undefined): Client {
  return { ...everyone(address), role: 'read', problem: null };
}

export function stranger(address: string | undefined, problem: TokenProblem | GraphError): Client {
  return { name: clientAt(address), owner: null, subject: null, role: null, problem, expiresAtMs: null };
}
