import { AcknowledgedIsKept } from './acknowledged-is-kept.ts';
import { AppliedOnlyForward } from './applied-only-forward.ts';
import { CachesAreTrue } from './caches-are-true.ts';
import { ChangesAreWhole } from './changes-are-whole.ts';
import type { ClusterChecker } from './cluster-observation.ts';
import { CopiesGetOneAnswer } from './copies-get-one-answer.ts';
import { DatabaseIsTheReplay } from './database-is-the-replay.ts';
import { DeletionsEnd } from './deletions-end.ts';
import { ExactlyOnce } from './exactly-once.ts';
import { FillsAreTrueAtTheirIndex } from './fills-are-true-at-their-index.ts';
import { IdsAreUnique } from './ids-are-unique.ts';
import { ListsCountsAndInversesAgree } from './lists-counts-and-inverses-agree.ts';
import { LogTimeOnlyForward } from './log-time-only-forward.ts';
import { OneWriterAnEpoch } from './one-writer-an-epoch.ts';
import { OwnerLeads } from './owner-leads.ts';
import { ReadsAreOfOneMoment } from './reads-are-of-one-moment.ts';
import { RejectedIsNotDone } from './rejected-is-not-done.ts';
import { StatusMatchesTheLog } from './status-matches-the-log.ts';

/**
 * Creates new checkers for each run, because they keep state. The checkers of the log run first, since the others rely on
 * it.
 */
export function allClusterCheckers(): readonly ClusterChecker[] {
  return [
    new ExactlyOnce(),
    new LogTimeOnlyForward(),
    new IdsAreUnique(),
    new ListsCountsAndInversesAgree(),
    new AppliedOnlyForward(),
    new OneWriterAnEpoch(),
    new OwnerLeads(),
    new DatabaseIsTheReplay(),
    new FillsAreTrueAtTheirIndex(),
    new CachesAreTrue(),
    new AcknowledgedIsKept(),
    new RejectedIsNotDone(),
    new CopiesGetOneAnswer(),
    new ReadsAreOfOneMoment(),
    new StatusMatchesTheLog(),
    new ChangesAreWhole(),
    new DeletionsEnd(),
  ];
}
