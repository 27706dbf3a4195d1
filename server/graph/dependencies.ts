/**
 * Dependencies connect answers with the entries of the log. A dependency is one thing that an answer was read from: an entity, a list, a count, a
 * single edge, a unique key, a range of an index, or all entities of a type or one of their properties. It does not matter whether the thing exists.
 * An answer stays true until an entry touches one of its dependencies.
 *
 * A dependency is a number of 32 bits, so that thousands of them can be kept and compared cheaply. Two things may have the same number. So a
 * dependency may seem to be touched when it was not, and never the other way round.
 *
 * A reader of the graph notes `dependencyOnKey` for each look-up and `dependenciesOfQuery` for each query of the database. `touchDependencies` finds
 * the dependencies that the effects of a log entry touch.
 */
import type { CacheKey, StoreQuery } from './cache-key.ts';
import { typesIn, type PropertyDeclaration } from './declarations.ts';
import type { AssociationType, EntityId, EntityType } from './identifiers.ts';
import type { AnyIndexedQuery } from './query/indexed-query.ts';
import { declaredIndex, namesInEntity, type IndexDeclarations } from './query/property-indexes.ts';
import { deletionUnderWay } from './deletion/under-way.ts';
import { touchedBy } from './query/touched-by.ts';
import { searchedType } from './query/word-search.ts';
import { hashOfName, hashOfText, mix } from './mix.ts';
import type { EffectHead, ScannedRecord } from './payload/log-payload.ts';

export type Dependency = number & { readonly __brand: 'Dependency' };

export type OnDependency = (dependency: Dependency) => void;

/** Takes the dependencies of a read, or null if they are not known. */
export type OnDependencies = (dependencies: readonly Dependency[] | null) => void;

/** Seeds of the hashes, so that dependencies of different kinds differ. */
const seeds = {
  entity: 0x3c6e_f372,
  list: 0x1b87_3593,
  count: 0x68e3_1da4,
  unique: 0x51ed_270b,
  members: 0x1656_67b1,
  contents: 0x27d4_eb2f,
  property: 0x5bd1_e995,
  allProperties: 0x6a09_e667,
  edges: 0x165f_5a95,
  removals: 0x7feb_352d,
  rows: 0x4cf5_ad43,
  mutation: 0x2545_f491,
} as const;

/** Any removal of an entity, of whatever type. */
const removals = dependencyOf(seeds.removals);

/** Everything depends on this without naming it: the first commit of a large deletion hides entities that it does not touch. */
export const dependencyOfAll = dependencyOnKey(deletionUnderWay);

export function dependencyOnKey(key: CacheKey): Dependency {
  switch (key.kind) {
    case 'entity':
      return ofEntity(key.id);
    case 'unique':
      return ofUnique(key.type, key.key);
    case 'association':
      return ofEdge(ofList(key.from, key.type), key.to);
    case 'count':
      return ofCount(key.from, key.type);
    case 'list':
      return ofList(key.from, key.type);
  }
}

/** The rows of a group in a chunk of an index in memory (`server/cache/indexes`). The index itself touches them. */
export function dependencyOnRows(index: number, chunk: number, group: string | null): Dependency {
  return dependencyOf(mix(mix(index ^ seeds.rows) + chunk) ^ (group === null ? 0 : hashOfText(group)));
}

/** Any change of an entity of the type. */
export function dependencyOnType(type: EntityType): Dependency {
  return ofType(type, seeds.contents);
}

/** The dependencies of a query that the database answers. Null: its result may change without an entry, as that of a random choice. */
export function dependenciesOfQuery(query: StoreQuery, declarations: IndexDeclarations): readonly Dependency[] | null {
  switch (query.kind) {
    case 'page':
      return [ofList(query.from, query.type)];
    case 'entities-of-type':
    case 'count-of-type':
      return [ofType(query.type, seeds.members)];
    case 'search':
    case 'find':
    case 'count-found':
    case 'rank': {
      const { type } = query;
      const where = (query.kind === 'search' ? undefined : query.where) ?? [];
      const ofWhere = dependenciesOfIndexed({ kind: 'count-indexed', type, within: null, where }, declarations);
      return [...ofWhere, ...ofProperties(type, searchedType(declarations, type)?.properties)];
    }
    case 'indexed':
    case 'count-indexed':
    case 'groups':
      return dependenciesOfIndexed(query, declarations);
    case 'most-connected':
      return [ofType(query.type, seeds.edges), removals];
    case 'random':
    case 'deleting':
    case 'table-page':
    case 'lists-page':
      return null;
  }
}

