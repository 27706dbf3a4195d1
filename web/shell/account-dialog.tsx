import { useState, type ReactNode, type SyntheticEvent } from 'react';
import { connection, graph } from '../connection/page-client.ts';
import { addPasskey, canUsePasskeys, signInWithPasskey } from '../connection/passkeys.ts';
import {
  accountName,
  askAsVisitor,
  isSignedIn,
  keepSession,
  replaceSession,
  SESSION_FIELDS,
  type Answer,
  type NewSession,
} from '../connection/session.ts';
import { Field } from '../parts/form-parts.tsx';
import { actAs, asStored, personPrompt, useActingPerson } from '../social/actions/acting-person.ts';
import { ProfileFields } from '../social/actions/acting-person-dialog.tsx';
import { usePerson } from '../social/people/use-person.ts';
import { useIsSocial } from '../social/use-declared.ts';
import { Modal } from '../parts/modal.tsx';
import { Problem } from '../parts/states.tsx';
import { showToast } from '../parts/toasts.ts';
import { useUnsaved } from '../parts/unsaved.tsx';

const SIGN_IN = `mutation ($name: String!, $password: String!) { session: signIn(name: $name, password: $password) { ${SESSION_FIELDS} } }`;
const SIGN_UP = `mutation ($input: CreateUserInput!, $password: String!) { session: signUp(input: $input, password: $password) { ${SESSION_FIELDS} } }`;
const CHANGE_PASSWORD = `mutation ($password: String!, $next: String!) { session: changePassword(password: $password, next: $next) { ${SESSION_FIELDS} } }`;

const MISTAKES: Readonly<Record<string, string>> = {
  CONFLICT: 'This handle is taken.',
  UNAUTHENTICATED: 'The name or the password is wrong.',
  RATE_LIMITED: 'Too many attempts. Wait a few minutes and try again.',
};

/** Signs the reader in, or lets them change their account. */
export function AccountDialog(): ReactNode {
  const [isNew, setIsNew] = useState(false);
  // What a person of another type consists of, only the app knows.
  const canSignUp = useIsSocial() !== false;
  const close = (): void => personPrompt.set(null);
  if (isSignedIn())
    return (
      <Modal title="Your account" isWrittenIn onClose={close}>
        <OwnAccount />
      </Modal>
    );
  return (
    <Modal title={isNew ? 'Create an account' : 'Sign in'} isWrittenIn onClose={close}>
      {isNew ? <SignUpForm /> : <SignInForm />}
      {canSignUp && (
        <p className="faint">
          {isNew ? 'You have an account?' : 'You are new here?'}{' '}
          <button type="button" className="act" onClick={() => setIsNew(!isNew)}>
            {isNew ? 'Sign in' : 'Create an account'}
          </button>
        </p>
      )}
    </Modal>
  );
}

/** The page is loaded again, so that everything on it is what this person may see. Drafts survive that. */
function enter({ name, person, ...tokens }: NonNullable<NewSession['session']>): void {
  keepSession({ ...tokens, account: name, person: asStored(person) });
  location.reload();
}

function leave(): void {
  keepSession(null);
  actAs(null);
  location.reload();
}

function useAccountForm() {
  const [problem, setProblem] = useState<string | null>(null);
  const [isSending, setIsSending] = useState(false);
  const send = (event: SyntheticEvent, act: () => Promise<string | null>): void => {
    event.preventDefault();
    setIsSending(true);
    setProblem(null);
    void act()
      .catch(reasonOf)
      .then((found) => {
        setProblem(found);
        setIsSending(false);
      });
  };
  return { problem, isSending, send };
}

function reasonOf(error: unknown): string {
  const { message, name } = error as Error;
  return name === 'NotAllowedError' ? 'The browser has given no passkey.' : message;
}

/** Returns what went wrong. */
async function begin(asked: Promise<Answer<NewSession>>): Promise<string | null> {
  const { data, errors } = await asked;
  const [error] = errors ?? [];
  if (error !== undefined) return MISTAKES[error.extensions.code ?? ''] ?? error.message;
  if (data?.session) enter(data.session);
  return null;
}

function SignInForm(): ReactNode {
  const { isSending, problem, send } = useAccountForm();
  const isSocial = useIsSocial() !== false;
  const [name, setName] = useState('');
  const [password, setPassword] = useState('');
  return (
    <form
      className="fields join"
      onSubmit={(event) =>
        send(event, () => begin(askAsVisitor(connection.origin, SIGN_IN, { name: name.trim(), password })))
      }
    >
      <Field
        label={isSocial ? 'Handle' : 'Name'}
        autoFocus
        autoComplete="username"
        className="figure"
        value={name}
        onWrite={setName}
      />
      <Field label="Password" {...PRESENT_PASSWORD} value={password} onWrite={setPassword} />
      <Problem text={problem} />
      <button type="submit" className="button button-primary" disabled={isSending}>
        Sign in
      </button>
      {canUsePasskeys && (
        <button
          type="button"
          className="button"
          disabled={isSending}
          onClick={(event) => send(event, () => begin(signInWithPasskey()))}
        >
          Sign in with a passkey
        </button>
      )}
    </form>
  );
}

