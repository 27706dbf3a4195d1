/** The entities of a seed, and the links between them. */
import type { DeclaredAssociation } from '#schema/generated/server.ts';
import type { PropertyValue } from '#server/import-export/formats/cell-values.ts';
import type { DeclaredType } from './declared-entities.ts';

/** Values by the names of declared properties. Null clears one. */
export type Values = Map<string, PropertyValue | null>;

/** An entity that must exist after the seed. */
export interface SeedEntity {
  readonly type: DeclaredType;
  readonly line: number;
  /** The file only refers to it, so the seed does not create it. */
  readonly isMentioned: boolean;
  readonly properties: Values;
  /** Properties that the type need not declare: those in the field `properties`. */
  readonly further: Values;
  links: SeedLink[];
  /** ISO 8601. */
  createdAt?: string;
  /** It is named by its id in a graph. Another graph may use the id for another entity, so the time must fit too. */
  readonly existing?: { readonly id: string; readonly createdAt: string };
}

export interface SeedLink {
  /** A field of the entity that has the link. If one end can have only one, it is that end. */
  readonly association: DeclaredAssociation;
  readonly to: SeedEntity;
  /** Where the file states it. */
  readonly line: number;
  readonly properties: Values;
}
