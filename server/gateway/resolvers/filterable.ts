/** What `where` can ask of the entities of a list, in one operation. */
import type { GraphQLResolveInfo } from 'graphql';
import { filterableIn, type FilteredList } from '#server/declarations/filterable.ts';
import type { Filterable } from '#server/graph/query/where.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { idOfType } from './arguments.ts';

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
