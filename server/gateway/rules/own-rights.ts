/**
 * What the rules let a client do, before it does it, so that a page can offer only that. `CommandAuthorization` decides about each command, and also knows
 * what a new entity or the other end of an association is like.
 */
import {
  associationsFrom,
  declaredAssociation,
  declaredInverse,
  owningEnds,
  typesIn,
  type Declarations,
} from '#server/graph/declarations.ts';
import { noRule, type AccessRules, type Clause, type Rule } from '#server/graph/rules/access-rules.ts';
import { anyChange, ruleOfAction } from '#server/graph/rules/actions.ts';
import { namedRule } from '#server/graph/rules/named-rules.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { Actor } from './actors.ts';
import { ReadAuthorizer, type AuthorizerOptions } from './read-authorizer.ts';

export class OwnRights {
  readonly #declarations: Declarations;
  /** What restricts the client. Null if no rules bind the client. */
  readonly #restriction: {
    readonly rules: AccessRules;
    readonly actor: Actor;
    readonly authorizer: ReadAuthorizer;
  } | null;

  constructor(options: Omit<AuthorizerOptions, 'actor'>, actor: Actor | undefined) {
    const { declarations } = options;
    const { rules } = declarations;
    this.#declarations = declarations;
    this.#restriction =
      rules === undefined || actor === undefined
        ? null
        : { rules, actor, authorizer: new ReadAuthorizer({ ...options, actor }) };
  }

  /** Whether no rule can hide an entity of the type from it, or a property or an association of one. */
  mayReadAll(type: EntityType): boolean {
    const rights = rightsOf(this.#declarations);
    const areOpen = associationsFrom(this.#declarations, type).every(
      (each) => rights.listOf(each.type).ofEdges === null,
    );
    return this.#restriction === null || (rights.isOpen(type) && rights.guardedOf(type) === undefined && areOpen);
  }

  /** Whether it may create some entities of the type. */
  mayCreate(type: EntityType): MaybePromise<boolean> {
    if (this.#restriction === null) return true;
    const { rules, actor, authorizer } = this.#restriction;
    const { subject } = rules;
    if (rules.types.get(type)?.create.grants?.length === 0) return false;
    if (subject === null) return true;
    return andThen(authorizer.conditions(), (conditions) => {
      // Clients create the entity for themselves first, and none for others.
      if (conditions.subject === null) return type === subject.type && actor.subject !== null;
      const needed = [ruleOfAction(rules, anyChange), rules.types.get(type)?.create ?? noRule];
      if (!needed.every((rule) => conditions.allowsSomewhere(rule))) return false;
      const property = this.#declarations.entities.get(type)?.properties.get(subject.property);
      return type !== subject.type || property?.required !== true;
    });
  }

  may(act: 'update' | 'delete', { id, type }: Entity): MaybePromise<boolean> {
    return this.#allows(this.#restriction?.rules.types.get(type)?.[act] ?? noRule, id);
  }

  /** Whether it has a named right. Throws GraphError if the type has none of this name. */
  has(name: string, { id, type }: Entity): MaybePromise<boolean> {
    const rule = namedRule(this.#declarations, type, name);
    return this.#restriction?.authorizer.allows(rule, id) ?? true;
  }

  #allows(rule: Rule, id: EntityId): MaybePromise<boolean> {
    if (this.#restriction === null) return true;
    const { rules, authorizer } = this.#restriction;
    return andThen(
      authorizer.conditions(),
      (conditions) =>
        (conditions.subject !== null || rules.subject === null) &&
        conditions.allowsSomewhere(ruleOfAction(rules, anyChange)) &&
        authorizer.allows(rule, id),
    );
  }

  /** Whether it may add or remove some associations that start at the entity. */
  mayChange(act: 'add' | 'remove', association: AssociationType, from: Entity): MaybePromise<boolean> {
    if (this.#restriction === null) return true;
    const { rules } = this.#restriction;
    const declaration = declaredAssociation(this.#declarations, association);
    const inverse = declaredInverse(this.#declarations, declaration);
    const isStatedBack = !rules.associations.has(association) && inverse !== null;
    const { grants, denials } = rules.associations.get(isStatedBack ? inverse.type : association)?.[act] ?? noRule;
    // All other clauses depend on the other end.
    const isAboutThis = ({ where, ofTarget = [] }: Clause): boolean => (isStatedBack ? where : ofTarget).length === 0;
    const rule = { grants: grants?.every(isAboutThis) === true ? grants : null, denials: denials.filter(isAboutThis) };
    if (grants !== null) return this.#allows(rule, from.id);
    const ends = owningEnds(declaration, inverse);
    const isOtherOpen = typesIn(declaration.toType).some((type) => rules.types.get(type)?.update.grants?.length !== 0);
    if (ends.includes('to') && !isOtherOpen) return false;
    return andThen(this.#allows(rule, from.id), (may) => may && (!ends.includes('from') || this.may('update', from)));
  }
}
