/** Reads all entities or associations of a type, with the ids that clients see. Unlike `StoredValues`, nodes of every release can answer it. */
import type { Properties } from '../entity.ts';
import type { AssociationType, EntityType } from '../identifiers.ts';

/** The lists of one association type, at the entities of one type. */
export interface Lists {
  readonly type: EntityType;
  readonly association: AssociationType;
}

/** An entity, or an association with the id of the entity at which it starts. */
export interface Holder {
  readonly id: string;
  readonly properties: Properties;
}

export interface HeldEdge extends Holder {
  /** It is the first of its list. */
  readonly isNewest: boolean;
  /** The type of the entity at its end. It may be null if that was not asked for, or if the entity is gone. */
  readonly endType: EntityType | null;
}

export interface StoredPages {
  entities(type: EntityType): AsyncIterable<readonly Holder[]>;
  associations(lists: Lists, options?: { readonly withEndTypes: boolean }): AsyncIterable<readonly HeldEdge[]>;
  /** The entities whose list is empty. */
  withoutList(lists: Lists): AsyncIterable<readonly Pick<Holder, 'id'>[]>;
}

/** Both stop at the first hit. */
export interface StoredSearches {
  /** Whether an entity of the type passes the test. With an association type: whether one of their associations does. */
  hasProperties(
    owner: { readonly type: EntityType; readonly association: AssociationType | null },
    test: (properties: Properties) => boolean,
  ): Promise<boolean>;
  /** Whether an entity of the type has at least this many of these associations. */
  hasList(lists: Lists, length: 1 | 2): Promise<boolean>;
}

export function searchesIn(pages: StoredPages): StoredSearches {
  return {
    hasProperties: ({ type, association }, test) =>
      hasAny(association === null ? pages.entities(type) : pages.associations({ type, association }), (holder) =>
        test(holder.properties),
      ),
    hasList: (lists, length) => hasAny(pages.associations(lists), ({ isNewest }) => length === 1 || !isNewest),
  };
}

async function hasAny<Item>(pages: AsyncIterable<readonly Item[]>, test: (item: Item) => boolean): Promise<boolean> {
  for await (const page of pages) if (page.some(test)) return true;
  return false;
}
