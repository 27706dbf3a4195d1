import { Kind, type FieldDefinitionNode, type ConstDirectiveNode } from 'graphql';
import { locationOf, namedType, directiveValue, isRequired } from './type-nodes.ts';
import { isOneOf, joinTypes, typesIn } from '#server/graph/declarations.ts';
import type { AssociationDeclaration, DeclaredProperties, Declarations } from '#server/graph/declarations.ts';
import { isBuiltIn } from './later-files.ts';
import type { KnownDefinitions } from './typed/known-definitions.ts';
import type { SchemaErrors } from './schema-errors.ts';

/** The association type that one field declares. */
export interface AssociationClaim extends AssociationDeclaration {
  /** The field itself, for the location in error messages. */
  readonly node: FieldDefinitionNode;
}

/**
 * Collects the association types that the fields declare, including those that are only named as an inverse. Fields of several entity types
 * may declare the same association type if their declarations agree. The association can then start at any of these entity types.
 */
export function joinClaims(
  claims: readonly AssociationClaim[],
  errors: SchemaErrors,
): ReadonlyMap<string, AssociationDeclaration> {
  const stated = new Map<string, AssociationClaim>();
  for (const claim of claims) {
    const before = stated.get(claim.type);
    const wrong = before === undefined ? null : wrongRepetition(claim, before);
    if (wrong !== null) errors.add(claim.node, wrong);
    else
      stated.set(claim.type, {
        ...claim,
        fromType: joinTypes([...typesIn(before?.fromType ?? claim.fromType), claim.fromType]),
        ...(before && claim.isNullable && { isNullable: before.isNullable === true }),
      });
  }
  for (const claim of stated.values()) shareProperties(stated, claim, errors);
  const associations = new Map<string, AssociationDeclaration>();
  for (const { node: _, ...declaration } of stated.values()) associations.set(declaration.type, declaration);
  for (const claim of stated.values()) {
    if (claim.inverse === null) continue;
    const other = stated.get(claim.inverse);
    const wrong = other === undefined ? addInverse(associations, claim, claim.inverse) : pairProblem(claim, other);
    if (wrong !== null) errors.add(claim.node, wrong);
  }
  return associations;
}

/** Returns an error message, or null. */
function wrongRepetition(claim: AssociationClaim, before: AssociationClaim): string | null {
  const location = locationOf(before.node);
  if (isOneOf(before.fromType, claim.fromType)) return `${claim.type} is already declared at ${location}`;
  const said = ({ inverse, toType, single, required, onDelete, properties }: AssociationClaim): string =>
    JSON.stringify([inverse, toType, single, required, onDelete, properties?.type]);
  return said(claim) === said(before) ? null : `${claim.type} is already declared at ${location}, and differently`;
}

/** Gives both ends of an association the same properties. Usually only one end names the type of the properties. */
function shareProperties(
  stated: Map<string, AssociationClaim>,
  { node, type, inverse, properties }: AssociationClaim,
  errors: SchemaErrors,
): void {
  const other = inverse === null ? undefined : stated.get(inverse);
  if (properties === undefined || other === undefined) return;
  if (other.properties === undefined) stated.set(other.type, { ...other, properties });
  else if (other.properties.type !== properties.type)
    errors.add(node, `${type} has the properties ${properties.type}, but its inverse has ${other.properties.type}`);
}

/** Adds a type that is only named as an inverse: it is a list in the opposite direction. Returns an error message, or null. */
function addInverse(
  associations: Map<string, AssociationDeclaration>,
  claim: AssociationClaim,
  type: string,
): string | null {
  const before = associations.get(type);
  if (before !== undefined) return `${type} is already the inverse of ${before.inverse}`;
  const { type: inverse, fromType, toType, properties } = claim;
  const declaration = { type, inverse, fromType: toType, toType: fromType, single: false };
  associations.set(
    type,
    properties === undefined ? declaration : { ...declaration, properties: withoutIndexes(properties) },
  );
  return null;
}

