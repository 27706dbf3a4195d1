/**
 * Finds fields that have one name in the answer but cannot be merged. The rule of graphql-js compares all pairs of such fields, and all pairs of
 * fragments: 200 ms for 500 of them. So equal fields are merged first, and the rule runs on what is left. For most documents it need not run.
 */
import { Kind, OverlappingFieldsCanBeMergedRule, print, validate } from 'graphql';
import type { DocumentNode, FieldNode, ObjectFieldNode, GraphQLError, GraphQLSchema, NamedTypeNode } from 'graphql';
import type { SelectionNode, SelectionSetNode } from 'graphql';
import { sortValueNode } from 'graphql/utilities/sortValueNode.js';

/** A field, with the type condition of the innermost fragment around it. */
interface Selected {
  readonly field: FieldNode;
  readonly on: NamedTypeNode | undefined;
}

/** The document must be within the limits and meet `validationRules`, since its fragments are followed. */
export function fieldConflicts(
  schema: GraphQLSchema,
  document: DocumentNode,
  maxErrors: number,
): readonly GraphQLError[] {
  const fragments = new Map(
    document.definitions
      .filter((each) => each.kind === Kind.FRAGMENT_DEFINITION)
      .map((each) => [each.name.value, each]),
  );
  let mayConflict = false;

  const selectedIn = ({ selections }: SelectionSetNode, on?: NamedTypeNode): Selected[] =>
    selections.flatMap((selection) => {
      if (selection.kind === Kind.FIELD) return [{ field: selection, on }];
      const fragment = selection.kind === Kind.INLINE_FRAGMENT ? selection : fragments.get(selection.name.value);
      return fragment === undefined ? [] : selectedIn(fragment.selectionSet, fragment.typeCondition ?? on);
    });

  const merged = (sets: readonly SelectionSetNode[]): SelectionSetNode => {
    const selections: SelectionNode[] = [];
    const selected = sets.flatMap((set) => selectedIn(set));
    for (const namesakes of groups(selected, ({ field }) => (field.alias ?? field.name).value)) {
      const kinds = groups(namesakes, ({ on }) => on?.name.value)
        // Two different fields of one type are a conflict already.
        .flatMap((ofType) => groups(ofType, ({ field }) => callOf(field)).slice(0, 2));
      mayConflict ||= kinds.length > 1;
      for (const equal of kinds) {
        const [{ field, on }] = equal;
        const inner = equal.flatMap((each) => each.field.selectionSet ?? []);
        const one = inner.length === 0 ? field : { ...field, selectionSet: merged(inner) };
        selections.push(
          on === undefined ? one : { kind: Kind.INLINE_FRAGMENT, typeCondition: on, selectionSet: setOf([one]) },
        );
      }
    }
    return setOf(selections);
  };

  const definitions = document.definitions
    .filter((each) => each.kind === Kind.OPERATION_DEFINITION)
    .map((operation) => ({ ...operation, selectionSet: merged([operation.selectionSet]) }));
  if (!mayConflict) return [];
  return validate(schema, { kind: Kind.DOCUMENT, definitions }, [OverlappingFieldsCanBeMergedRule], { maxErrors });
}

const setOf = (selections: readonly SelectionNode[]): SelectionSetNode => ({ kind: Kind.SELECTION_SET, selections });

type Group = [Selected, ...Selected[]];

/** The key of a single field is not computed. */
function groups(all: readonly Selected[], keyOf: (selected: Selected) => string | undefined): Group[] {
  const found = new Map<string | undefined, Group>();
  for (const selected of all) {
    const key = all.length === 1 ? undefined : keyOf(selected);
    const group = found.get(key);
    if (group === undefined) found.set(key, [selected]);
    else group.push(selected);
  }
  return [...found.values()];
}

/** The same for equal arguments, whatever their order. */
function callOf({ name, arguments: given = [] }: FieldNode): string {
  if (given.length === 0) return name.value;
  const fields = given.map((argument): ObjectFieldNode => ({ ...argument, kind: Kind.OBJECT_FIELD }));
  return name.value + print(sortValueNode({ kind: Kind.OBJECT, fields }));
}
