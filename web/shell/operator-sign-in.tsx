import { useState, type ReactNode } from 'react';
import { useLive } from '#server/client/react.ts';
import { SignInForm } from '../account/account-dialog.tsx';
import { arrival, setArrival } from '../account/arrival.ts';
import { SignInLinkForm } from '../account/link-forms.tsx';
import { BackFromProvider } from '../account/open-id.tsx';
import { graph } from '../connection/page-client.ts';
import { signsInByLink, useHasAccounts } from '../connection/session.ts';
import { currentToken, ownRole, tokenNeed } from '../connection/token.ts';
import { useObservable } from '../parts/observable.ts';
import { Problem } from '../parts/states.tsx';
import { useNow } from '../parts/time.tsx';
import { ToastList } from './toast-list.tsx';
import { SignIn, TokenForm } from './token-dialog.tsx';

/** Replaces the whole page for everybody who is no operator, where the app has its own pages. */
export function OperatorSignIn(): ReactNode {
  const [role, need, isOfAccounts] = [useObservable(ownRole), useObservable(tokenNeed), useHasAccounts()];
  if (role === null && need === 'none') return <Connecting />;
  return <SignIn>{isOfAccounts && currentToken() === null ? <AccountSignIn /> : <TokenForm />}</SignIn>;
}

/** After this time without a connection, the page names the usual cause. */
const HINT_AFTER_MS = 3_000;

function Connecting(): ReactNode {
  // The client connects again only while something is live.
  useLive(graph, '{ __typename }');
  const isLate = useNow(true, 1_000) - performance.timeOrigin > HINT_AFTER_MS;
  return (
    <main className="sign-in">
      <p className="faint">Connecting…</p>
      {isLate && <Problem text="No node answers yet. A proxy must let WebSockets through." />}
    </main>
  );
}

const FORMS = { 'a password': <SignInForm />, 'a mailed link': <SignInLinkForm />, 'a token': <TokenForm /> };

function AccountSignIn(): ReactNode {
  // The page is loaded again when this changes.
  const [session] = useState(graph.session);
  const [way, setWay] = useState<keyof typeof FORMS>('a password');
  const hasLinks = useObservable(signsInByLink);
  const { purpose, code = '' } = useObservable(arrival) ?? {};
  if (session !== null)
    return (
      <>
        <Problem text={`${session.name} is not an operator.`} />
        {button('Sign out', () => void graph.signOut())}
      </>
    );
  if (purpose === 'open-id' || purpose === 'sign-up')
    return (
      <>
        {purpose === 'open-id' ? <BackFromProvider code={code} /> : <Problem text="You have no account here." />}
        {button('Back', () => setArrival(null))}
      </>
    );
  const offer = (other: typeof way): ReactNode => other !== way && button(`Use ${other}`, () => setWay(other));
  return (
    <>
      <p className="faint">This page is for operators.</p>
      {FORMS[way]}
      {offer('a password')}
      {hasLinks && offer('a mailed link')}
      {offer('a token')}
      <ToastList />
    </>
  );
}

function button(text: string, onClick: () => void): ReactNode {
  return (
    <button type="button" className="button" onClick={onClick}>
      {text}
    </button>
  );
}
