import { Violation } from '../evidence.ts';
import type { Observation, Checker } from '../evidence.ts';

/** A read index covers everything that any client had been told about when the read was requested (thesis 6.4). */
export class ReadsAreCurrent implements Checker {
  readonly property = 'reads are current';
  readonly #asked = new Map<string, number>();

  check({ witness, evidence }: Observation): void {
    const { id, life, cycle } = witness;
    for (const request of cycle.readsAsked) this.#asked.set(`${id} ${life} ${request}`, evidence.acknowledgedIndex);
    for (const { request, index } of cycle.readsReady) {
      if (index === null) continue;
      const least = this.#asked.get(`${id} ${life} ${request}`);
      if (least === undefined) throw new Violation(this.property, `${id} answers read ${request}, which nobody asked`);
      if (index < least)
        throw new Violation(
          this.property,
          `${id} reads at ${index}, but ${least} was acknowledged before it was asked`,
        );
    }
  }
}
