import { connect } from '#server/client/client.ts';
import { Observable, useObservable } from '../parts/observable.ts';
import { store, stored } from '../parts/stored.ts';

interface Tokens {
  readonly token: string;
  readonly expiresAt: string;
  readonly renewal: string;
}

/** Who has signed in. */
export interface Session extends Tokens {
  /** The name with which the reader has signed in. */
  readonly account: string;
  readonly person: { readonly id: string };
}

const STORAGE_KEY = 'instaface.session';
/** A token that ends this soon is renewed first. */
const SPARE_MS = 30_000;

/** Whether the cluster signs people in itself. Null until a node has accepted a connection of this page. */
export const hasAccounts = new Observable<boolean | null>(null);

export function useHasAccounts(): boolean {
  return useObservable(hasAccounts) === true;
}

let session = stored(localStorage, STORAGE_KEY) as Session | null;
let renewing: Promise<string | null> | null = null;

/** Acts as the person who has signed in, if somebody has. All tabs share one session, so they follow when one signs in or out. */
export function followSession(actAs: (person: Session['person']) => void): void {
  if (session !== null) actAs(session.person);
  addEventListener('storage', ({ key }) => {
    if (key !== STORAGE_KEY) return;
    const before = session;
    session = stored(localStorage, STORAGE_KEY) as Session | null;
    if (before?.person.id !== session?.person.id) location.reload();
  });
}

export function isSignedIn(): boolean {
  return session !== null;
}

/** The name of the account of the reader, for password managers. */
export function accountName(): string {
  return session?.account ?? '';
}

export function keepSession(next: Session | null): void {
  session = next;
  if (session === null) localStorage.removeItem(STORAGE_KEY);
  else store(localStorage, STORAGE_KEY, session);
}

/** The token for the next request. Null: nobody is signed in, or not any more. `isRefused`: a node has refused the present one. */
export async function sessionToken(origin: string, isRefused: boolean): Promise<string | null> {
  if (session === null) return null;
  if (!isRefused && Date.parse(session.expiresAt) - Date.now() > SPARE_MS) return session.token;
  renewing ??= renew(origin, session).finally(() => {
    renewing = null;
  });
  return renewing;
}

async function renew(origin: string, ended: Session): Promise<string | null> {
  // Another tab may have changed the password, or renewed the session.
  const present = await withSession(async () => stored(localStorage, STORAGE_KEY) as Session | null);
  const isNewer = present !== null && present.token !== ended.token && present.expiresAt >= ended.expiresAt;
  if (isNewer && present.person.id === ended.person.id) {
    session = present;
    return present.token;
  }
  const query = `mutation ($renewal: String!) { session: renewSession(renewal: $renewal) { ${TOKEN_FIELDS} } }`;
  const { renewal, token } = ended;
  const { data, errors } = await askAsVisitor<{ readonly session: Tokens | null }>(origin, query, { renewal });
  // The reader has signed out or in meanwhile.
  if (session?.token !== token) return session?.token ?? null;
  const next = data?.session ?? null;
  if (next !== null) keepSession({ ...ended, ...next });
  // Without an answer the person may still be signed in. The request then fails as all others do at the moment.
  else if (errors?.[0]?.extensions.code !== 'UNAUTHENTICATED') return token;
  else keepSession(null);
  return next?.token ?? null;
}

/**
 * Runs `act` while no other tab does. A new password ends the session before its answer has the next one, and no tab must sign the reader out in
 * between. Pages without HTTPS have no locks.
 */
function withSession<Result>(act: () => Promise<Result>): Promise<Result> {
  return 'locks' in navigator ? navigator.locks.request(STORAGE_KEY, act) : act();
}

const TOKEN_FIELDS = 'token expiresAt renewal';
/** What is asked of a new session. */
export const SESSION_FIELDS = `${TOKEN_FIELDS} name person { id }`;

export interface Answer<Data> {
  readonly data?: Data | null;
  readonly errors?: readonly { readonly message: string; readonly extensions: { readonly code?: string } }[];
}

export interface NewSession {
  readonly session: (Tokens & Pick<Session, 'person'> & { readonly name: string }) | null;
}

/** Asks without a token, at whichever node answers. */
export function askAsVisitor<Data>(
  origin: string,
  query: string,
  variables: Readonly<Record<string, unknown>>,
): Promise<Answer<Data>> {
  return askWith(() => null, origin, { query, variables });
}

/** Sends a mutation that ends the session, and gives its answer to `keep` before any tab tries to renew it. */
export async function replaceSession<Data, Result>(
  origin: string,
  operation: Asked,
  keep: (answer: Answer<Data>) => Result,
): Promise<Result> {
  // Before the lock, which a renewal takes too.
  const token = await sessionToken(origin, false);
  return withSession(async () => keep(await askWith<Data>(token ?? (() => null), origin, operation)));
}

interface Asked {
  readonly query: string;
  readonly variables: Readonly<Record<string, unknown>>;
}

function askWith<Data>(
  token: string | (() => null),
  origin: string,
  { query, variables }: Asked,
): Promise<Answer<Data>> {
  const client = connect(origin, { token, patienceMs: 10_000 });
  return client.ask({ query, variables }).finally(() => client.close()) as Promise<Answer<Data>>;
}
