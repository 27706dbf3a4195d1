import { isAtLeast } from '#consensus/core/state/log-index.ts';
import type { RecoveredLog } from '#consensus/storage/log-storage.ts';
import { Violation, type Observation, type Checker } from '../evidence.ts';
import { ShadowLog } from '../shadow-log.ts';

/**
 * A node restarts with everything that its log acknowledged, and with a prefix of the remaining writes. If its disk
 * damaged something, it starts with its term and vote, and either with all entries or with the knowledge of how far
 * they reached.
 */
export class RestartRemembers implements Checker {
  readonly property = 'a restart remembers';

  check({ witness }: Observation): void {
    const { recovered } = witness.cycle;
    if (recovered === null) return;
    const possible = new ShadowLog({
      hardState: witness.durable.hardState,
      mark: witness.durable.mark,
      entries: witness.durable.entries,
    });
    const isFound = (): boolean =>
      recovered.damages === undefined ? possible.equals(recovered) : isRemembered(possible, recovered);
    if (isFound()) return;
    for (const write of witness.unacknowledged) {
      for (const part of ShadowLog.partsOf(write)) {
        possible.apply(part);
        if (isFound()) return;
      }
    }
    const { durable } = witness;
    throw new Violation(
      this.property,
      `${witness.id} acknowledged term ${durable.hardState.term}, vote ${durable.hardState.votedFor}, entries after ` +
        `${durable.mark.index} to ${durable.lastIndex}; it starts with term ${recovered.hardState.term}, vote ` +
        `${recovered.hardState.votedFor}, entries after ${recovered.mark.index} to ${recovered.mark.index + recovered.entries.length}`,
    );
  }
}

function isRemembered({ hardState, entries, mark }: ShadowLog, recovered: RecoveredLog): boolean {
  const { term, votedFor } = recovered.hardState;
  if (term !== hardState.term || votedFor !== hardState.votedFor) return false;
  const end = entries.at(-1) ?? mark;
  const found = recovered.entries.at(-1) ?? recovered.mark;
  if (found.index === end.index && found.term === end.term) return true;
  return recovered.lost !== undefined && isAtLeast(recovered.lost, end);
}
