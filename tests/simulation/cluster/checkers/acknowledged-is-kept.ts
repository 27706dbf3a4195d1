import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { CommandRecord } from '#server/graph/payload/log-payload.ts';
import type { ClusterObservation, ClusterChecker, ObservedMutation } from './cluster-observation.ts';

/** Every commit that was acknowledged to a client is in the committed log, at that index, with that key and that result. */
export class AcknowledgedIsKept implements ClusterChecker {
  readonly property = 'acknowledged is kept';

  check(observation: ClusterObservation): void {
    for (const observed of observation.mutationsObserved) {
      const { answer } = observed;
      if (answer.kind !== 'done' && answer.kind !== 'refused') continue;
      if (answer.index === null) continue;
      const record = this.#recordOf(observation, observed, answer.index);
      if (record.hash !== observed.hash)
        throw this.#violation(observed, `the log holds another command at ${answer.index}`);
      if (saysTheSame(record, answer)) continue;
      throw this.#violation(
        observed,
        `received ${JSON.stringify(answer)}, and the log holds ${JSON.stringify(record.outcome)}`,
      );
    }
  }

  #recordOf({ graph }: ClusterObservation, observed: ObservedMutation, index: number): CommandRecord {
    const payload = graph.entryAt(index as typeof graph.index)?.payload;
    const record = payload?.kind === 'mutations' ? payload.records.find(({ key }) => key === observed.key) : undefined;
    if (record === undefined)
      throw this.#violation(observed, `received a commit at ${index}, where the log does not hold it`);
    return record;
  }

  #violation({ key, node }: ObservedMutation, what: string): Violation {
    return new Violation(this.property, `the client of key ${key} at ${node}: ${what}`);
  }
}

function saysTheSame({ outcome }: CommandRecord, answer: ObservedMutation['answer']): boolean {
  if (outcome.kind === 'done' && answer.kind === 'done')
    return JSON.stringify(outcome.results) === JSON.stringify(answer.results);
  return outcome.kind === 'refused' && answer.kind === 'refused' && outcome.code === answer.code;
}
