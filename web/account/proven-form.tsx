import { useState, type ComponentProps, type ReactNode } from 'react';
import { withLinkAsProof } from '#server/client/client.ts';
import { graph } from '../connection/page-client.ts';
import { signsInByLink } from '../connection/session.ts';
import { Field } from '../parts/form-parts.tsx';
import { useObservable } from '../parts/observable.ts';
import { AccountForm, KnownName, PRESENT_PASSWORD } from './account-form.tsx';
import { useOwnAccount } from './use-own-account.ts';

interface ProvenFormProps extends Omit<ComponentProps<typeof AccountForm>, 'act'> {
  readonly act: (proof: { readonly password?: string }) => Promise<void>;
}

/** A form for a change that needs the reader's password. A reader without one gets a link by mail. */
export function ProvenForm({ act, children, ...form }: ProvenFormProps): ReactNode {
  const [password, setPassword] = useState('');
  const [isMailed, setIsMailed] = useState(false);
  const { email, hasPassword } = useOwnAccount();
  const usesLink = useObservable(signsInByLink) && email !== null && hasPassword === false;
  const send = async (): Promise<void> => {
    setIsMailed((await withLinkAsProof(graph, () => act(usesLink ? {} : { password }))) === 'mailed');
    setPassword('');
  };
  return (
    <AccountForm {...form} act={send}>
      {children}
      <KnownName />
      {usesLink ? (
        <p role="status" className="faint">
          {isMailed ? (
            <strong>
              Nothing has changed yet. Open the link that is on its way to your present address, and then send this form
              again within 5 minutes.
            </strong>
          ) : (
            'You have no password. Unless you have just signed in by a link, you first get one by mail.'
          )}
        </p>
      ) : (
        <Field label="Password" {...PRESENT_PASSWORD} value={password} onWrite={setPassword} />
      )}
    </AccountForm>
  );
}
