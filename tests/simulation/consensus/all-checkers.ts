import type { Checker } from './evidence.ts';
import { CommittedStays } from './checkers/committed-stays.ts';
import { ConfigurationInForce } from './checkers/configuration-in-force.ts';
import { DurableBeforeAcknowledged } from './checkers/durable-before-acknowledged.ts';
import { ElectionSafety } from './checkers/election-safety.ts';
import { HandOverTakesNothing } from './checkers/hand-over-takes-nothing.ts';
import { LeaderCompleteness } from './checkers/leader-completeness.ts';
import { LogMatching } from './checkers/log-matching.ts';
import { OneVoteATerm } from './checkers/one-vote-a-term.ts';
import { OnlyForward } from './checkers/only-forward.ts';
import { PromisesAreOnDisk } from './checkers/promises-are-on-disk.ts';
import { ReadsAreCurrent } from './checkers/reads-are-current.ts';
import { RestartRemembers } from './checkers/restart-remembers.ts';
import { TermsBeginWithCampaigns } from './checkers/terms-begin-with-campaigns.ts';
import { StateMachineSafety } from './checkers/state-machine-safety.ts';

/** Creates new checkers for each run, because they keep state. */
export function allCheckers(): readonly Checker[] {
  return [
    new ElectionSafety(),
    new OneVoteATerm(),
    new LogMatching(),
    new LeaderCompleteness(),
    new StateMachineSafety(),
    new CommittedStays(),
    new OnlyForward(),
    new DurableBeforeAcknowledged(),
    new RestartRemembers(),
    new ReadsAreCurrent(),
    new TermsBeginWithCampaigns(),
    new ConfigurationInForce(),
    new PromisesAreOnDisk(),
    new HandOverTakesNothing(),
  ];
}
