import { UserCheck, UserPlus } from 'lucide-react';
import type { ReactNode } from 'react';
import { urqlClient } from '../../connection/page-client.ts';
import type { PersonLineFragment } from '../../generated/graphql.ts';
import {
  BefriendDocument,
  FriendshipDocument,
  UnfriendDocument,
  ChangeEntitiesDocument,
} from '../../generated/later/graphql.ts';
import { useObservable } from '../../parts/observable.ts';
import { askWhoActs, useActingPerson, type ActingPerson, actingPerson } from '../actions/acting-person.ts';
import { friendshipWith, unfriendLater } from '../actions/deletions.ts';
import { settle, type Repeated, useOwnEdge } from '../actions/own-actions.ts';
import { rememberOwnFriend } from '../actions/own-friends.ts';
import type { OwnEdgeType } from '../actions/own-edges.ts';
import { deleting } from '../actions/own-tools.ts';
import { perform } from '../actions/perform.ts';
import { conversations } from '../conversations.ts';
import { useAsksForFriends } from '../use-declared.ts';
import { useAvoided } from './use-avoided.ts';

export interface FriendshipProps {
  readonly person: PersonLineFragment;
  /** For a line in a list: short labels, and no button to block or mute. */
  readonly isBrief?: boolean;
}

/** What the reader can do about a friendship with another person. */
export function Friendship(props: FriendshipProps): ReactNode {
  const asksForFriends = useAsksForFriends();
  if (asksForFriends === null) return null;
  return asksForFriends ? <AskedFriendship {...props} /> : <BefriendButton {...props} />;
}

export function MuteButton({ person: { id, name } }: FriendshipProps): ReactNode {
  const [me, isMuted] = [useActingPerson(), useAvoided('mutes')?.has(id)];
  if (me === null || isMuted === undefined) return null;
  const change: EdgeChanges = isMuted
    ? { add: [], remove: ['mutes'], done: `${name} is no longer muted` }
    : { add: ['mutes'], remove: [], done: `${name} is muted on Home and in your notifications` };
  return (
    <button type="button" className="button" onClick={() => changeEdges(me, id, change)}>
      {isMuted ? 'Unmute' : 'Mute'}
    </button>
  );
}

/** Adds or removes a friendship of the acting person. Not shown on their own page. */
function BefriendButton({ person, isBrief = false }: FriendshipProps): ReactNode {
  const me = useActingPerson();
  const edge = useOwnEdge('friend', person.id);
  if (me?.id === person.id) return null;
  const isFriend = edge.isPresent === true;
  const isOff = edge.isPending || (me !== null && edge.isPresent === null);
  return (
    <button
      type="button"
      className={isFriend ? 'button' : 'button button-primary'}
      aria-busy={edge.isPending}
      aria-disabled={isOff}
      onClick={() => isOff || setFriend(person.id, person.name, !isFriend)}
    >
      {isFriend ? <UserCheck size={15} aria-hidden /> : <UserPlus size={15} aria-hidden />}
      {isFriend ? 'Unfriend' : isBrief ? 'Add' : 'Add friend'}
    </button>
  );
}

/** The same where friendships are asked for and accepted. */
function AskedFriendship({ person, isBrief = false }: FriendshipProps): ReactNode {
  const me = useActingPerson();
  const { id, name } = person;
  const friend = useOwnEdge('friend', id);
  const asks = useOwnEdge('asks', id);
  const askedBy = useOwnEdge('askedby', id);
  const blocks = useOwnEdge('blocks', id);
  const isEnding = useObservable(deleting).has(friendshipWith(id));
  if (me?.id === id) return null;
  const isPending = isEnding || [friend, asks, askedBy, blocks].some((edge) => edge.isPending);
  const isOff = isPending || (me !== null && friend.isPresent === null);
  const button = (text: string, act: (me: ActingPerson) => void, icon?: ReactNode): ReactNode => (
    <button
      key={text}
      type="button"
      className={icon !== undefined && friend.isPresent !== true ? 'button button-primary' : 'button'}
      aria-busy={isPending}
      aria-disabled={isOff}
      onClick={() => {
        if (me === null) askWhoActs();
        else if (!isOff) act(me);
      }}
    >
      {icon}
      {isBrief ? text.split(' ')[0] : text}
    </button>
  );
  if (blocks.isPresent === true)
    return [
      <span key="blocked" className="faint" hidden={isBrief}>
        Blocked: neither of you sees the other’s statuses.
      </span>,
      button('Unblock', (my) =>
        changeEdges(my, id, { add: [], remove: ['blocks'], done: `${name} is no longer blocked` }),
      ),
    ];
  const block = isBrief
    ? null
    : [
        <MuteButton key="mute" person={person} />,
        button('Block', (my) =>
          changeEdges(my, id, { add: ['blocks'], remove: ['friend', 'asks', 'askedby'], done: `${name} is blocked` }),
        ),
      ];
  if (friend.isPresent === true)
    return [button('Unfriend', (my) => unfriendLater(my, person), <UserCheck size={15} aria-hidden />), block];
  if (askedBy.isPresent === true)
    return [
      button('Accept friendship', () => setFriend(id, name, true), <UserPlus size={15} aria-hidden />),
      button('Decline', (my) =>
        changeEdges(my, id, { add: [], remove: ['askedby'], done: `Request of ${name} declined` }),
      ),
      block,
    ];
  if (asks.isPresent === true)
    return button('Withdraw request', (my) =>
      changeEdges(my, id, { add: [], remove: ['asks'], done: 'Request withdrawn' }),
    );
  return [
    button('Add friend', (my) => ask(my, person), <UserPlus size={15} aria-hidden />),
    me === null ? null : block,
  ];
}

