/** The forms that ask for a link by mail. */
import { useState, type ReactNode } from 'react';
import { requestSignInLink } from '#server/client/client.ts';
import { graph } from '../connection/page-client.ts';
import { isNamedByEmail } from '../connection/session.ts';
import { Field } from '../parts/form-parts.tsx';
import { useObservable } from '../parts/observable.ts';
import { useApp } from '../data/app/use-app.ts';
import { AccountForm, capitalized, changeEmail, done } from './account-form.tsx';
import { providerButtons } from './open-id.tsx';
import { ProvenForm } from './proven-form.tsx';
import { useOwnAccount } from './use-own-account.ts';

const REQUEST_RESET = `mutation ($name: String!) { requestPasswordReset(name: $name) }`;

export function NameField(props: { readonly value: string; readonly onWrite: (name: string) => void }): ReactNode {
  const property = useApp().subject?.property ?? 'handle';
  const label = useObservable(isNamedByEmail) ? 'Email address' : `${capitalized(property)} or email address`;
  return <Field label={label} autoFocus autoComplete="username" className="figure" {...props} />;
}

export function ForgottenForm(): ReactNode {
  const [name, setName] = useState('');
  const ask = async (): Promise<void> => {
    await graph.mutate(REQUEST_RESET, { name: name.trim() });
    done('If there is such an account with an address, a link is on its way.');
  };
  return (
    <AccountForm does="Send me a link" act={ask}>
      <NameField value={name} onWrite={setName} />
    </AccountForm>
  );
}

export function SignInLinkForm(): ReactNode {
  const [email, setEmail] = useState('');
  const ask = async (): Promise<void> => {
    await requestSignInLink(graph, email);
    done(`If ${email} can sign in, a link is on its way.`);
  };
  return (
    <AccountForm does="Send me a link" act={ask}>
      <Field label="Email address" type="email" autoFocus autoComplete="email" value={email} onWrite={setEmail} />
    </AccountForm>
  );
}

export function EmailForm(): ReactNode {
  const { email: present, connected } = useOwnAccount();
  const [email, setEmail] = useState('');
  const others = providerButtons('Confirm with', connected, { does: 'change email', email });
  return (
    <ProvenForm does="Send me a link" act={(proof) => changeEmail(email, proof)} others={others}>
      <p className="faint">
        {present === null ? 'You have no confirmed address yet.' : present && `Your address is ${present}.`} With an
        address, you can sign in and reset your password.
      </p>
      <Field label="New address" type="email" autoComplete="email" value={email} onWrite={setEmail} />
    </ProvenForm>
  );
}