function dependenciesOfIndexed(query: AnyIndexedQuery, declarations: IndexDeclarations): readonly Dependency[] {
  const { type, within } = query;
  const touched = touchedBy(query).flatMap((each): readonly Dependency[] => {
    if (each.kind === 'deleting') return ofProperties(each.type, []);
    if (each.kind === 'words') return ofProperties(each.type, searchedType(declarations, each.type)?.properties);
    // The properties of associations change with their edges.
    if (each.kind === 'association') return [ofType(each.type, seeds.edges), ...ofProperties(each.toType, [])];
    if (each.isOfAssociation) return [];
    const property = declaredIndex(declarations, each)?.property;
    return ofProperties(each.type, property && [property]);
  });
  const own = within === null ? ofProperties(type, []) : [ofList(within.from, within.association)];
  // Without an inverse, the deletion of a listed entity does not change the list.
  const ofEnds = within === null || within.isIntact === true ? [] : [removals];
  return [...new Set([...touched, ...own, ...ofEnds])];
}

/** Which entities exist or are being deleted, and these properties of them. Undefined: any property. */
function ofProperties(types: string, properties: readonly PropertyDeclaration[] | undefined): readonly Dependency[] {
  const names = properties?.flatMap(namesInEntity);
  return typesIn(types).flatMap((type) =>
    names === undefined
      ? dependencyOnType(type)
      : [ofType(type, seeds.allProperties), ...names.map((name) => ofProperty(type, name))],
  );
}

/**
 * Calls `onDependency` for each dependency that the effect touches: for everything whose value may differ after it. `changed`: for an update
 * of an entity, its `changedNames`. Null: anything about it may have changed.
 */
export function touchDependencies(
  effect: EffectHead,
  onDependency: OnDependency,
  changed: readonly string[] | null = null,
): void {
  switch (effect.kind) {
    case 'entity-put': {
      const { id, type } = effect.entity;
      onDependency(ofEntity(id));
      onDependency(ofType(type, seeds.contents));
      if (changed === null) onDependency(ofType(type, seeds.allProperties));
      else for (const name of changed) onDependency(ofProperty(type, name));
      if (effect.created) onDependency(ofType(type, seeds.members));
      return;
    }
    case 'entity-removed':
      onDependency(ofEntity(effect.id));
      onDependency(ofType(effect.type, seeds.contents));
      onDependency(ofType(effect.type, seeds.allProperties));
      onDependency(ofType(effect.type, seeds.members));
      return onDependency(removals);
    case 'key-put':
    case 'key-removed':
      return onDependency(ofUnique(effect.type, effect.key));
    case 'association-put':
      return touchEdge(effect.association, onDependency);
    case 'association-removed':
      return touchEdge(effect, onDependency);
    case 'count-put':
      return onDependency(ofCount(effect.from, effect.type));
  }
}

function touchEdge(
  { from, type, to }: { readonly from: EntityId; readonly type: AssociationType; readonly to: EntityId },
  onDependency: OnDependency,
): void {
  const list = ofList(from, type);
  onDependency(list);
  onDependency(ofType(type, seeds.edges));
  onDependency(ofEdge(list, to));
}

function ofEntity(id: EntityId): Dependency {
  return dependencyOf(hashOfId(id) ^ seeds.entity);
}

function ofList(from: EntityId, type: AssociationType): Dependency {
  return dependencyOf(hashOfId(from) ^ hashOfName(type) ^ seeds.list);
}

function ofCount(from: EntityId, type: AssociationType): Dependency {
  return dependencyOf(hashOfId(from) ^ hashOfName(type) ^ seeds.count);
}

function ofEdge(list: Dependency, to: EntityId): Dependency {
  return dependencyOf(Math.imul(list, 31) ^ hashOfId(to));
}

function ofUnique(type: EntityType, key: string): Dependency {
  return dependencyOf(hashOfText(key) ^ hashOfName(type) ^ seeds.unique);
}

