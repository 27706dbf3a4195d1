import { useLive } from '#server/client/react.ts';
import { graph } from '../connection/page-client.ts';
import { EntityTypesDocument } from '../generated/later/graphql.ts';
import type { EntityType } from './entity-types.ts';

const none: readonly EntityType[] = [];

/** The entity types of the schema, and whether they are still being read. */
export function useEntityTypes() {
  const { data, error } = useLive(graph, EntityTypesDocument);
  return { types: data?.declared.entityTypes ?? none, isReady: data !== undefined, error };
}
