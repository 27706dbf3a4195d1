import { Link } from '@tanstack/react-router';
import { MessageCircle } from 'lucide-react';
import { useEffect, useSyncExternalStore, type ReactNode } from 'react';
import { RepliesDocument } from '../generated/later/graphql.ts';
import { beginningOf, countOf } from '../parts/format.ts';
import { useHasAccounts } from '../connection/session.ts';
import { askWhoActs, useActingPerson } from './actions/acting-person.ts';
import { Composer } from './actions/composer.tsx';
import { conversations } from './conversations.ts';
import { NewPill, useLiveList } from './lists/live-list.tsx';
import { PagedList } from './lists/paged-list.tsx';
import { StatusCard } from './lists/status-card.tsx';
import { usePerson } from './people/use-person.ts';
import { useEdgeChanges } from './use-changes.ts';
import { useHaveReplies } from './use-declared.ts';
import '../styles/replies.css';

const REPLIES = ['repliedby'] as const;

/** The replies to a status, and the form for another one. */
export function Replies({ id }: { readonly id: string }): ReactNode {
  return useHaveReplies() ? <RepliesTo id={id} /> : null;
}

function RepliesTo({ id }: { readonly id: string }): ReactNode {
  const isOfAccounts = useHasAccounts();
  const me = useActingPerson();
  const list = useLiveList(id);
  const showNew = (): void => {
    list.showNew();
    conversations.read(id);
  };
  useEffect(() => {
    if (location.hash === '#replies') focusReplyBox();
  }, []);
  useEdgeChanges({
    from: id,
    types: REPLIES,
    after: list.readAt,
    onChange: (change) => list.onChange({ member: change.to, kind: change.kind, commitIndex: change.commit.index }),
    onLost: showNew,
  });
  return (
    <section className="replies" aria-labelledby="replies">
      <h2 id="replies">Replies</h2>
      {me === null ? (
        <button type="button" className="composer composer-closed" onClick={() => askWhoActs()}>
          {isOfAccounts ? 'Sign in to reply' : 'Choose a profile to reply'}
        </button>
      ) : (
        <Composer me={me} inReplyTo={id} onPosted={showNew} />
      )}
      <NewPill list={list} one="reply" many="replies" />
      <PagedList
        document={RepliesDocument}
        variables={{ id }}
        pick={(data) => data.status?.replies}
        render={(status) => <StatusCard status={status} />}
        empty="No replies yet."
        skeleton="card"
        list={list}
      />
    </section>
  );
}

/** Among the actions of a status: a link to its replies. */
export function ReplyNote({ status }: { readonly status: string }): ReactNode {
  return useHaveReplies() ? <Note status={status} /> : null;
}

function Note({ status }: { readonly status: string }): ReactNode {
  const conversation = useSyncExternalStore(conversations.subscribe, () => conversations.get(status));
  useEffect(() => conversations.read(status), [status]);
  // The link does not wait for the number, which a node that is cut off may not know.
  const count = conversation?.replies?.totalCount ?? 0;
  return (
    <Link to="/s/$id" params={{ id: status }} hash="replies" className="act" onClick={focusReplyBox}>
      <MessageCircle size={15} aria-hidden />
      {count === 0 ? 'Reply' : countOf(count, 'reply', 'replies')}
    </Link>
  );
}

function focusReplyBox(): void {
  document.querySelector<HTMLElement>('.replies :is(textarea, .composer-closed)')?.focus();
}

/** Above a reply: the status that it answers. The `ReplyNote` of the reply reads it. */
export function RepliedTo({ status }: { readonly status: string }): ReactNode {
  const asked = useSyncExternalStore(conversations.subscribe, () => conversations.get(status))?.inReplyTo;
  const author = usePerson(asked?.author ?? null);
  if (!asked) return null;
  return (
    <Link to="/s/$id" params={{ id: asked.id }} className="replied-to">
      In answer to <bdi>{asked.author === null ? 'a deleted user' : author?.name}</bdi>:{' '}
      <q dir="auto">{beginningOf(asked.text, 500)}</q>
    </Link>
  );
}
