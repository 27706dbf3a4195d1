/** What `where` can ask of the entities of a list. */
import type { GraphQLResolveInfo } from 'graphql';
import { fieldsIn, filterableIn, type FilteredList } from '#server/declarations/filterable.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { mayBeShortened } from '#server/graph/query/sorted-text.ts';
import type { Filterable } from '#server/graph/query/where.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { idOfType } from '../resolvers/arguments.ts';

/** The result does not keep the operation in memory, so it may outlive it. */
export function filterableOf(
  { declarations, schemaState }: Pick<OperationContext, 'declarations' | 'schemaState'>,
  { schema }: Pick<GraphQLResolveInfo, 'schema'>,
  list: FilteredList,
): Filterable {
  return filterableIn(
    {
      declarations,
      fieldOf: fieldsIn(schema),
      idOf: (id, type) => idOfType(id, type, 'id', declarations),
      isPaired: (type) => schemaState.isPaired(type),
      isComputed: (computation) => schemaState.isComputed(computation),
    },
    list,
  );
}

/** Whether the conditions compare with more of a text than an index holds. */
export function hasShortenedBound(where: Conditions): boolean {
  return where.some((each) => {
    if (each.kind === 'value')
      return /^[<>]/.test(each.operator) && each.values.some((value) => mayBeShortened(value.slice(1)));
    return each.kind === 'any' ? each.of.some(hasShortenedBound) : 'where' in each && hasShortenedBound(each.where);
  });
}
