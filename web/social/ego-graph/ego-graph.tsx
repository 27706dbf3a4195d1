import { Link, useNavigate } from '@tanstack/react-router';
import { useMemo, useRef, useState, type ReactNode } from 'react';
import { useSteadyQuery } from '../../connection/steady-query.ts';
import { EgoMapDocument, type EgoMapQuery } from '../../generated/later/graphql.ts';
import { countOf } from '../../parts/format.ts';
import { EmptyPanel, ErrorPanel, Skeleton } from '../../parts/states.tsx';
import { useSize } from '../../parts/use-width.ts';
import { NewPill } from '../lists/paged-list.tsx';
import { Avatar } from '../people/person-line.tsx';
import { EgoMap } from './ego-map.tsx';
import { EgoTools } from './ego-tools.tsx';
import { readEgoView, writeEgoView, searchThere, type EgoView } from './ego-view.ts';
import { mapPeopleOf, totalsOf, detailsOf, nameOf, type MapPerson } from './map-people.ts';
import { useActingPerson } from '../actions/acting-person.ts';
import { SuggestedPeople } from '../people/suggested-people.tsx';
import '../../styles/ego.css';

/** How many friends are read, latest first, and how many friends of each: enough for 2,000 people. A link leads to the list of all. */
const FRIENDS = 100;
const REACH = 40;

/** For the preview, which is on the first pages: so few that the node answers from what it has in memory. */
const PREVIEWED = { first: 24, reach: 12 };
const VIEW = readEgoView({});
const noChange = (): void => undefined;

export interface EgoGraphProps {
  readonly id: string;
  readonly view: EgoView;
}

/** A person with their friends, the friendships between those, and friends of friends. */
export function EgoGraph({ id, view }: EgoGraphProps): ReactNode {
  const box = useRef<HTMLDivElement>(null);
  const size = useSize(box);
  const isOwn = useActingPerson()?.id === id;
  const navigate = useNavigate();
  const [result, readAgain] = useSteadyQuery({
    query: EgoMapDocument,
    variables: { id, first: FRIENDS, reach: REACH },
  });
  const latest = result.data?.user ?? null;
  // Any change would move the whole picture, so it waits until the reader asks for it.
  const [held, setHeld] = useState<typeof latest>(null);
  if (held === null && latest !== null && !result.stale) setHeld(latest);
  const person = held ?? latest;
  const people = usePeople(person, view);
  const hasChanged = JSON.stringify(usePeople(latest ?? person, view)) !== JSON.stringify(people);
  const more = (latest?.friends?.totalCount ?? 0) - (person?.friends?.totalCount ?? 0);
  const show = (next: EgoView): void =>
    void navigate({
      to: '/u/$id',
      params: { id },
      search: { view: 'graph', ...writeEgoView(next) },
      replace: true,
      resetScroll: false,
    });
  const left = (person?.friends?.totalCount ?? 0) - (person?.friends?.edges.length ?? 0);
  const isAlone = person?.friends?.totalCount === 0;
  return (
    <div className={`ego ego-${view.as}`}>
      <NewPill onClick={() => setHeld(latest)}>
        {more > 0 ? countOf(more, 'new friend', 'new friends') : hasChanged || more < 0 ? 'Show changes' : null}
      </NewPill>
      {result.error === undefined ? null : <ErrorPanel error={result.error} onRetry={readAgain} />}
      {isAlone ? <EmptyPanel>No friends yet.</EmptyPanel> : <EgoTools view={view} onChange={show} />}
      {isAlone && isOwn ? <SuggestedPeople id={id} /> : null}
      <div ref={box} className="ego-stage">
        {person === null && result.fetching ? <Skeleton rows={8} kind="line" /> : null}
        {people.length > 0 && !isAlone && view.as === 'list' ? (
          <>
            <p>{totalsOf(people)}</p>
            <EgoList people={people} view={view} />
          </>
        ) : null}
        {people.length > 0 && !isAlone && view.as === 'map' && size !== null ? (
          <EgoMap people={people} size={size} view={view} onChange={show} />
        ) : null}
      </div>
      {left > 0 ? (
        <Link to="/u/$id" params={{ id }} search={{ view: 'friends' }} className="ego-more">
          +{countOf(left, 'more friend', 'more friends')}, as a list
        </Link>
      ) : null}
    </div>
  );
}

/** A small picture of a person among their friends. It leads to the large one. */
export function EgoPreview({ id, name }: { readonly id: string; readonly name: string }): ReactNode {
  const [{ data }] = useSteadyQuery({
    query: EgoMapDocument,
    variables: { id, ...PREVIEWED },
  });
  const people = usePeople(data?.user ?? null, VIEW);
  // Suggestions that the reader uses stay after the first friend is added, so that they can add more.
  const [isUsed, setIsUsed] = useState(false);
  if (useActingPerson()?.id === id && (isUsed || people.length === 1))
    return <SuggestedPeople id={id} onUse={() => setIsUsed(true)} />;
  return (
    <Link
      to="/u/$id"
      params={{ id }}
      search={{ view: 'graph' }}
      className="ego-preview"
      aria-label={`Graph of ${name}`}
    >
      <StillMap people={people} />
    </Link>
  );
}

function StillMap({ people }: { readonly people: readonly MapPerson[] }): ReactNode {
  const box = useRef<HTMLDivElement>(null);
  const size = useSize(box);
  return (
    <div ref={box} inert>
      {size && people.length > 0 && <EgoMap people={people} size={size} view={VIEW} onChange={noChange} />}
    </div>
  );
}

/** The same people stay the same object, so that the picture does not start again when it was only read again. */
function usePeople(person: EgoMapQuery['user'], { hops, hidden }: EgoView): readonly MapPerson[] {
  const value = useMemo(() => (person === null ? [] : mapPeopleOf(person, { hops, hidden })), [person, hops, hidden]);
  const [same, setSame] = useState(value);
  if (same === value || JSON.stringify(same) === JSON.stringify(value)) return same;
  setSame(value);
  return value;
}

const LISTED_AT_ONCE = 100;

/** The people of the picture as links to their own graphs: friends first, then those who know most of the friends. */
export function EgoList({
  people,
  view,
}: {
  readonly people: readonly MapPerson[];
  readonly view: EgoView;
}): ReactNode {
  const [shown, setShown] = useState(LISTED_AT_ONCE);
  const left = people.length - 1 - shown;
  return (
    <ol className="paged" aria-label="People in this graph">
      {people.slice(1, shown + 1).map((person) => (
        <li key={person.id} className="person-line">
          <Link to="/u/$id" params={{ id: person.id }} search={searchThere(view)} className="person-link">
            <Avatar of={person} />
            <span className="person-names">
              <bdi className="person-name">{nameOf(person)}</bdi>
              <span className="faint">{detailsOf(people, person)}</span>
            </span>
          </Link>
        </li>
      ))}
      {left <= 0 ? null : (
        <li className="paged-more">
          <button type="button" className="button" onClick={() => setShown(shown + LISTED_AT_ONCE)}>
            Show more of {countOf(left, 'person', 'people')}
          </button>
        </li>
      )}
    </ol>
  );
}
