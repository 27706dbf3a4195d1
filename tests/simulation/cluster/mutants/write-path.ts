import { type Mutant, mutant } from '#tests/simulation/mutant.ts';

const thesisClients = 'Ongaro, thesis 6.3';
const fencing = 'Burrows, Chubby, OSDI 2006, 2.4 (sequencers)';
const queue = 'server/cluster/leader/leader-queue.ts';
const batch = 'server/cluster/leader/batch.ts';
const materializer = 'server/cluster/leader/materializer.ts';

/** Bugs that lose, duplicate or split mutations, or that make the database differ from the log. */
export const writePathMutants: readonly Mutant[] = [
  mutant({
    name: 'idempotency looked up but not logged',
    checker: 'exactly once',
    source: thesisClients,
    file: 'server/graph/dependencies.ts',
    find: 'onTouch(ofMutation(key), recorded, offset);',
    replace: 'void offset;',
  }),
  mutant({
    name: 'idempotency looked up only before the wait',
    checker: 'exactly once',
    source: thesisClients,
    file: queue,
    find: 'const decision = this.#preparation.checkAtAppend(pending);',
    replace: "const decision: string = 'new';",
  }),
  mutant({
    name: 'keys that memory does not reach back to are new',
    checker: 'exactly once',
    source: thesisClients,
    file: 'server/cluster/leader/idempotency-key.ts',
    find: "if (madeAt === null || memory.futureKeys.mayHold(key, madeAt)) return 'ask-table';",
    replace: "if (madeAt === null) return 'new';",
  }),
  mutant({
    name: 'recent keys kept over a snapshot',
    checker: 'exactly once',
    source:
      'Ongaro, Consensus: Bridging Theory and Practice, 2014, 6.3 (duplicates are filtered by state that snapshots carry)',
    file: 'server/cluster/instaface-node.ts',
    find: '    this.#parts.keys.onRestart();\n',
    replace: '',
  }),
  mutant({
    name: 'recent keys said to reach back over a generation that is gone',
    checker: 'exactly once',
    source:
      'Almeida, Baquero, Preguiça, Hutchison: Scalable Bloom Filters, 2007 (elements of a filter that is dropped are dropped)',
    file: 'server/cluster/leader/recent-keys.ts',
    find: 'this.#newGeneration(time);',
    replace: 'this.#newGeneration(this.oldestTime ?? time);',
  }),
  {
    name: 'retry with a new key',
    checker: 'acknowledged is kept',
    source: thesisClients,
    edits: [
      {
        file: 'server/cluster/read-view/mutation-forwarder.ts',
        find: 'local: (waitMs) => submit({ request, waitMs, traceparent: parent }),',
        replace:
          'local: (waitMs) => submit({ request: mayBeInLog ? { ...request, idempotencyKey: `${request.idempotencyKey}+` } : request, waitMs, traceparent: parent }),',
      },
      {
        file: 'server/cluster/read-view/mutation-forwarder.ts',
        find: "remote: (waitMs) => ({ kind: 'command', request, waitMs, requestId, traceparent: parent }),",
        replace:
          "remote: (waitMs) => ({ kind: 'command', request: mayBeInLog ? { ...request, idempotencyKey: `${request.idempotencyKey}+` } : request, waitMs, requestId }),",
      },
    ],
  },
  mutant({
    name: 'expiry by a local clock',
    checker: 'exactly once',
    source: `${thesisClients} (servers must agree on when a session expires)`,
    file: 'server/cluster/leader/deduplicator.ts',
    find: 'if (recorded !== null) return recorded;',
    replace: 'if (recorded !== null && recorded.time >= keys.now.time - 1_000) return recorded;',
  }),
  mutant({
    name: 'entries dated by the local clock alone',
    checker: 'assertion',
    source: `${thesisClients} (servers must agree on when a session expires)`,
    file: 'server/cluster/leader/log-clock.ts',
    find: 'if (date > fastest + lagMsMax)',
    replace: 'if (date !== fastest)',
  }),
  mutant({
    name: 'keys of fast clients decided by their timestamp',
    checker: 'exactly once',
    source: 'RFC 9562, 6.1 (clocks that make UUIDs may be altered)',
    file: 'server/cluster/leader/idempotency-key.ts',
    find: 'madeAt === null || memory.futureKeys.mayHold(key, madeAt)',
    replace: 'madeAt === null',
  }),
  mutant({
    name: 'unanswered forward counts as not done',
    checker: 'rejected is not done',
    source: 'hashicorp/raft: ErrLeadershipLost (an entry that was proposed may still be committed)',
    file: 'server/cluster/read-view/mutation-forwarder.ts',
    find: "if (answer === 'unclear') mayBeInLog = true;",
    replace: "if (answer === 'unclear') mayBeInLog = false;",
  }),
  mutant({
    name: 'what a deposed leader appended counts as not done',
    checker: 'rejected is not done',
    source: 'hashicorp/raft: ErrLeadershipLost (an entry that was proposed may still be committed)',
    file: queue,
    find: "const appended = pending.state === 'appended' || pending.state === 'deleting';",
    replace: 'const appended = false;',
  }),
  {
    name: 'leader evaluates before its log is applied',
    checker: 'exactly once',
    source: 'etcd-io/etcd#7331',
    edits: [
      { file: queue, find: 'status.ownTermCommitted &&', replace: '' },
      {
        file: queue,
        find: '      status.lastIndex === (this.#inFlight.lastIndex ?? cache.appliedIndex)\n',
        replace: '      cache.appliedIndex >= 0\n',
      },
    ],
  },
  mutant({
    name: 'batch evaluated over an await',
    checker: 'exactly once',
    source: 'hashicorp/raft#695 (the term read again after waiting)',
    file: queue,
    find: 'if (data !== null) this.#propose(data, commands, batch.changes);',
    replace: 'if (data !== null) this.#options.clock.after(2, () => this.#propose(data, commands, batch.changes));',
  }),
  mutant({
    name: 'batch evaluated without the entries in flight',
    checker: 'lists, counts and inverses agree',
    source: 'Raft paper 2 (commands are executed one after the other)',
    file: queue,
    find: '      end: this.#inFlight.end,\n',
    replace: '',
  }),
  {
    name: 'refusals not logged',
    checker: 'copies get one answer',
    source: thesisClients,
    edits: [
      {
        file: batch,
        find: 'const recordBytesMax =',
        replace: "import { GraphError } from '#server/graph/errors.ts';\nconst recordBytesMax =",
      },
      {
        file: batch,
        find: "if (evaluation.outcome.kind !== 'refused') this.#ids = ids;",
        replace:
          "if (evaluation.outcome.kind === 'refused') throw new GraphError(evaluation.outcome.code, evaluation.outcome.message); this.#ids = ids;",
      },
    ],
  },
  mutant({
    name: 'commands of a batch do not see each other',
    checker: 'lists, counts and inverses agree',
    source: 'Raft paper 2 (commands are executed one after the other)',
    file: batch,
    find: 'this.#overlay.apply(evaluation.effects);',
    replace: '',
  }),
  mutant({
    name: 'inverse left to another commit now and then',
    checker: 'lists, counts and inverses agree',
    source: 'Bronson et al., TAO, ATC 2013, 4.2 (hanging associations)',
    file: 'server/graph/evaluation/graph-draft.ts',
    find: 'return [own, ...others.filter(',
    replace: 'return this.index % 13 === 0 ? [own] : [own, ...others.filter(',
  }),
  mutant({
    name: 'deletion not resumed by the new leader',
    checker: 'deletions end',
    source: 'TAO, ATC 2013, 4.2 (an asynchronous job repairs what was left half done)',
    file: 'server/cluster/leader/large-deletions.ts',
    find: "const ids = found?.kind === 'ids' ? found.ids : [];",
    replace: "const ids = found?.kind === 'ids' ? found.ids.slice(0, 0) : [];",
  }),
  {
    name: 'term read again after an await',
    checker: 'the owner of the database leads',
    source: `hashicorp/raft#695; ${fencing}`,
    edits: [
      {
        file: materializer,
        find: 'await store.open();\n    if (over.aborted) return;\n    const mark = await store.claim({ cluster, epoch: term, owner: self });\n    if (over.aborted) return;',
        replace:
          'await store.open();\n    const mark = await store.claim({ cluster, epoch: this.#options.raftStatus.now.term, owner: self });',
      },
      {
        file: materializer,
        find: 'await store.materialize({ cluster, epoch: term, after: ',
        replace: 'await store.materialize({ cluster, epoch: this.#options.raftStatus.now.term, after: ',
      },
    ],
  },
  mutant({
    name: 'a database that went back is taken to be where it was',
    checker: 'liveness',
    source: 'MySQL manual, Semisynchronous Replication (a replica that takes over may lack the last transactions)',
    file: materializer,
    find: 'this.#advance(from);',
    replace: 'this.#advance(from > this.#materialized ? from : this.#materialized);',
  }),
];
