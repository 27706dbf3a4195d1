/** A list with rules, conditions and orders, as a function reads it: with the changes so far, and otherwise as a query would. */
import { accumulatorIn, withAccumulator } from '../computed/accumulator.ts';
import { declaredAssociation, isOneOf, type Computation } from '../declarations.ts';
import { RemainingGraph, remainingView } from '../deletion/remaining-graph.ts';
import type { Association, Entity } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import { HeadStream, PageFill } from '../lists/page-fill.ts';
import { planOf, wholeLengths, type ListFacts } from '../lists/plan.ts';
import { comparePositions } from '../opaque-text.ts';
import { compareSorted } from '../query/directions.ts';
import { type Conditions, type IndexedList, type IndexOrder } from '../query/indexed-query.ts';
import { listOrder } from '../query/property-indexes.ts';
import { indexedValue } from '../query/scan.ts';
import { Ready } from '../ready.ts';
import { isNever, namedIds } from '../rules/logic.ts';
import { rightsOf } from '../rules/read-rights.ts';
import { unchangedEntries, type UnchangedEntries } from './applied-indexes.ts';
import type { CallerGraph } from './caller-graph.ts';
import { CheckedGraph, type Budget } from './checked-graph.ts';
import type { GraphDraft } from './graph-draft.ts';
import { GraphOverlay } from './graph-overlay.ts';
import { readEach } from './graph-view.ts';
import { Refusal } from './refusal.ts';

/** What a function asks of a list. */
export interface Selection {
  readonly within: IndexedList;
  readonly where: Conditions;
  /** Without any, the newest entry comes first. */
  readonly orders: readonly IndexOrder[];
  /** Those of the computed properties that it names. */
  readonly computations: ReadonlySet<Computation>;
}

/** The state in which a list is read. */
interface Sight {
  /** The graph now, or earlier in the command. */
  readonly whole: RemainingGraph;
  /** It has every row that the command has changed. */
  readonly draft: GraphDraft;
  /** The graph as the caller may read it. Null if no rules apply. */
  readonly caller: CallerGraph | null;
}

/** How many entries of a list one read may check. That takes a small part of a function's time. */
const checkedMax = 2_000;

const budget: Budget = {
  readsMax: 50_000,
  exceeded: (need) => new Refusal('LIMIT_EXCEEDED', `the conditions of a list need ${need}`),
};

/** For one read. Everything throws KeysMissing if it lacks a value, and Refusal past a bound. */
export class SelectedList {
  readonly #whole: RemainingGraph;
  readonly #draft: GraphDraft;
  readonly #graph: CheckedGraph;
  readonly #type: string;
  readonly #within: IndexedList;
  /** With the rules. */
  readonly #where: Conditions;
  readonly #orders: readonly IndexOrder[];
  /** The only entries that can match. Null: the conditions do not name them. */
  readonly #named: readonly EntityId[] | null;
  readonly #mayUseIndexes: boolean;

  constructor({ whole, draft, caller }: Sight, { within, where, orders, computations }: Selection) {
    const { declarations } = draft;
    const type = declaredAssociation(declarations, within.association).toType;
    const query = { kind: 'indexed', type, within, where, order: orders, after: null, length: 0 } as const;
    const guards = caller === null ? [] : rightsOf(declarations).guardsOf(query);
    const view = remainingView(whole);
    const isLagging = view !== whole.draft.view && computations.size > 0;
    const graph = isLagging ? new GraphOverlay(new RemainingComputations(whole, computations)) : view;
    this.#whole = whole;
    this.#draft = draft;
    this.#graph = new CheckedGraph(graph, declarations, budget, draft);
    this.#type = type;
    this.#within = within;
    this.#where = caller?.withRules(within, where, guards) ?? where;
    this.#named = isNever(this.#where) ? [] : namedIds(this.#where);
    this.#orders = orders;
    // Whether an index can answer depends on the values, also on hidden ones. And its computed values lag during a large deletion.
    this.#mayUseIndexes = guards.length === 0 && !(computations.size > 0 && whole.draft.deletions.length > 0);
  }

  count(): number {
    for (const source of this.#planOf('all')) {
      if (source === 'named' || source === 'all') return this.#matches(this.#entriesOf(source)).length;
      const unchanged = this.#unchanged();
      const count = unchanged?.count() ?? null;
      if (unchanged !== null && count !== null) return count + this.#matches(unchanged.changed).length;
    }
    return refuseLong();
  }

  first(length: number): readonly EntityId[] {
    return length === 0 ? [] : this.#sorted(this.#atLeastFirst(length)).slice(0, length);
  }

