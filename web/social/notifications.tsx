import { Link } from '@tanstack/react-router';
import { Bell } from 'lucide-react';
import { useEffect, useId, useRef, useState, type ReactNode } from 'react';
import { useClient, type AnyVariables } from 'urql';
import {
  FriendRequestsDocument,
  MentionsDocument,
  NotificationsDocument,
  ReplyNotificationsDocument,
} from '../generated/later/graphql.ts';
import type {
  FriendRequestsQuery,
  MentionsQuery,
  NotificationsQuery,
  ReplyNotificationsQuery,
} from '../generated/later/graphql.ts';
import { beginningOf } from '../parts/format.ts';
import { Time } from '../parts/time.tsx';
import { PersonByIdDocument, type PersonLineFragment } from '../generated/graphql.ts';
import { actAs, actingPerson, type ActingPerson } from './actions/acting-person.ts';
import { ownFriendsOf } from './actions/own-actions.ts';
import { Avatar } from './people/person-line.tsx';
import { useAsksForFriends, useHaveReplies } from './use-declared.ts';
import { useLiveQuery, type LiveQueryOptions } from './use-changes.ts';
import '../styles/notifications.css';

type Reader = NonNullable<NotificationsQuery['user']>;

const SEEN_KEY = 'instaface.notices-seen';
const BEGINNING = new Date(0).toISOString();

/** A button with the number of new friendships, likes, replies and mentions, and a list of the latest. */
export function Notifications({ me }: { readonly me: ActingPerson }): ReactNode {
  const reader = useReader(me);
  const { isKnown, replied } = useReplied(me.id);
  const menuId = useId();
  const menu = useRef<HTMLDivElement>(null);
  const requests = useRequests(me.id);
  const mentions = useMentions(reader?.handle ?? null);
  const notices =
    reader !== null && isKnown ? noticesIn(reader, { own: ownFriendsOf(me.id), replied, requests, mentions }) : null;
  const [seenAt, setSeenAt] = useSeenAt(me.id, notices === null ? null : (notices[0]?.time ?? BEGINNING));
  const count = newCount(notices ?? [], seenAt);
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
          if (event.newState === 'closed' && notices?.[0] !== undefined) setSeenAt(notices[0].time);
        }}
      >
        {notices === null || notices.length === 0 ? (
          <p className="faint">Likes, replies, mentions and new friends will appear here.</p>
        ) : null}
        <ol>
          {notices?.map((notice) => (
            <li key={notice.key} data-new={Date.parse(notice.time) > Date.parse(seenAt) || undefined}>
              <NoticeLink notice={notice} onOpen={() => menu.current?.hidePopover()} />
            </li>
          ))}
        </ol>
      </div>
    </div>
  );
}

const DONE = {
  request: 'asks to be your friend',
  friend: 'is now your friend',
  like: 'likes your status',
  reply: 'replied',
  mention: 'mentioned you',
} as const;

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
        <bdi>{person.name}</bdi> {DONE[notice.kind]}{' '}
        {status === null ? null : <bdi className="faint">{beginningOf(status.text, 80)}</bdi>}
      </span>
      <Time iso={time} />
    </Link>
  );
}

/** The acting person with everything that notifications are about, kept up to date. So graphcache gets a new name, and a deletion is noticed. */
function useReader(me: ActingPerson): Reader | null {
  const client = useClient();
  const checkDeletion = async (): Promise<void> => {
    // The node may not have the newest commit yet. This request asks for it.
    const { data } = await client.query(PersonByIdDocument, { id: me.id }, { requestPolicy: 'network-only' });
    if (data?.user === null && actingPerson.get()?.id === me.id) actAs(null);
  };
  const data = useLiveData({
    query: NotificationsDocument,
    variables: { id: me.id },
    onAnswer: ({ user }) => {
      if (user === null) void checkDeletion();
    },
  });
  return data?.user?.id === me.id ? data.user : null;
}

/** The replies to the statuses of a person, kept up to date. */
function useReplied(id: string) {
  const haveReplies = useHaveReplies();
  const data = useLiveData({ query: ReplyNotificationsDocument, variables: { id }, isPaused: haveReplies !== true });
  const replied = data?.user?.id === id ? data.user : null;
  return { isKnown: haveReplies === false || replied !== null, replied };
}

type Requests = NonNullable<FriendRequestsQuery['associations']>['edges'];

/** Who asks for a friendship, kept up to date. */
function useRequests(id: string): Requests {
  const isPaused = useAsksForFriends() !== true;
  return useLiveData({ query: FriendRequestsDocument, variables: { id }, isPaused })?.associations?.edges ?? [];
}

type Mentions = NonNullable<MentionsQuery['searchStatuses']>['nodes'];

