import { type Mutant, mutant } from '#tests/simulation/mutant.ts';

const deletions = 'server/cluster/leader/large-deletions.ts';
const notices = 'server/cluster/leader/log-retention.ts';
const storeReads = 'server/cluster/leader/store-reads.ts';
const github = 'https://github.com';

/** Bugs in what a new leader takes over from the previous one, or from a database that has lost data. */
export const takeoverMutants: readonly Mutant[] = [
  mutant({
    name: 'marks of deletions noted while leading alone',
    checker: 'deletions end',
    source: `${github}/d2iq-archive/marathon/issues/1553 (who leads again acts on what it knew when it led last)`,
    file: 'server/cluster/instaface-node.ts',
    find: 'if (isReadByParts(scanned)) this.#parts.deletions.onApplied(entry);',
    replace:
      "if (isReadByParts(scanned) && this.#raft.status().role === 'leader') this.#parts.deletions.onApplied(entry);",
  }),
  mutant({
    name: 'step of a deletion that could not be prepared is not tried again',
    checker: 'deletions end',
    source: `${github}/apache/airflow/issues/13542 (what failed stays marked as under way, and nothing is)`,
    file: deletions,
    find: 'this.#fetch(deletion, key, error.keys)',
    replace: 'this.#fetch(deletion, key, error.keys).catch(() => new Promise<void>(() => undefined))',
  }),
  mutant({
    name: 'what is not committed is materialized',
    checker: 'the database is the replay',
    source: `${github}/databendlabs/openraft/issues/702 (a state machine that applied what was not committed cannot go back)`,
    file: 'server/cluster/leader/materializer.ts',
    find: 'index <= this.#options.cache.appliedIndex; index++',
    replace: 'index <= this.#options.raft.status().lastIndex; index++',
  }),
  mutant({
    name: 'part that counts entries is not notified of a snapshot',
    checker: 'assertion',
    source: `${github}/atomix/atomix/pull/417 (a snapshot that was replicated is installed in some parts, and not in others)`,
    file: 'server/cluster/instaface-node.ts',
    find: 'this.#parts.retention.onRestart(mark);',
    replace: '',
  }),
  mutant({
    name: 'log kept to where the database is, and no further back',
    checker: 'liveness',
    source: `${github}/eBay/NuRaft/issues/143 (entries are kept behind what is safe elsewhere, lest it is lost there)`,
    file: notices,
    find: 'retention.moveCompactTo();',
    replace: 'retention.onCompact(index);',
  }),
  mutant({
    name: 'followers drop the log that the leader keeps',
    checker: 'liveness',
    source: `${github}/camunda/camunda/pull/4451 (after the leader nobody has the log that is needed)`,
    file: notices,
    find: 'retention.onCompact(payload.compactTo);',
    replace: 'retention.onCompact(payload.materialized);',
  }),
  mutant({
    name: 'what the database has is not reported to those who count',
    checker: 'liveness',
    source: `${github}/camunda/camunda/issues/4409 (parts are not told, and progress ends where a bound is reached)`,
    file: 'server/cluster/node-parts.ts',
    find: 'notices.onMaterialized(index);',
    replace: '',
  }),
  mutant({
    name: 'database that went back is noticed by writes alone',
    checker: 'liveness',
    source: `${github}/openark/orchestrator/issues/88 (what a replica had not applied is lost when it is promoted)`,
    file: 'server/cluster/node-parts.ts',
    find: 'storeReads.whenInDoubt(() => materializer.claimAgain());',
    replace: '',
  }),
  mutant({
    name: '`asOfIndex` of the database never goes back',
    checker: 'caches are true',
    source: `${github}/openark/orchestrator/issues/1260 (a replica that lags is promoted before it has caught up)`,
    file: storeReads,
    find: 'handOut(asked, { ...answer, results }, statements);',
    replace:
      'handOut(asked, { ...answer, results, asOfIndex: answer.asOfIndex < least ? least : answer.asOfIndex }, statements);',
  }),
  mutant({
    name: 'lane to the database stays busy after a failure',
    checker: 'liveness',
    source: `${github}/apache/airflow/issues/13542 (what failed stays marked as under way, and nothing is)`,
    file: storeReads,
    find: 'for (const { reject } of asked) reject(failure);\n    }',
    replace: 'for (const { reject } of asked) reject(failure);\n      throw failure;\n    }',
  }),
  mutant({
    name: 'entry that a snapshot jumped over stays in flight',
    checker: 'liveness',
    source: `${github}/sile/noraft/pull/28 (what was pending when a snapshot is installed)`,
    file: 'server/cluster/leader/leader-queue.ts',
    find: 'this.#leaderTerm = null;\n    this.#inFlight.clear();',
    replace: 'this.#leaderTerm = null;',
  }),
];
