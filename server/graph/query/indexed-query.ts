/** Queries that the database answers by the indexes of properties (`property-indexes.ts`). `where.ts` makes them from what clients ask. */
import type { AssociationType, EntityId, EntityType, TimeMs } from '../identifiers.ts';
import type { IndexOperator } from './operators.ts';
import type { WordOptions } from './search-words.ts';

/** A condition on a property with an index. The values are those of the index. */
export interface IndexCondition {
  readonly kind: 'value';
  /** The key of the index (`IndexForm`). */
  readonly property: string;
  /** The property is that of the association by which the entity is in its list. */
  readonly isOfAssociation?: boolean;
  readonly operator: IndexOperator;
  /** One; for `=` also several, of which one must be the entity's. */
  readonly values: readonly string[];
  /** In a rule: the same condition on the order of texts of 0.4.0. It is only for digests (`former-texts.ts`). */
  readonly former?: IndexCondition;
}

export type Condition =
  | IndexCondition
  | { readonly kind: 'ids'; readonly ids: readonly EntityId[] }
  /** For lists of several types. The conditions beside it can be about the properties of this one. */
  | { readonly kind: 'type'; readonly type: EntityType }
  /** A deletion of several commits has marked the entity. */
  | { readonly kind: 'deleting' }
  /** All conditions of one of the lists hold. */
  | { readonly kind: 'any'; readonly of: readonly Conditions[] }
  /** Not all of the conditions hold. */
  | { readonly kind: 'not'; readonly where: Conditions }
  | AssociatedCondition
  | TimeCondition
  | WordsCondition;

/** The searched properties of the entity have all words of a text, each as the beginning of a word or as a part of one. A text without words finds nothing. */
export interface WordsCondition extends WordOptions {
  readonly kind: 'words';
  readonly type: EntityType;
  readonly text: string;
  /** See `SearchedType`. It decides in which table the words are. */
  readonly isRanked: boolean;
}

/** The entity is in its list by an association with `since` <= time < `until`. Null: there is no such bound. */
export interface TimeCondition {
  readonly kind: 'time';
  readonly since: TimeMs | null;
  readonly until: TimeMs | null;
}

/** All of them must hold. */
export type Conditions = readonly Condition[];

/** An association leads to an entity that meets all conditions. */
export interface AssociatedCondition {
  readonly kind: 'associated';
  readonly association: AssociationType;
  /** The type of the edges back, if every association has one. By them, the entities are found from the other end. */
  readonly inverse: AssociationType | null;
  /** The type of the entities at the other end. There may be several (`joinTypes`). */
  readonly type: string;
  readonly where: Conditions;
  /** 1: the association is single, so only its newest edge counts. Absent: all count. */
  readonly newest?: 1;
  /** Entities of several types have this association, so the edges back also lead to other types than the one that is asked for. */
  readonly isShared?: boolean;
  /** Its keys find the entries that may match (`named-keys.ts`). */
  readonly combination?: KeyedCombination;
  /** In a rule: this follows a repeated step for the second time, the third, and so on (`repeated-steps.ts`). */
  readonly repetition?: number;
}

/** A unique combination whose keys are complete: every entity that has all parts holds its key. */
export type KeyedCombination = {
  readonly type: EntityType;
  readonly space: string;
  /** Both are in the order of the key. */
  readonly properties: readonly KeyedProperty[];
  readonly associations: readonly AssociationType[];
};

export type KeyedProperty = {
  readonly name: string;
  readonly kind: string;
  /** No entity has a value of a former kind. */
  readonly hasOneKind: boolean;
};

export interface Direction {
  readonly isDescending: boolean;
  /** A missing value counts as greater than all others. Absent: it counts as smaller. */
  readonly isMissingGreatest?: boolean;
}

export interface IndexOrder extends Direction {
  readonly property: string;
  /** As in `IndexCondition`. */
  readonly isOfAssociation?: boolean;
}

/** A position in a sorted list. Entities with the same values are sorted by id, in the direction of the last order. */
export interface IndexPosition {
  /** The value by which the list is sorted, or all of them if there are several. Null: it is sorted by id alone. */
  readonly value: string | readonly string[] | null;
  readonly id: EntityId;
}

/** The list of the entities to which associations of one type lead from an entity. */
export interface IndexedList {
  readonly from: EntityId;
  readonly association: AssociationType;
  /** Each association is known to lead to an existing entity of the right type, so the database need not check that. */
  readonly isIntact?: boolean;
}

