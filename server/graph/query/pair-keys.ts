/**
 * Finds an entry of a list by a unique combination. With `@unique(fields: ["group", "person"])`, one key leads to Ada's membership in a group, however
 * many members that has, and however many groups she is in.
 */
import { keyOfValues } from '../combinations.ts';
import type { EntityId } from '../identifiers.ts';
import type { AssociatedCondition, UniquePair } from './indexed-query.ts';

/** The entities that the condition names at the far end of the pair, such as Ada. Undefined: the pair does not find the entries of its list. */
export function namedEnd(
  { inverse, type, where, newest }: AssociatedCondition,
  pair: UniquePair,
): readonly EntityId[] | undefined {
  if (type !== pair.type || newest !== undefined || inverse === null || !pair.associations.includes(inverse)) return;
  const far = pair.associations.find((each) => each !== inverse);
  return where
    .flatMap((each) => (each.kind === 'associated' && each.association === far ? each.where : []))
    .find((each) => each.kind === 'ids')?.ids;
}

/** The key of the entry that belongs to the owner of the list and to one of `namedEnd`. */
export function pairKey(
  { inverse }: AssociatedCondition,
  { associations }: UniquePair,
  { owner, end }: { readonly owner: EntityId; readonly end: EntityId },
): string {
  return keyOfValues(associations.map((each) => (each === inverse ? owner : end)));
}
