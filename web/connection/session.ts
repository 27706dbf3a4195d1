import type { Session, SessionStore } from '#server/client/client.ts';
import { Observable, useObservable } from '../parts/observable.ts';
import { browserStorage, stored, tabStorage } from '../parts/stored.ts';

/** Whether the cluster signs people in itself. Null until a node has accepted a connection of this page. */
export const hasAccounts = new Observable<boolean | null>(null);

/** Whether the names of accounts are their email addresses. */
export const isNamedByEmail = new Observable(false);

export const signsInByLink = new Observable(false);

/** The names of the providers through which people can sign in. */
export const providers = new Observable<readonly string[]>([]);

export function useHasAccounts(): boolean {
  return useObservable(hasAccounts) === true;
}

/** Local storage. For stored data of 0.3.0: the name is called `account` there. */
export const sessionStore: SessionStore = {
  getItem: (key) => {
    const session = stored(browserStorage, key) as { readonly account: string } | null;
    return session && JSON.stringify({ ...session, name: session.account });
  },
  setItem: (key, text) => {
    const { name, ...rest } = JSON.parse(text) as Session;
    browserStorage.setItem(key, JSON.stringify({ ...rest, account: name }));
  },
  removeItem: (key) => browserStorage.removeItem(key),
};

/** The storage beside an app, which has the same origin. The key differs from the app's, and the app's tabs cannot read it. */
export const operatorSessionStore: SessionStore = {
  getItem: (key) => tabStorage.getItem(`${key}.operator`),
  setItem: (key, text) => tabStorage.setItem(`${key}.operator`, text),
  removeItem: (key) => tabStorage.removeItem(`${key}.operator`),
};
