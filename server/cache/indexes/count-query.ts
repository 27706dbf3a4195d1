/** Counts the entities of a list or a type that meet conditions. It must agree with `countBranch` in `server/store/index-branches.ts`. */
import type { Condition, IndexedCountQuery } from '#server/graph/query/indexed-query.ts';
import type { IndexRead } from './index-read.ts';
import { countOfMatches } from './matching.ts';
import { planOf, type Attempt } from './planner.ts';

export function countOfList(read: IndexRead, query: IndexedCountQuery, attempt: Attempt): number {
  const { type, within, where } = query;
  if (where.length === 0 && within?.isIntact === true) return read.storedCount(within) ?? 0;
  // The few entities that are left out by their ids are subtracted, so that the others need not be checked.
  const excluding = where.find((each) => each.kind === 'not' && each.where.some(isNaming));
  if (excluding?.kind === 'not') {
    const others = where.filter((each) => each !== excluding);
    const all = countOfList(read, { ...query, where: others }, others.length === 0 ? 'own' : attempt);
    const { source } = read;
    const excluded = countOfList(read, { ...query, where: [...others, ...excluding.where] }, 'few');
    read.source = source;
    return all - excluded;
  }
  return countOfMatches(
    read,
    planOf(read, { type, within, where, order: null, after: null, length: Infinity }, attempt),
  );
}

function isNaming({ kind }: Condition): boolean {
  return kind === 'ids';
}