interface Asked {
  /** In a list, there may be several (`joinTypes`). Only properties of the associations can then be asked for. */
  readonly type: string;
  /** Only entities of this list; null: all of the type. */
  readonly within: IndexedList | null;
  readonly where: Conditions;
  /** This many conditions at the end of `where` are those of rules. The client cannot change them, so counts check them for any number of entities. */
  readonly ruleConditions?: number;
}

/** The entities of a type that meet all conditions: in the order of properties with an index, or newest first. */
export interface IndexedQuery extends Asked {
  readonly kind: 'indexed';
  /** Several: entities with the same value are sorted by the next one. */
  readonly order: IndexOrder | readonly IndexOrder[] | null;
  /** Without an order: the smallest id comes first. */
  readonly isOldestFirst?: boolean;
  /** Exclusive. */
  readonly after: IndexPosition | null;
  readonly length: number;
}

export interface IndexedCountQuery extends Asked {
  readonly kind: 'count-indexed';
}

/** The numbers of the entities that meet all conditions, in groups of the same values. */
export interface GroupsQuery extends Asked {
  readonly kind: 'groups';
  /** The keys of indexes, and single associations. Without any, all entities are one group. */
  readonly by: readonly (string | GroupedAssociation)[];
  /** The key of the index whose values are added up and compared. Null: the entities are only counted. */
  readonly of: string | null;
  /** The order of the groups. Default: the largest first. Ties are sorted by their ascending values. */
  readonly order?: GroupOrder;
  /** The most groups. */
  readonly length: number;
}

/** A single association by whose end entities are grouped. Its value in a group is `endValue`. */
export interface GroupedAssociation {
  readonly association: AssociationType;
  /** An entity that does not meet these conditions counts as one without the association. They say that it has one, and that the client may see it. */
  readonly when: Conditions;
}

export interface GroupOrder extends Direction {
  /** The groups are sorted by the sum of the index with this key, or by their counts if it is null. A group without values has no sum. */
  readonly sumOf: string | null;
}

export const largestFirst: GroupOrder = { sumOf: null, isDescending: true };

export interface Group {
  /** The values by which the entities are grouped, as the indexes hold them. */
  readonly values: readonly string[];
  /** One of the entities. Its properties show the values. */
  readonly example: EntityId;
  readonly count: number;
  /** How many of them have a value; their sum, which is not finite if they are too large; the smallest and the greatest one as the index holds them. */
  readonly present: number;
  readonly sum: number;
  readonly least: string | null;
  readonly greatest: string | null;
}

export type AnyIndexedQuery = IndexedQuery | IndexedCountQuery | GroupsQuery;

export function ordersOf({ order }: Pick<IndexedQuery, 'order'>): readonly IndexOrder[] {
  if (order === null) return [];
  return 'property' in order ? [order] : order;
}

/** Whether entities with the same values are sorted by ascending id. */
export function hasAscendingIds(query: Pick<IndexedQuery, 'order' | 'isOldestFirst'>): boolean {
  const last = ordersOf(query).at(-1);
  return last === undefined ? query.isOldestFirst === true : !last.isDescending;
}

/** The same list, read from its end. */
export function reversed(query: IndexedQuery): IndexedQuery {
  const [first, ...others] = ordersOf(query).map((order) => ({ ...order, isDescending: !order.isDescending }));
  if (first === undefined) return { ...query, isOldestFirst: query.isOldestFirst !== true };
  return { ...query, order: others.length === 0 ? first : [first, ...others] };
}

/** The query, with other conditions under which its grouped associations count. */
export function withGroupedWhen(query: GroupsQuery, change: (when: Conditions) => Conditions): GroupsQuery {
  return { ...query, by: query.by.map((key) => (typeof key === 'string' ? key : { ...key, when: change(key.when) })) };
}

/** The conditions of all associations by which a query groups. */
export function groupedWhen({ by }: Pick<GroupsQuery, 'by'>): Conditions {
  return by.flatMap((key) => (typeof key === 'string' ? [] : key.when));
}

/** Whether a condition needs the association by which the entity is listed. */
export function isAboutEdge(condition: Condition): boolean {
  switch (condition.kind) {
    case 'value':
      return condition.isOfAssociation === true;
    case 'time':
      return true;
    case 'any':
      return condition.of.some((where) => where.some(isAboutEdge));
    case 'not':
      return condition.where.some(isAboutEdge);
    case 'ids':
    case 'type':
    case 'deleting':
    case 'words':
    case 'associated':
      return false;
  }
}

/** How many groups of an aggregate can be listed and counted. */
export const groupsMax = 10_000;
