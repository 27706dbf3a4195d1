import type { JWTPayload } from 'jose';
import type { LinkDescription } from '#schema/account-links.ts';
import { foldedEmail, isSameEmail } from '#server/graph/email.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { nameOfPerson } from '#server/graph/person-names.ts';
import { accountOf, noPassword } from './account.ts';
import type { AccountTokens } from './account-tokens.ts';
import type { Caller } from './account-writer.ts';
import { checkedEmail, currentAccount, emailKey, emailsOf, invitedEmail } from './emails.ts';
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

/** The ticket of a person who exists, but has no account yet. */
interface Invitation extends Ticket {
  readonly person: EntityId;
}

/** For this long, a sign-in by a link stands in for the password of a person who has none. */
const proofMs = 5 * 60_000;

/** For this long, the retry of a sign-in gets the session whose answer was lost. */
const retryMs = 2 * 60_000;

/** Signs people in by a mailed link. An email address without a person gets a link to sign up. */
export class SignInLinks {
  readonly #options: SignInLinksOptions;

  constructor(options: SignInLinksOptions) {
    this.#options = options;
  }

  /** Every email address counts for the same limits, makes one commit and gets the same answer. */
  async request(caller: Caller, asked: LinkRequest): Promise<void> {
    const { limits, links, signInByLink, subject, tokens, writer } = this.#options;
    this.#refuseIfOff();
    const email = checkedEmail(asked.email);
    const returnTo = returnPage(caller.origin, asked.returnTo ?? null, this.#options);
    limits.countLink(caller.address);
    limits.countRecipient({ address: caller.address, email });
    const issuedAtMs = Date.now();
    const untilSeconds = Math.floor((issuedAtMs + codeMs) / 1_000);
    const person = await this.#holder(email);
    const invited = invitedEmail(person, subject);
    const claims = { issuedAtMs, returnTo, person: person?.id };
    // It is signed for every email address, so that the time does not tell which need it.
    const ticket = await tokens.sign(person ? 'invitation' : 'sign-up', { subject: email, untilSeconds, claims });
    const needsTicket = person === null ? signInByLink === 'all' : invited !== null;
    if (!needsTicket) return links.sendToOwner(caller, person, { purpose: 'sign-in', returnTo });
    await writer.commitNothing(caller);
    links.deliver(caller, person, { purpose: person ? 'sign-in' : 'sign-up', email: invited ?? email }, ticket);
  }

  /** Uses the code up, and returns the session of its person. Throws BAD_INPUT. */
  async use(caller: Caller, code: string): Promise<Session> {
    const { limits, people, sessions, subject, writer } = this.#options;
    this.#refuseIfOff();
    limits.countAttemptFrom(caller.address);
    const invitation = await this.#readInvitation(code);
    const id = invitation?.person ?? personOfCode(code);
    try {
      if (invitation !== null) return await this.#accept(caller, invitation);
      return await this.#commitUse(caller, await people.latest(id), code);
    } catch (error) {
      const usedUp = ['BAD_INPUT', 'IDEMPOTENCY_MISMATCH', 'NOT_FOUND', 'UNAUTHENTICATED'];
      if (!(error instanceof GraphError) || !usedUp.includes(error.code)) throw error;
      const person = await people.latest(id);
      const { confirmed } = emailsOf(person, subject);
      if (confirmed === null) throw wrongCode();
      const session = sessions.of(person);
      await writer.throwUnlessDone(withOutcome(caller, session.number, confirmed), wrongCode(), retryMs);
      return begunByLink(session, confirmed);
    }
  }

  /** Whether the person has no password, and can get a link in its place. */
  canProveByLink(person: Entity): boolean {
    const { signInByLink, subject } = this.#options;
    const hasEmail = emailsOf(person, subject).confirmed !== null;
    return signInByLink !== 'off' && hasEmail && accountOf(person)?.password === noPassword;
  }

  /** Throws BAD_INPUT unless a link to the person's present email address has just begun the caller's session. */
  checkRecentLink({ session }: Caller, person: Entity): void {
    const [link, { confirmed }] = [session?.link, emailsOf(person, this.#options.subject)];
    if (link && confirmed && link.emailKey === emailKey(confirmed) && Date.now() < link.usedAtMs + proofMs) return;
    const message = `sign in again by a mailed link, and then repeat this within ${proofMs / 60_000} minutes`;
    throw new GraphError('BAD_INPUT', message, { reason: 'LINK_NEEDED' });
  }

  /** Says what the code of any link is for, and changes nothing. Throws BAD_INPUT. */
  async describe(code: string): Promise<LinkDescription> {
    if (!code.includes('.')) return this.#options.links.describe(code);
    const invitation = await this.#readInvitation(code);
    if (invitation !== null) {
      const invited = await this.#invited(invitation);
      return { ...invited, purpose: 'sign-in', hasPassword: false, takesOver: false, returnTo: invitation.returnTo };
    }
    const { email, returnTo } = await this.readTicket(code);
    await this.refuseIfTaken(email);
    return { purpose: 'sign-up', email, name: null, hasPassword: false, takesOver: false, returnTo };
  }

  async readTicket(code: string): Promise<Ticket> {
    const { signInByLink, tokens } = this.#options;
    const claims = signInByLink === 'all' ? await tokens.read(code, 'sign-up') : null;
    if (claims === null) throw wrongCode();
    return ticketIn(claims);
  }

  /** The code of a sign-up counts as used once its email address has an account. */
  async refuseIfTaken(email: string): Promise<void> {
    if ((await this.#holder(email)) !== null) throw wrongCode();
  }

  async #readInvitation(code: string): Promise<Invitation | null> {
    const claims = await this.#options.tokens.read(code, 'invitation');
    // `request` has signed these claims.
    return claims && { ...ticketIn(claims), person: claims['person'] as EntityId };
  }

  /** Throws BAD_INPUT once the person has an account or another email address. */
  async #invited(invitation: Invitation): Promise<Readonly<Record<'email' | 'name', string>>> {
    const { people, subject } = this.#options;
    const person = await people.latest(invitation.person);
    const [email, name] = [invitedEmail(person, subject), nameOfPerson(person, subject)];
    if (email === null || name === null || !isSameEmail(email, invitation.email)) throw wrongCode();
    return { email, name };
  }

  async #accept(caller: Caller, invitation: Invitation): Promise<Session> {
    const [{ issuedAtMs: number, person }, { email, name }] = [invitation, await this.#invited(invitation)];
    const sender = { ...withOutcome(caller, number, email), session: null };
    await this.#options.writer.acceptInvitation(sender, person, { email, password: noPassword, session: number });
    return begunByLink({ person, number, name }, email);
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
    return begunByLink({ ...session, number }, email);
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

function ticketIn({ issuedAtMs, returnTo, sub = '' }: JWTPayload): Ticket {
  return { email: sub, issuedAtMs: Number(issuedAtMs), returnTo: typeof returnTo === 'string' ? returnTo : null };
}

function begunByLink(session: Session, email: string): Session {
  return { ...session, link: { usedAtMs: Date.now(), emailKey: emailKey(email) } };
}

/** Adds the session's number and the email address to the intent. So a retry is recognised only while the account has both. */
function withOutcome(caller: Caller, number: number, email: string): Caller {
  const { idempotency } = caller;
  const intent = `${idempotency?.intent} ${number} ${foldedEmail(email)}`;
  return { ...caller, idempotency: idempotency && { ...idempotency, intent } };
}
