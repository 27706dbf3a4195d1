/**
 * The properties of associations, which an object type declares: `@association(type: "members", properties: "Membership")`. Both ends have
 * them, whichever of them names the type.
 */
import { print, type FieldDefinitionNode, type ObjectTypeDefinitionNode } from 'graphql';
import {
  directiveOf,
  directiveText,
  isRequired,
  namedType,
  nullableType,
  itemOf,
  associationTypeOf,
} from '../type-nodes.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { limitsOf } from '../property-constraint.ts';
import { capitalized, connectionNameOf, edgeNameOf, inputFor, isAbsentOr, nameFor } from './entity-operations.ts';
import type { KnownDefinitions } from './known-definitions.ts';
import { declaringInterface } from './own-interfaces.ts';
import { fieldsFrom } from './generated-nodes.ts';

/** By association type, the name of the object type. */
export const associationProperties = oncePer((known: KnownDefinitions): ReadonlyMap<string, string> => {
  const types = new Map<string, string>();
  for (const field of known.objects.flatMap(({ fields = [] }) => fields)) {
    const [properties = null, ...ends] = ['properties', 'type', 'inverse'].map((name) =>
      directiveText(directiveOf(field, 'association'), name),
    );
    for (const type of ends) if (properties !== null && type !== null) types.set(type, properties);
  }
  return types;
});

export interface ListTypes {
  /** The entity type that the list holds. */
  readonly target: string;
  readonly connection: string;
  readonly edge: string;
  /** The type of the properties of its edges; null: any JSON object. */
  readonly properties: string | null;
}

/** The connection and edge types of a list of associations; null if the field is not such a list. */
export function listTypesOf(
  entity: ObjectTypeDefinitionNode,
  field: FieldDefinitionNode,
  known: KnownDefinitions,
): ListTypes | null {
  const target = namedType(field.type).name.value;
  const directive = directiveOf(field, 'association');
  if (directive === undefined || itemOf(field.type) === null) return null;
  const properties = associationProperties(known).get(directiveText(directive, 'type') ?? '') ?? null;
  if (properties === null) return plainListTypes(target, known);
  const { name } = declaringInterface(entity, field, known.all) ?? entity;
  const list = `${name.value}${capitalized(field.name.value)}`;
  return {
    target,
    connection: nameFor(list, 'Connection', isAbsentOr(known)),
    edge: nameFor(list, 'Edge', isAbsentOr(known)),
    properties,
  };
}

/** The same for lists whose edges do not have declared properties, such as all entities of a type. */
export function plainListTypes(target: string, known: KnownDefinitions): ListTypes {
  return { target, connection: connectionNameOf(known, target), edge: edgeNameOf(known, target), properties: null };
}

/**
 * The field with the properties of a single association, such as `ownerProperties` beside `owner`. A list has them at its edges. Empty if they
 * are not declared.
 */
export function propertiesOfSingle(
  { fields = [] }: ObjectTypeDefinitionNode,
  field: FieldDefinitionNode,
  known: KnownDefinitions,
): readonly FieldDefinitionNode[] {
  const association = associationTypeOf(field);
  const properties = associationProperties(known).get(association ?? '');
  if (association === null || properties === undefined || itemOf(field.type) !== null) return [];
  // The server reports an object type that is missing.
  if (known.object(properties) === undefined) return [];
  let name = `${field.name.value}Properties`;
  while (fields.some((other) => other.name.value === name)) name += '_';
  return fieldsFrom(`
    "The properties of the association \`${field.name.value}\`. Null if there is none."
    ${name}: ${properties} @propertiesOf(association: ${JSON.stringify(association)})`);
}

/** The inputs of an association with declared properties: the id of the other entity together with them. */
export function associationInputs(properties: string, known: KnownDefinitions) {
  return {
    /** Such as `MembershipInput`. */
    one: inputFor(properties, 'Input', { first: 'id', known }),
    /** Such as `MembershipListChanges`. */
    changes: inputFor(properties, 'ListChanges', { first: 'connect', known }),
  };
}

/** The definitions of these inputs. */
export function associationInputText(properties: string, known: KnownDefinitions): string {
  const { one, changes } = associationInputs(properties, known);
  const fields = (known.object(properties)?.fields ?? []).filter(({ type }) =>
    known.isLeaf(namedType(type).name.value),
  );
  return `
    "The other entity of an association, and the properties of the association."
    input ${one} {
      "The other entity."
      id: ID!
      ${fields.map((node) => propertyText(node, { isStrict: true })).join('\n')}
    }
    "Changes of a list of associations. Those that are neither added nor removed stay."
    input ${changes} {
      "Entities to add to the list. Those that are in it keep their place, and the properties that are not given."
      connect: [${one}!]
      "The ids of entities to remove from the list. Those that are not in it are ignored."
      disconnect: [ID!]
    }`;
}

/** The field of an input that gives a property. `isStrict`: it is required if the property is; otherwise it may be left out. */
export function propertyText(
  node: FieldDefinitionNode,
  { isStrict, name = node.name.value }: { readonly isStrict: boolean; readonly name?: string },
): string {
  const isNeeded = isStrict && isRequired(node) && directiveOf(node, 'default') === undefined;
  const type = print(nullableType(node.type));
  const constraint = limitsOf(node);
  const suffix = constraint === undefined ? '' : ` ${print(constraint)}`;
  return inputText({ node, name }, `${type}${isNeeded ? '!' : ''}${suffix}`);
}

/** A field of an input, with the description of the field that it stands for. */
export function inputText(field: { readonly node: FieldDefinitionNode; readonly name: string }, type: string): string {
  const { description } = field.node;
  return `${description === undefined ? '' : `${JSON.stringify(description.value)} `}${field.name}: ${type}`;
}
