import { type Mutant, mutant } from '#tests/simulation/mutant.ts';

const pinned = 'server/cluster/read-view/pinned-values.ts';
const github = 'https://github.com';

/** Bugs in reads and evaluations that combine several parts which change while they wait. */
export const readsBetweenPartsMutants: readonly Mutant[] = [
  mutant({
    name: 'value fetched for a command is not brought up to the log before it',
    checker: 'lists, counts and inverses agree',
    source: `${github}/near/nearcore/pull/14987 (a write completes while a read is under way, whose result is used after it)`,
    file: pinned,
    find: 'const value = this.#cache.rollForward({ key, value: pinned.value, from, to });',
    replace: 'const value: CacheValue | undefined = pinned.value;',
  }),
  mutant({
    name: 'value that memory no longer reaches back to is used as it was fetched',
    checker: 'reads are of one moment',
    source: 'Chandra et al., Paxos made live, PODC 2007, 5.5 (a log that no longer reaches back)',
    file: pinned,
    find: 'this.#pinned?.delete(key);',
    replace: 'if (value === undefined) return pinned.value;',
  }),
  {
    name: 'fill answered with values from before its wait',
    checker: 'fills are true at their index',
    source: `${github}/near/nearcore/pull/14987 (a write completes while a read is under way, whose result is used after it)`,
    edits: [
      {
        file: 'server/cluster/leader/fill-answers.ts',
        find: 'const pinned = new PinnedValues(cache);',
        replace: 'const pinned = new PinnedValues(cache);\n    const early = keys.map((key) => pinned.valueOf(key));',
      },
      {
        file: 'server/cluster/leader/fill-answers.ts',
        find: 'keys.map((key) => pinned.valueOf(key)).filter(',
        replace: 'keys.map((key, position) => early[position] ?? pinned.valueOf(key)).filter(',
      },
    ],
  },
  {
    name: 'fetched values are answered before the log has reached them',
    checker: 'reads are of one moment',
    source: 'Bailis et al., Scalable atomic visibility with RAMP transactions, SIGMOD 2014 (fractured reads)',
    edits: [
      {
        file: pinned,
        find: 'if (from === to) return pinned.value;',
        replace: 'if (from === to || from > appliedIndex) return pinned.value;',
      },
      // The edit above is harmless without this one: after a cache miss, the run waits until the fetched entries are applied.
      {
        file: 'server/cluster/read-view/read-session.ts',
        find: 'const wanted = Math.max(this.#latestAsOfIndex, this.#floor) as LogIndex;',
        replace: 'const wanted = this.#floor;',
      },
    ],
  },
  mutant({
    name: 'values of several flights are pinned under the latest `asOfIndex` of them',
    checker: 'reads are of one moment',
    source: 'Bailis et al., Scalable atomic visibility with RAMP transactions, SIGMOD 2014 (fractured reads)',
    file: 'server/cluster/read-view/fills.ts',
    find: 'pinned.pin(key, value, asOfIndex);',
    replace: 'pinned.pin(key, value, Math.max(...asOfIndexes) as LogIndex);',
  }),
  mutant({
    name: 'read index had, and not waited for',
    checker: 'reads are of one moment',
    source:
      'https://github.com/sofastack/sofa-jraft/issues/1049 (a read index, and a state machine that is not there yet)',
    file: 'server/cluster/read-view/read-session.ts',
    find: 'this.#openOnceApplied(later(index, options.atLeast), options)',
    replace: 'this.#openOnceApplied(index === 0 ? index : options.atLeast, options)',
  }),
  mutant({
    name: 'node that starts again does not ask what it had answered for',
    checker: 'reads are of one moment',
    source: `${github}/etcd-io/etcd/issues/3879, ${github}/databendlabs/openraft/pull/1788 (a restarted node shows a state from before what it had shown)`,
    file: 'server/cluster/read-view/read-session.ts',
    find: '#hasFirstIndex = false;',
    replace: '#hasFirstIndex = true;',
  }),
  {
    name: 'node does not read what it has answered for',
    checker: 'reads are of one moment',
    source: `${github}/yugabyte/yugabyte-db/issues/456 (a follower serves reads before it has caught up)`,
    edits: [
      {
        file: 'server/cluster/read-view/read-view.ts',
        find: 'onAnswered: (index) => this.reads.onAnswered(index),',
        replace: 'onAnswered: () => undefined,',
      },
      // Otherwise mutations are answered so late that the bug hardly ever shows.
      {
        file: 'server/cluster/read-view/mutation-forwarder.ts',
        find: 'const latest = Math.max(deadline, clock.monotonicMs() + applyMsMin);',
        replace: 'const latest = deadline - deadline;',
      },
    ],
  },
];
