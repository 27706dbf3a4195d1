import type { Conditions, KeyedCombination } from './query/indexed-query.ts';
import type { AccessRules } from './rules/access-rules.ts';
import type { AssociationType, EntityId, EntityType } from './identifiers.ts';
import { stringCharactersMax } from './limits.ts';
import type { JsonValue, ListPosition } from './entity.ts';
import { assert } from './errors.ts';
import { oncePer } from './once-per.ts';
import type { ThroughFields } from './through-fields.ts';

/** The scalars that a property can have, beside those of modules. */
export const propertyKinds = ['String', 'Int', 'Float', 'Boolean', 'ID', 'DateTime', 'JSON'] as const;
/** The type of a declared property's value, by the name of its scalar in the SDL. */
export type PropertyKind = (typeof propertyKinds)[number] | (string & {});

/**
 * A scalar of a module, such as `Picture`. Its values are strings that refer to something that the module stores. Only
 * entities can have such a property, it has no index, and its default is not stored.
 */
export interface ReferenceScalar {
  isValid(value: unknown): boolean;
  /** Completes the sentence «X must be …». */
  readonly wanted: string;
  /** Set if whoever has a value can download it. This is the scalar whose downloads follow the rules. */
  readonly privateKind?: string;
  /** What is stored of an input. Default: all of it. */
  stored?(input: unknown): unknown;
}

export interface PropertyDeclaration {
  /** The name under which it is stored. */
  readonly name: string;
  /** Its name in the schema, if it is stored under a former name (`@was`, `schema-names.ts`). Types have the same field. */
  readonly renamed?: string;
  readonly kind: PropertyKind;
  /** Set if the kind is a scalar of a module. */
  readonly reference?: ReferenceScalar;
  readonly list: boolean;
  /** The names that an enum allows; absent for other properties. The kind is String: they are stored as text. */
  readonly values?: readonly string[];
  /** The names of renamed values in the schema, by their stored names. */
  readonly renamedValues?: ReadonlyMap<string, string>;
  readonly required: boolean;
  /** Stored in place of a missing value, and read for entities that have none (`@default`). */
  readonly defaultValue: JsonValue | undefined;
  /** The property's `@constraint`. Absent if its kind alone decides which values it may have. */
  readonly constraint?: PropertyConstraint;
  /** The parts of `@constraint` for new values only (`evaluation/new-texts.ts`). Stored data cannot break them, so the digest lacks them. */
  readonly isNotBlank?: boolean;
  readonly isMentionable?: boolean;
  /** Entities are found and sorted by it (`@index`). Absent: they are not. */
  readonly isIndexed?: boolean;
  /** Entities are found by its words (`@search`). Absent: they are not. */
  readonly isSearched?: boolean;
  /** How many times its words count for relevance (`@search(weight: 3)`). Absent: once. */
  readonly searchWeight?: number;
  /** It is the text of a post (`@search(posts: true)`). See `SearchedType`. */
  readonly isPost?: boolean;
  /** The leader computes its value (`@computed`). Absent: clients write it. */
  readonly computed?: Computation;
}

/** How the value of a property follows from a list of its entity. See `computed/accumulator.ts`. */
export type Computation = (ComputedList & { readonly kind: 'count' }) | Summation;

interface ComputedList {
  /** The hidden property that holds the accumulator. It changes with everything that determines the value. */
  readonly key: string;
  /** The type of the entities that have the list. */
  readonly type: EntityType;
  readonly association: AssociationType;
}

/** A computation that reads each entry of its list. */
export interface Summation extends ComputedList {
  readonly kind: 'sum' | 'avg' | 'min' | 'max';
  /** The property whose values are taken. Null: each entry has the value 1, so the sum is a count. */
  readonly property: PropertyDeclaration | null;
  /** Whether the associations have the property, and not their entities. */
  readonly isOfAssociation: boolean;
  /** The entries that count. They are about nothing but the entry, so only its own changes can change the outcome. */
  readonly where: Conditions;
  /** The single associations of an entry whose presence the conditions ask for. */
  readonly followed: readonly AssociationType[];
  /** The entities of the list, and the single association that leads back from each. Null: only the associations are read. */
  readonly members: { readonly type: EntityType; readonly inverse: AssociationType } | null;
}

