import { useEffect, useState, type ReactNode } from 'react';
import { connect } from '#server/client/client.ts';
import { isBesideApp } from '../connection/beside-app.ts';
import { connection, pageRoot } from '../connection/page-client.ts';
import { currentToken, dismissToken, isTokenRefused, ownRole, takeToken, type Role } from '../connection/token.ts';
import { Field } from '../parts/form-parts.tsx';
import { personPrompt } from '../social/actions/acting-person.ts';
import { Modal } from '../parts/modal.tsx';

/** Replaces the whole page if the cluster requires a token and has not accepted one from this page yet. */
export function SignIn({ children }: { readonly children?: ReactNode }): ReactNode {
  useEffect(() => {
    document.title = 'Sign in · Instaface';
  }, []);
  return (
    <main className="sign-in">
      <img src={`${pageRoot}/icon.svg`} width={40} height={40} alt="" />
      <h1>Sign in to Instaface</h1>
      {children ?? <TokenForm />}
    </main>
  );
}

/** Asks for another token, if a node has refused the current one or if the reader wants to do something that it does not allow. */
export function TokenDialog(): ReactNode {
  const close = (): void => {
    dismissToken();
    personPrompt.set(null);
  };
  return (
    <Modal title="Access token" isWrittenIn onClose={close}>
      <TokenForm />
    </Modal>
  );
}

const ALLOWED: Readonly<Record<Role, string>> = {
  read: 'Your token is read-only. To write or to operate the cluster, use another one.',
  write: 'Your token allows reading and writing. To operate the cluster, use another one.',
  operate: 'Your token allows everything.',
};

function reasonToAsk(): string {
  const role = ownRole.get();
  if (isBesideApp && currentToken() === null) return 'Enter a token with the role operate.';
  if (role !== null && !isTokenRefused()) return ALLOWED[role];
  return currentToken() === null ? 'This cluster needs an access token.' : 'Your token is no longer accepted.';
}

export function TokenForm(): ReactNode {
  const [written, setWritten] = useState('');
  const [isRefused, setIsRefused] = useState(false);
  const wasSent = currentToken() !== null;
  const signIn = async (token: string): Promise<void> => {
    const { errors } = await connect([connection.origin], { token, patienceMs: 0 }).ask({ query: '{ __typename }' });
    if (errors?.[0]?.extensions.code === 'UNAUTHENTICATED') setIsRefused(true);
    else takeToken(token);
  };
  const reason = isRefused ? 'That token was not accepted.' : reasonToAsk();
  return (
    <>
      <p className="faint">{reason} The token is stored until you close this tab.</p>
      <form
        className="fields join"
        aria-label="Access token"
        onSubmit={(event) => {
          event.preventDefault();
          void signIn(written.trim());
        }}
      >
        <Field
          label="Token"
          type="password"
          autoComplete="off"
          autoFocus
          className="figure"
          value={written}
          onWrite={setWritten}
        />
        <button type="submit" className="button button-primary" disabled={written.trim() === ''}>
          Sign in
        </button>
      </form>
      {wasSent ? (
        <button type="button" className="button" onClick={() => takeToken(null)}>
          Sign out
        </button>
      ) : null}
    </>
  );
}
