import { Link, useNavigate } from '@tanstack/react-router';
import { Shuffle } from 'lucide-react';
import { useState, type ReactNode } from 'react';
import { useClient } from 'urql';
import { ClusterLight } from '../cluster/cluster-light.tsx';
import { useTelemetry } from '../cluster/telemetry/cluster-feed.ts';
import { useHasAccounts } from '../connection/session.ts';
import { useSteadyQuery } from '../connection/steady-query.ts';
import {
  MostConnectedDocument,
  RecentStatusesDocument,
  SomePersonDocument,
  PersonFeedDocument,
} from '../generated/graphql.ts';
import { countOf, formatKnown } from '../parts/format.ts';
import { EmptyPanel, Pending } from '../parts/states.tsx';
import { showFailure } from '../parts/toasts.ts';
import { Composer, EgoPreview } from '../chunks.tsx';
import { askWhoActs, useActingPerson } from './actions/acting-person.ts';
import { PagedList } from './lists/paged-list.tsx';
import { PersonLine } from './people/person-line.tsx';
import { usePerson } from './people/use-person.ts';
import { statusCard } from './lists/status-card.tsx';
import { useHasOwnTypes } from './use-declared.ts';
import { useAvoided } from './people/use-avoided.ts';

/** Recent statuses, the people with the most friends, and a button that opens a random person. */
export function StartPage({ isOfFriends }: { readonly isOfFriends: boolean }): ReactNode {
  const me = useActingPerson();
  const name = usePerson(me)?.name ?? '';
  const [posted, setPosted] = useState(0);
  return (
    <div className="page">
      {me === null ? <Welcome /> : null}
      <header className="page-head">
        <h1>Recent statuses</h1>
        <SurpriseButton />
      </header>
      <div className="page-columns">
        <section aria-label="Recent statuses">
          {me === null ? null : (
            <>
              <Composer me={me} onPosted={() => setPosted(posted + 1)} />
              <FeedChoice />
            </>
          )}
          <Statuses friendsOf={isOfFriends ? me?.id : undefined} posted={posted} />
        </section>
        <aside className="page-aside" aria-labelledby="most-connected">
          {me === null ? null : <EgoPreview id={me.id} name={name} />}
          <h2 id="most-connected">Most connected</h2>
          <MostConnected />
        </aside>
      </div>
    </div>
  );
}

/** For readers who have not chosen a profile: what this is, as a picture of the graph and of the machines that serve it. */
function Welcome(): ReactNode {
  const isOfAccounts = useHasAccounts();
  const { data } = useSteadyQuery({ query: MostConnectedDocument })[0];
  const hub = data?.mostConnected[0];
  const { cluster } = useTelemetry();
  return (
    <section className="welcome" aria-label="Welcome">
      <div>
        <p className="welcome-title">Instaface is one social network, served by any number of machines.</p>
        <p>
          {cluster === null
            ? 'They agree on every post, like and friendship.'
            : `${countOf(cluster.nodes.length, 'machine has', 'machines have')} agreed on ${countOf(cluster.commitIndex, 'change', 'changes')} so far.`}{' '}
          {cluster?.nodes.length === 1 ? 'With three, one may fail.' : 'Unplug one, and keep reading.'}
        </p>
        <p className="tools welcome-acts">
          <button type="button" className="button button-primary" onClick={() => askWhoActs()}>
            {isOfAccounts ? 'Sign in to post' : 'Choose a profile to post'}
          </button>
          <ClusterLight>{cluster?.nodes.length === 1 ? 'Watch it' : 'Watch them'}</ClusterLight>
        </p>
      </div>
      {data === undefined ? <span className="ego-preview" /> : null}
      {hub ? <EgoPreview id={hub.id} name={hub.name} /> : null}
    </section>
  );
}

/** Whose statuses are shown. */
function FeedChoice(): ReactNode {
  const all = useHasOwnTypes() ? ({ feed: 'all' } as const) : {};
  return (
    <nav className="views" aria-label="Whose statuses">
      <Link to="/" search={all} className="view-link" activeOptions={{ exact: true }} replace resetScroll={false}>
        Everyone
      </Link>
      <Link to="/" search={{ feed: 'friends' }} className="view-link" replace resetScroll={false}>
        Friends
      </Link>
    </nav>
  );
}

/** The statuses of everyone, or those of a person's friends. `posted`: how many the reader has posted here. */
function Statuses({
  friendsOf,
  posted,
}: {
  readonly friendsOf: string | undefined;
  readonly posted: number;
}): ReactNode {
  // The cluster leaves muted people in these lists: others can read them too, and would see who is missing.
  const muted = [...(useAvoided('mutes')?.keys() ?? [])];
  const heard = muted.length === 0 ? null : { not: { author: { id: { in: muted } } } };
  const common = { render: statusCard, skeleton: 'card', news: ['status', 'statuses'], ownAdditions: posted } as const;
  return friendsOf === undefined ? (
    <PagedList
      {...common}
      document={RecentStatusesDocument}
      variables={{ heard }}
      pick={(data) => data.statuses}
      empty={`Nobody has posted yet${heard ? ' whom you have not muted' : ''}.`}
    />
  ) : (
    <PagedList
      {...common}
      document={PersonFeedDocument}
      variables={{ id: friendsOf, heard }}
      pick={(data) => data.user?.feed}
      empty={`Your friends have not posted yet${heard ? ', or are muted' : ''}. Add friends to see more here.`}
    />
  );
}

function MostConnected(): ReactNode {
  const [result, readAgain] = useSteadyQuery({ query: MostConnectedDocument });
  if (result.data === undefined) return <Pending rows={10} error={result.error} onRetry={readAgain} />;
  const people = result.data.mostConnected.flatMap((person) => (person === null ? [] : [person]));
  if (people.length === 0) return <EmptyPanel>Nobody has friends yet.</EmptyPanel>;
  return (
    <ol className="paged">
      {people.map((person) => (
        <li key={person.id}>
          <PersonLine person={person}>
            <span className="figure faint" title="friends">
              {formatKnown(person.friends?.totalCount)}
            </span>
          </PersonLine>
        </li>
      ))}
    </ol>
  );
}

function SurpriseButton(): ReactNode {
  const client = useClient();
  const navigate = useNavigate();
  const [isAsking, setIsAsking] = useState(false);
  const surprise = async (): Promise<void> => {
    if (isAsking) return;
    setIsAsking(true);
    const result = await client.query(SomePersonDocument, {}, { requestPolicy: 'network-only' });
    setIsAsking(false);
    const id = result.data?.randomUsers[0]?.id;
    if (id !== undefined) {
      await navigate({ to: '/u/$id', params: { id } });
      return;
    }
    showFailure('', { error: result.error, otherwise: 'There is nobody yet.', retry: null });
  };
  return (
    <button type="button" className="button" aria-disabled={isAsking} onClick={() => void surprise()}>
      <Shuffle size={15} aria-hidden />
      Surprise me
    </button>
  );
}
