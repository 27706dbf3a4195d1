import { useState, type ReactNode } from 'react';
import { useLive } from '#server/client/react.ts';
import { graph } from '../../connection/page-client.ts';
import { Pending } from '../../parts/states.tsx';
import { useApp } from '../app/use-app.ts';
import type { Entity } from '../entity-documents.ts';
import { AccountDialog, type AccountState, type Task } from './account-dialog.tsx';
import { useSeesAccounts } from './sees-accounts.ts';

const STATE = `query AccountOfPerson($id: ID!) { accounts: accountsOfPeople(people: [$id]) { name role email pendingEmail providers passkeys } }`;

/** The account of a person, with what `instaface account` does. Only operators get it. */
export function AccountSection({ entity }: { readonly entity: Entity }): ReactNode {
  const [seesAccounts, { subject }] = [useSeesAccounts(), useApp()];
  if (!seesAccounts || subject?.type !== entity.__typename) return null;
  const name = entity[subject.property];
  return (
    <section className="account" aria-label="Account">
      <h2>Account</h2>
      {typeof name === 'string' ? (
        <Account id={entity.id} name={name} />
      ) : (
        <p className="faint">An account needs a value for {subject.property}.</p>
      )}
    </section>
  );
}

function Account({ id, name }: { readonly id: string; readonly name: string }): ReactNode {
  const { data, error } = useLive<{ readonly accounts: readonly (AccountState | null)[] | null }>(graph, STATE, { id });
  const [task, setTask] = useState<Task | null>(null);
  const account = data?.accounts?.[0];
  if (error || account === undefined) return <Pending rows={2} error={error} />;
  const button = (text: string, opened: Task): ReactNode => (
    <button type="button" className="button" onClick={() => setTask(opened)}>
      {text}
    </button>
  );
  return (
    <>
      {account === null ? <p className="faint">This person has no account.</p> : <State account={account} />}
      <div className="tools">
        {/* One button for both, so that it keeps the focus when the account is created. */}
        {account === null ? button('Create an account', 'create') : button('Set a password', 'password')}
        {account && button('Set the email address', 'address')}
        {account &&
          (account.role === 'operate' ? button('Remove as operator', 'demote') : button('Make an operator', 'promote'))}
      </div>
      {task && <AccountDialog {...{ task, id, account }} name={account?.name ?? name} onClose={() => setTask(null)} />}
    </>
  );
}

function State({ account }: { readonly account: AccountState }): ReactNode {
  const { email, passkeys, pendingEmail, providers, role } = account;
  const rows = {
    operator: role === 'operate' ? 'yes' : 'no',
    email,
    ...(pendingEmail !== null && { 'pending email': pendingEmail }),
    providers: providers.join(', '),
    passkeys,
  };
  return (
    <dl className="properties">
      {Object.entries(rows).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value ? <bdi>{value}</bdi> : <span className="faint">none</span>}</dd>
        </div>
      ))}
    </dl>
  );
}
