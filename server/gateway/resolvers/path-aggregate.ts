/**
 * The aggregate of a field with `@through`. It is that of all entities of the type, under conditions that lead back along the paths.
 *
 * Take `children+.memberships.person.activities`. Conditions cannot repeat a step, so `children+` is walked, and gives the ids of some clubs.
 * The rest becomes `athlete: { memberships: { some: { club: { id: { in: … } } } } }`, so that indexes find the activities.
 */
import { declaredAssociation } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { guardedKeys, stepConditions } from '#server/graph/query/through-conditions.ts';
import { associated } from '#server/graph/query/where.ts';
import { anyOf, isNever, never, stepsIn } from '#server/graph/rules/logic.ts';
import { widthMax, type ThroughField, type ThroughPath, type ThroughStep } from '#server/graph/through-fields.ts';
import { planned } from '../context/explain-lists.ts';
import { allOf, andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { ThroughList } from '../paths/through-list.ts';
import { isIntact } from '../rules/schema-history.ts';
import { Aggregation } from '../lists/aggregation.ts';
import { planList, type ListArguments } from '../lists/list-plan.ts';
import { withTraits, type FieldInfo, type Resolver } from './resolver.ts';

/** The most entities that one walk may find. */
const walkedMax = widthMax;
/** A step is walked if its conditions are about entities that are more associations away. */
const conditionStepsMax = 2;

/** Takes the conditions on the entities before a step, and returns those on the entities to which it leads. */
type StepBack = (before: Conditions) => Conditions;

export function aggregateAlongPaths(field: ThroughField): Resolver {
  return withTraits({ bindsCaller: true }, (start: Entity, args: ListArguments, context, info) => {
    const plan = planList(context, { type: field.itemType, association: null }, args, info);
    return andThen(new Entries(context, { field, start }, info).conditions(args), (listed) => {
      const where = isNever(listed) ? never : [...listed, ...plan.where];
      return new Aggregation(context, { ...plan, where, isPlain: false }, null);
    });
  });
}

/** The entries of one list, as conditions. */
class Entries {
  readonly #context: OperationContext;
  readonly #field: ThroughField;
  readonly #start: Entity;
  readonly #info: FieldInfo;

  constructor(
    context: OperationContext,
    { field, start }: { readonly field: ThroughField; readonly start: Entity },
    info: FieldInfo,
  ) {
    this.#context = context;
    this.#field = field;
    this.#start = start;
    this.#info = info;
  }

  /** Met by all entries that meet `where` of the arguments, and by nothing that is not listed. */
  conditions(args: ListArguments): MaybePromise<Conditions> {
    const field = this.#field;
    const paths = field.paths.map((path) => ({ path, back: this.#wayBack(path) }));
    const mustBeWalked = paths.some(({ path, back }) => path.steps.length > 0 && back.length === 0);
    if (mustBeWalked || field.except.length > 0 || field.width < widthMax) return this.#walked(field, args);
    const ofPath = ({ path, back }: (typeof paths)[number]): MaybePromise<Conditions> =>
      andThen(this.#reached(path, path.steps.length - back.length), (first) =>
        isNever(first) ? never : back.reduce((before, step) => step(before), first),
      );
    return andThen(this.#context.allows(field.readers, this.#start.id), (mayRead) =>
      mayRead ? andThen(allOf(paths.map(ofPath)), anyOf) : never,
    );
  }

  /** The last steps of a path, as far as conditions can follow them backwards. */
  #wayBack({ steps }: ThroughPath): readonly StepBack[] {
    const all = steps.map((step, nth) => this.#stepBack(step, steps[nth - 1]));
    return all.slice(all.lastIndexOf(null) + 1).filter((each) => each !== null);
  }

  #stepBack(step: ThroughStep, previous: ThroughStep | undefined): StepBack | null {
    const context = this.#context;
    const { inForce: declarations } = context;
    if ('field' in step || step.isRepeated) return null;
    if (stepsIn(step.where) > conditionStepsMax || guardedKeys(declarations, step.toType, step.where).length > 0)
      return null;
    const forward = declaredAssociation(declarations, step.type);
    const back = declarations.associations.get(forward.inverse ?? '');
    // Associations from before a change of the schema may lack their inverse, or have several.
    if (back === undefined || [forward, back].some((each) => !isIntact(context, each) || context.wasList(each.type)))
      return null;
    // The way back may lead to several types, which have no conditions in common.
    if (previous !== undefined && previous.where.length > 0 && back.toType !== previous.toType) return null;
    const own = stepConditions({ declarations, isPaired: (type) => context.isPaired(type) }, step);
    return (before) => [associated(back, forward.type, before), ...own];
  }

  /** Names the entities to which the first steps of a path lead. */
  #reached(path: ThroughPath, length: number): MaybePromise<Conditions> {
    const head = headsOf(this.#field).get(path)?.[length - 1];
    return head === undefined ? [{ kind: 'ids', ids: [this.#start.id] }] : this.#walked(head, {});
  }

  /** Names the entries of a list. */
  #walked(field: ThroughField, args: ListArguments): MaybePromise<Conditions> {
    const list = new ThroughList(this.#context, { field, start: this.#start }, args, this.#info);
    const page = planned(this.#context.plans, { wanted: 'page', list: 'field' }, () => list.forwards(walkedMax, null));
    return andThen(page, ({ edges, hasNextPage, isCut }): Conditions => {
      if (isCut === true)
        throw this.#refusal('a list on its way is longer than its width, or a step with + leads to too many entities');
      if (hasNextPage) throw this.#refusal(`more than ${walkedMax} entities would have to be read one by one`);
      return edges.length === 0 ? never : [{ kind: 'ids', ids: edges.map(({ to }) => to) }];
    });
  }

  #refusal(reason: string): GraphError {
    return new GraphError('LIMIT_EXCEEDED', `the numbers about ${this.#field.name} cannot be exact: ${reason}`);
  }
}

/** For each step of each path, the list that ends there. */
const headsOf = oncePer((field: ThroughField) => {
  const upTo = ({ text, steps }: ThroughPath, { toType, where }: ThroughStep, length: number): ThroughField => ({
    ...field,
    itemType: toType,
    paths: [{ text, steps: steps.slice(0, length), toType }],
    checksEnds: where.length > 0,
  });
  return new Map(field.paths.map((path) => [path, path.steps.map((step, nth) => upTo(path, step, nth + 1))]));
});
