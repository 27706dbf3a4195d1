/**
 * How the conditions of a rule name the client. The path `club.members` is short for `club: { members: { some: { id: { isMe: true } } } }`, and both
 * become the same conditions, which end with `isClient`.
 */
import type { AssociationType } from '../identifiers.ts';
import { clientParameter } from '../query/id-parameters.ts';
import type { Condition, Conditions } from '../query/indexed-query.ts';

export const isClient: Condition = { kind: 'ids', ids: [clientParameter] };

/** Whether the condition is `isClient`. */
export function namesClient(condition: Condition): boolean {
  return condition.kind === 'ids' && condition.ids[0] === clientParameter;
}

/** Whether `isClient` occurs in the condition, at any depth. */
export function dependsOnClient(condition: Condition): boolean {
  if (condition.kind === 'any') return condition.of.some((where) => where.some(dependsOnClient));
  return 'where' in condition ? condition.where.some(dependsOnClient) : namesClient(condition);
}

/** Whether the condition can only hold at the client, or at an entity from which associations lead to it. */
export function leadsToClient(condition: Condition): boolean {
  if (condition.kind === 'any') return condition.of.every((where) => where.some(leadsToClient));
  return condition.kind === 'associated' ? condition.where.some(leadsToClient) : namesClient(condition);
}

/** The associations of a condition that is a path to the client, and nothing else. Null: it is not. */
export function plainPathOf(condition: Condition | undefined): readonly AssociationType[] | null {
  if (condition?.kind !== 'associated') return condition !== undefined && namesClient(condition) ? [] : null;
  const rest = condition.where.length === 1 ? plainPathOf(condition.where[0]) : null;
  return rest && [condition.association, ...rest];
}

/** Conditions on the entity of the client. `callers.ts` decides them. */
export interface CallerCondition {
  /** Equal if all other members are. */
  readonly key: string;
  readonly where: Conditions;
  /** Whether the caller must have a confirmed email address, or null if that does not matter. */
  readonly hasConfirmedEmail: boolean | null;
  readonly isOfDenial: boolean;
}

/** The condition that every client with an entity meets. */
export function anyPerson({ isOfDenial }: Pick<CallerCondition, 'isOfDenial'>): CallerCondition {
  return { key: isOfDenial ? 'denied person' : 'person', where: [], hasConfirmedEmail: null, isOfDenial };
}

/** Whether every client with an entity meets it. */
export function isAnyPerson({ where, hasConfirmedEmail }: CallerCondition): boolean {
  return where.length === 0 && hasConfirmedEmail === null;
}

/** The `caller` of an inherited clause, as a part of another clause. It names all entities for a client that meets it, and none for others. */
interface IfCaller extends Extract<Condition, { kind: 'ids' }> {
  readonly caller: CallerCondition;
}

export function ifCaller(caller: CallerCondition | undefined): readonly IfCaller[] {
  return caller === undefined ? [] : [{ kind: 'ids', ids: [], caller }];
}

export function isAboutCaller(condition: Condition): condition is IfCaller {
  return 'caller' in condition;
}
