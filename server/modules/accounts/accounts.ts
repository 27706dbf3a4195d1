/** What people and operators do with accounts, in clusters that issue their own tokens. `account.ts` says what is stored. */
import { randomUUID } from 'node:crypto';
import type { ModuleService, Route } from '#server/gateway/context/module-services.ts';
import { credentialsProperty, type Entity } from '#server/graph/entity.ts';
import { accountOf, changedAccount, type AccountChange } from './account.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { PropertyChanges, Session } from '#server/graph/evaluation/command.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { storedKey } from '#server/graph/key-text.ts';
import { keyBytesMax } from '#server/graph/limits.ts';
import { AccountLimits, type AccountLimitsOptions } from './account-limits.ts';
import { AccountTokens } from './account-tokens.ts';
import { AccountWriter, type Caller } from './account-writer.ts';
import { formPostRoute } from './form-post.ts';
import { MailedLinks, type LinkSettings } from './mailed-links.ts';
import { findCode, personOfCode, wrongCode } from './one-time-codes.ts';
import { OpenId, type OpenIdAnswer, type OpenIdOptions } from './open-id.ts';
import { Passkeys, personIn, type PasskeysOptions } from './passkeys.ts';
import { checkNewPassword, hashPassword, verifyPassword } from './passwords.ts';
import { People, type PeopleOptions } from './people.ts';
import { Sessions, type SignedIn } from './sessions.ts';

interface AccountsOptions
  extends PeopleOptions, AccountLimitsOptions, LinkSettings, Pick<PasskeysOptions, 'isAllowedOrigin'> {
  readonly clusterSecret: string;
  readonly verifiedTokensMax: number;
  readonly openId: OpenIdOptions['openId'];
  readonly log: OpenIdOptions['log'];
}

/** Commits a new person with their account, acting under the name. */
type CreatePerson = (withAccount: PropertyChanges, name: string) => Promise<EntityId>;

/** One of the ways to sign in. */
export interface Proof {
  readonly password?: string | null;
  readonly passkey?: unknown;
  readonly attempt?: string | null;
  readonly answer?: string | null;
}

/** An import may take hours. */
const operatorSeconds = 24 * 3_600;

/** A token for commands on a machine with the secret of the cluster: whoever may read that may do everything. */
export function operatorToken(clusterSecret: string): Promise<string> {
  const untilSeconds = Math.floor(Date.now() / 1_000) + operatorSeconds;
  return new AccountTokens(clusterSecret).sign('operator', { subject: 'operator', untilSeconds });
}

export class Accounts implements ModuleService {
  readonly sessions: Sessions;
  readonly routes: readonly Route[];
  readonly links: MailedLinks;
  readonly #writer: AccountWriter;
  readonly #limits: AccountLimits;
  readonly #options: AccountsOptions;
  readonly #people: People;
  readonly #openId: OpenId;
  readonly #passkeys: Passkeys;

