import { Observable } from '../parts/observable.ts';
import { store, stored, tabStorage } from '../parts/stored.ts';

/** The code with which the reader has come back from a provider, and what it is for. */
export interface Arrival {
  readonly purpose: string;
  readonly code: string;
}

const STORAGE_KEY = 'instaface.arrival';
/** Holds the attempt while the browser is at the provider. */
export const ATTEMPT_KEY = 'instaface.open-id';

/** The tab keeps it until it is used or dismissed, since signing in loads the page again. */
export const arrival = new Observable(stored(tabStorage, STORAGE_KEY) as Arrival | null);

export function setArrival(next: Arrival | null): void {
  store(tabStorage, STORAGE_KEY, next);
  arrival.set(next);
}

/** Takes the code out of the URL, so that it is not bookmarked or shared. */
export function takeArrival(): void {
  if (!/[?&]state=/.test(location.search) || stored(tabStorage, ATTEMPT_KEY) === null) return;
  setArrival({ purpose: 'open-id', code: location.search });
  history.replaceState(history.state, '', location.pathname);
}
