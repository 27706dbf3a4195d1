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
  return useHasList('User', 'asks');
}

/** Whether statuses have replies; null until a node has answered. They have none if an app has declared something else under their names. */
export function useHaveReplies(): boolean | null {
  return useHasList('Status', 'repliedby');
}

export function useHasList(entityType: 'User' | 'Status', associationType: string): boolean | null {
  const types = useDeclared()[0].data?.declared.entityTypes;
  const associations = types?.find(({ type }) => type === entityType)?.associations ?? [];
  return types === undefined ? null : associations.some(({ type }) => type === associationType);
}
