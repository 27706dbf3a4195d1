import { Observable, useObservable } from '../../parts/observable.ts';
import { browserStorage, store, stored, tabStorage } from '../../parts/stored.ts';
import { useMay } from '../../connection/token.ts';

/** The person as whom the reader acts. `usePerson` has the name, the handle and the picture. */
export interface ActingPerson {
  readonly id: string;
}

/**
 * Local storage has the person chosen last in any tab, for new tabs. Session storage has the person of this tab, so that a choice elsewhere
 * does not change who posts here, not even after a reload.
 */
const STORAGE_KEY = 'instaface.acting-person';

interface TabState {
  readonly person: ActingPerson | null;
  /** The choice in local storage that this tab took over or declined. */
  readonly known: string | null;
}

let tab = openedTab();
export const actingPerson = new Observable<ActingPerson | null>(tab.person);
/** Set when another tab chooses another person, until the reader decides whether this tab follows. `to: null`: that tab signed out. */
export const choiceElsewhere = new Observable<{ readonly to: ActingPerson | null } | null>(null);
lookElsewhere();

export function actAs(person: ActingPerson | null): void {
  const chosen = person === null ? null : JSON.stringify({ id: person.id });
  if (chosen === null) browserStorage.removeItem(STORAGE_KEY);
  else browserStorage.setItem(STORAGE_KEY, chosen);
  become(person, chosen);
}

/** Keeps the person of this tab, whatever other tabs have chosen so far. */
export function stayHere(): void {
  become(tab.person, browserStorage.getItem(STORAGE_KEY));
}

/** Also null if the reader's token is read-only, because it does not allow mutations. */
export function useActingPerson(): ActingPerson | null {
  const person = useObservable(actingPerson);
  return useMay('write') ? person : null;
}

/** Notices when another tab chooses a person. Called once, when the page starts. */
export function followOtherTabs(): void {
  addEventListener('storage', ({ key }) => {
    if (key === STORAGE_KEY || key === null) lookElsewhere();
  });
}

function lookElsewhere(): void {
  const chosen = browserStorage.getItem(STORAGE_KEY);
  const to = lastChosen();
  const { person, known } = tab;
  if (chosen === known) choiceElsewhere.set(null);
  // Follows without asking if this tab does not have a person yet, or has the same one.
  else if (person === null || to?.id === person.id) become(to, chosen);
  else choiceElsewhere.set({ to });
}

function become(person: ActingPerson | null, known: string | null): void {
  tab = { person: person && { id: person.id }, known };
  store(tabStorage, STORAGE_KEY, tab);
  choiceElsewhere.set(null);
  actingPerson.set(tab.person);
}

/** The action that waits until the reader has chosen a person. */
interface Prompt {
  readonly goOn: (me: ActingPerson) => void;
}

/** Open while the dialog to choose a person is shown. */
export const personPrompt = new Observable<Prompt | null>(null);

/** Asks the reader to choose a person, and then calls `goOn` with that person. Without a choice, `goOn` is dropped. */
export function askWhoActs(goOn: (me: ActingPerson) => void = () => undefined): void {
  personPrompt.set({ goOn });
}

export function answerWhoActs(person: ActingPerson | null): void {
  const prompt = personPrompt.get();
  personPrompt.set(null);
  actAs(person);
  if (person !== null) prompt?.goOn(person);
}

function openedTab(): TabState {
  const opened = stored(tabStorage, STORAGE_KEY) as TabState | null;
  return opened ?? { person: lastChosen(), known: browserStorage.getItem(STORAGE_KEY) };
}

/** The person chosen last in any tab. */
function lastChosen(): ActingPerson | null {
  const chosen = stored(browserStorage, STORAGE_KEY) as ActingPerson | null;
  return chosen && { id: chosen.id };
}
