/**
 * Simplifies the conditions on the entries of one list. Take the memberships of a group under the rule `person` or `group.owner`. The second part is the
 * same for all entries, so it is decided once. The key of the unique combination then names the only entry that can meet the first.
 */
import { isAboutEdge } from '#server/graph/query/indexed-query.ts';
import type { AssociatedCondition, Conditions, IndexedList } from '#server/graph/query/indexed-query.ts';
import { namedKey, withCombination } from '#server/graph/query/named-keys.ts';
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
    return [condition];
  };
  const withHolder = (all: Conditions): MaybePromise<Conditions> => {
    if (all.some(({ kind }) => kind === 'ids')) return all;
    const named = namedKey(withCombination(declarations, associated(list, back.type, all)));
    const key = named?.at(from);
    if (named === undefined || key === undefined) return all;
    const holder = reader.unique(named.combination.space, key);
    return andThen(holder, (id): Conditions => (id === null ? never : [{ kind: 'ids', ids: [id] }, ...all]));
  };
  const narrowed = (all: Conditions): MaybePromise<Conditions> => {
    const parts = all.map((each): MaybePromise<Conditions> => {
      if (each.kind === 'any') return andThen(allOf(each.of.map(narrowed)), anyOf);
      if (each.kind === 'not') return andThen(narrowed(each.where), not);
      return each.kind === 'associated' ? ofAssociation(each) : [each];
    });
    return andThen(allOf(parts), (known) => {
      if (known.some(isNever)) return never;
      return withHolder(known.every((each, nth) => each.length === 1 && each[0] === all[nth]) ? all : known.flat());
    });
  };
  return narrowed(where);
}