/** How far the leader has backfilled a computed property. It goes from the newest entity to the oldest. */
export type Progress = {
  /** All entities with greater ids are backfilled. */
  readonly entity: EntityId;
  /** The list of `entity` is backfilled up to and including this position. Null: all of it is. The name is stored. */
  readonly place: ListPosition | null;
};

/** By the keys of the computations. Those that are not here have not begun. */
export type Progresses = ReadonlyMap<string, Progress | 'done'>;

/** The values that a property may have (`@constraint`), or each value of a list. Inclusive; lengths are in characters. */
export type PropertyConstraint = { readonly [Bound in (typeof constraintBounds)[number]]?: number } & {
  /** How many values a list may have. */
  readonly maxItems?: number;
  /** For files. Their module checks both, since a value is only a path. `types` are in lower case. */
  readonly maxBytes?: number;
  readonly types?: readonly string[];
};
export const constraintBounds = ['min', 'max', 'minLength', 'maxLength'] as const;

export interface EntityDeclaration {
  readonly type: EntityType;
  readonly renamed?: string;
  /** The property that is unique within the type. */
  readonly key: string | null;
  /** Set while another property becomes the key: the former key property, whose values are still stored as keys. */
  readonly keyBefore?: string | null;
  /** Further properties that are unique within the type (`@unique`). Absent: none. */
  readonly unique?: readonly string[];
  /** The unique combinations, if there are any. */
  readonly combinations?: readonly Combination[];
  readonly properties: ReadonlyMap<string, PropertyDeclaration>;
}

export interface AssociationDeclaration {
  readonly type: AssociationType;
  readonly renamed?: string;
  /** The field that declares it, by which messages name it. Absent: it is only named as an inverse. */
  readonly field?: string;
  /** The type of the edge that the same commit writes at the other end. A symmetric type names itself. Null: nothing is written there. */
  readonly inverse: AssociationType | null;
  /**
   * Inverses that earlier schemas declared, and that edges from that time still have. If this is present, even if it is empty, the other
   * direction of an edge must be looked up: it may have one of these types, or be missing.
   */
  readonly formerInverses?: readonly AssociationType[];
  /** The type of the entities at this end. There may be several (`joinTypes`): `Comment|Photo`. */
  readonly fromType: string;
  readonly toType: string;
  /** Holds at most one edge per entity; a second is CONFLICT. */
  readonly single: boolean;
  /** It is single, but was a list in an earlier schema. So an entity may still have several edges. */
  readonly wasList?: boolean;
  /** Entities of `fromType` cannot be without it. Only for single types that have an inverse; absent otherwise. */
  readonly required?: boolean;
  /** It is required by `@constraint`, and no field of it has a `!`. So a hidden end is read as null. Writes do not depend on it. */
  readonly isNullable?: boolean;
  /**
   * The effect on the entity at which the association starts, when the entity at its other end is deleted. Absent: it only loses the
   * association. Only for single types that have an inverse.
   */
  readonly onDelete?: DeletionRule;
  /**
   * The types at this end that the schema declares now. Absent: those of `fromType`. Entities of former types still have their associations,
   * but `required` and `onDelete` no longer apply to them.
   */
  readonly boundTypes?: string;
  /** The same at both ends. Absent: any properties. */
  readonly properties?: DeclaredProperties;
}

/** The properties of an association, as an object type of the SDL declares them. */
export interface DeclaredProperties {
  /** The name of the object type. */
  readonly type: string;
  readonly properties: ReadonlyMap<string, PropertyDeclaration>;
}

/** CASCADE: the entity is deleted too. RESTRICT: the deletion is refused while there is such an entity. */
type DeletionRule = 'CASCADE' | 'RESTRICT';

