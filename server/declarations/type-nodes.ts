import { Kind, type ASTNode, type ConstDirectiveNode, type ConstValueNode, type DefinitionNode } from 'graphql';
import type { FieldDefinitionNode, ListTypeNode, Location, NamedTypeNode } from 'graphql';
import type { ObjectTypeDefinitionNode, TypeNode } from 'graphql';

/** Where a node of the schema is written: `graph.graphql:29`. */
export function locationOf({ loc }: ASTNode): string {
  return loc === undefined ? 'schema' : `${loc.source.name}:${loc.startToken.line}`;
}

/** Gives a generated node the location of what needs it, so that errors in it point there. */
export function locatedAt<Node extends ASTNode>(location: Location | undefined, generated: Node): Node {
  return location === undefined ? generated : (copyAt(location, generated) as Node);
}

/** Most of a schema is generated, and `visit` takes many times as long to copy it. */
function copyAt(loc: Location, part: unknown): unknown {
  if (typeof part !== 'object' || part === null) return part;
  if (Array.isArray(part)) return part.map((item) => copyAt(loc, item));
  const node: Record<string, unknown> = { loc };
  for (const key in part) if (key !== 'loc') node[key] = copyAt(loc, Reflect.get(part, key));
  return node;
}

/** The node's directive of this name, if it has one. */
export function directiveOf(
  node: { readonly directives?: readonly ConstDirectiveNode[] | undefined },
  name: string,
): ConstDirectiveNode | undefined {
  return node.directives?.find((directive) => directive.name.value === name);
}

/** The node's directives of these names, in the order in which they are written. */
export function directivesOf(
  { directives = [] }: Parameters<typeof directiveOf>[0],
  ...names: readonly string[]
): readonly ConstDirectiveNode[] {
  return directives.filter(({ name }) => names.includes(name.value));
}

export function isEntityType(definition: DefinitionNode | undefined): definition is ObjectTypeDefinitionNode {
  return definition?.kind === Kind.OBJECT_TYPE_DEFINITION && directiveOf(definition, 'entity') !== undefined;
}

/** The value of a directive's argument, if it is given. */
export function directiveValue(
  directive: ConstDirectiveNode | undefined,
  argument: string,
): ConstValueNode | undefined {
  return directive?.arguments?.find(({ name }) => name.value === argument)?.value;
}

/** The same, but `null` counts as not given. */
export function givenValue(directive: ConstDirectiveNode | undefined, argument: string): ConstValueNode | undefined {
  const value = directiveValue(directive, argument);
  return value?.kind === Kind.NULL ? undefined : value;
}

/** The same for a Boolean. */
export function directiveFlag(directive: ConstDirectiveNode | undefined, argument: string): boolean | undefined {
  const value = directiveValue(directive, argument);
  return value?.kind === Kind.BOOLEAN ? value.value : undefined;
}

/** The same for a text; null if it is not given. */
export function directiveText(directive: ConstDirectiveNode | undefined, argument: string): string | null {
  const value = directiveValue(directive, argument);
  return value?.kind === Kind.STRING ? value.value : null;
}

/** The items of a list. GraphQL accepts a single value for one. */
export function itemsOf(value: ConstValueNode | undefined): readonly ConstValueNode[] {
  return value?.kind === Kind.LIST ? value.values : value === undefined ? [] : [value];
}

/** Those of the items that are texts. */
export function textsIn(value: ConstValueNode | undefined): readonly string[] {
  return itemsOf(value).flatMap((item) => (item.kind === Kind.STRING ? item.value : []));
}

/** The `type` of the field's `@association`. After the expansion, every association has one. */
export function associationTypeOf(field: Parameters<typeof directiveOf>[0]): string | null {
  return directiveText(directiveOf(field, 'association'), 'type');
}

/** The rights that an `@access` or a `@deny` states. For a `@right`, that is `who`. */
export function rightsIn({ arguments: stated = [] }: ConstDirectiveNode): readonly string[] {
  return stated
    .map(({ name }) => name.value)
    .filter((name) => !['name', 'field', 'where', 'after', 'caller'].includes(name));
}

/** The directives `@access` and `@deny` of a type or a field. */
export function accessOf(node: Parameters<typeof directiveOf>[0]): readonly ConstDirectiveNode[] {
  return directivesOf(node, 'access', 'deny');
}

/** Whether a property or a single association must be written: it has a `!`, or `@constraint(required: true)`. */
export function isRequired(field: FieldDefinitionNode): boolean {
  return field.type.kind === Kind.NON_NULL_TYPE || directiveFlag(directiveOf(field, 'constraint'), 'required') === true;
}

/** The type without its `!`. */
export function nullableType(type: TypeNode): NamedTypeNode | ListTypeNode {
  return type.kind === Kind.NON_NULL_TYPE ? type.type : type;
}

/** The item type of a list; null if the type is not a list. */
export function itemOf(type: TypeNode): TypeNode | null {
  const nullable = nullableType(type);
  return nullable.kind === Kind.LIST_TYPE ? nullable.type : null;
}

/** The named type inside all lists and non-nulls of a type. */
export function namedType(type: TypeNode): NamedTypeNode {
  return type.kind === Kind.NAMED_TYPE ? type : namedType(type.type);
}
