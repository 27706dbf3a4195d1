/** Decides the conditions that rules have on the caller. They are the same at every entity, so each is decided once, before any rule is. */
import type { Declarations } from '../declarations.ts';
import { confirmedEmail, isSameEmail, looksLikeEmail } from '../email.ts';
import type { Entity } from '../entity.ts';
import { oncePer } from '../once-per.ts';
import type { Conditions } from '../query/indexed-query.ts';
import { lostProperties, precompiled } from '../query/scan.ts';
import { allRules, callersIn } from './access-rules.ts';
import type { CallerCondition } from './client-conditions.ts';
import { never, not, rewritten } from './logic.ts';

/** The keys of the conditions that hold for one client. A client without an entity meets none. */
export type MetCallers = ReadonlySet<string>;

export const noCallers: MetCallers = new Set();

/** All conditions on the caller in a schema, each once. */
export const callersOf = oncePer(({ rules }: Declarations): readonly CallerCondition[] => {
  const stated = (rules === undefined ? [] : allRules(rules)).flatMap(callersIn);
  return [...new Map(stated.map((caller) => [caller.key, caller])).values()];
});

/**
 * For each of `callersOf`, what a person must be known to meet to get its grant, or to escape its denial. So rules fail closed where a value is unknown,
 * and for a person who has been deleted, with their bans.
 */
export function proofsFor(declarations: Declarations, person: Entity | null): Conditions[] {
  return callersOf(declarations).map((caller) => {
    if (person === null || person.properties === lostProperties) return never;
    const { hasConfirmedEmail: wanted, isOfDenial } = caller;
    if (wanted !== null && wanted !== hasConfirmedEmail(declarations, person)) return isOfDenial ? [] : never;
    return proofOf(caller);
  });
}

/** `areProven`: for each of `proofsFor`, whether the person is known to meet it. */
export function metCallers(declarations: Declarations, areProven: readonly boolean[]): MetCallers {
  const met = callersOf(declarations).filter(({ isOfDenial }, at) => areProven[at] !== isOfDenial);
  return new Set(met.map(({ key }) => key));
}

const proofOf = oncePer(({ where, isOfDenial }: CallerCondition): Conditions => {
  // An association may be older than its inverse.
  const forward = rewritten(where, (each) => [each.kind === 'associated' ? { ...each, inverse: null } : each]);
  return precompiled(isOfDenial ? not(forward) : forward);
});

/** Whether the account has a confirmed email address. If its name looks like an address, it must be that one, or anybody could pass for its owner. */
export function hasConfirmedEmail({ rules }: Declarations, person: Entity): boolean {
  if (!rules?.subject) return false;
  const email = confirmedEmail(person, rules.subject);
  if (email === null) return false;
  const name = person.properties[rules.subject.property];
  return typeof name !== 'string' || !looksLikeEmail(name) || isSameEmail(name, email);
}
