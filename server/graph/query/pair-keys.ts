/**
 * Finds an entry of a list by a unique combination. With `@unique(fields: ["group", "person"])`, one key leads to Ada's membership in a group, however
 * many members that has, and however many groups she is in.
 */
import { keyOfValues } from '../combinations.ts';
import type { Declarations } from '../declarations.ts';
import type { EntityId } from '../identifiers.ts';
import { mix } from '../mix.ts';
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

/** The condition with the pair whose keys find its matches, if there is one. */
export function withPair({ pairs }: Pick<Declarations, 'pairs'>, condition: AssociatedCondition): AssociatedCondition {
  const pair = pairs?.find((each) => namedEnd(condition, each) !== undefined);
  return pair === undefined ? condition : { ...condition, pair };
}

/** The key of the entry that belongs to the owner of the list and to one of `namedEnd`. */
export function pairKey(
  { inverse }: AssociatedCondition,
  { associations }: UniquePair,
  { owner, end }: { readonly owner: EntityId; readonly end: EntityId },
): string {
  const [first, second] = associations[0] === inverse ? [owner, end] : [end, owner];
  const slot = mix(mix(first) ^ second) & (recentKeys.length - 1);
  const known = recentKeys[slot];
  if (known?.first === first && known.second === second) return known.key;
  return (recentKeys[slot] = { first, second, key: keyOfValues([first, second]) }).key;
}

/** A key is a SHA-256, and the rules and lists of one request ask for the same few again and again. */
const recentKeys = Array.from({ length: 1_024 }, () => ({ first: 0, second: 0, key: '' }));
