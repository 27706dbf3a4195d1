/** What `where` can ask of the entities of a list, in one operation. */
import type { GraphQLResolveInfo } from 'graphql';
import { filterableIn, type FilteredList } from '#server/declarations/filterable.ts';
import type { AssociationDeclaration } from '#server/graph/declarations.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { IndexedList } from '#server/graph/query/indexed-query.ts';
import type { Filterable } from '#server/graph/query/where.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { idOfType } from './arguments.ts';
import { isIntact } from '../rules/schema-history.ts';

export type SchemaOfList = Pick<GraphQLResolveInfo, 'schema'>;

export function filterableOf(
  context: Pick<OperationContext, 'declarations' | 'isPaired' | 'isComputed'>,
  { schema }: SchemaOfList,
  list: FilteredList,
): Filterable {
  const { declarations } = context;
  return filterableIn(
    {
      declarations,
      schema,
      idOf: (id, type) => idOfType(id, type, 'id', declarations),
      isPaired: (type) => context.isPaired(type),
      isComputed: (computation) => context.isComputed(computation),
    },
    list,
  );
}

/** The list of an entity, as queries name it. */
export function indexedListOf(
  context: Pick<OperationContext, 'isPaired' | 'storedSchema'>,
  from: EntityId,
  declaration: AssociationDeclaration,
): IndexedList {
  return { from, association: declaration.type, isIntact: isIntact(context, declaration) };
}
