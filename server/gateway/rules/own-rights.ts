/**
 * What the rules let a client do, before it does it, so that a page can offer only that. `CommandAuthorization` decides about each command, and also knows
 * what a new entity or the other end of an association is like.
 */
import { declaredAssociation, declaredInverse, typesIn, type Declarations } from '#server/graph/declarations.ts';
import type { AccessPath, AccessRules } from '#server/graph/access-rules.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { AssociationType, EntityType } from '#server/graph/identifiers.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { Actor } from './actors.ts';
import { ReadAuthorizer, type UnfilteredReader } from './read-authorizer.ts';

export class OwnRights {
  readonly #declarations: Declarations;
  /** Null: no rules bind the client. */
  readonly #bound: {
    readonly rules: AccessRules;
    readonly actor: Actor;
    readonly authorizer: ReadAuthorizer;
  } | null;

  constructor(reader: UnfilteredReader, declarations: Declarations, actor: Actor | undefined) {
    const { rules } = declarations;
    this.#declarations = declarations;
    this.#bound =
      rules === undefined || actor === undefined
        ? null
        : { rules, actor, authorizer: new ReadAuthorizer(reader, actor, rules.subject) };
  }

  /** Whether no rule can hide an entity of the type from it, or a property of one. */
  mayReadAll(type: EntityType): boolean {
    if (this.#bound === null) return true;
    const { types, properties } = this.#bound.rules;
    return (types.get(type)?.read ?? null) === null && (properties.get(type)?.size ?? 0) === 0;
  }

  /** Whether it may create some entities of the type. */
  mayCreate(type: EntityType): MaybePromise<boolean> {
    if (this.#bound === null) return true;
    const { rules, actor, authorizer } = this.#bound;
    const { subject } = rules;
    const paths = rules.types.get(type)?.create ?? null;
    if (subject === null) return paths === null;
    if (paths?.length === 0) return false;
    return andThen(authorizer.subject(), (own) => {
      // Clients create the entity for themselves first, and none for others.
      if (own === null) return type === subject.type && actor.subject !== null;
      const property = this.#declarations.entities.get(type)?.properties.get(subject.property);
      return type !== subject.type || property?.required !== true;
    });
  }

  may(act: 'update' | 'delete', { id, type }: Entity): MaybePromise<boolean> {
    if (this.#bound === null) return true;
    const { rules, authorizer } = this.#bound;
    const paths = rules.types.get(type)?.[act] ?? null;
    if (rules.subject === null) return paths === null;
    return paths === null ? andThen(authorizer.subject(), (own) => own !== null) : authorizer.reaches(id, paths);
  }

  /** Whether it may add or remove some associations that start at the entity. */
  mayChange(act: 'add' | 'remove', association: AssociationType, from: Entity): MaybePromise<boolean> {
    if (this.#bound === null) return true;
    const { rules, authorizer } = this.#bound;
    const declaration = declaredAssociation(this.#declarations, association);
    const inverse = declaredInverse(this.#declarations, declaration);
    const isStatedBack = !rules.associations.has(association) && inverse !== null;
    const paths = rules.associations.get(isStatedBack ? inverse.type : association)?.[act] ?? null;
    if (paths !== null) {
      const fromHere = paths.filter(({ isFromTarget }: AccessPath) => isFromTarget === isStatedBack);
      if (fromHere.length === paths.length) return authorizer.reaches(from.id, paths);
      return andThen(authorizer.subject(), (own) => own !== null);
    }
    // Like a foreign key, an association belongs to its single end.
    const isOfBoth = inverse !== null && inverse.single === declaration.single;
    const isOfOther = isOfBoth || (inverse !== null && !declaration.single);
    const isOtherOpen = typesIn(declaration.toType).some((type) => rules.types.get(type)?.update?.length !== 0);
    if (isOfOther && !isOtherOpen) return false;
    return isOfOther && !isOfBoth ? andThen(authorizer.subject(), (own) => own !== null) : this.may('update', from);
  }
}
