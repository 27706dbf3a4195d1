/**
 * Expands a step with `+` into plain conditions. `parent+.admins` becomes "the parent has the client as an admin, or its
 * parent has, or …". Each repetition stands inside the one before, so the conditions grow linearly.
 */
import type { AssociationDeclaration } from '../declarations.ts';
import type { AssociatedCondition, Condition, Conditions } from '../query/indexed-query.ts';
import { associated, ruleStepsMax } from '../query/where.ts';
import { anyOf, leafConditions, stepsIn } from './logic.ts';

/** How often a rule follows a repeated step. `server/graph/evaluation/chains.ts` refuses longer chains. */
export const repetitionsMax = 8;
/** How many of the steps of a path a repeated one counts as. SQLite can nest the longest such path, but little more. */
const stepsOfRepeated = 6;

interface RepeatedStep {
  readonly association: AssociationDeclaration;
  /** Each entity on the way must meet these. */
  readonly where: Conditions;
}

/**
 * Met by the entities from which the step leads, once or more often, to an entity that meets `atEnd`. A stored chain may
 * go on beyond the bound, as every cycle does. A grant ignores what lies there, and a denial assumes that it meets `atEnd`.
 */
export function repeatedStep({ association, where }: RepeatedStep, atEnd: Conditions, isDenial: boolean): Conditions {
  const from = (repetition: number): Conditions => {
    const isLast = repetition === repetitionsMax && !isDenial;
    const rest = repetition > repetitionsMax ? [] : isLast ? atEnd : anyOf([atEnd, from(repetition + 1)]);
    const step = associated(association, association.inverse, [...rest, ...where]);
    return [repetition === 1 ? step : { ...step, repetition }];
  };
  return from(1);
}

/** Whether the condition is a repeated step as a whole. The later repetitions stand within it. */
export function beginsRepetition(condition: Condition): condition is AssociatedCondition {
  const isSecond = (each: Condition): boolean => each.kind === 'associated' && each.repetition === 2;
  return condition.kind === 'associated' && leafConditions(condition.where).some(isSecond);
}

/** Why a path in the conditions is too long, as a part of an error message. Null: none is. */
export function whyTooLong(where: Conditions, { isInherited }: { readonly isInherited: boolean }): string | null {
  const counted = isInherited ? ' with those that it inherits' : '';
  const repeated = stepsIn(where, ({ repetition }) => Number(repetition === 2));
  if (repeated > 1) return repeatsSeveral(`${repeated} steps${counted}`);
  const steps = stepsIn(where, ({ repetition = 1 }) => Number(repetition <= stepsOfRepeated));
  if (steps <= ruleStepsMax) return null;
  const note = repeated === 0 ? '' : `, and a repeated one counts as ${stepsOfRepeated}`;
  return `has ${steps} steps${counted}; at most ${ruleStepsMax} are followed${note}`;
}

/** Each repeated step multiplies the conditions of a path. Two make statements that a database refuses. */
export function repeatsSeveral(steps: string): string {
  return `repeats ${steps}; a path can repeat only one`;
}
