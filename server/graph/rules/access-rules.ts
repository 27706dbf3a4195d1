import type { AssociationType, EntityId, EntityType } from '../identifiers.ts';
import type { Conditions } from '../query/indexed-query.ts';

/** The rights to read and change the graph, as the SDL declares them with `@subject`, `@access` and `@deny`. */
export interface AccessRules {
  /** Null: clients are nobody, and no rule has a path. */
  readonly subject: SubjectProperty | null;
  /** Types that are not here have no rules. */
  readonly types: ReadonlyMap<EntityType, Rules<EntityRight>>;
  /** By type and name. They apply in addition to those of the entity. */
  readonly properties: ReadonlyMap<EntityType, ReadonlyMap<string, Rules<PropertyRight>>>;
  /** By the type of the end that declares them. Associations that are not here follow the rules of the entities that they belong to. */
  readonly associations: ReadonlyMap<AssociationType, AssociationRules>;
  /** Who may read a list with `@through`, by type and field. */
  readonly lists: ReadonlyMap<EntityType, ReadonlyMap<string, Rule>>;
}

/** The property that names the entity of a client: its value is the subject of the client's token. */
export interface SubjectProperty {
  readonly type: EntityType;
  readonly property: string;
  /** Where its values are stored as keys (`KeySpace`). */
  readonly space: string;
}

export const entityRights = ['read', 'create', 'update', 'delete'] as const;
export type EntityRight = (typeof entityRights)[number];
export const propertyRights = ['read', 'write'] as const;
export type PropertyRight = (typeof propertyRights)[number];
export const associationRights = ['read', 'add', 'remove'] as const;
export type AssociationRight = (typeof associationRights)[number];

export type Rules<Right extends string> = Readonly<Record<Right, Rule>>;

/** Without grants, `add` and `remove` take the right to change the entities that the association belongs to. */
export interface AssociationRules extends Rules<AssociationRight> {
  /** The field that declares them, such as `Photo.likedBy`. */
  readonly field: string;
}

/** Who has one right: the clients for whom a grant holds, and no denial. */
export interface Rule {
  /** Empty: nobody. Null: everybody, but for changes, the subject must have an entity. */
  readonly grants: readonly Clause[] | null;
  readonly denials: readonly Clause[];
}

export const noRule: Rule = { grants: null, denials: [] };

export function isOpen({ grants, denials }: Rule): boolean {
  return grants === null && denials.length === 0;
}

export function clausesOf({ grants, denials }: Rule): readonly Clause[] {
  return [...(grants ?? []), ...denials];
}

/** A grant or a denial. It holds if its path leads to the subject, and the entity at which the rule stands meets its conditions. */
export interface Clause {
  /** As the SDL states it, such as `group.members`. */
  readonly text: string;
  /** For associations: the path begins at the other end (`target`). */
  readonly isFromTarget: boolean;
  /** Without any, the entity itself is the subject. Null: there is no path, so the clause is about everybody. */
  readonly steps: readonly AccessStep[] | null;
  readonly where: Conditions;
  /** The path must lead to one of these entities instead of the subject. */
  readonly ends?: readonly EntityId[];
  /** A module states it, and not the app. */
  readonly isBuiltIn?: boolean;
}

export interface AccessStep {
  readonly type: AssociationType;
  readonly single: boolean;
}

/** Where a path goes on after a list, it follows the newest entries, and no more entities than this at once. */
export const followedMax = 100;

export function goesOnAfterList({ steps }: Pick<Clause, 'steps'>): boolean {
  return steps?.slice(0, -1).some(({ single }) => !single) === true;
}
