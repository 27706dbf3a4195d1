import { bound } from '../bound.ts';
import { newestOfPrefix, type CacheKey } from '../cache-key.ts';
import type { Declarations } from '../declarations.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import type { AssociatedCondition, KeyedCombination } from '../query/indexed-query.ts';
import { Scan, type ScannedGraph, type Truth } from '../query/scan.ts';
import { callersOf, metCallers, noCallers, proofsFor, type MetCallers } from '../rules/callers.ts';
import { RuleConditions } from '../rules/rule-conditions.ts';
import { changedBy } from './combination-keys.ts';
import type { GraphDraft } from './graph-draft.ts';
import type { GraphOverlay } from './graph-overlay.ts';
import { KeysMissing, type GraphView } from './graph-view.ts';

/** The leader serves nobody and sends no heartbeat while it checks a command. So a check may only read this many values and edges. */
export interface Budget {
  readonly readsMax: number;
  readonly exceeded: (need: string) => Error;
}

/** The work of one check on the values that it has read. It takes about a tenth of a second. */
const stepsMax = 80_000;

/** In a command with more effects, searching them costs more than a key saves. */
const searchedEffectsMax = bound(200, { small: 20 });

/** The graph on which the leader checks conditions and rules. It counts what is read, and notes what the view lacks. */
export class CheckedGraph implements GraphView, ScannedGraph {
  readonly declarations: Declarations;
  readonly scan: Scan;
  readonly #view: GraphOverlay;
  readonly #budget: Budget;
  readonly #draft: GraphDraft | null;
  readonly #missing: CacheKey[] = [];
  readonly #searched = new SearchResults();
  #reads = 0;
  #steps = 0;

  /** `draft`: that of the command which is being evaluated. Without it, no key of a combination is used. */
  constructor(view: GraphOverlay, declarations: Declarations, budget: Budget, draft: GraphDraft | null = null) {
    this.#draft = draft;
    this.declarations = declarations;
    this.scan = new Scan(declarations, this);
    this.#view = view;
    this.#budget = budget;
  }

  /**
   * What the rules mean for a client. Call it again after the graph has changed: it forgets the results of searches. `callers`: by default, those that the
   * subject meets now.
   */
  rulesFor(subject: EntityId | null, callers?: MetCallers): RuleConditions {
    const { declarations } = this;
    this.#searched.clear();
    return new RuleConditions(declarations, {
      subject,
      callers: callers ?? this.#callersMetBy(subject),
      isPaired: (type) => declarations.associations.get(type)?.formerInverses === undefined,
    });
  }

  #callersMetBy(subject: EntityId | null): MetCallers {
    const { declarations, scan } = this;
    if (subject === null || callersOf(declarations).length === 0) return noCallers;
    const proofs = proofsFor(declarations, this.entity(subject) ?? null);
    return metCallers(
      declarations,
      proofs.map((proof) => scan.holdsFor(subject, proof) === true),
    );
  }

  /** Throws KeysMissing with all that the view has lacked so far. */
  needAll(): void {
    if (this.#missing.length > 0) throw new KeysMissing(this.#missing);
  }

  readonly entity: GraphView['entity'] = (id) => this.#noted(this.#view.entity(id), { kind: 'entity', id });

  readonly unique: GraphView['unique'] = (type, key) =>
    this.#noted(this.#view.unique(type, key), { kind: 'unique', type, key });

  readonly association: GraphView['association'] = (from, type, to) =>
    this.#noted(this.#view.association(from, type, to), { kind: 'association', from, type, to });

  readonly count: GraphView['count'] = (from, type) =>
    this.#noted(this.#view.count(from, type), { kind: 'count', from, type });

  readonly list: GraphView['list'] = (from, type, length) => {
    const prefix = this.#view.list(from, type, length);
    if (length > 1) this.#reads += prefix?.edges.length ?? 0;
    // The changes in flight may have shortened the list that is loaded.
    return this.#noted(prefix, { kind: 'list', from, type, length: this.#view.lengthBelow(from, type, length) });
  };

  newest(from: EntityId, type: AssociationType): EntityId | null | undefined {
    const prefix = this.list(from, type, 1);
    return prefix && newestOfPrefix(prefix, 'to');
  }

  /** The keys of combinations change only at the end of a command. So each entity that it has changed may have the combination too. */
  holdersOf(combination: KeyedCombination, key: string): readonly EntityId[] | null | undefined {
    const effects = this.#draft?.effectsOfCommand(searchedEffectsMax);
    if (!effects) return null;
    const holder = this.unique(combination.space, key);
    if (holder === undefined) return undefined;
    const holders = holder === null ? [] : [holder];
    for (const effect of effects) {
      const id = changedBy(effect, combination);
      if (id !== null && !holders.includes(id)) holders.push(id);
    }
    return holders;
  }

  once(condition: AssociatedCondition, part: string, search: () => Truth): Truth {
    return this.#searched.once(condition, part, search);
  }

  #noted<Value>(value: Value | undefined, key: CacheKey): Value | undefined {
    if (value === undefined) this.#missing.push(key);
    return ++this.#reads <= this.#budget.readsMax ? value : this.#refuse(`more than ${this.#budget.readsMax} look-ups`);
  }

  charge(steps: number): true {
    return (this.#steps += steps) <= stepsMax || this.#refuse('too much work on long values');
  }

  #refuse(need: string): never {
    // With the missing values, the check may end sooner.
    this.needAll();
    throw this.#budget.exceeded(need);
  }
}

/** Remembers the searches of lists in one state of the graph (`ScannedGraph.once`). */
export class SearchResults {
  /** Null until the first search, since most checks make none. */
  #results: Map<AssociatedCondition, Map<EntityId | string, Truth>> | null = null;

  once(condition: AssociatedCondition, part: EntityId | string, search: () => Truth): Truth {
    this.#results ??= new Map();
    const results = this.#results.get(condition) ?? new Map<EntityId | string, Truth>();
    this.#results.set(condition, results);
    if (!results.has(part)) results.set(part, search());
    return results.get(part);
  }

  clear(): void {
    this.#results = null;
  }
}
