import { type Mutant, mutant } from '#tests/simulation/mutant.ts';

const queue = 'server/cluster/leader/leader-queue.ts';
const deduplicator = 'server/cluster/leader/deduplicator.ts';
const status = 'server/cluster/leader/deduplicator.ts';
const statusChecker = 'status matches what is in the log';
const github = 'https://github.com';

/** Bugs in what the key memory, the table of keys, the queue and deletions report about one mutation, across changes of leader. */
export const copiesAndAnswersMutants: readonly Mutant[] = [
  mutant({
    name: 'command that nobody waits for any more is appended all the same',
    checker: 'rejected is not done',
    source: `${github}/wenweihu86/raft-java/issues/58 (what timed out, and was told to have failed, is applied)`,
    file: queue,
    find: "if (pending.isAbandoned) {\n      this.#forget(pending);\n      return 'settled';\n    }",
    replace: '',
  }),
  mutant({
    name: 'copy of a deletion that is under way is answered as done',
    checker: 'acknowledged is kept',
    source: `${github}/pravega/pravega/issues/1672 (a transaction that is committing at a failover taken for committed)`,
    file: queue,
    find: 'else this.#awaitDeletion(pending);\n  }',
    replace: "else this.#settle(pending, { kind: 'done', commit, results: [{ id: null, changed: true }] });\n  }",
  }),
  mutant({
    name: 'deletion answered at its first commit',
    checker: 'acknowledged is kept',
    source: `${github}/pravega/pravega/issues/1672 (a transaction that is committing at a failover taken for committed)`,
    file: queue,
    find: 'else this.#awaitDeletion(pending);\n    });',
    replace: "else this.#settle(pending, { kind: 'done', commit, results: [{ id: null, changed: true }] });\n    });",
  }),
  mutant({
    name: 'each step of a deletion recorded as its end',
    checker: 'exactly once',
    source: `${github}/CorfuDB/CorfuDB/issues/974 (the outcome that is told is not that of the whole)`,
    file: 'server/cluster/leader/large-deletions.ts',
    find: ": { kind: 'pending' };",
    replace: ": { kind: 'done', results: [{ id: null, changed: true }] };",
  }),
  mutant({
    name: 'leader that did not know in time counts as one that did nothing',
    checker: 'rejected is not done',
    source: `${github}/sofastack/sofa-jraft/issues/401 (what timed out may be applied later)`,
    file: 'server/cluster/read-view/mutation-forwarder.ts',
    find: "if (answer.kind === 'unknown' || (answer.kind === 'moved' && answer.appended)) mayBeInLog = true;",
    replace: "if (answer.kind === 'moved' && answer.appended) mayBeInLog = true;",
  }),
  mutant({
    name: 'what a deposed leader says it has appended is not heeded',
    checker: 'rejected is not done',
    source: `${github}/tikv/tikv/issues/5640 (the entry of a leader that failed is committed by the next)`,
    file: 'server/cluster/read-view/mutation-forwarder.ts',
    find: "if (answer.kind === 'unknown' || (answer.kind === 'moved' && answer.appended)) mayBeInLog = true;",
    replace: "if (answer.kind === 'unknown') mayBeInLog = true;",
  }),
  mutant({
    name: 'deletion that is under way is not remembered under its key',
    checker: 'exactly once',
    source: 'Stripe API, Idempotent requests (a key that is in use is in use, though there is no result to repeat yet)',
    file: 'server/cluster/leader/key-memory.ts',
    find: 'return recorded === null || this.isForgotten(recorded) ? null : recorded;',
    replace:
      "return recorded === null || this.isForgotten(recorded) || recorded.outcome.kind === 'pending' ? null : recorded;",
  }),
  mutant({
    name: 'recent keys without those of refusals',
    checker: 'exactly once',
    source: 'Stripe API, Idempotent requests (the first result is kept whether it succeeded or failed)',
    file: 'server/cluster/leader/key-memory.ts',
    find: 'for (const { key } of records) {',
    replace: "for (const { key, outcome } of records) { if (outcome.kind === 'refused') continue;",
  }),
  mutant({
    name: 'recent keys without those of commands that changed nothing',
    checker: 'exactly once',
    source: 'Stripe API, Idempotent requests (the first result is kept, whatever it was)',
    file: 'server/cluster/leader/key-memory.ts',
    find: 'for (const { key } of records) {',
    replace: 'for (const { key, effects } of records) { if (effects.length === 0) continue;',
  }),
  mutant({
    name: 'recent keys remembered while leading alone',
    checker: 'exactly once',
    source: 'KIP-98, Exactly once delivery (whoever becomes leader knows what others were sent)',
    file: 'server/cluster/instaface-node.ts',
    find: 'this.#parts.keys.onApplied(scanned);',
    replace: "if (this.#raft.status().role === 'leader') this.#parts.keys.onApplied(scanned);",
  }),
  {
    name: 'key looked up in a database that is behind memory',
    checker: 'exactly once',
    source: `${github}/openark/orchestrator/issues/1363 (a replica that lags is promoted, and asked)`,
    edits: [
      {
        file: deduplicator,
        find: 'if (asOfIndex < this.#cache.tail.horizon) throw behind();',
        replace: 'void behind;',
      },
      // Otherwise it is retried until the command fails.
      {
        file: deduplicator,
        find: 'key.table !== null && key.table.asOfIndex >= horizon',
        replace: 'key.table !== null && horizon >= 0',
      },
    ],
  },
  mutant({
    name: 'what the table said counts more than what was applied since',
    checker: 'exactly once',
    source: `${github}/logto-io/logto/pull/9428 (what was read before a change is believed after it)`,
    file: deduplicator,
    find: 'if (recorded !== null) return recorded;',
    replace: 'if (recorded !== null && key.table === null) return recorded;',
  }),
  mutant({
    name: 'resumed deletion forgets whose command it is',
    checker: 'exactly once',
    source: `${github}/gonka-ai/gonka/pull/1653 (recovery from a snapshot loses what copies are told by)`,
    file: 'server/cluster/leader/large-deletions.ts',
    find: 'deletion.hash ??= keys.recorded(key)?.hash ?? null;',
    replace: "deletion.hash ??= keys.recorded(key)?.hash ?? '';",
  }),
  mutant({
    name: 'status knows of no refusals',
    checker: statusChecker,
    source: 'Stripe API, Idempotent requests (the first result is kept whether it succeeded or failed)',
    file: status,
    find: "return { status: 'REFUSED', recorded };",
    replace: 'return unknown;',
  }),
  mutant({
    name: 'status of a key that is not in memory is unknown',
    checker: statusChecker,
    source: `${github}/redpanda-data/redpanda/issues/24468 (a transaction that is not found is taken for aborted)`,
    file: status,
    find: 'let decision = deduplicator.check(key);',
    replace: "let decision = deduplicator.check(key);\n    if (decision === 'ask-table') return unknown;",
  }),
  mutant({
    name: 'deletion that is under way is said to be committed',
    checker: statusChecker,
    source: `${github}/pravega/pravega/issues/1672 (a transaction that is committing at a failover taken for committed)`,
    file: status,
    find: "case 'pending':\n      return unknown;",
    replace: "case 'pending':\n      return { status: 'COMMITTED', recorded };",
  }),
];
