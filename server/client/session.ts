import { sessionFields } from '#schema/client-documents.ts';
import type { ClientOptions } from './client-options.ts';
import { MirroredStore, type SessionStore } from './mirrored-store.ts';
import { dataOf, GraphError, type GraphResult } from './operations.ts';

/** Who has signed in, and their tokens. */
export interface Session {
  readonly token: string;
  readonly expiresAt: string;
  readonly renewal: string;
  readonly name: string;
  /** Null if the rules hid the person from themselves when the token was issued, as before they had confirmed their address. */
  readonly person: { readonly id: string } | null;
}

export const storageKey = 'instaface.session';
/** A token that ends this soon is renewed first. One that is this young is not, in case the clock of this machine is ahead. */
const spareMs = 30_000;

/** Keeps the session of a client, renews it, and shares it with all clients that have the same storage. */
export class SessionKeeper {
  current: Session | null = null;
  /** How often the person has changed. The first answer of an asynchronous storage is no change. */
  changes = 0;
  /** Whether there has been a session, or may have been one. */
  hasHadSession = false;
  /** Resolves when an asynchronous storage has been read. Null once `current` is known. */
  reading: Promise<void> | null = null;
  readonly listeners = new Set<() => void>();
  readonly #storage: SessionStore | undefined;
  readonly #askRenewal: (renewal: string) => Promise<GraphResult>;
  /** What the storage held when it was last read or written. */
  #stored: string | null = null;
  #receivedAtMs = 0;
  #signOuts = 0;
  #renewing: Promise<void> | null = null;
  #queue: Promise<unknown> = Promise.resolve();
  #endReading = (): void => {};

  constructor(storage: ClientOptions['storage'], askRenewal: (renewal: string) => Promise<GraphResult>) {
    const found = typeof storage === 'string' ? storageOfBrowser(storage) : storage;
    this.#storage = found && this.#synchronous(found);
    this.#askRenewal = askRenewal;
    this.#load();
    if (storage && typeof addEventListener === 'function') addEventListener('storage', () => this.#load());
  }

  /** The token of the session. Null if nobody is signed in, or not any more. Rejects if the token is of no use, and the cluster cannot renew it now. */
  async token(isRefused: boolean): Promise<string | null> {
    if (this.reading) await this.reading;
    const session = this.#load();
    if (session === null) return null;
    const endMs = Date.parse(session.expiresAt);
    if (isRefused || Date.now() > Math.max(endMs - spareMs, this.#receivedAtMs + spareMs)) {
      this.#renewing ??= this.#exclusively(() => this.#renew(session)).finally(() => (this.#renewing = null));
      await this.#renewing.catch((error: unknown) => {
        if (isRefused || Date.now() > endMs) throw error;
      });
    }
    return this.current?.token ?? null;
  }

