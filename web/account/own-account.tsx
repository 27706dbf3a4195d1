import { useState, type ReactNode } from 'react';
import { graph } from '../connection/page-client.ts';
import { addPasskey, canUsePasskeys } from '../connection/passkeys.ts';
import { providers } from '../connection/session.ts';
import { Field } from '../parts/form-parts.tsx';
import { useObservable } from '../parts/observable.ts';
import { useActingPerson } from '../social/actions/acting-person.ts';
import { usePerson } from '../social/people/use-person.ts';
import { AccountForm, confirmAfterLoad, done, KnownName, NEW_PASSWORD, PRESENT_PASSWORD } from './account-form.tsx';
import { EmailForm } from './link-forms.tsx';
import { ProviderForms } from './open-id.tsx';
import { reloadPage } from '../parts/stored.ts';
import { ErrorPanel, Problem } from '../parts/states.tsx';
import { useAction } from '../parts/use-action.ts';
import { useOwnAccount } from './use-own-account.ts';

/** What a reader who has signed in can do with their account. */
export function OwnAccount(): ReactNode {
  const offered = useObservable(providers);
  const me = useActingPerson();
  const name = usePerson(me)?.name ?? graph.session?.name;
  const { error } = useOwnAccount();
  const { isSending, problem, run } = useAction();
  return (
    <>
      <p className="faint">
        You are signed in as <bdi>{me === null ? 'somebody who was deleted' : name}</bdi>.
      </p>
      <ErrorPanel error={error} />
      <details name="account">
        <summary>Change the password</summary>
        <PasswordForm />
      </details>
      <details name="account">
        <summary>Set your email address</summary>
        <EmailForm />
      </details>
      {canUsePasskeys && (
        <details name="account">
          <summary>Passkeys</summary>
          <PasskeyForm />
        </details>
      )}
      {offered.length > 0 && <ProviderForms offered={offered} />}
      <p className="buttons">
        <button type="button" className="button" onClick={() => void graph.signOut()}>
          Sign out
        </button>
        <button type="button" className="button" aria-disabled={isSending} onClick={() => run(signOutEverywhere)}>
          {isSending ? 'Not signed out yet' : 'Sign out everywhere'}
        </button>
      </p>
      <Problem text={problem} />
    </>
  );
}

async function signOutEverywhere(): Promise<void> {
  // Another tab may notice the end of the session first, and load this page again. Or the reader leaves while it waits for a node.
  confirmAfterLoad(
    'You are signed out everywhere.',
    'You left before the cluster had signed you out everywhere. Try again.',
  );
  await graph.mutate('mutation { signOutEverywhere }').catch((error: unknown) => {
    confirmAfterLoad('');
    throw error;
  });
  void graph.signOut();
}

function PasswordForm(): ReactNode {
  const [password, setPassword] = useState('');
  const [next, setNext] = useState('');
  const change = async (): Promise<void> => {
    await graph.changePassword(password, next);
    confirmAfterLoad('Your password is changed. Other devices are signed out.');
    reloadPage();
  };
  return (
    <AccountForm does="Change password" act={change}>
      <KnownName />
      <Field label="Present password" {...PRESENT_PASSWORD} value={password} onWrite={setPassword} />
      <Field label="New password" {...NEW_PASSWORD} value={next} onWrite={setNext} />
    </AccountForm>
  );
}

function PasskeyForm(): ReactNode {
  const [password, setPassword] = useState('');
  const add = async (): Promise<void> => {
    await addPasskey(password);
    setPassword('');
    done('You can sign in with your passkey now.');
  };
  const removeAll = async (): Promise<void> => {
    await graph.mutate('mutation { removePasskeys }');
    done('Your passkeys no longer sign anybody in.');
  };
  return (
    <AccountForm does="Add a passkey" act={add} others={{ 'Remove all passkeys': removeAll }}>
      <KnownName />
      <p className="faint">Sign in with your fingerprint, your face or the PIN of this device.</p>
      <Field label="Your password" {...PRESENT_PASSWORD} value={password} onWrite={setPassword} />
    </AccountForm>
  );
}