/** The graph as the SDL declares it, with the directives `@entity` and `@association`. */
export interface Declarations {
  readonly entities: ReadonlyMap<EntityType, EntityDeclaration>;
  readonly associations: ReadonlyMap<AssociationType, AssociationDeclaration>;
  /** The rules of the schema. Without them, everybody may do everything. */
  readonly rules?: AccessRules;
  /** The fields with `@through`. Absent: none. */
  readonly through?: ThroughFields;
  /** The stored data that the schema gives up (`@abandon`). Absent: none. */
  readonly abandoned?: ReadonlySet<string>;
  /** The changes of rights that the schema accepts (`@open`), each as `RIGHT CHANGE`. Absent: none. */
  readonly opened?: ReadonlySet<string>;
  /** The actions that functions of the app answer, such as `Mutation.publish`. */
  readonly calls?: readonly string[];
  /** Those of them that have `@visitors`. */
  readonly visitorCalls?: readonly string[];
  /** Whether people can sign in with accounts. */
  readonly hasAccounts?: boolean;
  /** What messages call several entities of a type, such as `people`. */
  readonly plurals?: ReadonlyMap<EntityType, string>;
  /** From the record of the schema (`declarationsInForce`). Absent: every computed property counts as done. */
  readonly progresses?: Progresses;
  /** From the record too: the entity types that the schema lacks, with only their keys. That is enough to delete their entities. */
  readonly removed?: ReadonlyMap<EntityType, EntityDeclaration>;
  /** From the record too: the combinations by whose keys conditions can find entities. */
  readonly keyed?: readonly KeyedCombination[];
  /** SHA-256 of the canonical form, hex. Backfills wait until all nodes report the same. */
  readonly digest: string;
}

/** The declaration of a type whose entities may be stored, also if the schema no longer has it. */
export function storedEntityType({ entities, removed }: Declarations, type: EntityType): EntityDeclaration | undefined {
  return entities.get(type) ?? removed?.get(type);
}

const separator = '|';

/**
 * An end of an association has one entity type, or any of several, where the schema names a union or an interface. Several are written as one name,
 * sorted: `Comment|Photo`. So two ends are the same if their names are.
 */
export function joinTypes(types: Iterable<EntityType>): string {
  return [...new Set(types)].toSorted().join(separator);
}

export function typesIn(types: string): readonly EntityType[] {
  return types.includes(separator) ? types.split(separator) : [types];
}

/** Whether an entity of this type can be at an end with these types. */
export function isOneOf(types: string, type: EntityType): boolean {
  return types === type || (types.includes(separator) && typesIn(types).includes(type));
}

const none: readonly AssociationDeclaration[] = [];

const associationsByStart = oncePer(({ associations }: Declarations) => {
  const starts = [...associations.values()].flatMap((association) =>
    typesIn(association.fromType).map((from) => ({ from, association })),
  );
  const grouped = Map.groupBy(starts, ({ from }) => from);
  return new Map([...grouped].map(([from, group]) => [from, group.map(({ association }) => association)]));
});

/** The association types that start at entities of a type: all edges of such an entity, but those that lead to it without an inverse. */
export function associationsFrom(declarations: Declarations, type: EntityType): readonly AssociationDeclaration[] {
  return associationsByStart(declarations).get(type) ?? none;
}

/** The declaration of a type that must be declared: the command that names it was validated, or the graph holds an edge of it. */
export function declaredAssociation(
  declarations: Pick<Declarations, 'associations'>,
  type: AssociationType,
): AssociationDeclaration {
  const declaration = declarations.associations.get(type);
  if (declaration !== undefined) return declaration;
  assert(false, `the association type ${type} is not declared`);
}

/** The declaration of the type that is written at the other end; null if nothing is. Asserts that both declarations agree. */
export function declaredInverse(
  declarations: Pick<Declarations, 'associations'>,
  association: AssociationDeclaration,
): AssociationDeclaration | null {
  if (association.inverse === null) return null;
  const inverse = declaredAssociation(declarations, association.inverse);
  if (inverse.inverse === association.type) return inverse;
  assert(
    inverse.formerInverses?.includes(association.type) === true,
    `the inverse of ${association.type} is ${inverse.type}, and that of ${inverse.type} is ${inverse.inverse}`,
  );
  return inverse;
}

