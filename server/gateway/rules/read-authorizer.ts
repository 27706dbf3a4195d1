import type { Declarations } from '#server/graph/declarations.ts';
import { isOpen, noRule, type Rule } from '#server/graph/rules/access-rules.ts';
import { callersOf, metCallers, noCallers, proofsFor, type MetCallers } from '#server/graph/rules/callers.ts';
import { leadsToClient } from '#server/graph/rules/client-conditions.ts';
import type { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { splitAtOwner } from '#server/graph/rules/split-at-owner.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { allOf, andThen, isPromise, orElse, type MaybePromise } from '../context/maybe-promise.ts';
import { RunMemo } from '../context/run-memo.ts';
import type { Actor } from './actors.ts';
import { falseIfUnknown } from './past-reader.ts';
import { ScannedReader, type RuleReader, type UnfilteredReader } from './scanned-reader.ts';
import { rightsOf, type ReadRights } from '#server/graph/rules/read-rights.ts';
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
}

/**
 * Which entities of a list the client may read, as far as its owner shows. With `some`, each must be checked against its whole rule. With
 * `unless-denied`, the denials in `ListRules.pastOwner` are enough.
 */
export type Share = 'all' | 'unless-denied' | 'some' | 'none';

type ShareOf = (owner: EntityId, seesOwner?: boolean) => MaybePromise<Share>;

export type Authorizer = Pick<ReadAuthorizer, keyof ReadAuthorizer>;

/** Decides what rules allow a client. Nothing else in a `VisibleGraph` knows who the client is. */
export class ReadAuthorizer {
  readonly #options: AuthorizerOptions<RuleReader>;
  readonly #rights: ReadRights;
  readonly #scanned: ScannedReader;
  readonly #client: RunMemo<null, ClientRules>;
  readonly #shares: RunMemo<AssociationType, ShareOf>;

  constructor(options: AuthorizerOptions<RuleReader>) {
    const { reader, declarations } = options;
    this.#options = options;
    this.#rights = rightsOf(declarations);
    this.#scanned = new ScannedReader(reader, declarations);
    this.#client = new RunMemo(reader);
    this.#shares = new RunMemo(reader);
  }

  /** Whether the rule at an entity gives the client its right. */
  allows(rule: Rule, id: EntityId): MaybePromise<boolean> {
    if (isOpen(rule)) return true;
    const rules = this.#rules();
    return isPromise(rules) ? andThen(rules, (ready) => ready.allows(rule, id)) : rules.allows(rule, id);
  }

  /** The only entities at which the rule can give the client its right. Null: it does not name them. */
  namedBy(rule: Rule): MaybePromise<readonly EntityId[] | null> {
    return rule.grants === null ? null : andThen(this.#rules(), (rules) => rules.namedBy(rule));
  }

  /** Whether the client may read all entities of these types. */
  seesAll(types: string): MaybePromise<boolean> {
    return this.#rights.isOpen(types) || andThen(this.#variantOf(this.#rights.ruleOf(types)), isOpen);
  }

  /** Whether the rule allows the client all entities that it grants to everybody. A denial may hide some. */
  seesPublic(stated: Rule): MaybePromise<boolean> {
    return andThen(this.#variantOf(stated), ({ denials }) => denials.length === 0);
  }

  /** False: the client may read no entity of the type, so none needs to be checked. */
  maySeeSome(types: string): MaybePromise<boolean> {
    const { grants } = this.#rights.ruleOf(types);
    if (!this.#options.declarations.entities.has(types) || grants === null) return true;
    return (
      grants.some(({ where }) => !where.some(leadsToClient)) ||
      (grants.length > 0 && andThen(this.subject(), (id) => id !== null))
    );
  }

  /** `seesOwner`: the client is known to be allowed to read the owner. That only saves work. */
  shareOf(from: EntityId, type: AssociationType, seesOwner = false): MaybePromise<Share> {
    const shareOf = this.#shares.known(type) ?? this.#shares.set(type, this.#planShares(type));
    return isPromise(shareOf) ? andThen(shareOf, (ready) => ready(from, seesOwner)) : shareOf(from, seesOwner);
  }

  /** Decides what is the same for all lists of the type. */
  #planShares(type: AssociationType): MaybePromise<ShareOf> {
    const { toType, ofOwner, pastOwner, ofAny } = this.#rights.listOf(type);
    const leadsBack = this.#leadsBack(type);
    // The owner may hide every entry, as somebody who has blocked the client hides their posts.
    const someOrNone: ShareOf = (owner) => {
      const mayHaveSome = andThen(this.maySeeSome(toType), (may) => may && (!leadsBack || this.allows(ofAny, owner)));
      return andThen(mayHaveSome, (may) => (may ? 'some' : 'none'));
    };
    return andThen(this.#variantOf(this.#rights.ruleOf(toType)), (rule): MaybePromise<ShareOf> => {
      if (isOpen(rule)) return () => 'all';
      if (ofOwner === null || !leadsBack) return someOrNone;
      return andThen(rule.denials.length === 0 ? noRule : this.#variantOf(pastOwner), (others): ShareOf => {
        const granted = isOpen(others) ? 'all' : 'unless-denied';
        const isOwnerEnough = this.#isOwnerEnough(type);
        return (owner, seesOwner = false) => {
          const isAllowed = (seesOwner && isOwnerEnough) || this.allows(ofOwner, owner);
          return andThen(isAllowed, (yes) => (yes ? granted : someOrNone(owner)));
        };
      });
    });
  }

  /** An owner from an earlier schema may have another type, and so another rule. */
  #isOwnerEnough(type: AssociationType): boolean {
    const { isOwnerEnough, fromType } = this.#rights.listOf(type);
    return (
      isOwnerEnough && (this.#options.history.storedSchema()?.associations.get(type)?.fromType ?? fromType) === fromType
    );
  }

  /** Whether the inverse leads from each entity of such a list back to its owner. */
  #leadsBack(type: AssociationType): boolean {
    const { history } = this.#options;
    const { inverse } = this.#rights.listOf(type);
    return inverse !== null && history.isPaired(type) && !history.wasList(inverse);
  }

  /** What the rule of a list's associations asks of each listed entity, when the part about the owner of the list is decided. */
  ofListed(from: EntityId, type: AssociationType): MaybePromise<Rule> {
    return andThen(this.#rules(), (rules) => {
      const { ofAnyOwner, atOwner, ofListed } = splitAtOwner(rules.conditions.edgeRuleOf(type));
      return ofAnyOwner ?? andThen(allOf(atOwner.map((rule) => rules.allows(rule, from))), ofListed);
    });
  }

  /** The rule as it applies to this client (`shortenedRule`). */
  inForce(stated: Rule): MaybePromise<Rule> {
    return isOpen(stated) ? stated : andThen(this.#rules(), (rules) => rules.shortened(stated));
  }

  /** Shows which of its own denials the rule has for this client. */
  #variantOf(stated: Rule): MaybePromise<Rule> {
    if (stated.denials.length === 0) return stated;
    return andThen(this.#rules(), (rules) => andThen(rules.compiled(stated), ({ rule }) => rule));
  }

  /** The conditions of the client, as they hold in the graph that it sees. */
  asSeen(where: Conditions): MaybePromise<Conditions> {
    return andThen(this.conditions(), (conditions) => conditions.asSeen(where));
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
