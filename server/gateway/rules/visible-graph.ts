/**
 * The graph as seen by a client that is bound by rules: entities that it may not read do not exist, and properties that it may not read have no
 * value. All look-ups of the resolvers pass through here, so a new resolver is safe without checking rules.
 */
import { hash } from 'node:crypto';
import { idsIn, type ListStretch, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import { oncePer, propertyOfSpace, typesIn } from '#server/graph/declarations.ts';
import type {
  Declarations,
  AccessPath,
  Allowed,
  PropertyDeclaration,
  SubjectProperty,
  AccessRules,
} from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import { foundCountMax } from '#server/graph/word-search.ts';
import { touchedBy, type Condition, type Conditions, type GroupsQuery } from '#server/graph/indexed-query.ts';
import { spellingsOf } from '#server/graph/key-text.ts';
import { sortForm, valueForm } from '#server/graph/property-indexes.ts';
import { groupsOf, Scan, weakened } from '#server/graph/scan.ts';
import { propertyName, valueIn } from '#server/graph/schema-names.ts';
import { isReached, subjectEntity, type JudgedView } from '#server/graph/evaluation/access-rules.ts';
import { keyCharactersMax } from '#server/graph/limits.ts';
import type { GraphReader } from '../context/reader.ts';
import { andThen, isPromise, allOf, type MaybePromise } from '../context/maybe-promise.ts';
import type { Role } from '../documents/document-checks.ts';
import { SubjectEnd, type LongQuery } from './subject-end.ts';

/** How many entities are judged for one list, page or count. */
const judgedMax = 10_000;
/** If hidden entities leave a page incomplete, more is read: at most this many times as much. */
const growthMax = 4;
/** If fewer than one in so many entities are visible, they are found from the end of the client (`SubjectEnd`). */
const sparseness = 10;
/** Shorter lists are read as a whole. */
const longList = 1_000;

const emptyStretch: ListStretch = { edges: [], complete: true };
const noIds: StoreResult = { kind: 'ids', ids: [], isPartial: false };
const noPlaces: StoreResult = { kind: 'found', places: [], isPartial: false };
const noEntities: StoreResult = { kind: 'number', value: 0 };

/** The paths to those who may read a property, for each of several properties. */
type Guards = readonly (readonly AccessPath[])[];

/** A query for entities of which the client may see some. */
interface Asked {
  readonly query: LongQuery;
  readonly type: EntityType;
  /** Those of the properties by which the query finds or sorts the entities. Otherwise the result would tell about their values. */
  readonly guards: Guards;
  /**
   * The client may not read everything that the conditions are about. So `query` finds more entities, and these are judged by what the client may
   * read. Absent: that is not necessary.
   */
  readonly where?: Conditions;
  /** The result holds no others. Null: they are not known. Absent: nobody has looked for them yet. */
  readonly candidates?: readonly EntityId[] | null;
}

/** An entity as a client sees it. */
export interface VisibleEntity extends Entity {
  /** Properties that the client may not read. They are not in `properties`. */
  readonly unreadable?: ReadonlySet<string>;
}

interface List {
  readonly from: EntityId;
  readonly type: AssociationType;
}

interface VisibleGraphOptions<Read extends JudgedReader> {
  readonly reader: Read;
  readonly declarations: Declarations;
  readonly actor: Actor;
  /** Whether every association of a type has its inverse. Those from before a change of the schema may lack it. */
  readonly isPaired: (type: AssociationType) => boolean;
}

/** The graph as the client sees it. This is the reader itself if the rules hide nothing. */
export function visibleGraph<Read extends JudgedReader>(options: VisibleGraphOptions<Read>): Read | GraphReader {
  const { actor, reader, declarations } = options;
  const { rules } = declarations;
  if (!hidesAny(rules)) return reader;
  return new VisibleGraph(options, new Verdicts(reader, actor, rules.subject));
}

class VisibleGraph implements GraphReader {
  readonly #reader: JudgedReader;
  readonly #declarations: Declarations;
  readonly #rights: ReadRights;
  readonly #verdicts: Verdicts;
  readonly #isPaired: (type: AssociationType) => boolean;
  readonly #subjectEnd: SubjectEnd;

  constructor(options: VisibleGraphOptions<JudgedReader>, verdicts: Verdicts) {
    this.#reader = options.reader;
    this.#declarations = options.declarations;
    this.#rights = rightsOf(options.declarations);
    this.#verdicts = verdicts;
    this.#isPaired = options.isPaired;
    this.#subjectEnd = new SubjectEnd(options);
  }

  entity(id: EntityId): MaybePromise<VisibleEntity | null> {
    const found = this.#reader.entity(id);
    return isPromise(found) ? andThen(found, (entity) => this.#visible(entity)) : this.#visible(found);
  }

  /** A property that the client may not read finds nothing. */
  unique(space: string, key: string): MaybePromise<EntityId | null> {
    return andThen(this.#reader.unique(space, key), (id) => {
      if (id === null) return null;
      return andThen(this.entity(id), (entity) =>
        entity !== null && this.#rights.isFoundBy(entity, space, key) ? id : null,
      );
    });
  }

  association(from: EntityId, type: AssociationType, to: EntityId): MaybePromise<Association | null> {
    return andThen(this.#reader.association(from, type, to), (edge) => {
      if (edge === null) return null;
      const { fromType, toType } = this.#rights.endsOf(type);
      return andThen(allOf([this.#isVisible(from, fromType), this.#isVisible(to, toType)]), (ends) =>
        ends.every(Boolean) ? edge : null,
      );
    });
  }

  count(from: EntityId, type: AssociationType): MaybePromise<number> {
    if (this.#isOpenList(from, type)) return this.#reader.count(from, type);
    return this.#inVisible({ from, type }, 0, (isWhole) => {
      const all = this.#reader.count(from, type);
      return isWhole ? all : andThen(all, (count) => this.#countVisible({ from, type }, count));
    });
  }

  /** An incomplete list has fewer than `length` edges only if `judgedMax` edges were judged. */
  list(from: EntityId, type: AssociationType, length: number): MaybePromise<ListStretch> {
    if (this.#isOpenList(from, type)) return this.#reader.list(from, type, length);
    return this.#inVisible({ from, type }, emptyStretch, (isWhole) =>
      isWhole
        ? andThen(this.#reader.list(from, type, length), (stretch) => this.#allowed(stretch, type, length))
        : this.#listWithin({ from, type, wanted: length }, length),
    );
  }

  query(query: StoreQuery): MaybePromise<StoreResult> {
    switch (query.kind) {
      case 'page': {
        const none: StoreResult = { kind: 'page', ...emptyStretch };
        return this.#inVisible<StoreResult>(query, none, (isWhole) =>
          isWhole
            ? this.#reader.query(query)
            : this.#enough({ query, type: this.#rights.endsOf(query.type).toType, guards: [] }, query.length),
        );
      }
      case 'entities-of-type':
      case 'search':
      case 'random':
      case 'find':
      case 'find-where':
        return this.#visibleOf(query, query.type);
      case 'most-connected':
        return this.#visibleOf(query, this.#rights.endsOf(query.type).fromType);
      case 'indexed':
        return this.#within(query.within, noIds, () => this.#visibleOf(query, query.type));
      case 'count-of-type': {
        const { type } = query;
        return this.#countOf(query, { kind: 'entities-of-type', type, before: null, length: judgedMax + 1 });
      }
      case 'count-indexed': {
        const { type, within, where } = query;
        const all = { type, within, where, order: null, after: null, length: judgedMax + 1 };
        return this.#within(within, noEntities, () => this.#countOf(query, { kind: 'indexed', ...all }));
      }
      case 'groups':
        return this.#within(query.within, { kind: 'groups', groups: [] }, () => this.#groupsOf(query));
      case 'count-found':
        return this.#countOf(query, { ...query, kind: 'find', after: null, length: judgedMax + 1 });
      case 'count-found-where':
        return this.#countOf(query, { ...query, kind: 'find-where', after: null, length: judgedMax + 1 });
      // Not for clients.
      case 'deleting':
        return noIds;
    }
  }

  /** Whether it is already known that the client may read the whole list. Called for every list, and true for most of them. */
  #isOpenList(from: EntityId, type: AssociationType): boolean {
    const { isFromOpen, isToOpen } = this.#rights.endsOf(type);
    return isToOpen && (isFromOpen || this.#verdicts.known(from) === true);
  }

  /**
   * Reads a list if the client may read its owner, and some entities of the listed type. `isWhole`: the client may read the whole list, so
   * its entities need not be judged one by one.
   */
  #inVisible<Value>(
    { from, type }: List,
    otherwise: Value,
    read: (isWhole: boolean) => MaybePromise<Value>,
  ): MaybePromise<Value> {
    const { fromType, toType, ofOwner } = this.#rights.endsOf(type);
    return andThen(this.#isVisible(from, fromType), (isVisible) => {
      if (!isVisible) return otherwise;
      if (this.#rights.isOpen(toType)) return read(true);
      const isWhole = ofOwner.length > 0 && this.#isPaired(type) && this.#verdicts.reaches(from, ofOwner);
      return andThen(isWhole, (whole) => {
        if (whole) return read(true);
        return andThen(this.#maySeeSome(toType), (maySee) => (maySee ? read(false) : otherwise));
      });
    });
  }

  /** Remembers that the client may read the listed entities, so that they are not judged again. */
  #allowed(stretch: ListStretch, type: AssociationType, length: number): ListStretch {
    if (this.#rights.isOpen(this.#rights.endsOf(type).toType)) return stretch;
    const { edges } = stretch;
    const count = Math.min(edges.length, length);
    for (let place = 0; place < count; place++) this.#verdicts.allow((edges[place] as Association).to);
    return stretch;
  }

  #countVisible({ from, type }: List, count: number): MaybePromise<number> {
    if (count === 0) return 0;
    const visible =
      count > judgedMax
        ? andThen(this.#fromSubjectEnd({ from, type }), (edges) => edges ?? tooMany())
        : andThen(this.#reader.list(from, type, count + 1), ({ edges }) => this.#edgesOf(edges, type));
    return andThen(visible, ({ length }) => length);
  }

  /** All visible edges of a list, found from the end of the client. Null: that end is the longer one. */
  #fromSubjectEnd({ from, type }: List): MaybePromise<readonly Association[] | null> {
    return andThen(this.#candidates(this.#rights.endsOf(type).toType, []), (ids) =>
      ids === null
        ? null
        : andThen(this.#subjectEnd.associations({ from, type }, ids), (edges) => this.#edgesOf(edges, type)),
    );
  }

  #listWithin(list: List & { readonly wanted: number }, length: number): MaybePromise<ListStretch> {
    const { from, type, wanted } = list;
    return andThen(this.#reader.list(from, type, length), (stretch) => {
      // The cache may return more than requested. The rest is dropped, because judging it would take time.
      const isWhole = stretch.complete && stretch.edges.length <= length;
      const read = stretch.edges.length <= length ? stretch.edges : stretch.edges.slice(0, length);
      return andThen(this.#edgesOf(read, type), (edges) => {
        if (isWhole || edges.length >= wanted) return { edges, complete: isWhole };
        const isLong =
          isSparse(edges.length, length) && andThen(this.#reader.count(from, type), (all) => all > longList);
        const known = andThen(isLong, (yes) => (yes ? this.#fromSubjectEnd(list) : null));
        return andThen(known, (all): MaybePromise<ListStretch> => {
          if (all !== null) return { edges: all, complete: true };
          if (length >= judgedMax) return { edges, complete: false };
          return this.#listWithin(list, longer(length, { wanted, found: edges.length }));
        });
      });
    });
  }

  /** The visible entities among those that the query finds. */
  #visibleOf(query: LongQuery, type: EntityType): MaybePromise<StoreResult> {
    const asked = this.#askedFor(query, type);
    if (this.#isOpen(asked)) return this.#reader.query(query);
    return andThen(this.#maySeeSome(type, asked.guards), (maySee) => {
      if (!maySee) return query.kind === 'find' || query.kind === 'find-where' ? noPlaces : noIds;
      return this.#enough(asked, query.length);
    });
  }

  #askedFor<Query extends LongQuery>(query: Query, type: EntityType): Asked & { readonly query: Query } {
    const asked = { query, type, guards: this.#rights.guardsOf(query) };
    const { where = [] } = 'where' in query ? query : {};
    const isOpen = (some: Conditions): boolean => this.#rights.isOpenAbout(type, some);
    return isOpen(where) ? asked : { ...asked, where, query: { ...query, where: weakened(where, isOpen) } };
  }

  /** Whether the client may read everything that the query finds, and everything by which it finds it. */
  #isOpen({ type, guards, where }: Asked): boolean {
    return guards.length === 0 && where === undefined && this.#rights.isOpen(type);
  }

  /** Reads the next `length` results, and more of them until enough are visible. `isPartial`: more may follow. */
  #enough(asked: Asked, length: number): MaybePromise<StoreResult> {
    const { query, candidates } = asked;
    return andThen(this.#ask(asked, length), (result) => {
      const ids = idsIn(result);
      return andThen(this.#areFound(ids, asked), (visible): MaybePromise<StoreResult> => {
        const found = visible.filter(Boolean).length;
        const isAll = result.kind === 'page' ? result.complete : ids.length < length;
        const isEnough = isAll || found >= query.length;
        const next = longer(length, { wanted: query.length, found });
        if (!isEnough && candidates === undefined && isSparse(found, length))
          return andThen(this.#candidates(asked.type, asked.guards), (known) =>
            this.#enough({ ...asked, candidates: known }, known === null ? next : query.length),
          );
        if (!isEnough && length < judgedMax) return this.#enough(asked, next);
        if (!isEnough && found === 0) return tooMany();
        const first = <Item>(items: readonly Item[]): readonly Item[] =>
          items.filter((_, place) => visible[place]).slice(0, query.length);
        if (result.kind === 'page')
          return { kind: 'page', edges: first(result.edges), complete: isAll && found <= query.length };
        const more = isEnough ? {} : { isPartial: true };
        if (result.kind === 'found') return { ...result, places: first(result.places), ...more };
        return result.kind === 'ids' ? { ...result, ids: first(ids), ...more } : result;
      });
    });
  }

  #ask({ query, candidates = null }: Asked, length: number): MaybePromise<StoreResult> {
    const longer = { ...query, length };
    return candidates === null ? this.#reader.query(longer) : this.#subjectEnd.answer(longer, candidates);
  }

  /** For each entity, whether the client may read it and the properties by which the query has found it. */
  #areFound(ids: readonly EntityId[], asked: Asked): MaybePromise<readonly boolean[]> {
    const { type, guards, where, candidates = null } = asked;
    // Candidates were found without looking at other entities.
    const judged = where ?? (candidates === null || !('where' in asked.query) ? undefined : asked.query.where);
    return allOf(
      ids.map((id) => {
        const isVisible = this.#isVisible(id, type);
        if (guards.length === 0 && judged === undefined) return isVisible;
        const all = allOf([isVisible, ...guards.map((paths) => this.#verdicts.reaches(id, paths))]);
        return andThen(all, (verdicts) =>
          verdicts.every(Boolean) && judged !== undefined
            ? this.#meets(id, asked.query, judged)
            : verdicts.every(Boolean),
        );
      }),
    );
  }

  /** Whether the entity meets the conditions, by what the client may read. */
  #meets(id: EntityId, query: LongQuery, where: Conditions): MaybePromise<boolean> {
    const within = 'within' in query ? query.within : null;
    const edge = within === null ? null : this.association(within.from, within.association, id);
    return andThen(this.entity(id), (entity) =>
      andThen(edge, (found) => {
        if (entity === null) return false;
        const visible = new KnownValues(this);
        const scan = new Scan(this.#declarations, visible);
        return visible.decide(() => scan.meets({ entity, edge: found }, where));
      }),
    );
  }

  /**
   * The entities of the type among which are all that the client may read, found from its own end. Null: there may be too many. `guards`: the
   * rules of properties that it must be able to read, too.
   */
  #candidates(type: EntityType, guards: Guards): MaybePromise<readonly EntityId[] | null> {
    const readers = this.#rights.isEntityType(type) ? this.#rights.readersOf(type) : null;
    const ways = readers === null ? guards : [readers, ...guards];
    return andThen(this.#verdicts.subject(), (subject) => {
      if (subject === null) return [];
      const shortest = ([way, ...others]: Guards): MaybePromise<readonly EntityId[] | null> =>
        way === undefined
          ? null
          : andThen(this.#subjectEnd.entities(type, way, subject), (found) => found ?? shortest(others));
      return shortest(ways);
    });
  }

  #groupsOf(query: GroupsQuery): MaybePromise<StoreResult> {
    const { type, within, where } = query;
    // The groups also tell about the properties by which they are made.
    const keys = [...query.by, ...(query.of === null ? [] : [query.of])];
    const readable = keys.map((property): Condition => ({ property, operator: '>=', values: [''] }));
    const all = { type, within, where: [...where, ...readable], order: null, after: null, length: judgedMax + 1 };
    return this.#countOf(query, { kind: 'indexed', ...all }, (ids) =>
      andThen(allOf(ids.map((id) => this.entity(id))), (entities) => {
        const scanned = entities.flatMap((entity) => (entity === null ? [] : [{ entity, edge: null }]));
        return { kind: 'groups', groups: groupsOf(this.#declarations, scanned, query) };
      }),
    );
  }

  /**
   * `query`: the one that counts, if all entities are visible. `all`: finds these entities. `resultOf`: makes the result from those that are
   * visible.
   */
  #countOf(
    query: StoreQuery,
    all: LongQuery & { readonly type: EntityType },
    resultOf = (ids: readonly EntityId[]): MaybePromise<StoreResult> => ({ kind: 'number', value: ids.length }),
  ): MaybePromise<StoreResult> {
    const { type } = all;
    const asked = this.#askedFor(all, type);
    if (this.#isOpen(asked)) return this.#reader.query(query);
    return andThen(this.#maySeeSome(type, asked.guards), (maySee) => {
      if (!maySee) return resultOf([]);
      const found = andThen(this.#candidates(type, asked.guards), (candidates) =>
        andThen(this.#ask({ ...asked, candidates }, all.length), (result) => ({ result, candidates })),
      );
      return andThen(found, ({ result, candidates }): MaybePromise<StoreResult> => {
        if (result.kind === 'index-missing' || result.kind === 'too-many') return result;
        const ids = idsIn(result);
        const isPartial = (result.kind === 'found' || result.kind === 'ids') && result.isPartial === true;
        // A search says in this way that there are too many to count.
        if (ids.length > judgedMax || isPartial)
          return result.kind === 'found' ? { kind: 'number', value: foundCountMax + 1 } : tooMany();
        return andThen(this.#areFound(ids, { ...asked, candidates }), (visible) =>
          resultOf(ids.filter((_, place) => visible[place])),
        );
      });
    });
  }

  /** `otherwise`: the result if the client may not read the owner of the list. */
  #within(
    within: { readonly from: EntityId; readonly association: AssociationType } | null,
    otherwise: StoreResult,
    read: () => MaybePromise<StoreResult>,
  ): MaybePromise<StoreResult> {
    if (within === null) return read();
    const { fromType } = this.#rights.endsOf(within.association);
    return andThen(this.#isVisible(within.from, fromType), (isVisible) => (isVisible ? read() : otherwise));
  }

  /** The edges that lead to visible entities. */
  #edgesOf(edges: readonly Association[], type: AssociationType): MaybePromise<readonly Association[]> {
    const { toType } = this.#rights.endsOf(type);
    const verdicts = allOf(edges.map(({ to }) => this.#isVisible(to, toType)));
    return andThen(verdicts, (visible) =>
      visible.includes(false) ? edges.filter((_, place) => visible[place]) : edges,
    );
  }

  /** `type`: null, or several types, if the exact type is unknown. The rules then follow from the entity. */
  #isVisible(id: EntityId, type: EntityType | null = null): MaybePromise<boolean> {
    if (type !== null && this.#rights.isOpen(type)) return true;
    return this.#verdicts.known(id) ?? andThen(this.entity(id), (entity) => entity !== null);
  }

  #visible(entity: Entity | null): MaybePromise<VisibleEntity | null> {
    if (entity === null) return null;
    // Usually the entity was judged before, as part of a list.
    const isVisible = this.#verdicts.known(entity.id) ?? this.#judge(entity);
    if (isPromise(isVisible)) return andThen(isVisible, (yes) => (yes ? this.#readable(entity) : null));
    return isVisible ? this.#readable(entity) : null;
  }

  #judge({ id, type }: Entity): MaybePromise<boolean> {
    const readers = this.#rights.readersOf(type);
    return readers === null || this.#verdicts.of(id, readers);
  }

  /** The entity without the properties that the client may not read. */
  #readable(entity: Entity): MaybePromise<VisibleEntity> {
    const guarded = this.#rights.guardedOf(entity.type);
    return guarded === undefined ? entity : this.#verdicts.readable(entity, guarded);
  }

  /** False: the client can see no entity of this type, or no property by which they are asked for, so they need not be read. */
  #maySeeSome(type: EntityType, guards: Guards = []): MaybePromise<boolean> {
    // If there are several types, some of them may have no rules.
    const readers = this.#rights.isEntityType(type) ? this.#rights.readersOf(type) : null;
    const needed = readers === null ? guards : [readers, ...guards];
    if (needed.length === 0) return true;
    return (
      needed.every((paths) => paths.length > 0) && andThen(this.#verdicts.subject(), (subject) => subject !== null)
    );
  }
}

