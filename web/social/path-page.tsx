import { Link, useNavigate } from '@tanstack/react-router';
import { ArrowLeftRight } from 'lucide-react';
import type { CSSProperties, ReactNode } from 'react';
import type { CombinedError } from 'urql';
import { failureOf, isNoId } from '../connection/failure.ts';
import { useSteadyQuery } from '../connection/steady-query.ts';
import { FriendPathDocument } from '../generated/later/graphql.ts';
import type { PersonLineFragment } from '../generated/graphql.ts';
import { colourOf, hueOf } from '../parts/colours.ts';
import { countOf } from '../parts/format.ts';
import { EmptyPanel, ErrorPanel, Skeleton } from '../parts/states.tsx';
import { Avatar, PersonLine } from './people/person-line.tsx';
import { PersonPicker } from './people/person-picker.tsx';
import { usePerson } from './people/use-person.ts';
import '../styles/path.css';

/** Longest path that is searched for: at first, and after the reader asked for a longer one. */
const LENGTH_NEAR = 6;
const LENGTH_FAR = 20;
const STEP_MAX_PX = 220;

export interface PathPageProps {
  readonly from: string;
  /** Null until the reader has chosen the second person. */
  readonly to: string | null;
  readonly isFar: boolean;
}

/** How two people know each other: the shortest chain of friendships between them. */
export function PathPage({ from, to, isFar }: PathPageProps): ReactNode {
  const navigate = useNavigate();
  return (
    <div className="page path-page">
      <h1>How two people are connected</h1>
      <div className="path-ends">
        <PathEnd
          label="From"
          id={from}
          onPick={({ id }) => void navigate(to === null ? pathTo({ a: id }) : pathTo({ a: id, b: to }))}
        />
        {to === null ? (
          <span />
        ) : (
          <Link {...pathTo({ a: to, b: from })} className="icon-button" aria-label="Swap" replace>
            <ArrowLeftRight size={16} aria-hidden />
          </Link>
        )}
        <PathEnd label="To" id={to} onPick={({ id }) => void navigate(pathTo({ a: from, b: id }))} />
      </div>
      {to === null ? <EmptyPanel>Choose a second person.</EmptyPanel> : null}
      {to === null ? null : <FoundPath from={from} to={to} isFar={isFar} />}
    </div>
  );
}

function pathTo(ends: { readonly a: string; readonly b?: string }) {
  const { a, b } = ends;
  return b === undefined
    ? ({ to: '/path/$a', params: { a } } as const)
    : ({ to: '/path/$a/$b', params: { a, b } } as const);
}

interface PathEndProps {
  readonly label: string;
  readonly id: string | null;
  readonly onPick: (person: PersonLineFragment) => void;
}

function PathEnd({ label, id, onPick }: PathEndProps): ReactNode {
  const person = usePerson(id === null ? null : { id }) ?? null;
  return (
    <div className="path-end">
      <p className="faint">{label}</p>
      <div className="path-person">
        {person === null ? <span className="figure faint">{id ?? 'Not chosen'}</span> : <PersonLine person={person} />}
      </div>
      <PersonPicker label={`Change person: ${label.toLowerCase()}`} placeholder="Change person" onPick={onPick} />
    </div>
  );
}

function FoundPath(props: { readonly from: string; readonly to: string; readonly isFar: boolean }): ReactNode {
  const { from, to, isFar } = props;
  const maxLength = isFar ? LENGTH_FAR : LENGTH_NEAR;
  const [result, readAgain] = useSteadyQuery({ query: FriendPathDocument, variables: { from, to, maxLength } });
  const people = result.data?.friendPath ?? null;
  if (result.error !== undefined) return <NotAnswered error={result.error} onRetry={readAgain} />;
  if (people !== null) return <Chain people={people} />;
  if (result.fetching || result.stale || result.data === undefined) return <Skeleton rows={3} kind="line" />;
  return (
    <EmptyPanel>
      <h2>Not connected within {countOf(maxLength, 'step', 'steps')}</h2>
      {isFar ? <p>They may not be connected at all.</p> : null}
      {isFar ? null : (
        <Link to="/path/$a/$b" params={{ a: from, b: to }} search={{ far: true }} replace>
          Search up to {LENGTH_FAR} steps
        </Link>
      )}
    </EmptyPanel>
  );
}

/** An error that a retry cannot fix is shown without a button to retry. */
function NotAnswered(props: { readonly error: CombinedError; readonly onRetry: () => void }): ReactNode {
  const { code } = failureOf(props.error);
  if (code === 'NOT_FOUND' || isNoId(props.error)) return <EmptyPanel>One of the two does not exist.</EmptyPanel>;
  if (code !== 'LIMIT_EXCEEDED') return <ErrorPanel {...props} />;
  return (
    <EmptyPanel>
      <h2>The search stopped</h2>
      <p>There are too many people to check between the two.</p>
    </EmptyPanel>
  );
}

/** The path as people in a row, or in several, with a line from each to the next. */
function Chain({ people }: { readonly people: readonly PersonLineFragment[] }): ReactNode {
  const colours = people.map(({ id }) => colourOf(hueOf(id)));
  return (
    <div className="path-found">
      <div role="status">
        <h2>
          {people.length === 1 ? 'That is the same person' : countOf(people.length - 1, 'step apart', 'steps apart')}
        </h2>
      </div>
      <ol aria-label="People on the path" style={{ maxInlineSize: people.length * STEP_MAX_PX }}>
        {people.map((person, index) => (
          <li
            key={person.id}
            style={
              {
                '--before': colours[index - 1],
                '--own': colours[index],
                '--after': colours[index + 1],
              } as CSSProperties
            }
          >
            <Link to="/u/$id" params={{ id: person.id }} className="path-step">
              <span className="path-disc">
                <Avatar of={person} size={index === 0 || index === people.length - 1 ? 'large' : 'small'} />
              </span>
              <bdi className="person-name">{person.name}</bdi>
              <span className="figure faint">@{person.handle}</span>
            </Link>
          </li>
        ))}
      </ol>
    </div>
  );
}
