import type { AssociationType, EntityType } from './identifiers.ts';

/** The rights to read and change the graph, as the SDL declares them with `@subject` and `@access`. */
export interface AccessRules {
  /** Null: clients are nobody. The rules then only reserve types for operators, and everybody else may do the rest. */
  readonly subject: SubjectProperty | null;
  /** Types that are not here have no rules. */
  readonly types: ReadonlyMap<EntityType, TypeRules>;
  /** Who may read a property, by its name, of those who may read its entity. Properties that are not here are read with the entity. */
  readonly properties: ReadonlyMap<EntityType, PropertyRules>;
  /** By the type of the end that declares them. Associations that are not here follow the rules of the entities that they belong to. */
  readonly associations: ReadonlyMap<AssociationType, AssociationRules>;
}

/** The property that names the entity of a client: its value is the subject of the client's token. */
export interface SubjectProperty {
  readonly type: EntityType;
  readonly property: string;
  /** Where its values are stored as keys (`KeySpace`). */
  readonly space: string;
}

/** What a client may do with the entities of a type. */
export const entityRights = ['read', 'create', 'update', 'delete'] as const;
export type EntityRight = (typeof entityRights)[number];
export type TypeRules = Readonly<Record<EntityRight, Allowed>>;

export type PropertyRules = ReadonlyMap<string, readonly AccessPath[]>;

/** The subjects to which one of the paths leads; an empty list: nobody. Null: everybody, but for changes, the subject must have an entity. */
export type Allowed = readonly AccessPath[] | null;

/** If `add` or `remove` is null, it takes the right to change the entities that the association belongs to. */
export interface AssociationRules {
  /** The field that declares them, such as `Photo.likedBy`. */
  readonly field: string;
  readonly add: readonly AccessPath[] | null;
  readonly remove: readonly AccessPath[] | null;
}

/** The way from an entity to the subjects that it is open to. */
export interface AccessPath {
  /** As the SDL states it, such as `group.members`. */
  readonly text: string;
  /** For associations: the path begins at the other end (`target`). */
  readonly isFromTarget: boolean;
  /** Without any, the entity itself is the subject. */
  readonly steps: readonly AccessStep[];
}

export interface AccessStep {
  readonly type: AssociationType;
  readonly single: boolean;
}
