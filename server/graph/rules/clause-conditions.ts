/** Puts the client into the conditions of a clause, and says for each association how it can be searched now. */
import { declaredAssociation, type AssociationDeclaration, type Declarations } from '../declarations.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { AssociatedCondition, Condition, Conditions } from '../query/indexed-query.ts';
import { withCombination } from '../query/named-keys.ts';
import { precompiled } from '../query/scan.ts';
import { associated } from '../query/where.ts';
import type { MetCallers } from './callers.ts';
import { isAboutCaller, namesClient } from './client-conditions.ts';
import { namesIds, nestedConditions, never, rewritten } from './logic.ts';

/** What the meaning of rules depends on, beside the schema. */
export interface Situation {
  /** The entity of the client; null: it has none. */
  readonly subject: EntityId | null;
  readonly callers: MetCallers;
  /** Whether every association of a type has its inverse. Only then can entities be found from the other end. */
  readonly isPaired: (type: AssociationType) => boolean;
}

export function conditionsFor(declarations: Declarations, stated: Conditions, situation: Situation): Conditions {
  if (stated.length === 0) return stated;
  const { subject, callers, isPaired } = situation;
  const shared = stated.some(namesIds) ? null : sharedIn(declarations)(stated);
  if (shared?.followed.every(isPaired)) return shared.where;
  return rewritten(stated, (condition): Conditions => {
    if (condition.kind === 'associated') return [searched(declarations, condition, isPaired(condition.association))];
    if (isAboutCaller(condition)) return callers.has(condition.caller.key) ? [] : never;
    if (!namesClient(condition)) return [condition];
    return subject === null ? never : [{ kind: 'ids', ids: [subject] }];
  });
}

/** Conditions that are the same for all clients are compiled once. */
const sharedIn = oncePer((declarations: Declarations) =>
  oncePer((stated: Conditions) => ({
    followed: nestedConditions(stated).flatMap((each) => (each.kind === 'associated' ? each.association : [])),
    where: precompiled(
      rewritten(stated, (each) => [each.kind === 'associated' ? searched(declarations, each, true) : each]),
    ),
  })),
);

function searched(declarations: Declarations, stated: AssociatedCondition, isPaired: boolean): Condition {
  const { association, where, repetition } = stated;
  const condition = {
    ...stepOf(declaredAssociation(declarations, association)),
    where,
    ...(repetition && { repetition }),
  };
  return isPaired ? withCombination(declarations, condition) : { ...condition, inverse: null };
}

const stepOf = oncePer((declaration: AssociationDeclaration) => associated(declaration, declaration.inverse, []));
