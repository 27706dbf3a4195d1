import type { Declarations } from '#server/graph/declarations.ts';
import { isOpen, type Rule } from '#server/graph/rules/access-rules.ts';
import { callersOf, metCallers, noCallers, proofsFor, type MetCallers } from '#server/graph/rules/callers.ts';
import { exclusionIn } from '#server/graph/rules/exclusions.ts';
import type { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import type { Place } from '#server/graph/rules/restricted-list.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import type { ExplainedLists } from '../context/explain-lists.ts';
import { allOf, andThen, isPromise, orElse, type MaybePromise } from '../context/maybe-promise.ts';
import { RunMemo } from '../context/run-memo.ts';
import type { Actor } from './actors.ts';
import { falseIfUnknown } from './past-reader.ts';
import { ScannedReader, type RuleReader, type UnfilteredReader } from './scanned-reader.ts';
import { ClientRules } from './client-rules.ts';
import type { SchemaHistory } from './schema-history.ts';

/** An entity as a client sees it. */
export interface VisibleEntity extends Entity {
  /** Properties that the client may not read. They are not in `properties`. */
  readonly unreadable?: ReadonlySet<string>;
}

export interface AuthorizerOptions<Read extends RuleReader = UnfilteredReader> {
  readonly reader: Read;
  readonly declarations: Declarations;
  readonly actor: Actor;
  readonly history: SchemaHistory;
  /** Collects the plans of lists, if the request asks for them. */
  readonly plans?: ExplainedLists;
  /** All fields that the query selects. A property that it cannot show is hidden without deciding its rule. */
  readonly fieldNames?: ReadonlySet<string> | undefined;
}

/** Decides what rules allow a client. Nothing else in a `VisibleGraph` knows who the client is. */
export class ReadAuthorizer {
  readonly #options: AuthorizerOptions<RuleReader>;
  readonly #scanned: ScannedReader;
  readonly #client: RunMemo<null, ClientRules>;

  constructor(options: AuthorizerOptions<RuleReader>) {
    const { reader, declarations } = options;
    this.#options = options;
    this.#scanned = new ScannedReader(reader, declarations);
    this.#client = new RunMemo(reader);
  }

  /** Whether the rule gives the client its right there. */
  allows(rule: Rule, at: Place): MaybePromise<boolean> {
    if (isOpen(rule)) return true;
    const rules = this.#rules();
    return isPromise(rules) ? allowsLater(rules, rule, at) : rules.allows(rule, at);
  }

  /**
   * The only entities at which the rule denies the client its right, such as those who have blocked it. Null if the rule
   * must be decided for each entity, or the set is not known at once.
   */
  excludedBy(rule: Rule): ReadonlySet<EntityId> | null {
    const rules = this.#rules();
    return isPromise(rules) ? null : rules.excludedBy(rule);
  }

  /** The only entities at which the rule can give the client its right. Null: it does not name them. */
  namedBy(rule: Rule): MaybePromise<readonly EntityId[] | null> {
    return rule.grants === null ? null : andThen(this.#rules(), (rules) => rules.namedBy(rule));
  }

  /** The rule as it applies to this client (`shortenedRule`). */
  inForce(stated: Rule): MaybePromise<Rule> {
    return isOpen(stated) ? stated : andThen(this.#rules(), (rules) => rules.shortened(stated));
  }

  /** The conditions of the client, as they hold in the graph that it sees. They may have an exclusion. */
  asSeen(where: Conditions): MaybePromise<Conditions> {
    const exclusion = exclusionIn(where);
    return andThen(this.#rules(), (rules) => {
      if (exclusion === null) return rules.conditions.asSeen(where);
      return andThen(rules.conditionsOf(exclusion.rule), (own) => [
        ...rules.conditions.asSeen(exclusion.shared),
        ...own,
      ]);
    });
  }

  /** The conditions of a query, with the ids that the client reaches in place of the repeated steps of rules. */
  resolved(where: Conditions): MaybePromise<Conditions> {
    if (this.#options.declarations.rules?.repeated === undefined) return where;
    return andThen(this.#rules(), (rules) => rules.resolved(where));
  }

  /** What the rules mean for this client. */
  conditions(): MaybePromise<RuleConditions> {
    return andThen(this.#rules(), ({ conditions }) => conditions);
  }

  #rules(): MaybePromise<ClientRules> {
    return this.#client.known(null) ?? this.#client.set(null, this.#findClient());
  }

  #findClient(): MaybePromise<ClientRules> {
    const isPaired = (type: AssociationType): boolean => this.#options.history.isPaired(type);
    return andThen(this.#findSubject(), (subject) =>
      andThen(this.#callersMetBy(subject), (callers) => new ClientRules(this.#options, { subject, callers, isPaired })),
    );
  }

  #callersMetBy(subject: EntityId | null): MaybePromise<MetCallers> {
    const { declarations, reader } = this.#options;
    if (subject === null || callersOf(declarations).length === 0) return noCallers;
    // One that is unknown must not hide what other rules decide.
    const isProven = (proof: Conditions) => orElse(() => this.#scanned.holdsFor(subject, proof), falseIfUnknown);
    const proven = andThen(reader.entity(subject), (person) => allOf(proofsFor(declarations, person).map(isProven)));
    return andThen(proven, (areProven) => metCallers(declarations, areProven));
  }

  /** The entity that the client acts as; null: there is none. */
  subject(): MaybePromise<EntityId | null> {
    return andThen(this.conditions(), ({ subject }) => subject);
  }

  #findSubject(): MaybePromise<EntityId | null> {
    const { actor, declarations } = this.#options;
    const property = declarations.rules?.subject ?? null;
    if (property === null) return null;
    return this.#scanned.personOf(actor, property);
  }
}

/** Apart from `allows`, where its closure would take memory for every decision. */
function allowsLater(rules: Promise<ClientRules>, rule: Rule, at: Place): MaybePromise<boolean> {
  return andThen(rules, (ready) => ready.allows(rule, at));
}
