/** What the rules have decided within a cached part. A decision outlives its operation, so it must not refer to anything of it. */
import type { StoreResult } from '#server/graph/cache-key.ts';
import type { Association } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import type { Rule } from '#server/graph/rules/access-rules.ts';
import type { Place } from '#server/graph/rules/restricted-list.ts';
import { isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { VisibleEntity } from './read-authorizer.ts';
import { unreadableOf } from './visible-entities.ts';
import type { VisibleGraph } from './visible-graph.ts';
import type { QueryWithConditions } from './visible-queries.ts';

export interface Decision {
  readonly bytes: number;
  /** Whether it has the same outcome for the client of this graph. Undefined: that is not known at once. */
  holdsIn(graph: VisibleGraph): boolean | undefined;
}

/** All that may differ between clients about a value. */
type Outcome = boolean | number | string | readonly number[];

export interface Question<Value> {
  readonly ask: (graph: VisibleGraph) => MaybePromise<Value>;
  readonly outcomeOf: (value: Value) => Outcome;
  /** The memory of its arguments, if they can be large. */
  readonly bytes?: number;
}

/** The memory of a decision with small arguments, without its outcome. */
const decisionBytes = 200;
/** With the spare capacity of an array that has grown. */
const idBytes = 12;
/** The memory of conditions for each character of their JSON. */
const jsonCharacterBytes = 4;

const itself = (value: Outcome): Outcome => value;
const shownOf = (entity: VisibleEntity | null): Outcome => entity !== null && unreadableOf(entity);
const endsOf = (edges: readonly Association[] | null): Outcome => edges !== null && edges.map(({ to }) => to);
const bytesOf = (value: object): number => jsonCharacterBytes * JSON.stringify(value).length;

export const questions = {
  entity: (id: EntityId): Question<VisibleEntity | null> => ({ ask: (graph) => graph.entity(id), outcomeOf: shownOf }),
  countUnderRules: (from: EntityId, type: AssociationType): Question<number> => ({
    ask: (graph) => graph.countUnderRules(from, type),
    outcomeOf: itself,
  }),
  namedEdges: (from: EntityId, type: AssociationType): Question<readonly Association[] | null> => ({
    ask: (graph) => graph.namedEdges(from, type),
    outcomeOf: endsOf,
  }),
  asSeen: (where: Conditions): Question<Conditions> => ({
    ask: (graph) => graph.asSeen(where),
    outcomeOf: JSON.stringify,
    bytes: bytesOf(where),
  }),
  withRules: (query: QueryWithConditions): Question<StoreResult> => ({
    ask: (graph) => graph.withRules(query),
    outcomeOf: JSON.stringify,
    bytes: bytesOf(query),
  }),
  allows: (rule: Rule, at: Place): Question<boolean> => ({ ask: (graph) => graph.allows(rule, at), outcomeOf: itself }),
};

export class ValueDecision<Value> implements Decision {
  readonly bytes: number;
  readonly #question: Question<Value>;
  readonly #outcome: Outcome;

  constructor(question: Question<Value>, value: Value) {
    const outcome = question.outcomeOf(value);
    const held = typeof outcome === 'object' ? 8 * outcome.length : String(outcome).length;
    this.bytes = decisionBytes + (question.bytes ?? 0) + held;
    this.#question = question;
    this.#outcome = outcome;
  }

  holdsIn(graph: VisibleGraph): boolean | undefined {
    const value = this.#question.ask(graph);
    if (isPromise(value)) return undefined;
    const [before, now] = [this.#outcome, this.#question.outcomeOf(value)];
    if (typeof before !== 'object' || typeof now !== 'object') return before === now;
    return before.length === now.length && before.every((each, at) => each === now[at]);
  }
}

/** How an entity is checked: by itself, as a public one, by a part of its rule, or with its association from the owner of a list. */
export type VisibilityCheck =
  | { readonly kind: 'entity' | 'public'; readonly type: EntityType; readonly from: null }
  | { readonly kind: 'rule'; readonly type: Rule; readonly from: null }
  | { readonly kind: 'listed'; readonly type: AssociationType; readonly from: EntityId };

export function isVisibleBy(check: VisibilityCheck, id: EntityId, graph: VisibleGraph): MaybePromise<boolean> {
  switch (check.kind) {
    case 'entity':
      return graph.isVisible(id, check.type);
    case 'public':
      return graph.isPublicVisible(id, check.type);
    case 'rule':
      return graph.allows(check.type, id);
    case 'listed':
      return graph.sees({ from: check.from, type: check.type, to: id });
  }
}

/** The same check with the same outcome for several entities, such as those of a page. A decision for each would take more memory than their JSON. */
export class VisibilityDecision implements Decision {
  readonly #check: VisibilityCheck;
  readonly #areVisible: boolean;
  readonly #ids: EntityId[];

  constructor(check: VisibilityCheck, id: EntityId, isVisible: boolean) {
    this.#check = check;
    this.#areVisible = isVisible;
    this.#ids = [id];
  }

  get bytes(): number {
    const { type } = this.#check;
    const ofExclusion = typeof type === 'string' ? 0 : jsonCharacterBytes * (type.exclusionKey?.length ?? 0);
    return decisionBytes + ofExclusion + idBytes * this.#ids.length;
  }

  /** Adds an entity if it has the same check and outcome, and returns whether it has. */
  add({ kind, type, from }: VisibilityCheck, id: EntityId, isVisible: boolean): boolean {
    const own = this.#check;
    const isSame = isVisible === this.#areVisible && kind === own.kind && type === own.type && from === own.from;
    if (isSame) this.#ids.push(id);
    return isSame;
  }

  holdsIn(graph: VisibleGraph): boolean | undefined {
    for (const id of this.#ids) {
      const isVisible = isVisibleBy(this.#check, id, graph);
      if (isVisible !== this.#areVisible) return isPromise(isVisible) ? undefined : false;
    }
    return true;
  }
}
