import type { NodeService } from '#server/cluster/node-service.ts';
import type { AssociationDeclaration } from '#server/graph/declarations.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';
import type { ReadRights } from '#server/graph/rules/read-rights.ts';
import type { ListHistory } from '#server/graph/rules/restricted-list.ts';

/** What earlier schemas have left in the graph. It decides whether an association can be read from its other end. */
export type SchemaHistory = Pick<NodeService, 'isPaired' | 'wasList' | 'storedSchema'>;

/** The type of the edges back. Null if there is none, or if associations from before a change of the schema may lack these edges or have several. */
export function inverseOf(
  history: Omit<SchemaHistory, 'storedSchema'>,
  { type, inverse }: Pick<AssociationDeclaration, 'type' | 'inverse'>,
): AssociationType | null {
  return history.isPaired(type) && !history.wasList(type) ? inverse : null;
}

/** Whether each such association leads to an existing entity of the right type. */
export function isIntact(
  history: Omit<SchemaHistory, 'wasList'>,
  { type, inverse, toType }: Pick<AssociationDeclaration, 'type' | 'inverse' | 'toType'>,
): boolean {
  const hadOtherTypes = (history.storedSchema()?.associations.get(type)?.toType ?? toType) !== toType;
  return inverse !== null && history.isPaired(type) && !hadOtherTypes;
}

export function listHistoryOf(history: SchemaHistory, rights: ReadRights): ListHistory {
  return {
    leadsBack: (type) => {
      const { inverse } = rights.listOf(type);
      return inverse !== null && history.isPaired(type) && !history.wasList(inverse);
    },
    hasDeclaredOwners: (type) => {
      const { fromType } = rights.listOf(type);
      return (history.storedSchema()?.associations.get(type)?.fromType ?? fromType) === fromType;
    },
  };
}
