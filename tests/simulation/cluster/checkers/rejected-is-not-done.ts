import { deletionUnderWay } from '#server/graph/deletion/under-way.ts';
import { schemaEntityType } from '#server/graph/identifiers.ts';
import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { ClusterObservation, ClusterChecker } from './cluster-observation.ts';

interface Copies {
  underWay: number;
  /** At least one copy may have reached the log. */
  mayBeDone: boolean;
}

/**
 * If every copy of a command was rejected ("nothing was changed"), the command is not in the log and never gets there.
 */
export class RejectedIsNotDone implements ClusterChecker {
  readonly property = 'rejected is not done';
  readonly #copies = new Map<string, Copies>();

  check({ committed, mutationsAsked, mutationsObserved }: ClusterObservation): void {
    for (const { key, hash } of mutationsAsked) this.#of(key, hash).underWay += 1;
    for (const { payload, index } of committed) {
      if (payload?.kind !== 'mutations') continue;
      for (const { key, hash } of payload.records) {
        // The leader's own commands, which no client sends.
        if (hash === schemaEntityType || key === `${deletionUnderWay.type}Ended:${index}`) continue;
        const copies = this.#of(key, hash);
        if (copies.underWay === 0 && !copies.mayBeDone)
          throw new Violation(this.property, `key ${key} is committed at ${index}, and every copy of it was rejected`);
        copies.mayBeDone = true;
      }
    }
    for (const { key, hash, answer } of mutationsObserved) {
      const copies = this.#of(key, hash);
      copies.underWay -= 1;
      if (answer.kind !== 'rejected') copies.mayBeDone = true;
    }
  }

  #of(key: string, hash: string): Copies {
    const name = `${key} ${hash}`;
    const known = this.#copies.get(name) ?? { underWay: 0, mayBeDone: false };
    this.#copies.set(name, known);
    return known;
  }
}
