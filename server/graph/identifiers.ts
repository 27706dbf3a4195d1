/** Position in the replicated log; 0 comes before the first entry. Same brand as in `consensus/core`. */
export type LogIndex = number & { readonly __brand: 'LogIndex' };
/** Same brand as in `consensus/core`. */
export type Term = number & { readonly __brand: 'Term' };
export type NodeId = string & { readonly __brand: 'NodeId' };

/** `log index × 4096 + position in the entry`: unique, ordered in time, a safe integer for 2⁴¹ entries. */
export type EntityId = number & { readonly __brand: 'EntityId' };
/** The name of a declared entity type, such as `User`. */
export type EntityType = string;
/** The type of the record of the schema (`stored-schema.ts`). No type that begins with `__` can be declared. */
export const schemaEntityType: EntityType = '__Schema';
/** The name of a declared association type, such as `friend`. */
export type AssociationType = string;
/** Milliseconds since 1970: log time (`server/cluster/leader/key-memory.ts`), or the time that a client chose for an association. */
export type TimeMs = number;

export const idsPerEntryMax = 4096;

/** The index of the entry that created an entity. */
export function createdIn(id: EntityId): LogIndex {
  return Math.floor(id / idsPerEntryMax) as LogIndex;
}
