/** The root fields of an operation, including those in fragments. */
import { Kind, type SelectionSetNode, type DocumentNode, type FieldNode, type FragmentDefinitionNode } from 'graphql';

/** The document must be validated, so that no fragment contains itself. */
export function* rootFields({ selections }: SelectionSetNode, document: DocumentNode): IterableIterator<FieldNode> {
  for (const selection of selections) {
    if (selection.kind === Kind.FIELD) yield selection;
    else if (selection.kind === Kind.INLINE_FRAGMENT) yield* rootFields(selection.selectionSet, document);
    else {
      const fragment = fragmentOf(document, selection.name.value);
      if (fragment !== undefined) yield* rootFields(fragment.selectionSet, document);
    }
  }
}

/** The fragment of this name. In a validated document, every fragment that is used exists. */
export function fragmentOf({ definitions }: DocumentNode, name: string): FragmentDefinitionNode | undefined {
  return definitions.find(
    (definition) => definition.kind === Kind.FRAGMENT_DEFINITION && definition.name.value === name,
  ) as FragmentDefinitionNode | undefined;
}

/** The key of a field in the response. */
export function responseKeyOf({ alias, name }: FieldNode): string {
  return (alias ?? name).value;
}
