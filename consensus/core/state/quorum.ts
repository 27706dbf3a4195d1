import type { NodeId } from '../types.ts';

/** Quorum arithmetic over the voters of a configuration. The lists passed to these functions never contain learners. */

export function majorityOf(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

type VoteResult = 'won' | 'lost' | 'open';

/** Counts one answer per voter and ignores answers from other nodes. */
export function voteResult(voters: readonly NodeId[], votes: ReadonlyMap<NodeId, boolean>): VoteResult {
  let granted = 0;
  let refused = 0;
  for (const voter of voters) {
    const vote = votes.get(voter);
    if (vote === true) granted++;
    else if (vote === false) refused++;
  }
  const needed = majorityOf(voters.length);
  if (granted >= needed) return 'won';
  return voters.length - refused < needed ? 'lost' : 'open';
}

/**
 * The greatest value that a majority of the voters has reached, for the commit index and for read numbers. `reached`
 * must return a number for every voter. Inserts into a small sorted list, which is fast enough for any realistic number
 * of voters.
 */
export function quorumReached(voters: readonly NodeId[], reached: (voter: NodeId) => number): number {
  if (voters.length === 0) return 0;
  const needed = majorityOf(voters.length);
  // The greatest values so far in ascending order, at most as many as a majority needs. In the end the first is the
  // result.
  const greatest: number[] = [];
  for (const voter of voters) {
    const value = reached(voter);
    let position = greatest.length;
    greatest.push(value);
    while (position > 0 && (greatest[position - 1] ?? 0) > value) {
      greatest[position] = greatest[position - 1] ?? 0;
      position--;
    }
    greatest[position] = value;
    if (greatest.length > needed) greatest.shift();
  }
  return greatest[0] ?? 0;
}
