import type { BatchInput, BatchOperation } from '#schema/generated/server.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Operation, OperationOf } from '#server/graph/evaluation/command.ts';
import { errorOfBatch, inOperation } from '#server/graph/evaluation/operation-prefix.ts';
import { operationsMax } from '#server/graph/limits.ts';
import { undeclaredLongNames } from '#server/graph/long-texts.ts';
import { idOfType } from './arguments.ts';
import { graphMutation, createdIds } from './graph-mutation.ts';
import type { Resolver } from './resolver.ts';
import {
  addAssociation,
  createEntity,
  createdReference,
  deleteEntity,
  removeAssociation,
  updateEntity,
  type InputIds,
  type TypedOperations,
} from './input-operations.ts';

/** `typed`: the mutations of the entity types, by their names. They can be operations of a batch, too. */
export function batchMutation(typed: ReadonlyMap<string, TypedOperations>): Resolver {
  // Only the schemas of apps with functions have `skipFunctions`.
  return graphMutation((input: BatchInput & { readonly skipFunctions?: boolean | null }, declarations) => {
    const { operations } = input;
    if (operations.length > operationsMax)
      throw new GraphError('TOO_LARGE', `a batch takes at most ${operationsMax} operations, not ${operations.length}`);
    const parts = operations.map((operation, position) =>
      operationAt(position, () => batchOperations(operation, { input, declarations, typed, position })),
    );
    let count = 0;
    const starts = parts.map((part) => (count += part.length) - part.length);
    return {
      operations: parts.flat().map((operation) => withPositions(operation, starts)),
      ...(input.skipFunctions === true && { skipsFunctions: true }),
      ...(input.asStored === true && { asStored: true }),
      ...(input.allowSharedEmails === true && { allowSharedEmails: true }),
      clientPosition: (operation) => starts.findLastIndex((start) => start <= operation),
      payload: (results) => ({ ids: createdIds(starts.flatMap((start) => results[start] ?? [])) }),
    };
  });
}

/** References name the operations of the client, some of which consist of several. */
function withPositions(operation: Operation, starts: readonly number[]): Operation {
  const references = Object.entries(operation).flatMap(([name, value]: readonly [string, unknown]) => {
    if (typeof value !== 'object' || value === null || !('created' in value) || name === 'properties') return [];
    const position = Number(value.created);
    return [[name, { created: starts[position] ?? position }]];
  });
  return references.length === 0 ? operation : { ...operation, ...(Object.fromEntries(references) as object) };
}

/** Converts one operation of a batch. The batch has one idempotency key for all, so a key in a single one is rejected as a mistake. */
function batchOperations(
  operation: BatchOperation,
  {
    input: { allowIncomplete, mergeAssociations },
    declarations,
    typed,
    position,
  }: {
    readonly input: BatchInput;
    readonly declarations: Declarations;
    readonly typed: ReadonlyMap<string, TypedOperations>;
    readonly position: number;
  },
): readonly Operation[] {
  for (const input of Object.values(operation)) {
    const key: unknown = (input as { readonly idempotencyKey?: unknown } | null)?.idempotencyKey;
    if (typeof key === 'string')
      throw new GraphError('BAD_INPUT', 'give the idempotencyKey with the batch, not with its operations');
  }
  if (operation.createEntity) {
    const created = createEntity(operation.createEntity, declarations);
    return [allowIncomplete === true ? imported({ ...created, isIncomplete: true }, declarations) : created];
  }
  if (operation.updateEntity) {
    const updated = updateEntity(operation.updateEntity);
    return [allowIncomplete === true ? imported(updated, declarations) : updated];
  }
  if (operation.deleteEntity) return [deleteEntity(operation.deleteEntity)];
  if (operation.addAssociation) {
    const added = addAssociation(operation.addAssociation, declarations);
    return [mergeAssociations === true ? { ...added, ifPresent: 'merge' } : added];
  }
  if (operation.setAssociation) {
    const added = addAssociation(operation.setAssociation, declarations);
    const { from, type, to, properties } = added;
    return [
      { kind: 'set-association', from, type, to, properties },
      { ...added, ifPresent: 'merge' },
    ];
  }
  if (operation.removeAssociation) return [removeAssociation(operation.removeAssociation, declarations)];
  const read: InputIds['read'] = (id, type, name) => createdReference(id) ?? idOfType(id, type, name, declarations);
  for (const [name, given] of Object.entries(operation) as readonly (readonly [string, unknown])[]) {
    const operations = typed.get(name);
    // GraphQL has checked that the input is the one of this mutation.
    if (operations !== undefined && given)
      return operations(given as never, declarations, { created: { created: position }, read });
  }
  throw new GraphError('BAD_INPUT', 'an operation of a batch must be exactly one of its fields');
}

/** The operation of an import, which may have long texts of properties that are no longer declared. */
function imported(operation: OperationOf<'create-entity' | 'update-entity'>, { entities }: Declarations): Operation {
  const declaration = entities.get(
    operation.kind === 'create-entity' ? operation.type : (operation.expectedType ?? ''),
  );
  const longTexts = declaration === undefined ? [] : undeclaredLongNames(declaration, operation.properties);
  return longTexts.length === 0 ? operation : { ...operation, longTexts };
}

/** Converts an operation of a batch. An error names the operation that caused it. */
function operationAt(position: number, convert: () => readonly Operation[]): readonly Operation[] {
  try {
    return convert();
  } catch (error) {
    if (error instanceof GraphError) throw errorOfBatch(inOperation(position, error), () => position);
    throw error;
  }
}
