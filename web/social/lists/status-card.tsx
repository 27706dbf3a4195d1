import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { Heart } from 'lucide-react';
import type { OwnLikeFragment, StatusCardFragment } from '../../generated/graphql.ts';
import { beginningOf, countOf, formatKnown, formatTime } from '../../parts/format.ts';
import { LinkedText } from '../../parts/linked-text.tsx';
import { Time } from '../../parts/time.tsx';
import { useObservable } from '../../parts/observable.ts';
import { deleting } from '../actions/own-tools.ts';
import { StatusPictures, StatusTools } from '../../chunks.tsx';
import { Avatar } from '../people/person-line.tsx';
import { setLiked } from '../actions/likes.ts';
import { useOwnEdge } from '../actions/own-edges.ts';

interface StatusCardProps {
  readonly status: StatusCardFragment;
  readonly own?: OwnLikeFragment | null | undefined;
  /** Why the list of a person contains a status by another one: who liked it, and when. */
  readonly liked?: { readonly name: string; readonly time: string };
}

/** Renders an entry of a list of statuses. */
export function statusCard(status: StatusCardFragment, { own }: Pick<StatusCardProps, 'own'>): ReactNode {
  return <StatusCard status={status} own={own} />;
}

/** A status in a list. The keys j and k move along the elements with `data-card`. */
export function StatusCard({ status, own, liked }: StatusCardProps): ReactNode {
  if (useObservable(deleting).has(status.id)) return null;
  return (
    <article className="card" data-card tabIndex={-1} aria-label={`Status: ${beginningOf(status.text, 80)}`}>
      <RepliedTo status={status} />
      {liked === undefined ? null : (
        <p className="card-reason faint">
          <bdi>{liked.name}</bdi> liked · <Time iso={liked.time} />
        </p>
      )}
      <div className="card-body">
        <Avatar of={status.author} />
        <div className="card-content">
          <p className="card-head">
            <Author author={status.author} />
            <Link to="/s/$id" params={{ id: status.id }} data-open>
              <Time iso={status.createdAt} />
            </Link>
            <Edited status={status} />
          </p>
          <p className="card-text written" dir="auto">
            <LinkedText
              text={status.text}
              between={(text) => (
                <Link to="/s/$id" params={{ id: status.id }}>
                  {text}
                </Link>
              )}
            />
          </p>
          <StatusPictures of={status} />
          <StatusActs status={status} own={own} />
        </div>
      </div>
    </article>
  );
}

/** What a reader can do with a status, in one row. */
export function StatusActs({ status, own }: StatusCardProps): ReactNode {
  return (
    <div className="card-acts">
      <LikeButton status={status} own={own} />
      <StatusTools status={status} />
    </div>
  );
}

export function Edited({ status }: Pick<StatusCardProps, 'status'>): ReactNode {
  if (status.updatedAt === status.createdAt) return null;
  return (
    <span className="time faint" title={formatTime(status.updatedAt)}>
      edited
    </span>
  );
}

export function Author(props: { readonly author: StatusCardFragment['author'] }): ReactNode {
  if (props.author === null) return <span className="faint">Deleted user</span>;
  return (
    <Link to="/u/$id" params={{ id: props.author.id }} className="author">
      <bdi>{props.author.name}</bdi>
    </Link>
  );
}

/** Above a reply: the status that it answers. */
export function RepliedTo({ status }: Pick<StatusCardProps, 'status'>): ReactNode {
  const { inReplyTo: asked, isReply } = status;
  if (!asked) return isReply && <p className="replied-to">In answer to a status that is deleted or hidden</p>;
  return (
    <Link to="/s/$id" params={{ id: asked.id }} className="replied-to">
      In answer to <bdi>{asked.author?.name ?? 'a deleted user'}</bdi>: <q dir="auto">{beginningOf(asked.text, 500)}</q>
    </Link>
  );
}

function LikeButton({ status, own }: StatusCardProps): ReactNode {
  const isStored = own?.ownLike?.totalCount === 1;
  const { isPresent: isLiked, isPending } = useOwnEdge('likes', status.id, isStored);
  const stored = status.likedBy?.totalCount ?? null;
  const count = stored === null ? null : stored - Number(isStored) + Number(isLiked);
  return (
    <button
      type="button"
      className="act like"
      data-like
      aria-pressed={isLiked}
      aria-busy={isPending}
      aria-label={`Like, ${countOf(count, 'like', 'likes')}`}
      // Not `disabled`, here and in the other buttons: a button that becomes disabled when it is pressed loses the focus.
      aria-disabled={isPending}
      onClick={() => isPending || setLiked(status.id, !isLiked)}
    >
      <Heart size={15} aria-hidden fill={isLiked ? 'currentColor' : 'none'} />
      {count === 0 ? null : <span className="figure">{formatKnown(count)}</span>}
    </button>
  );
}
