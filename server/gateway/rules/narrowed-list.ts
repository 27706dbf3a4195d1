/**
 * Simplifies the conditions on the entries of one list. Take the memberships of a group under the rule `person` or `group.owner`. The second part is the
 * same for all entries, so it is decided once. The key of the unique pair then names the only entry that can meet the first.
 */
import type { EntityId } from '#server/graph/identifiers.ts';
import { isAboutEdge } from '#server/graph/query/indexed-query.ts';
import type { AssociatedCondition, Conditions, IndexedList } from '#server/graph/query/indexed-query.ts';
import { namedEnd, pairKey } from '#server/graph/query/pair-keys.ts';
import { associated } from '#server/graph/query/where.ts';
import { anyOf, followsAssociation, isNever, never, not } from '#server/graph/rules/logic.ts';
import { allOf, andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { AuthorizerOptions } from './read-authorizer.ts';
import { ScannedReader } from './scanned-reader.ts';

/** The same entries meet the result. */
export function narrowedInList(
  { reader, declarations, history }: Omit<AuthorizerOptions, 'actor'>,
  { from, association }: IndexedList,
  where: Conditions,
): MaybePromise<Conditions> {
  const list = declarations.associations.get(association);
  const back = declarations.associations.get(list?.inverse ?? '');
  if (!list || !back?.single || !followsAssociation(where)) return where;
  if (!history.isPaired(association) || history.wasList(back.type)) return where;

  const ofAssociation = (condition: AssociatedCondition): MaybePromise<Conditions> => {
    if (condition.association === back.type && !condition.where.some(isAboutEdge))
      return andThen(new ScannedReader(reader, declarations).holdsFor(from, condition.where), (holds) =>
        holds ? [] : never,
      );
    const search = associated(list, back.type, [condition]);
    for (const pair of declarations.pairs ?? []) {
      const [end, other] = namedEnd(search, pair) ?? [];
      if (end === undefined || other !== undefined) continue;
      const onlyAt = (id: EntityId | null): Conditions =>
        id === null ? never : [{ kind: 'ids', ids: [id] }, condition];
      return andThen(reader.unique(pair.space, pairKey(search, pair, { owner: from, end })), onlyAt);
    }
    return [condition];
  };
  const narrowed = (all: Conditions): MaybePromise<Conditions> => {
    const parts = all.map((each): MaybePromise<Conditions> => {
      if (each.kind === 'any') return andThen(allOf(each.of.map(narrowed)), anyOf);
      if (each.kind === 'not') return andThen(narrowed(each.where), not);
      return each.kind === 'associated' ? ofAssociation(each) : [each];
    });
    return andThen(allOf(parts), (known) => {
      if (known.some(isNever)) return never;
      return known.every((each, nth) => each.length === 1 && each[0] === all[nth]) ? all : known.flat();
    });
  };
  return narrowed(where);
}
