import type { ClientOptions, Token } from './client-options.ts';
import type { SessionKeeper } from './session.ts';

/** The access token of a client: that of its session, or that of its options. */
export class Tokens {
  /** The mutations that are on their way. */
  readonly mutations = new Set<Promise<unknown>>();
  readonly #options: ClientOptions;
  readonly #sessions: SessionKeeper;
  #renewal: Promise<string | null> | null = null;

  constructor(options: ClientOptions, sessions: SessionKeeper) {
    this.#options = options;
    this.#sessions = sessions;
  }

  /** Whether a refused token can be replaced. */
  get isRenewable(): boolean {
    return typeof this.#source === 'function';
  }

  /** The token for the next request. `isRefused`: a node has refused the last one. */
  next(isRefused = false): Promise<string | null> {
    const { as } = this.#options;
    const own = this.#own(isRefused);
    return as === undefined ? own : own.then((token) => `as:${encodeURIComponent(as)};by=${token ?? ''}`);
  }

  /** Requests that are refused at the same time share the next token. */
  #own(isRefused = false): Promise<string | null> {
    const { reading } = this.#sessions;
    if (reading) return reading.then(() => this.#own(isRefused));
    const token = this.#source;
    if (isRefused && typeof token === 'function')
      this.#renewal ??= this.#afterMutations(() => tokenOf(() => token(true))).finally(() => (this.#renewal = null));
    return this.#renewal ?? tokenOf(typeof token === 'function' ? () => token(false) : () => token);
  }

  /** A mutation such as `changePassword` ends the session before its answer brings the next token. The app gets one tick to take that token. */
  async #afterMutations(ask: () => Promise<string | null>): Promise<string | null> {
    if (this.mutations.size > 0) {
      await Promise.all(this.mutations);
      await new Promise((resolve) => setTimeout(resolve));
    }
    return ask();
  }

  /** After a session the client is a visitor. The token of its options may have more rights than the person had. */
  get #source(): ClientOptions['token'] {
    if (this.#sessions.hasHadSession) return this.#sessions.current && ((isRefused) => this.#sessions.token(isRefused));
    return this.#options.token;
  }
}

async function tokenOf(ask: () => Token | Promise<Token>): Promise<string | null> {
  return (await ask())?.trim() || null;
}
