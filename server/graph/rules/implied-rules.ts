import type { Clause, Rule } from './access-rules.ts';

const toEverybody: Clause = { text: 'everybody', isFromTarget: false, steps: null, where: [] };

/** Whether `other` allows everybody whom `known` allows at the same entity. It only compares clauses, so it may miss that. */
export function implies(known: Rule, other: Rule): boolean {
  if (!other.denials.every((denial) => known.denials.some((each) => areSame(each, denial)))) return false;
  const isCovered = (held: Clause, grant: Clause): boolean => {
    const alsoKnown = [{ grants: [held], denials: known.denials }, ...(held.provisos ?? [])];
    const meetsProvisos = (grant.provisos ?? []).every((proviso) => alsoKnown.some((each) => implies(each, proviso)));
    return meetsProvisos && (areSame(held, grant) || areSame(toEverybody, grant));
  };
  return (known.grants ?? [toEverybody]).every((held) => other.grants?.some((grant) => isCovered(held, grant)) ?? true);
}

/** Apart from their provisos. */
function areSame(one: Clause, other: Clause): boolean {
  const textOf = ({ steps, where, caller }: Clause): string => JSON.stringify([steps, where, caller?.key]);
  return textOf(one) === textOf(other);
}
