/** Reads the argument of a call such as `graph.vote({ person, post })`. */
import * as is from '#consensus/collections/checks.ts';
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { directiveOf, directiveText, namedType } from '#server/declarations/type-nodes.ts';
import { declaredAssociation, declaredEntity, idOfType } from '#server/gateway/resolvers/arguments.ts';
import { storedValues } from '#server/gateway/resolvers/typed-operations.ts';
import { propertiesOf } from '#server/gateway/resolvers/input-operations.ts';
import type { Combination, Declarations } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { CombinedParts } from '#server/graph/evaluation/combination-holders.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { mergeProperties } from '#server/graph/json.ts';
import { toStoredNames } from '#server/graph/schema-names.ts';
import { checkedLeaf } from './function-inputs.ts';
import { lookupsOf } from './outline.ts';

/** The combination that a function looks up. Null if a part has no value, so no entity has the combination. Throws GraphError BAD_INPUT. */
export function askedCombination(
  type: string,
  json: string,
  { declarations, known }: { readonly known: KnownDefinitions; readonly declarations: Declarations },
): { readonly combination: Combination; readonly parts: CombinedParts } | null {
  const declaration = declaredEntity(declarations, type);
  const given: unknown = JSON.parse(json);
  const entries = Object.entries(is.record(given) ? given : {});
  const combination = declaration.combinations?.find(
    ({ fields }) => fields.length === entries.length && entries.every(([name]) => fields.includes(name)),
  );
  if (combination === undefined) throw notFoundBy(type, entries, known);
  if (entries.some(([, value]) => value === null)) return null;
  const [values, ends] = [new Map<string, unknown>(), new Map<string, EntityId>()];
  for (const [name, value] of entries) {
    const field = known.field(type, name);
    const stated = directiveText(field && directiveOf(field, 'association'), 'type');
    const leaf = field === undefined || stated !== null ? 'ID' : namedType(field.type).name.value;
    const checked = checkedLeaf(value, leaf, name, known);
    const association = stated === null ? null : declaredAssociation(declarations, stated);
    if (association === null) values.set(name, checked);
    else ends.set(association.type, idOfType(String(checked), association.toType, name, declarations));
  }
  const changes = propertiesOf(storedValues(Object.fromEntries(values), declaration.properties), null);
  const properties = mergeProperties({}, toStoredNames(changes, declaration.properties));
  return { combination, parts: { properties, ends: combination.associations.flatMap((each) => ends.get(each) ?? []) } };
}

function notFoundBy(
  type: string,
  entries: readonly (readonly [string, unknown])[],
  known: KnownDefinitions,
): GraphError {
  const { keys, combinations } = lookupsOf(known.object(type));
  const asked = entries.map(([name]) => name).join(' and ');
  const possible = [...keys, ...combinations.map((parts) => parts.join(' and '))].join(', ');
  return new GraphError(
    'BAD_INPUT',
    `a ${type} is not found by ${asked.slice(0, 200).toWellFormed()}, only by: ${possible}`,
  );
}
