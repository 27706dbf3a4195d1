import { Link } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';
import { isNoId } from '../connection/failure.ts';
import { useHasAccounts } from '../connection/session.ts';
import { useSteadyQuery } from '../connection/steady-query.ts';
import { PersonDocument, PersonLikesDocument, PersonTimelineDocument } from '../generated/graphql.ts';
import type { PersonHeadFragment } from '../generated/graphql.ts';
import { countOf, formatKnown } from '../parts/format.ts';
import { LinkedText } from '../parts/linked-text.tsx';
import { ErrorPanel, Skeleton } from '../parts/states.tsx';
import { useTitle } from '../parts/window.ts';
import {
  Composer,
  EgoGraph,
  EgoPreview,
  Friends,
  Friendship,
  MutualFriends,
  NobodyHere,
  PersonList,
  PersonListLinks,
  PersonPicture,
  PersonProperties,
} from '../chunks.tsx';
import { PERSON_VIEWS, type PersonView } from '../shell/page-search.ts';
import { actAs, useActingPerson, type ActingPerson } from './actions/acting-person.ts';
import { writeEgoView, type EgoView } from './ego-graph/ego-view.ts';
import { PagedList } from './lists/paged-list.tsx';
import { useAvoided } from './people/use-avoided.ts';
import { StatusCard } from './lists/status-card.tsx';

interface PersonPageProps {
  readonly id: string;
  readonly view: PersonView;
  /** A list that an app has declared, shown instead of the view. */
  readonly list: string | undefined;
  /** Settings of the drawing, for the view `graph`. */
  readonly ego: EgoView;
}

export function PersonPage({ id, view, list: ofApp, ego }: PersonPageProps): ReactNode {
  const me = useActingPerson();
  const [posted, setPosted] = useState(0);
  const [result, readNow] = useSteadyQuery({ query: PersonDocument, variables: { id } });
  const person = result.data?.user ?? null;
  useTitle(person?.name ?? null);

  const isOpening = person === null && result.error === undefined && (result.fetching || result.stale);
  if (person === null && !isOpening) {
    return (
      <div className="page">
        {result.error === undefined || isNoId(result.error) ? (
          <NobodyHere id={id} />
        ) : (
          <ErrorPanel error={result.error} onRetry={readNow} />
        )}
      </div>
    );
  }
  return (
    <div className={`page person-page person-${view}`}>
      {person === null ? <Skeleton rows={1} kind="head" /> : <PersonHead person={person} />}
      {person === null ? null : <Views person={person} ego={view === 'graph' ? ego : null} />}
      {/* Rendered hidden, so that its lists are read at the same time as the person, not afterwards. */}
      <div className="page-columns" hidden={person === null}>
        {ofApp === undefined ? (
          <section className={`view view-${view}`} aria-label={VIEW_NAMES[view]}>
            {view === 'timeline' && me?.id === id ? <Composer me={me} onPosted={() => setPosted(posted + 1)} /> : null}
            <View id={id} person={person} view={view} ego={ego} posted={posted} />
          </section>
        ) : (
          <PersonList id={id} list={ofApp} />
        )}
        <aside className="page-aside">
          {person === null || view === 'graph' ? null : <EgoPreview id={id} name={person.name} />}
          {me === null || me.id === id ? null : <MutualFriends id={id} withId={me.id} />}
        </aside>
      </div>
    </div>
  );
}

function PersonHead(props: { readonly person: PersonHeadFragment }): ReactNode {
  const { person } = props;
  const me = useActingPerson();
  return (
    <header className="person-head">
      <PersonPicture of={person} />
      <div className="person-title">
        <h1>
          <bdi>{person.name}</bdi>
        </h1>
        <p className="figure faint">@{person.handle}</p>
      </div>
      <div className="tools person-actions">
        {me?.id === person.id ? (
          <Link to="/settings" className="button">
            Edit profile
          </Link>
        ) : (
          <OthersActs person={person} me={me} />
        )}
      </div>
      {person.bio === null || person.bio === '' ? null : (
        <p className="person-bio written" dir="auto">
          <LinkedText text={person.bio} />
        </p>
      )}
    </header>
  );
}

