import { GraphError } from '#server/graph/errors.ts';
import {
  asCopy,
  withoutImports,
  withSharedEmail,
  type EntityReference,
  type Operation,
} from '#server/graph/evaluation/command.ts';
import { errorOfBatch, errorOfInput } from '#server/graph/evaluation/operation-prefix.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { OperationResult } from '#server/graph/payload/log-payload.ts';
import { withTraits, type Resolver, type ReadInput, type GraphMutation } from './resolver.ts';

/** The resolver of a mutation of the graph. `read` turns the input into a command, and throws BAD_INPUT if it cannot. */
export function graphMutation(read: ReadInput): Resolver {
  const resolver: Resolver = (_, { input }: { readonly input: Parameters<ReadInput>[0] }, context, info) =>
    context.once(info, async () => {
      const { allowSharedEmails, asStored, payload, clientPosition, ...given } = read(input, context.declarations);
      if ((asStored || allowSharedEmails) && !context.isOperator)
        throw new GraphError('FORBIDDEN', `only operators may set ${asStored ? 'asStored' : 'allowSharedEmails'}`);
      const copied = asStored ? given.operations.map(asCopy) : given.operations;
      const asked = { ...given, operations: allowSharedEmails ? copied.map(withSharedEmail) : copied };
      const command = context.isRestricted && context.declarations.rules?.subject ? withoutImports(asked) : asked;
      try {
        const { commit, results } = await context.mutate(info, command, input.idempotencyKey);
        return { ...payload(results), commit };
      } catch (error) {
        throw clientPosition === undefined ? errorOfInput(error) : errorOfBatch(error, clientPosition);
      }
    });
  return withTraits({ readInput: read }, resolver);
}

/** The entity whose id the payload holds in this field. It is read after all mutations of the document, at the log index of the answer. */
export function payloadEntity(field: string): Resolver {
  return (payload: Readonly<Record<string, EntityId | null | undefined>>, _args, { reader }) => {
    const id = payload[field] ?? null;
    return id === null ? null : reader.entity(id);
  };
}

/** An association, named by the ids of its entities. */
export interface EdgeIds {
  readonly from: EntityId;
  readonly type: string;
  readonly to: EntityId;
}

export function payloadEdge(edge: unknown, _args: unknown, { reader }: Parameters<Resolver>[2]): unknown {
  const { from, type, to } = edge as EdgeIds;
  return reader.association(from, type, to);
}

/** The payload holds the association as it is after the mutation. */
export function changeOfEdge(
  operation: Extract<Operation, { readonly from: EntityReference; readonly to: EntityReference }>,
): GraphMutation {
  const type = operation.kind === 'change-association-type' ? operation.newType : operation.type;
  const edge = { from: idIn(operation.from), type, to: idIn(operation.to) };
  return { operations: [operation], payload: ([result]) => ({ ...edge, changed: result?.changed ?? false }) };
}

/** The id of an entity. Only the operations of a batch can refer to one that is created with them. */
export function idIn(reference: EntityReference): EntityId {
  if (typeof reference === 'number') return reference;
  throw new GraphError('BAD_INPUT', `#${reference.created} is only valid in a batch`);
}

/** For each operation, the id of the entity that it created; otherwise null. */
export function createdIds(results: readonly OperationResult[]): readonly (string | null)[] {
  return results.map(({ id, type }) => (id === null || !type ? null : encodeGlobalId(type, id)));
}
