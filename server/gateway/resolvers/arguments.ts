/** Checks the arguments of clients. Every error message names the argument, the values that are allowed, and the value that was sent. */
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { isOneOf } from '#server/graph/declarations.ts';
import type { AssociationDeclaration, Declarations, EntityDeclaration } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { listLengthDefault, listLengthMax } from '#server/graph/limits.ts';
import { entityTypeName, typeNamed } from '#server/graph/schema-names.ts';

export function pageLength(first: number | null | undefined, name = 'first'): number {
  if (first === null || first === undefined) return listLengthDefault;
  if (first < 0 || first > listLengthMax)
    throw new GraphError('BAD_INPUT', `${name} must be from 0 to ${listLengthMax}, not ${first}`);
  return first;
}

/**
 * The entity that a global id stands for. It must be of this type, or one of several (`joinTypes`). `declarations`: needed if types
 * may have been renamed, for the error message.
 */
export function idOfType(id: string, type: string, name: string, declarations?: Declarations): EntityId {
  const decoded = decodeGlobalId(id, name);
  if (isOneOf(type, decoded.type)) return decoded.id;
  const [wanted, found] = [type, decoded.type].map((each) =>
    declarations === undefined ? each : entityTypeName(declarations, each),
  );
  throw new GraphError(
    'BAD_INPUT',
    `${name} must be the id of a ${wanted}; ${JSON.stringify(id)} is the id of a ${found}`,
  );
}

/** Returns the list unless it is too long. */
export function boundedList<Item>(items: readonly Item[], name: string): readonly Item[] {
  if (items.length > listLengthMax)
    throw new GraphError('BAD_INPUT', `${name} must hold at most ${listLengthMax}, not ${items.length}`);
  return items;
}

export function declaredEntity(declarations: Declarations, type: string): EntityDeclaration {
  return declared(declarations.entities, type, 'an entity type');
}

export function declaredAssociation(declarations: Declarations, type: string): AssociationDeclaration {
  return declared(declarations.associations, type, 'an association type');
}

/** Finds a declaration by its name in the schema, present or former. */
function declared<Declaration extends { readonly type: string; readonly renamed?: string }>(
  all: ReadonlyMap<string, Declaration>,
  name: string,
  what: string,
): Declaration {
  const declaration = typeNamed(all, name);
  if (declaration !== undefined) return declaration;
  const known = [...all.values()].map(({ type, renamed = type }) => renamed);
  const there = known.toSorted().join(', ');
  throw new GraphError('BAD_INPUT', `${JSON.stringify(name.slice(0, 100))} is not ${what}; there are ${there}`);
}
