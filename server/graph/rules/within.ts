/** Proves that one rule allows no more than another. It compares conditions, so the proof holds for every graph. It may miss a true one. */
import type { Condition, Conditions, IndexCondition } from '../query/indexed-query.ts';
import { operators } from '../query/operators.ts';
import type { Clause, Rule } from './access-rules.ts';
import { ifCaller, isAboutCaller, isAnyPerson, leadsToClient, type CallerCondition } from './client-conditions.ts';
import { not } from './logic.ts';

/** The made-up association that leads to the other end of the association at which a rule stands. */
export const targetStep = '(target)';

const everybody: Clause = { text: 'everybody', where: [] };

/** Whether `wider` allows all that `rule` does. */
export function isWithin(rule: Rule, wider: Rule): boolean {
  const [escaped, toEscape] = [escapeFrom(rule), escapeFrom(wider)];
  return (rule.grants ?? [everybody]).every((grant) => {
    const known = [...conditionsAtStart(grant), ...escaped];
    const covers = (other: Clause): boolean =>
      (grant.after && other.after ? follows(grant.after, other.after) : grant.after === other.after) &&
      follows(known, conditionsAtStart(other));
    // A denial also counts after an update, when a grant with `after` need not hold any more.
    return follows(grant.after ? escaped : known, toEscape) && (wider.grants?.some(covers) ?? true);
  });
}

function escapeFrom({ denials }: Rule): Conditions {
  return denials.map(conditionsAtStart).flatMap(not);
}

/** All conditions of a clause. The other end of its association is reached by a made-up step. */
export function conditionsAtStart({ where, ofTarget = [], caller }: Clause): Conditions {
  const step = { kind: 'associated', association: targetStep, inverse: null, type: '', newest: 1 } as const;
  return [...where, ...(ofTarget.length > 0 ? [{ ...step, where: ofTarget }] : []), ...ifCaller(caller)];
}

/** Whether the goals hold wherever the known conditions do. */
export function follows(given: Conditions, goals: Conditions): boolean {
  const known = withExclusions(withoutDoubleNots(given));
  return withoutDoubleNots(goals).every(
    (goal) =>
      (goal.kind === 'any' && goal.of.some((where) => follows(known, where))) ||
      (goal.kind === 'associated' && goal.newest === 1 && goal.where.length > 1
        ? follows(
            known,
            goal.where.map((each) => ({ ...goal, where: [each] })),
          )
        : known.some((fact) => implies(fact, goal))),
  );
}

function withoutDoubleNots(where: Conditions): Conditions {
  return where.flatMap((each) => {
    const inner = each.kind === 'not' && each.where.length === 1 ? each.where[0] : undefined;
    return inner?.kind === 'not' ? withoutDoubleNots(inner.where) : each;
  });
}

/** What no entry of an association meets, a known entry does not meet either. A rule has inherited denials in both forms. */
function withExclusions(known: Conditions): Conditions {
  const excluded = known.flatMap((each) => (each.kind === 'not' && each.where.length === 1 ? each.where : []));
  if (excluded.length === 0) return known;
  return known.map((fact) => {
    if (fact.kind !== 'associated') return fact;
    const more = excluded.flatMap((each) => {
      const isAlike = each.kind === 'associated' && each.association === fact.association;
      return isAlike && each.type === fact.type && each.newest === fact.newest ? not(each.where) : [];
    });
    return { ...fact, where: [...fact.where, ...more] };
  });
}

function implies(fact: Condition, goal: Condition): boolean {
  if (fact.kind === 'associated' && goal.kind === 'associated')
    return fact.association === goal.association && follows(fact.where, goal.where);
  if (textOf(fact) === textOf(goal)) return true;
  if (fact.kind === 'any') return fact.of.every((where) => follows(where, [goal]));
  if (fact.kind === 'not' && goal.kind === 'not') return follows(goal.where, fact.where);
  if (isAboutCaller(goal))
    return isAboutCaller(fact)
      ? callerImplies(fact.caller, goal.caller)
      : isAnyPerson(goal.caller) && leadsToClient(fact);
  if (fact.kind !== 'value') return false;
  if (goal.kind === 'value') return valueImplies(fact, goal);
  return (
    goal.kind === 'not' &&
    goal.where.some((each) => each.kind === 'value' && resultsFor(fact, each)?.includes(true) === false)
  );
}

/** `former` is only for digests, and the rules that a cluster has recorded lack it. */
function textOf(condition: Condition): string {
  return JSON.stringify(condition, (key, member: unknown) => (key === 'former' ? undefined : member));
}

function callerImplies(fact: CallerCondition, goal: CallerCondition): boolean {
  const hasEmail = goal.hasConfirmedEmail === null || goal.hasConfirmedEmail === fact.hasConfirmedEmail;
  return isAnyPerson(goal) || (fact.isOfDenial === goal.isOfDenial && hasEmail && follows(fact.where, goal.where));
}

function valueImplies(fact: IndexCondition, goal: IndexCondition): boolean {
  const results = resultsFor(fact, goal);
  if (results !== null) return !results.includes(false);
  const [known, wanted] = [operators[fact.operator].matches, operators[goal.operator].matches];
  if (!isSameIndex(fact, goal) || known.kind !== 'bound' || wanted.kind !== 'bound') return false;
  const isSameBound = fact.values[0] === goal.values[0] && !known.isInclusive;
  return (
    known.isLower === wanted.isLower &&
    (isSameBound || operators[goal.operator].holds(fact.values[0] ?? '', goal.values))
  );
}

/** Whether the other condition holds, for each value that meets the fact. Null: the fact does not list these. */
function resultsFor(fact: IndexCondition, other: IndexCondition): readonly boolean[] | null {
  const { holds, needsWholeText } = operators[other.operator];
  if (fact.operator !== '=' || needsWholeText || !isSameIndex(fact, other)) return null;
  return fact.values.map((value) => holds(value, other.values));
}

function isSameIndex(one: IndexCondition, other: IndexCondition): boolean {
  return one.property === other.property && one.isOfAssociation === other.isOfAssociation;
}
