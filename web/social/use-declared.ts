import { useQuery } from 'urql';
import { useSteadyQuery } from '../connection/steady-query.ts';
import { DeclaredDocument } from '../generated/graphql.ts';

/** The entity types of the cluster. */
export function useDeclared() {
  return useSteadyQuery({ query: DeclaredDocument });
}

/** Whether there are users and statuses; null until a node has answered. Without them, it refuses every query about people. */
export function useIsSocial(): boolean | null {
  return useDeclared()[0].data?.declared.social ?? null;
}

/** Whether an app has declared the type. */
export function isOwnType({ type }: { readonly type: string }): boolean {
  return !/^(User|Status|(Instaface)?Job)$/.test(type);
}

export function useHasOwnTypes(): boolean {
  return useDeclared()[0].data?.declared.entityTypes.some(isOwnType) ?? false;
}

/** Whether the console begins with the data of an app. It then has no Home of its own. */
export function useBeginsWithData(): boolean {
  return [useHasOwnTypes(), useIsSocial() === false].includes(true);
}

/** Whether friendships are asked for and accepted, as in clusters with accounts. Null until a node has answered. */
export function useAsksForFriends(): boolean | null {
  return useHaveUsersList('asks');
}

export function useHaveUsersList(associationType: string): boolean | null {
  const [{ data }] = useQuery({ query: DeclaredDocument });
  if (data === undefined) return null;
  const user = data.declared.entityTypes.find(({ type }) => type === 'User');
  return user?.associations.some(({ type }) => type === associationType) ?? false;
}

/** Whether statuses have replies; null until a node has answered. They have none if an app has declared something else under their names. */
export function useHaveReplies(): boolean | null {
  const [{ data, error }] = useQuery({ query: DeclaredDocument });
  if (data === undefined && error === undefined) return null;
  const status = data?.declared.entityTypes.find(({ type }) => type === 'Status');
  return status?.associations.some(({ type }) => type === 'repliedby') ?? false;
}
