import { setTimeout as pause } from 'node:timers/promises';
import type { LinkDescription } from '#schema/account-links.ts';
import type { Config } from '#server/config/config.ts';
import type { Commit } from '#server/cluster/node-service.ts';
import type { ModuleHost } from '#server/gateway/context/module-services.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { nameOfPerson } from '#server/graph/person-names.ts';
import { accountOf, noPassword, type AccountChange } from './account.ts';
import type { AccountLimits } from './account-limits.ts';
import type { AccountWriter, Caller } from './account-writer.ts';
import { changeOfEmail, checkedEmail, currentAccount, emailsOf, refuseLeavingUnconfirmed } from './emails.ts';
import { linkWithCode, returnPage, type LinkPages } from './link-pages.ts';
import { codeOf, findCode, hashOfCode, newSecret, personOfCode, type StoredCode } from './one-time-codes.ts';
import type { People, PeopleOptions } from './people.ts';
import type { Sessions } from './sessions.ts';

export interface LinkSettings extends Pick<ModuleHost, 'deliver'>, LinkPages, Required<Pick<Config, 'signInByLink'>> {}

export interface LinksOptions extends LinkSettings, PeopleOptions {
  readonly limits: AccountLimits;
  readonly people: People;
  readonly sessions: Sessions;
  readonly writer: AccountWriter;
}

type Link = Pick<StoredCode, 'claims' | 'email' | 'purpose' | 'returnTo'>;

/** The link of a sign-up. */
interface FirstLink {
  /** Puts its code into the new account. */
  readonly change: AccountChange;
  /** Mails it if the person has that code, which holds for one attempt of a sign-up at most. It never rejects. */
  send(find: () => Promise<Entity | null>): Promise<void>;
}

/** The pauses between the looks for a new account, while it is unknown whether its sign-up is committed. */
const lookPausesMs = [250, 1_000, 2_000, 5_000, 15_000, 60_000];

/** The other ways into an account may be those of somebody who has stolen it, or has taken its name first. */
export const withoutOtherWays = { removesPasskeys: true, identity: null } as const;

/** Sends the links with one-time codes that confirm an email address, reset a password or sign in. */
export class MailedLinks {
  readonly #options: LinksOptions;

  constructor(options: LinksOptions) {
    this.#options = options;
  }

