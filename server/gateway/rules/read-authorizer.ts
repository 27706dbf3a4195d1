import { bound } from '#server/graph/bound.ts';
import type { NodeService } from '#server/cluster/node-service.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { isForAll, isOpen, nobody, noRule, type Clause, type Rule } from '#server/graph/rules/access-rules.ts';
import { callersOf, metCallers, noCallers, proofsFor, type MetCallers } from '#server/graph/rules/callers.ts';
import { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { changesDuringDeletion, deletionUnderWay, watchesDeletions } from '#server/graph/rules/during-deletion.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { namedIds, not } from '#server/graph/rules/logic.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { allOf, andThen, orElse, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { RunMemo } from '../context/run-memo.ts';
import type { Actor } from './actors.ts';
import { falseIfUnknown } from './past-reader.ts';
import { ScannedReader, type RuleReader, type UnfilteredReader } from './scanned-reader.ts';
import { rightsOf, type EdgeRule, type ReadRights } from '#server/graph/rules/read-rights.ts';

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
}

/** What earlier schemas have left in the graph. It decides whether an association can be read from its other end. */
export type SchemaHistory = Pick<NodeService, 'isPaired' | 'wasList'>;

/** With this, every path is followed from its start. */
export const unknownHistory: SchemaHistory = { isPaired: () => false, wasList: () => true };

/** The most associations by which a denial is decided from the end of the client. */
const ownEdgesMax = bound(200, { small: 1 });

/**
 * Which entities of a list the client may read, as far as its owner shows. With `some`, each must be checked against its whole rule. With
 * `unless-denied`, the denials in `ListRules.pastOwner` are enough.
 */
export type Share = 'all' | 'unless-denied' | 'some' | 'none';

export type Authorizer = Pick<ReadAuthorizer, keyof ReadAuthorizer>;

/** Decides what rules allow a client. Nothing else in a `VisibleGraph` knows who the client is. */
export class ReadAuthorizer {
  readonly #options: AuthorizerOptions<RuleReader>;
  readonly #rights: ReadRights;
  readonly #scanned: ScannedReader;
  readonly #conditions: RunMemo<null, RuleConditions>;
  readonly #inForce: RunMemo<Rule, Rule>;
  readonly #ofRules: RunMemo<Rule, Conditions>;

  constructor(options: AuthorizerOptions<RuleReader>) {
    const { reader, declarations } = options;
    this.#options = options;
    this.#rights = rightsOf(declarations);
    this.#scanned = new ScannedReader(reader, declarations);
    this.#conditions = new RunMemo(reader);
    this.#inForce = new RunMemo(reader);
    this.#ofRules = new RunMemo(reader);
  }

  /** Whether the rule at an entity gives the client its right. */
  allows(rule: Rule, id: EntityId): MaybePromise<boolean> {
    return isOpen(rule) || andThen(this.#conditionsOf(rule), (where) => this.#scanned.holdsFor(id, where));
  }

  /** The only entities at which the rule can give the client its right. Null: it does not name them. */
  namedBy(rule: Rule): MaybePromise<readonly EntityId[] | null> {
    return rule.grants === null ? null : andThen(this.#conditionsOf(rule), namedIds);
  }

  /** Met by the entities at which the rule gives the client its right. */
  #conditionsOf(stated: Rule): MaybePromise<Conditions> {
    return this.#ofRules.known(stated) ?? this.#ofRules.set(stated, perform(this.#translate(stated)));
  }

  *#translate(stated: Rule): Waiting<Conditions> {
    const rule = yield* waitFor(this.inForce(stated));
    return (yield* waitFor(this.conditions())).ofRule(rule);
  }

  /** Whether the client may read all entities of these types. */
  seesAll(types: string): MaybePromise<boolean> {
    return this.#rights.isOpen(types) || andThen(this.inForce(this.#rights.ruleOf(types)), isOpen);
  }

  /** Whether the rule allows the client all entities that it grants to everybody. A denial or a deletion under way may hide some. */
  seesPublic(stated: Rule): MaybePromise<boolean> {
    return andThen(this.inForce(stated), ({ grants, denials }) => grants === stated.grants && denials.length === 0);
  }

