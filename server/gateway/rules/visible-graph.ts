/**
 * The graph as seen by a client that is restricted by rules: entities and associations that it may not read do not exist, and properties that it may not
 * read have no value. All look-ups of the resolvers pass through here, so a new resolver is safe without checking rules.
 */
import type { ListPrefix, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { denialsOf, isOpen, type Rule } from '#server/graph/rules/access-rules.ts';
import { rightsOf, type ReadRights } from '#server/graph/rules/read-rights.ts';
import { ListRestrictions, wholeList, type AskedList, type Asking } from '#server/graph/rules/restricted-list.ts';
import type { Place, Restriction } from '#server/graph/rules/restricted-list.ts';
import { allOf, andThen, perform, type MaybePromise } from '../context/maybe-promise.ts';
import type { GraphReader } from '../context/reader.ts';
import { RunMemo } from '../context/run-memo.ts';
import { ReadAuthorizer, type Authorizer, type AuthorizerOptions, type VisibleEntity } from './read-authorizer.ts';
import type { UnfilteredReader } from './scanned-reader.ts';
import { listHistoryOf } from './schema-history.ts';
import { VisibleEntities } from './visible-entities.ts';
import { VisibleLists } from './visible-lists.ts';
import type { QueryWithConditions } from './visible-queries.ts';

type EdgeName = Pick<Association, 'from' | 'type' | 'to'>;

export class VisibleGraph implements GraphReader {
  readonly #reader: UnfilteredReader;
  readonly #rights: ReadRights;
  readonly #authorizer: Authorizer;
  readonly #entities: VisibleEntities;
  readonly #restrictions: ListRestrictions;
  readonly #lists: VisibleLists;
  /** Many entities of an answer lead to the same list, and many lists to the same owner. */
  readonly #outcomes = new Map<Rule, RunMemo<Place, boolean>>();
  readonly #counts = new Map<AssociationType, RunMemo<EntityId, number>>();
  readonly #ofLists = new Map<AssociationType, RunMemo<EntityId, Restriction | null>>();

  constructor(options: AuthorizerOptions, authorizer: Authorizer = new ReadAuthorizer(options)) {
    const { reader, declarations, history } = options;
    this.#reader = reader;
    this.#rights = rightsOf(declarations);
    this.#authorizer = authorizer;
    this.#entities = new VisibleEntities(reader, this.#rights, authorizer);
    this.#restrictions = new ListRestrictions(declarations, listHistoryOf(history, this.#rights));
    this.#lists = new VisibleLists(this, options, authorizer);
  }

  entity(id: EntityId): MaybePromise<VisibleEntity | null> {
    return andThen(this.#reader.entity(id), this.#entities.visible);
  }

  /** A property that the client may not read finds nothing. */
  unique(space: string, key: string): MaybePromise<EntityId | null> {
    const found = andThen(this.#reader.unique(space, key), (id) => (id === null ? null : this.entity(id)));
    return andThen(found, (entity) =>
      entity !== null && this.#rights.isFoundBy(entity, space, key) ? entity.id : null,
    );
  }

  association(from: EntityId, type: AssociationType, to: EntityId): MaybePromise<Association | null> {
    return andThen(this.#reader.association(from, type, to), (edge) => edge && this.#visibleEdge(edge));
  }

  #visibleEdge(edge: Association): MaybePromise<Association | null> {
    return andThen(this.sees(edge), (isVisible) => (isVisible ? edge : null));
  }

  /** Whether the client may read an association and both of its ends. It must exist. */
  sees({ from, type, to }: EdgeName): MaybePromise<boolean> {
    if (this.#isOpenList(from, type)) return true;
    return andThen(this.restrictionOfEdges(from, type), (left) => {
      if (left === null) return false;
      const { toType } = this.#rights.listOf(type);
      const rule = this.#lists.ruleOfEntries({ type: toType, within: { from, association: type } }, left.ofEntries);
      const seesEnd =
        rule === null
          ? this.isVisible(to, toType)
          : andThen(this.allows(rule, to), (yes) => (yes && this.noteReadable([to], toType), yes));
      return isOpen(left.ofEdges) ? seesEnd : andThen(allOf([seesEnd, this.allows(left.ofEdges, to)]), areTrue);
    });
  }

  /** Whether a rule gives the client its right there. */
  allows(rule: Rule, at: Place): MaybePromise<boolean> {
    if (isOpen(rule)) return true;
    const known = this.#memoIn(this.#outcomes, rule);
    return known.known(at) ?? known.set(at, this.#authorizer.allows(rule, at));
  }

  /** The conditions of the client, as they hold in the graph that it sees. */
  asSeen(where: Conditions): MaybePromise<Conditions> {
    return this.#authorizer.asSeen(where);
  }

  /** Whether the rule of an association lets the client read it. It need not exist, and its ends are not checked. */
  allowsEdge({ from, type, to }: EdgeName): MaybePromise<boolean> {
    const left = this.#decided(this.#restrictions.ofEdgesAt({ from, association: type }));
    return andThen(left, (rule) => this.allows(rule, to));
  }

  count(from: EntityId, type: AssociationType): MaybePromise<number> {
    const isStored = this.#lists.takesStoredCount(type) && this.#isOpenList(from, type);
    return isStored ? this.#reader.count(from, type) : this.#lists.count(from, type);
  }

  /** An incomplete list has fewer than `length` edges only if the most were checked that may be. */
  list(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix> {
    return this.#isOpenList(from, type) ? this.#reader.list(from, type, length) : this.#lists.list(from, type, length);
  }

  query(query: StoreQuery): MaybePromise<StoreResult> {
    return perform(this.#lists.query(query));
  }

  /** Whether the client may read the whole list, as far as that is known at once. Called for every list, and true for most of them. */
  #isOpenList(from: EntityId, type: AssociationType): boolean {
    const { isFromOpen, fromType, hasOpenEntries } = this.#rights.listOf(type);
    return hasOpenEntries && (isFromOpen || this.isVisible(from, fromType) === true);
  }

  /** What the rules leave to decide for the entries of a list. Null if its owner is hidden, or all of its entries are. */
  restrictionOf(list: AskedList): MaybePromise<Restriction | null> {
    const { within } = list;
    const seesOwner = within === null || this.isVisible(within.from, this.#rights.listOf(within.association).fromType);
    return andThen(seesOwner, (yes) => (yes ? this.#decided(this.#restrictions.of(list)) : null));
  }

  /** The same for a whole list. Its count, its page and its single edges share one decision in a run. */
  restrictionOfEdges(from: EntityId, type: AssociationType): MaybePromise<Restriction | null> {
    const decide = () => this.restrictionOf(wholeList(this.#rights, from, type));
    return this.isNoting ? decide() : this.#memoIn(this.#ofLists, type).get(from, decide);
  }

  /** Whether a subclass notes the questions that are asked now, so that none may be skipped. */
  protected get isNoting(): boolean {
    return false;
  }

  #decided<Result>(asking: Asking<Result>, answers: readonly boolean[] = []): MaybePromise<Result> {
    const step = asking.next(answers);
    if (step.done === true) return step.value;
    const { rule, at } = step.value;
    return andThen(allOf(at.map((place) => this.allows(rule, place))), (next) => this.#decided(asking, next));
  }

  /** Remembers that the client may read these entities if they have the type, so that they are not checked again. */
  noteReadable(ids: readonly EntityId[], type: EntityType): void {
    if (!this.#rights.isOpen(type)) for (const id of ids) this.#entities.allow(id, type);
  }

  /** The results of this and the next two methods depend on who the client is. So a cached part records each as one decision. */
  withRules(query: QueryWithConditions): MaybePromise<StoreResult> {
    return perform(this.#lists.withRules(query));
  }

  countUnderRules(from: EntityId, type: AssociationType): MaybePromise<number> {
    return this.#memoIn(this.#counts, type).get(from, () => perform(this.#lists.countUnderRules(from, type)));
  }

  namedEdges(from: EntityId, type: AssociationType): MaybePromise<readonly Association[] | null> {
    return perform(this.#lists.namedEdges(from, type));
  }

  #memoIn<Name, Key, Value>(memos: Map<Name, RunMemo<Key, Value>>, name: Name): RunMemo<Key, Value> {
    let memo = memos.get(name);
    if (memo === undefined) memos.set(name, (memo = new RunMemo(this.#reader)));
    return memo;
  }

  /** `types`: there are several if the exact one is unknown. The rules then follow from the entity. */
  isVisible(id: EntityId, types: string): MaybePromise<boolean> {
    if (this.#rights.isOpen(types)) return true;
    return this.#entities.known(id, types) ?? andThen(this.entity(id), exists);
  }

  /** The same for an entity that exists, has this type, and is public. It is only read if a denial may concern the client. */
  isPublicVisible(id: EntityId, type: EntityType): MaybePromise<boolean> {
    const seesPublic = this.allows(denialsOf(this.#rights.ruleOf(type)), 'everywhere');
    return andThen(seesPublic, (yes) => yes || this.isVisible(id, type));
  }
}

function exists(entity: Entity | null): boolean {
  return entity !== null;
}

function areTrue(results: readonly boolean[]): boolean {
  return !results.includes(false);
}