  async requestConfirmation(caller: Caller, person: Entity, text: string): Promise<void> {
    const email = checkedEmail(text);
    refuseLeavingUnconfirmed(person, email, this.#options.subject);
    this.#options.limits.countLink(caller.address);
    this.#options.limits.countRecipient({ address: caller.address, email });
    await this.#send(caller, person, { purpose: 'confirm-email', email, returnTo: this.#askingPage(caller) });
  }

  /** It is sent also if the email address is taken, which only its reader learns. `session`: the number of the new account. */
  firstLink(caller: Caller, email: string, session: number): FirstLink {
    const link = { purpose: 'confirm-email', email, returnTo: this.#askingPage(caller) } as const;
    const secret = newSecret();
    const hash = hashOfCode(secret);
    const send: FirstLink['send'] = async (find) => {
      const isSettled = async (): Promise<boolean> => {
        const person = await find().catch(() => null);
        if (person !== null && hasCode(person, hash)) this.#welcome(caller, person, link, secret);
        return person !== null;
      };
      const keepLooking = async (): Promise<void> => {
        for (const ms of lookPausesMs) if (await pause(ms, null, { ref: false }).then(isSettled)) return;
      };
      // Only this attempt knows the code, so a retry cannot send it.
      if (!(await isSettled())) void keepLooking();
    };
    return { change: { newCode: { ...link, hash, session } }, send };
  }

  async confirm(caller: Caller, person: Entity, code: string): Promise<void> {
    const { subject, writer } = this.#options;
    const { email, hash } = findCode(accountOf(person), code, 'confirm-email');
    refuseLeavingUnconfirmed(person, email, subject);
    await writer.commit(caller, person.id, { usedCode: hash, ...changeOfEmail(person, email, subject) });
  }

  /** `text`: a name or an email address. */
  async requestReset(caller: Caller, text: string): Promise<void> {
    const { limits, people } = this.#options;
    limits.countLink(caller.address);
    const [person = null] = await people.meantBy(text);
    await this.sendToOwner(caller, person, { purpose: 'reset-password', returnTo: this.#askingPage(caller) });
  }

  /** Mails a link that opens the account. It makes one commit and gives the same answer, whether or not a link is sent. */
  async sendToOwner(caller: Caller, person: Entity | null, asked: Pick<Link, 'purpose' | 'returnTo'>): Promise<void> {
    const { subject, writer } = this.#options;
    const { claimable, confirmed } = emailsOf(person, subject);
    const email = confirmed ?? claimable;
    if (person === null || email === null) return writer.commitNothing(caller);
    const link = { ...asked, email, ...(confirmed === null && { claims: true }) };
    await this.#send(caller, person, link).catch((error: unknown) => {
      if (!(error instanceof GraphError) || !['LIMIT_EXCEEDED', 'NOT_FOUND'].includes(error.code)) throw error;
    });
  }

  /** What the code of a reset changes beside the password. Throws BAD_INPUT. */
  changeOfReset(person: Entity | null, code: string): AccountChange {
    const account = currentAccount(person, this.#options.subject);
    const { claims = false, email, hash } = findCode(account, code, 'reset-password');
    return { usedCode: hash, ...withoutOtherWays, ...(claims && { email }) };
  }

  /** Throws BAD_INPUT unless the code is valid. */
  async describe(code: string): Promise<LinkDescription> {
    const { people, subject } = this.#options;
    const person = await people.latest(personOfCode(code));
    const account = currentAccount(person, subject);
    const { claims: takesOver = false, email, purpose, returnTo = null } = findCode(account, code, null);
    const hasPassword = account?.password !== noPassword;
    return { purpose, email, name: nameOfPerson(person, subject), hasPassword, takesOver, returnTo };
  }

  #askingPage({ origin }: Caller): string | null {
    return returnPage(origin, null, this.#options);
  }

  #welcome(caller: Caller, person: Entity, link: Link, secret: string): void {
    // Signing up goes on without the link, or strangers could prevent it by asking for links to this email address.
    if (this.#options.limits.takeRecipient({ address: caller.address, email: link.email }))
      this.deliver(caller, person, link, codeOf(person.id, secret));
  }

  async #send(caller: Caller, person: Entity, link: Link): Promise<void> {
    const code = codeOf(person.id, newSecret());
    const { index } = await this.#store(caller, person, link, code).catch((error: unknown) => {
      // The code may be stored. A retry then sends nothing, since only this attempt knows it.
      if (error instanceof GraphError && error.code === 'OUTCOME_UNKNOWN') this.deliver(caller, person, link, code);
      throw error;
    });
    if (hasCode(await this.#options.people.here(person.id, index), hashOfCode(code)))
      this.deliver(caller, person, link, code);
  }

  async #store(caller: Caller, person: Entity, link: Link, code: string): Promise<Commit> {
    const { sessions, writer } = this.#options;
    const newCode = { ...link, hash: hashOfCode(code), session: sessions.of(person).number };
    // `mutationStatus` would show a refusal, and so that the account has an email address.
    return writer.commit(caller, person.id, { newCode, ifRoom: link.purpose !== 'confirm-email' });
  }

  deliver(
    { address }: Caller,
    person: Entity | null,
    { email, purpose }: Pick<LinkDescription, 'email' | 'purpose'>,
    code: string,
  ): void {
    const { deliver, subject } = this.#options;
    const name = nameOfPerson(person, subject) ?? email;
    const link = linkWithCode(purpose, code, this.#options);
    const [input, line] = [{ purpose, email, name, link, code }, `Link for ${name} <${email}>: ${link}`];
    deliver({ function: 'sendAccountLink', client: address, input, secret: code, line });
  }
}

function hasCode(person: Entity | null, hash: string): boolean {
  return accountOf(person)?.codes?.some((code) => code.hash === hash) === true;
}