  constructor(options: AccountsOptions) {
    const tokens = new AccountTokens(options.clusterSecret);
    this.#options = options;
    this.#people = new People(options);
    this.#openId = new OpenId({ ...options, tokens });
    this.routes = options.openId?.postsForm ? [formPostRoute(options.isAllowedOrigin)] : [];
    this.#passkeys = new Passkeys({ ...options, tokens });
    this.sessions = new Sessions({ ...options, people: this.#people, tokens });
    this.#limits = new AccountLimits(options);
    const parts = { ...options, people: this.#people, sessions: this.sessions, limits: this.#limits };
    this.#writer = new AccountWriter(parts);
    this.links = new MailedLinks({ ...parts, writer: this.#writer });
  }

  /** `properties`: those of the new person, by their stored names. */
  async signUp(
    caller: Caller,
    { password, properties }: { readonly password: string; readonly properties: PropertyChanges },
    create: CreatePerson,
  ): Promise<SignedIn> {
    const name = this.#nameIn(properties);
    await checkNewPassword(password, name);
    if (!caller.isOperator) this.#limits.countSignUp(caller.address);
    const account = changedAccount(null, { password: await hashPassword(password), session: Date.now() }, Date.now());
    try {
      const person = await create({ ...properties, [credentialsProperty]: account }, name);
      return await this.sessions.begin({ person, number: account.session, name });
    } catch (error) {
      if (!(error instanceof GraphError) || !['CONFLICT', 'IDEMPOTENCY_MISMATCH'].includes(error.code)) throw error;
      // The client may have sent this before, and lost the answer.
      const find = (): Promise<Entity | null> => this.#people.named(name);
      const known = await this.#verify(caller, { name, password, find }).catch(() => null);
      if (known === null) throw error;
      return this.sessions.begin(this.sessions.of(known));
    }
  }

  async signIn(caller: Caller, name: string, password: string): Promise<SignedIn> {
    const find = (): Promise<Entity | null> => this.#people.named(name, { isAnyCase: true });
    return this.sessions.begin(this.sessions.of(await this.#verify(caller, { name, password, find })));
  }

  async changePassword(
    caller: Caller,
    { next, password }: { readonly next: string; readonly password: string },
  ): Promise<SignedIn> {
    const change = async (): Promise<Session | null> =>
      this.#setPassword(caller, await this.#ownWith(caller, password), { password: next });
    const session = await change().catch((error: unknown) => this.throwUnlessDone(caller, error));
    const find = (): Promise<Entity | null> =>
      caller.session ? this.#people.latest(caller.session.person) : this.#own(caller);
    return this.sessions.begin(session ?? (await this.#sessionOfRetry(caller, await find(), next)));
  }

  async resetPassword(
    caller: Caller,
    { code, password }: { readonly code: string; readonly password: string },
  ): Promise<SignedIn> {
    this.#limits.countAttemptFrom(caller.address);
    const id = personOfCode(code);
    const reset = async (): Promise<Session | null> => {
      const person = await this.#people.latest(id);
      const { hash } = findCode(accountOf(person), code, 'reset-password');
      // The other ways into the account may be those of somebody who has stolen it.
      return this.#setPassword(caller, person, { password, usedCode: hash, removesPasskeys: true, identity: null });
    };
    const session = await reset().catch((error: unknown) =>
      this.throwUnlessDone(
        caller,
        error instanceof GraphError && error.code === 'UNAUTHENTICATED' ? wrongCode() : error,
      ),
    );
    return this.sessions.begin(
      session ?? (await this.#sessionOfRetry(caller, await this.#people.latest(id), password)),
    );
  }

  throwUnlessDone(caller: Caller, error: unknown): Promise<void> {
    return this.#writer.throwUnlessDone(caller, error);
  }

  async signOutEverywhere(caller: Caller): Promise<void> {
    await this.#writer.commit(caller, (await this.#own(caller)).id, { session: Date.now() });
  }

  /** It needs a proof, since the address outlives the session. */
  async requestEmailConfirmation(
    caller: Caller,
    { email, ...proof }: Proof & { readonly email: string },
  ): Promise<void> {
    const person = await this.#own(caller);
    if ((await this.#provenBy(caller, proof)) !== person.id)
      throw new GraphError('FORBIDDEN', 'this identity does not belong to your account');
    await this.links.requestConfirmation(caller, person, email);
  }

  /** It needs the session. Otherwise whoever owns a mistyped address could confirm it, and then reset the password. */
  async confirmEmail(caller: Caller, code: string): Promise<void> {
    await this.links.confirm(caller, await this.#own(caller), code);
  }

  async emailOf({ session }: Caller): Promise<string | null> {
    return session && (accountOf(await this.sessions.confirm(session))?.email ?? null);
  }

  /** For operators. All sessions of the person end. */
  async setAccount(
    caller: Caller,
    {
      name,
      operates = null,
      password = null,
    }: { readonly name: string; readonly operates?: boolean | null; readonly password?: string | null },
  ): Promise<void> {
    const person = await this.#people.named(name);
    if (person === null) throw new GraphError('NOT_FOUND', `there is no ${name.slice(0, keyBytesMax)}`);
    if (password === null && accountOf(person) === null)
      throw new GraphError('BAD_INPUT', `${name} has no account yet: give it a password`);
    if (password !== null) await checkNewPassword(password, name);
    const { replayed } = await this.#writer.commit(caller, person.id, {
      // The other ways into the account may be those of somebody who has stolen it.
      ...(password !== null && {
        password: await hashPassword(password),
        removesPasskeys: true,
        email: null,
        identity: null,
      }),
      ...(operates !== null && { operates }),
      session: Date.now(),
    });
    if (replayed && password !== null)
      await this.#sessionOfRetry(caller, await this.#people.latest(person.id), password);
  }

  /** What the browser needs to sign in with a passkey, or with a password, to create one: a passkey outlives the session. */
  async passkeyOptions(caller: Caller, site: string, password: string | null): Promise<object> {
    if (password === null) return this.#passkeys.optionsForKnown(site);
    const person = await this.#ownWith(caller, password);
    return this.#passkeys.optionsForNew(site, this.sessions.of(person), accountOf(person)?.passkeys ?? []);
  }

  async signInWithPasskey(caller: Caller, answer: unknown): Promise<SignedIn> {
    const id = personIn(answer);
    this.#limits.countAttempt({ address: caller.address, name: `passkeys of ${id}` });
    const person = await this.#people.latest(id);
    const change = await this.#passkeys.used(answer, { ...caller, passkeys: accountOf(person)?.passkeys ?? [] });
    // The log records the challenge, so that no thread or node takes the answer again. That includes a retry,
    // or a copy of the request would sign anybody in.
    await this.#writer.commit({ ...caller, session: null, idempotency: undefined }, id, change);
    return this.sessions.begin(this.sessions.of(person));
  }

  async addPasskey(caller: Caller, answer: unknown): Promise<void> {
    const session = this.sessions.of(await this.#own(caller));
    const change = await this.#passkeys.created(answer, { origin: caller.origin, session });
    await this.#writer.commit({ ...caller, session }, session.person, change);
  }

  async removePasskeys(caller: Caller): Promise<void> {
    await this.#writer.commit(caller, (await this.#own(caller)).id, { removesPasskeys: true });
  }

  /** Where the browser goes to sign in at the provider. With a password, it is for `addOpenId`: an identity outlives the session. */
  async openIdRequest(caller: Caller, returnTo: string, password: string | null): Promise<object> {
    this.#limits.countAttemptFrom(caller.address);
    return this.#openId.request(
      returnTo,
      password === null ? null : this.sessions.of(await this.#ownWith(caller, password)),
    );
  }

  async signInWithOpenId(caller: Caller, answer: OpenIdAnswer): Promise<SignedIn> {
    this.#limits.countAttemptFrom(caller.address);
    const identified = await this.#openId.identify(answer, null);
    const person = await this.#people.withIdentity(identified.identity);
    if (person !== null) return this.sessions.begin(this.sessions.of(person));
    const ticket = await identified.ticket();
    throw new GraphError('NOT_FOUND', 'this identity has no account yet', { ticket });
  }

  async signUpWithOpenId(
    caller: Caller,
    { properties, ticket }: { readonly ticket: string; readonly properties: PropertyChanges },
    create: CreatePerson,
  ): Promise<SignedIn> {
    const [name, { issuedAtMs, ...identified }] = [this.#nameIn(properties), await this.#openId.readTicket(ticket)];
    this.#limits.countSignUp(caller.address);
    // Every account has a password. Nobody knows this one.
    const change = { ...identified, password: await hashPassword(randomUUID()), session: issuedAtMs };
    const account = changedAccount(null, change, Date.now());
    const person = await create({ ...properties, [credentialsProperty]: account }, name);
    // The number comes from the ticket. So a retry gets the first session of the account, and never a later one.
    const session = { person, number: account.session, name };
    await this.sessions.confirm(session);
    return this.sessions.begin(session);
  }

  async addOpenId(caller: Caller, answer: OpenIdAnswer): Promise<void> {
    this.#limits.countAttemptFrom(caller.address);
    const session = this.sessions.of(await this.#own(caller));
    const { identity } = await this.#openId.identify(answer, session);
    await this.#writer.commit({ ...caller, session }, session.person, { identity });
  }

  /** It needs the password, so that nobody removes their only way in. */
  async removeOpenId(caller: Caller, password: string): Promise<void> {
    await this.#writer.commit(caller, (await this.#ownWith(caller, password)).id, { identity: null });
  }

  async deleteAccount(caller: Caller, proof: Proof, along: readonly AssociationType[]): Promise<void> {
    const session = this.sessions.of(await this.#own(caller));
    if ((await this.#provenBy(caller, proof)) !== session.person)
      throw new GraphError('FORBIDDEN', 'this passkey or identity does not belong to your account');
    await this.#writer.deletePerson({ ...caller, session }, along);
  }

  async #provenBy(caller: Caller, { answer, attempt, passkey, password }: Proof): Promise<EntityId | undefined> {
    if (typeof password === 'string') return (await this.#ownWith(caller, password)).id;
    if (passkey) return (await this.signInWithPasskey(caller, passkey)).person;
    if (!attempt || !answer)
      throw new GraphError('BAD_INPUT', 'give password, or another proof such as attempt and answer');
    this.#limits.countAttemptFrom(caller.address);
    const { identity } = await this.#openId.identify({ attempt, answer }, null);
    return (await this.#people.withIdentity(identity))?.id;
  }

  /** Hashes the password, commits the change, and returns the next session. Null: an earlier attempt has done that. */
  async #setPassword(
    caller: Caller,
    person: Entity | null,
    { password, ...others }: AccountChange & { readonly password: string },
  ): Promise<Session | null> {
    const session = this.sessions.of(person);
    await checkNewPassword(password, session.name);
    // The leader takes the change only while the session goes on, so this is the number that the account gets.
    const number = Math.max(session.number + 1, Date.now());
    const change = { ...others, password: await hashPassword(password), session: number };
    const { replayed } = await this.#writer.commit({ ...caller, session }, session.person, change);
    return replayed ? null : { ...session, number };
  }

  /** The session for the retry of a mutation that has set this password. The retry gets no more than `signIn` would give. */
  async #sessionOfRetry({ address }: Caller, person: Entity | null, password: string): Promise<Session> {
    const session = this.sessions.of(person);
    this.#limits.countAttempt({ address, name: session.name });
    if (await verifyPassword(password, accountOf(person)?.password ?? null)) return session;
    throw new GraphError(
      'IDEMPOTENCY_MISMATCH',
      'a password was set under this idempotency key, but it was another one, or has been changed since',
    );
  }

  #nameIn(properties: PropertyChanges): string {
    const given = properties[this.#options.subject.property];
    if (typeof given !== 'string') throw new GraphError('BAD_INPUT', 'the input lacks the name of the account');
    if (given.length > keyBytesMax) throw new GraphError('TOO_LARGE', 'the name of the account is too long');
    return storedKey(given);
  }

  /** The person as whom the client acts, as the last commit of the cluster left them. */
  async #own({ session, subject }: Caller): Promise<Entity> {
    if (session !== null) return this.sessions.confirm(session);
    if (subject === null) throw new GraphError('UNAUTHENTICATED', 'sign in first');
    const person = await this.#people.named(subject);
    if (person === null || accountOf(person) === null) throw new GraphError('NOT_FOUND', `${subject} has no account`);
    return person;
  }

  async #ownWith(caller: Caller, password: string): Promise<Entity> {
    const person = await this.#own(caller);
    return this.#verify(caller, { name: this.sessions.of(person).name, password, find: async () => person });
  }

  /** The person whom `find` returns, if this is their password. A wrong name and a wrong password give the same error, and take equally long. */
  async #verify(
    { address }: Caller,
    attempt: { readonly name: string; readonly password: string; readonly find: () => Promise<Entity | null> },
  ): Promise<Entity> {
    this.#limits.countAttempt({ address, name: attempt.name });
    const person = await attempt.find();
    if ((await verifyPassword(attempt.password, accountOf(person)?.password ?? null)) && person !== null) return person;
    throw new GraphError('UNAUTHENTICATED', 'the name or the password is wrong', { reason: 'CREDENTIALS_WRONG' });
  }
}
