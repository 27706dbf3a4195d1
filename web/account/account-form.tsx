import { type ReactNode, type SyntheticEvent } from 'react';
import { GraphError } from '#server/client/client.ts';
import { graph } from '../connection/page-client.ts';
import { Problem } from '../parts/states.tsx';
import { store, stored, tabStorage } from '../parts/stored.ts';
import { showToast } from '../parts/toasts.ts';
import { problemOf, useAction } from '../parts/use-action.ts';
import { personPrompt } from '../social/actions/acting-person.ts';
import { setArrival } from './arrival.ts';

export const PRESENT_PASSWORD = { type: 'password', minLength: 1, autoComplete: 'current-password' };
export const NEW_PASSWORD = { type: 'password', minLength: 8, autoComplete: 'new-password' };

type Act = () => Promise<unknown>;

interface AccountFormProps {
  /** The text of the button that sends the form. */
  readonly does: string;
  readonly act: Act;
  readonly tone?: 'primary' | 'danger';
  /** Further buttons, by their texts. */
  readonly others?: Readonly<Record<string, Act>>;
  readonly children: ReactNode;
}

/** Fields, buttons, and why the last attempt has failed. */
export function AccountForm({ act, children, does, others = {}, tone = 'primary' }: AccountFormProps): ReactNode {
  const { isSending, problem, run } = useAction(explain);
  const send = (event: SyntheticEvent, chosen: Act): void => {
    event.preventDefault();
    run(chosen);
  };
  return (
    <form className="fields join" onSubmit={(event) => send(event, act)}>
      {children}
      <Problem text={problem} />
      <button type="submit" className={`button button-${tone}`} aria-disabled={isSending}>
        {does}
      </button>
      {Object.entries(others).map(([text, other]) => (
        <button
          key={text}
          type="button"
          className="button"
          aria-disabled={isSending}
          onClick={(event) => send(event, other)}
        >
          {text}
        </button>
      ))}
    </form>
  );
}

function explain(error: unknown): string {
  if (error instanceof Error && error.name === 'NotAllowedError') return 'The browser has given no passkey.';
  if (error instanceof GraphError) {
    const { code, field, reason } = error;
    if (code === 'CONFLICT' && field === 'email')
      return 'This address has an account. If it is yours, sign in or reset the password.';
    if (code === 'CONFLICT' && field === 'handle') return 'This handle is taken.';
    if (field === 'handle' && reason === 'KEY_CHARACTERS')
      return 'A handle cannot contain spaces or invisible characters.';
    if (code === 'RATE_LIMITED') return 'Too many attempts. Wait a few minutes and try again.';
    if (reason === 'CREDENTIALS_WRONG' && graph.session !== null) return 'The password is wrong.';
  }
  return problemOf(error);
}

export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export function closeAccountDialog(): void {
  personPrompt.set(null);
  setArrival(null);
}

export function done(text: string): void {
  showToast({ text, tone: 'ok', note: '', retry: null });
  closeAccountDialog();
}

const DONE_KEY = 'instaface.done';

/** Confirms an action after which the page is loaded again. The next page shows the toast, or `whileSignedIn` if the session has not ended. */
export function confirmAfterLoad(text: string, whileSignedIn?: string): void {
  store(tabStorage, DONE_KEY, { text, whileSignedIn });
}

const before = (stored(tabStorage, DONE_KEY) ?? {}) as { readonly text?: string; readonly whileSignedIn?: string };
tabStorage.removeItem(DONE_KEY);
if (before.whileSignedIn && graph.session)
  showToast({ text: before.whileSignedIn, tone: 'bad', note: '', retry: null });
else if (before.text) showToast({ text: before.text, tone: 'ok', note: '', retry: null });

const DELETE = `mutation ($password: String, $passkey: JSON, $attempt: String, $answer: String, $along: [String!]) {
  deleteAccount(password: $password, passkey: $passkey, attempt: $attempt, answer: $answer, along: $along) }`;

export async function deleteAccount(variables: Record<string, unknown>): Promise<void> {
  await graph.mutate(DELETE, variables);
  closeAccountDialog();
  confirmAfterLoad('Your account is deleted.');
  void graph.signOut();
}

const CHANGE_EMAIL = `mutation ($email: String!, $password: String, $attempt: String, $answer: String) {
  requestEmailConfirmation(email: $email, password: $password, attempt: $attempt, answer: $answer) }`;

export async function changeEmail(email: string, proof: object): Promise<void> {
  await graph.mutate(CHANGE_EMAIL, { email, ...proof });
  done(`Open the link that is on its way to ${email}.`);
}

/** Tells password managers whose password the form is about. */
export function KnownName(): ReactNode {
  return <input hidden readOnly autoComplete="username" value={graph.session?.name ?? ''} />;
}
