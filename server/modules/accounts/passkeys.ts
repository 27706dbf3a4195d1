import * as is from '#consensus/collections/checks.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import type { AccountChange, Passkey } from './account.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { AccountTokens } from './account-tokens.ts';

/** Loaded when somebody uses a passkey, since most nodes never need it. */
const library = () => import('@simplewebauthn/server');

export interface PasskeysOptions {
  readonly tokens: AccountTokens;
  /** Whether the settings name this origin: it is that of a node, or an allowed one. */
  readonly isAllowedOrigin: (origin: string) => boolean;
}

/** The request that brings an answer. */
interface Sender {
  /** Its header `Origin`. */
  readonly origin: string | null;
}

const isClientData = is.fields({ challenge: is.string, origin: is.string });

const challengeSeconds = 5 * 60;
/** The longest host name (RFC 1035, 2.3.4). */
const siteCharactersMax = 253;
/** For the id and the public key together. Each request of a person reads their account, so it must stay small. */
const passkeyCharactersMax = 5_000;
const answerCharactersMax = 65_536;

/**
 * Creates and checks passkeys (WebAuthn). A challenge is a signed token, so the answer may go to another node. Browsers give a passkey only to pages of
 * the site for which it was made.
 */
export class Passkeys {
  readonly #options: PasskeysOptions;

  constructor(options: PasskeysOptions) {
    this.#options = options;
  }

  /** What the browser needs to create a passkey. */
  async optionsForNew(site: string, session: Session, present: readonly Passkey[]): Promise<object> {
    const { generateRegistrationOptions } = await library();
    return generateRegistrationOptions({
      rpName: 'Instaface',
      rpID: site,
      userName: session.name,
      userDisplayName: session.name,
      userID: new TextEncoder().encode(String(session.person)),
      challenge: await this.#challengeOf(site, session),
      excludeCredentials: present.map(({ id }) => ({ id })),
      authenticatorSelection: { residentKey: 'required', userVerification: 'required' },
    });
  }

  /** What the browser needs to sign somebody in. */
  async optionsForKnown(site: string): Promise<object> {
    const { generateAuthenticationOptions } = await library();
    const challenge = await this.#challengeOf(site, null);
    return generateAuthenticationOptions({ rpID: site, challenge, userVerification: 'required' });
  }

  /** The change that adds the passkey which a browser has created in this session. */
  async created(answer: unknown, sender: Sender & { readonly session: Session }): Promise<AccountChange> {
    const { verifyRegistrationResponse } = await library();
    const { challenge, expected } = await this.#expected(answer, sender, sender.session);
    const { registrationInfo } = await verifyRegistrationResponse({ ...expected, response: answer as never }).catch(
      refuse,
    );
    if (registrationInfo === undefined) return refuse();
    const { id } = registrationInfo.credential;
    const publicKey = Buffer.from(registrationInfo.credential.publicKey).toString('base64url');
    if (id.length + publicKey.length > passkeyCharactersMax) return refuse(new Error('it is too long'));
    return { challenge, newPasskey: { id, publicKey, site: expected.expectedRPID } };
  }

  /** The change that uses up the challenge. Rejects with UNAUTHENTICATED unless the answer was signed with one of the passkeys. */
  async used(answer: unknown, sender: Sender & { readonly passkeys: readonly Passkey[] }): Promise<AccountChange> {
    const { verifyAuthenticationResponse } = await library();
    const { challenge, expected } = await this.#expected(answer, sender, null);
    const passkey = sender.passkeys.find(({ id }) => is.record(answer) && id === answer['id']);
    if (passkey?.site !== expected.expectedRPID) return refuse();
    // Synchronised passkeys do not count their uses, so the counter says nothing.
    const credential = {
      id: passkey.id,
      publicKey: new Uint8Array(Buffer.from(passkey.publicKey, 'base64url')),
      counter: 0,
    };
    const { verified } = await verifyAuthenticationResponse({
      ...expected,
      response: answer as never,
      credential,
    }).catch(refuse);
    return verified ? { challenge, usedPasskey: passkey.id } : refuse();
  }

