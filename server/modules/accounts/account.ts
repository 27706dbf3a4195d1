/**
 * The account of a person. It is a hidden property of their entity, so it is created, backed up and deleted with them, and versions that do not know
 * a part of it keep that part. It shares neither the limits nor the version of the other properties. No query, search or function sees it.
 * Rules can only ask whether it has an `email`.
 */
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { credentialsProperty, type Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import type { TimeMs } from '#server/graph/identifiers.ts';
import { changedIdentities, type IdentityChange, type StoredIdentities } from './identities.ts';
import { changedCodes, type CodeChange, type StoredCode } from './one-time-codes.ts';

export type Account = StoredIdentities & {
  /** The hash in the PHC format, or `noPassword`. */
  readonly password: string;
  /**
   * The number that the valid tokens carry. It grows when all sessions end. It is taken from the clock, because a restored cluster gives the ids of
   * lost entities out again. Accounts of 0.2.1 began with 1.
   */
  readonly session: number;
  /** Whether the person is an operator. */
  readonly operates: boolean;
  readonly passkeys?: readonly Passkey[];
  /** The challenges of passkeys that were answered and end last, in the order of their ends. */
  readonly challenges?: readonly Challenge[];
  /** The email address that was confirmed last; `emailsOf` tells if it still counts. For stored data of 0.5.0: several accounts may have the same one. */
  readonly email?: string | null;
  /** The email address to which the last link for a confirmation was sent. It outlasts the code. */
  readonly pendingEmail?: string | null;
  /** A name that an operator has removed as the email address. It gets no reset until it is confirmed again. */
  readonly removedEmail?: string | null;
  /** The name under which an operator has set the password, and so has vouched for whoever knows it. */
  readonly vouchedName?: string;
  readonly codes?: readonly StoredCode[];
  /** The devices that have signed out, while their tokens may still be valid. */
  readonly signOuts?: readonly SignOut[];
  /** All devices up to this one count as signed out, since `signOuts` had no room for it. */
  readonly signedOutUpTo?: number;
  /**
   * The idempotency keys of the person belong to their id. For stored data of 0.2.1: with such an account they belong to its name, until that changes. So
   * a retry across the upgrade is recognised.
   */
  readonly ownsKeysById?: true;
};

/** A key with which a device signs a person in. */
export type Passkey = {
  readonly id: string;
  /** In base64url. */
  readonly publicKey: string;
  /** The host name of the pages that can use it. */
  readonly site: string;
};

export type Challenge = { readonly id: string; readonly untilMs: TimeMs };

type SignOut = { readonly device: number; readonly untilMs: number };

/** What is left out stays as it is. */
export type AccountChange = CodeChange &
  IdentityChange & {
    readonly email?: string | null;
    readonly removedEmail?: string | null;
    readonly vouchedName?: string;
    /** The sessions of this device end. */
    readonly signedOutDevice?: number;
    /** The new email address also becomes the name of the account. */
    readonly renames?: boolean;
    readonly password?: string;
    readonly operates?: boolean;
    /** All sessions end. The next one has at least this number. */
    readonly session?: number;
    readonly removesPasskeys?: true;
    readonly newPasskey?: Passkey;
    /** The id of a passkey that the account must still have. */
    readonly usedPasskey?: string;
    /** A challenge that must not have been answered before. */
    readonly challenge?: Challenge;
  };

/** Stands for the hash in an account without a password. No password matches it, in any release. */
export const noPassword = '!';

export const passkeysMax = 10;
const challengesMax = 8;
const signOutsMax = 100;
/** How long a person stays signed in without opening the page. */
export const renewalSeconds = 30 * 24 * 3_600;

/** The account of a person. Null if there is no such person, they are being deleted, or they have no account. */
export function accountOf(person: Entity | null): Account | null {
  // Only this file makes its value.
  return person?.deletingKey === null
    ? ((person.properties[credentialsProperty] as Account | undefined) ?? null)
    : null;
}

export function isCurrentSession(
  { device, number }: Session,
  person: Entity | null,
  subject: SubjectProperty,
): boolean {
  const account = person?.type === subject.type ? accountOf(person) : null;
  if (account?.session !== number) return false;
  const { signedOutUpTo = -1, signOuts } = account;
  return device === undefined || (device > signedOutUpTo && !signOuts?.some((each) => each.device === device));
}

export function sessionEnded(): GraphError {
  return new GraphError('UNAUTHENTICATED', 'you are no longer signed in');
}

/** `present` null: the change creates the account. Throws GraphError. */
export function changedAccount(present: Account | null, change: AccountChange, nowMs: number): Account {
  const { challenge, operates = present?.operates ?? false, password = present?.password } = change;
  if (password === undefined) throw new GraphError('BAD_INPUT', 'the person has no account yet: give it a password');
  const { challenges = [], passkeys = [], session = 0 } = present ?? {};
  return {
    ...(present ?? { ownsKeysById: true }),
    password,
    operates,
    session: change.session === undefined ? session : Math.max(session + 1, change.session),
    passkeys: changedPasskeys(passkeys, change),
    ...(challenge && { challenges: withChallenge(challenges, challenge) }),
    ...(change.vouchedName !== undefined && { vouchedName: change.vouchedName }),
    ...(change.signedOutDevice !== undefined && withSignOut(present, change.signedOutDevice, nowMs)),
    ...changedIdentities(present, change),
    ...changedEmails(present, change),
    ...((present?.codes ?? change.newCode ?? change.usedCode) !== undefined && {
      codes: changedCodes(present ?? { session }, change, nowMs),
    }),
  };
}

/** Beyond the limit, the device that has signed in first drops out of the list. All that have signed in before it are signed out then. */
function withSignOut(present: Account | null, device: number, nowMs: number): Partial<Account> {
  const { signedOutUpTo = -1, signOuts = [] } = present ?? {};
  const all = [
    ...signOuts.filter(({ untilMs }) => untilMs > nowMs),
    { device, untilMs: nowMs + renewalSeconds * 1_000 },
  ];
  const dropped = all.sort((one, other) => one.device - other.device).at(-signOutsMax - 1)?.device ?? -1;
  return { signOuts: all.slice(-signOutsMax), signedOutUpTo: Math.max(signedOutUpTo, dropped) };
}

function changedEmails(present: Account | null, { email, newCode, removedEmail }: AccountChange): Partial<Account> {
  return {
    ...(email !== undefined && { email, pendingEmail: null }),
    ...(newCode?.purpose === 'confirm-email' && { pendingEmail: newCode.email }),
    ...(email && present?.removedEmail && { removedEmail: null }),
    ...(removedEmail && { removedEmail }),
  };
}

function changedPasskeys(present: readonly Passkey[], change: AccountChange): readonly Passkey[] {
  const { newPasskey, removesPasskeys = false, usedPasskey } = change;
  if (usedPasskey !== undefined && !present.some(({ id }) => id === usedPasskey))
    throw new GraphError('UNAUTHENTICATED', 'the passkey was not accepted');
  const kept = removesPasskeys ? [] : present.filter(({ id }) => id !== newPasskey?.id);
  if (newPasskey === undefined) return kept;
  if (kept.length >= passkeysMax) throw new GraphError('BAD_INPUT', `an account has at most ${passkeysMax} passkeys`);
  return [...kept, newPasskey];
}

/** A challenge that ends no later than all of a full list may have dropped out of it, so it counts as answered. */
function withChallenge(answered: readonly Challenge[], challenge: Challenge): readonly Challenge[] {
  const mayBeDropped =
    answered.length >= challengesMax && answered.every(({ untilMs }) => untilMs >= challenge.untilMs);
  if (mayBeDropped || answered.some(({ id }) => id === challenge.id))
    throw new GraphError('UNAUTHENTICATED', 'the passkey was not accepted: its challenge was answered before');
  return [...answered, challenge].toSorted((one, other) => one.untilMs - other.untilMs).slice(-challengesMax);
}
