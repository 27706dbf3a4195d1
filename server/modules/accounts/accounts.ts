/** What people and operators do with accounts, in clusters that issue their own tokens. `account.ts` says what is stored. */
import type { LinkDescription } from '#schema/account-links.ts';
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import type { ModuleService, Route } from '#server/gateway/context/module-services.ts';
import { credentialsProperty, type Entity } from '#server/graph/entity.ts';
import { nameOfPerson } from '#server/graph/person-names.ts';
import { accountOf, changedAccount, noPassword, type AccountChange } from './account.ts';
import { isSameEmail, normalizedEmail } from '#server/graph/email.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { PropertyChanges, Session } from '#server/graph/evaluation/command.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { storedKey } from '#server/graph/key-text.ts';
import { keyBytesMax } from '#server/graph/limits.ts';
import { AccountLimits, type AccountLimitsOptions } from './account-limits.ts';
import { AccountTokens } from './account-tokens.ts';
import { AccountWriter, type Caller } from './account-writer.ts';
import { changeOfEmail, checkedEmail, emailsOf, firstEmail, mustConfirm, type StatedEmail } from './emails.ts';
import { hasIdentity, identitiesOf, type Identity } from './identities.ts';
import { plainPageRoute } from './link-pages.ts';
import { MailedLinks, type LinkSettings } from './mailed-links.ts';
import { findCode, personOfCode, wrongCode } from './one-time-codes.ts';
import { OpenId, type OpenIdAnswer, type OpenIdOptions } from './open-id.ts';
import { Passkeys, personIn } from './passkeys.ts';
import { checkNewPassword, hashPassword, verifyPassword } from './passwords.ts';
import { People, type PeopleOptions } from './people.ts';
import { Sessions, type SignedIn } from './sessions.ts';
import { SignInLinks } from './sign-in-links.ts';
import { signUpInput } from './sign-up-input.ts';
import { callbackRoutes } from './open-id-callback.ts';

interface AccountsOptions extends PeopleOptions, AccountLimitsOptions, LinkSettings {
  readonly clusterSecret: string;
  /** The name of the `@subject` property in the schema. */
  readonly subjectField: string;
  readonly verifiedTokensMax: number;
  readonly openId: OpenIdOptions['openId'];
  readonly log: OpenIdOptions['log'];
}

/** The arguments of a mutation. */
export type Given<Name extends string, Value = string> = Readonly<Record<Name, Value>>;

/** Commits a new person with their account, acting under the name. */
type CreatePerson = (withAccount: PropertyChanges, name: string) => Promise<Created>;

export interface Created {
  readonly person: EntityId;
  /** The commit may be that of an earlier attempt. */
  readonly replayed: boolean;
}

interface NewAccount {
  readonly name: string;
  readonly properties: PropertyChanges;
  readonly stated: StatedEmail | null;
  readonly change: AccountChange & { readonly session: number };
}

/** One of the ways to sign in. It is empty for a person without a password who has just signed in by a link. */
export interface Proof {
  readonly password?: string | null;
  readonly passkey?: unknown;
  readonly attempt?: string | null;
  readonly answer?: string | null;
}

interface OpenIdRequest extends Proof {
  readonly returnTo: string;
  readonly provider?: string | null;
}

/** What an operator changes. What is null or absent stays as it is. */
interface AccountSettings {
  readonly name: string;
  readonly operates?: boolean | null;
  readonly password?: string | null;
  /** The empty string removes the email address. */
  readonly email?: string | null;
}

