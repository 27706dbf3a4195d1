import {
  Kind,
  visit,
  type ASTNode,
  type ConstDirectiveNode,
  type Location,
  type NamedTypeNode,
  type TypeNode,
} from 'graphql';

/** Where a node of the schema is written: `graph.graphql:29`. */
export function locationOf({ loc }: ASTNode): string {
  return loc === undefined ? 'schema' : `${loc.source.name}:${loc.startToken.line}`;
}

/** Gives a generated node the location of what needs it, so that errors in it point there. */
export function locatedAt<Node extends ASTNode>(place: Location | undefined, generated: Node): Node {
  return place === undefined ? generated : visit(generated, { enter: (node) => ({ ...node, loc: place }) });
}

/** The node's directive of this name, if it has one. */
export function directiveOf(
  node: { readonly directives?: readonly ConstDirectiveNode[] },
  name: string,
): ConstDirectiveNode | undefined {
  return node.directives?.find((directive) => directive.name.value === name);
}

/** The text of a directive's argument; null if it is not given. */
export function directiveText(directive: ConstDirectiveNode | undefined, argument: string): string | null {
  const value = directive?.arguments?.find(({ name }) => name.value === argument)?.value;
  return value?.kind === Kind.STRING ? value.value : null;
}

/** The named type of the items where the type is a list, else undefined. */
export function listItemName(type: TypeNode): string | undefined {
  const nullable = type.kind === Kind.NON_NULL_TYPE ? type.type : type;
  return nullable.kind === Kind.LIST_TYPE ? namedType(nullable.type).name.value : undefined;
}

/** The named type inside all lists and non-nulls of a type. */
export function namedType(type: TypeNode): NamedTypeNode {
  return type.kind === Kind.NAMED_TYPE ? type : namedType(type.type);
}
