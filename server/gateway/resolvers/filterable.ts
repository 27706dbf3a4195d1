/** What `where` can ask of the entities of a list, from the schema and the declarations. `server/declarations/typed/filters.ts` makes the inputs for it. */
import { isInterfaceType, isObjectType, type GraphQLResolveInfo } from 'graphql';
import { directiveOf, directiveText } from '#server/declarations/type-nodes.ts';
import { operatorName, operators } from '#schema/logical-operators.ts';
import type { AssociationDeclaration } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import { entityTypeName, shownProperties, typeNamed } from '#server/graph/schema-names.ts';
import { listProperties, type Filterable, type Meaning } from '#server/graph/query/where.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { idOfType } from './arguments.ts';

export type SchemaOfList = Pick<GraphQLResolveInfo, 'schema'>;

/** `association`: by which the entities are in the list; null: the list has all entities of the type. */
export function filterableOf(
  context: Pick<OperationContext, 'declarations' | 'isPaired' | 'isComputed'>,
  info: SchemaOfList,
  { type, association }: { readonly type: string; readonly association: AssociationDeclaration | null },
): Filterable {
  const { declarations } = context;
  // A single association has no index: it leads to one entity.
  const list = association?.single === true ? null : association;
  const properties = listProperties(declarations.entities.get(type), list);
  const shown = info.schema.getType(entityTypeName(declarations, type));
  const fields = isObjectType(shown) || isInterfaceType(shown) ? shown.getFields() : {};
  const ofAssociation = shownProperties(list?.properties?.properties ?? new Map());
  // Only lists with such an index have a filter of their own.
  const hasOwnFilter = [...ofAssociation.values()].some(({ isIndexed }) => isIndexed === true);
  const isTaken = (name: string): boolean => Object.hasOwn(fields, name) || (hasOwnFilter && ofAssociation.has(name));
  const meaningOf = (name: string): Meaning => {
    const operator = operators.find((each) => operatorName(each, isTaken) === name);
    if (operator !== undefined) return { kind: operator };
    if (name === 'id') return { kind: 'id', idOf: (id) => idOfType(id, type, 'id', declarations) };
    const stated = directiveText(directiveOf(fields[name]?.astNode ?? {}, 'association'), 'type');
    const declaration = stated === null ? undefined : typeNamed(declarations.associations, stated);
    if (declaration === undefined) throw new GraphError('BAD_INPUT', `there is no property ${name}`);
    const { inverse, toType } = declaration;
    return {
      kind: 'association',
      declaration,
      inverse: inverse !== null && context.isPaired(declaration.type) ? inverse : null,
      target: () => filterableOf(context, info, { type: toType, association: declaration }),
    };
  };
  return { properties, meaningOf, isComputed: (computation) => context.isComputed(computation) };
}
