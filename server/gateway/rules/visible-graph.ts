/**
 * The graph as seen by a client that is restricted by rules: entities and associations that it may not read do not exist, and properties that it may not
 * read have no value. All look-ups of the resolvers pass through here, so a new resolver is safe without checking rules.
 */
import type { ListEnds, ListPrefix, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, EntityType, TimeMs } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { denialsOf, isOpen, type Rule } from '#server/graph/rules/access-rules.ts';
import { firstQuestion, type ListQuestion } from '#server/graph/rules/list-questions.ts';
import { rightsOf, type ReadRights } from '#server/graph/rules/read-rights.ts';
import { ListRestrictions, type AskedList, type Asking } from '#server/graph/rules/restricted-list.ts';
import type { Place, Restriction } from '#server/graph/rules/restricted-list.ts';
import { allOf, andThen, isPromise, perform, type MaybePromise } from '../context/maybe-promise.ts';
import type { GraphReader } from '../context/reader.ts';
import { RunMemo } from '../context/run-memo.ts';
import { ReadAuthorizer, type AuthorizerOptions, type VisibleEntity } from './read-authorizer.ts';
import type { UnfilteredReader } from './scanned-reader.ts';
import { listHistoryOf } from './schema-history.ts';
import { VisibleEntities } from './visible-entities.ts';
import { VisibleLists } from './visible-lists.ts';
import type { QueryWithConditions } from './visible-queries.ts';

type EdgeName = Pick<Association, 'from' | 'type' | 'to'>;

export class VisibleGraph implements GraphReader {
  readonly #reader: UnfilteredReader;
  readonly #rights: ReadRights;
  readonly #authorizer: ReadAuthorizer;
  readonly #entities: VisibleEntities;
  readonly #restrictions: ListRestrictions;
  readonly #lists: VisibleLists;
  /** Many entities of an answer lead to the same list, and many lists to the same owner. */
  readonly #outcomes = new Map<Rule, RunMemo<Place, boolean>>();
  /** Null if plans are asked for, since each must name its source. */
  readonly #counts: Map<AssociationType, RunMemo<EntityId, number>> | null;
  readonly #questions = new Map<AssociationType, ListQuestion>();
  #groups: RunMemo<string, StoreResult> | undefined;
  #runOfQuestions = 0;
  readonly #firstQuestion: (type: AssociationType) => ListQuestion;

