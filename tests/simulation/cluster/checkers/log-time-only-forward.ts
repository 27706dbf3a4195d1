import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { ClusterObservation, ClusterChecker } from './cluster-observation.ts';

/** Entries have ascending times, whatever the clocks of their leaders. An expiry removes only keys from the past. */
export class LogTimeOnlyForward implements ClusterChecker {
  readonly property = 'log time only goes forward';
  #time = 0;

  check({ committed }: ClusterObservation): void {
    for (const { index, payload } of committed) {
      if (payload === null) continue;
      if (payload.time < this.#time)
        throw new Violation(this.property, `entry ${index} is dated ${payload.time}, an earlier one ${this.#time}`);
      this.#time = payload.time;
      if (payload.kind === 'expiry' && payload.before > payload.time)
        throw new Violation(
          this.property,
          `entry ${index} of ${payload.time} forgets what is before ${payload.before}`,
        );
    }
  }
}
