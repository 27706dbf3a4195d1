import { bound } from '#server/graph/bound.ts';
import { declaredAssociation, type Declarations } from '#server/graph/declarations.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { boundIds, clientParameter } from '#server/graph/query/id-parameters.ts';
import type { Rule } from '#server/graph/rules/access-rules.ts';
import { shortenedRule, variantsOf } from '#server/graph/rules/compiled-rules.ts';
import type { CompiledRule, LastStep, LeadingToClient } from '#server/graph/rules/compiled-rules.ts';
import type { Situation } from '#server/graph/rules/clause-conditions.ts';
import { holdsUnread, type Place } from '#server/graph/rules/restricted-list.ts';
import { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import { allOf, andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import { ScannedReader, type RuleReader } from './scanned-reader.ts';
import type { SchemaHistory } from './schema-history.ts';

/** The most associations by which a denial is decided from the end of the client. */
const ownEdgesMax = bound(200, { small: 1 });
/** After so many look-ups of single associations to the client, its own list is read, up to this length. That costs about as much as they did. */
const ownListLengths = new Map([
  [bound(4, { small: 1 }), bound(128, { small: 2 })],
  [bound(32, { small: 3 }), 1_024],
]);

interface ClientRulesOptions {
  readonly reader: RuleReader;
  readonly declarations: Declarations;
  readonly history: SchemaHistory;
}

/** The compiled rules for one client in one run. It chooses their variants, and gives their parameters values. */
export class ClientRules {
  readonly conditions: RuleConditions;
  readonly #options: ClientRulesOptions;
  readonly #situation: Situation;
  readonly #scanned: ScannedReader;
  readonly #parameters = new Map<EntityId, readonly EntityId[]>();
  readonly #compiled = new Map<Rule, MaybePromise<CompiledRule>>();
  readonly #ends = new Map<AssociationType, readonly EntityId[] | null>();
  /** A number: so many single associations to the client were looked up instead. */
  readonly #ownLists = new Map<AssociationType, ReadonlySet<EntityId> | number>();
  readonly #leading: LeadingToClient = (type) => this.#ends.get(type) ?? null;

  constructor(options: ClientRulesOptions, situation: Situation) {
    this.conditions = new RuleConditions(options.declarations, situation);
    this.#options = options;
    this.#situation = situation;
    this.#scanned = new ScannedReader(options.reader, options.declarations, {
      parameters: this.#parameters,
      knownEdge: (from, type, to) => (to === situation.subject ? this.#allLeading(type, to)?.has(from) : undefined),
    });
    if (situation.subject !== null) this.#parameters.set(clientParameter, [situation.subject]);
  }

  allows(rule: Rule, at: Place): MaybePromise<boolean> {
    const compiled = this.compiled(rule);
    if (!isPromise(compiled)) return this.#holds(compiled, at);
    return andThen(compiled, (ready) => this.#holds(ready, at));
  }

  #holds({ where }: CompiledRule, at: Place): MaybePromise<boolean> {
    return typeof at === 'number' ? this.#scanned.holdsFor(at, where) : holdsUnread(where, at);
  }

  namedBy(rule: Rule): MaybePromise<readonly EntityId[] | null> {
    return andThen(this.compiled(rule), ({ named }) => {
      if (named === null || named.length <= 1) return named && boundIds(named, this.#parameters);
      return [...new Set(named.flatMap((id) => boundIds([id], this.#parameters)))];
    });
  }

  /** See `shortenedRule`. It has no parameters. */
  shortened(rule: Rule): MaybePromise<Rule> {
    return andThen(this.compiled(rule), () => shortenedRule(rule, this.conditions, this.#leading));
  }

  compiled(rule: Rule): MaybePromise<CompiledRule> {
    return this.#compiled.get(rule) ?? this.#choose(rule);
  }

  #choose(rule: Rule): MaybePromise<CompiledRule> {
    const variants = variantsOf(this.#options.declarations, rule);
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
    const inverse = this.#inverseOf(type);
    if (inverse === null) return;
    return andThen(this.#options.reader.list(subject, inverse, ownEdgesMax + 1), ({ edges }) => {
      const ends = edges.length > ownEdgesMax ? null : edges.map(({ to }) => to);
      this.#ends.set(type, ends);
      if (ends !== null) this.#parameters.set(parameter, ends);
    });
  }

  /** All entities that lead to the client: the list of those whom the client follows answers for all authors. Null: that list is not worth reading, or not yet. */
  #allLeading(type: AssociationType, subject: EntityId): ReadonlySet<EntityId> | null {
    const known = this.#ownLists.get(type) ?? 0;
    if (typeof known !== 'number') return known;
    this.#ownLists.set(type, known + 1);
    const length = ownListLengths.get(known);
    if (length === undefined) return null;
    const { reader, declarations } = this.#options;
    const inverse = this.#inverseOf(type);
    if (inverse === null || !reader.holdsAll(declaredAssociation(declarations, type).toType)) return null;
    const prefix = reader.list(subject, inverse, length);
    if (isPromise(prefix) || !prefix.complete) return null;
    const all = new Set(prefix.edges.map(({ to }) => to));
    this.#ownLists.set(type, all);
    return all;
  }

  /** The inverse, if it finds all entities that lead to the client, and none of other types. */
  #inverseOf(type: AssociationType): AssociationType | null {
    const { declarations, history } = this.#options;
    const { inverse = null, fromType = '' } = declarations.associations.get(type) ?? {};
    const isMirrored =
      inverse !== null && history.isPaired(type) && history.isPaired(inverse) && !history.wasList(type);
    return isMirrored && declarations.entities.has(fromType) ? inverse : null;
  }
}