  constructor(options: AuthorizerOptions, authorizer = new ReadAuthorizer(options)) {
    const { reader, declarations, history } = options;
    this.#reader = reader;
    this.#rights = rightsOf(declarations);
    this.#authorizer = authorizer;
    this.#counts = options.plans ? null : new Map();
    this.#entities = new VisibleEntities(options, this.#rights, {
      // A list that was read as ids may have decided the rule already.
      allows: (rule, at) => this.#outcomes.get(rule)?.known(at) ?? authorizer.allows(rule, at),
    });
    const listHistory = listHistoryOf(history, this.#rights);
    this.#restrictions = new ListRestrictions(declarations, listHistory);
    // V8 allocates a function literal that is assigned to a property in its old generation. It would keep the whole run alive.
    this.#firstQuestion = firstQuestion.bind(null, declarations, listHistory);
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
    return andThen(this.#reader.association(from, type, to), (edge) => edge && ifVisible(edge, this.sees(edge)));
  }

  /** The newest edge of a list, if the client may read it. */
  newestEdge(from: EntityId, type: AssociationType): MaybePromise<Association | null> {
    return andThen(this.#reader.list(from, type, 1), this.#visibleNewest);
  }

  /** The end of the newest edge of a list, if the client may read that edge. */
  newest(from: EntityId, type: AssociationType): MaybePromise<EntityId | null> {
    const end = this.#reader.newest(from, type, 'to');
    return isPromise(end) ? andThen(end, this.#visibleEnd.bind(this, from, type)) : this.#visibleEnd(from, type, end);
  }

  #visibleEnd(from: EntityId, type: AssociationType, to: EntityId | null): MaybePromise<EntityId | null> {
    return to === null ? null : ifVisible(to, this.#sees({ from, type, to }));
  }

  readonly #visibleNewest = ({ edges }: ListPrefix): MaybePromise<Association | null> =>
    edges[0] === undefined ? null : ifVisible(edges[0], this.#sees(edges[0]));

  /** Whether the client may read an association and both of its ends. It must exist. */
  sees(edge: EdgeName): MaybePromise<boolean> {
    return this.#sees(edge);
  }

  #sees(edge: EdgeName): MaybePromise<boolean> {
    if (this.#isOpenList(edge.from, edge.type)) return true;
    const left = this.restrictionOfEdges(edge.from, edge.type);
    return isPromise(left) ? andThen(left, this.#passes.bind(this, edge)) : this.#passes(edge, left);
  }

  #passes({ from, type, to }: EdgeName, left: Restriction | null): MaybePromise<boolean> {
    if (left === null) return false;
    const { toType } = this.#rights.listOf(type);
    const rule = this.#lists.ruleOfEntries({ type: toType, within: { from, association: type } }, left.ofEntries);
    const seesEnd = rule === null ? this.isVisible(to, toType) : this.allows(rule, to);
    if (rule !== null && seesEnd === true) this.noteReadable([to], toType);
    return isOpen(left.ofEdges) ? seesEnd : andThen(allOf([seesEnd, this.allows(left.ofEdges, to)]), areTrue);
  }

  /** Whether a rule gives the client its right there. */
  allows(rule: Rule, at: Place): MaybePromise<boolean> {
    if (isOpen(rule)) return true;
    const excluded = typeof at === 'number' && this.#authorizer.excludedBy(rule);
    return excluded ? !excluded.has(at) : this.#allowsOnce(rule, at);
  }

  #allowsOnce(rule: Rule, at: Place): MaybePromise<boolean> {
    const known = this.#memoIn(this.#outcomes, rule);
    return known.known(at) ?? known.set(at, this.#authorizer.allows(rule, at));
  }

  /** The items at which the rule gives the client its right. It returns the same array if that is all of them. */
  allowedAmong<Item>(
    rule: Rule,
    items: readonly Item[],
    idOf: (item: Item) => EntityId,
  ): MaybePromise<readonly Item[]> {
    if (items.length === 0 || isOpen(rule)) return items;
    const excluded = this.#authorizer.excludedBy(rule);
    if (excluded === null) return this.#reader.work.filter(items, (item) => this.#allowsOnce(rule, idOf(item)));
    const isKept = (item: Item): boolean => !excluded.has(idOf(item));
    return excluded.size === 0 || items.every(isKept) ? items : items.filter(isKept);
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
  list(from: EntityId, type: AssociationType, length: number, since: TimeMs | null = null): MaybePromise<ListPrefix> {
    if (this.#isOpenList(from, type)) return this.#reader.list(from, type, length);
    return this.#lists.list(from, type, length, since);
  }

  /** The same as ids and times. */
  ends(from: EntityId, type: AssociationType, length: number): MaybePromise<ListEnds> {
    return this.#isOpenList(from, type) ? this.#reader.ends(from, type, length) : this.#lists.ends(from, type, length);
  }

  /** Returns those of a list's ends that the client may read. */
  endsAmong(from: EntityId, type: AssociationType, ids: readonly EntityId[]): MaybePromise<readonly EntityId[]> {
    return ids.length === 0 || this.#isOpenList(from, type) ? ids : this.#lists.endsAmong(from, type, ids);
  }

  /** Returns those of a list's edges that the client may read. */
  among(from: EntityId, type: AssociationType, edges: readonly Association[]): MaybePromise<readonly Association[]> {
    return edges.length === 0 || this.#isOpenList(from, type) ? edges : this.#lists.among(from, type, edges);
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

  /** The same for a whole list. */
  restrictionOfEdges(from: EntityId, type: AssociationType): MaybePromise<Restriction | null> {
    const seesOwner = this.isVisible(from, this.#rights.listOf(type).fromType);
    // The history of the schema may have changed since the last run.
    if (this.#runOfQuestions !== this.#reader.run) this.#questions.clear();
    this.#runOfQuestions = this.#reader.run;
    let question = this.#questions.get(type);
    if (question === undefined) this.#questions.set(type, (question = this.#firstQuestion(type)));
    return seesOwner === true ? this.#answered(from, question) : this.#answeredIf(seesOwner, question, from);
  }

  #answeredIf(seesOwner: MaybePromise<boolean>, question: ListQuestion, owner: EntityId) {
    return andThen(seesOwner, (yes) => (yes ? this.#answered(owner, question) : null));
  }

  #answered(owner: EntityId, question: ListQuestion): MaybePromise<Restriction | null> {
    if (question.rule === null) return question.left;
    const holds = this.allows(question.rule, question.at ?? owner);
    if (!isPromise(holds)) return this.#answered(owner, question.next(holds));
    return andThen(andThen(holds, question.next), this.#answered.bind(this, owner));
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
    if (query.kind !== 'groups' || this.#counts === null) return perform(this.#lists.withRules(query));
    return this.#groupsOnce(query);
  }

  /** A client who does not agree with the groups of a cached answer has computed its own already. */
  #groupsOnce(query: QueryWithConditions): MaybePromise<StoreResult> {
    this.#groups ??= new RunMemo(this.#reader);
    return this.#groups.get(JSON.stringify(query), () => perform(this.#lists.withRules(query)));
  }

  countUnderRules(from: EntityId, type: AssociationType): MaybePromise<number> {
    const count = () => perform(this.#lists.countUnderRules(from, type));
    return this.#counts === null ? count() : this.#memoIn(this.#counts, type).get(from, count);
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

  /** Whether the client may read an entity that exists, has this type, and is public. Only the denials are left to decide. */
  isPublicVisible(id: EntityId, type: EntityType): MaybePromise<boolean> {
    const denials = denialsOf(this.#rights.ruleOf(type));
    return andThen(this.allows(denials, 'everywhere'), (yes) => yes || this.allows(denials, id));
  }
}

function ifVisible<Value>(value: Value, isVisible: MaybePromise<boolean>): MaybePromise<Value | null> {
  if (!isPromise(isVisible)) return isVisible ? value : null;
  return andThen(isVisible, (ifVisible<Value>).bind(null, value));
}

function exists(entity: Entity | null): boolean {
  return entity !== null;
}

function areTrue(results: readonly boolean[]): boolean {
  return !results.includes(false);
}
