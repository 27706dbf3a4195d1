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
  MostConnectedLiveDocument,
  RecentStatusesDocument,
  SomePersonDocument,
  FeedLiveDocument,
  PersonFeedDocument,
  type StatusCardFragment,
} from '../generated/graphql.ts';
import { countOf, formatKnown } from '../parts/format.ts';
import { EmptyPanel, ErrorPanel, Skeleton } from '../parts/states.tsx';
import { showFailure } from '../parts/toasts.ts';
import { Composer, EgoPreview } from '../chunks.tsx';
import { askWhoActs, useActingPerson } from './actions/acting-person.ts';
import { NewPill, useLiveList, type LiveList } from './lists/live-list.tsx';
import { PagedList } from './lists/paged-list.tsx';
import { PersonLine } from './people/person-line.tsx';
import { usePerson } from './people/use-person.ts';
import { StatusCard } from './lists/status-card.tsx';
import { useStatusesPosted, useLiveQuery } from './use-changes.ts';
import { useHasOwnTypes } from './use-declared.ts';
import { useAvoided } from './people/use-avoided.ts';

/** Recent statuses, the people with the most friends, and a button that opens a random person. */
export function StartPage({ isOfFriends }: { readonly isOfFriends: boolean }): ReactNode {
  const me = useActingPerson();
  const name = usePerson(me)?.name ?? '';
  const reader = isOfFriends ? me : null;
  const list = useLiveList(reader?.id ?? '');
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
              <Composer me={me} onPosted={list.showNew} />
              <FeedChoice />
            </>
          )}
          <NewPill list={list} one="status" many="statuses" />
          {reader === null ? <RecentStatuses list={list} /> : <Feed id={reader.id} list={list} />}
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
  const { data } = useMostConnected()[0];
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

/** The statuses of everyone. New ones are counted until the reader asks for them. */
function RecentStatuses({ list }: { readonly list: LiveList }): ReactNode {
  const unlessMuted = useUnlessMuted();
  useStatusesPosted({
    after: list.readAt,
    onChange: ({ entityId, commitIndex }) => list.onChange({ member: entityId, kind: 'ADDED', commitIndex }),
    onLost: list.showNew,
  });
  return (
    <PagedList
      document={RecentStatusesDocument}
      variables={{}}
      pick={(data) => data.statuses}
      render={unlessMuted}
      empty="Nobody has posted yet."
      skeleton="card"
      list={list}
    />
  );
}

/** The cluster leaves muted people in these lists: others can read them too, and would see who is missing. */
function useUnlessMuted(): (status: StatusCardFragment) => ReactNode {
  const muted = useAvoided('mutes');
  return (status) => (muted?.has(status.author?.id ?? '') ? null : <StatusCard status={status} />);
}

const MOST_CONNECTED = { first: 10 };

function useMostConnected() {
  return useSteadyQuery({
    query: MostConnectedDocument,
    variables: MOST_CONNECTED,
    requestPolicy: 'cache-and-network',
  });
}

function MostConnected(): ReactNode {
  const [result, readAgain] = useMostConnected();
  useLiveQuery({ query: MostConnectedLiveDocument, variables: MOST_CONNECTED });
  if (result.data === undefined) {
    if (result.error === undefined) return <Skeleton rows={10} kind="line" />;
    return <ErrorPanel error={result.error} onRetry={readAgain} />;
  }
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

/** The statuses that a person's friends posted. New ones are counted until the reader asks for them. */
function Feed({ id, list }: { readonly id: string; readonly list: LiveList }): ReactNode {
  const unlessMuted = useUnlessMuted();
  useLiveQuery({
    query: FeedLiveDocument,
    variables: { id },
    isPaused: list.readAt === null,
    onAnswer: ({ user }) => {
      for (const { node } of user?.feed?.edges ?? []) {
        // A change of an old status gives it a new version, too.
        if (node !== null && node.createdAt === node.updatedAt)
          list.onChange({ member: node.id, kind: 'ADDED', commitIndex: node.version });
      }
    },
  });
  return (
    <PagedList
      document={PersonFeedDocument}
      variables={{ id }}
      pick={(data) => data.user?.feed}
      render={unlessMuted}
      empty="Your friends have not posted yet. Add friends to see more here."
      skeleton="card"
      list={list}
    />
  );
}
