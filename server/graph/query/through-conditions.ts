/**
 * Turns a condition on a field with `@through` into conditions on the associations of its paths. With the path `following.posts`,
 * `feed: { some: X }` becomes `following: { some: { posts: { some: X } } }`. What has no exact form is refused.
 */
import { declaredAssociation, type Declarations } from '../declarations.ts';
import { GraphError } from '../errors.ts';
import type { AssociationType, EntityType } from '../identifiers.ts';
import { isOpen } from '../rules/access-rules.ts';
import { noCallers } from '../rules/callers.ts';
import { conditionsFor } from '../rules/clause-conditions.ts';
import { anyOf, conditionCount, isNever, leafConditions, never, not } from '../rules/logic.ts';
import { rightsOf } from '../rules/read-rights.ts';
import { unfiltered, unlessHidden } from '../rules/sight-marks.ts';
import { widthMax, type ThroughField, type ThroughPath, type ThroughStep } from '../through-fields.ts';
import { clientParameter } from './id-parameters.ts';
import type { Conditions } from './indexed-query.ts';
import { associated, conditionsMax } from './where.ts';

export interface PathScope {
  readonly declarations: Declarations;
  /** Whether every association of the type has its inverse. */
  readonly isPaired: (type: AssociationType) => boolean;
}

/** The entity from which paths are followed. */
interface Start {
  /** There may be several (`joinTypes`). */
  readonly type: string;
  /** It is an entry of the list that is filtered, and no association away. */
  readonly isListed: boolean;
  /** The paths are those of `except`, which sees the whole graph. */
  readonly isExcept: boolean;
}

/** The conditions of a step, as a query takes them. The client stays a parameter. */
export function stepConditions({ declarations, isPaired }: PathScope, { where }: ThroughStep): Conditions {
  return conditionsFor(declarations, where, { subject: clientParameter, callers: noCallers, isPaired });
}

/** The keys of the indexes that the conditions ask about at the entity itself, and that a rule may hide. */
export function guardedKeys(declarations: Declarations, type: EntityType, where: Conditions): readonly string[] {
  const keys = leafConditions(where).flatMap((each) => (each.kind === 'value' ? each.property : []));
  return [...new Set(keys)].filter((key) => rightsOf(declarations).guardOf(type, key) !== undefined);
}

export class ThroughConditions {
  readonly #scope: PathScope;
  readonly #field: ThroughField;

  constructor(scope: PathScope, field: ThroughField) {
    this.#scope = scope;
    this.#field = field;
  }

  /** Met by the entities whose list has an entry that meets the conditions. Throws BAD_INPUT. */
  some(where: Conditions, isListed: boolean): Conditions {
    return this.#ofField(this.#field, where, { type: this.#field.ownerType, isListed, isExcept: false });
  }

  #ofField(field: ThroughField, where: Conditions, start: Start): Conditions {
    const { name, ownerType: type, paths, except, readers, width } = field;
    if (width < widthMax && !start.isExcept) throw this.#refusal(`${name} has a width`);
    const isReadable = start.isExcept || isOpen(readers) ? [] : [unlessHidden({ part: 'list', type, name })];
    const along = (all: readonly ThroughPath[], ofEnd: Conditions, from: Start): Conditions =>
      anyOf(all.map(({ steps }) => this.#ofSteps(steps, ofEnd, from)));
    if (except.length === 0) return this.#bounded([...isReadable, ...along(paths, where, start)]);
    // A condition cannot say that two paths end at the same entity, unless it names that entity.
    const named = where.find((each) => each.kind === 'ids');
    if (named === undefined)
      throw new GraphError(
        'BAD_INPUT',
        `${name} has except, so where can only ask whether it lists certain entities: state their id in some or none`,
      );
    const others = where.filter((each) => each !== named);
    const alternatives = named.ids.map((id) => {
      const isIt: Conditions = [{ kind: 'ids', ids: [id] }];
      return [...along(paths, [...isIt, ...others], start), ...not(along(except, isIt, { ...start, isExcept: true }))];
    });
    return this.#bounded([...isReadable, ...anyOf(alternatives)]);
  }

  #ofSteps([step, ...rest]: readonly ThroughStep[], ofEnd: Conditions, start: Start): Conditions {
    const { declarations, isPaired } = this.#scope;
    if (step === undefined) {
      // A list leaves out the entries whose asked values are hidden. One of these might match along another path.
      if (start.isListed && guardedKeys(declarations, start.type, ofEnd).length > 0)
        throw this.#refusal('it has the path self, and the condition is about a property with a rule for reading');
      return ofEnd;
    }
    const next = { ...start, type: step.toType, isListed: false };
    const where = [...this.#ofStep(step, start), ...this.#ofSteps(rest, ofEnd, next)];
    if ('field' in step) return this.#ofField(step.field, where, start);
    if (step.isRepeated) throw this.#refusal(`the step ${step.text} is repeated`);
    const declaration = declaredAssociation(declarations, step.type);
    const condition = associated(declaration, isPaired(step.type) ? declaration.inverse : null, where);
    return isNever(where) ? never : [start.isExcept ? unfiltered(condition) : condition];
  }

  /** An entity fails the conditions of a step if it is hidden, or a property that they ask about is. */
  #ofStep(step: ThroughStep, { isExcept }: Start): Conditions {
    if (step.where.length === 0) return [];
    const { declarations } = this.#scope;
    const type = step.toType;
    return [
      ...(isExcept && !rightsOf(declarations).isOpen(type) ? [unlessHidden({ part: 'entity', type })] : []),
      ...guardedKeys(declarations, type, step.where).map((name) => unlessHidden({ part: 'property', type, name })),
      ...stepConditions(this.#scope, step),
    ];
  }

  /** Each path repeats the conditions on its end, so fields within fields multiply them. */
  #bounded(where: Conditions): Conditions {
    if (conditionCount(where, conditionsMax) <= conditionsMax) return where;
    const { name } = this.#field;
    throw new GraphError(
      'BAD_INPUT',
      `where takes at most ${conditionsMax} conditions, and those on ${name} count once for each of its paths`,
    );
  }

  #refusal(reason: string): GraphError {
    const { name } = this.#field;
    return new GraphError('BAD_INPUT', `where cannot ask about ${name}, since ${reason}: ask about its associations`);
  }
}
