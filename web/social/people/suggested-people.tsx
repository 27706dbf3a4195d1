import type { ReactNode } from 'react';
import { useSteadyQuery } from '../../connection/steady-query.ts';
import { SuggestedPeopleDocument } from '../../generated/later/graphql.ts';
import { ErrorPanel } from '../../parts/states.tsx';
import { Friendship } from './friendship.tsx';
import { PersonLine } from './person-line.tsx';
import { useAvoided } from './use-avoided.ts';

/** For a reader without friends: those who know the most people, and other newcomers. */
export function SuggestedPeople({ id, onUse }: { readonly id: string; readonly onUse?: () => void }): ReactNode {
  const [{ data, error }, readAgain] = useSteadyQuery({
    query: SuggestedPeopleDocument,
    requestPolicy: 'cache-and-network',
  });
  const [blocked, muted] = [useAvoided('blocks'), useAvoided('mutes')];
  const found = [...(data?.mostConnected ?? []), ...(data?.users?.nodes ?? [])].filter((person) => person !== null);
  const people = new Map(found.map((person) => [person.id, person]));
  for (const other of [id, ...(blocked?.keys() ?? []), ...(muted?.keys() ?? [])]) people.delete(other);
  return (
    <section className="suggested" aria-label="People to befriend" onClickCapture={onUse}>
      <h2>People to befriend</h2>
      <ErrorPanel error={error} onRetry={readAgain} />
      {data && people.size === 0 ? <p className="faint">Nobody else is here yet. Send this page to a friend.</p> : null}
      {[...people.values()].slice(0, 4).map((person) => (
        <PersonLine key={person.id} person={person}>
          <Friendship person={person} isBrief />
        </PersonLine>
      ))}
    </section>
  );
}