/** How much to read next, if `found` of the first `length` are visible. */
function longer(length: number, { wanted, found }: { readonly wanted: number; readonly found: number }): number {
  const expected = Math.ceil(((wanted - found) * length) / Math.max(found, 1)) + 1;
  return Math.min(judgedMax, growthMax * length, length + expected);
}

function isSparse(found: number, length: number): boolean {
  return found * sparseness < length || length >= judgedMax;
}

function tooMany(): never {
  throw new GraphError(
    'LIMIT_EXCEEDED',
    `a list with more than ${judgedMax} entities cannot be searched for those that you may read: ask for a shorter one, such as what belongs to your own user`,
  );
}

interface ListEnds {
  readonly fromType: EntityType;
  readonly toType: EntityType;
  /** Whether everybody may read all entities at this end. */
  readonly isFromOpen: boolean;
  readonly isToOpen: boolean;
  /**
   * Paths from the owner of the list. If one of them leads to the subject, the subject may read the whole list, because the paths of the
   * listed entities lead through the owner.
   */
  readonly ofOwner: readonly AccessPath[];
}

const unknownEnds: ListEnds = { fromType: '', toType: '', isFromOpen: false, isToOpen: false, ofOwner: [] };

/** The rules of a schema about reading, by type. Computed once for each schema, since they are needed for every entity. */
class ReadRights {
  readonly #readers: ReadonlyMap<EntityType, Allowed>;
  readonly #guarded: ReadonlyMap<EntityType, readonly GuardedProperty[]>;
  readonly #entities: Declarations['entities'];
  readonly #ends: ReadonlyMap<AssociationType, ListEnds>;

