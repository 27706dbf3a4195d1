import { impossible } from '../assert.ts';
import type { Raft } from '../raft.ts';
import type { Entry, LogIndex, NodeId, Term } from '../types.ts';

interface CheckedNode {
  readonly id: NodeId;
  readonly core: Raft;
  readonly isUp: boolean;
}

/** Checks the safety properties of figure 3 of the Raft paper, without knowing how they are ensured. */
export class SafetyChecker {
  readonly #leaders = new Map<Term, NodeId>();
  /** Every entry that any node has committed, by index. */
  readonly #committed = new Map<LogIndex, Entry>();
  readonly #completeTerms = new Set<Term>();
  lastCommitted = 0 as LogIndex;

  look(nodes: Iterable<CheckedNode>): void {
    for (const node of nodes) {
      if (!node.isUp) continue;
      const { role, term } = node.core.status();
      if (role !== 'leader') continue;
      const known = this.#leaders.get(term);
      if (known !== undefined && known !== node.id)
        impossible(`election safety: ${known} and ${node.id} lead term ${term}`);
      this.#leaders.set(term, node.id);
      if (!this.#completeTerms.has(term)) this.#checkCompleteness(node, term);
    }
  }

  /** State machine safety: no two nodes apply different entries at one index. */
  applied(id: NodeId, entries: readonly Entry[]): void {
    for (const entry of entries) {
      const known = this.#committed.get(entry.index);
      if (known !== undefined && (known.term !== entry.term || known.data !== entry.data)) {
        impossible(
          `state machine safety: ${id} applies entry ${entry.index} of term ${entry.term}, but one of term ${known.term} was applied there`,
        );
      }
      this.#committed.set(entry.index, entry);
      if (entry.index > this.lastCommitted) this.lastCommitted = entry.index;
    }
  }

  /**
   * Leader completeness: an elected leader has every entry that was committed in earlier terms. A node that wins its
   * election after a later term has begun cannot commit anything, and need not have what the later term committed.
   */
  #checkCompleteness(node: CheckedNode, term: Term): void {
    this.#completeTerms.add(term);
    if ([...this.#leaders.keys()].some((later) => later > term)) return;
    const { firstIndex, lastIndex } = node.core.status();
    if (lastIndex < this.lastCommitted)
      impossible(`leader completeness: ${node.id} leads term ${term}, but its log is too short`);
    for (const held of node.core.entries(firstIndex, Infinity)) {
      const known = this.#committed.get(held.index);
      if (known !== undefined && known.term !== held.term) {
        impossible(`leader completeness: ${node.id} leads term ${term}, but has a different entry ${held.index}`);
      }
    }
  }
}

/** Log matching: logs that share an entry with the same index and term are equal up to it. */
export function checkLogMatching(nodes: readonly CheckedNode[]): void {
  for (const [position, one] of nodes.entries()) {
    for (const other of nodes.slice(position + 1)) checkPair(one, other);
  }
}

function checkPair(one: CheckedNode, other: CheckedNode): void {
  const first = Math.max(one.core.status().firstIndex, other.core.status().firstIndex) as LogIndex;
  const ours = one.core.entries(first, Infinity);
  const theirs = other.core.entries(first, Infinity);
  let mustMatch = false;
  for (let position = Math.min(ours.length, theirs.length) - 1; position >= 0; position--) {
    const isSame = ours[position]?.term === theirs[position]?.term;
    if (mustMatch && (!isSame || ours[position]?.data !== theirs[position]?.data)) {
      impossible(`log matching: ${one.id} and ${other.id} differ at ${first + position}, before an equal entry`);
    }
    mustMatch ||= isSame;
  }
}
