import { mutant } from '#tests/simulation/mutant.ts';
import type { Mutant } from '#tests/simulation/mutant.ts';

const follower = 'consensus/core/follower.ts';
const commit = 'consensus/core/replication.ts';

/** Bugs in appending to a log, in committing entries, and in what responses prove. */
export const replicationMutants: readonly Mutant[] = [
  {
    name: 'commit of an old term by counting',
    checker: 'leader completeness',
    source: 'Raft paper 5.4.2, figure 8; https://github.com/logcabin/logcabin/issues/44',
    edits: [
      { file: commit, find: 'raft.log.termAt(replicated) === raft.term', replace: 'true' },
      // Otherwise reads that the leader answers too early would reveal the bug, but it should be found by its effect on
      // entries.
      {
        file: commit,
        find: 'if (!wasOwnTermCommitted)',
        replace: 'if (!wasOwnTermCommitted && raft.isOwnTermCommitted)',
      },
    ],
  },
  {
    name: 'commit beyond the verified prefix',
    checker: 'state machine safety',
    source: 'https://github.com/rabbitmq/ra/pull/508',
    edits: [
      { file: commit, find: 'lesser(leaderCommit, provedIndex)', replace: 'lesser(leaderCommit, raft.log.lastIndex)' },
      // This edit is harmless by itself: the search for the last common entry goes back one entry too far. Without it,
      // the hints are so exact that the first entry sent afterwards always replaces the unverified rest, and the bug
      // would only show after a snapshot.
      {
        file: 'consensus/core/replication.ts',
        find: 'peer.refuse(message.index, mayAgreeAt);',
        replace: 'peer.refuse(message.index, plus(mayAgreeAt, -1));',
      },
    ],
  },
  {
    name: 'heartbeat commits beyond the verified prefix',
    checker: 'state machine safety',
    source: 'https://github.com/camunda/camunda/pull/30354',
    edits: [
      {
        file: 'consensus/core/reads.ts',
        find: 'lesser(raft.commitIndex, peer.matchIndex)',
        replace: 'raft.commitIndex',
      },
      {
        file: follower,
        find: 'followCommit(raft, message.commit, message.commit);',
        replace: 'followCommit(raft, message.commit, raft.log.lastIndex);',
      },
    ],
  },
  mutant({
    name: 'truncate on a matching prefix',
    checker: 'committed stays committed',
    source: 'Raft paper 5.3, figure 2; https://github.com/vesoft-inc/nebula/pull/1303',
    file: follower,
    find: 'raft.log.termAt(entry.index) !== entry.term',
    replace: 'true',
  }),
  mutant({
    name: 'previous entry compared by index alone',
    checker: 'log matching',
    source: 'Raft paper 5.3, figure 2',
    file: follower,
    find: 'raft.log.termAt(previousIndex) === previousTerm',
    replace: 'raft.log.termAt(previousIndex) !== null',
  }),
  {
    name: 'answer claims an entry that the message did not prove',
    checker: 'durable before acknowledged',
    source: 'https://github.com/rabbitmq/rabbitmq-server/pull/16688',
    edits: [
      {
        file: follower,
        find: 'index: greater(provedIndex, raft.commitIndex),',
        replace: 'index: greater(lesser(plus(provedIndex, 1), raft.log.lastIndex), raft.commitIndex),',
      },
      // This edit is harmless by itself, as above. Without it, no unverified entries remain.
      {
        file: 'consensus/core/replication.ts',
        find: 'peer.refuse(message.index, mayAgreeAt);',
        replace: 'peer.refuse(message.index, plus(mayAgreeAt, -2));',
      },
    ],
  },
  {
    name: 'an append proves one entry more than it carries',
    checker: 'state machine safety',
    source: 'https://github.com/rabbitmq/ra/pull/516',
    edits: [
      {
        file: follower,
        find: 'const provedIndex = plus(previousIndex, entries.length);',
        replace: 'const provedIndex = lesser(plus(previousIndex, entries.length + 1), raft.log.lastIndex);',
      },
      // This edit is harmless by itself, as above. Without it, no unverified entries remain.
      {
        file: 'consensus/core/replication.ts',
        find: 'peer.refuse(message.index, mayAgreeAt);',
        replace: 'peer.refuse(message.index, plus(mayAgreeAt, -2));',
      },
    ],
  },
  mutant({
    name: 'answer to a heartbeat counts as an acknowledgement',
    checker: 'durable before acknowledged',
    source: 'https://github.com/async-raft/async-raft/issues/98',
    file: 'consensus/core/replication.ts',
    find: '  confirmReads(raft);\n  if (peer.state',
    replace:
      '  confirmReads(raft);\n  if (peer.state === "replicate") peer.acknowledge(lesser(message.lastIndex, plus(peer.nextIndex, -1)));\n  if (peer.state',
  }),
  mutant({
    name: 'sent counts as acknowledged',
    checker: 'durable before acknowledged',
    source: 'https://github.com/databendlabs/openraft/issues/1500',
    file: 'consensus/core/state/progress.ts',
    find: 'this.nextIndex = plus(lastIndex, 1);\n  }',
    replace:
      'this.nextIndex = plus(lastIndex, 1);\n    if (this.inFlight.isFull) this.matchIndex = greater(this.matchIndex, lastIndex);\n  }',
  }),
  mutant({
    name: 'entries acknowledged before they are on disk',
    checker: 'durable before acknowledged',
    source: 'Raft paper, figure 2; https://github.com/lni/dragonboat/issues/201',
    file: follower,
    find: "raft.sendAfterPersist.push({\n    kind: 'append-response',",
    replace: "raft.sendNow.push({\n    kind: 'append-response',",
  }),
  mutant({
    name: 'repeated append acknowledged before the first is on disk',
    checker: 'durable before acknowledged',
    source: 'https://github.com/rabbitmq/ra/pull/516',
    file: follower,
    find: "raft.sendAfterPersist.push({\n    kind: 'append-response',",
    replace:
      "(entries.length > 0 && raft.write.submittedIndex >= provedIndex ? raft.sendNow : raft.sendAfterPersist).push({\n    kind: 'append-response',",
  }),
  mutant({
    name: 'leader counts itself before its own disk',
    checker: 'durable before acknowledged',
    source: 'thesis 10.2.1',
    file: commit,
    find: 'raft.durability.durableIndex',
    replace: 'raft.log.lastIndex',
  }),
  mutant({
    name: 'acknowledgement of a write that was truncated since',
    checker: 'durable before acknowledged',
    source: 'https://github.com/rabbitmq/ra/pull/516 (a late written event confirms entries of a higher term)',
    file: 'consensus/core/state/durability.ts',
    find: 'for (const write of this.#submitted) write.lastIndex = lesser(write.lastIndex, kept);',
    replace: '',
  }),
  mutant({
    name: 'truncation keeps what was durable',
    checker: 'durable before acknowledged',
    source: 'https://github.com/rabbitmq/rabbitmq-server/pull/16688 (stale last written index on truncation)',
    file: 'consensus/core/state/durability.ts',
    find: '    this.#durableIndex = lesser(this.#durableIndex, kept);\n',
    replace: '',
  }),
  mutant({
    name: 'all writes acknowledged with the first',
    checker: 'durable before acknowledged',
    source: 'thesis 10.2.1; https://github.com/cockroachdb/cockroach/pull/94165',
    file: 'consensus/core/state/durability.ts',
    find: 'if (write.sequence > sequence) break;',
    replace: 'if (write.sequence > sequence + 1) break;',
  }),
  mutant({
    name: 'quorum of half the voters',
    checker: 'election safety',
    source: 'Raft paper 5.2; https://github.com/camunda/camunda/issues/57387',
    file: 'consensus/core/state/quorum.ts',
    find: 'return Math.floor(voterCount / 2) + 1;',
    replace: 'return Math.ceil(voterCount / 2);',
  }),
];
