/**
 * A client's conditions hold in the graph that it sees. Those that stand for a field with `@through` need two exceptions: they
 * ask what the client may read, and `except` follows hidden associations. Both are marks on ordinary conditions, which hold
 * as they are for a client who sees everything. For others, `RuleConditions.asSeen` must replace them.
 */
import type { EntityType } from '../identifiers.ts';
import type { AssociatedCondition, Condition, Conditions } from '../query/indexed-query.ts';
import { nestedConditions } from './logic.ts';

/** What may be hidden at an entity of a type: the entity, the property that has an index, or a field with `@through`. */
export type Hidden = { readonly type: EntityType } & (
  | { readonly part: 'entity' }
  | { readonly part: 'property' | 'list'; readonly name: string }
);

/** It names the entities at which something is hidden from the client. */
interface IfHidden extends Extract<Condition, { kind: 'ids' }> {
  readonly hidden: Hidden;
}

/** It also follows an association that is hidden, or that leads to a hidden entity. */
interface Unfiltered extends AssociatedCondition {
  readonly isUnfiltered: true;
}

export function unlessHidden(hidden: Hidden): Condition {
  const named: IfHidden = { kind: 'ids', ids: [], hidden };
  return { kind: 'not', where: [named] };
}

export function isAboutHidden(condition: Condition | undefined): condition is IfHidden {
  return condition !== undefined && 'hidden' in condition;
}

export function unfiltered(condition: AssociatedCondition): Unfiltered {
  return { ...condition, isUnfiltered: true };
}

export function isUnfiltered(condition: Condition): boolean {
  return 'isUnfiltered' in condition;
}

export function isSightMark(condition: Condition): boolean {
  return isAboutHidden(condition) || isUnfiltered(condition);
}

export function hasSightMarks(where: Conditions): boolean {
  return nestedConditions(where).some(isSightMark);
}
