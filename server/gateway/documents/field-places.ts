import { Kind, type DocumentNode, type FieldNode, type SelectionSetNode } from 'graphql';
import type { FieldPlace } from '../context/explain-lists.ts';

/** Where each field stands in a document. Its path has the names of the fields that lead to it: from the root, or from the type of its fragment. */
export function fieldPlacesIn({ definitions }: DocumentNode): ReadonlyMap<FieldNode, FieldPlace> {
  const places = new Map<FieldNode, FieldPlace>();
  const walk = (prefix: string, parent: FieldPlace | null, set: SelectionSetNode | undefined): void => {
    for (const selection of set?.selections ?? []) {
      if (selection.kind === Kind.INLINE_FRAGMENT) walk(prefix, parent, selection.selectionSet);
      if (selection.kind !== Kind.FIELD) continue;
      const place = {
        field: prefix + selection.name.value,
        line: selection.loc?.startToken.line ?? 1,
        position: places.size,
        parent,
      };
      places.set(selection, place);
      walk(`${place.field}.`, place, selection.selectionSet);
    }
  };
  for (const each of definitions) {
    if (each.kind === Kind.OPERATION_DEFINITION) walk('', null, each.selectionSet);
    if (each.kind === Kind.FRAGMENT_DEFINITION) walk(`${each.typeCondition.name.value}.`, null, each.selectionSet);
  }
  return places;
}
