import type { AssociationDeclaration } from '#server/graph/declarations.ts';
import type { EntityId } from '#server/graph/identifiers.ts';

export interface IdsKey {
  readonly association: AssociationDeclaration;
  readonly from: EntityId;
  /** Tells apart what is read of the list. */
  readonly question: string;
}

/** Some entries of a list. */
export interface EntryIds {
  readonly ids: readonly EntityId[];
  /** For each of them, the end of one single association. Empty if none was asked for. */
  readonly ends: readonly EntityId[];
}

/**
 * What a loop reads of each entry of a list is often the same for all clients, although their answers differ: which
 * replies to an event say "going", or whose they are. Such ids are cached between requests.
 */
export interface IdsCache {
  /** `read` must decide no rule, and know nothing about the client. So the result may name hidden entities. */
  idsOf(key: IdsKey, read: () => EntryIds): EntryIds;
}