/** `properties`: those of a friendship that was ended and is begun again. */
export function setFriend(
  friend: string,
  name: string,
  isFriend: boolean,
  { properties, ...repeated }: Partial<Repeated> & { readonly properties?: Properties } = {},
): void {
  const me = repeated.me ?? actingPerson.get();
  if (me === null) {
    askWhoActs(({ id }) => {
      // The reader may choose this person, who cannot befriend themselves.
      if (id !== friend) setFriend(friend, name, isFriend);
    });
    return;
  }
  const common = {
    key: repeated.key,
    retry: (key: string) => setFriend(friend, name, isFriend, { me, key, ...(properties ? { properties } : {}) }),
  };
  if (isFriend) rememberOwnFriend(me.id, friend);
  let former: Properties = {};
  const sent = isFriend
    ? perform({
        ...common,
        input: { user: me.id, friend, ...(properties ? { properties } : {}) },
        document: BefriendDocument,
        done: `Friends with ${name}`,
        refused: `Not friends with ${name}`,
      })
    : perform({
        ...common,
        before: async () => {
          former = await propertiesOfFriendship(me.id, friend);
        },
        input: { user: me.id, friend },
        document: UnfriendDocument,
        done: `No longer friends with ${name}`,
        refused: `Could not unfriend ${name}`,
        undo: () => setFriend(friend, name, true, { me, properties: former }),
      });
  settle(sent, { me, type: 'friend', to: friend, isPresent: isFriend });
}

type Properties = Readonly<Record<string, unknown>>;

/** Read before a friendship is ended, so that Undo brings them back. */
async function propertiesOfFriendship(me: string, friend: string): Promise<Properties> {
  const { data } = await urqlClient.query(FriendshipDocument, { me, friend }, { requestPolicy: 'network-only' });
  return data?.association?.properties ?? {};
}

function ask(me: ActingPerson, { id, name }: PersonLineFragment): void {
  const sent = perform({
    document: BefriendDocument,
    input: { user: me.id, friend: id },
    done: `Asked ${name} to be friends`,
    refused: `Could not ask ${name}`,
    mistakes: { FORBIDDEN: 'They take no requests from you.' },
  });
  settle(sent, { me, type: 'asks', to: id, isPresent: true });
}

interface EdgeChanges {
  readonly add: readonly OwnEdgeType[];
  readonly remove: readonly OwnEdgeType[];
  /** The text of the toast. */
  readonly done: string;
}

/** Adds and removes associations from the reader to another person, in one commit. */
function changeEdges(me: ActingPerson, to: string, { add, done, remove }: EdgeChanges): void {
  const edgeOf = (type: OwnEdgeType) => ({ from: me.id, type, to });
  const operations = [
    ...add.map((type) => ({ addAssociation: edgeOf(type) })),
    ...remove.map((type) => ({ removeAssociation: edgeOf(type) })),
  ];
  const sent = perform({ document: ChangeEntitiesDocument, input: { operations }, done, refused: 'Not changed' });
  // A block hides replies.
  if ([...add, ...remove].includes('blocks')) void sent.then(() => conversations.askAgain());
  for (const type of add) settle(sent, { me, type, to, isPresent: true });
  for (const type of remove) settle(sent, { me, type, to, isPresent: false });
}