  /** `session`: the one in which a passkey is created. Null: the challenge is for signing in. */
  #challengeOf(site: string, session: Session | null): Promise<string> {
    if (site.length > siteCharactersMax) throw new GraphError('BAD_INPUT', 'site must be a host name');
    const untilSeconds = Math.floor(Date.now() / 1_000) + challengeSeconds;
    // The id makes each challenge unique.
    const claims = {
      site,
      jti: crypto.randomUUID(),
      ...(session && { person: session.person, session: session.number }),
    };
    return this.#options.tokens.sign('passkey', { subject: session?.name ?? anybody, untilSeconds, claims });
  }

  /** What the answer must contain, by its own challenge, which this cluster has signed. */
  async #expected(answer: unknown, sender: Sender, session: Session | null) {
    if (JSON.stringify(answer).length > answerCharactersMax) return refuse(new Error('it is too long'));
    const { challenge, origin } = clientDataOf(answer);
    const claims = await this.#options.tokens.read(Buffer.from(challenge, 'base64url').toString(), 'passkey');
    if (claims === null || claims.sub !== (session?.name ?? anybody)) return refuse();
    const { exp = 0, jti = '', person, session: number } = claims;
    if (person !== session?.person || number !== session?.number) return refuse();
    const site = String(claims['site']);
    if (!isOfSite(origin, site)) return refuse();
    if (!this.#options.isAllowedOrigin(origin) && !(origin === sender.origin && isHomeOf(origin, site)))
      return refuse(new Error(`add ${origin.slice(0, 200)} to --allowed-origins (INSTAFACE_ALLOWED_ORIGINS)`));
    return {
      challenge: { id: jti, untilMs: exp * 1_000 },
      expected: {
        expectedChallenge: challenge,
        expectedOrigin: origin,
        expectedRPID: site,
        requireUserVerification: true,
      },
    };
  }
}

/** The subject of challenges for signing in. No name is empty. */
const anybody = ' ';

/** The id of the person that a signed answer names. */
export function personIn(answer: unknown): EntityId {
  const { userHandle } = responseOf(answer);
  const id = Number(Buffer.from(String(userHandle), 'base64url').toString());
  return Number.isSafeInteger(id) && id > 0 ? (id as EntityId) : refuse();
}

function responseOf(answer: unknown): Readonly<Record<string, unknown>> {
  return is.record(answer) && is.record(answer['response']) ? answer['response'] : refuse();
}

function clientDataOf(answer: unknown): is.Checked<typeof isClientData> {
  const { clientDataJSON } = responseOf(answer);
  return is.parsed(isClientData, () => Buffer.from(String(clientDataJSON), 'base64url').toString()) ?? refuse();
}

/** Whether a page may use the passkeys of a site: it is of this host or one below it. */
function isOfSite(origin: string, site: string): boolean {
  const { hostname = '', protocol } = URL.parse(origin) ?? {};
  // Browsers also take the names below localhost as secure (Secure Contexts, 3.1).
  const isSecure = protocol === 'https:' || (protocol === 'http:' && `.${hostname}`.endsWith('.localhost'));
  return isSecure && (hostname === site || hostname.endsWith(`.${site}`));
}

/**
 * Whether the page is the site itself. A proxy may serve the nodes there without any setting naming it. Other ports and the hosts below the site may belong
 * to somebody else, and a sender that is no browser can claim any origin.
 */
function isHomeOf(origin: string, site: string): boolean {
  return origin === `https://${site}` || new URL(origin).hostname === 'localhost';
}

function refuse(reason?: unknown): never {
  const because = reason instanceof Error ? `: ${reason.message}` : '';
  throw new GraphError('UNAUTHENTICATED', `the passkey was not accepted${because}`);
}
