/** The mutations of the graph. Those of each entity type are in `typed-operations.ts`. */
import type {
  AssociationInput,
  BatchInput,
  BatchOperation,
  ChangeAssociationTypeInput,
  CreateEntityInput,
  DeleteInput,
  MutationStatus,
  RemoveAssociationInput,
  UpdateEntityInput,
} from '#schema/generated/server.ts';
import type { Commit, MutationStatusAnswer } from '#server/cluster/node-service.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { credentialsProperty } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { withoutImports, type OperationOf } from '#server/graph/evaluation/command.ts';
import type { EntityReference, Operation, PropertyChanges } from '#server/graph/evaluation/command.ts';
import type { EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import { operationsMax } from '#server/graph/limits.ts';
import { decodeGlobalId, encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { OperationResult } from '#server/graph/payload/log-payload.ts';
import { typeNamed } from '#server/graph/schema-names.ts';
import { declaredAssociation, idOfType } from './arguments.ts';
import type { Resolver, ResolverMap, ReadInput, GraphMutation } from './resolver.ts';
import { withTraits } from './resolver.ts';

type Json = Readonly<Record<string, unknown>> | null | undefined;

/** Mutations of any declared entity and association type. */
export const mutationResolvers: ResolverMap = {
  Mutation: {
    createEntity: graphMutation((input: CreateEntityInput, declarations) => ({
      operations: [createEntity(input, declarations)],
      payload: ([created]) => ({ entity: created?.id ?? null }),
    })),
    updateEntity: graphMutation((input: UpdateEntityInput) => {
      const operation = updateEntity(input);
      return { operations: [operation], payload: () => ({ entity: operation.id }) };
    }),
    deleteEntity: graphMutation((input: DeleteInput) => ({
      operations: [deleteEntity(input)],
      payload: () => ({ deletedId: input.id }),
    })),
    addAssociation: graphMutation((input: AssociationInput, declarations) =>
      changeOfEdge(addAssociation(input, declarations)),
    ),
    removeAssociation: graphMutation((input: RemoveAssociationInput, declarations) =>
      changeOfEdge(removeAssociation(input, declarations)),
    ),
    changeAssociationType: graphMutation((input: ChangeAssociationTypeInput, declarations) => {
      const newType = declaredAssociation(declarations, input.newType).type;
      return changeOfEdge({ kind: 'change-association-type', ...edgeOf(input, declarations), newType });
    }),
  },
  EntityPayload: { entity: payloadEntity('entity') },
  AssociationPayload: { association: payloadEdge },
  Commit: { committedAt: ({ time }: Commit) => time },
};

/** GraphQL has checked that the fields are those of the schema, and that the required ones are there. */
export type TypedInput = Readonly<Record<string, unknown>> & {
  readonly properties?: Readonly<Record<string, unknown>> | null;
};

/** The operations that one mutation of an entity type consists of. `ids`: how its input names entities. */
export type TypedOperations = (input: never, declarations: Declarations, ids: InputIds) => readonly Operation[];

/** How an input names entities. In a batch, `#0` stands for the one that operation 0 creates. */
export interface InputIds {
  /** The entity that the operation creates. */
  readonly created: EntityReference;
  readonly read: (id: string, type: string, name: string, declarations: Declarations) => EntityReference;
}

/** `typed`: the mutations of the entity types, by their names. They can be operations of a batch, too. */
export function batchMutation(typed: ReadonlyMap<string, TypedOperations>): Resolver {
  // Only the schemas of apps with functions have `skipFunctions`.
  return graphMutation((input: BatchInput & { readonly skipFunctions?: boolean | null }, declarations) => {
    const { operations } = input;
    if (operations.length > operationsMax)
      throw new GraphError('TOO_LARGE', `a batch takes at most ${operationsMax} operations, not ${operations.length}`);
    const parts = operations.map((operation, place) =>
      operationAt(place, () => batchOperations(operation, { input, declarations, typed, place })),
    );
    let count = 0;
    const starts = parts.map((part) => (count += part.length) - part.length);
    return {
      operations: parts.flat().map((operation) => withPlaces(operation, starts)),
      ...(input.skipFunctions === true && { skipsFunctions: true }),
      placeOf: (operation) => starts.findLastIndex((start) => start <= operation),
      payload: (results) => ({ ids: createdIds(starts.flatMap((start) => results[start] ?? [])) }),
    };
  });
}

/** References name the operations of the client, some of which consist of several. */
function withPlaces(operation: Operation, starts: readonly number[]): Operation {
  const references = Object.entries(operation).flatMap(([name, value]: readonly [string, unknown]) => {
    if (typeof value !== 'object' || value === null || !('created' in value) || name === 'properties') return [];
    const place = Number(value.created);
    return [[name, { created: starts[place] ?? place }]];
  });
  return references.length === 0 ? operation : { ...operation, ...(Object.fromEntries(references) as object) };
}

/** The resolver of a mutation of the graph. `read` turns the input into a command, and throws BAD_INPUT if it cannot. */
export function graphMutation(read: ReadInput): Resolver {
  const resolver: Resolver = (_, { input }: { readonly input: Parameters<ReadInput>[0] }, context, info) =>
    context.once(info, async () => {
      const { payload, placeOf, ...asked } = read(input, context.declarations);
      const command = context.isBound && context.declarations.rules?.subject ? withoutImports(asked) : asked;
      try {
        for (const module of context.declarations.modules ?? []) module.checkMutation?.(command.operations);
        const { commit, results } = await context.mutate(info, command, input.idempotencyKey);
        return { ...payload(results), commit };
      } catch (error) {
        throw error instanceof GraphError
          ? placeOf === undefined
            ? withoutPlace(error)
            : withPlace(error, placeOf)
          : error;
      }
    });
  return withTraits({ readInput: read }, resolver);
}

/** Names a property as the schema does, without its operation, for clients that did not send a list of operations. */
function withoutPlace(error: GraphError): GraphError {
  const message = error.message
    .replace(/^operations\[\d+\](?:\.|: )/, '')
    .replace(/^properties\./, '')
    .replace(/^operation \d+ /, 'the mutation ');
  return message === error.message ? error : new GraphError(error.code, message, error.details);
}

function withPlace(error: GraphError, placeOf: (operation: number) => number): GraphError {
  const message = error.message.replace(
    /^(operations\[|operation )(\d+)/,
    (_, before: string, place: string) => `${before}${placeOf(Number(place))}`,
  );
  return message === error.message ? error : new GraphError(error.code, message, error.details);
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

/** Merges the properties that an input has as separate `fields` with the `others`, in `properties`. None may be given twice. */
export function propertiesOf(fields: Readonly<Record<string, unknown>>, others: Json): PropertyChanges {
  const properties: Record<string, unknown> = { ...others };
  if (Object.hasOwn(properties, credentialsProperty))
    throw new GraphError(
      'FORBIDDEN',
      `${credentialsProperty} belongs to the cluster: change passwords with changePassword`,
    );
  for (const [name, value] of Object.entries(fields)) {
    if (value === undefined) continue;
    if (Object.hasOwn(properties, name))
      throw new GraphError('BAD_INPUT', `${name} is given twice: as a field and in properties`);
    properties[name] = value;
  }
  // The values are JSON, since they come from scalars that accept nothing else.
  return properties as PropertyChanges;
}

/** The version that the entity must have for this change; null: any. */
export function versionOf(input: { readonly ifVersion?: number | null }): LogIndex | null {
  return (input.ifVersion ?? null) as LogIndex | null;
}

function createEntity(input: CreateEntityInput, { entities }: Declarations): OperationOf<'create-entity'> {
  // The graph rejects types that are not declared.
  const type = typeNamed(entities, input.type)?.type ?? input.type;
  return { kind: 'create-entity', type, properties: propertiesOf({}, input.properties) };
}

function updateEntity(input: UpdateEntityInput): OperationOf<'update-entity'> {
  const properties = propertiesOf({}, input.properties);
  return { kind: 'update-entity', ...targetOf(input.id), properties, ifVersion: versionOf(input) };
}

export function deleteEntity(input: DeleteInput): Operation {
  return { kind: 'delete-entity', ...targetOf(input.id), ifVersion: versionOf(input) };
}

function addAssociation(input: AssociationInput, declarations: Declarations): OperationOf<'add-association'> {
  return {
    kind: 'add-association',
    ...edgeOf(input, declarations),
    time: input.time ?? null,
    properties: propertiesOf({}, input.properties),
    ...(input.properties === undefined || input.properties === null ? { keepsProperties: true } : {}),
    ifPresent: 'replace',
  };
}

function removeAssociation(
  { from, type, to }: RemoveAssociationInput,
  declarations: Declarations,
): OperationOf<'remove-association'> {
  return {
    kind: 'remove-association',
    from: presentEnd(from, 'from'),
    type: declaredAssociation(declarations, type).type,
    to: presentEnd(to, 'to'),
  };
}

/**
 * An end of an association that a client removes. It may be of a type that has left the association since. Only the leader knows the former
 * types, so only it refuses others.
 */
export function presentEnd(id: string, name: string): EntityReference {
  return createdReference(id) ?? decodeGlobalId(id, name).id;
}

/** Converts one operation of a batch. The batch has one idempotency key for all, so a key in a single one is rejected as a mistake. */
function batchOperations(
  operation: BatchOperation,
  {
    input: { allowIncomplete, mergeAssociations },
    declarations,
    typed,
    place,
  }: {
    readonly input: BatchInput;
    readonly declarations: Declarations;
    readonly typed: ReadonlyMap<string, TypedOperations>;
    readonly place: number;
  },
): readonly Operation[] {
  for (const input of Object.values(operation)) {
    const key: unknown = (input as { readonly idempotencyKey?: unknown } | null)?.idempotencyKey;
    if (typeof key === 'string')
      throw new GraphError('BAD_INPUT', 'give the idempotencyKey with the batch, not with its operations');
  }
  if (operation.createEntity) {
    const created = createEntity(operation.createEntity, declarations);
    return [allowIncomplete === true ? { ...created, isIncomplete: true } : created];
  }
  if (operation.updateEntity) return [updateEntity(operation.updateEntity)];
  if (operation.deleteEntity) return [deleteEntity(operation.deleteEntity)];
  if (operation.addAssociation) {
    const added = addAssociation(operation.addAssociation, declarations);
    return [mergeAssociations === true ? { ...added, ifPresent: 'merge' } : added];
  }
  if (operation.removeAssociation) return [removeAssociation(operation.removeAssociation, declarations)];
  const read: InputIds['read'] = (id, type, name) => createdReference(id) ?? idOfType(id, type, name, declarations);
  for (const [name, given] of Object.entries(operation) as readonly (readonly [string, unknown])[]) {
    const operations = typed.get(name);
    // GraphQL has checked that the input is the one of this mutation.
    if (operations !== undefined && given)
      return operations(given as never, declarations, { created: { created: place }, read });
  }
  throw new GraphError('BAD_INPUT', 'an operation of a batch must be exactly one of its fields');
}

/** Converts an operation of a batch. An error names the operation that caused it. */
function operationAt(place: number, convert: () => readonly Operation[]): readonly Operation[] {
  try {
    return convert();
  } catch (error) {
    if (error instanceof GraphError)
      throw new GraphError(error.code, `operations[${place}]: ${error.message}`, error.details);
    throw error;
  }
}

function targetOf(id: string): { readonly id: EntityReference; readonly expectedType: EntityType | null } {
  const created = createdReference(id);
  if (created !== null) return { id: created, expectedType: null };
  const decoded = decodeGlobalId(id);
  return { id: decoded.id, expectedType: decoded.type };
}

function edgeOf(
  input: { readonly from: string; readonly type: string; readonly to: string },
  declarations: Declarations,
): { readonly from: EntityReference; readonly type: string; readonly to: EntityReference } {
  const { type, fromType, toType } = declaredAssociation(declarations, input.type);
  return {
    from: createdReference(input.from) ?? idOfType(input.from, fromType, 'from', declarations),
    type,
    to: createdReference(input.to) ?? idOfType(input.to, toType, 'to', declarations),
  };
}

/**
 * Reads a reference such as `#3`, which stands for the entity that operation 3 creates. Outside of a batch there is no earlier operation,
 * so the graph rejects the reference.
 */
function createdReference(id: string): { readonly created: number } | null {
  return /^#\d{1,4}$/.test(id) ? { created: Number(id.slice(1)) } : null;
}

/** The answer of `mutationStatus`. */
export function mutationOutcome({ status, recorded }: MutationStatusAnswer): {
  readonly status: MutationStatus;
  readonly commit: Commit | null;
  readonly ids: readonly string[] | null;
  readonly errorCode: string | null;
} {
  if (recorded === null) return { status, commit: null, ids: null, errorCode: null };
  const { index, term, leader, time, outcome } = recorded;
  return {
    status,
    commit: { index, term, leader, time, replayed: true },
    ids: outcome.kind === 'done' ? createdIds(outcome.results).filter((id) => id !== null) : null,
    errorCode: outcome.kind === 'refused' ? outcome.code : null,
  };
}

/** For each operation, the id of the entity that it created; otherwise null. */
function createdIds(results: readonly OperationResult[]): readonly (string | null)[] {
  return results.map(({ id, type }) => (id === null || !type ? null : encodeGlobalId(type, id)));
}
