import { reloadPage, store, stored, tabStorage } from '../parts/stored.ts';

const STORAGE_KEY = 'instaface.view-as';

interface ViewedPerson {
  readonly id: string;
  readonly subject: string;
  readonly label: string;
}

/** The person with whose rights an operator uses this tab. Null: the reader has their own. */
export const viewedPerson = stored(tabStorage, STORAGE_KEY) as ViewedPerson | null;

/** Loads the page again, so that nothing stays that was read with other rights. */
export function viewAs(person: ViewedPerson | null): void {
  store(tabStorage, STORAGE_KEY, person);
  reloadPage();
}