function OthersActs(props: { readonly person: PersonHeadFragment; readonly me: ActingPerson | null }): ReactNode {
  const { person, me } = props;
  const isOfAccounts = useHasAccounts();
  return (
    <>
      <Friendship person={person} />
      {me === null ? (
        <Link to="/path/$a" params={{ a: person.id }} className="button">
          Connection to …
        </Link>
      ) : (
        <Link to="/path/$a/$b" params={{ a: me.id, b: person.id }} className="button">
          How you are connected
        </Link>
      )}
      {isOfAccounts ? null : (
        <button type="button" className="button" onClick={() => actAs(person)}>
          Switch to <bdi>{person.name.split(' ')[0]}</bdi>
        </button>
      )}
    </>
  );
}

const VIEW_NAMES: Record<PersonView, string> = {
  timeline: 'Timeline',
  graph: 'Graph',
  friends: 'Friends',
  likes: 'Likes',
  props: 'Details',
};

/** `ego`: the current settings of the drawing, so that the link to the drawing is the URL of the page. */
function Views(props: { readonly person: PersonHeadFragment; readonly ego: EgoView | null }): ReactNode {
  const { person, ego } = props;
  const notes: Partial<Record<PersonView, string>> = {
    timeline: countOf(person.statuses?.totalCount, 'post', 'posts'),
    friends: formatKnown(person.friends?.totalCount),
    likes: formatKnown(person.likes?.totalCount),
  };
  return (
    <nav className="views" aria-label={person.name}>
      {PERSON_VIEWS.map((view) => (
        <Link
          key={view}
          to="/u/$id"
          params={{ id: person.id }}
          search={{
            ...(view === 'timeline' ? {} : { view }),
            ...(view === 'graph' && ego !== null ? writeEgoView(ego) : {}),
          }}
          className={`view-link view-link-${view}`}
          activeOptions={{ exact: true }}
          replace
          resetScroll={false}
        >
          {VIEW_NAMES[view]}
          {notes[view] === undefined ? null : <span className="figure faint">{notes[view]}</span>}
        </Link>
      ))}
      <PersonListLinks id={person.id} />
    </nav>
  );
}

function View(props: {
  readonly id: string;
  /** Null until the person has been read. */
  readonly person: PersonHeadFragment | null;
  readonly view: PersonView;
  readonly ego: EgoView;
  /** How many statuses the reader has posted here. */
  readonly posted: number;
}): ReactNode {
  const { id, person, view, ego, posted } = props;
  const name = person?.name ?? '';
  // The end of a block adds statuses, too.
  const ownAdditions = `${posted} ${useAvoided('blocks')?.has(id) === true}`;
  switch (view) {
    case 'timeline':
      return (
        <PagedList
          document={PersonTimelineDocument}
          variables={{ id }}
          pick={(data) => data.user?.timeline}
          render={({ kind, status, own, time }) =>
            status === null ? null : (
              <StatusCard status={status} own={own} {...(kind === 'LIKED' ? { liked: { name, time } } : {})} />
            )
          }
          empty="No activity to show."
          skeleton="card"
          news={['post or like', 'posts and likes']}
          ownAdditions={ownAdditions}
        />
      );
    case 'friends':
      return <Friends id={id} />;
    case 'likes':
      return (
        <PagedList
          document={PersonLikesDocument}
          variables={{ id }}
          pick={(data) => data.user?.likes}
          render={(status, { own, time = '' }) => <StatusCard status={status} own={own} liked={{ name, time }} />}
          empty="No likes to show."
          skeleton="card"
          news={['like', 'likes']}
          ownAdditions={ownAdditions}
        />
      );
    case 'graph':
      return <EgoGraph id={id} view={ego} />;
    case 'props':
      return person === null ? null : <PersonProperties person={person} />;
  }
}
