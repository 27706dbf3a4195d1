import { Link } from '@tanstack/react-router';
import { Bell } from 'lucide-react';
import { useEffect, useId, useRef, useState, type ReactNode } from 'react';
import { useIsCutOff } from '../cluster/telemetry/cluster-feed.ts';
import { useSteadyQuery } from '../connection/steady-query.ts';
import { MentionsDocument, NoticesDocument } from '../generated/later/graphql.ts';
import type { MentionsQuery, NoticeFragment } from '../generated/later/graphql.ts';
import { beginningOf } from '../parts/format.ts';
import { Time } from '../parts/time.tsx';
import { PersonByIdDocument, type PersonLineFragment } from '../generated/graphql.ts';
import { actAs, type ActingPerson } from './actions/acting-person.ts';
import { ownFriendsOf } from './actions/own-friends.ts';
import { Friendship } from './people/friendship.tsx';
import { useAvoided } from './people/use-avoided.ts';
import { Avatar } from './people/person-line.tsx';
import '../styles/notifications.css';
import { browserStorage } from '../parts/stored.ts';

const SEEN_KEY = 'instaface.notices-seen';
const BEGINNING = new Date(0).toISOString();

/** A button with the number of new friendships, likes, replies and mentions, and a list of the latest. */
export function Notifications({ me }: { readonly me: ActingPerson }): ReactNode {
  const menuId = useId();
  const menu = useRef<HTMLDivElement>(null);
  const handle = useReader(me)?.handle;
  const edges = useSteadyQuery({ query: NoticesDocument, variables: { id: me.id } })[0].data?.user?.notices?.edges;
  const [{ data: found }] = useSteadyQuery({
    query: MentionsDocument,
    variables: { text: `@${handle}` },
    pause: !handle,
  });
  const muted = useAvoided('mutes');
  const mentions = found?.searchStatuses?.nodes.filter((status) => !muted?.has(status?.author?.id ?? ''));
  const notices = noticesIn(edges ?? [], mentions ?? [], me.id, ownFriendsOf(me.id));
  const [seenAt, setSeenAt] = useSeenAt(me.id, edges === undefined ? null : (notices[0]?.time ?? BEGINNING));
  const isNew = ({ time }: Notice): boolean => seenAt !== null && Date.parse(time) > Date.parse(seenAt);
  const count = notices.filter(isNew).length;
  const label = count === 0 ? 'Notifications' : `Notifications, ${count} new`;
  return (
    <div>
      <button type="button" className="icon-button bell" aria-label={label} title={label} popoverTarget={menuId}>
        <Bell size={16} aria-hidden />
        {count === 0 ? null : <span className="bell-count">{count}</span>}
      </button>
      <div
        ref={menu}
        id={menuId}
        popover="auto"
        className="menu notifications"
        role="group"
        aria-label="Notifications"
        // Marked as seen when the list closes, so that what is new stays marked while it is read.
        onToggle={(event) => {
          if (event.newState === 'closed' && notices[0] !== undefined) setSeenAt(notices[0].time);
        }}
      >
        {notices.length === 0 ? (
          <p className="faint">Likes, replies, mentions and new friends will appear here.</p>
        ) : null}
        <ol>
          {notices.map((notice) => (
            <li key={notice.key} data-new={isNew(notice) || undefined}>
              <NoticeLink notice={notice} onOpen={() => menu.current?.hidePopover()} />
              {notice.path === 'friendRequests' && (
                <div className="buttons">
                  <Friendship person={notice.person} isBrief />
                </div>
              )}
            </li>
          ))}
        </ol>
      </div>
    </div>
  );
}

/** By the path of `User.notices`. Mentions are found by a search. */
const DONE: Readonly<Record<string, string>> = {
  friendRequests: 'asks to be your friend',
  friends: 'is now your friend',
  'statuses.likedBy': 'likes your status',
  'statuses.replies': 'replied',
  mention: 'mentioned you',
};

function NoticeLink({ notice, onOpen }: { readonly notice: Notice; readonly onOpen: () => void }): ReactNode {
  const { person, status, time } = notice;
  const target =
    status === null
      ? ({ to: '/u/$id', params: { id: person.id } } as const)
      : ({ to: '/s/$id', params: { id: status.id } } as const);
  return (
    <Link {...target} className="notification" onClick={onOpen}>
      <Avatar of={person} />
      <span>
        <bdi>{person.name}</bdi> {DONE[notice.path]}{' '}
        {status === null ? null : <bdi className="faint">{beginningOf(status.text, 80)}</bdi>}
      </span>
      <Time iso={time} />
    </Link>
  );
}

/** The acting person. If that person is deleted, the reader no longer acts as them. */
function useReader({ id }: ActingPerson): PersonLineFragment | null {
  const [{ data, error, stale }] = useSteadyQuery({ query: PersonByIdDocument, variables: { id } });
  // A node that is cut off may not know the person yet.
  const isDeleted = !useIsCutOff() && data?.user === null && error === undefined && !stale;
  useEffect(() => {
    if (isDeleted) actAs(null);
  }, [isDeleted]);
  return data?.user ?? null;
}

/**
 * The time of the latest notice that a person has seen in this browser. At the first visit, all existing notices count as seen. `latest`:
 * the time of the newest notice; null until it is known. Only times of the cluster are compared, because the reader's clock may be wrong.
 */
function useSeenAt(id: string, latest: string | null): readonly [string | null, (time: string) => void] {
  const key = `${SEEN_KEY}.${id}`;
  const [, setChanges] = useState(0);
  useEffect(() => {
    if (latest !== null && browserStorage.getItem(key) === null) browserStorage.setItem(key, latest);
  }, [key, latest]);
  const remember = (time: string): void => {
    browserStorage.setItem(key, time);
    setChanges((before) => before + 1);
  };
  return [browserStorage.getItem(key) ?? latest, remember];
}

/** A notification for the reader: another person asks to be or became their friend, liked or answered one of their statuses, or mentioned them. */
interface Notice {
  readonly key: string;
  readonly path: string;
  readonly time: string;
  readonly person: PersonLineFragment;
  /** The status that was liked, the reply, or the status with the mention. */
  readonly status: { readonly id: string; readonly text: string } | null;
}

/**
 * The notices of the cluster with the mentions among them, newest first. A reply that mentions the reader is listed once. `own`: the people
 * whom the reader has befriended, which is no news.
 */
export function noticesIn(
  edges: readonly NoticeFragment[],
  mentions: NonNullable<MentionsQuery['searchStatuses']>['nodes'],
  me: string,
  own: ReadonlySet<string>,
): readonly Notice[] {
  const mentioned = mentions
    .filter((node) => !edges.some((edge) => edge.node?.id === node?.id))
    .map((node) => ({ path: 'mention', time: node?.createdAt ?? '', node, from: null }));
  return [...edges, ...mentioned]
    .flatMap(({ path, time, node, from }) => {
      const person = node?.__typename === 'Status' ? node.author : node;
      if (!person || person.id === me || (path === 'friends' && own.has(person.id))) return [];
      const status = [node, from].find((entity) => entity?.__typename === 'Status') ?? null;
      return [{ key: `${path} ${person.id} ${status?.id}`, path, time, person, status }];
    })
    .toSorted((a, b) => Date.parse(b.time) - Date.parse(a.time));
}