  /** False: the client may read no entity of the type, so none needs to be checked. */
  maySeeSome(types: string): MaybePromise<boolean> {
    const { grants } = this.#rights.ruleOf(types);
    if (!this.#options.declarations.entities.has(types) || grants === null) return true;
    return (
      grants.some(({ steps }) => steps === null) || (grants.length > 0 && andThen(this.subject(), (id) => id !== null))
    );
  }

  shareOf(from: EntityId, type: AssociationType): MaybePromise<Share> {
    return perform(this.#shareOf(from, type));
  }

  *#shareOf(from: EntityId, type: AssociationType): Waiting<Share> {
    const { toType, ofOwner, pastOwner, ofAny } = this.#rights.listOf(type);
    const rule = yield* waitFor(this.inForce(this.#rights.ruleOf(toType)));
    if (isOpen(rule)) return 'all';
    // During a deletion, the owner does not show which of its entities will go.
    if (ofOwner !== null && rule.isAdapted !== true && this.#leadsBack(type)) {
      const others = rule.denials.length === 0 ? noRule : yield* waitFor(this.inForce(pastOwner));
      if (yield* waitFor(this.allows(ofOwner, from))) return isOpen(others) ? 'all' : 'unless-denied';
    }
    if (!(yield* waitFor(this.maySeeSome(toType)))) return 'none';
    // The owner may hide every entry, as somebody who has blocked the client hides their posts.
    return !this.#leadsBack(type) || (yield* waitFor(this.allows(ofAny, from))) ? 'some' : 'none';
  }

  /** Whether the inverse leads from each entity of such a list back to its owner. */
  #leadsBack(type: AssociationType): boolean {
    const { history } = this.#options;
    const { inverse } = this.#rights.listOf(type);
    return inverse !== null && history.isPaired(type) && !history.wasList(inverse);
  }

  /** What the rule of a list's associations asks of each listed entity, when the part about the owner of the list is decided. */
  ofListed(from: EntityId, type: AssociationType): MaybePromise<Rule> {
    return andThen(this.conditions(), (conditions) => {
      const rule = conditions.edgeRuleOf(type);
      return ofAnyOwner(rule) ?? perform(this.#decidedAt(from, rule, conditions));
    });
  }

  /** A grant is kept if it is known to hold at the owner. A denial is kept unless it is known to fail there. */
  *#decidedAt(owner: EntityId, rule: EdgeRule, conditions: RuleConditions): Waiting<Rule> {
    const holding = (rule.grants ?? []).map(({ from }) => this.#scanned.holdsFor(owner, conditions.ofClause(from)));
    const failing = rule.denials.map(({ from }) => this.#scanned.holdsFor(owner, not(conditions.ofClause(from))));
    const [holds = [], fails = []] = yield* waitFor(allOf([allOf(holding), allOf(failing)]));
    return leftToListed(rule, holds, fails);
  }

  /**
   * The rule as it applies to this client. Most people are blocked by nobody, or by a few. So the last step of a denial is read once from the end of
   * the client, and a denial that leads to it from nowhere is left out.
   */
  inForce(stated: Rule): MaybePromise<Rule> {
    if (stated.denials.length === 0 && !changesDuringDeletion(this.#options.declarations, stated)) return stated;
    return this.#inForce.known(stated) ?? this.#inForce.set(stated, perform(this.#adapt(stated)));
  }

  *#adapt(stated: Rule): Waiting<Rule> {
    const conditions = yield* waitFor(this.conditions());
    const rule = conditions.inForce(stated);
    const concerning = rule.denials.filter((each) => conditions.concernsClient(each));
    const denials = yield* waitFor(allOf(concerning.map((each) => this.#shortened(each, conditions.subject))));
    return { ...rule, denials: denials.filter((each) => each !== null) };
  }

  #shortened(denial: Clause, subject: EntityId | null): MaybePromise<Clause | null> {
    const { reader, declarations, history } = this.#options;
    const { steps } = denial;
    if (steps === null) return denial;
    if (subject === null) return null;
    const { type = '', inverse = null, fromType = '' } = declarations.associations.get(steps.at(-1)?.type ?? '') ?? {};
    // The way back must find all entities that lead to the client, and none of other types.
    const isMirrored =
      inverse !== null && history.isPaired(type) && history.isPaired(inverse) && !history.wasList(type);
    if (!isMirrored || !declarations.entities.has(fromType)) return denial;
    return andThen(reader.list(subject, inverse, ownEdgesMax + 1), ({ edges }) => {
      if (edges.length > ownEdgesMax) return denial;
      return edges.length === 0 ? null : { ...denial, steps: steps.slice(0, -1), ends: edges.map(({ to }) => to) };
    });
  }

  /** The conditions of the client, as they hold in the graph that it sees. */
  asSeen(where: Conditions): MaybePromise<Conditions> {
    return andThen(this.conditions(), (conditions) => conditions.asSeen(where));
  }

  /** What the rules mean for this client. */
  conditions(): MaybePromise<RuleConditions> {
    return this.#conditions.known(null) ?? this.#conditions.set(null, perform(this.#findConditions()));
  }

  *#findConditions(): Waiting<RuleConditions> {
    const { declarations, history, reader } = this.#options;
    const deletion = watchesDeletions(declarations) ? reader.unique(deletionUnderWay.type, deletionUnderWay.key) : null;
    const [subject = null, deleted] = yield* waitFor(allOf([this.#findSubject(), deletion]));
    const isDeleting = deleted !== null;
    const callers = yield* this.#callersMetBy(subject, isDeleting);
    const isPaired = (type: AssociationType): boolean => history.isPaired(type);
    return new RuleConditions(declarations, { subject, callers, isDeleting, isPaired });
  }

  *#callersMetBy(subject: EntityId | null, isDeleting: boolean): Waiting<MetCallers> {
    const { declarations, reader } = this.#options;
    if (subject === null || callersOf(declarations).length === 0) return noCallers;
    // One that is unknown must not hide what other rules decide.
    const isProven = (proof: Conditions) => orElse(() => this.#scanned.holdsFor(subject, proof), falseIfUnknown);
    const person = yield* waitFor(reader.entity(subject));
    const areProven = yield* waitFor(allOf(proofsFor(declarations, person, isDeleting).map(isProven)));
    return metCallers(declarations, areProven);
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

/** `holds`: for each grant, whether it holds at the owner of the list. `fails`: for each denial, whether it fails there. */
function leftToListed({ grants, denials }: EdgeRule, holds: readonly boolean[], fails: readonly boolean[]): Rule {
  const granted = grants?.filter((_, position) => holds[position]).map(({ to }) => to);
  const denied = denials.filter((_, position) => !fails[position]).map(({ to }) => to);
  if (denied.some(isForAll)) return nobody;
  return { grants: granted === undefined || granted.some(isForAll) ? null : granted, denials: denied, isAdapted: true };
}

/** What a rule asks of the listed entities. Null: that depends on the owner of the list. */
const ofAnyOwner = oncePer((rule: EdgeRule): Rule | null => {
  const holds = [...(rule.grants ?? []), ...rule.denials].map(({ from }) => isForAll(from));
  return holds.includes(false) ? null : leftToListed(rule, holds, []);
});
