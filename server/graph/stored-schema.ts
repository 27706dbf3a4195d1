/**
 * The cluster's record of the schemas that its graph was written under. Nodes read their schema from files. A file can be missing at one
 * start or differ at the next, while the stored graph stays. So the leader records every association type, and for each entity type the
 * property whose values are stored as keys, which computed properties are kept true, what has a rule, and what rules read.
 *
 * The record is itself an entity, so it is in the log and in the database like all others. Every leader finds it, whichever of them it
 * starts from.
 */
import { combinationsOf, isCombinationSpace, recordedCombination } from './combinations.ts';
import { computationsOf } from './computed/progress.ts';
import { isRanked, isRanking, rankingOf } from './computed/ranking-types.ts';
import { allKeySpaces, propertyOfSpace, spaceOf, typeOfSpace, joinTypes, typesIn } from './declarations.ts';
import type {
  AssociationDeclaration,
  Combination,
  Computation,
  Declarations,
  EntityDeclaration,
  Progress,
  Progresses,
} from './declarations.ts';
import type { Entity, JsonValue } from './entity.ts';
import { assert } from './errors.ts';
import type { AssociationType, EntityId, EntityType, LogIndex } from './identifiers.ts';
import { formerGuards, guardsOf, withFormerRules, type Guard } from './former-rules.ts';
import { jsonEqual } from './json.ts';
import { inverseBackfills, withoutInverses, type InverseBackfill } from './late-inverses.ts';
import type { KeyedCombination, KeyedProperty } from './query/indexed-query.ts';
import { recordInputs, type RecordedInputs } from './schema-change/recorded-inputs.ts';

/** No entry creates this id, and clients cannot name it. */
export const schemaEntityId = 0 as EntityId;

/** An association type as it was declared when its newest inverse was recorded. */
export type StoredAssociation = {
  /** All types that entities at this end have had (`joinTypes`). */
  readonly fromType: string;
  readonly toType: string;
  /** Whether it is a single association, and has never been a list. */
  readonly single: boolean;
  /** Every inverse that it has had, in the order of their first declaration; null: none. Invariant: not empty, no duplicates. */
  readonly inverses: readonly (AssociationType | null)[];
};

/** The progress of a change of the key property, for a type that has entities. It goes page by page, newest first. */
export type KeyChange = {
  readonly to: string | null;
  /** First the keys of the old property are removed, then those of the new one are put, because a value may occur in both. */
  readonly step: 'remove' | 'put';
  /** Entities from this id on are done; null: none yet. */
  readonly before: EntityId | null;
};

/** An entity that has the same key as an older one. The older one holds the key. */
export type KeyConflict = {
  readonly id: EntityId;
  readonly holder: EntityId;
};

export type StoredKey = {
  /** The property whose values are stored as keys, or the parts of a combination. */
  readonly property: string | null;
  readonly change: KeyChange | null;
  /** Every entity has been checked: it holds its key, or is a conflict. */
  readonly checked: boolean;
  /** Entities whose key is held by another; only some of them if there are many. */
  readonly conflicts: readonly KeyConflict[];
};

export interface StoredSchema {
  readonly associations: ReadonlyMap<AssociationType, StoredAssociation>;
  /** By entity type; for a further unique property or a combination by its space, such as `Photo.slug` (`KeySpace`). */
  readonly keys: ReadonlyMap<string, StoredKey>;
  /** The progress of each backfill (`backfillsOf`), and a mark for each combination (`withMarkedCombinations`). */
  readonly computed: Progresses;
  readonly guards: readonly Guard[];
  /** Absent: no leader has written it yet, or the last one was of 0.7.0 or earlier. */
  readonly ruleInputs?: RecordedInputs;
  /** For stored data of 0.7.0: the `@default` of each property, by names such as `entity Post.state`. It is not written again. */
  readonly defaults: ReadonlyMap<string, JsonValue>;
  /** The kind of each property of a combination that has had no other since its type was declared, by `spaceOf`. */
  readonly kinds?: Readonly<Record<string, string>>;
  /** For clients of 0.4.0: the log index at which a later release first led. It tells their cursors from newer ones. */
  readonly upgradeIndex?: LogIndex;
}

