import type { Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';
import { typeNamed } from '#server/graph/schema-names.ts';

/** The stored types of the lists that `along` names, in a deletion or a download. Throws BAD_INPUT. */
export function listsAlong({ associations }: Declarations, names: readonly string[]): readonly AssociationType[] {
  return [...new Set(names)].map((name) => {
    const declared = typeNamed(associations, name);
    if (declared) return declared.type;
    throw new GraphError('BAD_INPUT', `along: there is no association type ${name.slice(0, 200)}`);
  });
}
