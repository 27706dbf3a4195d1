/** Turns a clause of a rule into conditions. All but the client at the end of its path is prepared once for each schema. */
import { declaredAssociation, type Declarations } from '../declarations.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { AssociatedCondition, Condition, Conditions } from '../query/indexed-query.ts';
import { precompiled } from '../query/scan.ts';
import { associated } from '../query/where.ts';
import { followedMax, type AccessStep, type Clause } from './access-rules.ts';
import { mapAssociated, never } from './logic.ts';

type IsPaired = (type: AssociationType) => boolean;

export function conditionsOfClause(
  declarations: Declarations,
  { steps, where, ends }: Clause,
  { subject, isPaired }: { readonly subject: EntityId | null; readonly isPaired: IsPaired },
): Conditions {
  const { statedOf, stepOf } = preparedFor(declarations);
  const stated = where.length === 0 ? where : statedOf(where)(isPaired);
  if (steps === null) return stated;
  if (subject === null) return never;
  const path = steps.reduceRight(
    (rest: Condition, step, at): Condition => {
      const condition = { ...stepOf(step), where: [rest, ...(step.where ?? [])] };
      const goesOnAfterList = !step.single && at < steps.length - 1;
      return withInverseIf(isPaired, goesOnAfterList ? { ...condition, newest: followedMax } : condition);
    },
    { kind: 'ids', ids: ends ?? [subject] },
  );
  return [path, ...stated];
}

function withInverseIf(isPaired: IsPaired, condition: AssociatedCondition): AssociatedCondition {
  return isPaired(condition.association) ? condition : { ...condition, inverse: null };
}

const preparedFor = oncePer((declarations: Declarations) => {
  const along = (type: AssociationType, where: Conditions): AssociatedCondition => {
    const declaration = declaredAssociation(declarations, type);
    return associated(declaration, declaration.inverse, where);
  };
  const statedOf = oncePer((where: Conditions) => {
    const followed: AssociationType[] = [];
    const paired = precompiled(
      mapAssociated(where, (condition) => {
        followed.push(condition.association);
        return [along(condition.association, condition.where)];
      }),
    );
    return (isPaired: IsPaired): Conditions =>
      followed.every(isPaired) ? paired : mapAssociated(paired, (condition) => [withInverseIf(isPaired, condition)]);
  });
  return { statedOf, stepOf: oncePer(({ type }: AccessStep) => along(type, [])) };
});
