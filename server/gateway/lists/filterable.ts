/** What `where` can ask of the entities of a list. */
import type { GraphQLResolveInfo } from 'graphql';
import { fieldsIn, filterableIn, type FilteredList } from '#server/declarations/filterable.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { mayBeShortened } from '#server/graph/query/sorted-text.ts';
import { sortForm } from '#server/graph/query/property-indexes.ts';
import { conditionsOf, type Filterable, type Where } from '#server/graph/query/where.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { idOfType } from '../resolvers/arguments.ts';

export type SchemaOfList = Pick<GraphQLResolveInfo, 'schema'>;

/** The result does not keep the operation in memory, so it may outlive it. */
export function filterableOf(
  { declarations, schemaState }: Pick<OperationContext, 'declarations' | 'schemaState'>,
  { schema }: SchemaOfList,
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

/** The conditions of a client. The answer is marked as partial if they compare with more of a text than an index holds. */
export function statedConditions(
  context: Pick<OperationContext, 'markPartial'>,
  asked: Filterable,
  where: Where,
): Conditions {
  const conditions = conditionsOf(asked, where, sortForm);
  if (hasShortenedBound(conditions)) context.markPartial('where');
  return conditions;
}

export function hasShortenedBound(where: Conditions): boolean {
  return where.some((each) => {
    if (each.kind === 'value')
      return /^[<>]/.test(each.operator) && each.values.some((value) => mayBeShortened(value.slice(1)));
    return each.kind === 'any' ? each.of.some(hasShortenedBound) : 'where' in each && hasShortenedBound(each.where);
  });
}