/** Removes the indexes. No field lists these associations, so no query could use an index. */
function withoutIndexes({ type, properties }: DeclaredProperties): DeclaredProperties {
  const bare = [...properties].map(
    ([name, property]) => [name, property.isIndexed === true ? { ...property, isIndexed: false } : property] as const,
  );
  return { type, properties: new Map(bare) };
}

/** Checks that two declared types, perhaps the same, are inverses between the same entity types. Returns an error message, or null. */
function pairProblem(claim: AssociationClaim, other: AssociationClaim): string | null {
  if (other.inverse !== claim.type)
    return `${claim.type} names ${other.type} as its inverse, but that one names ${other.inverse ?? 'none'} (${locationOf(other.node)})`;
  if (other.fromType !== claim.toType || other.toType !== claim.fromType)
    return `${claim.type} leads ${fromTo(claim)}, but its inverse ${other.type} ${fromTo(other)} (${locationOf(other.node)})`;
  return null;
}

function fromTo({ fromType, toType }: AssociationClaim): string {
  return `from ${typesIn(fromType).join(' and ')} to ${typesIn(toType).join(' and ')}`;
}

/** Whether the association is required, and what happens when its target is deleted (`onDelete`). */
export function rulesOf(
  claim: AssociationClaim,
  directive: ConstDirectiveNode,
  errors: SchemaErrors,
): Pick<AssociationDeclaration, 'required' | 'isNullable' | 'onDelete'> {
  const { node, fromType, toType: types, inverse } = claim;
  // The type as written in the schema. It may be a union or an interface.
  const toType = claim.single ? namedType(node.type).name.value : typesIn(types).join(' or ');
  const name = node.name.value;
  const value = directiveValue(directive, 'onDelete');
  const stated = value?.kind === Kind.ENUM ? value.value : null;
  if (!claim.single) {
    if (stated !== null)
      errors.add(
        node,
        `${name} is a list, and onDelete says what happens to the ${fromType}: state it at the other end, at the field of ${toType} that leads to one ${fromType}`,
      );
    return {};
  }
  const required = isRequired(node);
  const isNullable = node.type.kind !== Kind.NON_NULL_TYPE;
  const [fault, remedy] = isNullable
    ? ['cannot be required', 'leave out its @constraint']
    : ['must be nullable', `write ${name}: ${toType}`];
  if (required && fromType === types && inverse !== null)
    errors.add(node, `${name} ${fault}, since the first ${toType} cannot lead to another one: ${remedy}`);
  else if (required && inverse === null)
    errors.add(
      node,
      `${name} ${fault}, since the ${toType} may be missing or deleted: ${remedy}, or name an inverse, by which it is enforced`,
    );
  else if (stated !== null && inverse === null)
    errors.add(node, `${name} needs an inverse for onDelete: by it, a deleted ${toType} leads to the ${fromType}`);
  if (required && stated === 'DETACH')
    errors.add(node, `a ${fromType} cannot be without its ${name}: onDelete must be CASCADE or RESTRICT`);
  const onDelete = stated === 'CASCADE' || stated === 'RESTRICT' ? stated : required ? 'RESTRICT' : null;
  return {
    ...(required ? { required } : {}),
    ...(required && isNullable ? { isNullable } : {}),
    ...(onDelete === null ? {} : { onDelete }),
  };
}

/**
 * Rejects a list whose entities and associations have an indexed property of the same name: `where` and `orderBy` name both alike.
 * A built-in property gives way to that of the app.
 */
export function refuseSameIndexes(
  { node, type, toType, single }: AssociationClaim,
  { entities, associations }: Pick<Declarations, 'entities' | 'associations'>,
  known: KnownDefinitions,
  errors: SchemaErrors,
): void {
  const own = entities.get(toType)?.properties;
  const properties = associations.get(type)?.properties;
  if (single || properties === undefined) return;
  for (const { name, isIndexed } of properties.properties.values())
    if (isIndexed === true && own?.get(name)?.isIndexed === true && !isBuiltIn(known.field(toType, name)))
      errors.add(
        node,
        `${node.name.value} cannot be searched by both ${toType}.${name} and ${properties.type}.${name}: give one of them another name, or leave its @index out`,
      );
}
