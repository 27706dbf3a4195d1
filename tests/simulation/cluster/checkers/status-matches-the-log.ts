import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { ClusterObservation, ClusterChecker, ObservedStatus } from './cluster-observation.ts';

/**
 * A client that asks for the outcome of a mutation gets the answer that the log gives. A commit is reported as such,
 * and never as UNKNOWN after it was acknowledged to any client. Only checks keys that are remembered for longer than a
 * run.
 */
export class StatusMatchesTheLog implements ClusterChecker {
  readonly property = 'status matches what is in the log';

  check(observation: ClusterObservation): void {
    for (const observed of observation.statusesObserved) {
      const { status, recorded } = observed.answer;
      if (status === 'EXPIRED') throw this.#violation(observed, 'and no key has expired');
      if (status === 'UNKNOWN' && observed.wasSettled)
        throw this.#violation(observed, 'and a client knew of its commit');
      if (status === 'UNKNOWN') continue;
      const payload = recorded === null ? null : observation.graph.entryAt(recorded.index)?.payload;
      const record =
        payload?.kind === 'mutations' ? payload.records.find(({ key }) => key === observed.key) : undefined;
      const wanted = status === 'COMMITTED' ? 'done' : 'refused';
      if (record?.outcome.kind !== wanted)
        throw this.#violation(observed, `and at ${recorded?.index} the log holds ${JSON.stringify(record?.outcome)}`);
    }
  }

  #violation({ answer, key, node }: ObservedStatus, what: string): Violation {
    return new Violation(this.property, `${node} says ${answer.status} of the key ${key}, ${what}`);
  }
}
