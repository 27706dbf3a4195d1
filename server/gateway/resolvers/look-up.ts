/** The query that finds one entity of a type: by its id, a unique property or a unique combination. */
import type { InputField } from '#server/declarations/typed/input-fields.ts';
import { combinedKey, listText } from '#server/graph/combinations.ts';
import { keySpaces, type Combination, type EntityDeclaration } from '#server/graph/declarations.ts';
import type { Association, Entity, JsonValue } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { toStoredNames } from '#server/graph/schema-names.ts';
import { hasKeysOf } from '#server/graph/stored-schema.ts';
import { allOf, andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { declaredAssociation, declaredEntity, idOfType } from './arguments.ts';
import { entityByValue } from './queries.ts';
import type { Resolver } from './resolver.ts';

type Arguments = Readonly<Record<string, JsonValue | undefined>>;

/** A unique property or a combination, with the arguments that give it. */
type Way = Combination | { readonly space: string; readonly fields: readonly [string] };

const waysOf = oncePer((declaration: EntityDeclaration): readonly Way[] => [
  ...keySpaces(declaration).map(({ space, property }): Way => {
    return { space, fields: [declaration.properties.get(property)?.renamed ?? property] };
  }),
  ...(declaration.combinations ?? []),
]);

/** For messages: `a slug or a project and number`. */
export function waysText(declaration: EntityDeclaration): string {
  return waysOf(declaration)
    .map(({ fields }) => `a ${listText(fields)}`)
    .join(' or ');
}

/** `name`: that of the type in the schema. */
export function lookUp(name: string, inputs: readonly InputField[]): Resolver {
  return (_, args: Arguments, context) => {
    const { declarations, reader } = context;
    const declaration = declaredEntity(declarations, name);
    const ways = waysOf(declaration);
    // An app may have given the query further arguments.
    const given = Object.keys(args).filter(
      (each) => args[each] !== null && args[each] !== undefined && ways.some(({ fields }) => fields.includes(each)),
    );
    const { id = null } = args;
    if (typeof id === 'string' && given.length === 0)
      return reader.entity(idOfType(id, declaration.type, 'id', declarations));
    const way = ways.find(
      ({ fields }) => fields.length === given.length && fields.every((each) => given.includes(each)),
    );
    if (id !== null || way === undefined)
      throw new GraphError('BAD_INPUT', `give either an id or ${waysText(declaration)}`);
    if ('associations' in way) return entityByCombination(context, way, { declaration, inputs, args });
    return entityByValue(context, way.space, textOf(args[way.fields[0]]));
  };
}

/** An entity that is hidden, or has a hidden part, is answered like a missing one. */
function entityByCombination(
  context: OperationContext,
  combination: Combination,
  {
    declaration,
    inputs,
    args,
  }: { readonly declaration: EntityDeclaration; readonly inputs: readonly InputField[]; readonly args: Arguments },
): MaybePromise<Entity | null> {
  const { declarations, reader } = context;
  const values: Record<string, JsonValue> = {};
  const edges: Pick<Association, 'type' | 'to'>[] = [];
  for (const input of inputs) {
    const name = input.node.name.value;
    if (!combination.fields.includes(name)) continue;
    if (input.kind === 'property') values[name] = args[name] ?? null;
    else {
      const { type, toType } = declaredAssociation(declarations, input.association);
      edges[combination.associations.indexOf(type)] = {
        type,
        to: idOfType(textOf(args[name]), toType, name, declarations),
      };
    }
  }
  const properties = toStoredNames(values, declaration.properties);
  const key = combinedKey(combination, declaration, { properties, ends: edges.map(({ to }) => to) });
  const found = andThen(key === null ? null : reader.unique(combination.space, key), (id) => {
    if (id === null) return null;
    const seen = allOf(edges.map(({ type, to }) => reader.association(id, type, to)));
    return andThen(seen, (each) => (each.includes(null) ? null : reader.entity(id)));
  });
  return andThen(found, (entity) => entity ?? absent(context, combination));
}

/** A missing key proves nothing while the keys are built. */
function absent(context: OperationContext, combination: Combination): null {
  const stored = context.storedSchema();
  if (stored === null || hasKeysOf(stored, combination)) return null;
  throw new GraphError(
    'DATABASE_BEHIND',
    `the keys of ${listText(combination.fields)} are still being built, which begins when every node runs with this schema: try again`,
  );
}

/** GraphQL has checked the type of the argument. */
function textOf(value: JsonValue | undefined): string {
  return typeof value === 'string' ? value : '';
}
