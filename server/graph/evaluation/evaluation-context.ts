import type { EntityId } from '../identifiers.ts';
import type { Entity } from '../entity.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import { isOneOf } from '../declarations.ts';
import { assert } from '../errors.ts';
import type { EntityReference } from './command.ts';
import type { GraphDraft } from './graph-draft.ts';
import { nameOf, Refusal } from './refusal.ts';

/** The inputs of an operation: the draft, the results of earlier operations, and values that only the leader can give. */
export interface EvaluationContext {
  readonly draft: GraphDraft;
  readonly results: readonly OperationResult[];
  readonly key: string;
  readonly nextId: () => EntityId;
  /** The command has only this operation, so it may become a large deletion. */
  readonly alone: boolean;
  /** Entities that do not exist for the client, since it may not read them. */
  readonly hidden: ReadonlySet<EntityId>;
}

/** The result of an operation that needs several commits. */
export const largeDeletion = 'large-deletion';

/** The entity that a reference names. NOT_FOUND if it is missing, has another type than the client's id says, or is being deleted. */
export function existingEntity(
  context: EvaluationContext,
  reference: EntityReference,
  expectedType: string | null,
): Entity {
  const id = resolveReference(context, reference);
  const entity = context.hidden.has(id) ? null : context.draft.entity(id);
  if (entity === null || (expectedType !== null && !isOneOf(expectedType, entity.type))) {
    const missing =
      expectedType === null ? 'such entity any more' : nameOf(context.draft.declarations, { type: expectedType, id });
    throw new Refusal('NOT_FOUND', `there is no ${missing}`);
  }
  if (entity.deletingKey !== null)
    throw new Refusal('NOT_FOUND', `${nameOf(context.draft.declarations, entity)} is being deleted`);
  return entity;
}

function resolveReference(context: EvaluationContext, reference: EntityReference): EntityId {
  if (typeof reference === 'number') return reference;
  const id = context.results[reference.created]?.id ?? null;
  assert(id !== null, `#${reference.created} creates nothing, which validation refuses`);
  return id;
}
