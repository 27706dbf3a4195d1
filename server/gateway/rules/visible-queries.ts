/** Asks memory or the database for what a client may read: the rules that are left become further conditions of the query. */
import { bound } from '#server/graph/bound.ts';
import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import { groupsMax, withGroupedWhen } from '#server/graph/query/indexed-query.ts';
import type { AnyIndexedQuery, Conditions, GroupsQuery, IndexedCountQuery } from '#server/graph/query/indexed-query.ts';
import type { RankQuery } from '#server/graph/query/relevance.ts';
import { queryWords } from '#server/graph/query/search-words.ts';
import type { FindCountQuery, FindQuery } from '#server/graph/query/word-search.ts';
import { isOpen, noRule, type Clause, type Rule } from '#server/graph/rules/access-rules.ts';
import { rightsOf, type ReadRights } from '#server/graph/rules/read-rights.ts';
import { isNever, namedIds, never, not, withoutIds } from '#server/graph/rules/logic.ts';
import type { Restriction } from '#server/graph/rules/restricted-list.ts';
import type { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import { allOf, andThen, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { narrowedInList } from './narrowed-list.ts';
import type { ReadAuthorizer, AuthorizerOptions } from './read-authorizer.ts';
import { indexMissing, type UnfilteredReader } from './scanned-reader.ts';

/** A list of up to this many entries is counted by one query. In a longer one, the public entities and the exceptions are counted apart. */
const unsplitCount = bound(256, { small: 2 });

export type QueryWithConditions = AnyIndexedQuery | FindQuery | FindCountQuery | RankQuery;

/** The conditions of a query for one client. */
interface ForClient {
  readonly conditions: RuleConditions;
  /** Its own, as they hold in the graph that it sees. */
  readonly where: Conditions;
  /** What is left of the rule of the entities, if they have one type. */
  readonly rule: Rule;
  /** All other rules that concern the query. */
  readonly others: Conditions;
}

export class VisibleQueries {
  readonly #options: AuthorizerOptions;
  readonly #reader: UnfilteredReader;
  readonly #declarations: Declarations;
  readonly #rights: ReadRights;
  readonly #authorizer: ReadAuthorizer;

  constructor(options: AuthorizerOptions, authorizer: ReadAuthorizer) {
    const { reader, declarations } = options;
    this.#options = options;
    this.#reader = reader;
    this.#declarations = declarations;
    this.#rights = rightsOf(declarations);
    this.#authorizer = authorizer;
  }

  /** Leaves out the rules of the entries. It asks nothing about the client. */
  *plain(query: QueryWithConditions, left: Restriction): Waiting<StoreResult> {
    const asked = yield* this.withoutRules(query, left);
    return asked === null ? nothingFor(query) : yield* this.#read(asked, left.hidesOthers);
  }

  /** The query that `plain` asks. Null: nothing can meet its conditions. */
  *withoutRules<Query extends QueryWithConditions>(query: Query, { where }: Restriction): Waiting<Query | null> {
    const narrowed = yield* waitFor(this.#narrowed(query, where));
    if (isNever(narrowed)) return null;
    return narrowed === query.where || narrowed.length + (query.where?.length ?? 0) === 0
      ? query
      : { ...query, where: narrowed };
  }

  *withRules(query: QueryWithConditions, left: Restriction): Waiting<StoreResult> {
    this.#options.plans?.current?.ways.add('conditions');
    const forClient = yield* this.#forClient(query, left);
    if (query.kind === 'count-indexed') return yield* this.#count(query, forClient);
    const { conditions, where, rule, others } = forClient;
    const asked =
      query.kind === 'groups' ? withGroupedWhen(this.#withAllGroups(query), (when) => conditions.asSeen(when)) : query;
    return yield* this.#ask(asked, where, [...others, ...conditions.ofRule(rule)], left.hidesOthers);
  }

  /** Counts with the public total, or returns undefined if no index in memory has it now. `length` includes the hidden entries of the list. */
  *byPublicTotal(query: IndexedCountQuery, left: Restriction, length: number): Waiting<StoreResult | undefined> {
    const { conditions, rule, others } = yield* this.#forClient(query, left);
    const where = yield* waitFor(this.#narrowed(query, [...others, ...conditions.ofRule(rule)]));
    // A query starts at the named entries, and needs no index.
    const result =
      namedIds(where) === null
        ? this.#reader.queryIfIndexed({ ...query, where, ruleConditions: where.length }, length)
        : yield* this.#ask(query, [], where);
    if (result?.kind !== 'number') return undefined;
    this.#options.plans?.current?.ways.add('conditions');
    return result;
  }

  *#forClient({ type }: QueryWithConditions, left: Restriction): Waiting<ForClient> {
    const { where, unseen, ofEdges, ofEntries, guards } = left;
    const stated = ofEntries ?? (this.#declarations.entities.has(type) ? this.#rights.ruleOf(type) : null);
    const conditions = yield* waitFor(this.#authorizer.conditions());
    const rule = stated === null ? noRule : yield* waitFor(this.#authorizer.inForce(stated));
    // A result would tell about the values by which its entities were found, so the client must be able to read these.
    const ofOthers = [ofEdges, ...guards].flatMap((each) => conditions.ofRule(each));
    const others = stated === null ? [...ofOthers, ...conditions.ofTypes(type)] : ofOthers;
    return { conditions, where: [...where, ...conditions.asSeen(unseen)], rule, others };
  }

  /**
   * Most entities may be open to everybody. To check each of them for paths to the client would be slow, so they are counted without. The exceptions
   * are few, and are found from the end of the client.
   */
  *#count(query: IndexedCountQuery, { conditions, where, rule, others }: ForClient): Waiting<StoreResult> {
    const { grants, denials } = rule;
    if (isOpen(rule)) return yield* this.#ask(query, where, others);
    const { within } = query;
    const length = within === null ? Infinity : yield* waitFor(this.#reader.count(within.from, within.association));
    if (length <= unsplitCount) return yield* this.#ask(query, where, [...others, ...conditions.ofRule(rule)]);
    const isException = (clause: Clause): boolean => isNever(withoutIds(clause.where));
    const split = (clauses: readonly Clause[]) => ({
      toAll: conditions.ofAny(clauses.filter((each) => !isException(each))),
      toClient: conditions.ofAny(clauses.filter(isException)),
    });
    const granted = grants === null ? { toAll: [], toClient: never } : split(grants);
    const denied = split(denials);
    const count = (...parts: readonly Conditions[]): MaybePromise<StoreResult> =>
      perform(this.#ask(query, where, [...others, ...not(denied.toAll), ...parts.flat()]));
    const counts = [
      count(granted.toAll),
      count(granted.toAll, denied.toClient),
      count(granted.toClient, not(granted.toAll), not(denied.toClient)),
    ];
    const results = yield* waitFor(allOf(counts));
    const [open = 0, fewer = 0, more = 0] = results.map((each) => (each.kind === 'number' ? each.value : 0));
    return results.find(({ kind }) => kind !== 'number') ?? { kind: 'number', value: open - fewer + more };
  }

  /** Without the entities whose value is hidden, other groups may be the largest than those that the client has got. */
  #withAllGroups(query: GroupsQuery): GroupsQuery {
    const isGuarded = query.of !== null && this.#rights.guardOf(query.type, query.of) !== undefined;
    return isGuarded && query.by.length > 0 ? { ...query, length: groupsMax } : query;
  }

  /** `hidesOthers`: see `Restriction`. */
  *#ask(query: QueryWithConditions, stated: Conditions, rules: Conditions, hidesOthers = true): Waiting<StoreResult> {
    const simplified = (all: Conditions) =>
      andThen(this.#narrowed(query, all), (left) => this.#authorizer.resolved(left));
    const [ofClient = never, ofRules = never] = yield* waitFor(allOf([simplified(stated), simplified(rules)]));
    const where = [...ofClient, ...ofRules];
    if (isNever(where)) return nothingFor(query);
    if ('text' in query)
      return yield* this.#read({ ...query, where }, hidesOthers || !isSame(where, query.where ?? []));
    // A stored count lags during a deletion. With exact ones subtracted from it, it would include hidden entities.
    const within = query.kind === 'count-indexed' && where.length === 0 ? query.within : null;
    if (within !== null && !(yield* waitFor(this.#reader.isDeleting())))
      return { kind: 'number', value: yield* waitFor(this.#reader.count(within.from, within.association)) };
    return yield* this.#read({ ...query, where, ...(ofRules.length > 0 && { ruleConditions: ofRules.length }) }, true);
  }

  *#read(query: QueryWithConditions, hidesSome: boolean): Waiting<StoreResult> {
    if (!hidesSome || !('text' in query) || query.kind === 'rank') return yield* waitFor(this.#reader.query(query));
    const result = yield* waitFor(this.#reader.query({ ...query, by: longestWordOf(query) }));
    // An empty page has no cursor to go on from, and would look like the end.
    if (result.kind === 'found' && result.isPartial && result.places.length === 0) throw tooManyHidden();
    return result;
  }

  #narrowed(query: QueryWithConditions, where: Conditions): MaybePromise<Conditions> {
    return 'within' in query && query.within !== null ? narrowedInList(this.#options, query.within, where) : where;
  }
}

function isSame(one: Conditions, other: Conditions): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

/** A search would begin with its rarest word, which the order and the cursors show. But that depends on hidden entities, too. */
function longestWordOf(query: FindQuery | FindCountQuery): number {
  const lengths = queryWords(query.text, query).map(({ text }) => text.length);
  return Math.max(0, lengths.indexOf(Math.max(...lengths)));
}

/** The result of a query that finds nothing. */
export function nothingFor({ kind }: StoreQuery): StoreResult {
  if (kind === 'page') return { kind, edges: [], complete: true };
  if (kind === 'groups') return { kind, groups: [] };
  if (kind === 'rank') return { kind: 'ranked', places: [] };
  if (kind === 'find') return { kind: 'found', places: [], isPartial: false };
  return kind.startsWith('count') ? { kind: 'number', value: 0 } : { kind: 'ids', ids: [] };
}

/** For queries that had no conditions of their own. Those who ask them expect neither of these results. */
export function answered(result: StoreResult): StoreResult {
  if (result.kind === 'index-missing') throw indexMissing();
  if (result.kind === 'too-many') throw tooManyHidden();
  return result;
}

export function tooManyHidden(): GraphError {
  return new GraphError(
    'LIMIT_EXCEEDED',
    'too many entities would have to be checked for those that you may read: ask for a shorter list, such as what belongs to your own user',
  );
}
