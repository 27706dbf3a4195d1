import { GraphError } from '#server/graph/errors.ts';
import { isCreation, type Operation, type OperationOf } from '#server/graph/evaluation/command.ts';
import { inOperation } from '#server/graph/evaluation/operation-prefix.ts';
import { isBlank } from '#server/graph/key-text.ts';

/** The property that holds the visible text of each built-in type. */
const seenBy: ReadonlyMap<string, string> = new Map([
  ['User', 'name'],
  ['Status', 'text'],
]);

/**
 * Rejects users without a visible name, and statuses without a visible text. For stored data of 0.1.0: it accepted them, so
 * imports still do, and stored ones remain.
 */
export function refuseBlankTexts(operations: readonly Operation[]): void {
  for (const [index, operation] of operations.entries()) {
    if (!isCreation(operation) && operation.kind !== 'update-entity') continue;
    if (operation.kind === 'create-entity' && operation.isIncomplete === true) continue;
    const property = seenBy.get(typeOf(operation, operations) ?? '');
    const value = property === undefined ? null : operation.properties[property];
    if (typeof value === 'string' && isBlank(value))
      throw inOperation(
        index,
        new GraphError('BAD_INPUT', `properties.${property} must not be blank`, { field: property }),
      );
  }
}

/** The type of the entity. Usually the id that the client sent contains it. Null: only the graph knows the type. */
function typeOf(
  operation: OperationOf<'create-entity' | 'put-entity' | 'update-entity'>,
  operations: readonly Operation[],
): string | null {
  if (isCreation(operation)) return operation.type;
  if (typeof operation.id === 'number') return operation.expectedType;
  const created = operations[operation.id.created];
  return isCreation(created) ? created.type : null;
}
