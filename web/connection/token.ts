import { Observable, useObservable } from '../parts/observable.ts';
import { reloadPage, tabStorage } from '../parts/stored.ts';

const STORAGE_KEY = 'instaface.token';

/** The access token of this tab, for clusters that require one. It is sent in headers and at the start of the socket, never in a URL. */
const token = new Observable<string | null>(tabStorage.getItem(STORAGE_KEY));

export function currentToken(): string | null {
  return token.get();
}

/**
 * Whether the reader has to enter a token because a node refused a request. `dismissed`: the reader closed the dialog, and further refusals
 * do not open it again.
 */
export const tokenNeed = new Observable<'none' | 'asked' | 'dismissed'>('none');

/**
 * The roles that a token can have. Each role includes those before it. The node reports the role of the token when it accepts a connection.
 * Clusters without tokens allow everything.
 */
const ROLES = ['read', 'write', 'operate'] as const;
export type Role = (typeof ROLES)[number];

/** Null until a node has accepted a connection of this page. */
export const ownRole = new Observable<Role | null>(null);

/** Lets the refused requests go on; null while none waits. */
let goOn: ((need: 'none' | 'dismissed') => void) | null = null;

export function isTokenRefused(): boolean {
  return goOn !== null;
}

/** A node has refused the token. Asks the reader for another one, and resolves to it, so that what was refused is sent again. */
export async function waitForToken(): Promise<string | null> {
  if (tokenNeed.get() !== 'dismissed') {
    const need = await new Promise<'none' | 'dismissed'>((resolve) => {
      goOn = resolve;
      tokenNeed.set('asked');
    });
    goOn = null;
    tokenNeed.set(need);
  }
  return currentToken();
}

/** Takes a token that a node has accepted, or forgets the present one. Reloads the page unless refused requests wait for the token. */
export function takeToken(next: string | null): void {
  if (next === null) tabStorage.removeItem(STORAGE_KEY);
  else tabStorage.setItem(STORAGE_KEY, next);
  token.set(next);
  if (next === null || goOn === null) reloadPage();
  else goOn('none');
}

/** The reader enters no token. What was refused fails. */
export function dismissToken(): void {
  if (goOn === null) tokenNeed.set('dismissed');
  else goOn('dismissed');
}

/** Whether the reader's token allows what needs this role. */
export function useMay(needed: Role): boolean {
  const role = useObservable(ownRole);
  return role === null || ROLES.indexOf(role) >= ROLES.indexOf(needed);
}
