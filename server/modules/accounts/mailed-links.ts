import type { ModuleHost } from '#server/gateway/context/module-services.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { isEmail, isSameEmail } from '#server/graph/email.ts';
import { accountOf, nameOfPerson, type AccountChange } from './account.ts';
import type { AccountLimits } from './account-limits.ts';
import type { AccountWriter, Caller } from './account-writer.ts';
import { checkedEmail } from './emails.ts';
import { findCode, hashOfCode, newCode, validCodes, wrongCode, type StoredCode } from './one-time-codes.ts';
import type { People, PeopleOptions } from './people.ts';
import type { Sessions } from './sessions.ts';

export interface LinkSettings extends Pick<ModuleHost, 'deliver'> {
  /** Links begin with it. No part of a request may decide where a link leads, or its sender could get the code. */
  readonly siteUrl: string;
  /** The names of accounts are their addresses. */
  readonly isNamedByEmail: boolean;
}

interface LinksOptions extends LinkSettings, Pick<PeopleOptions, 'subject'> {
  readonly limits: AccountLimits;
  readonly people: People;
  readonly sessions: Sessions;
  readonly writer: AccountWriter;
}

/** Sends the links with one-time codes that confirm an address or reset a password. */
export class MailedLinks {
  readonly #options: LinksOptions;

  constructor(options: LinksOptions) {
    this.#options = options;
  }

  async requestConfirmation(caller: Caller, person: Entity, text: string): Promise<void> {
    const email = checkedEmail(text);
    this.#options.limits.countLink(caller.address);
    this.#options.limits.countRecipient(email);
    await this.#send(caller, person, { purpose: 'confirm-email', email });
  }

  /** The address that a new account is asked to confirm. Throws BAD_INPUT, so call it before the account is created. */
  emailOfNew(name: string, given: string | null): string | null {
    const { isNamedByEmail } = this.#options;
    if (isNamedByEmail && given !== null && !isSameEmail(name, given))
      throw new GraphError('BAD_INPUT', 'the input has the address of the account: leave email out', {
        field: 'email',
      });
    const text = isNamedByEmail && isEmail(name) ? name : given;
    return text === null ? null : checkedEmail(text);
  }

  /** Sends the first link of a new account, unless an earlier attempt has. It does so also if the address is taken, which only its reader learns. */
  async welcome(caller: Caller, person: Entity, email: string): Promise<void> {
    const account = accountOf(person);
    if (account === null || typeof account.email === 'string' || validCodes(account, Date.now()).length > 0) return;
    // Signing up goes on without the link, or strangers could prevent it by asking for links to this address.
    if (!this.#options.limits.takeRecipient(email)) return;
    const session = this.#options.sessions.of(person);
    await this.#send({ ...caller, session, idempotency: undefined }, person, {
      purpose: 'confirm-email',
      email,
      ifFirst: true,
    });
  }

  async confirm(caller: Caller, person: Entity, code: string): Promise<void> {
    const { email, hash } = findCode(accountOf(person), code, 'confirm-email');
    await this.#options.writer.commit(caller, person.id, { usedCode: hash, ...this.changeOfEmail(person, email) });
  }

  /** The change that makes this the confirmed address of the person. */
  changeOfEmail(person: Entity, email: string): AccountChange {
    const renames = this.#options.isNamedByEmail && !isSameEmail(this.#nameOf(person), email);
    return { email, ...(renames && { renames }) };
  }

  /** It makes one commit and gives the same answer, whether or not a link is sent. `text`: a name or an address. */
  async requestReset(caller: Caller, text: string): Promise<void> {
    const { limits, people, writer } = this.#options;
    limits.countLink(caller.address);
    const [person = null] = await people.meantBy(text);
    const confirmed = accountOf(person)?.email ?? null;
    const claimed = person === null || isSameEmail(confirmed, text) ? null : this.#claimable(person, text);
    const email = claimed ?? confirmed;
    if (person === null || email === null) return writer.commitNothing(caller);
    const link = { purpose: 'reset-password', email, ...(claimed !== null && { claims: true }) } as const;
    await this.#send(caller, person, link).catch((error: unknown) => {
      if (!(error instanceof GraphError) || !['LIMIT_EXCEEDED', 'NOT_FOUND'].includes(error.code)) throw error;
    });
  }

  /** What the code of a reset changes beside the password. Throws BAD_INPUT. */
  changeOfReset(person: Entity | null, code: string): AccountChange {
    const { claims = false, email, hash } = findCode(accountOf(person), code, 'reset-password');
    if (claims && (person === null || this.#claimable(person, email) === null)) throw wrongCode();
    // The other ways into the account may be those of somebody who has stolen it, or has taken its name first.
    return { usedCode: hash, removesPasskeys: true, identity: null, ...(claims && { email }) };
  }

  /** The name of the account, if it is this address and whoever reads its mail may take the account over. Nobody becomes an operator that way. */
  #claimable(person: Entity, email: string): string | null {
    const name = this.#nameOf(person);
    if (!this.#options.isNamedByEmail || accountOf(person)?.operates !== false || name === null) return null;
    return isEmail(name) && isSameEmail(name, email) ? name : null;
  }

  #nameOf(person: Entity): string | null {
    return nameOfPerson(person, this.#options.subject);
  }

  async #send(
    caller: Caller,
    person: Entity,
    { ifFirst = false, ...about }: Pick<StoredCode, 'claims' | 'email' | 'purpose'> & Pick<AccountChange, 'ifFirst'>,
  ): Promise<void> {
    const { email, purpose } = about;
    const { deliver, people, siteUrl, sessions, writer } = this.#options;
    const { name, number } = sessions.of(person);
    const code = newCode(person.id);
    // Browsers send a fragment to no server, so the code is in no log of a proxy.
    const link = `${siteUrl}/#${purpose}=${code}`;
    const input = { purpose, email, name, link, code };
    const delivery = { function: 'sendAccountLink', input, secret: code, line: `Link for ${name} <${email}>: ${link}` };
    const stored = { ...about, hash: hashOfCode(code), session: number };
    // `mutationStatus` would show a refusal, and so that the account has an address.
    const change = { newCode: stored, ifFirst, ifRoom: purpose === 'reset-password' };
    const { index } = await writer.commit(caller, person.id, change).catch((error: unknown) => {
      // The code may be stored. A retry then sends nothing, since only this attempt knows it.
      if (error instanceof GraphError && error.code === 'OUTCOME_UNKNOWN') deliver(delivery);
      throw error;
    });
    const { codes = [] } = accountOf(await people.here(person.id, index)) ?? {};
    if (codes.some(({ hash }) => hash === stored.hash)) deliver(delivery);
  }
}
