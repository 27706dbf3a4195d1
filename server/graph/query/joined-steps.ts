/**
 * Joins the conditions that follow the same single association. "The author is public, or I follow the author, and the author has not blocked me"
 * becomes one condition about the author. `Scan` then follows the association once, and decides each author once.
 */
import type { AssociatedCondition, Condition, Conditions } from './indexed-query.ts';

/** Conditions that the same entities meet. Those about lists stay as they are, since the database may have to decide them. */
export function withJoinedSteps(where: Conditions): Conditions {
  return joined(where.flatMap(joinedWithin), both).toSorted((one, other) => +isSearch(one) - +isSearch(other));
}

function joinedWithin(condition: Condition): Condition | Conditions {
  if (condition.kind === 'not' || isStep(condition)) return { ...condition, where: withJoinedSteps(condition.where) };
  if (condition.kind !== 'any') return condition;
  const of = joined(condition.of.map(withJoinedSteps).flatMap(alternativesOf), either);
  return only(of) ?? { kind: 'any', of: of.toSorted((one, other) => +one.some(isSearch) - +other.some(isSearch)) };
}

function alternativesOf(where: Conditions): readonly Conditions[] {
  const condition = only(where);
  return condition?.kind === 'any' ? condition.of : [where];
}

/** Joins each item to the first earlier one that takes it. */
function joined<Item>(items: readonly Item[], join: (one: Item, other: Item) => Item | null): readonly Item[] {
  const result: Item[] = [];
  for (const item of items) {
    const isJoined = result.some((earlier, at) => {
      const pair = join(earlier, item);
      if (pair !== null) result[at] = pair;
      return pair !== null;
    });
    if (!isJoined) result.push(item);
  }
  return result;
}

/** The first must not be negated: it says that the association exists. */
function both(one: Condition, other: Condition): Condition | null {
  const step = other.kind === 'not' ? only(other.where) : other;
  if (!isStep(one) || !isStep(step) || !areAlike(one, step)) return null;
  const added: Conditions = step === other ? step.where : [{ kind: 'not', where: step.where }];
  return { ...one, where: joined([...one.where, ...added], both) };
}

function either(first: Conditions, second: Conditions): Conditions | null {
  const [one, other] = [only(first), only(second)];
  if (!isStep(one) || !isStep(other) || !areAlike(one, other)) return null;
  const of = joined([...alternativesOf(one.where), ...alternativesOf(other.where)], either);
  return [{ ...one, where: only(of) ?? [{ kind: 'any', of }] }];
}

function isStep(condition: Condition | undefined): condition is AssociatedCondition & { readonly newest: 1 } {
  return condition?.kind === 'associated' && condition.newest === 1;
}

/** Searching a list of each entity costs the most. So it comes last, where other conditions may spare it. */
function isSearch(condition: Condition): boolean {
  return (
    condition.kind === 'associated' && condition.newest !== 1 && !condition.where.some(({ kind }) => kind === 'ids')
  );
}

function areAlike(one: AssociatedCondition, other: AssociatedCondition): boolean {
  return one.association === other.association && one.inverse === other.inverse;
}

function only<Item>(items: readonly Item[]): Item | undefined {
  return items.length === 1 ? items[0] : undefined;
}
