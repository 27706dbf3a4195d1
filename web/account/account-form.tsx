import { useState, type ReactNode, type SyntheticEvent } from 'react';
import { GraphError } from '#server/client/client.ts';
import { graph } from '../connection/page-client.ts';
import { Problem } from '../parts/states.tsx';
import { showToast } from '../parts/toasts.ts';
import { personPrompt } from '../social/actions/acting-person.ts';
import { setArrival } from './arrival.ts';

export const PRESENT_PASSWORD = { type: 'password', minLength: 1, autoComplete: 'current-password' };
export const NEW_PASSWORD = { type: 'password', minLength: 8, autoComplete: 'new-password' };

type Act = () => Promise<unknown>;

interface AccountFormProps {
  /** The text of the button that sends the form. */
  readonly does: string;
  readonly act: Act;
  /** Further buttons, by their texts. */
  readonly others?: Readonly<Record<string, Act>>;
  readonly children: ReactNode;
}

/** Fields, buttons, and why the last attempt has failed. */
export function AccountForm({ act, children, does, others = {} }: AccountFormProps): ReactNode {
  const [problem, setProblem] = useState<string | null>(null);
  const [isSending, setIsSending] = useState(false);
  const send = (event: SyntheticEvent, chosen: Act): void => {
    event.preventDefault();
    setIsSending(true);
    setProblem(null);
    void chosen()
      .catch((error: unknown) => setProblem(problemOf(error)))
      .finally(() => setIsSending(false));
  };
  return (
    <form className="fields join" onSubmit={(event) => send(event, act)}>
      {children}
      <Problem text={problem} />
      <button type="submit" className="button button-primary" disabled={isSending}>
        {does}
      </button>
      {Object.entries(others).map(([text, other]) => (
        <button
          key={text}
          type="button"
          className="button"
          disabled={isSending}
          onClick={(event) => send(event, other)}
        >
          {text}
        </button>
      ))}
    </form>
  );
}

function problemOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error.name === 'NotAllowedError') return 'The browser has given no passkey.';
  if (error instanceof GraphError) {
    const { code, field } = error;
    if (field === 'code') return 'This link is used, has expired, or is for another account. Ask for a new one.';
    if (code === 'CONFLICT' && field === 'handle') return 'This handle is taken.';
    if (code === 'RATE_LIMITED') return 'Too many attempts. Wait a few minutes and try again.';
    if (code === 'UNAUTHENTICATED' && graph.session !== null) return 'The password is wrong.';
  }
  return `${error.message.charAt(0).toUpperCase()}${error.message.slice(1).replace(/\.$/, '')}.`;
}

export function closeAccountDialog(): void {
  personPrompt.set(null);
  setArrival(null);
}

export function done(text: string): void {
  showToast({ text, tone: 'ok', note: '', retry: null });
  closeAccountDialog();
}

/** Tells password managers whose password the form is about. */
export function KnownName(): ReactNode {
  return <input hidden readOnly autoComplete="username" value={graph.session?.name ?? ''} />;
}
