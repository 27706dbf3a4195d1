import { useMemo } from 'react';
import { useLive } from '#server/client/react.ts';
import { graph } from '../connection/page-client.ts';
import { useMay } from '../connection/token.ts';
import { EntityRightsDocument, type EntityRightsQuery } from '../generated/later/graphql.ts';
import { entityDocument } from './entity-documents.ts';
import type { EntityType } from './entity-types.ts';

export type Rights = NonNullable<EntityRightsQuery['declared']['rights']>;
const noRights: Rights = { update: false, delete: false, unreadable: [], add: [], remove: [] };

/**
 * An entity with the counts of its lists, and what the rules and the role of the token let the reader do with it. Both follow each change.
 * `entity` is undefined until a node has answered, and null if there is none.
 */
export function useEntity(type: EntityType, types: readonly EntityType[], id: string) {
  const query = useMemo(() => entityDocument(type, types), [type, types]);
  const { data, error } = useLive(graph, query, { id });
  const allowed = useLive(graph, EntityRightsDocument, { id });
  const byRules = allowed.data?.declared.rights ?? noRights;
  const rights = useMay('write') ? byRules : { ...noRights, unreadable: byRules.unreadable };
  return { entity: data?.entity, rights, error: error ?? allowed.error };
}
