import { blockedRoles, shedEntries } from './bans.ts';
import { upwardCascades } from './cascades.ts';
import type { Finding } from './finding.ts';
import { forgedAuthors, misplacedEntities } from './foreign-writes.ts';
import { publicFiles, publishingDeletions } from './leaks.ts';
import { hiddenEnds, otherEntries } from './loose-ends.ts';
import { chosenNames, escalatedRights, escalatedRoles } from './own-escalations.ts';
import { rightsIn } from './rights.ts';
import type { Search } from './search.ts';

export function findingsOf(search: Search): readonly Finding[] {
  if (search.empty.declarations.rules === undefined) return [...upwardCascades(search)];
  const rights = rightsIn(search);
  const finders = [
    escalatedRoles,
    chosenNames,
    otherEntries,
    escalatedRights,
    shedEntries,
    forgedAuthors,
    misplacedEntities,
    blockedRoles,
    hiddenEnds,
    upwardCascades,
    publishingDeletions,
    publicFiles,
  ];
  return finders.flatMap((find) => [...find(search, rights)]);
}
