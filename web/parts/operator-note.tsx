import type { ReactNode } from 'react';
import { useHasAccounts } from '../connection/session.ts';
import { tokenNeed, useMay } from '../connection/token.ts';
import { viewedPerson } from '../connection/viewed-person.ts';

/**
 * Shown if the reader's token does not allow operating the cluster, with a button to enter another token. `what`: the action that is not
 * allowed.
 */
export function OperatorNote({ what }: { readonly what: string }): ReactNode {
  const isOfAccounts = useHasAccounts();
  if (useMay('operate')) return null;
  if (viewedPerson !== null) return <p className="faint operator-note">To {what}, view the page as operator again.</p>;
  if (isOfAccounts) return <p className="faint operator-note">Only operators can {what}.</p>;
  return (
    <p className="faint operator-note">
      Your token does not allow you to {what}.{' '}
      <button type="button" className="button" onClick={() => tokenNeed.set('asked')}>
        Use another token
      </button>
    </p>
  );
}
