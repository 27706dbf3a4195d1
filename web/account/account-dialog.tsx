import { useNavigate } from '@tanstack/react-router';
import { useEffect, useState, type ReactNode } from 'react';
import { graph } from '../connection/page-client.ts';
import { canUsePasskeys, signInWithPasskey } from '../connection/passkeys.ts';
import { providers, signsInByLink } from '../connection/session.ts';
import { Field } from '../parts/form-parts.tsx';
import { Modal } from '../parts/modal.tsx';
import { useObservable } from '../parts/observable.ts';
import { AccountForm, closeAccountDialog, PRESENT_PASSWORD } from './account-form.tsx';
import { arrival } from './arrival.ts';
import { ForgottenForm, NameField, SignInLinkForm } from './link-forms.tsx';
import { BackFromProvider, providerButtons } from './open-id.tsx';
import { SignUpForm } from './sign-up-form.tsx';

const FORMS = {
  'Sign in': SignInForm,
  'Create an account': SignUpForm,
  'Reset your password': ForgottenForm,
  'Sign in by a link': SignInLinkForm,
};
type Title = keyof typeof FORMS;

/** Signs the reader in, or finishes what a provider has begun. */
export function AccountDialog(): ReactNode {
  const [title, setTitle] = useState<Title>('Sign in');
  const hasLinks = useObservable(signsInByLink);
  // The page is loaded again when this changes.
  const [isSignedIn] = useState(graph.session !== null);
  const { purpose, code = '' } = useObservable(arrival) ?? {};
  if (purpose === 'open-id') return dialog('Sign in', <BackFromProvider code={code} />);
  if (purpose === 'sign-up')
    return dialog(
      'You are new here',
      <>
        <p className="faint">
          If you have an account already, sign in to it and connect this provider in its settings.
        </p>
        <SignUpForm ticket={code} />
      </>,
    );
  if (isSignedIn) return <ToSettings />;
  const offer = (question: string, other: Title): ReactNode => (
    <p className="faint">
      {question}{' '}
      <button type="button" className="act" onClick={() => setTitle(other)}>
        {other}
      </button>
    </p>
  );
  const Form = FORMS[title];
  return dialog(
    title,
    <>
      <Form />
      {title === 'Sign in' && hasLinks && offer('You have no password?', 'Sign in by a link')}
      {title === 'Sign in'
        ? offer('You cannot sign in?', 'Reset your password')
        : offer('You have a password?', 'Sign in')}
      {title === 'Sign in' && offer('You are new here?', 'Create an account')}
    </>,
  );
}

function dialog(title: string, content: ReactNode): ReactNode {
  return (
    <Modal title={title} isWrittenIn onClose={closeAccountDialog}>
      {content}
    </Modal>
  );
}

function ToSettings(): ReactNode {
  const navigate = useNavigate();
  useEffect(() => {
    closeAccountDialog();
    void navigate({ to: '/settings' });
  }, [navigate]);
  return null;
}

export function SignInForm(): ReactNode {
  const [name, setName] = useState('');
  const [password, setPassword] = useState('');
  const signIn = () => graph.signIn(name.trim(), password);
  const others = {
    ...providerButtons('Sign in with', useObservable(providers), { does: 'sign in' }),
    ...(canUsePasskeys && { 'Sign in with a passkey': signInWithPasskey }),
  };
  return (
    <AccountForm does="Sign in" act={signIn} others={others}>
      <NameField value={name} onWrite={setName} />
      <Field label="Password" {...PRESENT_PASSWORD} value={password} onWrite={setPassword} />
    </AccountForm>
  );
}
