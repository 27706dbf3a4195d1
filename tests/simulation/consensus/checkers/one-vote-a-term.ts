import { Violation } from '../evidence.ts';
import type { Observation, Checker } from '../evidence.ts';

/**
 * A node gives one vote per term (Raft paper 5.2). A vote for another node, or one with which it leads, is binding
 * across restarts with the same disk. A request for votes is binding only until a restart, because it may leave before
 * the node's own vote is on disk.
 */
export class OneVoteATerm implements Checker {
  readonly property = 'one vote a term';
  readonly #votes = new Map<string, string>();
  readonly #candidacies = new Map<string, string>();

  check({ witness }: Observation): void {
    const { id, disks, life, status, before, cycle } = witness;
    for (const message of cycle.sent) {
      const ballot = `${id} (disk ${disks}) in term ${message.term}`;
      if (message.kind === 'vote-request') {
        this.#checkVote(ballot, life, id);
        this.#candidacies.set(`${ballot} life ${life}`, id);
      } else if (message.kind === 'vote-response' && message.granted) {
        this.#checkVote(ballot, life, message.to);
        this.#votes.set(ballot, message.to);
      }
    }
    if (status?.role !== 'leader' || (before?.role === 'leader' && before.term === status.term)) return;
    const ballot = `${id} (disk ${disks}) in term ${status.term}`;
    this.#checkVote(ballot, life, id);
    this.#votes.set(ballot, id);
  }

  #checkVote(ballot: string, life: number, candidate: string): void {
    const other = this.#votes.get(ballot) ?? this.#candidacies.get(`${ballot} life ${life}`);
    if (other !== undefined && other !== candidate)
      throw new Violation(this.property, `${ballot} voted for ${other} and for ${candidate}`);
  }
}
