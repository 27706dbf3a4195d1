import { useSteadyQuery } from '../../connection/steady-query.ts';
import { PersonByIdDocument, type PersonLineFragment } from '../../generated/graphql.ts';
import { useIsSocial } from '../use-declared.ts';

/** The current name, handle and picture of a person. Undefined while they are loaded. Null: there is no such person, or no answer. */
export function usePerson(of: { readonly id: string } | null): PersonLineFragment | null | undefined {
  const pause = useIsSocial() !== true || of === null;
  const [{ data, error }] = useSteadyQuery({ query: PersonByIdDocument, variables: { id: of?.id ?? '' }, pause });
  return pause || (data === undefined && error !== undefined) ? null : data?.user;
}