/** Whether `required` and `onDelete` of the association apply to entities of this type. They do not apply to former types. */
export function constrains({ fromType, boundTypes = fromType }: AssociationDeclaration, type: EntityType): boolean {
  return isOneOf(boundTypes, type);
}

/** If an entity is deleted, `rule` applies to the entities at the other end of `association`. */
export interface Dependents {
  readonly association: AssociationDeclaration;
  readonly rule: DeletionRule;
  /** Not all entities of the list need depend on it: some may have a former type. The inverse shows which. */
  readonly inverse: AssociationDeclaration;
}

const dependentsByType = oncePer<Declarations, Map<EntityType, readonly Dependents[]>>(() => new Map());

/** The kinds of entities that depend on entities of this type, so that a deletion affects them (`onDelete`). */
export function dependentsOn(declarations: Declarations, type: EntityType): readonly Dependents[] {
  return dependentsByType(declarations).getOrInsertComputed(type, () =>
    associationsFrom(declarations, type).flatMap((association) => {
      const inverse = declaredInverse(declarations, association);
      const rule = inverse?.onDelete;
      return inverse === null || rule === undefined ? [] : [{ association, rule, inverse }];
    }),
  );
}

/** The types that an edge can have at its other end: the current inverse, and those of earlier schemas. */
export function inverseTypes({ inverse, formerInverses = [] }: AssociationDeclaration): readonly AssociationType[] {
  return inverse === null ? formerInverses : [inverse, ...formerInverses];
}

/**
 * The values of a unique property are stored as keys, each with the name of a space. The space of an entity type's `key` has the name of
 * the type. Every other unique property has a separate space, such as `Photo.slug`. No type can have such a name.
 */
export interface KeySpace {
  readonly space: string;
  readonly property: string;
}

/** Properties and single associations that are unique together (`combinations.ts`). */
export interface Combination extends KeySpace {
  readonly type: EntityType;
  /** The parts as JSON. The record of the schema holds it in place of the name of a unique property. */
  readonly property: string;
  readonly properties: readonly CombinedProperty[];
  readonly associations: readonly AssociationType[];
  /** The names of the parts, for messages. */
  readonly fields: readonly string[];
}

export interface CombinedProperty {
  readonly name: string;
  readonly isTime: boolean;
  /** Counts for entities without a stored value. Null: there is none. */
  readonly defaultValue: JsonValue;
}

/** As the column of the names of types, in every database. */
export const spaceCharactersMax = 64;

export function spaceOf(type: EntityType, property: string): string {
  return `${type}.${property}`;
}

/** The entity type that a space belongs to. */
export function typeOfSpace(space: string): EntityType {
  return space.split('.')[0] ?? space;
}

/** The unique property that the space belongs to; null for the space of a type's `key`. */
export function propertyOfSpace(space: string): string | null {
  return space.split('.')[1] ?? null;
}

/** The unique properties of an entity type, its key first. Each command asks for them. */
export const keySpaces = oncePer(({ type, key, unique = [] }: EntityDeclaration): readonly KeySpace[] => {
  const own = unique.map((property) => ({ space: spaceOf(type, property), property }));
  return key === null ? own : [{ space: type, property: key }, ...own];
});

/** The spaces of a type's unique properties and of its combinations. */
export function allKeySpaces(declaration: EntityDeclaration): readonly KeySpace[] {
  return [...keySpaces(declaration), ...(declaration.combinations ?? [])];
}

/** Whether its texts may be stored apart from their entities (`long-texts.ts`). */
export function isLongProperty({ constraint }: Pick<PropertyDeclaration, 'constraint'>): boolean {
  return (constraint?.maxLength ?? 0) > stringCharactersMax;
}

/** The ends to which an association belongs. Like a foreign key, it belongs to its single end, or to both if they are alike. */
export function owningEnds(
  association: AssociationDeclaration,
  inverse: AssociationDeclaration | null,
): readonly ('from' | 'to')[] {
  if (inverse?.single === association.single) return ['from', 'to'];
  return [inverse === null || association.single ? 'from' : 'to'];
}
