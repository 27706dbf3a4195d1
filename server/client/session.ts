import { sessionFields } from '#schema/client-documents.ts';
import { dataOf, GraphError, type GraphResult } from './operations.ts';

/** Who has signed in, and their tokens. */
export interface Session {
  readonly token: string;
  readonly expiresAt: string;
  readonly renewal: string;
  readonly name: string;
  /** Null if the rules hide the person from themselves. */
  readonly person: { readonly id: string } | null;
}

/** The part of `localStorage` that keeps a session. */
export interface SessionStore {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
  removeItem(key: string): void;
}

const storageKey = 'instaface.session';
/** A token that ends this soon is renewed first. One that is this young is not, in case the clock of this machine is ahead. */
const spareMs = 30_000;

/** Keeps the session of a client, renews it, and shares it with all clients that have the same storage. */
export class SessionKeeper {
  current: Session | null = null;
  /** How often the person has changed. 0: there has never been a session. */
  changes = 0;
  /** Whether the client is that of a person: it has a storage, or somebody has tried to sign in or out. */
  isUsed: boolean;
  readonly listeners = new Set<() => void>();
  readonly #storage: SessionStore | undefined;
  readonly #askRenewal: (renewal: string) => Promise<GraphResult>;
  /** What the storage held when it was last read or written. */
  #stored: string | null = null;
  #receivedAtMs = 0;
  #signOuts = 0;
  #renewing: Promise<void> | null = null;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(storage: SessionStore | undefined, askRenewal: (renewal: string) => Promise<GraphResult>) {
    this.#storage = storage;
    this.isUsed = storage !== undefined;
    this.#askRenewal = askRenewal;
    this.#load();
    if (storage && typeof addEventListener === 'function') addEventListener('storage', () => this.#load());
  }

  /** Null: nobody is signed in, or not any more. Rejects if the token is of no use, and the cluster cannot renew it now. */
  async token(isRefused: boolean): Promise<string | null> {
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
    this.isUsed = true;
    const signOuts = this.#signOuts;
    return this.#exclusively(async () => {
      const session = sessionIn(await ask());
      if (signOuts === this.#signOuts) this.#keep(session);
      return session;
    });
  }

  end(): void {
    this.isUsed = true;
    this.#signOuts++;
    this.#keep(null);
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
      const person = personOf(this.#load());
      return hasLocks && person !== undefined ? navigator.locks.request(`${storageKey} ${person}`, act) : act();
    });
    this.#queue = done.catch(() => undefined);
    return done;
  }

  #keep(session: Session | null): void {
    const text = session && JSON.stringify(session);
    try {
      if (text === null) this.#storage?.removeItem(storageKey);
      else this.#storage?.setItem(storageKey, text);
      this.#stored = this.#storage?.getItem(storageKey) ?? null;
    } catch {
      // The storage is full or forbidden. The session is kept in memory.
    }
    this.#receivedAtMs = Date.now();
    this.#set(session);
  }

  #load(): Session | null {
    let found: unknown;
    try {
      const text = this.#storage?.getItem(storageKey) ?? null;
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

  #set(session: Session | null): void {
    if (personOf(this.current) !== personOf(session)) this.changes++;
    this.current = session;
    for (const listener of this.listeners) listener();
  }
}

function personOf(session: Session | null): string | undefined {
  return session?.person?.id ?? session?.name;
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