  /** Keeps the session that `ask` returns, unless `end` is called in the meantime. */
  begin(ask: () => Promise<GraphResult>): Promise<Session> {
    const signOuts = this.#signOuts;
    return this.#exclusively(async () => {
      const session = sessionIn(await ask());
      if (signOuts === this.#signOuts) this.#keep(session);
      return session;
    });
  }

  /** Keeps the expired session that another page has handed over, and renews it at once. */
  adopt(session: Session): void {
    this.#keep(session);
    this.#receivedAtMs = 0;
    // The next request tries again.
    this.token(true).catch(() => undefined);
  }

  /** Returns the session that it has forgotten. */
  end(): Session | null {
    const session = this.#load();
    this.#signOuts++;
    this.#keep(null);
    return session;
  }

  /** The storage itself, or a copy of it if it answers with promises. */
  #synchronous(storage: SessionStore): SessionStore {
    try {
      const first = storage.getItem(storageKey);
      if (typeof first !== 'object' || first === null) return storage;
      this.reading = new Promise((resolve) => (this.#endReading = resolve));
      return new MirroredStore(storage, first, () => {
        this.#load();
        if (this.reading) this.#set(null);
      });
    } catch {
      return storage;
    }
  }

  async #renew({ renewal, token }: Session): Promise<void> {
    // Another tab may have renewed it, or the person may have signed out or in.
    const isReplaced = (): boolean => this.#load()?.token !== token;
    if (isReplaced()) return;
    const result = await this.#askRenewal(renewal);
    const refusal = result.errors?.[0]?.extensions;
    const hasEnded = refusal?.code === 'UNAUTHENTICATED' && refusal['reason'] !== 'PROXY_REFUSED';
    if (!isReplaced()) this.#keep(hasEnded ? null : sessionIn(result));
  }

  /** A new password ends the session before its answer has the next one. No tab must sign the person out in between. Pages without HTTPS have no locks. */
  #exclusively<Result>(act: () => Promise<Result>): Promise<Result> {
    const hasLocks = this.#storage && typeof navigator === 'object' && 'locks' in navigator;
    const done = this.#queue.then(() => {
      // On a server, the clients of all people share the locks.
      const session = this.#load();
      const person = session?.person?.id ?? session?.name;
      return hasLocks && person !== undefined ? withLock(`${storageKey} ${person}`, act) : act();
    });
    this.#queue = done.catch(() => undefined);
    return done;
  }

  #keep(session: Session | null): void {
    const text = session && JSON.stringify(session);
    try {
      if (text === null) this.#storage?.removeItem(storageKey);
      else this.#storage?.setItem(storageKey, text);
      this.#stored = this.#storedText();
    } catch {
      // The storage is full or forbidden. The session is kept in memory.
    }
    this.#receivedAtMs = Date.now();
    if (this.reading) {
      // The requests that wait were made by the person in the storage, who is replaced now.
      this.changes++;
      this.hasHadSession = true;
    }
    this.#set(session);
  }

  #load(): Session | null {
    let found: unknown;
    try {
      const text = this.#storedText();
      if (text === this.#stored) return this.current;
      this.#stored = text;
      found = JSON.parse(text ?? 'null');
    } catch {
      // The storage is forbidden, or holds something else.
      return this.current;
    }
    this.#set(isSession(found) ? found : null);
    return this.current;
  }

  #storedText(): string | null {
    const text = this.#storage?.getItem(storageKey);
    return typeof text === 'string' ? text : null;
  }

  #set(session: Session | null): void {
    if (this.reading === null && !isSamePerson(this.current, session)) this.changes++;
    this.hasHadSession ||= session !== null;
    this.current = session;
    this.reading = null;
    this.#endReading();
    for (const listener of this.listeners) listener();
  }
}

/** Undefined outside a browser, and if it blocks site data. Even naming the storage throws then. */
function storageOfBrowser(name: 'local' | 'session'): SessionStore | undefined {
  try {
    return typeof document === 'object' ? globalThis[`${name}Storage`] : undefined;
  } catch {
    return undefined;
  }
}

/** A browser that blocks site data refuses locks too. Its tabs then share no session, and need none. */
async function withLock<Result>(name: string, act: () => Promise<Result>): Promise<Result> {
  let acting: Promise<Result> | undefined;
  await navigator.locks.request(name, () => (acting = act())).catch(() => undefined);
  return acting ?? act();
}

function isSamePerson(one: Session | null, other: Session | null): boolean {
  return one?.person && other?.person ? one.person.id === other.person.id : one?.name === other?.name;
}

function sessionIn(result: GraphResult): Session {
  const [first] = Object.values<unknown>(dataOf(result));
  if (isSession(first)) return first;
  throw new GraphError([{ message: `the mutation must select ${sessionFields}`, extensions: { code: 'BAD_INPUT' } }]);
}

function isSession(value: unknown): value is Session {
  if (typeof value !== 'object' || value === null || !('person' in value)) return false;
  return ['token', 'expiresAt', 'renewal', 'name'].every((name) => typeof Reflect.get(value, name) === 'string');
}
