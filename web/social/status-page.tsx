import { Link } from '@tanstack/react-router';
import { useEffect, type ReactNode } from 'react';
import { isNoId } from '../connection/failure.ts';
import { useLast, useSteadyQuery } from '../connection/steady-query.ts';
import { StatusDocument, StatusLikersDocument, type StatusQuery } from '../generated/later/graphql.ts';
import { ErrorBoundary, EmptyPanel, ErrorPanel, Skeleton } from '../parts/states.tsx';
import { beginningOf, countOf } from '../parts/format.ts';
import { LinkedText } from '../parts/linked-text.tsx';
import { useTitle } from '../parts/window.ts';
import { Time } from '../parts/time.tsx';
import { OwnProperties, Properties, StatusPictures } from '../chunks.tsx';
import { useActingPerson } from './actions/acting-person.ts';
import { posts } from './actions/own-posts.ts';
import { updateStatus } from './actions/own-updates.ts';
import { PagedList } from './lists/paged-list.tsx';
import { Avatar, personSince } from './people/person-line.tsx';
import { Author, Edited, RepliedTo, StatusActs } from './lists/status-card.tsx';
import { forgetInLists } from './lists/use-held-list.ts';
import { useWithCards } from './lists/use-with-cards.ts';
import { Replies } from './replies.tsx';
import { useSeesEngine } from '../parts/use-sees-engine.ts';

/** The text of a status is required and cannot be removed. */
const TEXTS: ReadonlySet<string> = new Set(['text']);

type ShownStatus = NonNullable<StatusQuery['status']>;

export function StatusPage(props: { readonly id: string }): ReactNode {
  const { id } = props;
  const [result, readNow] = useSteadyQuery(useWithCards(StatusDocument, { id }));
  // The status stays while it is read for another person.
  const status = useLast(result.data)?.status ?? null;
  useTitle(status === null ? null : beginningOf(status.text, 60));

  if (status === null) {
    const { error, fetching, stale } = result;
    const isFailure = error !== undefined && !isNoId(error);
    return (
      <div className="page">
        {isFailure ? (
          <ErrorPanel error={error} onRetry={readNow} />
        ) : fetching || stale ? (
          <Skeleton rows={1} kind="head" />
        ) : (
          <NoStatus id={id} />
        )}
      </div>
    );
  }
  return (
    <div className="page">
      <RepliedTo status={status} />
      <StatusHead status={status} />
      <div className="page-columns">
        <ErrorBoundary name="The replies">
          <Replies id={id} />
        </ErrorBoundary>
        <aside className="page-aside">
          <h2>Liked by {countOf(status.likedBy?.totalCount, 'person', 'people')}</h2>
          <PagedList
            document={StatusLikersDocument}
            variables={{ id }}
            pick={(data) => data.status?.likedBy}
            render={personSince}
            empty="Nobody likes this yet."
            skeleton="line"
            news={['like', 'likes']}
            ownAdditions={status.ownLike?.totalCount}
          />
          <Details status={status} />
        </aside>
      </div>
    </div>
  );
}

function StatusHead({ status }: { readonly status: ShownStatus }): ReactNode {
  return (
    <article className="status-head">
      <Avatar of={status.author} size="large" />
      <div>
        <p className="card-head">
          <Author author={status.author} />
          <Time iso={status.createdAt} />
          <Edited status={status} />
        </p>
        <h1 className="status-text written" dir="auto">
          <LinkedText text={status.text} />
        </h1>
        <StatusPictures of={status} />
        <StatusActs status={status} own={status} />
      </div>
    </article>
  );
}

function Details({ status }: { readonly status: ShownStatus }): ReactNode {
  const me = useActingPerson();
  if (!useSeesEngine()) return null;
  return (
    <>
      <h2>Details</h2>
      {me !== null && me.id === status.author?.id ? (
        <OwnProperties
          entity={status}
          texts={TEXTS}
          needed={TEXTS}
          update={(what, change) => updateStatus(status.id, `Changed ${what}`, change)}
        />
      ) : (
        <Properties entity={status} />
      )}
    </>
  );
}

function NoStatus({ id }: { readonly id: string }): ReactNode {
  const { text } = posts.get({ author: useActingPerson()?.id ?? '', inReplyTo: id });
  useEffect(() => forgetInLists(id), [id]);
  return (
    <EmptyPanel>
      <h1>Status not found</h1>
      <p>
        The status <span className="figure">{id}</span> does not exist, or is hidden from you.
      </p>
      {text === '' ? null : (
        <p className="written">
          Your reply was not sent: <bdi>{text}</bdi>
        </p>
      )}
      <Link to="/">Back to home</Link>
    </EmptyPanel>
  );
}