  constructor({ entities, associations, rules }: Declarations) {
    this.#entities = entities;
    this.#guarded = new Map(
      [...(rules?.properties ?? [])].map(([type, byName]) => {
        const declared = entities.get(type)?.properties;
        return [type, [...byName].flatMap(([name, paths]) => guardedProperty(declared?.get(name), paths))];
      }),
    );
    this.#readers = new Map([...entities.keys()].map((type) => [type, rules?.types.get(type)?.read ?? null]));
    this.#ends = new Map(
      [...associations.values()].map(({ type, inverse, fromType, toType }) => {
        // Where a path goes on after a list, it follows only a part of the list, perhaps without this owner.
        const paths = (this.#readers.get(toType) ?? []).filter(
          ({ steps: [first, ...others] }) => first?.type === inverse && (first?.single || others.length === 0),
        );
        const ofOwner = paths.map((path) => ({ ...path, steps: path.steps.slice(1) }));
        return [type, { fromType, toType, isFromOpen: this.isOpen(fromType), isToOpen: this.isOpen(toType), ofOwner }];
      }),
    );
  }

  /** The paths to those who may read this type. Null: everybody. Nobody may read undeclared types: a missing file may have their rules. */
  readersOf(type: EntityType): Allowed {
    const readers = this.#readers.get(type);
    return readers === undefined ? [] : readers;
  }

  /** Whether everybody may read all entities of this type, or of all these types. */
  isOpen(types: string): boolean {
    const readers = this.#readers.get(types);
    return (
      readers === null || (readers === undefined && typesIn(types).every((type) => this.#readers.get(type) === null))
    );
  }

  /** Whether a type is an entity type. Associations may also lead to several types. */
  isEntityType(type: EntityType): boolean {
    return this.#readers.has(type);
  }

  /** The properties of a type that have rules of their own. Undefined: none has. */
  guardedOf(type: EntityType): readonly GuardedProperty[] | undefined {
    return this.#guarded.get(type);
  }

  /** The rules of the properties by which the query finds or sorts its entities. */
  guardsOf(query: StoreQuery): Guards {
    if (query.kind !== 'indexed' && query.kind !== 'find-where') return noGuards;
    const { type, where = [] } = query;
    const touched = touchedBy(query.kind === 'indexed' ? query : { kind: 'count-indexed', type, within: null, where });
    const keys = new Set(touched.flatMap((each) => (each.kind === 'property' && !each.isAway ? each.property : [])));
    return this.#guardsBy(type, keys).map(({ paths }) => paths);
  }

  #guardsBy(type: EntityType, keys: ReadonlySet<string>): readonly GuardedProperty[] {
    const guarded = this.#guarded.get(type) ?? [];
    return guarded.filter(({ indexes }) => indexes.some((key) => keys.has(key)));
  }

  /** Whether everybody may read all other entities that the conditions are about, and the properties that they are about. */
  isOpenAbout(type: EntityType, where: Conditions): boolean {
    return touchedBy({ kind: 'count-indexed', type, within: null, where }).every((each) => {
      if (each.kind === 'association') return this.isOpen(each.toType);
      return !each.isAway || each.isOfAssociation || this.#guardsBy(each.type, new Set([each.property])).length === 0;
    });
  }

  /** Whether the entity, as the client sees it, has this unique value. `space`: where the value is stored as a key. */
  isFoundBy({ type, properties }: VisibleEntity, space: string, key: string): boolean {
    if (!this.#guarded.has(type)) return true;
    const declaration = this.#entities.get(type);
    const property = declaration?.properties.get(propertyOfSpace(space) ?? declaration.key ?? '');
    const value = property && valueIn(property, properties);
    return typeof value === 'string' && spellingsOf(key).includes(value);
  }

  endsOf(type: AssociationType): ListEnds {
    return this.#ends.get(type) ?? unknownEnds;
  }
}

/** A property that not everybody may read who may read its entity. */
interface GuardedProperty {
  readonly property: PropertyDeclaration;
  readonly paths: readonly AccessPath[];
  /** The names of its indexes. */
  readonly indexes: readonly string[];
}

const noGuards: Guards = [];

function guardedProperty(
  property: PropertyDeclaration | undefined,
  paths: readonly AccessPath[],
): readonly GuardedProperty[] {
  if (property === undefined) return [];
  return [{ property, paths, indexes: [valueForm(property).key, sortForm(property).key] }];
}

const rightsOf = oncePer((declarations: Declarations) => new ReadRights(declarations));

/** Whether a query finds or sorts entities by a property that not everybody may read who may read the entities. */
export function isGuarded(declarations: Declarations, query: StoreQuery): boolean {
  return rightsOf(declarations).guardsOf(query).length > 0;
}

/** Decides which entities a client may read. Each entity is judged once in each run of an operation. */
export class Verdicts {
  readonly #reader: JudgedReader;
  readonly #actor: Actor;
  readonly #property: SubjectProperty | null;
  readonly #known: KnownValues;
  readonly #verdicts = new Map<EntityId, MaybePromise<boolean>>();
  readonly #readable = new Map<EntityId, MaybePromise<VisibleEntity>>();
  #subject: MaybePromise<EntityId | null> | undefined;
  #run = -1;

  constructor(reader: JudgedReader, actor: Actor, property: SubjectProperty | null) {
    this.#reader = reader;
    this.#actor = actor;
    this.#property = property;
    this.#known = new KnownValues(reader);
  }

  /** Undefined: it has not been judged yet. */
  known(id: EntityId): MaybePromise<boolean> | undefined {
    if (this.#run !== this.#reader.run) this.#begin();
    return this.#verdicts.get(id);
  }

  of(id: EntityId, readers: NonNullable<Allowed>): MaybePromise<boolean> {
    const known = this.known(id);
    if (known !== undefined) return known;
    const verdict = this.reaches(id, readers);
    this.#verdicts.set(id, verdict);
    return verdict;
  }

  /** Records that the client may read an entity, if this is known without judging it. */
  allow(id: EntityId): void {
    this.#verdicts.set(id, true);
  }

  /** The entity without those of its guarded properties that the client may not read. */
  readable(entity: Entity, guarded: readonly GuardedProperty[]): MaybePromise<VisibleEntity> {
    if (this.#run !== this.#reader.run) this.#begin();
    let readable = this.#readable.get(entity.id);
    if (readable === undefined) {
      const verdicts = allOf(guarded.map(({ paths }) => this.reaches(entity.id, paths)));
      readable = andThen(verdicts, (isOpen) =>
        without(
          entity,
          guarded.filter((_, place) => isOpen[place] === false),
        ),
      );
      this.#readable.set(entity.id, readable);
    }
    return readable;
  }

  /** Whether one of the paths leads from an entity to the client. */
  reaches(from: EntityId, paths: readonly AccessPath[]): MaybePromise<boolean> {
    const judge = (subject: EntityId | null): MaybePromise<boolean> =>
      subject === null ? false : this.#known.decide((view) => isReached(view, paths, { from, subject }));
    return andThen(this.subject(), judge);
  }

  /** The entity that the client acts as; null: there is none. */
  subject(): MaybePromise<EntityId | null> {
    const property = this.#property;
    if (property === null) return null;
    if (this.#run !== this.#reader.run) this.#begin();
    if (this.#subject === undefined)
      this.#subject = this.#known.decide((view) => subjectEntity(view, property, this.#actor.subject));
    return this.#subject;
  }

  /** Drops all verdicts, because the graph may have changed since the last run. */
  #begin(): void {
    this.#run = this.#reader.run;
    this.#verdicts.clear();
    this.#readable.clear();
    this.#subject = undefined;
  }
}

function without(entity: Entity, hidden: readonly GuardedProperty[]): VisibleEntity {
  if (hidden.length === 0) return entity;
  const unreadable = new Set(hidden.map(({ property }) => property.name));
  // A value may also be stored under the present name of the property.
  const names = new Set(
    hidden.flatMap(({ property }) => [property.name, propertyName(property), property.computed?.key]),
  );
  const properties = Object.fromEntries(Object.entries(entity.properties).filter(([name]) => !names.has(name)));
  return { ...entity, properties, unreadable };
}

/** Reads the whole graph, including hidden entities. `run` changes when the graph may have changed. */
export interface JudgedReader extends GraphReader {
  readonly run: number;
}

/** The values that the reader has in memory. Rules are evaluated on them, and missing values are loaded. */
class KnownValues implements JudgedView {
  readonly #reader: GraphReader;
  #loading: Promise<unknown>[] = [];

  constructor(reader: GraphReader) {
    this.#reader = reader;
  }

  entity(id: EntityId): Entity | null | undefined {
    return this.#inMemory(this.#reader.entity(id));
  }

  unique(type: EntityType, key: string): EntityId | null | undefined {
    return this.#inMemory(this.#reader.unique(type, key));
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined {
    return this.#inMemory(this.#reader.association(from, type, to));
  }

  list(from: EntityId, type: AssociationType, length: number): ListStretch | undefined {
    return this.#inMemory(this.#reader.list(from, type, length));
  }

  /** Calls `judge`, and again after each load, until all values that it needs are in memory. */
  decide<Verdict>(judge: (view: JudgedView) => Verdict | undefined): MaybePromise<Verdict> {
    const verdict = judge(this);
    const loading = this.#loading;
    if (loading.length > 0) this.#loading = [];
    return verdict === undefined ? andThen(allOf(loading), () => this.decide(judge)) : verdict;
  }

  #inMemory<Value>(value: MaybePromise<Value>): Value | undefined {
    if (!isPromise(value)) return value;
    this.#loading.push(value);
    return undefined;
  }
}

/** A client that is bound by rules. */
export interface Actor {
  /** The subject of its token; null: the token names none. */
  readonly subject: string | null;
  /** A short ASCII text. Clients with the same text and role get the same answers. Empty: everybody may read everything. */
  readonly audience: string;
}

const knownMax = 10_000;
const audienceCharacters = 22;

/** Decides which clients are bound by rules: all except operators, if the schema has rules. */
export class Actors {
  readonly #rules: AccessRules | undefined;
  readonly #hidesAny: boolean;
  readonly #known = new Map<string | null, Actor>();

  constructor(rules: AccessRules | undefined) {
    this.#rules = rules;
    this.#hidesAny = hidesAny(rules);
  }

  /** Undefined: no rules bind the client, and it may do everything that its role allows. */
  of({ role, subject: named }: { readonly role: Role; readonly subject: string | null }): Actor | undefined {
    if (this.#rules === undefined || role === 'operate') return undefined;
    const subject = this.#rules.subject === null ? null : named;
    const known = this.#known.get(subject);
    if (known !== undefined) return known;
    const digest = subject === null ? 'nobody' : hash('sha256', subject, 'base64url').slice(0, audienceCharacters);
    const actor = { subject, audience: this.#hidesAny ? digest : '' };
    if (this.#known.size >= knownMax) this.#known.clear();
    // Longer subjects are not cached. They cannot be keys, so no entity has them.
    if (subject === null || subject.length <= keyCharactersMax) this.#known.set(subject, actor);
    return actor;
  }
}

/** Whether some entities or properties can be read by some clients only. */
function hidesAny(rules: AccessRules | undefined): rules is AccessRules {
  return (
    rules !== undefined && (rules.properties.size > 0 || [...rules.types.values()].some(({ read }) => read !== null))
  );
}
