/** Counts a list of which rules may hide some entries: by an index in memory, by checking each entry, or by a query. */
import { bound } from '#server/graph/bound.ts';
import { typesIn } from '#server/graph/declarations.ts';
import type { Association } from '#server/graph/entity.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import type { IndexedCountQuery, IndexedList } from '#server/graph/query/indexed-query.ts';
import { noRule, type Rule } from '#server/graph/rules/access-rules.ts';
import { variantsOf } from '#server/graph/rules/compiled-rules.ts';
import { namedIds } from '#server/graph/rules/logic.ts';
import { rightsOf, type ReadRights } from '#server/graph/rules/read-rights.ts';
import type { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import { andThen, perform, type MaybePromise } from '../context/maybe-promise.ts';
import { RunMemo } from '../context/run-memo.ts';
import { checkedMax, longList } from './first-visible.ts';
import { narrowedInList } from './narrowed-list.ts';
import type { Authorizer, AuthorizerOptions, Share } from './read-authorizer.ts';
import { isIntact } from './schema-history.ts';
import { answered, type VisibleQueries } from './visible-queries.ts';

/** The counts of one operation may take about so many look-ups. Queries count the other lists. */
const lookupsMax = 50_000;
/** A list of up to so many entries gets no index for its count. */
const shortList = bound(64, { small: 1 });

/** A list whose owner the client may read. */
export interface VisibleList extends IndexedList {
  /** What the rule of its associations asks of each listed entity. */
  readonly ofEdges: Rule;
  readonly share: Share;
  /** The client may read all of it, so nothing needs to be checked one by one. */
  readonly isWhole: boolean;
  /** The only entities that `ofEdges` can allow, such as the client. Null: it does not name them. */
  readonly named: readonly EntityId[] | null;
}

export type EntityCheck = (id: EntityId) => MaybePromise<boolean>;

/** Those of the edges that the client may read. `sees`: replaces the usual check of their ends. */
type VisibleEdges = (
  list: VisibleList,
  edges: readonly Association[],
  sees?: EntityCheck,
) => MaybePromise<readonly Association[]>;

/** What is known about the lists of one type, by their owners. Many entities of an answer may lead to the same list. */
interface KnownLists {
  readonly counts: RunMemo<EntityId, number>;
  /** Whether each entry is checked. All runs of the operation must choose alike, or each would miss other values. */
  readonly areChecked: Map<EntityId, boolean>;
}

export class VisibleCounts {
  readonly #options: AuthorizerOptions;
  readonly #rights: ReadRights;
  readonly #authorizer: Authorizer;
  readonly #queries: VisibleQueries;
  readonly #visibleEdges: VisibleEdges;
  #known: Map<AssociationType, KnownLists> | undefined;
  #lookups = 0;

  constructor(options: AuthorizerOptions, authorizer: Authorizer, queries: VisibleQueries, visibleEdges: VisibleEdges) {
    this.#options = options;
    this.#rights = rightsOf(options.declarations);
    this.#authorizer = authorizer;
    this.#queries = queries;
    this.#visibleEdges = visibleEdges;
  }

  of(list: VisibleList): MaybePromise<number> {
    const { from, association } = list;
    return andThen(this.#options.reader.count(from, association), (length) =>
      length === 0 ? 0 : this.#knownOf(association).counts.get(from, () => this.#count(list, length)),
    );
  }

  /** `length`: with the hidden entries. */
  #count(list: VisibleList, length: number): MaybePromise<number> {
    return andThen(this.#authorizer.conditions(), (conditions) =>
      andThen(this.#byIndex(list, length, conditions), (count) => {
        if (count !== null) return count;
        return this.#isChecked(list, length) ? this.#byChecking(list, length) : this.#byQuery(list);
      }),
    );
  }

  /** Null: no index has the count now. */
  #byIndex(list: VisibleList, length: number, conditions: RuleConditions): MaybePromise<number | null> {
    const rule = length <= shortList ? null : this.#ruleOfEntries(list);
    if (rule === null) return null;
    const narrowed = andThen(this.#authorizer.inForce(rule), (inForce) =>
      narrowedInList(this.#options, list, [...conditions.ofRule(list.ofEdges), ...conditions.ofRule(inForce)]),
    );
    return andThen(narrowed, (where): MaybePromise<number | null> => {
      // A query starts at the named entries, and needs no index.
      if (namedIds(where) !== null) return this.#byQuery(list);
      const query = { ...this.#queryOf(list), where, ruleConditions: where.length };
      const result = this.#options.reader.queryIfIndexed(query, length);
      return result?.kind === 'number' ? result.value : null;
    });
  }

  #byChecking(list: VisibleList, length: number): MaybePromise<number> {
    const rule = this.#ruleOfEntries(list);
    const sees = rule === null ? undefined : (id: EntityId) => this.#authorizer.allows(rule, id);
    const all = this.#options.reader.list(list.from, list.association, length + 1);
    const visible = andThen(all, ({ edges }) => this.#visibleEdges(list, edges, sees));
    return andThen(visible, (edges) => edges.length);
  }

  #byQuery(list: VisibleList): MaybePromise<number> {
    const answer = andThen(perform(this.#queries.answer(this.#queryOf(list), list.ofEdges)), answered);
    return andThen(answer, (result) => (result.kind === 'number' ? result.value : 0));
  }

  #queryOf({ from, association }: IndexedList): IndexedCountQuery {
    const { toType: type } = this.#rights.listOf(association);
    return { kind: 'count-indexed', type, within: { from, association }, where: [] };
  }

  /** What is left to decide for the listed entities. Null: they must be read, since the list does not show that they exist and have one type. */
  #ruleOfEntries({ association: type, share }: VisibleList): Rule | null {
    const { declarations, history } = this.#options;
    const { toType, inverse, pastOwner } = this.#rights.listOf(type);
    if (!declarations.entities.has(toType) || !isIntact(history, { type, inverse, toType })) return null;
    if (share === 'all') return noRule;
    return share === 'unless-denied' ? pastOwner : this.#rights.ruleOf(toType);
  }

  #isChecked({ from, association, ofEdges }: VisibleList, length: number): boolean {
    const { declarations, reader } = this.#options;
    const { toType } = this.#rights.listOf(association);
    // It is not worth loading the entries of a long list.
    if (length > checkedMax || (length > longList && !reader.holdsAll(toType))) return false;
    const { areChecked } = this.#knownOf(association);
    const chosen = areChecked.get(from);
    if (chosen !== undefined) return chosen;
    const rules = [ofEdges, ...typesIn(toType).map((type) => this.#rights.ruleOf(type))];
    const lookups = length * rules.reduce((sum, rule) => sum + variantsOf(declarations, rule).lookups, 1);
    const fits = this.#lookups + lookups <= lookupsMax;
    if (fits) this.#lookups += lookups;
    areChecked.set(from, fits);
    return fits;
  }

  #knownOf(type: AssociationType): KnownLists {
    const all = (this.#known ??= new Map<AssociationType, KnownLists>());
    let known = all.get(type);
    if (known === undefined)
      all.set(type, (known = { counts: new RunMemo(this.#options.reader), areChecked: new Map() }));
    return known;
  }
}