/** What the comparison with a new schema needs of the record. Of `keys`, only the names of the entity types count. */
export interface SchemaRecord extends Pick<StoredSchema, 'associations' | 'defaults' | 'guards' | 'ruleInputs'> {
  readonly keys: ReadonlyMap<string, unknown>;
}

export const emptyStoredSchema: StoredSchema = {
  associations: new Map(),
  keys: new Map(),
  computed: new Map(),
  guards: [],
  defaults: new Map(),
};

/** Reads the record from its entity. Null: nothing has been recorded yet. */
export function storedSchemaOf(entity: Pick<Entity, 'properties'> | null): StoredSchema {
  if (entity === null) return emptyStoredSchema;
  const { associations, keys, computed = {}, defaults = {}, guards = [], kinds, upgradeIndex } = entity.properties;
  const { ruleInputs } = membersOf<RecordedInputs>(entity.properties);
  return {
    ...(ruleInputs && { ruleInputs }),
    associations: new Map(Object.entries(membersOf<StoredAssociation>(associations))),
    keys: new Map(Object.entries(membersOf<StoredKey>(keys))),
    computed: new Map(Object.entries(membersOf<Progress | 'done'>(computed))),
    guards: Object.values(membersOf<Guard>(guards)),
    defaults: new Map(Object.entries(membersOf<JsonValue>(defaults))),
    ...(kinds !== undefined && { kinds: membersOf<string>(kinds) }),
    ...(typeof upgradeIndex === 'number' && { upgradeIndex: upgradeIndex as LogIndex }),
  };
}

/** Only leaders write the record, and only with `schemaProperties`, so the form of its parts is known. */
function membersOf<Member extends JsonValue>(value: JsonValue | undefined): Readonly<Record<string, Member>> {
  assert(typeof value === 'object' && value !== null, 'the record of the schema has lost a part');
  return value as Readonly<Record<string, Member>>;
}

export function schemaProperties({
  associations,
  keys,
  computed,
  guards,
  kinds,
  ruleInputs,
  upgradeIndex,
}: StoredSchema): Entity['properties'] {
  return {
    associations: Object.fromEntries(associations),
    keys: Object.fromEntries(keys),
    ...(computed.size > 0 && { computed: Object.fromEntries(computed) }),
    ...(guards.length > 0 && { guards }),
    ...(kinds !== undefined && { kinds }),
    ...(ruleInputs && { ruleInputs }),
    ...(upgradeIndex !== undefined && { upgradeIndex }),
  };
}

/**
 * The record with all that a schema adds to it, or the same object if nothing changes. Types are never removed from the record. Computed properties
 * that the schema lacks are: a leader with this schema does not keep their accumulators true, so they must be made again if the properties come back.
 */
