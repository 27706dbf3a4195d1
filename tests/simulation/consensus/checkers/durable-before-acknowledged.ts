import { Violation } from '../evidence.ts';
import type { Acknowledged, Observation, Checker } from '../evidence.ts';

/**
 * When an entry is acknowledged to its client, it is on the disks of a majority of the voters. A node whose disk
 * damaged an acknowledged entry still counts: the leader cannot know of the damage yet, and without that node's vote
 * no node without the entry is elected.
 */
export class DurableBeforeAcknowledged implements Checker {
  readonly property = 'durable before acknowledged';

  check({ acknowledged, everyone }: Observation): void {
    for (const each of acknowledged) this.#check(each, everyone);
  }

  #check({ entry, by }: Acknowledged, everyone: Observation['everyone']): void {
    // A node that has lost its leadership since the proposal may know of newer voters, which did not take part in this
    // commit.
    if (by.status?.role !== 'leader') return;
    const { index, term } = entry;
    const voters = by.status.configuration.voters;
    const holders = voters.filter((id) => {
      const witness = everyone.find((each) => each.id === id);
      if (witness?.isUnderRepair === true) return true;
      const durable = witness?.durable;
      return durable !== undefined && (index <= durable.mark.index || durable.termAt(index) === term);
    });
    if (holders.length <= voters.length / 2)
      throw new Violation(
        this.property,
        `entry ${index} of term ${term} is only on the disks of [${holders.join(' ')}] of [${voters.join(' ')}]`,
      );
  }
}