function ofType(type: string, seed: number): Dependency {
  return dependencyOf(hashOfName(type) ^ seed);
}

function ofProperty(type: EntityType, name: string): Dependency {
  return dependencyOf(mix(hashOfName(type) ^ seeds.property) ^ hashOfText(name));
}

function dependencyOf(hash: number): Dependency {
  return mix(hash) as Dependency;
}

/** Ids have up to 53 bits. */
function hashOfId(id: EntityId): number {
  return mix(id ^ Math.imul(id / 2 ** 32, 0x85eb_ca77));
}

/**
 * A touch is one thing that an entry of the log is about: an entity, its lists, a unique key, a type or the record of a mutation. It is
 * expressed in numbers, so that an index over a hundred thousand touches takes a few bytes for each. Two things may have the same numbers,
 * so what is found must be checked.
 *
 * `identity`: 32 bits for an entity, a key, a type or a mutation. `aspect`: 16 bits for the part that has changed. 0: the value itself; odd: a
 * hash of a list's type; else: the record of a mutation, or a single edge. Null matches every part.
 */
export interface Touch {
  readonly identity: number;
  readonly aspect: number | null;
}

/** `offset`: that of the effect or the record that is about this, in the bytes of the entry. */
export type OnTouch = (identity: number, aspect: number, offset: number) => void;

const own = 0;
/** Even and not 0, so that it differs from the aspects of values and of lists. Whoever finds it decodes a mutation, not an effect. */
const recorded = 2;
/** A single edge, which is found without reading the thousands that a popular entity may have. */
const edge = 4;

export function touchOfKey(key: CacheKey): Touch {
  switch (key.kind) {
    case 'entity':
      return { identity: hashOfId(key.id), aspect: own };
    case 'unique':
      return { identity: ofUnique(key.type, key.key), aspect: own };
    case 'association':
      return { identity: dependencyOnKey(key), aspect: edge };
    case 'count':
    case 'list':
      return { identity: hashOfId(key.from), aspect: aspectOf(key.type) };
  }
}

/** Finds the record of a mutation. */
export function touchOfMutation(idempotencyKey: string): Touch {
  return { identity: ofMutation(idempotencyKey), aspect: recorded };
}

/** Finds records that created or removed an entity of the type. */
export function touchOfType(type: EntityType): Touch {
  return { identity: ofType(type, seeds.members), aspect: own };
}

/** Finds records that changed the entity or any of its lists. */
export function touchOfEntity(id: EntityId): Touch {
  return { identity: hashOfId(id), aspect: null };
}

/** Calls `onTouch` for the idempotency key of a record, and for each thing that its effects are about. */
export function findTouches({ key, offset, effects }: ScannedRecord, onTouch: OnTouch): void {
  onTouch(ofMutation(key), recorded, offset);
  for (const effect of effects) findInEffect(effect.head, effect.offset, onTouch);
}

function findInEffect(head: EffectHead, offset: number, onTouch: OnTouch): void {
  switch (head.kind) {
    case 'entity-put':
      onTouch(hashOfId(head.entity.id), own, offset);
      if (head.created) onTouch(ofType(head.entity.type, seeds.members), own, offset);
      return;
    case 'entity-removed':
      onTouch(hashOfId(head.id), own, offset);
      return onTouch(ofType(head.type, seeds.members), own, offset);
    case 'key-put':
    case 'key-removed':
      return onTouch(ofUnique(head.type, head.key), own, offset);
    case 'association-put':
      return findInEdge(head.association, offset, onTouch);
    case 'association-removed':
      return findInEdge(head, offset, onTouch);
    case 'count-put':
      return onTouch(hashOfId(head.from), aspectOf(head.type), offset);
  }
}

function findInEdge(
  { from, type, to }: { readonly from: EntityId; readonly type: AssociationType; readonly to: EntityId },
  offset: number,
  onTouch: OnTouch,
): void {
  onTouch(hashOfId(from), aspectOf(type), offset);
  onTouch(ofEdge(ofList(from, type), to), edge, offset);
}

function ofMutation(idempotencyKey: string): number {
  return mix(hashOfText(idempotencyKey) ^ seeds.mutation);
}

/** The aspect of a list. Never 0, which stands for the entity itself. */
function aspectOf(type: string): number {
  return (hashOfName(type) >>> 16) | 1;
}