export function recordTypes(stored: StoredSchema, own: Declarations): StoredSchema {
  const associations = new Map(stored.associations);
  for (const declaration of [...own.associations.values(), ...computationsOf(own).filter(isRanked).map(rankingOf)]) {
    const known = stored.associations.get(declaration.type);
    const { inverse } = declaration;
    const isNew = known?.inverses.includes(inverse) !== true;
    const single = declaration.single && known?.single !== false;
    const fromType = withFormerTypes(declaration.fromType, known?.fromType) ?? (isNew ? declaration : known).fromType;
    const toType = withFormerTypes(declaration.toType, known?.toType) ?? (isNew ? declaration : known).toType;
    if (!isNew && fromType === known.fromType && toType === known.toType && single === known.single) continue;
    const inverses = [...(known?.inverses ?? []), ...(isNew ? [inverse] : [])];
    associations.set(declaration.type, { fromType, toType, single, inverses });
  }
  const keys = new Map(stored.keys);
  for (const { type, key } of own.entities.values()) {
    // For stored data of 0.1.0: entities may lack keys, so all of them are checked once.
    if (!keys.has(type)) keys.set(type, { property: key, change: null, checked: key === null, conflicts: [] });
  }
  for (const declaration of own.entities.values())
    for (const { space, property } of allKeySpaces(declaration)) {
      // Entities of a type that is known may have been written without this key: it is built once all nodes declare it.
      const isNew = !stored.keys.has(declaration.type);
      const known = { property: isNew ? property : null, change: null, checked: !isNew, conflicts: [] };
      if (!keys.has(space)) keys.set(space, known);
    }
  const isNews = [...associations].some(([type, known]) => stored.associations.get(type) !== known);
  const backfills = backfillsOf(own, stored);
  const isKept = (key: string): boolean => keys.has(key) || backfills.some((each) => each.key === key);
  const computed = new Map([...stored.computed].filter(([key]) => isKept(key)));
  const guards = [...guardsOf(own), ...formerGuards(stored.guards, own)];
  const isChanged = isNews || keys.size > stored.keys.size || computed.size < stored.computed.size;
  const recorded = withKinds(stored, own);
  return withMarkedCombinations(
    isChanged || !jsonEqual(guards, stored.guards) ? { ...recorded, associations, keys, computed, guards } : recorded,
  );
}

/** Notes the kinds in new types, and forgets for good those that the schema does not confirm. */
function withKinds(stored: StoredSchema, own: Declarations): StoredSchema {
  const kinds: Record<string, string> = {};
  for (const combination of combinationsOf(own).values())
    for (const { name, kind, hasOneKind } of keyedProperties(own, stored, combination))
      if (hasOneKind || !stored.keys.has(combination.type)) kinds[spaceOf(combination.type, name)] = kind;
  return jsonEqual(kinds, stored.kinds ?? {}) ? stored : { ...stored, kinds };
}

function keyedProperties(
  own: Declarations,
  { kinds }: StoredSchema,
  { type, properties }: Combination,
): readonly KeyedProperty[] {
  return properties.map(({ name }) => {
    const kind = own.entities.get(type)?.properties.get(name)?.kind ?? 'JSON';
    return { name, kind, hasOneKind: kinds?.[spaceOf(type, name)] === kind };
  });
}

/**
 * For stored data of 0.4.0: its leaders wrote entities without the keys of combinations. Before that, they dropped the
 * backfills that they did not know. So each combination has a mark among these, and is checked again if it is gone.
 */
function withMarkedCombinations(stored: StoredSchema): StoredSchema {
  const unmarked = [...stored.keys].filter(([space]) => isCombinationSpace(space) && !stored.computed.has(space));
  if (unmarked.length === 0) return stored;
  const [keys, computed] = [new Map(stored.keys), new Map(stored.computed)];
  for (const [space, { property, change }] of unmarked) {
    keys.set(space, {
      property,
      change: change && { ...change, before: null },
      checked: property === null,
      conflicts: [],
    });
    computed.set(space, 'done');
  }
  return { ...stored, keys, computed };
}

/** What the leader adds to the entities that are older than a declaration. */
export type Backfill = Computation | InverseBackfill;

/** All backfills that a schema needs, also those that are done. Inverses come first, since rules wait for them. */
export function backfillsOf(own: Declarations, stored: StoredSchema): readonly Backfill[] {
  return [...inverseBackfills(own, stored.associations), ...computationsOf(own)];
}

/** What the record adds to the rules of a schema. */
export type Restrictions = {
  /** The guards of what the schema no longer declares. */
  readonly guards: readonly Guard[];
  /** The inverses that rules need and that are not backfilled yet. */
  readonly inverses: readonly AssociationType[];
  readonly keyed: readonly KeyedCombination[];
};

