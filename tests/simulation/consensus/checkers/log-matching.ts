import type { Entry } from '#consensus/core/types.ts';
import { Violation, type Observation, type Checker } from '../evidence.ts';
import { isSameEntry } from '../shadow-log.ts';

interface Seen {
  readonly entry: Entry;
  readonly previousTerm: number;
}

/**
 * Two logs with an entry of the same index and term are equal up to it (Raft paper 5.3). Checked step by step: a node
 * with such an entry must have the same data in it, and the same term in the entry before.
 */
export class LogMatching implements Checker {
  readonly property = 'log matching';
  readonly #seen = new Map<number, Map<number, Seen>>();

  check({ witness }: Observation): void {
    const { cycle, log, id } = witness;
    if (cycle.recovered !== null)
      for (const entry of cycle.recovered.entries) this.#compare(id, entry, log.termAt(entry.index - 1));
    for (const write of cycle.writes) {
      let previousTerm: number | undefined;
      for (const entry of write.entries) {
        previousTerm ??= log.termAt(entry.index - 1);
        this.#compare(id, entry, previousTerm);
        previousTerm = entry.term;
      }
    }
  }

  #compare(id: string, entry: Entry, previousTerm: number | undefined): void {
    // Compacted in the same cycle. It was compared when it was appended.
    if (previousTerm === undefined) return;
    const terms = this.#seen.get(entry.index) ?? new Map<number, Seen>();
    this.#seen.set(entry.index, terms);
    const other = terms.get(entry.term);
    if (other === undefined) {
      terms.set(entry.term, { entry, previousTerm });
      return;
    }
    if (!isSameEntry(entry, other.entry))
      throw new Violation(this.property, `${id} holds another entry ${entry.index} of term ${entry.term} than others`);
    if (other.previousTerm !== previousTerm)
      throw new Violation(
        this.property,
        `${id} holds entry ${entry.index} of term ${entry.term} after term ${previousTerm}, others after ${other.previousTerm}`,
      );
  }
}
