/** Codes that prove that somebody reads the mail of an email address. An account stores only their hashes. */
import { hash, randomBytes } from 'node:crypto';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';

export type Purpose = 'reset-password' | 'confirm-email' | 'sign-in';

export type StoredCode = {
  readonly hash: string;
  readonly purpose: Purpose;
  /** Where it was sent. */
  readonly email: string;
  /** The page of the app that has asked for it. */
  readonly returnTo?: string | null;
  readonly untilMs: number;
  /** It ends with the sessions of this number. */
  readonly session: number;
  /**
   * A reset or sign-in that was sent to the name of the account, an email address that is not confirmed. It outlasts the sessions: otherwise somebody who has
   * taken that name could end every code of its owner by signing out.
   */
  readonly claims?: boolean;
};

export type CodeChange = {
  readonly newCode?: Omit<StoredCode, 'untilMs'>;
  /** Beyond the limit, the new code is left out instead of refused. */
  readonly ifRoom?: boolean;
  /** The hash of a code that must still be valid. The other codes end, but a sign-in leaves those of other purposes. */
  readonly usedCode?: string;
};

/** The part of an account that decides on its codes. */
interface Holder {
  readonly session: number;
  readonly email?: string | null;
  readonly codes?: readonly StoredCode[];
}

export const codeMs = 30 * 60_000;
/** For each purpose. A further one is refused: if it replaced the oldest, anybody could end the code that a person is about to use. */
const codesMax = 3;

/** The random part of a code. */
export function newSecret(): string {
  return randomBytes(32).toString('hex');
}

/** A code names its person, so no index is needed to find them. */
export function codeOf(person: EntityId, secret: string): string {
  return `${person}-${secret}`;
}

/** A code has 256 random bits, so a fast hash is enough. */
export function hashOfCode(code: string): string {
  return hash('sha256', code, 'base64url');
}

export function personOfCode(code: string): EntityId {
  const id = Number(/^([1-9]\d{0,15})-[\da-f]{64}$/.exec(code)?.[1]);
  if (!Number.isSafeInteger(id)) throw wrongCode();
  return id as EntityId;
}

/** Throws BAD_INPUT unless the account has this code, and it is valid. `purpose` null: any. */
export function findCode(holder: Holder | null, code: string, purpose: Purpose | null): StoredCode {
  // The code of a sign-up is stored before its person has an id, so its hash is that of the secret alone.
  const wanted = new Set([code, code.replace(/^\d+-/, '')].map(hashOfCode));
  const found = holder && validCodes(holder, Date.now()).find((each) => wanted.has(each.hash));
  if (!found || (purpose !== null && found.purpose !== purpose)) throw wrongCode();
  return found;
}

/** The leader calls it on the latest state, so a code is used once in the whole cluster. Throws GraphError. */
export function changedCodes(
  holder: Holder,
  { ifRoom = false, newCode: added, usedCode }: CodeChange,
  nowMs: number,
): readonly StoredCode[] {
  const valid = validCodes(holder, nowMs);
  if (usedCode !== undefined) {
    const used = valid.find((each) => each.hash === usedCode);
    if (used === undefined) throw wrongCode();
    if (used.purpose === 'sign-in' && !used.claims) return valid.filter(({ purpose }) => purpose !== 'sign-in');
    // A reset through another email address leaves the name unconfirmed, so its owner's codes stay.
    return used.purpose === 'reset-password' && !used.claims ? valid.filter(({ claims }) => claims) : [];
  }
  if (added === undefined) return valid;
  const isFull = valid.filter(({ purpose }) => purpose === added.purpose).length >= codesMax;
  if (isFull && ifRoom) return valid;
  if (isFull)
    throw new GraphError(
      'LIMIT_EXCEEDED',
      `${codesMax} links were sent already: use one, or try again in ${codeMs / 60_000} minutes`,
    );
  return [...valid, { ...added, untilMs: nowMs + codeMs }];
}

export function wrongCode(): GraphError {
  return new GraphError('BAD_INPUT', 'the code is wrong, used or expired: ask for a new one', { field: 'code' });
}

export function validCodes({ codes = [], email, session }: Holder, nowMs: number): readonly StoredCode[] {
  const isCurrent = (code: StoredCode): boolean =>
    code.session === session && (code.purpose === 'confirm-email' || code.email === email);
  return codes.filter((code) => code.untilMs > nowMs && (code.claims === true || isCurrent(code)));
}
