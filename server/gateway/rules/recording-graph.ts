/**
 * Lets people share the cached parts of answers. A part follows from the graph, and from what the rules have decided for its client. So it keeps
 * these decisions. It is also true for another client, or later, if each of them has the same outcome again.
 *
 * The rules read their values outside of the part, which therefore depends on nothing about its first client. A decision that is not recorded here
 * keeps the part from being cached, since it goes through a `RunMemo`.
 */
import type { CacheKey, ListPrefix, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import { isOneOf } from '#server/graph/declarations.ts';
import { dependencyOnKey } from '#server/graph/dependencies.ts';
import type { Association } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import type { Conditions, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import type { FindQuery } from '#server/graph/query/word-search.ts';
import { isOpen, type Rule } from '#server/graph/rules/access-rules.ts';
import { rightsOf, type ReadRights } from '#server/graph/rules/read-rights.ts';
import { andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { Reader, ReadPart } from '../context/reader.ts';
import { PublicEntities } from './public-entities.ts';
import type { AuthorizerOptions, VisibleEntity } from './read-authorizer.ts';
import { RecordingAuthorizer, type OnVerdicts } from './verdicts.ts';
import { unreadableOf } from './visible-entities.ts';
import { VisibleGraph, type PagePlan } from './visible-graph.ts';

/** All that may differ between clients about a value. */
type Outcome = boolean | number | string | readonly number[];

/** It outlives its operation, so it must not refer to anything of it. */
interface Question<Value> {
  readonly ask: (graph: VisibleGraph) => MaybePromise<Value>;
  outcomeOf(value: Value): Outcome;
  /** The memory of its arguments, if they can be large. */
  readonly bytes?: number;
}

export interface Decision extends Question<unknown> {
  readonly outcome: Outcome;
  readonly bytes: number;
}

interface RecordedPart {
  readonly decisions: Decision[];
  /** The entities that the decisions show to be visible, if they have one of these types. */
  readonly visible: Map<EntityId, string>;
  /** Only for a whole answer. It may read more than the client's own check, and a part of an entity would miss that in every run. */
  readonly public: PublicEntities | null;
}

type EdgeName = Pick<Association, 'from' | 'type' | 'to'>;

/** The memory of a decision with small arguments, without its outcome. */
const decisionBytes = 200;

const itself = (value: Outcome): Outcome => value;
const shownOf = (entity: VisibleEntity | null): Outcome => entity !== null && unreadableOf(entity);
const endsOf = ({ edges, complete }: ListPrefix): Outcome =>
  edges.length === 0 ? complete : [Number(complete), ...edges.map(({ to }) => to)];
const bytesOf = (value: object): number => 4 * JSON.stringify(value).length;

const questions = {
  entity: (id: EntityId): Question<VisibleEntity | null> => ({ ask: (graph) => graph.entity(id), outcomeOf: shownOf }),
  isVisible: (id: EntityId, types: string): Question<boolean> => ({
    ask: (graph) => graph.isVisible(id, types),
    outcomeOf: itself,
  }),
  isPublicVisible: (id: EntityId, type: EntityType): Question<boolean> => ({
    ask: (graph) => graph.isPublicVisible(id, type),
    outcomeOf: itself,
  }),
  sees: (edge: EdgeName): Question<boolean> => ({ ask: (graph) => graph.sees(edge), outcomeOf: itself }),
  allows: (rule: Rule, id: EntityId): Question<boolean> => ({
    ask: (graph) => graph.allows(rule, id),
    outcomeOf: itself,
  }),
  count: (from: EntityId, type: AssociationType): Question<number> => ({
    ask: (graph) => graph.count(from, type),
    outcomeOf: itself,
  }),
  list: (from: EntityId, type: AssociationType, length: number): Question<ListPrefix> => ({
    ask: (graph) => graph.list(from, type, length),
    outcomeOf: endsOf,
  }),
  asSeen: (where: Conditions): Question<Conditions> => ({
    ask: (graph) => graph.asSeen(where),
    outcomeOf: JSON.stringify,
    bytes: bytesOf(where),
  }),
  planOf: (query: IndexedQuery | FindQuery): Question<PagePlan> => ({
    ask: (graph) => graph.planOf(query),
    outcomeOf: itself,
    bytes: bytesOf(query),
  }),
  withRules: (query: IndexedQuery | FindQuery): Question<StoreResult> => ({
    ask: (graph) => graph.withRules(query),
    outcomeOf: JSON.stringify,
    bytes: bytesOf(query),
  }),
  query: (query: StoreQuery): Question<StoreResult> => ({
    ask: (graph) => graph.query(query),
    outcomeOf: JSON.stringify,
    bytes: bytesOf(query),
  }),
};

/** The graph as a client sees it. While the reader is in a part of the answer, it records the decisions. */
export class RecordingGraph extends VisibleGraph {
  readonly #reader: Reader;
  readonly #rights: ReadRights;
  readonly #options: AuthorizerOptions;
  #part: RecordedPart | null = null;

  constructor(options: AuthorizerOptions<Reader>, onVerdicts?: OnVerdicts) {
    super(options, onVerdicts && new RecordingAuthorizer(options, onVerdicts));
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
    this.#part = { decisions, visible: new Map(), public: isWholeAnswer ? new PublicEntities(this.#options) : null };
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
    if (this.#reader.isInPart) return this.#reader.outsidePart(() => this.agreesWith(decisions));
    for (const decision of decisions) {
      const value = decision.ask(this);
      if (isPromise(value)) return undefined;
      if (!hasOutcome(decision, value)) return false;
    }
    return true;
  }

  /** The decisions of a cached part are also those of the part around it. */
  adopt(decisions: readonly Decision[]): void {
    if (this.#reader.isInPart) for (const decision of decisions) this.#part?.decisions.push(decision);
  }

  override entity(id: EntityId): MaybePromise<VisibleEntity | null> {
    if (!this.#reader.isInPart) return super.entity(id);
    const entity = this.#recorded(questions.entity(id), { kind: 'entity', id });
    if (entity === null || isPromise(entity)) return entity;
    if (this.#rights.guardedOf(entity.type) === undefined) {
      // It is visible as a whole or not at all, which its list often decides without reading it.
      this.#part?.decisions.pop();
      if (!this.#isKnownVisible(id, entity.type))
        this.#part?.decisions.push(decisionOf(questions.isVisible(id, entity.type), true));
    }
    this.noteVisible(id, entity.type);
    return entity;
  }

  override isVisible(id: EntityId, types: string): MaybePromise<boolean> {
    if (!this.#reader.isInPart) return super.isVisible(id, types);
    if (this.#isKnownVisible(id, types)) return true;
    const question = this.#isPublic(id, types) ? questions.isPublicVisible : questions.isVisible;
    const isVisible = this.#recorded(question(id, types));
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
    const isVisible = this.#recorded(questions.sees({ from, type, to }));
    if (isVisible === true) this.noteVisible(to, this.#rights.listOf(type).toType);
    return isVisible;
  }

  override allows(rule: Rule, id: EntityId): MaybePromise<boolean> {
    return this.#reader.isInPart && !isOpen(rule) ? this.#recorded(questions.allows(rule, id)) : super.allows(rule, id);
  }

  override asSeen(where: Conditions): MaybePromise<Conditions> {
    return this.#reader.isInPart ? this.#recorded(questions.asSeen(where)) : super.asSeen(where);
  }

  override count(from: EntityId, type: AssociationType): MaybePromise<number> {
    return this.#records(type) ? this.#recorded(questions.count(from, type)) : super.count(from, type);
  }

  override list(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix> {
    if (!this.#records(type)) return super.list(from, type, length);
    return this.#recorded(questions.list(from, type, length), { kind: 'list', from, type, length });
  }

  /** A page of a type is read within the part, so that the next client repeats only the decisions about its entities. */
  override query(query: StoreQuery): MaybePromise<StoreResult> {
    const isOneDecision = this.#reader.isInPart && !isPageOfType(query);
    return isOneDecision ? this.#recorded(questions.query(query)) : super.query(query);
  }

  override planOf(query: IndexedQuery | FindQuery): MaybePromise<PagePlan> {
    return this.#reader.isInPart ? this.#recorded(questions.planOf(query)) : super.planOf(query);
  }

  override withRules(query: IndexedQuery | FindQuery): MaybePromise<StoreResult> {
    return this.#reader.isInPart ? this.#recorded(questions.withRules(query)) : super.withRules(query);
  }

  /** Of a list whose entries have no rules, only the owner is decided on. */
  #records(type: AssociationType): boolean {
    return this.#reader.isInPart && !this.#rights.listOf(type).hasOpenEntries;
  }

  /** `rest`: has all of the value that is not in the outcome. */
  #recorded<Value>(question: Question<Value>, rest?: CacheKey): MaybePromise<Value> {
    if (rest !== undefined) this.#reader.noteRead([dependencyOnKey(rest)]);
    try {
      const value = this.#reader.outsidePart(() => question.ask(this));
      if (isPromise(value)) this.#reader.dropPart();
      else this.#part?.decisions.push(decisionOf(question, question.outcomeOf(value)));
      return value;
    } catch (error) {
      this.#reader.dropPart();
      throw error;
    }
  }
}

function isPageOfType(query: StoreQuery): boolean {
  return query.kind === 'indexed' ? query.within === null : query.kind === 'entities-of-type' || query.kind === 'find';
}

function decisionOf(question: Question<unknown>, outcome: Outcome): Decision {
  const held = typeof outcome === 'object' ? 8 * outcome.length : String(outcome).length;
  return { ...question, bytes: decisionBytes + (question.bytes ?? 0) + held, outcome };
}

function hasOutcome(decision: Decision, value: unknown): boolean {
  const [before, now] = [decision.outcome, decision.outcomeOf(value)];
  if (typeof before !== 'object' || typeof now !== 'object') return before === now;
  return before.length === now.length && before.every((each, at) => each === now[at]);
}
