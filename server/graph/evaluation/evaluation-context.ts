import type { EntityId } from '../identifiers.ts';
import type { Entity } from '../entity.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import { isOneOf } from '../declarations.ts';
import { assert } from '../errors.ts';
import type { EntityReference } from './command.ts';
import { isDoomed, type DeletionScope } from '../deletion/doomed.ts';
import { nameOf, Refusal } from './refusal.ts';
import { explained } from '../rules/access-rules.ts';

/** The inputs of an operation: the draft, the results of earlier operations, and values that only the leader can give. */
export interface EvaluationContext extends DeletionScope {
  readonly results: readonly OperationResult[];
  readonly key: string;
  readonly nextId: () => EntityId;
  /** The command has only this operation, so a large deletion goes on under its key. */
  readonly alone: boolean;
  /** Entities that do not exist for the client, since it may not read them. */
  readonly hidden: ReadonlySet<EntityId>;
  /** Each deletion is a large one, so that its triggers can be deferred. */
  readonly marksOnly?: boolean;
  /** Only the rights matter (`dry-run.ts`), so a new association may lack required properties. */
  readonly isDryRun?: true;
}

/** The entity that a reference names. NOT_FOUND if it is missing, has another type than the client's id says, or is being deleted. */
export function existingEntity(
  context: EvaluationContext,
  reference: EntityReference,
  expectedType: string | null,
): Entity {
  const id = resolveReference(context, reference);
  const entity = context.hidden.has(id) || isDoomed(context.draft, id) ? null : context.draft.entity(id);
  if (entity?.deletingKey !== null || (expectedType !== null && !isOneOf(expectedType, entity.type))) {
    const missing =
      expectedType === null ? 'such entity any more' : nameOf(context.draft.declarations, { type: expectedType, id });
    // The reason depends only on the type that the client has named, so it does not show whether the entity exists.
    const read = context.draft.declarations.rules?.types.get(expectedType ?? '')?.read;
    const reason = read?.missing === undefined ? '' : explained(read);
    throw new Refusal('NOT_FOUND', `there is no ${missing}`, `there is no ${missing}${reason}`);
  }
  return entity;
}

function resolveReference(context: EvaluationContext, reference: EntityReference): EntityId {
  if (typeof reference === 'number') return reference;
  const id = context.results[reference.created]?.id ?? null;
  assert(id !== null, `#${reference.created} creates nothing, which validation refuses`);
  return id;
}
