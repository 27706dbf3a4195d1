import type { ReactNode } from 'react';
import { graph } from '../connection/page-client.ts';
import { useHasAccounts } from '../connection/session.ts';
import { currentToken, useMay } from '../connection/token.ts';
import { viewedPerson } from '../connection/viewed-person.ts';
import { useApp } from '../data/app/use-app.ts';
import { askWhoActs, useActingPerson } from '../social/actions/acting-person.ts';
import { Friendship, MuteButton } from '../social/people/friendship.tsx';
import { PersonLine } from '../social/people/person-line.tsx';
import { useAvoided } from '../social/people/use-avoided.ts';
import { usePerson } from '../social/people/use-person.ts';
import { useIsSocial } from '../social/use-declared.ts';
import { DeletionForm } from './deletion-form.tsx';
import { DownloadForm } from './download-form.tsx';
import { OwnAccount } from './own-account.tsx';
import { EditProfile } from './profile-form.tsx';
import '../styles/settings.css';

export function SettingsPage(): ReactNode {
  const me = useActingPerson();
  const user = usePerson(me);
  const [isOfAccounts, isSocial] = [useHasAccounts(), useIsSocial()];
  // An operator who views the page as somebody else could not tell whose account a form changes.
  const isOfOther = isOfAccounts && viewedPerson !== null;
  const isSignedIn = graph.session !== null && !isOfOther;
  const [hasPeople, isOperator] = [useApp().subject !== null, useMay('operate')];
  const isOfOwnIssuer = hasPeople && !isOperator && currentToken() !== null;
  return (
    <div key={me?.id} className="page settings">
      <h1>Settings</h1>
      {me === null && !isSignedIn && (
        <button type="button" className="composer composer-closed" onClick={() => askWhoActs()}>
          {isOfAccounts ? 'Sign in' : 'Choose a profile'} to change your settings
        </button>
      )}
      {isOfOther && <p className="faint">To change your account, view the page as operator again.</p>}
      {isSocial && me && section('Profile', <EditProfile id={me.id} />)}
      {isSignedIn && section('Account', <OwnAccount />)}
      {user && <Avoided type="blocks" title="Blocked people" means="Neither of you sees the other’s statuses." />}
      {user && <Avoided type="mutes" title="Muted people" means="They are left out of Home and your notifications." />}
      {(isSignedIn || isOfOwnIssuer) && (
        <details name="account">
          <summary>Get a copy of all your data</summary>
          <DownloadForm />
        </details>
      )}
      {(user || isSignedIn) && !isOfOther && (
        <details name="account">
          <summary>Delete your {isSignedIn ? 'account' : 'profile'}</summary>
          <DeletionForm user={isSocial && me ? me.id : null} />
        </details>
      )}
    </div>
  );
}

function section(title: string, content: ReactNode): ReactNode {
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      {content}
    </section>
  );
}

function Avoided(props: { readonly type: 'blocks' | 'mutes'; readonly title: string; readonly means: string }) {
  const people = useAvoided(props.type);
  if (people === null) return null;
  return section(
    props.title,
    <div>
      <p className="faint">{people.size === 0 ? 'Nobody. The button is on each person’s page.' : props.means}</p>
      {Array.from(people.values(), (person) => (
        <PersonLine key={person.id} person={person}>
          {props.type === 'blocks' ? <Friendship person={person} isBrief /> : <MuteButton person={person} />}
        </PersonLine>
      ))}
    </div>,
  );
}
