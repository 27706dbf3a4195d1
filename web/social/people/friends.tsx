import { Search } from 'lucide-react';
import { useState, type ReactNode } from 'react';
import { useSteadyQuery } from '../../connection/steady-query.ts';
import { FoundFriendsDocument, MutualFriendsDocument, PersonFriendsDocument } from '../../generated/later/graphql.ts';
import { PagedList } from '../lists/paged-list.tsx';
import { useEdgesTo } from './friendship.tsx';
import { PersonLine, personSince } from './person-line.tsx';
import { AFTER_TYPING_MS, useSettled } from './person-picker.tsx';

/** The friends of a person, the latest first, or those with a name. */
export function Friends({ id }: { readonly id: string }): ReactNode {
  const [text, setText] = useState('');
  const isFriend = Boolean(useEdgesTo(id)?.friend);
  const wanted = useSettled(text.trim(), AFTER_TYPING_MS);
  return (
    <>
      <div className="picker">
        <Search size={16} aria-hidden />
        <input
          type="search"
          aria-label="Search friends"
          placeholder="Search friends"
          value={text}
          onChange={({ target }) => setText(target.value)}
        />
      </div>
      {wanted === '' ? (
        <PagedList
          document={PersonFriendsDocument}
          variables={{ id }}
          pick={(data) => data.user?.friends}
          render={personSince}
          empty="No friends yet."
          skeleton="line"
          news={['friend', 'friends']}
          ownAdditions={isFriend}
        />
      ) : (
        <PagedList
          document={FoundFriendsDocument}
          variables={{ id, text: wanted }}
          pick={(data) => data.searchUsers}
          render={(person) => <PersonLine person={person} />}
          empty="No friend of that name."
          isSearch
          news={['match', 'matches']}
          skeleton="line"
        />
      )}
    </>
  );
}

const MUTUAL_FRIENDS_SHOWN = 8;

/** The friends that a person has in common with the acting person. Not shown if there are none. */
export function MutualFriends(props: { readonly id: string; readonly withId: string }): ReactNode {
  const variables = { id: props.id, with: props.withId, first: MUTUAL_FRIENDS_SHOWN };
  const [result] = useSteadyQuery({ query: MutualFriendsDocument, variables });
  const mutual = result.data?.user?.mutualFriends;
  const people = (mutual?.edges ?? []).flatMap((edge) => (edge.node === null ? [] : [edge.node]));
  if (people.length === 0) return null;
  return (
    <>
      <h2>Mutual friends{mutual?.pageInfo.hasNextPage === true ? ` (first ${MUTUAL_FRIENDS_SHOWN})` : ''}</h2>
      <ol className="paged">
        {people.map((person) => (
          <li key={person.id}>
            <PersonLine person={person} />
          </li>
        ))}
      </ol>
    </>
  );
}
