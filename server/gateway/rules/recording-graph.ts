/**
 * Lets people share the cached parts of answers. A part follows from the graph, and from what the rules have decided for its client. So it keeps
 * these decisions. It is also true for another client, or later, if each of them has the same outcome again.
 *
 * The rules read their values outside of the part, which therefore depends on nothing about its first client. A decision that is not recorded here
 * keeps the part from being cached, since it goes through a `RunMemo`.
 */
import type { StoreResult } from '#server/graph/cache-key.ts';
import { isOneOf } from '#server/graph/declarations.ts';
import type { Association } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { isOpen, type Rule } from '#server/graph/rules/access-rules.ts';
import { rightsOf, type ReadRights } from '#server/graph/rules/read-rights.ts';
import type { Place } from '#server/graph/rules/restricted-list.ts';
import { andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { Reader, ReadPart } from '../context/reader.ts';
import { isVisibleBy, questions, ValueDecision, VisibilityDecision } from './decisions.ts';
import type { Decision, Question, VisibilityCheck } from './decisions.ts';
import { PublicEntities } from './public-entities.ts';
import type { AuthorizerOptions, VisibleEntity } from './read-authorizer.ts';
import { VisibleGraph } from './visible-graph.ts';
import type { QueryWithConditions } from './visible-queries.ts';

interface RecordedPart {
  readonly decisions: Decision[];
  /** The last decision about visibility that this part has recorded itself. Adopted decisions also belong to other parts, and must not change. */
  lastVisibility: VisibilityDecision | null;
  /** The entities that the decisions show to be visible, if they have one of these types. */
  readonly visible: Map<EntityId, string>;
  /** Only for a whole answer. It may read more than the client's own check, and a part of an entity would miss that in every run. */
  readonly public: PublicEntities | null;
}

type EdgeName = Pick<Association, 'from' | 'type' | 'to'>;

/**
 * The graph as a client sees it. While the reader is in a part of the answer, it records the decisions. The methods for
 * one entity use `bind`, since a closure would take memory at every call, also outside of parts.
 */
export class RecordingGraph extends VisibleGraph {
  readonly #reader: Reader;
  readonly #rights: ReadRights;
  readonly #options: AuthorizerOptions;
  #part: RecordedPart | null = null;

  constructor(options: AuthorizerOptions<Reader>) {
    super(options);
    this.#options = options;
    this.#reader = options.reader;
    this.#rights = rightsOf(options.declarations);
  }

  /** As `Reader.readPart`, and also returns the decisions. */
  readPart<Value>(
    read: () => Value,
    isWholeAnswer: boolean,
  ): ReadPart<Value> & { readonly decisions: readonly Decision[] } {
    const outer = this.#part;
    const decisions: Decision[] = [];
    const publicEntities = isWholeAnswer ? new PublicEntities(this.#options) : null;
    this.#part = { decisions, lastVisibility: null, visible: new Map(), public: publicEntities };
    try {
      const { value, dependencies } = this.#reader.readPart(read);
      return { value, dependencies, decisions };
    } finally {
      this.#part = outer;
      this.adopt(decisions);
    }
  }

  /** Everybody who gets the present part may read this entity, if it has one of the types. So that is not recorded again. */
  noteVisible(id: EntityId, types: string): void {
    this.#part?.visible.set(id, types);
  }

  #isKnownVisible(id: EntityId, types: string): boolean {
    const known = this.#part?.visible.get(id);
    return (known !== undefined && isOneOf(known, types)) || this.#rights.isOpen(types);
  }

  /**
   * Whether all decisions have the same outcome for this client. It stops at the first that differs, so it reads nothing that the client's own
   * answer would not read. Undefined: one has to wait. The own answer is then faster, since it loads all that is missing together.
   */
  agreesWith(decisions: readonly Decision[]): boolean | undefined {
    if (this.#reader.isInPart) return this.#reader.outsidePart(this.agreesWith.bind(this, decisions));
    for (const decision of decisions) {
      const holds = decision.holdsIn(this);
      if (holds !== true) return holds;
    }
    return true;
  }

  /** The decisions of a cached part are also those of the part around it. */
  adopt(decisions: readonly Decision[]): void {
    if (this.#reader.isInPart) for (const decision of decisions) this.#part?.decisions.push(decision);
  }

  override entity(id: EntityId): MaybePromise<VisibleEntity | null> {
    if (!this.#reader.isInPart) return super.entity(id);
    this.#reader.noteKey({ kind: 'entity', id });
    const entity = this.#reader.outsidePart(super.entity.bind(this, id));
    if (isPromise(entity)) return entity;
    if (entity === null || this.#rights.guardedOf(entity.type) !== undefined)
      this.#record(questions.entity(id), entity);
    // It is visible as a whole or not at all, which its list often decides without reading it.
    else if (!this.#isKnownVisible(id, entity.type))
      this.#recordVisibility({ kind: 'entity', type: entity.type, from: null }, id, true);
    if (entity !== null) this.noteVisible(id, entity.type);
    return entity;
  }

  override isVisible(id: EntityId, types: string): MaybePromise<boolean> {
    if (!this.#reader.isInPart) return super.isVisible(id, types);
    if (this.#isKnownVisible(id, types)) return true;
    const kind = this.#isPublic(id, types) ? 'public' : 'entity';
    const isVisible = this.#checked({ kind, type: types, from: null }, id);
    if (isVisible === true) this.noteVisible(id, types);
    return isVisible;
  }

  /** The part depends on what this reads. */
  #isPublic(id: EntityId, type: EntityType): boolean {
    if (this.#part?.public?.has(this.#rights.ruleOf(type), id) !== true) return false;
    return andThen(this.#reader.entity(id), (entity) => entity?.type === type) === true;
  }

  override sees(edge: EdgeName): MaybePromise<boolean> {
    if (!this.#reader.isInPart) return super.sees(edge);
    const { from, type, to } = edge;
    const isVisible = this.#checked({ kind: 'listed', type, from }, to);
    if (isVisible === true) this.noteVisible(to, this.#rights.listOf(type).toType);
    return isVisible;
  }

  override allows(rule: Rule, at: Place): MaybePromise<boolean> {
    if (!this.#reader.isInPart || isOpen(rule)) return super.allows(rule, at);
    if (typeof at !== 'number') return this.#recorded(questions.allows(rule, at));
    return this.#checked({ kind: 'rule', type: rule, from: null }, at);
  }

  override allowedAmong<Item>(
    rule: Rule,
    items: readonly Item[],
    idOf: (item: Item) => EntityId,
  ): MaybePromise<readonly Item[]> {
    if (!this.#reader.isInPart || isOpen(rule) || items.length === 0) return super.allowedAmong(rule, items, idOf);
    const allowed = this.#reader.outsidePart(() => super.allowedAmong(rule, items, idOf));
    if (isPromise(allowed)) return allowed;
    const check = { kind: 'rule', type: rule, from: null } as const;
    let next = 0;
    for (const item of items) {
      const isAllowed = item === allowed[next];
      if (isAllowed) next += 1;
      this.#recordVisibility(check, idOf(item), isAllowed);
    }
    return allowed;
  }

  /** The decisions that have led to the entities are recorded, so these need none of their own. */
  override noteReadable(ids: readonly EntityId[], type: EntityType): void {
    if (!this.#reader.isInPart || this.#rights.isOpen(type)) return super.noteReadable(ids, type);
    for (const id of ids) this.noteVisible(id, type);
    this.#reader.outsidePart(super.noteReadable.bind(this, ids, type));
  }

  override asSeen(where: Conditions): MaybePromise<Conditions> {
    return this.#reader.isInPart ? this.#recorded(questions.asSeen(where)) : super.asSeen(where);
  }

  override withRules(query: QueryWithConditions): MaybePromise<StoreResult> {
    return this.#reader.isInPart ? this.#recorded(questions.withRules(query)) : super.withRules(query);
  }

  override countUnderRules(from: EntityId, type: AssociationType): MaybePromise<number> {
    if (!this.#reader.isInPart) return super.countUnderRules(from, type);
    return this.#recorded(questions.countUnderRules(from, type));
  }

  /** The part depends on the list, since the decision has only the ends of the edges. */
  override namedEdges(from: EntityId, type: AssociationType): MaybePromise<readonly Association[] | null> {
    if (!this.#reader.isInPart) return super.namedEdges(from, type);
    this.#reader.noteKey({ kind: 'list', from, type, length: 0 });
    return this.#recorded(questions.namedEdges(from, type));
  }

  #recorded<Value>(question: Question<Value>): MaybePromise<Value> {
    const value = this.#reader.outsidePart(() => question.ask(this));
    if (!isPromise(value)) this.#record(question, value);
    return value;
  }

  #record<Value>(question: Question<Value>, value: Value): void {
    this.#part?.decisions.push(new ValueDecision(question, value));
  }

  #checked(check: VisibilityCheck, id: EntityId): MaybePromise<boolean> {
    const isVisible = this.#reader.outsidePart(isVisibleBy.bind(null, check, id, this));
    if (!isPromise(isVisible)) this.#recordVisibility(check, id, isVisible);
    return isVisible;
  }

  /** Only the last decision grows, so that all checks are repeated in their order. */
  #recordVisibility(check: VisibilityCheck, id: EntityId, isVisible: boolean): void {
    const part = this.#part;
    if (part === null) return;
    const last = part.lastVisibility;
    if (last === part.decisions.at(-1) && last.add(check, id, isVisible)) return;
    part.decisions.push((part.lastVisibility = new VisibilityDecision(check, id, isVisible)));
  }
}
