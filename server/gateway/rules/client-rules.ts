import { bound } from '#server/graph/bound.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { boundConditions, boundIds, clientParameter } from '#server/graph/query/id-parameters.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import type { Rule } from '#server/graph/rules/access-rules.ts';
import { shortenedRule, variantsOf } from '#server/graph/rules/compiled-rules.ts';
import type { CompiledRule, LastStep, LeadingToClient } from '#server/graph/rules/compiled-rules.ts';
import type { Situation } from '#server/graph/rules/clause-conditions.ts';
import { onWholeGraph } from '#server/graph/rules/exclusions.ts';
import { holdsUnread, type Place } from '#server/graph/rules/restricted-list.ts';
import { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import { allOf, andThen, isPromise, perform, type MaybePromise } from '../context/maybe-promise.ts';
import { ScannedReader } from './scanned-reader.ts';
import { ClientReach } from './client-reach.ts';
import { ClientSets, inverseOfOneType, type ClientSetsOptions } from './client-sets.ts';

/** The most associations by which a denial is decided from the end of the client. */
const ownEdgesMax = bound(200, { small: 1 });

const nobody: ReadonlySet<EntityId> = new Set();

/** The compiled rules for one client in one run. It chooses their variants, and gives their parameters values. */
export class ClientRules {
  readonly conditions: RuleConditions;
  readonly #options: ClientSetsOptions;
  readonly #situation: Situation;
  readonly #scanned: ScannedReader;
  readonly #parameters = new Map<EntityId, readonly EntityId[]>();
  readonly #compiled = new Map<Rule, MaybePromise<CompiledRule>>();
  readonly #ends = new Map<AssociationType, readonly EntityId[] | null>();
  #sets: ClientSets | undefined;
  #reach: ClientReach | undefined;
  #excluded: Map<readonly EntityId[], ReadonlySet<EntityId>> | undefined;
  readonly #bound = (ids: readonly EntityId[]) => new Set(ids.flatMap((id) => boundIds([id], this.#parameters)));
  readonly #leading: LeadingToClient = (type) => this.#ends.get(type) ?? null;

  constructor(options: ClientSetsOptions, situation: Situation) {
    this.conditions = new RuleConditions(options.declarations, situation);
    this.#options = options;
    this.#situation = situation;
    this.#scanned = new ScannedReader(options.reader, options.declarations, {
      parameters: this.#parameters,
      knownEdge: (from, type, to) =>
        to === situation.subject ? (this.#sets ??= ClientSets.of(to, options)).hasEdge(from, type) : undefined,
    });
    if (situation.subject !== null) this.#parameters.set(clientParameter, [situation.subject]);
  }

  allows(rule: Rule, at: Place): MaybePromise<boolean> {
    const compiled = this.compiled(rule);
    return isPromise(compiled) ? andThen(compiled, this.#holds.bind(this, at)) : this.#holds(at, compiled);
  }

  #holds(at: Place, { where }: CompiledRule): MaybePromise<boolean> {
    return typeof at === 'number' ? this.#scanned.holdsFor(at, where) : holdsUnread(where, at);
  }

  /** See `ReadAuthorizer`. */
  excludedBy(rule: Rule): ReadonlySet<EntityId> | null {
    const compiled = this.compiled(rule);
    if (isPromise(compiled) || compiled.excluded === null) return null;
    if (compiled.excluded.length === 0) return nobody;
    return (this.#excluded ??= new Map()).getOrInsertComputed(compiled.excluded, this.#bound);
  }

  namedBy(rule: Rule): MaybePromise<readonly EntityId[] | null> {
    return andThen(this.compiled(rule), ({ named }) => {
      if (named === null || named.length <= 1) return named && boundIds(named, this.#parameters);
      return [...this.#bound(named)];
    });
  }

  /** See `shortenedRule`. It has no parameters. */
  shortened(rule: Rule): MaybePromise<Rule> {
    return andThen(this.compiled(rule), () => shortenedRule(this.#onWholeGraph(rule), this.conditions, this.#leading));
  }

  /** The conditions of the shortened rule. They have no parameters. */
  conditionsOf(rule: Rule): MaybePromise<Conditions> {
    return andThen(this.compiled(rule), ({ where }) => boundConditions(where, this.#parameters));
  }

  /** See `ClientReach.resolved`. */
  resolved(where: Conditions): MaybePromise<Conditions> {
    return perform((this.#reach ??= new ClientReach(this.#options, this.#scanned)).resolved(where));
  }

  #onWholeGraph(rule: Rule): Rule {
    return onWholeGraph(this.#options.declarations, rule, this.#situation.callers);
  }

  compiled(rule: Rule): MaybePromise<CompiledRule> {
    return this.#compiled.get(rule) ?? this.#choose(rule);
  }

  #choose(rule: Rule): MaybePromise<CompiledRule> {
    const variants = variantsOf(this.#options.declarations, this.#onWholeGraph(rule));
    const chosen = andThen(allOf(variants.lastSteps.map((step) => this.#readEnds(step))), () => {
      const variant = variants.variantFor(this.#situation, this.#leading);
      this.#compiled.set(rule, variant);
      return variant;
    });
    if (isPromise(chosen)) this.#compiled.set(rule, chosen);
    return chosen;
  }

  /** Finds the entities that lead to the client, if its own list shows them all and they are few. */
  #readEnds({ clause, type, parameter }: LastStep): MaybePromise<void> {
    const { subject } = this.#situation;
    if (subject === null || this.#ends.has(type) || !this.conditions.concernsClient(clause)) return;
    const inverse = inverseOfOneType(type, this.#options);
    if (inverse === null) return;
    return andThen(this.#options.reader.ends(subject, inverse, ownEdgesMax + 1), ({ ids }) => {
      const ends = ids.length > ownEdgesMax ? null : ids;
      this.#ends.set(type, ends);
      if (ends !== null) this.#parameters.set(parameter, ends);
    });
  }
}
