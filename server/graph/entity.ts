import type { AssociationType, EntityId, EntityType, LogIndex, TimeMs } from './identifiers.ts';

export type JsonValue = string | number | boolean | null | readonly JsonValue[] | { readonly [key: string]: JsonValue };
export type Properties = { readonly [name: string]: JsonValue };

export interface Entity {
  readonly id: EntityId;
  readonly type: EntityType;
  /** Every key-value property; none is null. */
  readonly properties: Properties;
  readonly createdAt: TimeMs;
  readonly updatedAt: TimeMs;
  /** The index of the commit that last changed this entity. */
  readonly version: LogIndex;
  /** The idempotency key of the large deletion under way, else null. Meanwhile the entity and its dependents count as absent. */
  readonly deletingKey: string | null;
}

/** One direction of an edge; its inverse is another Association, written in the same commit. */
export interface Association {
  readonly from: EntityId;
  readonly type: AssociationType;
  readonly to: EntityId;
  readonly time: TimeMs;
  readonly properties: Properties;
  /** The index of the commit that last changed it. */
  readonly version: LogIndex;
}

/** A position in a list that is ordered newest first: by time, then by `to`, both descending. */
export type ListPosition = {
  readonly time: TimeMs;
  readonly to: EntityId;
};

/**
 * The hidden property with which a person signs in. Only `modules/accounts` reads and writes it. The engine keeps it
 * from clients, also on a node without accounts, and it does not count towards the limits of properties.
 */
export const credentialsProperty = '__account';
/** Tells from which row of a file an entity was made (`server/modules/import-marks`). Queries do not show it. */
export const importMarkProperty = '__imported as';
/** Tells that a status was posted as a reply (`server/modules/social`). `properties` does not show it. */
export const replyMarkProperty = '__reply';