export function restrictionsOf(own: Declarations, stored: StoredSchema): Restrictions {
  const unfinished = inverseBackfills(own, stored.associations).filter(
    ({ key }) => stored.computed.get(key) !== 'done',
  );
  return {
    guards: formerGuards(stored.guards, own),
    inverses: unfinished.map(({ inverse }) => inverse),
    keyed: keyedCombinations(own, stored),
  };
}

/** Whether the entities that are older than a combination have got its keys. */
export function hasKeysOf({ keys }: StoredSchema, { type, space, property }: Combination): boolean {
  const key = keys.get(space);
  return key === undefined ? !keys.has(type) : key.property === property && key.change === null;
}

/** A key proves that there is no such entity only if all keys are built, and no two entities share one. */
function keyedCombinations(own: Declarations, stored: StoredSchema): readonly KeyedCombination[] {
  return [...combinationsOf(own).values()].flatMap((combination) => {
    const { type, space, property, associations } = combination;
    const key = stored.keys.get(space);
    const isBuilt = key?.property === property && key.change === null && key.checked && key.conflicts.length === 0;
    const isUnchanged = associations
      .map((each) => stored.associations.get(each))
      .every((each) => each?.single === true && each.fromType === type);
    const properties = keyedProperties(own, stored, combination);
    return isBuilt && isUnchanged ? { type, space, properties, associations } : [];
  });
}

export function withRestrictions(
  own: Declarations,
  { guards, inverses, keyed }: Restrictions,
  stored: StoredSchema,
): Declarations {
  const restricted = withFormerRules(withoutInverses(own, inverses), guards, associationsInForce(own, stored));
  return keyed.length === 0 ? restricted : { ...restricted, keyed };
}

/** An entity type or an association type, by its stored name. */
export interface PropertyOwner {
  readonly kind: 'entity' | 'association';
  readonly type: string;
}

/** The record with what the rules of a schema read, or the same object if it has that. */
export function recordRuleInputs(stored: StoredSchema, own: Declarations, isRunByAll: boolean): StoredSchema {
  const ruleInputs = recordInputs(stored, own, isRunByAll);
  return jsonEqual(ruleInputs, stored.ruleInputs ?? null) ? stored : { ...stored, ruleInputs };
}

/** The present and former types of an end, since entities of former types keep their edges. Null: it has always had one type. */
function withFormerTypes(types: string, former = types): string | null {
  const all = new Set([...typesIn(types), ...typesIn(former)]);
  return all.size > 1 ? joinTypes(all) : null;
}

/** Whether everything that a schema declares is in the record. */
export function isRecorded(stored: StoredSchema, own: Declarations): boolean {
  return recordTypes(stored, own) === stored;
}

/** The declarations that a leader evaluates by: its schema, the types that only the record has, and the properties stored as keys. */
export function declarationsInForce(own: Declarations, stored: StoredSchema): Declarations {
  const entities = new Map(own.entities);
  const removed = new Map<EntityType, EntityDeclaration>();
  for (const [space, { property, change }] of stored.keys) {
    const declaration = entities.get(space);
    if (declaration !== undefined) entities.set(space, withKey(declaration, property, change));
    else if (typeOfSpace(space) === space) {
      const bare = { type: space, key: property, unique: uniqueInForce(stored, space), properties: new Map() };
      removed.set(space, withKey(bare, property, change));
    }
  }
  for (const declaration of entities.values()) {
    const { type } = declaration;
    const unique = uniqueInForce(stored, type);
    if (unique.length > 0 || declaration.unique !== undefined) entities.set(type, { ...declaration, unique });
  }
  for (const types of [entities, removed])
    for (const [type, declaration] of types) {
      const combinations = combinationsInForce(own, stored, type);
      if (combinations.length > 0 || declaration.combinations) types.set(type, { ...declaration, combinations });
    }
  const inForce = {
    ...own,
    entities,
    removed,
    associations: associationsInForce(own, stored),
    progresses: stored.computed,
  };
  // A leader without rules must refuse the commands of people, and not authorize them by the restrictions alone.
  return own.rules === undefined ? inForce : withRestrictions(inForce, restrictionsOf(own, stored), stored);
}

