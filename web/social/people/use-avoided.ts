import { useSteadyQuery } from '../../connection/steady-query.ts';
import { AvoidedPeopleDocument, type PersonLineFragment } from '../../generated/graphql.ts';
import { useActingPerson } from '../actions/acting-person.ts';
import { useHasList } from '../use-declared.ts';

/** The last 1,000 people whom the reader has blocked or muted, by id. Null: they are not read yet, or the cluster has no such list. */
export function useAvoided(type: 'blocks' | 'mutes'): ReadonlyMap<string, PersonLineFragment> | null {
  const me = useActingPerson()?.id ?? '';
  const pause = useHasList('User', type) !== true || me === '';
  const [{ data }] = useSteadyQuery({ query: AvoidedPeopleDocument, variables: { me, type }, pause });
  const people = data?.associations?.edges.flatMap(({ node }) => (node?.__typename === 'User' ? [node] : []));
  return people ? new Map(people.map((person) => [person.id, person])) : null;
}
