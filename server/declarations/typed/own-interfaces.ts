import { Kind, type DefinitionNode, type FieldDefinitionNode } from 'graphql';
import type { InterfaceTypeDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import { directiveOf } from '../type-nodes.ts';

/** Those that every entity type has. */
export const builtIn: ReadonlySet<string> = new Set(['Node', 'Entity']);

/** The interfaces that the schema declares for its entity types. */
export function ownInterfaces(
  definitions: readonly DefinitionNode[],
): ReadonlyMap<string, InterfaceTypeDefinitionNode> {
  const interfaces = definitions.filter((definition) => definition.kind === Kind.INTERFACE_TYPE_DEFINITION);
  return new Map(interfaces.filter(({ name }) => !builtIn.has(name.value)).map((each) => [each.name.value, each]));
}

/** The interface that declares the association of the field; null if the type itself does. */
export function declaringInterface(
  object: ObjectTypeDefinitionNode,
  field: FieldDefinitionNode,
  definitions: readonly DefinitionNode[],
): InterfaceTypeDefinitionNode | null {
  const interfaces = ownInterfaces(definitions);
  for (const { name } of object.interfaces ?? []) {
    const found = interfaces.get(name.value);
    if (found?.fields?.some((each) => directiveOf(each, 'association') === directiveOf(field, 'association')))
      return found;
  }
  return null;
}
