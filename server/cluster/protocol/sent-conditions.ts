/** Conditions in messages. */
import * as is from '#consensus/collections/checks.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { indexOperators } from '#server/graph/query/operators.ts';
import { type Condition, type Conditions } from '#server/graph/query/indexed-query.ts';

const isCondition: is.Check<Condition> = is.variants('kind', {
  value: {
    property: is.string,
    isOfAssociation: is.optional(is.flag),
    operator: is.oneOf(indexOperators),
    values: is.listOf(is.string),
  },
  deleting: {},
  ids: { ids: is.listOf(is.branded<EntityId>(is.count)) },
  type: { type: is.string },
  time: { since: is.orNull(is.number), until: is.orNull(is.number) },
  words: {
    type: is.string,
    text: is.string,
    isRanked: is.flag,
    ofPosts: is.optional(is.flag),
  },
  any: { of: is.listOf(isWhere) },
  not: { where: isWhere },
  associated: {
    association: is.string,
    inverse: is.orNull(is.string),
    type: is.string,
    where: isWhere,
    newest: is.optional((value): value is 1 => value === 1),
    isShared: is.optional(is.flag),
  },
});

/** Conditions can hold others. */
export function isWhere(value: unknown): value is Conditions {
  return Array.isArray(value) && value.every(isCondition);
}
