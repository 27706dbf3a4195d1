import { type Mutant, mutant } from '#tests/simulation/mutant.ts';

const thesisReads = 'Ongaro, thesis 6.4';
const staleSets = 'Nishtala et al., Scaling Memcache at Facebook, NSDI 2013, 3.2.1 (stale sets)';
const cache = 'server/cache/graph-cache.ts';
const readGate = 'server/cluster/read-view/read-session.ts';
const readRounds = 'server/cluster/read-view/read-index-rounds.ts';

/** Bugs that make reads, fills and caches return wrong values. */
export const readPathMutants: readonly Mutant[] = [
  {
    name: 'read served while applied < index',
    checker: 'reads are of one moment',
    source: `${thesisReads}, step 4`,
    edits: [
      { file: readGate, find: 'await untilApplied(floor, deadline, this.#options);', replace: '' },
      // The session checks its minimum index again before it answers, so this check is removed too.
      {
        file: 'server/cluster/read-view/read-session.ts',
        find: '!this.hasLeftIndex() && this.#runIndex >= this.#floor',
        replace: '!this.hasLeftIndex()',
      },
    ],
  },
  mutant({
    name: 'linearizable read at the own commit index',
    checker: 'reads are of one moment',
    source: thesisReads,
    file: readGate,
    find: 'const index = await this.#withinDeadline(this.readIndex(), options.deadline);',
    replace: 'const index = this.#options.raftStatus.now.commitIndex;',
  }),
  {
    name: 'read joins a read index that was asked for before it',
    checker: 'reads are of one moment',
    source: 'etcd-io/etcd#20418',
    edits: [
      { file: readRounds, find: 'this.#next = null;\n      this.#ask(round);', replace: 'this.#ask(round);' },
      {
        file: readRounds,
        find: 'this.#isUnderWay = false;\n    if (this.#next !== null) this.#startSoon();',
        replace: 'this.#isUnderWay = false;\n    this.#next = null;',
      },
    ],
  },
  {
    name: 'session index ignored on a follower',
    checker: 'reads are of one moment',
    source: 'Terry et al., Session guarantees, PDIS 1994 (read your writes)',
    edits: [
      {
        file: readGate,
        find: 'const floor = later(this.#answered(), options.atLeast);',
        replace: 'const floor = this.#answered();',
      },
      {
        file: readGate,
        find: 'return this.#openOnceApplied(later(this.#answered(), options.atLeast), options);',
        replace: 'return this.#openOnceApplied(this.#answered(), options);',
      },
    ],
  },
  mutant({
    name: 'values of a run that are newer than its index',
    checker: 'reads are of one moment',
    source: 'Bailis et al., Scalable atomic visibility with RAMP transactions, SIGMOD 2014 (fractured reads)',
    file: 'server/cluster/read-view/read-session.ts',
    find: 'this.#pinned.readAt(this.#runIndex);',
    replace: 'this.#pinned.readAt(null);',
  }),
  mutant({
    name: 'result of the database taken for one of the applied index',
    checker: 'reads are of one moment',
    source: 'Bailis et al., Scalable atomic visibility with RAMP transactions, SIGMOD 2014 (fractured reads)',
    file: 'server/cluster/read-view/read-session.ts',
    find: 'return dependencies === null || this.isTouched(dependencies, asOfIndex) ? undefined : result;',
    replace: 'return result;',
  }),
  mutant({
    name: 'value at an earlier index is the one before the last change, not before the first',
    checker: 'reads are of one moment',
    source:
      'Bernstein et al., Concurrency Control and Recovery in Database Systems, 5.2 (the version that a reader must see)',
    file: 'server/cache/tail.ts',
    find: 'if (changesValueOf(effect, key)) next = { index, offset, effect };\n      return false;',
    replace: 'if (changesValueOf(effect, key)) next = { index, offset, effect };\n      return next !== null;',
  }),
  mutant({
    name: 'fill returned with a later index',
    checker: 'caches are true',
    source: staleSets,
    file: 'server/cluster/read-view/fills.ts',
    find: 'this.#remember(keys, answer, demand);\n      return answer;',
    replace:
      'const late = { ...answer, asOfIndex: cache.appliedIndex > answer.asOfIndex ? cache.appliedIndex : answer.asOfIndex };\n      this.#remember(keys, late, demand);\n      return late;',
  }),
  mutant({
    name: 'fill answered with an `asOfIndex` from before its values',
    checker: 'fills are true at their index',
    source: staleSets,
    file: 'server/cluster/leader/fill-answers.ts',
    find: '      asOfIndex: cache.appliedIndex,',
    replace: '      asOfIndex: min > cache.tail.horizon ? min : cache.tail.horizon,',
  }),
  mutant({
    name: 'fill accepted after a newer effect',
    checker: 'caches are true',
    source: staleSets,
    file: cache,
    find: 'const rolled = this.rollForward({ key, value, from: asOfIndex });',
    replace: 'const rolled = asOfIndex < this.horizon ? undefined : value;',
  }),
  mutant({
    name: 'tail horizon ignored',
    checker: 'caches are true',
    source: 'Chandra et al., Paxos made live, PODC 2007, 5.5 (a log that no longer reaches back)',
    file: cache,
    find: 'if (from < this.horizon) return undefined;',
    replace: '',
  }),
  mutant({
    name: 'effect applied to a value that holds it already',
    checker: 'caches are true',
    source: 'Bronson et al., TAO, ATC 2013 (versions keep refills from replacing newer values)',
    file: cache,
    find: 'return record >= 0 && !this.#records.has(record, marks.ahead);',
    replace: 'return record >= 0;',
  }),
  mutant({
    name: 'value from ahead answered before its index',
    checker: 'reads are of one moment',
    source: 'Bailis et al., Scalable atomic visibility with RAMP transactions, SIGMOD 2014 (fractured reads)',
    file: cache,
    find: 'if (record < 0 || this.#records.has(record, marks.ahead)) return false;',
    replace: 'if (record < 0) return false;',
  }),
  {
    name: 'index published before the cache is rolled forward',
    checker: 'reads are of one moment',
    source: `${thesisReads} (the state machine advances before the read)`,
    edits: [
      {
        file: cache,
        find: 'for (const effect of all) this.#roll(effect, index);',
        replace:
          '{ let later = Promise.resolve(); for (let turn = 0; turn < 20; turn++) later = later.then(() => undefined); void later.then(() => { for (const effect of all) this.#roll(effect, index); }); }',
      },
    ],
  },
  mutant({
    name: 'cache kept over a snapshot',
    checker: 'caches are true',
    source: 'Raft paper 7 (a snapshot replaces the state)',
    file: cache,
    find: 'this.#records.clear();',
    replace: '',
  }),
  {
    name: 'joiner served with a too old flight',
    checker: 'reads are of one moment',
    source: staleSets,
    edits: [
      {
        file: 'server/cache/single-flight.ts',
        find: 'fetched.asOfIndex < min || ',
        replace: '',
      },
      // The edit above is harmless without this one: with its own `asOfIndex`, the value is brought up to date where it is cached.
      {
        file: 'server/cache/single-flight.ts',
        find: 'asOfIndexes[nth] = fetched.asOfIndex;',
        replace: 'asOfIndexes[nth] = fetched.asOfIndex < min ? min : fetched.asOfIndex;',
      },
    ],
  },
  {
    name: 'joiner served with a too short prefix',
    checker: 'reads are of one moment',
    source: 'Bronson et al., TAO, ATC 2013, 4.2 (partial association lists)',
    edits: [
      {
        file: 'server/cache/single-flight.ts',
        find: ' || !isLongEnough(value, seat.flight.keys[seat.position], keys[nth])',
        replace: '',
      },
      // The edit above is harmless without this one: if the cached part of a list is too short, it is fetched again.
      {
        file: 'server/cluster/read-view/pinned-values.ts',
        find: 'return complete || edges.length >= length;',
        replace: 'return true;',
      },
    ],
  },
  mutant({
    name: 'part of a list marked complete',
    checker: 'fills are true at their index',
    source: 'Bronson et al., TAO, ATC 2013, 4.2 (partial association lists)',
    file: 'server/cluster/read-view/pinned-values.ts',
    find: 'return { edges: prefix.edges.slice(0, length), complete: false };',
    replace: 'return { edges: prefix.edges.slice(0, length), complete: prefix.complete };',
  }),
  mutant({
    name: 'prefix counts as complete once it is empty',
    checker: 'caches are true',
    source: 'Bronson et al., TAO, ATC 2013, 4.2 (partial association lists)',
    file: 'server/cache/values-in-tail.ts',
    find: "return { kind: 'list', prefix: withChanges(value.prefix, changes) };",
    replace:
      "const { edges, complete } = withChanges(value.prefix, changes); return { kind: 'list', prefix: { edges, complete: complete || edges.length === 0 } };",
  }),
  mutant({
    name: 'entries from before a snapshot applied after it',
    checker: 'assertion',
    source: 'etcd-io/etcd#18055',
    file: 'server/cluster/read-view/applier.ts',
    find: 'later ones have not arrived yet.\n    this.#pending = [];\n    this.#next = 0;',
    replace: 'later ones have not arrived yet.',
  }),
];