  #planOf(wanted: ListFacts['wanted']) {
    const names = this.#named === null ? null : 'entries';
    return planOf({ wanted, names, length: names ? Infinity : this.#length(), work: 'conditions', isDense: true });
  }

  #atLeastFirst(length: number): readonly Association[] {
    const { from, association } = this.#within;
    // One more shows whether the list ends there.
    const stream = new HeadStream<Association, never>(
      (wanted) => new Ready(this.#whole.list(from, association, wanted + 1)),
    );
    const fill = new PageFill<Association, never>(stream, (edges) => new Ready(this.#matches(edges)), checkedMax);
    for (const source of this.#planOf(this.#orders.length === 0 ? 'head' : 'all')) {
      if (source === 'named' || source === 'all') return this.#matches(this.#entriesOf(source));
      if (source === 'head' && fill.upTo(length, { hasFallback: true }).next().value) return fill.found;
      const found = source === 'query' ? this.#byIndex(length) : null;
      if (found !== null) return found;
    }
    return fill.upTo(length).next().value ? fill.found : refuseLong();
  }

  /** The entries from an index, or null if none answers. */
  #byIndex(length: number): readonly Association[] | null {
    const [order = listOrder, ...others] = this.#orders;
    const unchanged = this.#unchanged();
    let ids = unchanged?.first(others.length === 0 ? order : this.#orders, length);
    // The matches may be too rare to be found in their order. They are then all read as for a count, and sorted here.
    if (!ids && (unchanged?.count() ?? Infinity) <= checkedMax) ids = unchanged?.first(null, Infinity);
    return unchanged && ids ? [...this.#edgesTo(ids), ...this.#matches(unchanged.changed)] : null;
  }

  /** It waits for an index only if the list is too long to be read without. */
  #unchanged(): UnchangedEntries | null {
    const rows = this.#length();
    if (rows <= wholeLengths.conditions || !this.#mayUseIndexes) return null;
    const query = { type: this.#type, within: this.#within, where: this.#where };
    const scope = { whole: this.#whole, graph: this.#graph, draft: this.#draft };
    return unchangedEntries(scope, query, { rows, isNeeded: rows > checkedMax });
  }

  #edgesTo(ids: readonly EntityId[]): readonly Association[] {
    const { from, association } = this.#within;
    return readEach(ids, (to) => this.#whole.association(from, association, to) ?? []).flat();
  }

  #length(): number {
    return this.#whole.count(this.#within.from, this.#within.association);
  }

  #entriesOf(source: 'named' | 'all'): readonly Association[] {
    if (source === 'named') return this.#edgesTo([...new Set(this.#named)]);
    const length = this.#length();
    if (length > checkedMax) refuseLong();
    return length === 0 ? [] : this.#whole.list(this.#within.from, this.#within.association, length).edges;
  }

  #matches(edges: readonly Association[]): readonly Association[] {
    const graph = this.#graph;
    const matches = readEach(edges, (edge) => {
      const entity = graph.entity(edge.to);
      // An association without an inverse outlives its end.
      if (!entity || !isOneOf(this.#type, entity.type)) return [];
      return graph.scan.meets({ entity, edge }, this.#where) === true ? edge : [];
    }).flat();
    graph.needAll();
    return matches;
  }

  #sorted(edges: readonly Association[]): readonly EntityId[] {
    const [graph, orders] = [this.#graph, this.#orders];
    if (orders.length === 0) return edges.toSorted(comparePositions).map(({ to }) => to);
    const rows = readEach(edges, (edge) => {
      const entity = graph.entity(edge.to);
      if (!entity) return [];
      return {
        id: edge.to,
        value: orders.map((order) => indexedValue(graph.declarations, { entity, edge }, order, graph) ?? ''),
      };
    }).flat();
    graph.needAll();
    return rows.sort((left, right) => compareSorted(orders, left, right)).map(({ id }) => id);
  }
}

/** During a large deletion, entities have the values of these computations that will be left. */
class RemainingComputations extends RemainingGraph {
  readonly #computations: ReadonlySet<Computation>;

  constructor(whole: RemainingGraph, computations: ReadonlySet<Computation>) {
    super(whole);
    this.#computations = computations;
  }

  override entity(id: EntityId): Entity | null {
    let entity = super.entity(id);
    const declared = entity && this.draft.declarations.entities.get(entity.type)?.properties;
    for (const { computed } of declared?.values() ?? []) {
      const left = computed && this.#computations.has(computed) && this.withComputed(id, computed);
      if (entity && left)
        entity = withAccumulator(entity, computed, accumulatorIn(computed, left.properties)) ?? entity;
    }
    return entity;
  }
}

function refuseLong(): never {
  throw new Refusal(
    'LIMIT_EXCEEDED',
    `no index in memory answers these rules, where and orderBy, and more than ${checkedMax} entries of the list would have to be checked`,
  );
}