/** The latest statuses that mention a person, kept up to date. */
function useMentions(handle: string | null): Mentions {
  const data = useLiveData({ query: MentionsDocument, variables: { text: `@${handle}` }, isPaused: handle === null });
  return data?.searchStatuses?.nodes ?? [];
}

/** The latest answer to a live query; null until there is one for these variables. */
function useLiveData<Data, Variables extends AnyVariables>(options: LiveQueryOptions<Data, Variables>): Data | null {
  const of = JSON.stringify(options.variables);
  const [latest, setLatest] = useState<{ readonly of: string; readonly data: Data } | null>(null);
  const onAnswer = (data: Data): void => {
    setLatest({ of, data });
    options.onAnswer?.(data);
  };
  useLiveQuery({ ...options, onAnswer });
  return latest?.of === of ? latest.data : null;
}

/**
 * The time of the latest notice that a person has seen in this browser. At the first visit, all existing notices count as seen. `latest`:
 * the time of the newest notice; null until it is known. Only times of the cluster are compared, because the reader's clock may be wrong.
 */
function useSeenAt(id: string, latest: string | null): readonly [string, (time: string) => void] {
  const key = `${SEEN_KEY}.${id}`;
  const [, setChanges] = useState(0);
  useEffect(() => {
    if (latest !== null && localStorage.getItem(key) === null) localStorage.setItem(key, latest);
  }, [key, latest]);
  const remember = (time: string): void => {
    localStorage.setItem(key, time);
    setChanges((before) => before + 1);
  };
  return [localStorage.getItem(key) ?? latest ?? BEGINNING, remember];
}

/** A notification for the reader: another person asks to be or became their friend, liked or answered one of their statuses, or mentioned them. */
export interface Notice {
  readonly key: string;
  readonly kind: 'request' | 'friend' | 'like' | 'reply' | 'mention';
  readonly time: string;
  readonly person: PersonLineFragment;
  /** The status that was liked, the reply, or the status with the mention. */
  readonly status: { readonly id: string; readonly text: string } | null;
}

const NOTICES_MAX = 30;

interface Noticed {
  /** People whom the reader has befriended. These friendships are left out. */
  readonly own: ReadonlySet<string>;
  /** The replies to the reader's statuses; null if they are not known. */
  readonly replied: ReplyNotificationsQuery['user'];
  readonly requests?: Requests;
  readonly mentions?: Mentions;
}

/** The latest friendships, likes, replies and mentions, newest first. A reply that mentions the reader is listed once. */
export function noticesIn(
  user: NonNullable<NotificationsQuery['user']>,
  { own, replied, requests = [], mentions = [] }: Noticed,
): readonly Notice[] {
  const asked = requests.flatMap(({ time, node }): Notice[] =>
    node?.__typename === 'User'
      ? [{ key: `request ${node.id}`, kind: 'request', time, person: node, status: null }]
      : [],
  );
  const friends = (user.friends?.edges ?? []).flatMap(({ time, node }): Notice[] =>
    node === null || own.has(node.id)
      ? []
      : [{ key: `friend ${node.id}`, kind: 'friend', time, person: node, status: null }],
  );
  const statuses = (user.statuses?.edges ?? []).flatMap(({ node }) => (node === null ? [] : [node]));
  const likes = statuses.flatMap((status) =>
    (status.likedBy?.edges ?? []).flatMap(({ time, node }): Notice[] =>
      node === null || node.id === user.id
        ? []
        : [{ key: `like ${status.id} ${node.id}`, kind: 'like', time, person: node, status }],
    ),
  );
  const answered = (replied?.statuses?.edges ?? []).flatMap(({ node }) => node?.replies?.edges ?? []);
  const replies = answered.flatMap(({ time, node }): Notice[] => {
    const person = node?.author ?? null;
    return node === null || person === null || person.id === user.id
      ? []
      : [{ key: `reply ${node.id}`, kind: 'reply', time, person, status: node }];
  });
  const answers = new Set(replies.map(({ status }) => status?.id));
  const mentioned = mentions.flatMap((node): Notice[] => {
    const person = node?.author ?? null;
    return node === null || person === null || person.id === user.id || answers.has(node.id)
      ? []
      : [{ key: `mention ${node.id}`, kind: 'mention', time: node.createdAt, person, status: node }];
  });
  return [...asked, ...friends, ...likes, ...replies, ...mentioned]
    .toSorted((a, b) => Date.parse(b.time) - Date.parse(a.time))
    .slice(0, NOTICES_MAX);
}

/** How many came after the reader last looked. */
export function newCount(notices: readonly Notice[], seenAt: string): number {
  return notices.filter(({ time }) => Date.parse(time) > Date.parse(seenAt)).length;
}
