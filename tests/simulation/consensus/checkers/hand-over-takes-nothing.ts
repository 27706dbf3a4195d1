import { Violation } from '../evidence.ts';
import type { Observation, Checker } from '../evidence.ts';

/**
 * A leader appends nothing during a leadership transfer (thesis 3.10). The target has its complete log, and later
 * entries would be overwritten, with an unknown outcome for clients.
 */
export class HandOverTakesNothing implements Checker {
  readonly property = 'a hand-over takes nothing';

  check({ witness }: Observation): void {
    const { before, id, status } = witness;
    if (before === null || status?.role !== 'leader' || status.term !== before.term) return;
    const { lastIndex, term, transferringTo } = status;
    if (transferringTo === null || before.transferringTo !== transferringTo || lastIndex === before.lastIndex) return;
    throw new Violation(
      this.property,
      `${id} hands term ${term} over to ${transferringTo} and appends up to ${lastIndex}, after ${before.lastIndex}`,
    );
  }
}
