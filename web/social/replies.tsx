import { Link } from '@tanstack/react-router';
import { MessageCircle } from 'lucide-react';
import { useEffect, useState, type ReactNode } from 'react';
import type { StatusCardFragment } from '../generated/graphql.ts';
import { RepliesDocument } from '../generated/later/graphql.ts';
import { countOf } from '../parts/format.ts';
import { useHasAccounts } from '../connection/session.ts';
import { askWhoActs, useActingPerson } from './actions/acting-person.ts';
import { Composer } from './actions/composer.tsx';
import { PagedList } from './lists/paged-list.tsx';
import { statusCard } from './lists/status-card.tsx';
import { useHaveReplies } from './use-declared.ts';

/** The replies to a status, and the form for another one. */
export function Replies({ id }: { readonly id: string }): ReactNode {
  return useHaveReplies() ? <RepliesTo id={id} /> : null;
}

function RepliesTo({ id }: { readonly id: string }): ReactNode {
  const isOfAccounts = useHasAccounts();
  const me = useActingPerson();
  const [posted, setPosted] = useState(0);
  useEffect(() => {
    if (location.hash === '#replies') focusReplyBox();
  }, []);
  return (
    <section className="replies" aria-labelledby="replies">
      <h2 id="replies">Replies</h2>
      {me === null ? (
        <button type="button" className="composer composer-closed" onClick={() => askWhoActs()}>
          {isOfAccounts ? 'Sign in to reply' : 'Choose a profile to reply'}
        </button>
      ) : (
        <Composer me={me} inReplyTo={id} onPosted={() => setPosted(posted + 1)} />
      )}
      <PagedList
        document={RepliesDocument}
        variables={{ id }}
        pick={(data) => data.status?.replies}
        render={statusCard}
        empty="No replies yet."
        skeleton="card"
        news={['reply', 'replies']}
        ownAdditions={posted}
      />
    </section>
  );
}

/** Among the actions of a status: a link to its replies. */
export function ReplyNote({ status }: { readonly status: StatusCardFragment }): ReactNode {
  if (!useHaveReplies()) return null;
  const count = status.replies?.totalCount ?? 0;
  return (
    <Link to="/s/$id" params={{ id: status.id }} hash="replies" className="act" onClick={focusReplyBox}>
      <MessageCircle size={15} aria-hidden />
      {count === 0 ? 'Reply' : countOf(count, 'reply', 'replies')}
    </Link>
  );
}

function focusReplyBox(): void {
  document.querySelector<HTMLElement>('.replies :is(textarea, .composer-closed)')?.focus();
}
