/** Turns the inputs of mutations into the operations of a command. */
import type {
  AssociationInput,
  CreateEntityInput,
  DeleteInput,
  RemoveAssociationInput,
  UpdateEntityInput,
} from '#schema/generated/server.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { credentialsProperty } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { OperationOf, EntityReference, Operation, PropertyChanges } from '#server/graph/evaluation/command.ts';
import type { EntityType, LogIndex } from '#server/graph/identifiers.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { typeNamed } from '#server/graph/schema-names.ts';
import { declaredAssociation, idOfType } from './arguments.ts';

type Json = Readonly<Record<string, unknown>> | null | undefined;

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

export function createEntity(input: CreateEntityInput, { entities }: Declarations): OperationOf<'create-entity'> {
  // The graph rejects types that are not declared.
  const type = typeNamed(entities, input.type)?.type ?? input.type;
  return { kind: 'create-entity', type, properties: propertiesOf({}, input.properties), ...createdAtOf(input) };
}

export function updateEntity(input: UpdateEntityInput): OperationOf<'update-entity'> {
  const properties = propertiesOf({}, input.properties);
  return {
    kind: 'update-entity',
    ...targetOf(input.id),
    properties,
    ifVersion: versionOf(input),
    ...createdAtOf(input),
  };
}

function createdAtOf({ createdAt = null }: CreateEntityInput | UpdateEntityInput) {
  return createdAt === null ? {} : { createdAt };
}

export function deleteEntity(input: DeleteInput): Operation {
  return { kind: 'delete-entity', ...targetOf(input.id), ifVersion: versionOf(input) };
}

export function addAssociation(input: AssociationInput, declarations: Declarations): OperationOf<'add-association'> {
  return {
    kind: 'add-association',
    ...edgeOf(input, declarations),
    time: input.time ?? null,
    properties: propertiesOf({}, input.properties),
    ...(input.properties === undefined || input.properties === null ? { keepsProperties: true } : {}),
    ifPresent: 'replace',
  };
}

export function removeAssociation(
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

function targetOf(id: string): { readonly id: EntityReference; readonly expectedType: EntityType | null } {
  const created = createdReference(id);
  if (created !== null) return { id: created, expectedType: null };
  const decoded = decodeGlobalId(id);
  return { id: decoded.id, expectedType: decoded.type };
}

export function edgeOf(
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
export function createdReference(id: string): { readonly created: number } | null {
  return /^#\d{1,4}$/.test(id) ? { created: Number(id.slice(1)) } : null;
}
