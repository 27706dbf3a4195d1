/**
 * The email address of an account. It is pending from when somebody states it, and confirmed once a mailed code, a
 * provider or an operator has vouched for it. Read it with `emailsOf`, never from the stored account.
 */
import { hash } from 'node:crypto';
import { confirmedEmail, emailSpellings, inSmallLetters, isSameEmail, normalizedEmail } from '#server/graph/email.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { nameOfPerson } from '#server/graph/person-names.ts';
import { accountOf, type Account, type AccountChange } from './account.ts';

interface Emails {
  /** It signs in, and gets the links of resets. */
  readonly confirmed: string | null;
  /** The latest one that waits for its confirmation. */
  readonly pending: string | null;
  /** A name that is an unconfirmed email address. Whoever reads its mail may take the account over, unless it is an operator's. */
  readonly claimable: string | null;
}

export function emailsOf(person: Entity | null, subject: SubjectProperty): Emails {
  const account = accountOf(person);
  if (account === null) return { confirmed: null, pending: null, claimable: null };
  const confirmed = confirmedEmail(person, subject);
  const name = subject.isEmail && confirmed === null ? normalizedEmail(nameOfPerson(person, subject) ?? '') : null;
  const pendingName = name !== null && isSameEmail(account.removedEmail, name) ? null : name;
  // For stored data of 0.6.0: only the code of the link has the pending email address.
  const { pendingEmail = account.codes?.findLast(({ purpose }) => purpose === 'confirm-email')?.email } = account;
  const requested = pendingEmail && !isSameEmail(account.email, pendingEmail) ? pendingEmail : null;
  return { confirmed, pending: requested ?? pendingName, claimable: account.operates ? null : pendingName };
}

/**
 * Whether the name of the account is an email address for which nobody has vouched. Anybody may have typed it, while the app
 * takes the person for the owner of that mailbox. So the sessions of the account act as nobody.
 */
export function mustConfirm(person: Entity | null, subject: SubjectProperty): boolean {
  if (!subject.isEmail || confirmedEmail(person, subject) !== null) return false;
  const { claimable } = emailsOf(person, subject);
  return claimable !== null && !isSameEmail(accountOf(person)?.vouchedName, claimable);
}

export function unconfirmedEmail(): GraphError {
  const message = 'confirm your email address first: open the link that was mailed to it';
  return new GraphError('FORBIDDEN', message, { reason: 'EMAIL_UNCONFIRMED' });
}

/** Throws FORBIDDEN if an unconfirmed account would get another name. Its holder would take along what was meant for the present one. */
export function refuseLeavingUnconfirmed(person: Entity, email: string, subject: SubjectProperty): void {
  if (mustConfirm(person, subject) && !isSameEmail(nameOfPerson(person, subject), email)) throw unconfirmedEmail();
}

/** Where names are email addresses, that of a person who has no account yet. Whoever reads its mail may begin one. */
export function invitedEmail(person: Entity | null, subject: SubjectProperty): string | null {
  if (!subject.isEmail || person?.deletingKey !== null || accountOf(person) !== null) return null;
  return normalizedEmail(nameOfPerson(person, subject) ?? '');
}

/** The account without a former email address, and without the codes of resets and sign-ins that were sent to one. */
export function currentAccount(person: Entity | null, subject: SubjectProperty): Account | null {
  const account = accountOf(person);
  if (account === null) return null;
  const { claimable, confirmed } = emailsOf(person, subject);
  const { codes = [], email = null } = account;
  const kept = codes.filter(
    (code) => code.purpose === 'confirm-email' || isSameEmail(code.claims ? claimable : confirmed, code.email),
  );
  return email === confirmed && kept.length === codes.length ? account : { ...account, email: confirmed, codes: kept };
}

/** An email address that comes with a sign-up. Only a provider gives a verified one. */
export interface StatedEmail {
  readonly email: string;
  readonly isVerified: boolean;
}

/** The email address with which an account begins. Where names are addresses it is the name, whatever else is stated. */
export function firstEmail(name: string, stated: StatedEmail | null, subject: SubjectProperty): StatedEmail | null {
  if (!subject.isEmail) return stated;
  return { email: name, isVerified: stated?.isVerified === true && isSameEmail(stated.email, name) };
}

/** The change that makes this the confirmed email address of the person. Null removes their address. */
export function changeOfEmail(person: Entity, email: string | null, subject: SubjectProperty): AccountChange {
  const name = nameOfPerson(person, subject);
  if (!subject.isEmail) return { email };
  if (email === null) return { email, removedEmail: name };
  return { email, ...(!isSameEmail(name, email) && { renames: true }) };
}

/** The email address as it is stored and mailed to. Throws BAD_INPUT. */
export function checkedEmail(text: string, field = 'email'): string {
  const email = normalizedEmail(text);
  if (email !== null) return email;
  throw new GraphError('BAD_INPUT', `${field} must be one address, such as ada@example.org`, { field });
}

/** The keys that find a person by their confirmed email address. A key may outlive it, so whoever finds a person asks `hasConfirmed`. */
export const emails = '__Email';

/** The key of an email address as it is stored. */
export function emailKey(email: string): string {
  return hash('sha256', inSmallLetters(email), 'base64url');
}

/** The keys of all spellings of an email address, that of the given one first. */
export function emailKeys(email: string): readonly string[] {
  return emailSpellings(email).map(emailKey);
}

export function hasConfirmed(person: Entity | null, email: string, subject: SubjectProperty): boolean {
  return isSameEmail(emailsOf(person, subject).confirmed, email);
}
