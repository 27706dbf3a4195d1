import type { Conditions } from '../query/indexed-query.ts';
import { conditionsIn, type Rule } from './access-rules.ts';
import { not } from './logic.ts';

/** Whether `other` allows everybody whom `known` allows at the same entity. It only compares conditions, so it may miss that. */
export function implies(known: Rule, other: Rule): boolean {
  const enough = waysTo(other);
  return waysTo(known).every((held) => enough.some((needed) => needed.isSubsetOf(held)));
}

/** For each grant, all conditions that give the right by it, as JSON. */
function waysTo({ grants, denials }: Rule): readonly ReadonlySet<string>[] {
  const isNotDenied = denials.map(conditionsIn).flatMap(not);
  const granted: readonly Conditions[] = grants?.map(conditionsIn) ?? [[]];
  return granted.map((where) => new Set([...where, ...isNotDenied].map((each) => JSON.stringify(each))));
}
