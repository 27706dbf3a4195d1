import type { Entry, Term } from '#consensus/core/types.ts';
import type { Witness } from './witness.ts';

export interface CommittedEntry {
  readonly entry: Entry;
  /** The term of the first node that considered the entry committed. */
  readonly inTerm: Term;
}

/** An entry that the proposing node has acknowledged to its client. */
export interface Acknowledged {
  readonly entry: Entry;
  readonly by: Witness;
}

/** The facts about one node in one event, and everything observed before. */
export interface Observation {
  readonly witness: Witness;
  readonly everyone: readonly Witness[];
  readonly evidence: Evidence;
  /** Entries that this node newly considers committed, in order. */
  readonly claims: readonly Entry[];
  /** Entries that it newly reported to clients as done. */
  readonly acknowledged: readonly Acknowledged[];
}

/** Checks one safety property in every event, and throws Violation. */
export interface Checker {
  readonly property: string;
  check(observation: Observation): void;
}

export class Violation extends Error {
  readonly property: string;

  constructor(property: string, what: string) {
    super(`${property}: ${what}`);
    this.property = property;
    this.name = 'Violation';
  }
}

const none: readonly never[] = [];

/** Everything observed during the run. */
export class Evidence {
  readonly #committed: CommittedEntry[] = [];
  readonly acknowledged: Acknowledged[] = [];
  /** The highest acknowledged index. */
  acknowledgedIndex = 0;
  #newlyAcknowledged: Acknowledged[] = [];

  /** The highest index that any node considered committed. */
  get committedIndex(): number {
    return this.#committed.length;
  }

  committedAt(index: number): CommittedEntry | undefined {
    return this.#committed[index - 1];
  }

  acknowledge(acknowledged: Acknowledged): void {
    this.#newlyAcknowledged.push(acknowledged);
  }

  /** Called before the checkers check an event. */
  observationOf(witness: Witness, everyone: readonly Witness[]): Observation {
    const acknowledged = this.#newlyAcknowledged;
    if (acknowledged.length > 0) this.#newlyAcknowledged = [];
    const claims = this.#claimsOf(witness);
    for (const entry of claims) {
      if (entry.index === this.#committed.length + 1)
        this.#committed.push({ entry, inTerm: witness.status?.term ?? entry.term });
    }
    return { witness, everyone, evidence: this, claims, acknowledged };
  }

  /** Called after the checkers checked it. */
  close(observation: Observation): void {
    for (const acknowledged of observation.acknowledged) {
      this.acknowledged.push(acknowledged);
      this.acknowledgedIndex = Math.max(this.acknowledgedIndex, acknowledged.entry.index);
    }
  }

  #claimsOf(witness: Witness): readonly Entry[] {
    const { status, before, log, cycle } = witness;
    if (status === null) return none;
    const from = cycle.recovered === null && before !== null ? before.commitIndex : 0;
    if (status.commitIndex <= from) return none;
    const claims: Entry[] = [];
    for (let index = Math.max(from, log.mark.index) + 1; index <= status.commitIndex; index++) {
      const entry = log.at(index);
      if (entry === undefined)
        throw new Violation('commit index', `${witness.id} commits ${index}, which it does not hold`);
      claims.push(entry);
    }
    return claims;
  }
}
