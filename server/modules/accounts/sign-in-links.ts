import type { LinkDescription } from '#schema/account-links.ts';
import { foldedEmail, isSameEmail } from '#server/graph/email.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import { noPassword } from './account.ts';
import type { AccountTokens } from './account-tokens.ts';
import type { Caller } from './account-writer.ts';
import { checkedEmail, currentAccount, emailsOf } from './emails.ts';
import { returnPage } from './link-pages.ts';
import { withoutOtherWays, type LinksOptions, type MailedLinks } from './mailed-links.ts';
import { codeMs, findCode, personOfCode, wrongCode } from './one-time-codes.ts';

interface SignInLinksOptions extends LinksOptions {
  readonly links: MailedLinks;
  readonly tokens: AccountTokens;
}

export interface LinkRequest {
  readonly email: string;
  readonly returnTo?: string | null;
}

/** What the code of a sign-up holds. It is signed like the ticket of a provider, since there is no account to store it in. */
interface Ticket extends Pick<LinkDescription, 'email' | 'returnTo'> {
  readonly issuedAtMs: number;
}

/** For this long, the retry of a sign-in gets the session whose answer was lost. */
const retryMs = 2 * 60_000;

/** Signs people in by a mailed link. An email address without an account gets a link to sign up. */
export class SignInLinks {
  readonly #options: SignInLinksOptions;

  constructor(options: SignInLinksOptions) {
    this.#options = options;
  }

  /** Every email address counts for the same limits, makes one commit and gets the same answer. */
  async request(caller: Caller, asked: LinkRequest): Promise<void> {
    const { limits, links, signInByLink, tokens, writer } = this.#options;
    this.#refuseIfOff();
    const email = checkedEmail(asked.email);
    const returnTo = returnPage(caller.origin, asked.returnTo ?? null, this.#options);
    limits.countLink(caller.address);
    limits.countRecipient({ address: caller.address, email });
    const issuedAtMs = Date.now();
    const untilSeconds = Math.floor((issuedAtMs + codeMs) / 1_000);
    // It is signed for every email address, so that the time does not tell which need it.
    const ticket = await tokens.sign('sign-up', { subject: email, untilSeconds, claims: { issuedAtMs, returnTo } });
    const person = await this.#holder(email);
    if (person !== null || signInByLink !== 'all')
      return links.sendToOwner(caller, person, { purpose: 'sign-in', returnTo });
    await writer.commitNothing(caller);
    links.deliver(caller, null, { purpose: 'sign-up', email }, ticket);
  }

  /** Uses the code up, and returns the session of its person. Throws BAD_INPUT. */
  async use(caller: Caller, code: string): Promise<Session> {
    const { limits, people, sessions, subject, writer } = this.#options;
    this.#refuseIfOff();
    limits.countAttemptFrom(caller.address);
    const id = personOfCode(code);
    try {
      return await this.#commitUse(caller, await people.latest(id), code);
    } catch (error) {
      const usedUp = ['BAD_INPUT', 'IDEMPOTENCY_MISMATCH', 'NOT_FOUND', 'UNAUTHENTICATED'];
      if (!(error instanceof GraphError) || !usedUp.includes(error.code)) throw error;
      const person = await people.latest(id);
      const { confirmed } = emailsOf(person, subject);
      if (confirmed === null) throw wrongCode();
      const session = sessions.of(person);
      await writer.throwUnlessDone(withOutcome(caller, session.number, confirmed), wrongCode(), retryMs);
      return session;
    }
  }

  /** Says what the code of any link is for, and changes nothing. Throws BAD_INPUT. */
  async describe(code: string): Promise<LinkDescription> {
    if (!code.includes('.')) return this.#options.links.describe(code);
    const { email, returnTo } = await this.readTicket(code);
    await this.refuseIfTaken(email);
    return { purpose: 'sign-up', email, name: null, hasPassword: false, takesOver: false, returnTo };
  }

  async readTicket(code: string): Promise<Ticket> {
    const { signInByLink, tokens } = this.#options;
    const claims = signInByLink === 'all' ? await tokens.read(code, 'sign-up') : null;
    if (claims === null) throw wrongCode();
    const { issuedAtMs, returnTo, sub = '' } = claims;
    return { email: sub, issuedAtMs: Number(issuedAtMs), returnTo: typeof returnTo === 'string' ? returnTo : null };
  }

  /** The code of a sign-up counts as used once its email address has an account. */
  async refuseIfTaken(email: string): Promise<void> {
    if ((await this.#holder(email)) !== null) throw wrongCode();
  }

  async #commitUse(caller: Caller, person: Entity | null, code: string): Promise<Session> {
    const { sessions, subject, writer } = this.#options;
    const { claims = false, email, hash } = findCode(currentAccount(person, subject), code, 'sign-in');
    const session = sessions.of(person);
    // The leader takes the change only while the session goes on, so this is the number that the account then has.
    const number = claims ? Math.max(session.number + 1, Date.now()) : session.number;
    const takeover = claims && { ...withoutOtherWays, email, password: noPassword, session: number };
    const sender = { ...withOutcome(caller, number, email), session };
    await writer.commit(sender, session.person, { usedCode: hash, ...takeover });
    return { ...session, number };
  }

  /** The person whose email address this is. A handle that only looks like it does not count. */
  async #holder(email: string): Promise<Entity | null> {
    const { people, subject } = this.#options;
    const [person = null] = await people.meantBy(email);
    return subject.isEmail || isSameEmail(emailsOf(person, subject).confirmed, email) ? person : null;
  }

  #refuseIfOff(): void {
    if (this.#options.signInByLink !== 'off') return;
    const message = 'signing in by a link is off: turn it on with --sign-in-by-link all (INSTAFACE_SIGN_IN_BY_LINK)';
    throw new GraphError('FORBIDDEN', message);
  }
}

/** Adds the session's number and the email address to the intent. So a retry is recognised only while the account has both. */
function withOutcome(caller: Caller, number: number, email: string): Caller {
  const { idempotency } = caller;
  const intent = `${idempotency?.intent} ${number} ${foldedEmail(email)}`;
  return { ...caller, idempotency: idempotency && { ...idempotency, intent } };
}
