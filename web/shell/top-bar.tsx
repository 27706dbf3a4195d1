import { Link, useLocation, useMatches, useNavigate } from '@tanstack/react-router';
import { ChevronsUpDown, Settings, UserRound } from 'lucide-react';
import { useLayoutEffect, type ReactNode } from 'react';
import { ClusterLight } from '../cluster/cluster-light.tsx';
import { useClusterId } from '../cluster/telemetry/cluster-feed.ts';
import { askWhoActs, useActingPerson } from '../social/actions/acting-person.ts';
import { Notifications, RightsChip } from '../chunks.tsx';
import { Avatar } from '../social/people/person-line.tsx';
import { PersonPicker } from '../social/people/person-picker.tsx';
import { usePerson } from '../social/people/use-person.ts';
import { useBeginsWithData, useIsSocial } from '../social/use-declared.ts';
import { useHasAccounts } from '../connection/session.ts';
import { ConnectionChip } from './connection-chip.tsx';

const PAGE_NAMES: Record<string, string> = {
  '/': 'Home',
  '/search': 'Search',
  '/u/$id': 'Person',
  '/@{$name}': 'Person',
  '/settings': 'Settings',
  '/s/$id': 'Status',
  '/path/$a': 'Path',
  '/path/$a/$b': 'Path',
  '/cluster': 'Cluster',
  '/playground': 'Playground',
  '/data': 'Data',
  '/data/$type': 'Data',
  '/data/$type/$id': 'Data',
  '/bot': 'Bot',
};

/** `offersMonitor`: shows the button that opens the cluster beside the page. */
export function TopBar(props: { readonly offersMonitor: boolean }): ReactNode {
  const route = useMatches({ select: (matches) => matches.at(-1)?.routeId ?? '/' });
  const hasFeed = useLocation({ select: ({ search }) => search.feed !== undefined });
  const isData = useBeginsWithData() && route === '/' && !hasFeed;
  const pageName = PAGE_NAMES[isData ? '/data' : route] ?? 'Page not found';
  const page = useMatches({ select: (matches) => matches.at(-1)?.id });
  const clusterId = useClusterId();
  // Before the effects of the page itself, which may know a better title.
  useLayoutEffect(() => {
    document.title = `${pageName} · Instaface`;
  }, [pageName, page]);
  const isSocial = useIsSocial();
  const isOfAccounts = useHasAccounts();
  return (
    <header className="top">
      <p className="crumbs">
        <span title={clusterId}>{pageName === 'Home' ? 'Instaface' : pageName}</span>
      </p>
      <RightsChip />
      {isSocial === true ? <People /> : <span className="top-search" />}
      {isSocial === false && isOfAccounts ? <WhoActs /> : null}
      <ConnectionChip />
      {props.offersMonitor ? <ClusterLight /> : null}
    </header>
  );
}

/** The search for people, and the profile for which the visitor acts. */
function People(): ReactNode {
  const navigate = useNavigate();
  const me = useActingPerson();
  const own = usePerson(me);
  const here = useMatches({ select: (matches) => personOf(matches.at(-1)) }) ?? me?.id ?? null;
  return (
    <>
      <div role="search" className="top-search">
        <PersonPicker
          label="Search people and statuses"
          placeholder="Search"
          isPageSearch
          onAll={(text, of) => void navigate({ to: '/search', search: { q: text, ...(of && { in: of }) } })}
          onPick={(person) => void navigate({ to: '/u/$id', params: { id: person.id } })}
          other={
            here === null
              ? null
              : {
                  does: 'shows how you are connected',
                  onPick: ({ id }) => void navigate({ to: '/path/$a/$b', params: { a: here, b: id } }),
                }
          }
        />
      </div>
      {/* Both wait for the name, whose width would move the bell. */}
      {me === null || own === undefined ? null : <Notifications me={me} />}
      {me === null || own === undefined ? null : (
        <Link to="/u/$id" params={{ id: me.id }} className="me" title="Your profile">
          <span className="unseen">Your profile: </span>
          <Avatar of={own} />
          <bdi className="me-text">{own?.name}</bdi>
        </Link>
      )}
      <WhoActs />
    </>
  );
}

/** Opens the dialog in which the reader signs in, or chooses a profile. */
function WhoActs(): ReactNode {
  const me = useActingPerson();
  const isOfAccounts = useHasAccounts();
  if (isOfAccounts && me !== null)
    return (
      <Link to="/settings" className="icon-button me-switch" title="Settings" aria-label="Settings">
        <Settings size={16} aria-hidden />
      </Link>
    );
  const change = 'Switch profile';
  return (
    <button
      type="button"
      className={me === null ? 'me' : 'icon-button me-switch'}
      title={me === null ? undefined : change}
      aria-label={me === null ? undefined : change}
      onClick={() => askWhoActs()}
    >
      {me === null ? <UserRound size={16} aria-hidden /> : <ChevronsUpDown size={15} aria-hidden />}
      {me === null ? <span className="me-text">{isOfAccounts ? 'Sign in' : 'Choose a profile'}</span> : null}
    </button>
  );
}

/** The person that the page is about, if it is about one. */
function personOf(match: { readonly fullPath: string; readonly params: object } | undefined): string | null {
  const params: { readonly a?: unknown; readonly id?: unknown } = match?.params ?? {};
  const id = match?.fullPath === '/u/$id' ? params.id : params.a;
  return typeof id === 'string' ? id : null;
}
