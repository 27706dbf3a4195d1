/** Turns the change about which `why` is asked into the operations of the mutation that would make it. */
import { getNamedType, isInputObjectType, type GraphQLSchema } from 'graphql';
import { coercedInput } from '#server/declarations/input-values.ts';
import type { DeclaredWhyArgs } from '#schema/generated/server.ts';
import { storedCommand } from '#server/gateway/operation/operation-context.ts';
import { declaredAssociation, declaredEntity, idOfType } from '#server/gateway/resolvers/arguments.ts';
import { describedTypes } from '#server/gateway/resolvers/declared.ts';
import type { FieldTraits } from '#server/gateway/resolvers/resolver.ts';
import type { AssociationDeclaration, Declarations } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { Operation } from '#server/graph/evaluation/command.ts';
import { checkEntityProperties } from '#server/graph/evaluation/validate-properties.ts';
import { operationsMax } from '#server/graph/limits.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';

interface ServedSchema {
  readonly schema: GraphQLSchema;
  readonly declarations: Declarations;
}

/** The input may leave out required fields, since most of them do not matter to a rule. */
export function creationOf({ type, input }: DeclaredWhyArgs, served: ServedSchema): readonly Operation[] {
  const { schema, declarations } = served;
  const declaration = declaredEntity(declarations, type ?? '');
  const mutation = schema.getMutationType()?.getFields()[describedType(declaration.type, served).create];
  const inputType = getNamedType(mutation?.args[0]?.type);
  const { readInput } = (mutation?.resolve ?? {}) as FieldTraits;
  if (readInput === undefined || !isInputObjectType(inputType)) throw badInput(`no mutation creates a ${type}`);
  const given: unknown = input ?? {};
  if (typeof given !== 'object' || Array.isArray(given)) throw badInput('input must be an object');
  const values = Object.entries({ ...given }).map(([name, value]) => {
    const field = inputType.getFields()[name];
    if (field === undefined) throw badInput(`${inputType.name} has no field ${JSON.stringify(name)}`);
    const coerced = coercedInput(value, field.type, (message) => {
      throw badInput(`input.${name}: ${message}`);
    });
    return [name, coerced] as const;
  });
  const { operations } = storedCommand(readInput(Object.fromEntries(values), declarations), declarations);
  if (operations.length > operationsMax)
    throw new GraphError('TOO_LARGE', `input may have at most ${operationsMax - 1} associations`);
  for (const each of operations)
    if (each.kind === 'create-entity')
      checkEntityProperties({ properties: each.properties, declaration, create: false, path: 'input' });
  return operations;
}

/** Adding a single association replaces the present one, as in an update. */
export function changeOfAssociation(args: DeclaredWhyArgs, entity: Entity, served: ServedSchema): Operation {
  const { type, toType, single } = associationAt(entity, args.association ?? '', served);
  const edge = { from: entity.id, type, to: idOfType(args.target ?? '', toType, 'target', served.declarations) };
  if (args.right === 'remove') return { kind: 'remove-association', ...edge };
  if (single) return { kind: 'set-association', ...edge, properties: {} };
  return { kind: 'add-association', ...edge, properties: {}, time: null, ifPresent: 'keep' };
}

function associationAt(entity: Entity, name: string, served: ServedSchema): AssociationDeclaration {
  const { type, associations } = describedType(entity.type, served);
  const found = associations.find(({ field }) => field === name);
  if (found !== undefined) return declaredAssociation(served.declarations, found.type);
  const known = associations.map(({ field }) => field).join(', ') || 'none';
  throw badInput(`${type} has no association ${JSON.stringify(name)}. It has: ${known}`);
}

function describedType(stored: string, { schema, declarations }: ServedSchema) {
  const name = entityTypeName(declarations, stored);
  const described = describedTypes(schema)(declarations).find(({ type }) => type === name);
  assert(described !== undefined, `the entity type ${name} is described`);
  return described;
}

function badInput(message: string): GraphError {
  return new GraphError('BAD_INPUT', message);
}
