/**
 * The graph as seen by a client that is bound by rules: entities that it may not read do not exist, and properties that it may not read have no
 * value. All look-ups of the resolvers pass through here, so a new resolver is safe without checking rules.
 */
import { idsIn, type ListPrefix, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import { foundCountMax } from '#server/graph/query/word-search.ts';
import { queryWords } from '#server/graph/query/search-words.ts';
import type { Condition, Conditions, Group, GroupsQuery } from '#server/graph/query/indexed-query.ts';
import { groupsOf, isAboutOthers, weakened, type Scanned } from '#server/graph/query/scan.ts';
import type { GraphReader } from '../context/reader.ts';
import { RunMemo } from '../context/run-memo.ts';
import { andThen, isPromise, allOf, type MaybePromise } from '../context/maybe-promise.ts';
import { hidesAny, type Actor } from './actors.ts';
import { rightsOf, type Guards, type ReadRights } from './read-rights.ts';
import { SubjectEnd, type LongQuery } from './subject-end.ts';
import { ReadAuthorizer, type UnfilteredReader, type VisibleEntity } from './read-authorizer.ts';
import { VisibleConditions } from './visible-conditions.ts';

/** How many entities are checked for one list, page or count. */
const checkedMax = 10_000;
/** If hidden entities leave a page incomplete, more is read: at most this many times as much. */
const growthMax = 4;
/** If fewer than one in so many entities are visible, they are found from the end of the client (`SubjectEnd`). */
const sparseness = 10;
/** Shorter lists are read as a whole. */
const longList = 1_000;
/** Checking this many entries of a list counts as one look-up. Their decisions may all be known, and then take none. */
const edgesPerLookup = 16;

const emptyPrefix: ListPrefix = { edges: [], complete: true };
const noIds: StoreResult = { kind: 'ids', ids: [], isPartial: false };
const noPlaces: StoreResult = { kind: 'found', places: [], isPartial: false };
const noEntities: StoreResult = { kind: 'number', value: 0 };

/** A query for entities of which the client may see some. */
interface Asked {
  readonly query: LongQuery;
  readonly type: EntityType;
  /** Those of the properties by which the query finds or sorts the entities. Otherwise the result would tell about their values. */
  readonly guards: Guards;
  /**
   * The client may not read everything that the conditions are about. So `query` finds more entities, and these are checked by what the client may
   * read. Absent: that is not necessary.
   */
  readonly where?: Conditions;
  /** The result holds no others. Null: they are not known. Absent: nobody has looked for them yet. */
  readonly candidates?: readonly EntityId[] | null;
}

interface List {
  readonly from: EntityId;
  readonly type: AssociationType;
}

interface VisibleGraphOptions<Read extends UnfilteredReader> {
  readonly reader: Read;
  readonly declarations: Declarations;
  readonly actor: Actor;
  /** Whether every association of a type has its inverse. Those from before a change of the schema may lack it. */
  readonly isPaired: (type: AssociationType) => boolean;
}

/** The graph as the client sees it. This is the reader itself if the rules hide nothing. */
export function visibleGraph<Read extends UnfilteredReader>(options: VisibleGraphOptions<Read>): Read | GraphReader {
  const { actor, reader, declarations } = options;
  const { rules } = declarations;
  if (!hidesAny(rules)) return reader;
  return new VisibleGraph(options, new ReadAuthorizer(reader, actor, rules.subject));
}

class VisibleGraph implements GraphReader {
  readonly #reader: UnfilteredReader;
  readonly #declarations: Declarations;
  readonly #rights: ReadRights;
  readonly #authorizer: ReadAuthorizer;
  readonly #isPaired: (type: AssociationType) => boolean;
  readonly #subjectEnd: SubjectEnd;
  /** What the fields of one answer ask for again and again: each number of each group asks for all groups. */
  readonly #counts: RunMemo<string, number>;
  readonly #found: RunMemo<string, readonly EntityId[] | StoreResult>;
  readonly #members: RunMemo<readonly EntityId[], readonly (Entity | null)[]>;
  readonly #groups: RunMemo<string, StoreResult>;

  constructor(options: VisibleGraphOptions<UnfilteredReader>, authorizer: ReadAuthorizer) {
    this.#reader = options.reader;
    this.#declarations = options.declarations;
    this.#rights = rightsOf(options.declarations);
    this.#authorizer = authorizer;
    this.#isPaired = options.isPaired;
    this.#subjectEnd = new SubjectEnd(options);
    this.#counts = new RunMemo(options.reader);
    this.#found = new RunMemo(options.reader);
    this.#members = new RunMemo(options.reader);
    this.#groups = new RunMemo(options.reader);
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
      if (isWhole) return this.#reader.count(from, type);
      return this.#counts.get(`${from} ${type}`, () =>
        andThen(this.#reader.count(from, type), (count) => this.#countVisible({ from, type }, count)),
      );
    });
  }

  /** An incomplete list has fewer than `length` edges only if `checkedMax` edges were checked. */
  list(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix> {
    if (this.#isOpenList(from, type)) return this.#reader.list(from, type, length);
    return this.#inVisible({ from, type }, emptyPrefix, (isWhole) =>
      isWhole
        ? andThen(this.#reader.list(from, type, length), (prefix) => this.#allowed(prefix, { from, type }, length))
        : this.#listWithin({ from, type, wanted: length }, length),
    );
  }

  query(query: StoreQuery): MaybePromise<StoreResult> {
    switch (query.kind) {
      case 'page': {
        const none: StoreResult = { kind: 'page', ...emptyPrefix };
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
        return this.#visibleOf(query, query.type);
      case 'most-connected':
        return this.#visibleOf(query, this.#rights.endsOf(query.type).fromType);
      case 'indexed':
        return this.#within(query.within, noIds, () => this.#visibleOf(query, query.type));
      case 'count-of-type': {
        const { type } = query;
        return this.#countOf(query, { kind: 'entities-of-type', type, before: null, length: checkedMax + 1 });
      }
      case 'count-indexed': {
        const { type, within, where } = query;
        const all = { type, within, where, order: null, after: null, length: checkedMax + 1 };
        return this.#within(within, noEntities, () => this.#countOf(query, { kind: 'indexed', ...all }));
      }
      case 'groups':
        return this.#within(query.within, { kind: 'groups', groups: [] }, () =>
          this.#groups.get(JSON.stringify(query), () => this.#groupsOf(query)),
        );
      case 'count-found':
        return this.#countOf(query, { ...query, kind: 'find', after: null, length: checkedMax + 1 });
      // Not for clients.
      case 'deleting':
      case 'table-page':
        return noIds;
    }
  }

  /** Whether it is already known that the client may read the whole list. Called for every list, and true for most of them. */
  #isOpenList(from: EntityId, type: AssociationType): boolean {
    const { isFromOpen, isToOpen } = this.#rights.endsOf(type);
    return isToOpen && (isFromOpen || this.#authorizer.known(from) === true);
  }

  /**
   * Reads a list if the client may read its owner, and some entities of the listed type. `isWhole`: the client may read the whole list, so
   * its entities need not be checked one by one.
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
      const isWhole = ofOwner.length > 0 && this.#isPaired(type) && this.#authorizer.reaches(from, ofOwner);
      return andThen(isWhole, (whole) => {
        if (whole) return read(true);
        return andThen(this.#maySeeSome(toType), (maySee) => (maySee ? read(false) : otherwise));
      });
    });
  }

  /** Remembers that the client may read the listed entities, so that they are not checked again. */
  #allowed(prefix: ListPrefix, { from, type }: List, length: number): ListPrefix {
    const { toType, ofOwner } = this.#rights.endsOf(type);
    if (this.#rights.isOpen(toType)) return prefix;
    const { edges } = prefix;
    this.#authorizer.allow(edges.length > length ? edges.slice(0, length) : edges, () =>
      andThen(this.#reader.list(from, type, length), () => this.#authorizer.reaches(from, ofOwner)),
    );
    return prefix;
  }

  #countVisible({ from, type }: List, count: number): MaybePromise<number> {
    if (count === 0) return 0;
    const visible =
      count > checkedMax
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

  #listWithin(list: List & { readonly wanted: number }, length: number): MaybePromise<ListPrefix> {
    const { from, type, wanted } = list;
    return andThen(this.#reader.list(from, type, length), (prefix) => {
      // The cache may return more than requested. The rest is dropped, because checking it would take time.
      const isWhole = prefix.complete && prefix.edges.length <= length;
      const read = prefix.edges.length <= length ? prefix.edges : prefix.edges.slice(0, length);
      return andThen(this.#edgesOf(read, type), (edges) => {
        if (isWhole || edges.length >= wanted) return { edges, complete: isWhole };
        const isLong =
          isSparse(edges.length, length) && andThen(this.#reader.count(from, type), (all) => all > longList);
        const known = andThen(isLong, (yes) => (yes ? this.#fromSubjectEnd(list) : null));
        return andThen(known, (all): MaybePromise<ListPrefix> => {
          if (all !== null) return { edges: all, complete: true };
          if (length >= checkedMax) return { edges, complete: false };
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
      if (!maySee) return query.kind === 'find' ? noPlaces : noIds;
      if (!revealsHidden(asked)) return this.#enough(asked, query.length);
      return andThen(this.#candidates(type, asked.guards), (candidates) =>
        this.#enough({ ...asked, candidates }, query.length),
      );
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
        if (!isEnough && length < checkedMax) return this.#enough(asked, next);
        if (!isEnough && found === 0) return tooMany();
        const first = <Item>(items: readonly Item[]): readonly Item[] =>
          items.filter((_, position) => visible[position]).slice(0, query.length);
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
    const all = 'where' in asked.query ? (asked.query.where ?? []) : [];
    const checked = where ?? (candidates !== null && isAboutOthers(all) ? all : []);
    const { work } = this.#reader;
    const conditions = new VisibleConditions(this.#declarations, this, work);
    const meets = (id: EntityId, where: Conditions): MaybePromise<boolean> =>
      andThen(this.#scanned(id, asked.query), (scanned) => scanned !== null && conditions.meets(scanned, where));
    return work.map(ids, (id) => {
      const isVisible = this.#isVisible(id, type);
      if (guards.length === 0 && checked.length === 0) return isVisible;
      const rights = allOf([isVisible, ...guards.map((paths) => this.#authorizer.reaches(id, paths))]);
      return andThen(rights, (authorizer) => authorizer.every(Boolean) && (checked.length === 0 || meets(id, checked)));
    });
  }

  /** The entity as the client sees it, with its association if the query is about a list. */
  #scanned(id: EntityId, query: LongQuery): MaybePromise<Scanned | null> {
    const within = 'within' in query ? query.within : null;
    const edge = within === null ? null : this.association(within.from, within.association, id);
    return andThen(this.entity(id), (entity) => andThen(edge, (found) => entity && { entity, edge: found }));
  }

  /**
   * The entities of the type among which are all that the client may read, found from its own end. Null: there may be too many. `guards`: the
   * rules of properties that it must be able to read, too.
   */
  #candidates(type: EntityType, guards: Guards): MaybePromise<readonly EntityId[] | null> {
    const readers = this.#rights.isEntityType(type) ? this.#rights.readersOf(type) : null;
    // The rules of properties come first, so that values which the client may not read play no part.
    const ways = readers === null ? guards : [...guards, readers];
    if (ways.length === 0) return null;
    return andThen(this.#authorizer.subject(), (subject) => {
      if (subject === null) return [];
      const shortest = ([way, ...others]: Guards): MaybePromise<readonly EntityId[] | null> =>
        way === undefined
          ? null
          : andThen(this.#subjectEnd.entities(type, way, subject), (found) => found ?? shortest(others));
      return shortest(ways);
    });
  }

  /** The groups show the properties by which they are made, and the one that is added up. So they have only entities whose values the client may read. */
  #groupsOf(query: GroupsQuery): MaybePromise<StoreResult> {
    const { type, within, where, by, of } = query;
    const all = { kind: 'indexed', type, within, where, order: null, after: null, length: checkedMax + 1 } as const;
    const readable = [...by, ...(of === null ? [] : [of])]
      .map((property): Condition => ({ property, operator: '>=', values: [''] }))
      .filter((condition) => this.#rights.guardsOf({ ...all, where: [condition] }).length > 0);
    const asked = this.#askedFor({ ...all, where: [...where, ...readable] }, type);
    if (this.#isOpen(asked)) return this.#reader.query(query);
    // Without the entities whose value is hidden, other groups may be the largest than those that the client has got.
    const length =
      readable.some((each) => 'property' in each && each.property === of) && by.length > 0 ? checkedMax : query.length;
    const { work } = this.#reader;
    const groupsIn = (ids: readonly EntityId[]): MaybePromise<readonly Group[]> => {
      const members = this.#members.get(ids, () => work.map(ids, (id) => this.entity(id)));
      return andThen(members, (entities) => {
        const scanned = entities.flatMap((entity) => (entity === null ? [] : [{ entity, edge: null }]));
        return work.finish(groupsOf(this.#declarations, scanned, { by, of, length }));
      });
    };
    return andThen(this.#allFound(asked), (found) =>
      'kind' in found ? found : andThen(groupsIn(found), (groups): StoreResult => ({ kind: 'groups', groups })),
    );
  }

  /** `query`: the one that counts, if all entities are visible. `all`: finds these entities. */
  #countOf(query: StoreQuery, all: LongQuery & { readonly type: EntityType }): MaybePromise<StoreResult> {
    const asked = this.#askedFor(all, all.type);
    if (this.#isOpen(asked)) return this.#reader.query(query);
    return andThen(this.#allFound(asked), (found) =>
      'kind' in found ? found : { kind: 'number', value: found.length },
    );
  }

  /** The ids of all visible entities that the query finds, or the result that says why they are not known. */
  #allFound(asked: Asked): MaybePromise<readonly EntityId[] | StoreResult> {
    const { type, query, guards } = asked;
    const visibleIn = (result: StoreResult, candidates: readonly EntityId[] | null) => {
      if (result.kind === 'index-missing' || result.kind === 'too-many') return result;
      const ids = idsIn(result);
      const isPartial = (result.kind === 'found' || result.kind === 'ids') && result.isPartial === true;
      // A search says in this way that there are too many to count.
      if (ids.length > checkedMax || isPartial)
        return result.kind === 'found' ? ({ kind: 'number', value: foundCountMax + 1 } as const) : tooMany();
      return andThen(this.#areFound(ids, { ...asked, candidates }), (visible) =>
        ids.filter((_, position) => visible[position]),
      );
    };
    return this.#found.get(JSON.stringify([query, asked.where]), () =>
      andThen(this.#maySeeSome(type, guards), (maySee) =>
        maySee
          ? andThen(this.#candidates(type, guards), (candidates) =>
              andThen(this.#ask({ ...asked, candidates }, query.length), (result) => visibleIn(result, candidates)),
            )
          : [],
      ),
    );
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
    this.#reader.charge(Math.floor(edges.length / edgesPerLookup));
    const authorizer = this.#reader.work.map(edges, ({ to }) => this.#isVisible(to, toType));
    return andThen(authorizer, (visible) =>
      visible.includes(false) ? edges.filter((_, position) => visible[position]) : edges,
    );
  }

  /** `type`: null, or several types, if the exact type is unknown. The rules then follow from the entity. */
  #isVisible(id: EntityId, type: EntityType | null = null): MaybePromise<boolean> {
    if (type !== null && this.#rights.isOpen(type)) return true;
    return this.#authorizer.known(id) ?? andThen(this.entity(id), (entity) => entity !== null);
  }

  #visible(entity: Entity | null): MaybePromise<VisibleEntity | null> {
    if (entity === null) return null;
    // Usually the entity was checked before, as part of a list.
    const isVisible = this.#authorizer.known(entity.id) ?? this.#authorize(entity);
    if (isPromise(isVisible)) return andThen(isVisible, (yes) => (yes ? this.#readable(entity) : null));
    return isVisible ? this.#readable(entity) : null;
  }

  #authorize({ id, type }: Entity): MaybePromise<boolean> {
    const readers = this.#rights.readersOf(type);
    return readers === null || this.#authorizer.of(id, readers);
  }

  /** The entity without the properties that the client may not read. */
  #readable(entity: Entity): MaybePromise<VisibleEntity> {
    const guarded = this.#rights.guardedOf(entity.type);
    return guarded === undefined ? entity : this.#authorizer.readable(entity, guarded);
  }

  /** False: the client can see no entity of this type, or no property by which they are asked for, so they need not be read. */
  #maySeeSome(type: EntityType, guards: Guards = []): MaybePromise<boolean> {
    // If there are several types, some of them may have no rules.
    const readers = this.#rights.isEntityType(type) ? this.#rights.readersOf(type) : null;
    const needed = readers === null ? guards : [readers, ...guards];
    if (needed.length === 0) return true;
    return (
      needed.every((paths) => paths.length > 0) && andThen(this.#authorizer.subject(), (subject) => subject !== null)
    );
  }
}

/**
 * Whether the way in which the database answers would show what is hidden. It looks at values that the client may not read, and a search begins
 * with its rarest word among all entities, which the cursors name. So such a query is answered from the end of the client if that is possible.
 */
function revealsHidden({ query, guards }: Asked): boolean {
  return guards.length > 0 || ('text' in query && queryWords(query.text, 'isNear' in query ? query : {}).length > 1);
}

/** How much to read next, if `found` of the first `length` are visible. */
function longer(length: number, { wanted, found }: { readonly wanted: number; readonly found: number }): number {
  const expected = Math.ceil(((wanted - found) * length) / Math.max(found, 1)) + 1;
  return Math.min(checkedMax, growthMax * length, length + expected);
}

function isSparse(found: number, length: number): boolean {
  return found * sparseness < length || length >= checkedMax;
}

function tooMany(): never {
  throw new GraphError(
    'LIMIT_EXCEEDED',
    `a list with more than ${checkedMax} entities cannot be searched for those that you may read: ask for a shorter one, such as what belongs to your own user`,
  );
}
