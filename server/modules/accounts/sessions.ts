/**
 * The sessions of people. A token names its person by their id, because a name can pass to somebody else, and carries the number of their sessions. Nodes
 * store nothing about tokens: one is valid while the account has its number, and its device has not signed out.
 */
import { hash, randomInt } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import type { SessionCheck } from '#server/gateway/context/module-services.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import { nameOfPerson } from '#server/graph/person-names.ts';
import { accountOf, isCurrentSession, renewalSeconds, sessionEnded } from './account.ts';
import { mustConfirm } from './emails.ts';
import type { Entity } from '#server/graph/entity.ts';
import { ownCopy } from '#server/graph/heap-bytes.ts';
import { createdIn, type EntityId } from '#server/graph/identifiers.ts';
import { dependencyOnKey } from '#server/graph/dependencies.ts';
import { andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import type { KnownClient } from '#server/gateway/clients/client.ts';
import type { AccountTokens, TokenUse } from './account-tokens.ts';
import type { People, PeopleOptions } from './people.ts';

/** What a client needs to act as a person. */
export interface SignedIn {
  readonly token: string;
  readonly expiresAt: number;
  readonly renewal: string;
  readonly shortRenewal: string;
  readonly name: string;
  readonly person: EntityId;
}

interface SessionToken {
  readonly session: Session & { readonly device: number };
  readonly expiresAtMs: number;
}

interface SessionsOptions extends Pick<PeopleOptions, 'service' | 'subject'> {
  readonly people: People;
  readonly tokens: AccountTokens;
  readonly verifiedTokensMax: number;
  /** The names of the providers of OpenID Connect. */
  readonly providers: readonly string[];
  readonly signsInByLink: boolean;
}

const tokenSeconds = 10 * 60;
const shortRenewalSeconds = 2 * 60;

const operator: KnownClient = {
  name: 'operator',
  owner: 'operator',
  subject: null,
  role: 'operate',
  problem: null,
  expiresAtMs: null,
};

export class Sessions implements SessionCheck {
  readonly greeting: object;
  readonly #options: SessionsOptions;
  /** Tokens whose signature was verified, which takes longer than a query. */
  readonly #known: LRUCache<string, SessionToken>;

  constructor(options: SessionsOptions) {
    this.#options = options;
    // With `max`, the start would allocate all entries.
    this.#known = new LRUCache({ maxSize: options.verifiedTokensMax, sizeCalculation: () => 1 });
    const { providers, signsInByLink, subject } = options;
    this.greeting = {
      accounts: true,
      ...(signsInByLink && { signsInByLink }),
      ...(subject.isEmail && { isNamedByEmail: true }),
      ...(providers.length > 0 && { providers }),
    };
  }

  async begin({
    device = Date.now() * 1_000 + randomInt(1_000),
    link,
    name,
    number,
    person,
  }: Session): Promise<SignedIn> {
    const nowSeconds = Math.floor(Date.now() / 1_000);
    const claims = { person, session: number, device, link };
    const sign = (use: TokenUse, seconds: number): Promise<string> =>
      this.#options.tokens.sign(use, { claims, subject: name, untilSeconds: nowSeconds + seconds });
    return {
      token: await sign('requests', tokenSeconds),
      expiresAt: (nowSeconds + tokenSeconds) * 1_000,
      renewal: await sign('renewal', renewalSeconds),
      shortRenewal: await sign('renewal', shortRenewalSeconds),
      name,
      person,
    };
  }

  /** The session that a person has in this state. Throws UNAUTHENTICATED if they cannot have one. */
  of(person: Entity | null): Session {
    const [account, name] = [accountOf(person), nameOfPerson(person, this.#options.subject)];
    if (person === null || account === null || name === null) throw sessionEnded();
    return { person: person.id, number: account.session, name };
  }

  async renew(renewal: string): Promise<SignedIn> {
    const session = await this.ofRenewal(renewal);
    return this.begin({ ...session, ...this.of(await this.confirm(session)) });
  }

  /** The session that a renewal names, which may have ended. Rejects with UNAUTHENTICATED if it is no renewal, or has expired. */
  async ofRenewal(renewal: string): Promise<SessionToken['session']> {
    const token = await this.#read(renewal, 'renewal');
    if (token === null) throw sessionEnded();
    return token.session;
  }

  /** The person as the last commit of the cluster left them. Rejects with UNAUTHENTICATED if the session has ended. */
  async confirm(session: Session): Promise<Entity> {
    const person = await this.#options.people.latest(session.person);
    if (person === null || !isCurrentSession(session, person, this.#options.subject)) throw sessionEnded();
    return person;
  }

  /** The client that a token stands for. Null: it is none of an account, or has expired, or its session has ended. Fails if the person cannot be read. */
  clientOf(token: string): MaybePromise<KnownClient | null> {
    const known = this.#known.get(token);
    if (known !== undefined && known.expiresAtMs > Date.now()) return this.#currentClient(known);
    return this.#read(token, 'requests').then(async (read) => {
      if (read === null) return (await this.#options.tokens.read(token, 'operator')) && operator;
      this.#known.set(ownCopy(token), read);
      return this.#currentClient(read);
    });
  }

  /** Calls back when the person or their account may have changed. The returned function ends this. */
  follow({ person }: Session, onChange: () => void): () => void {
    const { service } = this.#options;
    const over = new AbortController();
    const { signal } = over;
    const wait = async (): Promise<void> => {
      const dependencies = [dependencyOnKey({ kind: 'entity', id: person })];
      for (let after = service.raftStatus().appliedIndex; ; after = service.raftStatus().appliedIndex) {
        await service.untilTouched({ dependencies, after, signal });
        if (signal.aborted) return;
        onChange();
      }
    };
    // Without the connection to the member, the thread ends anyway.
    wait().catch(onChange);
    return () => over.abort();
  }

  #currentClient(token: SessionToken): MaybePromise<KnownClient | null> {
    const { people, service, subject } = this.#options;
    const { number, person: id } = token.session;
    const { appliedIndex } = service.raftStatus();
    return andThen(people.here(id), (person) => {
      // Another node may have issued the token after a commit that has not arrived here.
      const isBehind = person === null ? appliedIndex < createdIn(id) : (accountOf(person)?.session ?? 0) < number;
      // It may also have confirmed the email address just now.
      const isInDoubt = isBehind || mustConfirm(person, subject);
      return andThen(isInDoubt ? people.latest(id) : person, (known) => this.#clientAs(token, known));
    });
  }

  #clientAs({ expiresAtMs, session }: SessionToken, person: Entity | null): KnownClient | null {
    const account = accountOf(person);
    if (account === null || !isCurrentSession(session, person, this.#options.subject)) return null;
    const stored = nameOfPerson(person, this.#options.subject);
    const subject = mustConfirm(person, this.#options.subject) ? null : stored;
    const name = `person ${session.person}`;
    const owner = account.ownsKeysById === true ? name : `account ${hash('sha256', stored ?? name, 'base64url')}`;
    return { name, owner, subject, session, role: account.operates ? 'operate' : 'write', problem: null, expiresAtMs };
  }

  async #read(token: string, use: TokenUse): Promise<SessionToken | null> {
    const claims = await this.#options.tokens.read(token, use);
    if (claims === null) return null;
    // `begin` has signed these claims.
    // For clients of 0.9.0: their tokens name no device, so those of a person count as one.
    const { device = 0, exp = 0, person, session: number, sub = '' } = claims;
    const link = claims['link'] as Session['link'];
    const session = {
      person: person as EntityId,
      number: Number(number),
      name: sub,
      device: Number(device),
      ...(link && { link }),
    };
    return { session, expiresAtMs: exp * 1_000 };
  }
}
