import { checkHistory } from '#tests/support/checkers/linearizability.ts';
import { registerModel } from '#tests/support/checkers/linearizability-models.ts';
import type { FaultRunReport } from './fault-run.ts';
import { initialValue, type RegisterOperation } from './register-clients.ts';

import { describeSoak, soakFailures, type SoakStats, soakStats } from './check-soak.ts';
export interface CheckedRun {
  /** The report for people. */
  readonly lines: readonly string[];
  /** Empty if the run passed. */
  readonly failures: readonly string[];
  readonly lost: number;
  readonly doubled: number;
  readonly acknowledged: number;
  readonly faults: number;
  readonly operations: number;
  readonly notLinearizable: number;
  /** Measurements of a soak run, otherwise null. */
  readonly soak: SoakStats | null;
}

export function checkRun(report: FaultRunReport): CheckedRun {
  const { checks, agreement, history, bot } = report;
  const lost = new Set(checks.flatMap((check) => check.lost)).size;
  const doubled = new Set(checks.flatMap((check) => check.doubled)).size;
  const acknowledged = checks[0]?.acknowledged ?? 0;
  const operations = history.filter(({ output }) => output !== null).length;
  const broken = brokenRegisters(history);
  const soak = report.samples.length === 0 ? null : soakStats(report.samples);
  const failures = [
    ...(lost > 0 ? [`${lost} acknowledged mutations are lost`] : []),
    ...(doubled > 0 ? [`${doubled} mutations took effect twice`] : []),
    ...broken,
    ...agreement.differences,
    ...report.unexplainedExits,
    ...(soak === null ? [] : soakFailures(soak)),
    // A run in which nothing happened proves nothing.
    ...(report.faults === 0 ? ['no fault could be injected'] : []),
    ...(acknowledged === 0 || operations === 0 || bot.committed === 0
      ? ['at least one client never got an answer']
      : []),
  ];
  const lines = [
    `${report.faults} faults (${report.notInjected} could not be injected), ${report.explainedExits} ends of nodes with a broken disk`,
    `${acknowledged} mutations acknowledged of ${checks[0]?.sent ?? 0} sent: ${lost} lost, ${doubled} doubled`,
    `${operations} operations on registers answered, ${history.length - operations} not: ${broken.length} registers not linearizable`,
    `the bot: ${bot.committed} committed of ${bot.sent}, ${bot.unanswered} unanswered`,
    `${agreement.entities} entities and ${agreement.associations} associations: ${agreement.differences.length} differences between nodes, database, counts and inverses`,
    `longest silence ${Math.round(report.longestSilenceMs)} ms`,
    ...(soak === null ? [] : describeSoak(soak)),
  ];
  return {
    lines,
    failures,
    lost,
    doubled,
    acknowledged,
    faults: report.faults,
    operations,
    notLinearizable: broken.length,
    soak,
  };
}

/** Describes each register whose history is not linearizable, or is too complex to check. */
function brokenRegisters(history: readonly RegisterOperation[]): readonly string[] {
  return [...Map.groupBy(history, ({ register }) => register)].flatMap(([register, operations]) => {
    const check = checkHistory(registerModel(initialValue), operations);
    if (check.kind === 'linearizable') return [];
    const why =
      check.kind === 'undecided' ? 'could not be checked, because too many operations overlap' : check.explanation;
    return [`register ${register}: ${why}`];
  });
}