/** An account, as operators see it. */
interface AccountState {
  readonly person: Entity;
  readonly name: string | null;
  readonly role: 'operate' | 'write';
  readonly email: string | null;
  readonly pendingEmail: string | null;
  readonly providers: readonly string[];
  readonly passkeys: number;
  readonly hasPassword: boolean;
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
  readonly signInLinks: SignInLinks;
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
    this.routes = [plainPageRoute(), ...callbackRoutes(options.openId ?? [], options.isAllowedOrigin)];
    this.#passkeys = new Passkeys({ ...options, tokens });
    const ways = { providers: this.providers, signsInByLink: options.signInByLink !== 'off' };
    this.sessions = new Sessions({ ...options, ...ways, people: this.#people, tokens });
    this.#limits = new AccountLimits(options);
    const parts = { ...options, people: this.#people, sessions: this.sessions, limits: this.#limits };
    this.#writer = new AccountWriter(parts);
    this.links = new MailedLinks({ ...parts, writer: this.#writer });
    this.signInLinks = new SignInLinks({ ...parts, writer: this.#writer, links: this.links, tokens });
  }

  /** The names of the providers of OpenID Connect. */
  get providers(): readonly string[] {
    return this.#openId.names;
  }

  /** `properties`: those of the new person, by their stored names. `email`: gets a link to confirm it. */
  async signUp(
    caller: Caller,
    given: { readonly password: string; readonly properties: PropertyChanges; readonly email?: string | null },
    create: CreatePerson,
  ): Promise<SignedIn> {
    const { password, properties } = given;
    const name = this.#nameIn(properties);
    await checkNewPassword(password, name);
    if (!caller.isOperator) this.#limits.countSignUp(caller.address);
    const stated = typeof given.email === 'string' ? { email: checkedEmail(given.email), isVerified: false } : null;
    if (this.#options.subject.isEmail && stated !== null && !isSameEmail(name, stated.email))
      throw new GraphError('BAD_INPUT', 'the input has the address of the account: leave email out', {
        field: 'email',
      });
    const change = { password: await hashPassword(caller, password), session: Date.now() };
    try {
      const { person, replayed } = await this.#create(caller, { name, properties, stated, change }, create);
      if (!replayed) return await this.sessions.begin({ person, number: change.session, name });
      throw new GraphError('IDEMPOTENCY_MISMATCH', 'this idempotency key was already used with another password');
    } catch (error) {
      if (!(error instanceof GraphError) || !['CONFLICT', 'IDEMPOTENCY_MISMATCH'].includes(error.code)) throw error;
      // The client may have sent this before, and lost the answer. It gets a session only if it has the password.
      const find = async () => [await this.#people.named(name)];
      const known = await this.#verify(caller, { name, password, find }).catch(() => null);
      if (known !== null) return this.sessions.begin(this.sessions.of(known));
      if (error.code === 'CONFLICT') await this.#offerTakeover(caller, name);
      throw error;
    }
  }

  /** If somebody has signed up with this email address and not confirmed it, its owner gets a link to a reset. Throws CONFLICT then. */
  async #offerTakeover(caller: Caller, name: string): Promise<void> {
    const { subject, subjectField: field } = this.#options;
    if (!subject.isEmail || !mustConfirm(await this.#people.named(name, { isAnyCase: true }), subject)) return;
    await this.links.requestReset(caller, name);
    const message = `${name} has an account that nobody has confirmed: if the address is yours, open the link that was mailed to it`;
    throw new GraphError('CONFLICT', message, { field, reason: 'EMAIL_UNCONFIRMED' });
  }

  /** `name`: that of the account, or its confirmed email address. */
  async signIn(caller: Caller, { name, password }: Given<'name' | 'password'>): Promise<SignedIn> {
    const find = async () => {
      const [first = null, second = null] = await this.#people.meantBy(name);
      // An email address may be confirmed by one account and be the name of another. Both are always tried, so that the time does not tell.
      return normalizedEmail(name.trim()) === null ? [first] : [first, second];
    };
    return this.sessions.begin(this.sessions.of(await this.#verify(caller, { name, password, find })));
  }

  async changePassword(caller: Caller, { next, password }: Given<'next' | 'password'>): Promise<SignedIn> {
    const change = async (): Promise<Session | null> =>
      this.#setPassword(caller, await this.#ownWith(caller, password), { password: next });
    const session = await change().catch((error: unknown) => this.throwUnlessDone(caller, error));
    const find = (): Promise<Entity | null> =>
      caller.session ? this.#people.latest(caller.session.person) : this.#own(caller);
    return this.sessions.begin(session ?? (await this.#sessionOfRetry(caller, await find(), next)));
  }

  async resetPassword(caller: Caller, { code, password }: Given<'code' | 'password'>): Promise<SignedIn> {
    this.#limits.countAttemptFrom(caller.address);
    const id = personOfCode(code);
    const reset = async (): Promise<Session | null> => {
      const person = await this.#people.latest(id);
      return this.#setPassword(caller, person, { ...this.links.changeOfReset(person, code), password });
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

  /** Ends the token and the renewal of one device. */
  async signOut(caller: Caller, { renewal }: Given<'renewal'>): Promise<void> {
    const session = await this.sessions.ofRenewal(renewal);
    await this.#writer.commit({ ...caller, session }, session.person, { signedOutDevice: session.device });
  }

  async signOutEverywhere(caller: Caller): Promise<void> {
    await this.#writer.commit(caller, (await this.#own(caller)).id, { session: Date.now() });
  }

  /** It needs a proof, since the email address outlives the session. */
  async requestEmailConfirmation(caller: Caller, { email, ...proof }: Proof & Given<'email'>): Promise<void> {
    await this.links.requestConfirmation(caller, (await this.#proven(caller, proof)).person, email);
  }

  /**
   * It needs the session, or the password if the link is opened on another device. Otherwise whoever owns a mistyped email address could confirm it and
   * reset the password, and the owner of an address could be tricked into confirming a stranger's account.
   */
  async confirmEmail(caller: Caller, { code, password = null }: Proof & Given<'code'>): Promise<void> {
    if (password === null && caller.session === null && caller.subject === null)
      throw new GraphError('FORBIDDEN', 'sign in first, or give the password');
    if (password === null) return this.links.confirm(caller, await this.#own(caller), code);
    this.#limits.countAttemptFrom(caller.address);
    const found = await this.#people.latest(personOfCode(code));
    findCode(accountOf(found), code, 'confirm-email');
    const session = this.sessions.of(found);
    const person = await this.#verify(caller, { name: session.name, password, find: async () => [found] });
    await this.links.confirm({ ...caller, session }, person, code);
  }

  /** The account of the caller. Null if they have none. */
  async ownState({ session, subject }: Pick<Caller, 'session' | 'subject'>): Promise<AccountState | null> {
    if (session !== null) return this.stateOf(await this.sessions.confirm(session));
    // Tests and jobs act as a person without a session.
    return subject === null ? null : this.stateOf(await this.#people.named(subject));
  }

  /** Null if the person has no account. */
  stateOf(person: Entity | null): AccountState | null {
    const account = accountOf(person);
    if (person === null || account === null) return null;
    const { confirmed, pending } = emailsOf(person, this.#options.subject);
    return {
      person,
      name: nameOfPerson(person, this.#options.subject),
      role: account.operates ? 'operate' : 'write',
      email: confirmed,
      pendingEmail: pending,
      providers: identitiesOf(account).map((identity) => this.#openId.nameOf(identity)),
      passkeys: account.passkeys?.length ?? 0,
      hasPassword: account.password !== noPassword,
    };
  }

  /** For operators. All sessions of the person end, unless it only repeats their email address. */
  async setAccount(caller: Caller, settings: AccountSettings): Promise<void> {
    const { email = null, name, operates = null, password = null } = settings;
    const { subject } = this.#options;
    const person = await this.#people.named(name, { isAnyCase: subject.isEmail === true });
    if (person === null) throw new GraphError('NOT_FOUND', `there is no ${name.slice(0, keyBytesMax)}`);
    const account = accountOf(person);
    if (password === null && !email && account === null)
      throw new GraphError('BAD_INPUT', `${name} has no account yet: give it a password or an address`);
    if (password !== null) await checkNewPassword(password, name);
    const next = email ? checkedEmail(email) : null;
    if (next !== null && next === emailsOf(person, subject).confirmed && (password ?? operates) === null) return;
    const isRemoval = email === '' && account !== null;
    const ofEmail = next !== null || isRemoval ? changeOfEmail(person, next, subject) : { email: null };
    const { replayed } = await this.#writer.commit(caller, person.id, {
      ...(account === null && { password: noPassword }),
      // The other ways into the account may be those of somebody who has stolen it.
      ...(password !== null && {
        password: await hashPassword(caller, password),
        removesPasskeys: true,
        identity: null,
        ...(subject.isEmail && { vouchedName: name }),
      }),
      ...((email ?? password) !== null && ofEmail),
      ...(operates !== null && { operates }),
      session: Date.now(),
    });
    if (replayed && password !== null)
      await this.#sessionOfRetry(caller, await this.#people.latest(person.id), password);
  }

  /** What the browser needs to sign in with a passkey, or with a password, to create one: a passkey outlives the session. */
  async passkeyOptions(caller: Caller, { site, password = null }: Proof & Given<'site'>): Promise<object> {
    if (password === null) return this.#passkeys.optionsForKnown(site);
    const person = await this.#ownWith(caller, password);
    return this.#passkeys.optionsForNew(site, this.sessions.of(person), accountOf(person)?.passkeys ?? []);
  }

  async signInWithPasskey(caller: Caller, { answer }: Given<'answer', unknown>): Promise<SignedIn> {
    const id = personIn(answer);
    this.#limits.countAttempt({ address: caller.address, name: `passkeys of ${id}` });
    const person = await this.#people.latest(id);
    const change = await this.#passkeys.used(answer, { ...caller, passkeys: accountOf(person)?.passkeys ?? [] });
    // The log records the challenge, so that no thread or node takes the answer again. That includes a retry,
    // or a copy of the request would sign anybody in.
    await this.#writer.commit({ ...caller, session: null, idempotency: undefined }, id, change);
    return this.sessions.begin(this.sessions.of(person));
  }

  async addPasskey(caller: Caller, { answer }: Given<'answer', unknown>): Promise<void> {
    const session = this.sessions.of(await this.#own(caller));
    const change = await this.#passkeys.created(answer, { origin: caller.origin, session });
    await this.#writer.commit({ ...caller, session }, session.person, change);
  }

  async removePasskeys(caller: Caller): Promise<void> {
    await this.#writer.commit(caller, (await this.#own(caller)).id, { removesPasskeys: true });
  }

  /** Where the browser goes to sign in at a provider. With a proof, it is for `addOpenId`: an identity outlives the session. */
  async openIdRequest(caller: Caller, { provider = null, returnTo, ...proof }: OpenIdRequest): Promise<object> {
    this.#limits.countAttemptFrom(caller.address);
    // A wrong name must not use up the proof.
    this.#openId.provider(provider);
    const isProven = typeof (proof.password ?? proof.attempt) === 'string';
    const session = isProven ? this.sessions.of((await this.#proven(caller, proof)).person) : null;
    return this.#openId.request(returnTo, provider, session);
  }

  async signInWithOpenId(caller: Caller, answer: OpenIdAnswer): Promise<SignedIn> {
    this.#limits.countAttemptFrom(caller.address);
    const { identity, readEmail } = await this.#openId.identify(answer, null);
    const person = await this.#people.withIdentity(identity.id);
    if (person !== null) return this.sessions.begin(this.sessions.of(person));
    const stated = await readEmail();
    if (stated !== null) await this.#refuseSecondAccount(identity, stated);
    const ticket = await this.#openId.newTicket(identity, stated);
    throw new GraphError('NOT_FOUND', 'this identity has no account yet', { ticket });
  }

  async signUpWithOpenId(
    caller: Caller,
    { properties, ticket }: { readonly ticket: string; readonly properties: PropertyChanges },
    create: CreatePerson,
  ): Promise<SignedIn> {
    const [name, { identity, issuedAtMs, stated }] = [this.#nameIn(properties), await this.#openId.readTicket(ticket)];
    const change = { newIdentity: identity, password: noPassword, session: issuedAtMs };
    return this.#signUpWithTicket(caller, { name, properties, stated, change }, create);
  }

  async signUpWithLink(
    caller: Caller,
    { code, properties }: { readonly code: string; readonly properties: PropertyChanges },
    create: CreatePerson,
  ): Promise<SignedIn> {
    const [name, { email, issuedAtMs }] = [this.#nameIn(properties), await this.signInLinks.readTicket(code)];
    const { subject, subjectField: field } = this.#options;
    if (subject.isEmail && !isSameEmail(name, email))
      throw new GraphError('BAD_INPUT', `${field} must be the address to which the link was sent`, { field });
    const change = { password: noPassword, session: issuedAtMs };
    const account = { name, properties, stated: { email, isVerified: true }, change };
    return this.#signUpWithTicket(caller, account, create).catch(async (error: unknown) => {
      if (error instanceof GraphError && error.code === 'CONFLICT') await this.signInLinks.refuseIfTaken(email);
      throw error;
    });
  }

  /** `type`: the name of the input of a new person. */
  async describeLink(code: string, known: KnownDefinitions, type: string): Promise<LinkDescription> {
    const link = await this.signInLinks.describe(code);
    if (link.purpose !== 'sign-up') return link;
    const email = this.#options.subject.isEmail ? link.email : null;
    return { ...link, input: signUpInput(known, { type, subject: this.#options.subjectField, email }) };
  }

  async #signUpWithTicket(caller: Caller, account: NewAccount, create: CreatePerson): Promise<SignedIn> {
    this.#limits.countSignUp(caller.address);
    const { person } = await this.#create(caller, account, create);
    // The number comes from the ticket. So a retry gets the first session of the account, and never a later one.
    const session = { person, number: account.change.session, name: account.name };
    await this.sessions.confirm(session);
    return this.sessions.begin(session);
  }

  async addOpenId(caller: Caller, answer: OpenIdAnswer): Promise<void> {
    this.#limits.countAttemptFrom(caller.address);
    const person = await this.#own(caller);
    const session = this.sessions.of(person);
    const { identity } = await this.#openId.identify(answer, session);
    const removedIdentities = this.#identitiesAt(person, this.#openId.nameOf(identity));
    await this.#writer.commit({ ...caller, session }, person.id, { newIdentity: identity, removedIdentities });
  }

  /** Disconnects one provider, or all. The proof must be a way in that stays, so that nobody removes their last one. */
  async removeOpenId(
    caller: Caller,
    { provider = null, ...proof }: Proof & { readonly provider?: string | null },
  ): Promise<void> {
    const { identity, person } = await this.#proven(caller, proof);
    const removedIdentities = this.#identitiesAt(person, provider);
    if (provider !== null && removedIdentities.length === 0) this.#openId.provider(provider);
    const isAll = provider === null && identity === undefined;
    const change = { removedIdentities, ...(identity !== undefined && { keptIdentity: identity }) };
    await this.#writer.commit(caller, person.id, isAll ? { identity: null } : change);
  }

  async deleteAccount(caller: Caller, proof: Proof, along: readonly AssociationType[]): Promise<void> {
    const session = this.sessions.of((await this.#proven(caller, proof)).person);
    await this.#writer.deletePerson({ ...caller, session }, along);
  }

  /** One commit has the person, their account, and its confirmed email address or the code of its first link. */
  async #create(
    caller: Caller,
    { change, name, properties, stated }: NewAccount,
    create: CreatePerson,
  ): Promise<Created> {
    const { subject } = this.#options;
    const first = firstEmail(name, stated, subject);
    const link = first?.isVerified === false ? this.links.firstLink(caller, first.email, change.session) : null;
    const ofEmail = first?.isVerified ? { email: first.email } : link?.change;
    const account = changedAccount(null, { ...change, ...ofEmail }, Date.now());
    const withAccount = { ...properties, [subject.property]: name, [credentialsProperty]: account };
    const created = await create(withAccount, name).catch((error: unknown) => {
      if (error instanceof GraphError && error.code === 'OUTCOME_UNKNOWN')
        void link?.send(() => this.#people.named(name, { isAnyCase: true }));
      throw error;
    });
    await link?.send(() => this.#people.latest(created.person));
    return created;
  }

  /**
   * Throws CONFLICT if the provider's email address leads to an account. Anybody can state an unverified address, so that
   * counts only for an identity that the account once had.
   */
  async #refuseSecondAccount({ id }: Identity, { email, isVerified }: StatedEmail): Promise<void> {
    const [person = null] = await this.#people.meantBy(email);
    const { claimable, confirmed } = emailsOf(person, this.#options.subject);
    if (!isSameEmail(confirmed ?? claimable, email)) return;
    if (!isVerified && !accountOf(person)?.formerIdentities?.includes(id)) return;
    const advice = 'sign in to it or reset its password, and then connect this provider';
    throw new GraphError('CONFLICT', `${email} already has an account: ${advice}`, { field: 'email' });
  }

  /** The ids of the person's identities at one provider, or at all. */
  #identitiesAt(person: Entity, provider: string | null): readonly string[] {
    const all = identitiesOf(accountOf(person));
    return all.filter((each) => provider === null || this.#openId.nameOf(each) === provider).map(({ id }) => id);
  }

  /** The caller's person, if the proof would sign them in. `identity`: the id of the identity that it has used. */
  async #proven(
    caller: Caller,
    { answer, attempt, passkey, password }: Proof,
  ): Promise<{ readonly person: Entity; readonly identity?: string }> {
    if (typeof password === 'string') return { person: await this.#ownWith(caller, password) };
    const person = await this.#own(caller);
    if (passkey) {
      if ((await this.signInWithPasskey(caller, { answer: passkey })).person === person.id) return { person };
      throw new GraphError('FORBIDDEN', 'this passkey does not belong to your account');
    }
    if (!attempt && !answer && this.signInLinks.canProveByLink(person)) {
      this.signInLinks.checkRecentLink(caller, person);
      return { person };
    }
    if (!attempt || !answer)
      throw new GraphError('BAD_INPUT', 'give password, or another proof such as attempt and answer');
    this.#limits.countAttemptFrom(caller.address);
    const { id } = (await this.#openId.identify({ attempt, answer }, null)).identity;
    if (hasIdentity(accountOf(person), id)) return { person, identity: id };
    throw new GraphError('FORBIDDEN', 'this identity does not belong to your account');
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
    const change = { ...others, password: await hashPassword(caller, password), session: number };
    const { replayed } = await this.#writer.commit({ ...caller, session }, session.person, change);
    return replayed ? null : { ...session, number };
  }

  /** The session for the retry of a mutation that has set this password. The retry gets no more than `signIn` would give. */
  async #sessionOfRetry({ address }: Caller, person: Entity | null, password: string): Promise<Session> {
    const session = this.sessions.of(person);
    this.#limits.countAttempt({ address, name: session.name });
    if (await verifyPassword({ address }, password, accountOf(person)?.password ?? null)) return session;
    throw new GraphError(
      'IDEMPOTENCY_MISMATCH',
      'a password was set under this idempotency key, but it was another one, or has been changed since',
    );
  }

  #nameIn(properties: PropertyChanges): string {
    const given = properties[this.#options.subject.property];
    if (typeof given !== 'string') throw new GraphError('BAD_INPUT', 'the input lacks the name of the account');
    if (given.length > keyBytesMax) throw new GraphError('TOO_LARGE', 'the name of the account is too long');
    return this.#options.subject.isEmail ? checkedEmail(given, this.#options.subjectField) : storedKey(given);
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
    return this.#verify(caller, { name: this.sessions.of(person).name, password, find: async () => [person] });
  }

  /** The first of those whom `find` returns who has this password. A wrong name and a wrong password give the same error, and take equally long. */
  async #verify(
    { address }: Caller,
    attempt: {
      readonly name: string;
      readonly password: string;
      readonly find: () => Promise<readonly (Entity | null)[]>;
    },
  ): Promise<Entity> {
    this.#limits.countAttempt({ address, name: attempt.name });
    for (const person of await attempt.find())
      if ((await verifyPassword({ address }, attempt.password, accountOf(person)?.password ?? null)) && person !== null)
        return person;
    throw new GraphError('UNAUTHENTICATED', 'the name or the password is wrong', { reason: 'CREDENTIALS_WRONG' });
  }
}