/** The further unique properties of a type (`@unique`) whose values are stored as keys, or soon will be. */
function uniqueInForce({ keys }: StoredSchema, type: EntityType): readonly string[] {
  return [...keys].flatMap(([space, { property, change }]) => {
    const own = typeOfSpace(space) === type ? propertyOfSpace(space) : null;
    return own !== null && (property === own || change?.to === own) ? [own] : [];
  });
}

/** The same for its combinations. The record describes those that the schema lacks. */
function combinationsInForce(own: Declarations, { keys }: StoredSchema, type: EntityType): readonly Combination[] {
  return [...keys].flatMap(([space, { property, change }]) => {
    const parts = change?.to ?? property;
    if (parts === null || typeOfSpace(space) !== type || !isCombinationSpace(space)) return [];
    return combinationsOf(own).get(space) ?? recordedCombination(type, parts);
  });
}

function withKey(declaration: EntityDeclaration, property: string | null, change: KeyChange | null): EntityDeclaration {
  if (change !== null) return { ...declaration, key: change.to, keyBefore: property };
  return declaration.key === property ? declaration : { ...declaration, key: property };
}

/** Adds former types of the ends, so that an entity whose type has left a union is deleted with its edges. */
function withStoredTypes(
  declared: AssociationDeclaration,
  stored: Pick<StoredAssociation, 'fromType' | 'toType'>,
): AssociationDeclaration {
  const fromType = withFormerTypes(declared.fromType, stored.fromType) ?? declared.fromType;
  const toType = withFormerTypes(declared.toType, stored.toType) ?? declared.toType;
  const isSame = fromType === declared.fromType && toType === declared.toType;
  const bound = fromType === declared.fromType ? {} : { boundTypes: declared.fromType };
  return isSame ? declared : { ...declared, fromType, toType, ...bound };
}

/**
 * All association types, for those who read the whole graph. Their `inverse` is the one that every association has: null if some have another
 * one, or none, because the schema has changed.
 */
export function everyAssociation(
  inForce: Pick<Declarations, 'associations'>,
  stored: StoredSchema,
): readonly AssociationDeclaration[] {
  const all = [...inForce.associations.values()].filter(({ type }) => !isRanking(type));
  return all.map((declaration) => {
    const inverses = stored.associations.get(declaration.type)?.inverses ?? [declaration.inverse];
    return { ...declaration, inverse: inverses.length === 1 ? (inverses[0] ?? null) : null };
  });
}

function associationsInForce(own: Declarations, stored: StoredSchema): ReadonlyMap<string, AssociationDeclaration> {
  const associations = new Map(own.associations);
  const changed = new Set<AssociationType>();
  for (const [type, { fromType, toType, single, inverses }] of stored.associations) {
    const declared = own.associations.get(type);
    const declaration: AssociationDeclaration =
      declared === undefined
        ? { type, fromType, toType, single, inverse: inverses.at(-1) ?? null }
        : withStoredTypes(declared.single && !single ? { ...declared, wasList: true } : declared, { fromType, toType });
    const formerInverses = inverses.filter(
      (inverse): inverse is AssociationType => inverse !== null && inverse !== declaration.inverse,
    );
    if (inverses.length > 1) changed.add(type);
    associations.set(type, inverses.length > 1 ? { ...declaration, formerInverses } : declaration);
  }
  for (const declaration of associations.values()) {
    // The inverse of a changed type: its edges may lack their other direction as well.
    if (declaration.formerInverses === undefined && declaration.inverse !== null && changed.has(declaration.inverse))
      associations.set(declaration.type, { ...declaration, formerInverses: [] });
  }
  return associations;
}

/** How many conflicts of one key space the record names. */
export const conflictsMax = 100;
