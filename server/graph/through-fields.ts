import type { AssociationType, EntityType } from './identifiers.ts';
import type { Conditions } from './query/indexed-query.ts';
import type { Rule } from './rules/access-rules.ts';

/** By the stored name of the entity type, then by the name of the field. Nothing of them is stored, so they are not part of the digest. */
export type ThroughFields = ReadonlyMap<EntityType, ReadonlyMap<string, ThroughField>>;

/** A list of the entities at the ends of some paths, as the SDL declares it with `@through`. */
export interface ThroughField {
  readonly name: string;
  /** The stored name of the type that has the field. */
  readonly ownerType: EntityType;
  /** The type of its items: the stored name of an entity type, or the name of a union or an interface. */
  readonly itemType: string;
  readonly paths: readonly ThroughPath[];
  /** Whether the last step of one of them has conditions. */
  readonly checksEnds: boolean;
  /** The ends of these paths are left out. */
  readonly except: readonly ThroughPath[];
  /** Whether an end is listed once for each association that leads to it in a last step. */
  readonly repeats: boolean;
  /** How many entries of each list are followed. */
  readonly width: number;
  /** For other clients, the list is empty. */
  readonly readers: Rule;
}

export interface ThroughPath {
  /** As the SDL states it, such as `following.posts`. */
  readonly text: string;
  /** Without any, the path ends at the entity itself. */
  readonly steps: readonly ThroughStep[];
  /** The types of its ends (`joinTypes`). */
  readonly toType: string;
}

export type ThroughStep = AssociationStep | FieldStep;

interface Step extends Pick<ThroughPath, 'text' | 'toType'> {
  /** The step leads only to entities that meet these conditions. They name the client as those of rules do. */
  readonly where: Conditions;
}

/** Follows the list of another field with `@through`. */
export interface FieldStep extends Step {
  readonly field: ThroughField;
}

export interface AssociationStep extends Step {
  readonly type: AssociationType;
  /** The type of the one edge that leads back from each entity of such a list. Null: an entity may be in several of these lists. */
  readonly singleInverse: AssociationType | null;
  /** The step is taken again from what it has reached, until nothing is new. */
  readonly isRepeated: boolean;
}

/** The default of `width`, and its largest value. Also the most entities that a repeated step may reach. */
export const widthMax = 10_000;

/** The fields of an edge by which such a list can be sorted. */
export const edgeOrders = ['pathCount', 'distance', 'time'] as const;