function SignUpForm(): ReactNode {
  const unsaved = useUnsaved('new profile', { name: '', handle: '' });
  const { isSending, problem, send } = useAccountForm();
  const [password, setPassword] = useState('');
  const input = { name: unsaved.fields.name.trim(), handle: unsaved.fields.handle.trim() };
  const signUp = async (): Promise<string | null> => {
    const found = await begin(askAsVisitor(connection.origin, SIGN_UP, { input, password }));
    if (found === null) unsaved.forget();
    return found;
  };
  return (
    <form className="fields join" onSubmit={(event) => send(event, signUp)}>
      <ProfileFields profile={unsaved.fields} onChange={unsaved.write} />
      <Field label="Password" {...NEW_PASSWORD} value={password} onWrite={setPassword} />
      <Problem text={problem} />
      <button type="submit" className="button button-primary" disabled={isSending}>
        Create the account
      </button>
    </form>
  );
}

function OwnAccount(): ReactNode {
  const me = useActingPerson();
  const name = usePerson(me)?.name ?? accountName();
  const signOutEverywhere = async (): Promise<void> => {
    const { errors } = await graph.ask({ query: 'mutation { signOutEverywhere }' });
    if (errors === undefined) leave();
  };
  return (
    <>
      <p className="faint">
        You are signed in as <bdi>{me === null ? 'somebody who was deleted' : name}</bdi>.
      </p>
      <details name="account">
        <summary>Change the password</summary>
        <PasswordForm />
      </details>
      {canUsePasskeys && (
        <details name="account">
          <summary>Add a passkey</summary>
          <PasskeyForm />
        </details>
      )}
      <p className="buttons">
        <button type="button" className="button" onClick={leave}>
          Sign out
        </button>
        <button type="button" className="button" onClick={() => void signOutEverywhere()}>
          Sign out everywhere
        </button>
      </p>
    </>
  );
}

function PasswordForm(): ReactNode {
  const { isSending, problem, send } = useAccountForm();
  const [password, setPassword] = useState('');
  const [next, setNext] = useState('');
  const change = (): Promise<string | null> => {
    const operation = { query: CHANGE_PASSWORD, variables: { password, next } };
    return replaceSession(connection.origin, operation, ({ data, errors }: Answer<NewSession>) => {
      if (data?.session) enter(data.session);
      return ownMistake(errors);
    });
  };
  return (
    <form className="fields join" onSubmit={(event) => send(event, change)}>
      <KnownName />
      <Field label="Present password" {...PRESENT_PASSWORD} value={password} onWrite={setPassword} />
      <Field label="New password" {...NEW_PASSWORD} value={next} onWrite={setNext} />
      <Problem text={problem} />
      <button type="submit" className="button" disabled={isSending}>
        Change password
      </button>
    </form>
  );
}

function PasskeyForm(): ReactNode {
  const { isSending, problem, send } = useAccountForm();
  const [password, setPassword] = useState('');
  const add = async (): Promise<string | null> => {
    const { errors } = await addPasskey(password);
    if (errors === undefined) done('You can sign in with your passkey now.');
    return ownMistake(errors);
  };
  const removeAll = async (): Promise<string | null> => {
    const { errors } = await graph.ask({ query: 'mutation { removePasskeys }' });
    if (errors === undefined) done('Your passkeys no longer sign anybody in.');
    return ownMistake(errors);
  };
  return (
    <form className="fields join" onSubmit={(event) => send(event, add)}>
      <KnownName />
      <p className="faint">Sign in with your fingerprint, your face or the PIN of this device.</p>
      <Field label="Your password" {...PRESENT_PASSWORD} value={password} onWrite={setPassword} />
      <Problem text={problem} />
      <button type="submit" className="button" disabled={isSending}>
        Add a passkey
      </button>
      <button type="button" className="button" disabled={isSending} onClick={(event) => send(event, removeAll)}>
        Remove all passkeys
      </button>
    </form>
  );
}

function done(text: string): void {
  showToast({ text, tone: 'ok', note: '', retry: null });
  personPrompt.set(null);
}

function ownMistake(errors: Answer<unknown>['errors']): string | null {
  const [error] = errors ?? [];
  if (error === undefined) return null;
  return error.extensions.code === 'UNAUTHENTICATED' ? 'The password is wrong.' : error.message;
}

/** Tells password managers whose password the form is about. */
function KnownName(): ReactNode {
  return <input hidden readOnly autoComplete="username" value={accountName()} />;
}

const PRESENT_PASSWORD = { type: 'password', minLength: 1, autoComplete: 'current-password' };
const NEW_PASSWORD = { type: 'password', minLength: 8, autoComplete: 'new-password' };
