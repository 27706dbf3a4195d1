/** What `where` can ask of the entities of a list, from the schema and the declarations. `typed/filters.ts` makes the inputs for it. */
import { isInterfaceType, isObjectType, type FieldDefinitionNode, type GraphQLSchema } from 'graphql';
import { directiveOf } from './type-nodes.ts';
import { operatorName, operators } from '#schema/logical-operators.ts';
import type { AssociationDeclaration, Declarations } from '#server/graph/declarations.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { GraphError } from '#server/graph/errors.ts';
import { entityTypeName, shownProperties } from '#server/graph/schema-names.ts';
import { ThroughConditions } from '#server/graph/query/through-conditions.ts';
import { listProperties, type Filterable, type Meaning } from '#server/graph/query/where.ts';
import { associationOf } from './schema-context.ts';

interface FilterContext extends Pick<Filterable, 'isComputed'> {
  /** They are incomplete while the schema is read. Conditions can then name no field with `@through`. */
  readonly declarations: Declarations | Pick<Declarations, 'entities' | 'associations'>;
  /** By the names of the schema. */
  readonly fieldOf: (type: string, field: string) => Pick<FieldDefinitionNode, 'directives'> | undefined;
  readonly idOf: (id: string, type: string) => EntityId;
  /** Whether every association of the type has its inverse. */
  readonly isPaired: (type: AssociationType) => boolean;
}

export interface FilteredList {
  readonly type: string;
  /** By which the entities are in the list. Null: the list has all entities of the type. */
  readonly association: AssociationDeclaration | null;
}

export function filterableIn(context: FilterContext, { type, association }: FilteredList): Filterable {
  const { declarations, fieldOf, isComputed } = context;
  // A single association has no index: it leads to one entity.
  const list = association?.single === true ? null : association;
  const properties = listProperties(declarations.entities.get(type), list);
  const shown = entityTypeName(declarations, type);
  const isTaken = (name: string): boolean => fieldOf(shown, name) !== undefined || isInOwnFilter(list, name);
  const meaningOf = (name: string): Meaning => {
    const operator = operators.find((each) => operatorName(each, isTaken) === name);
    if (operator !== undefined) return { kind: operator };
    if (name === 'id') return { kind: 'id', idOf: (id) => context.idOf(id, type) };
    if (directiveOf(fieldOf(shown, name) ?? {}, 'through') !== undefined) return throughMeaning(context, type, name);
    const declaration = associationOf(declarations, fieldOf(shown, name));
    if (declaration === undefined) throw new GraphError('BAD_INPUT', `there is no property ${name}`);
    const { inverse, toType } = declaration;
    return {
      kind: 'association',
      declaration,
      inverse: inverse !== null && context.isPaired(declaration.type) ? inverse : null,
      target: () => filterableIn(context, { type: toType, association: declaration }),
    };
  };
  return { properties, meaningOf, isComputed };
}

function throughMeaning(context: FilterContext, type: string, name: string): Meaning {
  const { declarations, isPaired } = context;
  const field = 'digest' in declarations ? declarations.through?.get(type)?.get(name) : undefined;
  if (field === undefined || !('digest' in declarations))
    throw new GraphError('BAD_INPUT', `${name} has @through, so the conditions of a schema cannot name it`);
  const conditions = new ThroughConditions({ declarations, isPaired }, field);
  return {
    kind: 'through',
    some: (where, isListed) => conditions.some(where, isListed),
    target: () => filterableIn(context, { type: field.itemType, association: null }),
  };
}

export function fieldsIn(schema: GraphQLSchema): FilterContext['fieldOf'] {
  return (name, field) => {
    const type = schema.getType(name);
    const fields = isObjectType(type) || isInterfaceType(type) ? type.getFields() : {};
    return Object.hasOwn(fields, field) ? (fields[field]?.astNode ?? {}) : undefined;
  };
}

/** Only lists with an index on a property of their associations have a filter of their own. */
function isInOwnFilter(list: AssociationDeclaration | null, name: string): boolean {
  if (!list?.properties) return false;
  const properties = shownProperties(list.properties.properties);
  return properties.has(name) && properties.values().some(({ isIndexed }) => isIndexed === true);
}
