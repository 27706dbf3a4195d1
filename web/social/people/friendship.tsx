import { UserCheck, UserPlus } from 'lucide-react';
import type { ReactNode } from 'react';
import { useSteadyQuery } from '../../connection/steady-query.ts';
import type { PersonLineFragment } from '../../generated/graphql.ts';
import {
  BefriendDocument,
  FriendshipDocument,
  UnfriendDocument,
  ChangeEntitiesDocument,
} from '../../generated/later/graphql.ts';
import { askWhoActs, useActingPerson, type ActingPerson } from '../actions/acting-person.ts';
import { unfriendLater } from '../actions/deletions.ts';
import { rememberOwnFriend } from '../actions/own-friends.ts';
import { foresee, useOwnEdge, type OwnEdgeType } from '../actions/own-edges.ts';
import { perform, type Repeated } from '../actions/perform.ts';
import { useAsksForFriends } from '../use-declared.ts';
import { useAvoided } from './use-avoided.ts';

export interface FriendshipProps {
  readonly person: PersonLineFragment;
  /** For a line in a list: short labels, and no button to block or mute. */
  readonly isBrief?: boolean;
}

/** What the reader can do about a friendship with another person. */
export function Friendship({ person, isBrief = false }: FriendshipProps): ReactNode {
  const { id, name } = person;
  const me = useActingPerson();
  const hasRequests = useAsksForFriends();
  const data = useEdgesTo(id);
  const friend = useOwnEdge('friend', id, Boolean(data?.friend));
  const asks = useOwnEdge('asks', id, Boolean(data?.asks));
  const askedBy = useOwnEdge('askedby', id, Boolean(data?.askedby));
  const blocks = useOwnEdge('blocks', id, Boolean(data?.blocks));
  if (me?.id === id || hasRequests === null) return null;
  const isPending = [friend, asks, askedBy, blocks].some((edge) => edge.isPending);
  const isOff = isPending || (me !== null && data === undefined);
  // The first button stays the same element when its text changes, so that it keeps the focus.
  const button = (text: string, act: (me: ActingPerson) => void, icon?: ReactNode): ReactNode => (
    <button
      type="button"
      className={icon !== undefined && !friend.isPresent ? 'button button-primary' : 'button'}
      aria-busy={isPending}
      aria-disabled={isOff}
      onClick={() => {
        // The reader may choose this person, who cannot befriend themselves.
        if (me === null) askWhoActs((chosen) => chosen.id === id || act(chosen));
        else if (!isOff) act(me);
      }}
    >
      {icon}
      {isBrief ? text.split(' ')[0] : text}
    </button>
  );
  const removal = (text: string, type: OwnEdgeType, done: string): ReactNode =>
    button(text, (my) => changeEdges(my, id, { add: [], remove: [type], done }));
  const befriend = (my: ActingPerson): void => setFriend(person, true, { me: my });
  const unfriend = (my: ActingPerson): void =>
    hasRequests
      ? unfriendLater(my, person)
      : setFriend(person, false, { me: my, properties: data?.friend?.properties });
  const block = (my: ActingPerson): void =>
    changeEdges(my, id, { add: ['blocks'], remove: ['friend', 'asks', 'askedby'], done: `${name} is blocked` });
  const plus = <UserPlus size={15} aria-hidden />;
  const first = (): ReactNode => {
    if (friend.isPresent) return button('Unfriend', unfriend, <UserCheck size={15} aria-hidden />);
    if (askedBy.isPresent) return button('Accept friendship', befriend, plus);
    if (asks.isPresent) return removal('Withdraw request', 'asks', 'Request withdrawn');
    return button('Add friend', hasRequests ? (my) => ask(my, person) : befriend, plus);
  };
  if (blocks.isPresent)
    return (
      <>
        <span className="faint" hidden={isBrief}>
          Blocked: neither of you sees the other’s statuses.
        </span>
        {removal('Unblock', 'blocks', `${name} is no longer blocked`)}
      </>
    );
  const mayAvoid = hasRequests && me !== null && !isBrief;
  return (
    <>
      {first()}
      {askedBy.isPresent && !friend.isPresent ? removal('Decline', 'askedby', `Request of ${name} declined`) : null}
      {mayAvoid ? <MuteButton person={person} /> : null}
      {mayAvoid ? button('Block', block) : null}
    </>
  );
}

/** The stored associations from the acting person to another one. Undefined until they are read, and if there are no two people. */
export function useEdgesTo(other: string) {
  const me = useActingPerson();
  const hasRequests = useAsksForFriends();
  const variables = { me: me?.id ?? '', other, hasRequests: hasRequests === true };
  const pause = me === null || me.id === other || hasRequests === null;
  return useSteadyQuery({ query: FriendshipDocument, variables, pause })[0].data;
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

interface FriendshipChange extends Pick<Repeated, 'me'>, Partial<Pick<Repeated, 'key'>> {
  /** Those of the friendship that is ended, so that Undo brings them back. */
  readonly properties?: Readonly<Record<string, unknown>> | undefined;
}

export function setFriend(
  person: Pick<PersonLineFragment, 'id' | 'name'>,
  isFriend: boolean,
  change: FriendshipChange,
): void {
  const { id: friend, name } = person;
  const { me, properties } = change;
  const common = { key: change.key, retry: (key: string) => setFriend(person, isFriend, { ...change, key }) };
  if (isFriend) rememberOwnFriend(me.id, friend);
  const sent = isFriend
    ? perform({
        ...common,
        input: { user: me.id, friend, properties },
        document: BefriendDocument,
        done: `Friends with ${name}`,
        refused: `Not friends with ${name}`,
      })
    : perform({
        ...common,
        input: { user: me.id, friend },
        document: UnfriendDocument,
        done: `No longer friends with ${name}`,
        refused: `Could not unfriend ${name}`,
        undo: () => setFriend(person, true, { me, properties }),
      });
  void foresee(sent, { me, type: 'friend', to: friend, isPresent: isFriend });
}

function ask(me: ActingPerson, { id, name }: PersonLineFragment): void {
  const sent = perform({
    document: BefriendDocument,
    input: { user: me.id, friend: id },
    done: `Asked ${name} to be friends`,
    refused: `Could not ask ${name}`,
    mistakes: { FORBIDDEN: 'They take no requests from you.' },
  });
  void foresee(sent, { me, type: 'asks', to: id, isPresent: true });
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
  for (const type of add) void foresee(sent, { me, type, to, isPresent: true });
  for (const type of remove) void foresee(sent, { me, type, to, isPresent: false });
}
